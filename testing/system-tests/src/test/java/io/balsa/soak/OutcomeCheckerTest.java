package io.balsa.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.simulator.TestDriver;
import io.balsa.soak.SoakService.Append;
import io.balsa.soak.SoakService.Echo;
import io.balsa.soak.SoakService.Elements;
import io.balsa.soak.SoakService.ReadSummary;
import io.balsa.soak.SoakService.Reply;
import io.balsa.soak.SoakService.SlowCommand;
import io.balsa.soak.SoakService.SlowRead;
import io.balsa.soak.SoakService.Summary;
import io.balsa.typed.Table;
import io.balsa.typed.TypedOutcome;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

class OutcomeCheckerTest {
    private static final int COUNTER = 7;

    private static final TypedOutcome<Reply> BUSY = new TypedOutcome.NotAppended<>(Reason.BUSY);
    private static final TypedOutcome<Reply> ECHO = new TypedOutcome.Applied<>(1, new Echo(1));

    private final OutcomeChecker checker = new OutcomeChecker();

    private static TypedOutcome<Reply> applied(Integer... elements) {
        return new TypedOutcome.Applied<>(1, new Elements(List.of(elements), 0));
    }

    private boolean append(TypedOutcome<Reply> outcome) {
        OutcomeChecker.Call call = checker.begin();
        return checker.endAppend(
                call, new Append(call.list().number, call.list().beginAppend(), COUNTER, ""), outcome);
    }

    @Test
    void onlyAcknowledgedCommandsCountAndOutlastTheirList() {
        assertThat(append(new TypedOutcome.NotAppended<>(Reason.NO_LEADER))).isFalse();
        assertThat(append(applied(2))).isTrue();
        assertThat(checker.retireLists()).hasSize(1);

        Map<Integer, Integer> counters = SoakService.initialCounters(new Table<>());
        assertThat(checker.expected()).isNotEqualTo(Summary.of(1, counters, 0));
        assertThat(checker.hasCounters(counters)).isFalse();

        counters.remove(COUNTER); // it has wrapped around
        assertThat(checker.expected()).isEqualTo(Summary.of(1, counters, 0));
        assertThat(checker.hasCounters(counters)).isTrue();
    }

    @Test
    void aLostCommandIsFoundByTheNextCommandOrRead() {
        append(applied(1));
        assertThatThrownBy(() -> append(applied(2))).hasMessageContaining("has lost");
        assertThatThrownBy(() -> checker.endRead(checker.begin(), applied())).hasMessageContaining("has lost");
    }

    @Test
    void thePlantedLossIsFoundInResultsAndInTheState() {
        var service = TestDriver.of(SoakService.PROTOCOL, () -> new SoakService(0, 2));
        IntConsumer submit =
                element -> append(new TypedOutcome.Applied<>(1, service.submit(new Append(0, element, COUNTER, ""))));
        submit.accept(1);
        assertThat(service.query(new ReadSummary())).isEqualTo(checker.expected());

        submit.accept(2);
        assertThat(service.query(new ReadSummary())).isNotEqualTo(checker.expected());
        assertThatThrownBy(() -> submit.accept(3)).hasMessageContaining("has lost the acknowledged append of 2");
    }

    @Test
    void aRepeatedCommandIsFound() {
        assertThatThrownBy(() -> append(applied(1, 1))).hasMessageContaining("twice");
    }

    @Test
    void aRefusedCommandMustNotAppear() {
        append(new TypedOutcome.NotAppended<>(Reason.DEADLINE));
        assertThatThrownBy(() -> append(applied(1, 2))).hasMessageContaining("refused");
    }

    @Test
    void anotherCommandsResultIsFound() {
        append(applied(1));
        assertThatThrownBy(() -> append(applied(1))).hasMessageContaining("the result of an append");
    }

    @Test
    void onlyAnOutageExcusesAFailure() {
        TypedOutcome<Reply> full = new TypedOutcome.NotAppended<>(Reason.TOO_MANY_CLIENTS);
        assertThatThrownBy(() -> append(full)).hasMessageContaining("TOO_MANY_CLIENTS");
        assertThatThrownBy(() -> checker.endRead(checker.begin(), full)).hasMessageContaining("TOO_MANY_CLIENTS");
        assertThatThrownBy(() -> append(new TypedOutcome.Rejected<>(1, "no"))).hasMessageContaining("Rejected");
    }

    private void overload(List<TypedOutcome<Reply>> outcomes) {
        checker.beginOverload();
        for (TypedOutcome<Reply> outcome : outcomes) {
            checker.onFirstOutcome(outcome);
            checker.endSlowRead(new SlowRead(1), outcome);
        }
    }

    @Test
    void onlyAnOverloadExcusesBusy() {
        overload(List.of(ECHO, BUSY, BUSY));
        assertThat(checker.endSlowCommand(new SlowCommand(1), BUSY)).isFalse();
        assertThat(checker.endOverload()).contains("commands: 1 answered, 2 busy");

        assertThatThrownBy(() -> append(BUSY)).hasMessageContaining("BUSY");
        assertThatThrownBy(() -> checker.endSlowCommand(new SlowCommand(1), BUSY))
                .hasMessageContaining("BUSY");
        assertThatThrownBy(() -> checker.endSlowRead(new SlowRead(1), BUSY)).hasMessageContaining("BUSY");
    }

    @Test
    void anOverloadMustRefuseAndAnswerAndServeOrdinaryClients() {
        overload(List.of(ECHO, ECHO));
        assertThatThrownBy(checker::endOverload).hasMessageContaining("refusals that show an overload");

        overload(List.of(BUSY, BUSY));
        assertThatThrownBy(checker::endOverload).hasMessageContaining("answers under overload");

        overload(List.of(ECHO, BUSY, BUSY));
        append(applied(1));
        append(BUSY);
        assertThatThrownBy(checker::endOverload).hasMessageContaining("failures of ordinary clients");
    }

    @Test
    void aSlowCommandThatIsLostRepeatedOrRefusedIsFoundInTheState() {
        checker.endSlowCommand(new SlowCommand(1), ECHO);
        checker.endSlowCommand(new SlowCommand(2), new TypedOutcome.NotAppended<>(Reason.DEADLINE));

        assertThat(stateAfter(1)).isEqualTo(checker.expected());
        assertThat(List.of(stateAfter(), stateAfter(1, 1), stateAfter(1, 2), stateAfter(2)))
                .doesNotContain(checker.expected());
    }

    private static Reply stateAfter(long... slowCommands) {
        var service = TestDriver.of(SoakService.PROTOCOL, () -> new SoakService(0, 0));
        for (long id : slowCommands) {
            service.submit(new SlowCommand(id));
        }
        return service.query(new ReadSummary());
    }

    @Test
    void anUnknownOutcomeMustBeResolved() {
        assertThatThrownBy(() -> append(new TypedOutcome.Unknown<>(new Outcome.Unknown(Reason.DEADLINE))))
                .hasMessageContaining("Unknown");
        assertThatThrownBy(() -> checker.onUnknown(new TypedOutcome.Unknown<>(new Outcome.Unknown(Reason.FORGOTTEN))))
                .hasMessageContaining("FORGOTTEN");
    }
}
