package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.SnapshotHead;
import io.balsa.testing.MemorySnapshotStore;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshots are deleted, cut or made unreadable under a running node. None is taken here unless a test or a loss asks for it. */
@Timeout(60)
class LostSnapshotsTest {
    private static final int PIECE = 256 * 1024;

    private final TurnedCluster cluster = new TurnedCluster(3);
    private final Logger logger = Logger.getLogger("io.balsa.snapshot.UsableSnapshots");
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord line) {
            lines.add(line.getLevel() + " " + line.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    private int away;
    private Node leader;
    private MemorySnapshotStore store;

    @BeforeEach
    void leaveAMemberBehindTheLog() {
        logger.addHandler(handler);
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
        away = cluster.follower().id;
        cluster.kill(cluster.follower());
        leader = cluster.leader();
        leader.adder.padding = 2 * PIECE;
        store = cluster.store(leader.id);
        addAndSnapshot();
        addAndSnapshot();
    }

    @AfterEach
    void stopListening() {
        logger.removeHandler(handler);
    }

    private void addAndSnapshot() {
        cluster.outcome(leader.add(1));
        leader.loop.wantSnapshot();
        cluster.turns(10);
    }

    private void delete(SnapshotHead head) {
        store.failToOpen(head, new IOException("not read", new NoSuchFileException("file-" + head.index())));
    }

    private void awaitWarning(String text) {
        Awaitility.await()
                .until(() -> lines.stream().anyMatch(line -> line.startsWith("WARNING") && line.contains(text)));
    }

    private void assertThatTheMemberReturns() {
        Node back = cluster.start(away);
        cluster.until("the sum", () -> back.adder.sum() == leader.adder.sum());
    }

    @Test
    void deletedSnapshotsAreReportedAndReplacedWhenAMemberNeedsOne() {
        List<SnapshotHead> deleted = store.list();
        deleted.forEach(this::delete);

        assertThatTheMemberReturns();

        assertThat(store.list()).isNotEmpty().doesNotContainAnyElementsOf(deleted);
        deleted.forEach(head -> awaitWarning("is gone (file-" + head.index() + ")"));
    }

    @Test
    void deletedSnapshotsAreReplacedWhileNoMemberNeedsOne() {
        List<SnapshotHead> deleted = store.list();
        deleted.forEach(this::delete);

        cluster.turns(61_000);

        assertThat(store.list()).isNotEmpty().doesNotContainAnyElementsOf(deleted);
        cluster.kill(leader);
        Node again = cluster.start(leader.id);
        assertThat(again.adder.sum()).isEqualTo(2);
    }

    @Test
    void unreadableSnapshotsAreReportedAndReplacedButNotRejected() {
        List<SnapshotHead> unreadable = store.list();
        unreadable.forEach(head -> store.failToOpen(head, new IOException("permission denied")));

        assertThatTheMemberReturns();

        assertThat(store.list()).contains(unreadable.getFirst());
        awaitWarning("cannot be read, and a new one is taken: permission denied");
    }

    @Test
    void anEmptySnapshotIsNotOffered() throws IOException {
        for (SnapshotHead head : store.list()) {
            store.cut(head, 0);
        }

        assertThatTheMemberReturns();

        awaitWarning("is damaged");
    }

    /** The offer has the old length, so the member would ask for the missing bytes for ever. */
    @Test
    void aSnapshotThatIsCutAfterItWasOfferedIsReplaced() throws IOException {
        SnapshotHead newest = store.list().getFirst();
        Node back = cluster.start(away);
        back.adder.failsToRestore = true;
        cluster.until("a transfer", () -> back.adder.failedRestores > 0);
        cluster.kill(back);
        cluster.store(away).reject(newest);
        cluster.network.isolate(away);
        cluster.turns(31_000);
        store.cut(newest, PIECE + 1);
        cluster.network.heal();

        assertThatTheMemberReturns();

        assertThat(store.list()).doesNotContain(newest);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLogIsNotPurgedUpToASnapshotThatCannotBeRead(boolean isGone) {
        long firstIndex = leader.loop.raft().firstIndex();
        SnapshotHead lost = store.list().getFirst();
        if (isGone) {
            delete(lost);
        } else {
            store.failToOpen(lost, new IOException("permission denied"));
        }

        addAndSnapshot();

        assertThat(leader.loop.raft().firstIndex()).isEqualTo(firstIndex);
        addAndSnapshot();
        assertThat(leader.loop.raft().firstIndex()).isGreaterThan(lost.index() + 1);
    }
}
