package io.balsa.server.chaos;

import static io.balsa.server.chaos.Chaos.PATIENCE;

import io.balsa.RaftClient;
import io.balsa.api.Outcome;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import io.balsa.redis.store.Result;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.transport.aeron.AeronClientTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Nodes of the Redis server. */
final class NodeTarget implements Target {
    private final LocalCluster cluster;
    private final KeyClient.Connector connector;
    private final Findings findings;
    private @Nullable RaftClient client;

    private record RedisCounter(RaftClient client, String key) implements Counting.Counter {
        @Override
        public byte[] increment(long sum) {
            return new RequestEncoder()
                    .begin(Operation.ADD)
                    .putLong(1)
                    .putBlob(key.getBytes(StandardCharsets.US_ASCII))
                    .toByteArray();
        }

        @Override
        public long sumIn(Outcome.Applied applied, long expected) {
            ByteBuffer bytes = ByteBuffer.wrap(applied.result()).order(ByteOrder.LITTLE_ENDIAN);
            return bytes.get() == Result.INTEGER ? bytes.getLong() : -1;
        }
    }

    NodeTarget(LocalCluster cluster, KeyClient.Connector connector, Findings findings) {
        this.cluster = cluster;
        this.connector = connector;
        this.findings = findings;
    }

    @Override
    public String kind() {
        return "node";
    }

    @Override
    public List<Fault> faults() {
        return List.of(Fault.KILL, Fault.STOP);
    }

    @Override
    public void start() throws IOException {
        awaitLeader();
        client = RaftClient.builder(cluster.peerAddresses())
                .cluster(cluster.name())
                .transport(AeronClientTransport::open)
                .start();
    }

    @Override
    public KeyClient connect(InetSocketAddress address) throws KeyClient.NotApplied {
        return connector.connect(address);
    }

    @Override
    public List<Counting.Counter> counters() {
        return IntStream.range(0, Counting.COUNTERS)
                .<Counting.Counter>mapToObj(i -> new RedisCounter(Objects.requireNonNull(client), "count:" + i))
                .toList();
    }

    @Override
    public void stop() {}

    @Override
    public @Nullable NodeProcess leader() {
        return cluster.leader();
    }

    @Override
    public NodeProcess awaitLeader() throws IOException {
        return cluster.awaitLeader(PATIENCE);
    }

    @Override
    public boolean isReplaced(NodeProcess old) {
        return cluster.leader() != null;
    }

    @Override
    public boolean answers(NodeProcess node) {
        return node.info() != null;
    }

    @Override
    public boolean follows(NodeProcess node) {
        NodeInfo info = node.info();
        return info != null && info.leaderId() > 0 && info.appliedIndex() == info.commitIndex();
    }

    @Override
    public boolean hasSnapshots(NodeProcess node) {
        NodeInfo info = node.info();
        return info != null && info.snapshotIndex() > 0;
    }

    @Override
    public String checkReplicas(Workload workload) throws IOException {
        String hash = cluster.awaitEqualState(PATIENCE);
        long keys = 0;
        for (NodeProcess node : cluster.nodes()) {
            keys = workload.check(node);
        }
        return String.format(
                Locale.ROOT,
                "%,d reads went to a node that had been paused; %,d keys read back from every node; state hash %s on"
                        + " all nodes",
                findings.awakenedReads.sum(),
                keys,
                hash);
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
    }
}
