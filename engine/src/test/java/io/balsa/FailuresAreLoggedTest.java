package io.balsa;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.node.Counter;
import io.balsa.node.Counters;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What an author of a state machine must know is in the log, and what may happen often does not fill it. */
@Timeout(60)
class FailuresAreLoggedTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final List<LogRecord> lines = new CopyOnWriteArrayList<>();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord line) {
            lines.add(line);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @Test
    void theFirstFailedQueryIsLoggedWithItsStackAndFewLaterOnes() {
        Logger logger = Logger.getLogger(Counters.class.getName());
        logger.addHandler(handler);
        try (ThreadedCluster cluster = new ThreadedCluster("")) {
            cluster.start(1);
            RaftNode node = cluster.nodes.getFirst();
            for (int i = 0; i < 99; i++) {
                assertThat(node.queryAndWait("fail".getBytes(UTF_8), PATIENCE))
                        .isEqualTo(new Outcome.NotAppended(Reason.FAILED));
            }
            assertThat(node.counters().get(Counter.QUERY_FAILURES)).isEqualTo(99);
            Awaitility.await().until(() -> lines.size() == 2);
        } finally {
            logger.removeHandler(handler);
        }
        assertThat(lines).allSatisfy(line -> {
            assertThat(line.getMessage()).contains("query").contains("no such question");
            assertThat(line.getThrown().getStackTrace()[0].getMethodName()).isEqualTo("query");
        });
    }
}
