package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.Command.Returns;
import io.balsa.api.Outcome;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.TestDriver;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls that declare their reply, in the test kit. */
class DeclaredRepliesTest {
    private static final Protocol<Request, Get, Reply> PROTOCOL =
            Protocol.binary(Request.class, Get.class, Reply.class);

    sealed interface Request {}

    interface Change<T> extends Returns<T> {}

    record Add(int amount) implements Request, Change<Total> {}

    record Take(int amount) implements Request, Returns<Taken> {}

    record Anything<T>() implements Request, Returns<T> {}

    enum Reset implements Request, Returns<Total> {
        ALL
    }

    record Get(boolean isWrong) implements Returns<Total> {}

    sealed interface Reply {}

    sealed interface Taken extends Reply {}

    record Total(long value) implements Taken {}

    record TooFew() implements Taken {}

    /** Adding 0 gets the wrong reply, and a reset gets null. */
    private static final class Stock extends TypedStateMachine<Request, Get, Reply, Long> {
        Stock(Protocol<Request, Get, Reply> protocol) {
            super(protocol, Long.class, 0L);
        }

        @Override
        @SuppressWarnings("NullAway")
        protected @Nullable Reply apply(Request request, Command entry) {
            return switch (request) {
                case Add(int amount) -> amount == 0 ? new TooFew() : new Total(state += amount);
                case Take(int amount) -> amount > state ? new TooFew() : new Total(state -= amount);
                case Anything<?> _, Reset _ -> null;
            };
        }

        @Override
        protected Reply query(Get get) {
            return get.isWrong() ? new TooFew() : new Total(state);
        }
    }

    private final TestDriver<Request, Get, Reply> driver = TestDriver.of(PROTOCOL, () -> new Stock(PROTOCOL));

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theDriverReturnsTheDeclaredType(boolean isBinary) {
        var protocol = isBinary ? PROTOCOL : Protocol.of(Request.class, Get.class, Reply.class);
        var stock = TestDriver.of(protocol, () -> new Stock(protocol));

        assertThat(stock.execute(new Add(5)).value()).isEqualTo(5);
        Taken taken = stock.openSession().execute(new Take(6));
        assertThat(taken).isEqualTo(new TooFew());
        assertThat(stock.ask(new Get(false)).value()).isEqualTo(5);
        assertThat(stock.session().ask(new Get(false)).value()).isEqualTo(5);
        assertThat(stock.execute(Reset.ALL)).isNull();
    }

    @Test
    void anotherReplyFailsInTheDriverHoweverTheCallWasSent() {
        String mistake = "the state machine returned TooFew, but the call declares Returns<Total>";
        assertThatThrownBy(() -> driver.query(new Get(true))).hasStackTraceContaining("for Get, " + mistake);
        assertThatThrownBy(() -> driver.submit(new Add(0))).hasStackTraceContaining("for Add, " + mistake);
    }

    @Test
    void anotherReplyFailsInTheSimulator() {
        assertThatThrownBy(() -> {
                    try (var cluster =
                            new Simulation(1, SimulationOptions.of(1).stateMachine(() -> new Stock(PROTOCOL)))) {
                        cluster.await(cluster.client(1).propose(PROTOCOL.encodeCommand(new Add(0))));
                    }
                })
                .hasStackTraceContaining("declares Returns<Total>");
    }

    @Test
    void aCallThatCannotBeCheckedOrIsOfTheWrongKindIsNotSent() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> driver.execute(new Anything<Total>()))
                .withMessageContaining("must name the class of its reply");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> driver.execute(new Get(false)))
                .withMessageContaining("a query to ask");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> driver.ask(new Add(1)))
                .withMessageContaining("a command of this protocol to execute");
        assertThat(driver.ask(new Get(false)).value()).isZero();
    }

    @Test
    void aDeclarationIsNotPartOfTheSchema() {
        interface Plain {
            record Get(boolean isWrong) {}
        }
        assertThat(schemaWith(Get.class)).isEqualTo(schemaWith(Plain.Get.class));
    }

    private static String schemaWith(Class<?> commands) {
        var gate = Protocol.binary(commands, String.class, Long.class).newGate(Long.class);
        return Objects.requireNonNull(gate.ownSchema()).text();
    }

    @Test
    void aReplyThatAnOlderClientCannotDecodeHasItsOwnException() {
        byte[] reply = TestDriver.of(() -> new Stock(PROTOCOL)).submit(PROTOCOL.encodeCommand(new Take(1)));
        var older = Protocol.binary(Request.class, Get.class, Total.class);

        assertThatThrownBy(() -> older.decode(new Outcome.Applied(7, 1, reply)))
                .isInstanceOfSatisfying(
                        UndecodableReplyException.class,
                        failure -> assertThat(failure.index()).isEqualTo(7));
    }
}
