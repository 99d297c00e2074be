package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.NodeStatus.Divergence;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.api.RaftListener;
import io.balsa.api.ResultWriter;
import io.balsa.api.RoleName;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.testing.LiveDirectory;
import io.balsa.transport.aeron.AeronTransport;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes with the default settings, and a state machine that does nothing to be checked: it has no hash and no version. */
class RealDivergenceTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final byte[] ONE = {1};

    @TempDir
    Path directory;

    private final List<RaftNode> nodes = new ArrayList<>();
    private final List<Counter> counters = new ArrayList<>();

    private static final class Counter implements StateMachine, RaftListener {
        final List<State> states = new CopyOnWriteArrayList<>();
        volatile boolean readsClock;
        private long value;

        @Override
        public void apply(Command command, ResultWriter result) {
            value += readsClock ? System.nanoTime() : 1;
            result.putLong(value);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(value);
        }

        @Override
        public StateSnapshot snapshot() {
            long frozen = value;
            return out -> new DataOutputStream(out).writeLong(frozen);
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            long restored = new DataInputStream(state).readLong();
            return () -> value = restored;
        }

        @Override
        public void onDivergence(Divergence divergence) {
            states.add(divergence.state());
        }
    }

    @AfterEach
    void close() {
        nodes.forEach(RaftNode::close);
    }

    @Test
    void aLeaderThatMixesInTheClockIsFencedKeepsItsStateAndIsRepaired() throws IOException {
        startAll();
        assertThat(nodes.getFirst().submitAndWait(ONE, PATIENCE).asLong()).isOne();
        RaftNode leader = nodes.stream()
                .filter(node -> node.status().role() == RoleName.LEADER)
                .findFirst()
                .orElse(nodes.getFirst());
        Counter faulty = counters.get(nodes.indexOf(leader));
        faulty.readsClock = true;

        assertThat(leader.submitAndWait(ONE, PATIENCE).isApplied()).isTrue();
        Awaitility.await().atMost(PATIENCE).until(() -> faulty.states.contains(State.REPAIRED));

        assertThat(faulty.states).containsSubsequence(State.FENCED, State.REPAIRED);
        for (RaftNode node : nodes) {
            assertThat(node.queryAndWait(ONE, PATIENCE).asLong()).isEqualTo(2);
        }
        assertThat(counters)
                .filteredOn(counter -> counter.states.contains(State.FENCED))
                .containsExactly(faulty);
        Path home = directory.resolve("node-" + leader.status().nodeId());
        assertThat(LiveDirectory.filesEndingIn(home, ".diverged")).hasSize(1);
    }

    private void startAll() throws IOException {
        StringBuilder members = new StringBuilder();
        List<Integer> ports = FreePorts.udp(3);
        for (int id = 1; id <= ports.size(); id++) {
            members.append("{ id = %d, address = \"127.0.0.1:%d\" }%n".formatted(id, ports.get(id - 1)));
        }
        for (int id = 1; id <= ports.size(); id++) {
            String settings = """
                balsa.cluster { name = diverging, members = [ %s ] }
                balsa.node.id = %d
                balsa.journal.directory = "%s"
                balsa.raft.election-timeout = 2s
                """.formatted(members, id, directory.resolve("node-" + id));
            Counter counter = new Counter();
            counters.add(counter);
            nodes.add(RaftNode.builder(BalsaConfig.parse(settings, "divergence"))
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachine(counter)
                    .listener(counter)
                    .start());
        }
    }
}
