package io.balsa;

import static java.lang.System.Logger.Level.WARNING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.internal.runtime.RingNetwork;
import io.balsa.node.Counters;
import io.balsa.spi.Loggers;
import io.balsa.testing.MemoryDisk;
import io.balsa.testing.MemoryJournal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A caller can neither forge a line of the log nor control the terminal that shows it. */
@Timeout(60)
class CallersTextInTheLogTest {
    private static final String TEXT = "Jörg\nERROR forged\u001b[2J";
    private static final String ESCAPED = "Jörg\\nERROR forged\\u001b[2J";

    private final Logger backend = Logger.getLogger(Counters.class.getName());
    private final System.Logger log = Loggers.getLogger(backend.getName());
    private final List<LogRecord> records = new CopyOnWriteArrayList<>();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord record) {
            records.add(record);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    private static final class Quoting implements StateMachine {
        @Override
        public void apply(Command command, ResultWriter result) {}

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            throw new IllegalArgumentException("no account " + query.getStringWithoutLengthUtf8(offset, length));
        }
    }

    @BeforeEach
    void listen() {
        backend.addHandler(handler);
    }

    @AfterEach
    void stopListening() {
        backend.removeHandler(handler);
    }

    private String written() {
        Awaitility.await().until(() -> !records.isEmpty());
        String text = new SimpleFormatter().format(records.getFirst());
        assertThat(text).doesNotContain("\nERROR forged", "\u001b");
        return text;
    }

    @Test
    void theExceptionOfAQueryQuotesItsArgument() {
        try (RaftNode node = RaftNode.builder(new ThreadedCluster("").config(1, 1))
                .journal((identity, config) -> new MemoryJournal(new MemoryDisk()))
                .transport((identity, config) -> new RingNetwork().open(1))
                .stateMachine(new Quoting())
                .start()) {
            assertThat(node.queryAndWait(TEXT.getBytes(UTF_8), Duration.ofSeconds(30)))
                    .isEqualTo(new Outcome.NotAppended(Reason.FAILED));
            assertThat(written())
                    .contains("java.lang.IllegalArgumentException: no account " + ESCAPED, "Quoting.query(");
        }
    }

    @Test
    void parametersAreEscapedAndNumbersKeepTheirFormat() {
        log.log(WARNING, "{0} {1} {2,number,000} {3}", TEXT, Path.of("a\nb"), 7, null);
        assertThat(written()).contains(ESCAPED + " a\\nb 007 null");
    }

    @Test
    void everyWayToEndOrReorderALineIsEscaped() {
        log.log(WARNING, () -> "\r\t\0\u007f\u0085\u009b\u2028\u2029\u202e {it's} C:\\ 日本 😀");
        assertThat(written()).contains("\\r\\t\\u0000\\u007f\\u0085\\u009b\\u2028\\u2029\\u202e {it's} C:\\ 日本 😀");
    }

    @Test
    void causesAndSuppressedExceptionsAreEscapedAlsoInACycle() {
        Exception outer = new IllegalStateException("plain");
        Exception cause = new IOException(TEXT, outer);
        outer.initCause(cause);
        cause.addSuppressed(new ArithmeticException(TEXT));

        log.log(WARNING, "failed", outer);

        assertThat(written())
                .containsSubsequence(
                        "java.lang.IllegalStateException: plain",
                        "InACycle(",
                        "Caused by: java.io.IOException: " + ESCAPED,
                        "Suppressed: java.lang.ArithmeticException: " + ESCAPED);
        assertThat(records.getFirst().getThrown().getCause()).hasMessageEndingWith(ESCAPED);
    }

    @Test
    void anExceptionThatNeedsNoEscapeReachesTheBackendItself() {
        Exception thrown = new IllegalStateException("plain", new IOException());
        log.log(WARNING, "failed", thrown);
        assertThat(records.getFirst().getThrown()).isSameAs(thrown);
    }
}
