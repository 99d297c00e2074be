package io.balsa.upgrade;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.api.NodeStatus;
import io.balsa.api.RoleName;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** A node or a host with {@link Tickets}. The arguments are its configuration file and, for a host, its groups. */
final class TicketMember {
    static final Duration TIMEOUT = Duration.ofSeconds(120);

    private static final Duration POLL = Duration.ofMillis(100);
    private static final int FILLERS = 8;

    private TicketMember() {}

    public static void main(String[] args) {
        BalsaConfig config = BalsaConfig.load(Path.of(args[0]));
        List<String> groups = List.of(args).subList(1, args.length);
        Function<String, RaftNode> replicas = groups.isEmpty() ? startNode(config) : startHost(config, groups);
        Console.serve(words -> {
            RaftNode node = replicas.apply(words[1]);
            return switch (words[0]) {
                case "read" ->
                    Tickets.PROTOCOL
                            .client(node)
                            .queryAndWait(words[2], TIMEOUT)
                            .result();
                case "hold" -> node.holdUpgrade(TIMEOUT).join().isDone();
                case "lead" -> lead(node);
                case "snapshot" -> node.takeSnapshot(TIMEOUT).join();
                case "purge" -> purgeLog(node);
                case "divergence" -> awaitComparison(node);
                default -> throw new IllegalArgumentException(words[0]);
            };
        });
    }

    private static Function<String, RaftNode> startNode(BalsaConfig config) {
        RaftNode node = RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new Tickets())
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        return _ -> node;
    }

    private static Function<String, RaftNode> startHost(BalsaConfig config, List<String> groups) {
        RaftHost host = RaftHost.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(_ -> new Tickets())
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(host::close));
        groups.forEach(group -> host.createGroup(group, "tickets").join());
        return group -> host.node(group).join();
    }

    /** Writes and takes snapshots until the log has none of its present entries, nor the next one. */
    private static long purgeLog(RaftNode node) {
        var client = Tickets.PROTOCOL.client(node);
        Tickets.Ticket filler = new Tickets.Ticket("filler".repeat(2000), 0);
        client.submitAndWait(filler, TIMEOUT);
        long next = node.status().lastIndex() + 1;
        while (node.status().firstIndex() <= next) {
            for (int i = 0; i < FILLERS; i++) {
                client.submitAndWait(filler, TIMEOUT);
            }
            node.takeSnapshot(TIMEOUT).join();
        }
        return next;
    }

    private static RoleName lead(RaftNode node) {
        while (node.status().role() != RoleName.LEADER) {
            node.transferLeadership(node.status().nodeId(), TIMEOUT).join();
            LockSupport.parkNanos(POLL.toNanos());
        }
        return RoleName.LEADER;
    }

    /** Waits until this replica has been compared with others, unless it is known to differ. */
    private static NodeStatus.Divergence.State awaitComparison(RaftNode node) {
        while (node.status().divergence().equals(NodeStatus.Divergence.NONE)) {
            LockSupport.parkNanos(POLL.toNanos());
        }
        return node.status().divergence().state();
    }
}
