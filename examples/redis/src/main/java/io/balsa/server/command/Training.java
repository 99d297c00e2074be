package io.balsa.server.command;

import io.balsa.cli.client.RedisClient;
import io.balsa.cli.command.RootCommand;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.node.SampleCommands;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The life of a node in short, for a JVM that archives its classes. The node leads, takes a member in, follows, is elected, and hands over when
 * it ends. A node that has to load the classes for any of that keeps clients waiting meanwhile.
 */
public final class Training {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int COMMANDS = 400;
    /** Lets the load reach segment rolls and snapshots. */
    private static final String SETTINGS = """
        balsa.journal { segment-size = 8MiB, max-record-length = 2MiB }
        balsa.snapshots.min-log-bytes = 2MiB
        """;

    private Training() {}

    /**
     * @param flags of the node's java, which writes its archive while the process ends
     * @param load how long the node takes load in each of five phases. An AOT cache keeps the profiles of the methods that become hot
     */
    public static void run(List<String> flags, Duration load) throws IOException, InterruptedException {
        try (LocalCluster cluster = LocalCluster.create("balsa-train", 1, SETTINGS, flags)) {
            String other = cluster.addNode(List.of("-XX:TieredStopAtLevel=1"));
            cluster.startAll();
            NodeProcess node = cluster.node(1);
            cluster.await("a leader", PATIENCE, () -> cluster.leader() != null);
            use(node, load);
            operate(cluster, "member", "add", "2=" + other);
            use(node, load);
            operate(cluster, "leader", "transfer", "2");
            use(node, load);
            operate(cluster, "leader", "transfer", "1");
            use(cluster.node(2), load);
            use(node, load);
            if (!node.terminate(PATIENCE)) {
                throw new IOException("the node does not end:\n" + node.logTail());
            }
        }
    }

    private static void use(NodeProcess node, Duration load) throws IOException {
        try (RedisClient client = node.connect(PATIENCE)) {
            client.call("CLIENT", "SETINFO", "LIB-NAME", "balsa");
            for (String topic : List.of("SLOTS", "NODES", "SHARDS")) {
                client.call("CLUSTER", topic);
            }
            for (int i = 0; i < COMMANDS; i++) {
                client.call("SET", "key" + i, "value");
                client.call("GET", "key" + i);
            }
            SampleCommands samples = new SampleCommands();
            long endNs = System.nanoTime() + load.toNanos();
            while (System.nanoTime() - endNs < 0) {
                samples.sendPipeline(client);
            }
        }
    }

    private static void operate(LocalCluster cluster, String... words) throws IOException {
        List<String> line = new ArrayList<>(List.of(words));
        line.addAll(List.of("--config", cluster.folder().resolve("node1.conf").toString()));
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said, true);
        if (RootCommand.commandLine().setOut(out).setErr(out).execute(line.toArray(String[]::new)) != 0) {
            throw new IOException(String.join(" ", words) + " failed: " + said);
        }
    }
}
