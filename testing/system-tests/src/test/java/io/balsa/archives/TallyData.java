package io.balsa.archives;

import static io.balsa.archives.Cluster.TIMEOUT;
import static io.balsa.archives.Expect.balsa;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.api.CommandFeed;
import io.balsa.api.NodeStatus;
import io.balsa.config.BalsaConfig;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** A {@link Tally} of 0.10.0: on nodes whose log is held at cluster version 18, or on hosts with bundles and a cursor that belongs to a name. */
final class TallyData extends Dataset {
    private static final String CURSOR = "exporter";
    private static final String OWNER = "exporter";
    private static final String STRANGER = "audit";
    private static final String GROUP = "g1";

    // The last counts that were committed under the cursor.
    private static final long READ_ON_NODES = 150;
    private static final long READ_ON_HOSTS = 70;

    TallyData(Archive archive, Kind kind) {
        super(archive, "", kind);
    }

    @Override
    String configuration(int member) {
        return kind.prefix() + "-" + member + ".conf";
    }

    @Override
    List<String> tlsClients() {
        return kind == Kind.HOST ? List.of(OWNER + ":read", STRANGER + ":read") : List.of();
    }

    @Override
    AutoCloseable start(BalsaConfig config) {
        return kind == Kind.NODE ? Cluster.startNode(config, new Tally()) : Cluster.startHost(config, Tally::new);
    }

    @Override
    String answers() {
        return kind.prefix() + ".answers";
    }

    @Override
    List<String> ask(Cluster cluster, int member, String answers) {
        if (kind == Kind.NODE) {
            return List.of(Long.toString(countOn(cluster.node(member))));
        }
        RaftHost host = cluster.host(member);
        return host.groups().join().stream()
                .map(group ->
                        group.name() + " " + countOn(host.node(group.name()).join()))
                .toList();
    }

    private static long countOn(RaftNode node) {
        long count = node.queryAndWait(new byte[1], TIMEOUT).asLong();
        Expect.equal(
                "divergence",
                NodeStatus.Divergence.State.NONE,
                node.status().divergence().state());
        return count;
    }

    /** The replica on member 1 whose log has the cursor. */
    private RaftNode replicaIn(Cluster cluster) {
        return kind == Kind.NODE ? cluster.node(1) : cluster.host(1).node(GROUP).join();
    }

    @Override
    boolean checkReplays() throws IOException {
        if (kind == Kind.NODE) {
            for (String source : List.of("node-1", "node-2", "node-3")) {
                checkReplay(source, answers(), new Tally(), tally -> List.of(Long.toString(tally.count())));
            }
        }
        return kind == Kind.NODE;
    }

    @Override
    void write(Cluster cluster) {
        replicaIn(cluster).submitAndWait(new byte[1], TIMEOUT).asLong();
    }

    /** Nothing is committed, so each reader resumes from the archive's position. */
    @Override
    void checkHistory(Cluster cluster, boolean isWritten) {
        long last = countOn(replicaIn(cluster));
        if (kind == Kind.NODE) {
            cluster.running().forEach(id -> checkCounts(cluster.node(id).tail(CURSOR), READ_ON_NODES, last));
            if (cluster.running().equals(ids())) {
                // The migration leaves the hold in force.
                String status = balsa("status", "--config", cluster.file(1));
                Expect.that(status.contains("cluster version 19; it rises to") && status.contains(" held"), status);
            }
        } else {
            callAs(cluster, STRANGER, TallyData::checkRefused);
            callAs(cluster, OWNER, client -> checkCounts(client.tail(CURSOR), READ_ON_HOSTS, last));
        }
    }

    private void callAs(Cluster cluster, String name, Consumer<RaftClient> calls) {
        AeronConfig tls = AeronConfig.of("""
            balsa.security { mode = require, certificate = "%1$s/%2$s.pem", key = "%1$s/%2$s.key", authorities = "%1$s/ca.pem" }
            balsa.transport.handshakes.timeout = 30s
            """.formatted(folder.resolve("certs"), name));
        try (RaftHostClient hosts =
                RaftHostClient.start(cluster.client().transport(() -> AeronClientTransport.open(tls)))) {
            calls.accept(hosts.group(GROUP).join());
        }
    }

    private static void checkRefused(RaftClient stranger) {
        try (CommandFeed feed = stranger.tail(CURSOR)) {
            feed.poll(_ -> {}, TIMEOUT);
            throw new AssertionError("another name has taken the cursor over");
        } catch (CommandFeed.FeedException refusal) {
            Expect.that(String.valueOf(refusal.getMessage()).contains("another name"), refusal.toString());
        }
    }

    private static void checkCounts(CommandFeed feed, long read, long last) {
        List<Long> counts = new ArrayList<>();
        try (feed) {
            feed.topics(Tally.TOPIC);
            while (counts.size() < last - read) {
                int polled = feed.pollTopics(
                        event -> counts.add(event.buffer().getLong(event.offset(), LITTLE_ENDIAN)), TIMEOUT);
                Expect.that(polled > 0, "the events under the cursor end after " + counts.size());
            }
        }
        Expect.equal(
                "the events under the cursor",
                LongStream.rangeClosed(read + 1, last).boxed().toList(),
                counts);
    }

    @Override
    List<Backup> backups() {
        return List.of(new Backup(kind.prefix() + ".backup", kind.prefix() + "-backup.answers"));
    }
}
