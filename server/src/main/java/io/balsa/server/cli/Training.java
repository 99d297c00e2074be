package io.balsa.server.cli;

import io.balsa.server.client.RedisClient;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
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

    private Training() {}

    /** @param flags of the node's java, which writes its archive while the process ends */
    public static void run(List<String> flags) throws IOException, InterruptedException {
        try (LocalCluster cluster = LocalCluster.create("balsa-train", 1, "", flags)) {
            String other = cluster.addNode(List.of("-XX:TieredStopAtLevel=1"));
            cluster.startAll();
            NodeProcess node = cluster.node(1);
            cluster.await("a leader", PATIENCE, () -> cluster.leader() != null);
            use(node);
            operate(cluster, "member", "add", "2=" + other);
            use(node);
            operate(cluster, "leader", "transfer", "2");
            use(node);
            operate(cluster, "leader", "transfer", "1");
            use(cluster.node(2));
            use(node);
            if (!node.terminate(PATIENCE)) {
                throw new IOException("the node does not end:\n" + node.logTail());
            }
        }
    }

    private static void use(NodeProcess node) throws IOException {
        try (RedisClient client = node.connect(PATIENCE)) {
            client.call("CLIENT", "SETINFO", "LIB-NAME", "balsa");
            for (String topic : List.of("SLOTS", "NODES", "SHARDS")) {
                client.call("CLUSTER", topic);
            }
            for (int i = 0; i < COMMANDS; i++) {
                client.call("SET", "key" + i, "value");
                client.call("GET", "key" + i);
            }
        }
    }

    private static void operate(LocalCluster cluster, String... words) throws IOException {
        List<String> line = new ArrayList<>(List.of(words));
        line.addAll(List.of("--config", cluster.folder().resolve("node1.conf").toString()));
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said, true);
        if (BalsaCommand.commandLine().setOut(out).setErr(out).execute(line.toArray(String[]::new)) != 0) {
            throw new IOException(String.join(" ", words) + " failed: " + said);
        }
    }
}
