package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.Outcome;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.internal.runtime.RingNetwork;
import io.balsa.testing.MemoryDisk;
import io.balsa.testing.MemoryJournal;
import io.balsa.testing.MemorySnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The parts of a feed that block, on a real node. */
class FeedThreadsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final byte[] STATE = new byte[700_000];

    static {
        new Random(1).nextBytes(STATE);
    }

    private static final class Constant implements StateMachine {
        @Override
        public void apply(Command command, ResultWriter result) {}

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}

        @Override
        public StateSnapshot snapshot() {
            return out -> out.write(STATE);
        }

        @Override
        public Runnable restore(InputStream state) {
            return () -> {};
        }
    }

    private static long submit(RaftNode node) {
        return ((Outcome.Applied) node.submitAndWait(new byte[1], PATIENCE)).index();
    }

    @Test
    void aReaderRestoresASnapshotContinuesAfterItAndLearnsOfTheEnd() throws IOException {
        RaftNode node = RaftNode.builder(new ThreadedCluster("").config(1, 1))
                .journal((identity, config) -> new MemoryJournal(new MemoryDisk(), new MemorySnapshotStore()))
                .transport((identity, config) -> new RingNetwork().open(1))
                .stateMachine(new Constant())
                .start();
        CommandFeed feed = node.tail(1);
        try (node) {
            long first = submit(node);
            assertThatThrownBy(() -> feed.restore(state -> {}, PATIENCE)).hasMessageContaining("no snapshot");
            node.takeSnapshot();
            Awaitility.await().atMost(PATIENCE).until(() -> node.snapshotIndex() >= first);
            long second = submit(node);

            long index = feed.restore(state -> assertThat(state.readAllBytes()).isEqualTo(STATE), PATIENCE);

            List<Long> indexes = new ArrayList<>();
            feed.poll(command -> indexes.add(command.index()), PATIENCE);
            assertThat(index).isBetween(first, second - 1);
            assertThat(indexes).containsExactly(second);
        }
        assertThatThrownBy(() -> feed.poll(command -> {}, PATIENCE)).hasMessageContaining("has stopped");
    }
}
