package io.balsa.server.parity;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import io.balsa.server.cli.BalsaCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member shares its threads, its memory and its log with the rest of its process. */
@Tag("thorough")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
class SharedJvmTest {
    private static final String QUICK_CLOSE = """
        balsa.limits.close-timeout = 200ms
        balsa.server.close-timeout = 200ms
        balsa.transport.driver.directory = "%s"
        """;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"NODES, embedded", "HOSTS, dedicated"})
    void aMemberGoesOnWhenAllThreadsAreInterrupted(String kind, String driver) {
        String settings = "balsa.journal.segment-size = 8MiB, balsa.journal.max-record-length = 2MiB,"
                + " balsa.transport.driver.mode = "
                + driver;
        Program.java(SharedJvmProgram.class, "interrupts", kind, folder, settings)
                .run(0);
    }

    @ParameterizedTest
    @CsvSource({"NODES", "HOSTS"})
    void closeFreesTheMemoryOutsideTheHeap(String kind) {
        List<String> fixedHeap = List.of("-Xms256m", "-Xmx256m", "-XX:+AlwaysPreTouch");
        Program.java(fixedHeap, SharedJvmProgram.class, "restarts", kind, folder, "")
                .run(0);
    }

    @ParameterizedTest
    @CsvSource({"NODES", "HOSTS"})
    void aBlockedLogDoesNotHoldUpAShutdownHook(String kind) throws Exception {
        terminateWithFullPipe(
                Program.java(SharedJvmProgram.class, "serve", kind, folder, QUICK_CLOSE.formatted(folder)), "serving");
    }

    @ParameterizedTest
    @CsvSource({"NODES, node", "HOSTS, host"})
    void aBlockedLogDoesNotHoldUpTheServer(EmbeddedCluster.Kind kind, String command) throws Exception {
        Path file = new EmbeddedCluster(kind, folder, 1, QUICK_CLOSE.formatted(folder)).file(1);
        terminateWithFullPipe(Program.java(BalsaCommand.class, command, "--config", file), "metrics on");
    }

    private static void terminateWithFullPipe(Program member, String started) throws Exception {
        member.env("BALSA_LOG_LEVEL", "INFO")
                .piped()
                .with(builder -> builder.redirectErrorStream(true))
                .started();
        while (!member.readLine().contains(started)) {
            assertThat(member.isRunning()).isTrue();
        }
        String pipe = "/proc/" + member.process().pid() + "/fd/2";
        Program.of("dd", "if=/dev/zero", "of=" + pipe, "bs=1", "count=2000000", "oflag=nonblock")
                .run(1);
        // Process.destroy would also close the pipe.
        member.process().toHandle().destroy();
        assertThat(member.awaitExit(Duration.ofSeconds(40))).isIn(1, 143);
    }
}
