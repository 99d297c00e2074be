package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What an operator finds in the log of an embedded node. */
@Timeout(180)
@Tag("thorough")
class EventLogTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.balsa");
    private final Level levelBefore = logger.getLevel();
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();
    private final int port = FreePorts.udp(1).getFirst();

    @TempDir
    private Path folder;

    EventLogTest() throws IOException {}

    interface First {
        record Add(int amount) {}
    }

    interface Second {
        record Add(long amount) {}
    }

    record Get() {}

    private static final class Count<C> extends TypedStateMachine<C, Get, Long, Long> {
        Count(Protocol<C, Get, Long> protocol) {
            super(protocol, Long.class, 0L);
        }

        @Override
        protected Long apply(C command, Command entry) {
            return ++state;
        }

        @Override
        protected Long query(Get get) {
            return state;
        }
    }

    @BeforeEach
    void capture() {
        appender.list = new CopyOnWriteArrayList<>();
        appender.start();
        logger.addAppender(appender);
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void stopCapturing() {
        logger.setLevel(levelBefore);
        logger.detachAppender(appender);
    }

    @Test
    void eachSnapshotChangeOfSchemaAndStopHasOneLine() throws IOException {
        try (RaftNode node = start(First.Add.class, new First.Add(1), "")) {
            node.takeSnapshot(TIMEOUT).join();
        }
        start(Second.Add.class, new Second.Add(1L << 40), "").close();
        start(Second.Add.class, new Second.Add(1L << 40), "").close();

        for (String event : List.of("stored its first schema", "took a snapshot of \\d+ bytes", "changed its schema")) {
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(lines("node 1 of events " + event + " at index \\d+, cluster time 2\\S+Z"))
                                    .as(event)
                                    .hasSize(1));
        }
        assertThat(lines("node 1 of events is closed")).hasSize(3);
    }

    @Test
    void theThrowawayClusterOfAWarmUpIsSilent() throws IOException {
        start(First.Add.class, new First.Add(1), "balsa.warm-up.duration = 2s").close();

        assertThat(lines(".*(node |loop-)90[123].*")).isEmpty();
        assertThat(lines("warm-up ended after.*")).hasSize(1);
        assertThat(lines("node 1 of events starts.*")).hasSize(1);
    }

    private List<String> lines(String pattern) {
        return appender.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.matches(pattern))
                .toList();
    }

    /** Returns once the command is applied. */
    private <C> RaftNode start(Class<C> type, C command, String settings) throws IOException {
        Path file = Files.writeString(folder.resolve("node.conf"), """
            balsa.cluster { name = events, members = [{ id = 1, address = "127.0.0.1:%d" }] }
            balsa { node.id = 1, snapshots.min-free-space = 0 }
            """.formatted(port) + settings);
        Protocol<C, Get, Long> protocol = Protocol.binary(type, Get.class, Long.class);
        RaftNode node = RaftNode.builder(BalsaConfig.load(file))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new Count<>(protocol))
                .start();
        assertThat(protocol.client(node).submitAndWait(command, TIMEOUT).result())
                .isPositive();
        return node;
    }
}
