package io.balsa.visualizer.web;

import static org.awaitility.Awaitility.await;

import io.balsa.RaftNode;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.Command;
import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.runtime.RingNetwork;
import io.balsa.journal.ChronicleJournal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;

/** Nodes on threads of this process, with journals on disk. */
final class RealNodes {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private RealNodes() {}

    /** Three nodes take a command, node 4 replaces node 3, and they take another. @return the directories of all four */
    static List<Path> replaceNode3(Path folder) {
        List<Path> directories = IntStream.rangeClosed(1, 4)
                .mapToObj(id -> folder.resolve("node" + id))
                .toList();
        RingNetwork network = new RingNetwork();
        List<RaftNode> nodes = new ArrayList<>();
        try {
            directories.forEach(directory -> nodes.add(start(network, nodes.size() + 1, directory)));
            RaftNode first = nodes.getFirst();
            submit(first, "before");
            await("the change").atMost(PATIENCE).until(() -> isReplaced(first));
            submit(nodes.getLast(), "after");
        } finally {
            nodes.forEach(RaftNode::close);
        }
        return directories;
    }

    /** Asks for the change unless it is done. An election can end it without an outcome. */
    private static boolean isReplaced(RaftNode node) {
        if (!(node.members().join() instanceof ClusterOutcome.Done now)) {
            return false;
        }
        MembershipChange change = MembershipChange.from(now.index())
                .put(new Member(4, "localhost:9004", Member.DEFAULT_PRIORITY))
                .remove(3);
        return now.membership().find(3) == null
                || node.changeMembers(change).join().isDone();
    }

    private static void submit(RaftNode node, String text) {
        byte[] command = text.getBytes(StandardCharsets.US_ASCII);
        await(text).atMost(PATIENCE).until(() -> node.submitAndWait(command, PATIENCE) instanceof Outcome.Applied);
    }

    /** The addresses are only names: the network is in memory. */
    private static RaftNode start(RingNetwork network, int id, Path directory) {
        BalsaConfig config = BalsaConfig.parse("""
            balsa.cluster.name = shown
            balsa.cluster.members = [
              { id = 1, address = "localhost:9001" }
              { id = 2, address = "localhost:9002" }
              { id = 3, address = "localhost:9003" }
            ]
            balsa.node { id = %d, address = "localhost:900%<d" }
            balsa.journal.directory = "%s"
            balsa.limits { max-command-length = 4KiB, max-result-length = 4KiB }
            balsa.raft.election-timeout = 2s
            """.formatted(id, directory), "test");
        return RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport((identity, _) -> network.open(identity.nodeId()))
                .stateMachine(new Stateless())
                .start();
    }

    private static final class Stateless implements StateMachine {
        @Override
        public void apply(Command command, ResultWriter result) {}

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
    }
}
