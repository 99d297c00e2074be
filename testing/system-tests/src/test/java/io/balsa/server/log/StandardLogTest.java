package io.balsa.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator.ExecutionStatus;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import org.junit.jupiter.api.Test;

class StandardLogTest {
    private final LoggerContext logs = new LoggerContext();

    private ExecutionStatus configure(StandardLog log) {
        logs.setMDCAdapter(new LogbackMDCAdapter());
        log.setContext(logs);
        return log.configure(logs);
    }

    @Test
    void informationOfBalsaAndWarningsOfOthersGoToStandardError() {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        PrintStream before = System.err;
        System.setErr(new PrintStream(written, true, StandardCharsets.UTF_8));
        try {
            assertThat(configure(new StandardLog(file -> false))).isEqualTo(ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY);
            logs.getLogger("io.balsa.server.Anything").info("node {} starts", 1);
            logs.getLogger("org.example").info("not worth a line");
            logs.getLogger("org.example").warn("worth one");
        } finally {
            System.setErr(before);
            logs.stop();
        }
        assertThat(written.toString(StandardCharsets.UTF_8).lines())
                .allSatisfy(line -> assertThat(OffsetDateTime.parse(line.substring(0, line.indexOf(' '))))
                        .isNotNull())
                .satisfiesExactly(
                        line -> assertThat(line).matches("\\S+ INFO  i.balsa.server.Anything - node 1 starts"),
                        line -> assertThat(line).matches("\\S+ WARN  org.example - worth one"));
    }

    @Test
    void theLevelOfBalsaIsWhatTheUserSays() {
        assertThat(StandardLog.level(null)).isEqualTo(Level.INFO);
        assertThat(StandardLog.level("trace")).isEqualTo(Level.TRACE);
        assertThat(StandardLog.level("off")).isEqualTo(Level.OFF);
        assertThat(StandardLog.level("everything")).isEqualTo(Level.DEBUG);
        assertThat(StandardLog.level("")).as("that of all others").isNull();
    }

    /** The tests of this module have one. */
    @Test
    void aFileOnTheClassPathCountsInstead() {
        assertThat(configure(new StandardLog())).isEqualTo(ExecutionStatus.INVOKE_NEXT_IF_ANY);
        assertThat(logs.getLogger("io.balsa").getLevel()).isNotEqualTo(Level.INFO);
    }
}
