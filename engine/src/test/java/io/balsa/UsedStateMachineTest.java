package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.StateMachine;
import io.balsa.internal.runtime.RingNetwork;
import io.balsa.spi.JournalException;
import io.balsa.testing.MemoryDisk;
import io.balsa.testing.MemoryJournal;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A state machine that has applied a log would apply it a second time. */
@Timeout(120)
class UsedStateMachineTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final byte[] HUNDRED = {100};

    private final MemoryDisk disk = new MemoryDisk();
    private final StateMachine counter = new EmbeddingTest.Counter();

    @Test
    void aBuilderStartsAgainOnlyWithANewStateMachine() {
        RaftNode.Builder builder = node();
        try (RaftNode node = builder.start()) {
            assertThat(node.submitAndWait(HUNDRED, PATIENCE).asLong()).isEqualTo(100);
        }

        assertThatThrownBy(() -> builder.start().close())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(".stateMachine(...) needs a new instance");
        try (RaftNode node = builder.stateMachine(new EmbeddingTest.Counter()).start()) {
            assertThat(node.queryAndWait(HUNDRED, PATIENCE).asLong()).isEqualTo(100);
        }
    }

    @Test
    void anotherBuilderRefusesItWhileItsNodeRunsAndAfterwards() {
        try (RaftNode _ = node().start()) {
            RaftNode.Builder other = node().journal((_, _) -> new MemoryJournal());
            assertThatThrownBy(() -> other.start().close()).hasMessageContaining("the state machine of node 1");
        }
        assertThatThrownBy(() -> node().start().close()).hasMessageContaining("the state machine of node 1");
    }

    @Test
    void aStartThatFailedMayBeRepeated() {
        RaftNode.Builder builder = node().journal((_, _) -> {
            throw new JournalException("in use");
        });
        assertThatThrownBy(builder::start).hasMessageContaining("in use");

        try (RaftNode node = builder.journal((_, _) -> new MemoryJournal()).start()) {
            assertThat(node.submitAndWait(HUNDRED, PATIENCE).asLong()).isEqualTo(100);
        }
    }

    @Test
    void aReplayRefusesTheStateMachineOfANode() {
        try (RaftNode node = node().start();
                var feed = node.tail(1)) {
            assertThat(node.submitAndWait(HUNDRED, PATIENCE).asLong()).isEqualTo(100);

            assertThatThrownBy(() -> Replay.of(feed).run(counter)).hasMessageContaining("needs a new instance");
            assertThat(node.queryAndWait(HUNDRED, PATIENCE).asLong()).isEqualTo(100);
        }
    }

    @Test
    void aHostThatStartsAgainStopsAGroupWhoseStateMachineIsUsed() throws Exception {
        RaftHost.Builder builder = RaftHost.builder(new ThreadedCluster("").config(1, 1))
                .journal((_, _) -> new MemoryJournal(disk))
                .transport((_, _) -> new RingNetwork().open(1))
                .stateMachines(_ -> counter);
        try (RaftHost host = builder.start()) {
            host.createGroup("a", "counter").get();
            assertThat(host.node("a").get().submitAndWait(HUNDRED, PATIENCE).asLong())
                    .isEqualTo(100);
        }

        try (RaftHost host = builder.start()) {
            assertThatThrownBy(() -> host.node("a").get()).hasStackTraceContaining("a new instance");
        }
    }

    private RaftNode.Builder node() {
        return RaftNode.builder(new ThreadedCluster("").config(1, 1))
                .journal((_, _) -> new MemoryJournal(disk))
                .transport((_, _) -> new RingNetwork().open(1))
                .stateMachine(counter);
    }
}
