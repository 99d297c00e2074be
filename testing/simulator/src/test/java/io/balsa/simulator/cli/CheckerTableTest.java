package io.balsa.simulator.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.cli.CheckerTable.Kind;
import io.balsa.simulator.trace.Judgements;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

class CheckerTableTest {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    @Test
    void aCheckerThatOnlyExemptsFailsALongRun() {
        Judgements judgements = allBut("SessionsLast");
        judgements.of("SessionsLast").exempt();

        assertThat(passes(judgements, Kind.NODES, CheckerTable.LONG_SEEDS - 1)).isTrue();
        assertThat(bytes.toString(UTF_8))
                .containsPattern("(?m)^SessionsLast +0 +1$")
                .doesNotContain("FAILED");
        assertThat(passes(judgements, Kind.NODES, CheckerTable.LONG_SEEDS)).isFalse();
        assertThat(bytes.toString(UTF_8)).contains("these checkers judged nothing: SessionsLast.");
        assertThat(passes(judgements, Kind.HOSTS, CheckerTable.LONG_SEEDS)).isFalse();
        assertThat(passes(judgements, Kind.ONE_SIZE, 1_000_000)).isTrue();
    }

    @Test
    void aCheckerThatTheRunCannotReachIsNamedWithTheReason() {
        assertThat(passes(allBut("OneHistory"), Kind.HOSTS, 1_000)).isTrue();
        assertThat(bytes.toString(UTF_8)).containsPattern("(?m)^OneHistory +0 +0  not reached: only nodes play");
        assertThat(passes(allBut("OneHistory"), Kind.NODES, 1_000)).isFalse();
    }

    private static Judgements allBut(String idle) {
        Judgements judgements = new Judgements();
        CheckerTable.checkers().stream()
                .filter(checker -> !checker.equals(idle))
                .forEach(checker -> judgements.of(checker).judge());
        return judgements;
    }

    private boolean passes(Judgements judgements, Kind kind, long seeds) {
        bytes.reset();
        return CheckerTable.print(judgements, kind, seeds, new PrintStream(bytes, true, UTF_8));
    }
}
