package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.RaftListener;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.eventloop.ClosingSteps;
import io.balsa.internal.runtime.ListenerThread;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** These failures are logged once, under {@code io.balsa}, where operators set the level. */
@Timeout(60)
class LoggerNamesTest {
    private final Logger logger = Logger.getLogger("io.balsa");
    private final List<String> names = new CopyOnWriteArrayList<>();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord line) {
            names.add(line.getLoggerName());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @BeforeEach
    void listen() {
        logger.addHandler(handler);
    }

    @AfterEach
    void stopListening() {
        logger.removeHandler(handler);
    }

    @Test
    void aStepThatFailsAtTheEnd() {
        new ClosingSteps().step("close the journal", () -> {
            throw new IllegalStateException();
        });

        assertThat(names).containsExactly(ClosingSteps.class.getName());
    }

    @Test
    void aHandlerThatThrowsInAClient() {
        CallEvents.logged().onHandlerFailed(new IllegalStateException());

        Awaitility.await().untilAsserted(() -> assertThat(names).containsExactly(CallEvents.class.getName()));
    }

    @Test
    void aListenerThatIsTooSlow() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        RaftListener slow = new RaftListener() {
            @Override
            public void onLeader(int leaderId, long term) {
                end.join();
            }
        };
        ListenerThread events = new ListenerThread(slow, Thread.ofVirtual().factory(), 1);

        for (int term = 1; term <= 3; term++) {
            events.onLeader(1, term);
        }
        end.complete(null);

        assertThat(names).containsExactly(ListenerThread.class.getName());
    }
}
