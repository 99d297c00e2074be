package io.balsa.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class HarnessTest {
    private static final List<Process> LEFT_RUNNING = new ArrayList<>();

    @AfterAll
    static void nothingOutlivesItsTest() {
        assertThat(LEFT_RUNNING).noneMatch(Process::isAlive);
    }

    @Test
    void aProgramIsKilledAndStartedAgain() throws Exception {
        Program cat = Program.of("cat").piped().started();
        cat.kill();
        cat.started().writeLine("again");
        assertThat(cat.readLine()).isEqualTo("again");
        LEFT_RUNNING.add(cat.process());
    }

    @Test
    void anUnexpectedEndFailsWithTheOutput() {
        Program failing = Program.of("sh", "-c", "echo $WHY >&2; exit 3").env("WHY", "broken");
        assertThatThrownBy(() -> failing.run(0)).hasMessageContaining("broken");
        assertThatThrownBy(() -> failing.awaitOutput("ready")).hasMessageContainingAll("ended before ready", "broken");
    }
}
