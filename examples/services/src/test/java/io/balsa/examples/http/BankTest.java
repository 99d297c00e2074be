package io.balsa.examples.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.examples.http.Bank.Declined;
import io.balsa.examples.http.Bank.Deposit;
import io.balsa.examples.http.Bank.GetBalance;
import io.balsa.examples.http.Bank.Withdraw;
import io.balsa.simulator.TestDriver;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedOutcome;
import java.net.URI;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class BankTest {
    private final TestDriver<Bank.Request, GetBalance, Bank.Reply> bank =
            TestDriver.of(Bank.PROTOCOL, () -> new Bank(3));

    @Test
    void aRepeatedRequestGetsItsFirstReplyAlsoAfterARestart() {
        assertThat(bank.execute(new Withdraw("a", "ann", 3))).isEqualTo(new Declined(3));
        assertThat(bank.execute(new Deposit("b", "ann", 5)).cents()).isEqualTo(5);
        bank.restart();

        var otherFront = bank.openSession();
        assertThat(otherFront.execute(new Withdraw("a", "ann", 3))).isEqualTo(new Declined(3));
        assertThat(otherFront.execute(new Deposit("b", "ann", 5)).cents()).isEqualTo(5);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> bank.execute(new Withdraw("b", "ann", 5)))
                .withMessageContaining("another request");
        assertThat(bank.ask(new GetBalance("ann")).cents()).isEqualTo(5);
    }

    @Test
    void theHandlersRunAgainstTheStateMachine() {
        BankHandler handler = new BankHandler(bank.calls());
        URI deposit = URI.create("/accounts/ann/deposits?cents=5");

        assertThat(handler.respond("POST", deposit, "a")).isEqualTo(new Response(200, "5"));
        assertThat(handler.respond("POST", deposit, "a")).isEqualTo(new Response(200, "5"));
        assertThat(handler.respond("POST", URI.create("/accounts/ann/withdrawals?cents=7"), "b"))
                .isEqualTo(new Response(409, "2 cents are missing"));
        assertThat(handler.respond("POST", URI.create("/accounts/bob/deposits?cents=5"), "a")
                        .status())
                .isEqualTo(422);
        assertThat(handler.respond("POST", deposit, null).status()).isEqualTo(400);
        assertThat(handler.respond("POST", URI.create("/accounts/a%00/deposits?cents=5"), "c")
                        .status())
                .isEqualTo(400);
        assertThat(handler.respond("GET", URI.create("/accounts/ann/balance"), null))
                .isEqualTo(new Response(200, "5"));
    }

    @Test
    void onlyTheNewestKeysAreKept() {
        for (String key : new String[] {"d", "c", "b", "a"}) {
            bank.execute(new Deposit(key, "ann", 1));
        }
        assertThat(bank.execute(new Deposit("c", "ann", 1)).cents()).isEqualTo(2);
        assertThat(bank.execute(new Deposit("d", "ann", 1)).cents()).isEqualTo(5);
    }

    @Test
    void everyEndOfACallHasAStatus() {
        var bytes = TestDriver.of(Bank::new);
        byte[] deposit = Bank.PROTOCOL.encodeCommand(new Deposit("a", "ann", 1));
        Outcome applied = new Outcome.Applied(1, 1, bytes.submit(deposit));
        Outcome refused =
                new Outcome.Applied(1, 1, bytes.submit(Bank.PROTOCOL.encodeCommand(new Deposit("a", "bob", 1))));
        Supplier<Outcome> unknownCommand =
                () -> new Outcome.Applied(1, 1, bytes.submit(Bank.PROTOCOL.encodeQuery(new GetBalance("ann"))));

        assertThat(statusOf(applied)).isEqualTo(200);
        assertThat(statusOf(refused)).isEqualTo(422);
        assertThat(statusOf(unknownCommand.get())).isEqualTo(400);
        bytes.holdUpgrade();
        assertThat(statusOf(unknownCommand.get())).isEqualTo(503);
        assertThat(statusOf(new Outcome.NotAppended(Reason.BUSY))).isEqualTo(503);
        assertThat(statusOf(new Outcome.NotAppended(Reason.WRITE_ROLE_NEEDED))).isEqualTo(500);
        assertThat(statusOf(new Outcome.Unknown(Reason.DEADLINE))).isEqualTo(504);
        assertThat(statusOf(() ->
                        Protocol.binary(Long.class, Long.class, Long.class).decode(applied)))
                .isEqualTo(502);
    }

    private static int statusOf(Outcome outcome) {
        return statusOf(() -> Bank.PROTOCOL.decode(outcome));
    }

    private static <T> int statusOf(Supplier<TypedOutcome<T>> call) {
        return Response.of(call, _ -> new Response(200, "")).status();
    }
}
