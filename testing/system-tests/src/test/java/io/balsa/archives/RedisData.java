package io.balsa.archives;

import io.balsa.cli.client.ClientTls;
import io.balsa.cli.client.RedisClient;
import io.balsa.cli.survey.Inquiry;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.Program;
import io.balsa.server.node.RunningNode;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.awaitility.Awaitility;

/** Nodes of the Redis server. {@code redis-cli} turns each file {@code *.reads} into its {@code *.answers}. */
final class RedisData extends Dataset {
    /** The first release had no backups, so a copy of a stopped member's directory is restored. */
    private static final String STOPPED = "stopped-1";

    RedisData(Archive archive, String folder) {
        super(archive, folder, Kind.NODE);
    }

    /** That archive records no answers. These are what its own release gives for all its keys. */
    static RedisData ofFirstRelease(Archive archive) throws IOException {
        List<String> reads = new ArrayList<>(List.of("DBSIZE", "MGET counter first second last héllo"));
        List<String> answers = new ArrayList<>(List.of("5147", "\"500\",\"yes\",\"yes\",\"yes\",\"w\\xc3\\xb6rld\""));
        for (int first = 0; first < 6000; first += 100) {
            StringJoiner keys = new StringJoiner(" ", "MGET ", "");
            StringJoiner values = new StringJoiner(",");
            for (int key = first; key < first + 100; key++) {
                keys.add("key:" + key);
                values.add(key % 7 == 0 ? "NULL" : "\"value-" + key + "-" + "x".repeat(key % 300) + "\"");
            }
            reads.add(keys.toString());
            answers.add(values.toString());
        }
        Files.write(archive.root().resolve("cluster.reads"), reads);
        Files.write(archive.root().resolve("cluster.answers"), answers);
        RedisData data = new RedisData(archive, "");
        data.copy("node-1", STOPPED);
        return data;
    }

    @Override
    AutoCloseable start(BalsaConfig config) throws IOException {
        return RunningNode.start(config);
    }

    @Override
    String answers() {
        return "cluster.answers";
    }

    @Override
    List<String> ask(Cluster cluster, int member, String answers) {
        InetSocketAddress address = awaitLeader(cluster, member);
        File reads = file(answers.replace(".answers", ".reads")).toFile();
        return Program.of("redis-cli", "--csv", "-h", "127.0.0.1", "-p", address.getPort())
                .with(builder -> builder.redirectInput(reads))
                .run(0)
                .lines()
                .toList();
    }

    private static InetSocketAddress awaitLeader(Cluster cluster, int member) {
        InetSocketAddress address = cluster.member(member, RunningNode.class).address();
        Awaitility.await("a leader of node " + member).atMost(Cluster.TIMEOUT).until(() -> {
            NodeInfo info = Inquiry.at(address, Cluster.TIMEOUT, ClientTls.OFF).info();
            return info != null && info.leaderId() > 0;
        });
        return address;
    }

    @Override
    void write(Cluster cluster) throws IOException {
        try (RedisClient client = new RedisClient(awaitLeader(cluster, 2), Cluster.TIMEOUT, ClientTls.OFF)) {
            Expect.equal("SET", "OK", String.valueOf(client.call("SET", "last", "written by this build")));
        }
    }

    @Override
    void checkHistory(Cluster cluster, boolean isWritten) throws IOException {
        if (Files.exists(folder.resolve("feed.answers"))) {
            // Reading through a cursor moves it.
            String from =
                    isWritten ? "--from=" + lines("feed.answers").getFirst().split("[:,]", 3)[1] : "--cursor=audit";
            String feed = Expect.balsa("tail", "--config", cluster.file(1), from, "--no-follow", "--output=json");
            Expect.beginning("feed.answers", lines("feed.answers"), feed.lines().toList());
        }
    }

    @Override
    List<Backup> backups() {
        return Files.exists(folder.resolve("balsa.backup"))
                ? List.of(new Backup("balsa.backup", "backup.answers"))
                : List.of(new Backup(STOPPED, answers(), List.of("--committed", "all")));
    }

    @Override
    List<String> tlsClients() throws IOException {
        return Files.readString(folder.resolve("node1.conf")).contains("security") ? List.of("reader:read") : List.of();
    }
}
