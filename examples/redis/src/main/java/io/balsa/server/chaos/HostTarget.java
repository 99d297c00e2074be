package io.balsa.server.chaos;

import static io.balsa.server.chaos.Chaos.PATIENCE;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.api.Outcome;
import io.balsa.server.chaos.GroupChurn.Marked;
import io.balsa.server.cluster.HostInfo;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.host.KvRequests;
import io.balsa.transport.aeron.AeronClientTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Hosts with many groups. A third of the groups gets one write at the start, and sleeps through all faults. The workers move over the others
 * with two clients, which each have their own idea of the leaders.
 */
final class HostTarget implements Target {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
    /** The default of {@code balsa.host.replicas}. */
    private static final int REPLICAS = 3;

    private final LocalCluster cluster;
    private final int groupCount;
    private final Findings findings;
    private final List<RaftHostClient> clients = new ArrayList<>();
    /** The groups that are not left idle, for each client. */
    private final List<List<RaftClient>> usedGroups = new ArrayList<>();

    private final List<Marked> groups = new ArrayList<>();
    private @Nullable GroupChurn churn;
    private volatile Duration callTimeout = CALL_TIMEOUT;

    private record KvCounter(RaftClient client, String key) implements Counting.Counter {
        @Override
        public byte[] increment(long sum) {
            return KvRequests.compareAndSet(key, GroupKeyClient.bytesOf(sum), GroupKeyClient.bytesOf(sum + 1));
        }

        @Override
        public long sumIn(Outcome.Applied applied, long expected) {
            return KvRequests.wasSet(applied) ? expected : -1;
        }
    }

    HostTarget(LocalCluster cluster, int groupCount, Findings findings) {
        this.cluster = cluster;
        this.groupCount = groupCount;
        this.findings = findings;
    }

    @Override
    public String kind() {
        return "host";
    }

    @Override
    public List<Fault> faults() {
        return List.of(Fault.ISOLATE, Fault.KILL, Fault.STOP, Fault.MUTE, Fault.DEAFEN, Fault.RESTART, Fault.KILL_ALL);
    }

    @Override
    public void start() throws IOException {
        awaitLeader();
        RaftHostClient first = startClient();
        RaftHostClient second = startClient();
        try {
            groups.addAll(joinAll(IntStream.range(0, groupCount)
                    .mapToObj(i -> CompletableFuture.supplyAsync(
                            () -> Marked.create(first, "group-" + i, findings), Thread::startVirtualThread))
                    .toList()));
            List<Marked> used = groups.subList(0, groupCount - groupCount / 3);
            usedGroups.add(used.stream().map(Marked::client).toList());
            usedGroups.add(joinAll(
                    used.stream().map(group -> second.group(group.name())).toList()));
        } catch (CompletionException e) {
            throw new IOException("creating the groups failed: " + e.getCause(), e);
        }
        churn = new GroupChurn(second, findings);
        churn.start();
    }

    private RaftHostClient startClient() {
        clients.add(RaftHostClient.start(RaftClient.builder(cluster.peerAddresses())
                .cluster(cluster.name())
                .submitTimeout(PATIENCE)
                .transport(AeronClientTransport::open)));
        return clients.getLast();
    }

    private static <T> List<T> joinAll(List<CompletableFuture<T>> futures) {
        return futures.stream().map(CompletableFuture::join).toList();
    }

    /** A client finds the leaders itself, so the address only chooses the client. */
    @Override
    public KeyClient connect(InetSocketAddress address) {
        int index = cluster.nodes().stream().map(NodeProcess::address).toList().indexOf(address);
        return new GroupKeyClient(usedGroups.get(index % usedGroups.size()), callTimeout);
    }

    /** Few, so that the workers come to all their groups in a short run. */
    @Override
    public int writesPerKey() {
        return 20;
    }

    @Override
    public List<Counting.Counter> counters() {
        List<RaftClient> used = usedGroups.getFirst();
        return IntStream.range(0, Counting.COUNTERS)
                .<Counting.Counter>mapToObj(i -> new KvCounter(used.get(i % used.size()), "count:" + i))
                .toList();
    }

    @Override
    public void stop() throws InterruptedException {
        Objects.requireNonNull(churn).stop();
    }

    /** A replica must never fail, so every look at a host checks that. */
    private @Nullable HostInfo infoOf(NodeProcess host) {
        HostInfo info = cluster.hostInfo(host);
        if (info != null && info.stopped() > 0) {
            throw new IllegalStateException("replicas on host " + host.id() + " have stopped:\n" + host.logTail());
        }
        return info;
    }

    /** Empty unless all of them answer. */
    private List<HostInfo> infosOf(List<NodeProcess> hosts) {
        List<HostInfo> infos = new ArrayList<>();
        for (NodeProcess host : hosts) {
            HostInfo info = infoOf(host);
            if (info == null) {
                return List.of();
            }
            infos.add(info);
        }
        return infos;
    }

    private static int sum(List<HostInfo> infos, ToIntFunction<HostInfo> number) {
        return infos.stream().mapToInt(number).sum();
    }

    @Override
    public @Nullable NodeProcess leader() {
        List<HostInfo> infos = infosOf(cluster.nodes());
        return infos.stream()
                .max(Comparator.comparingInt(HostInfo::leaders))
                .map(most -> cluster.nodes().get(infos.indexOf(most)))
                .orElse(null);
    }

    @Override
    public NodeProcess awaitLeader() throws IOException {
        cluster.await(
                "all hosts to know all leaders",
                PATIENCE,
                () -> cluster.nodes().stream().allMatch(this::follows));
        NodeProcess leader = leader();
        return leader != null ? leader : awaitLeader();
    }

    /** Also in the groups that nobody calls. */
    @Override
    public boolean isReplaced(NodeProcess old) {
        List<HostInfo> others = infosOf(
                cluster.nodes().stream().filter(host -> host.id() != old.id()).toList());
        return sum(others, HostInfo::leaders) >= groupCount
                && others.stream().allMatch(info -> info.peersDown() > 0 && info.leaderless() == 0);
    }

    @Override
    public boolean answers(NodeProcess host) {
        return infoOf(host) != null;
    }

    @Override
    public boolean follows(NodeProcess host) {
        HostInfo info = infoOf(host);
        return info != null && info.peersDown() == 0 && info.leaderless() == 0;
    }

    /** The folder of a group appears with its first snapshot. */
    @Override
    public boolean hasSnapshots(NodeProcess host) {
        String[] folders = cluster.directory(host).resolve("groups").toFile().list();
        return folders != null && folders.length > 0;
    }

    @Override
    public String checkReplicas(Workload workload) throws IOException {
        callTimeout = PATIENCE;
        GroupChurn ended = Objects.requireNonNull(churn);
        List<Marked> all = new ArrayList<>(groups);
        all.addAll(ended.alive());
        all.sort(Comparator.comparingInt(Marked::id));
        awaitRest(all.size());
        long keys = 0;
        try {
            checkCatalogue(all);
            for (NodeProcess host : cluster.nodes()) {
                makeLeader(host);
                all.forEach(group -> group.check(findings));
                keys = workload.check(host);
            }
        } catch (CompletionException e) {
            throw new IOException("a call to the catalogue failed: " + e.getCause(), e);
        }
        return String.format(
                Locale.ROOT,
                "all %,d groups have a leader and sleep again; %,d keys read back from every replica; %,d groups"
                        + " were left idle, %,d created and %,d deleted meanwhile",
                all.size(),
                keys + all.size(),
                groupCount / 3,
                ended.created(),
                ended.created() - ended.alive().size());
    }

    /** Without a call to any group. */
    private void awaitRest(int count) throws IOException {
        int replicas = count * Math.min(REPLICAS, cluster.nodes().size());
        cluster.await(count + " groups with one leader each, and " + replicas + " sleeping replicas", PATIENCE, () -> {
            List<HostInfo> infos = infosOf(cluster.nodes());
            return sum(infos, HostInfo::leaders) == count
                    && sum(infos, HostInfo::leaderless) == 0
                    && sum(infos, HostInfo::replicas) == replicas
                    && sum(infos, HostInfo::asleep) == replicas;
        });
    }

    private void checkCatalogue(List<Marked> expected) {
        List<Integer> listed = clients.getFirst().groups().join().stream()
                .map(RaftHost.Group::id)
                .toList();
        List<Integer> ids = expected.stream().map(Marked::id).toList();
        if (!listed.equals(ids)) {
            findings.violation("the catalogue has the groups " + listed + " instead of " + ids);
        }
    }

    /** A client reads from the leader, so the other hosts are drained until this one leads all its groups. */
    private void makeLeader(NodeProcess host) throws IOException {
        for (NodeProcess other : cluster.nodes()) {
            clients.getFirst().drain(other.id(), other.id() != host.id()).join();
        }
        cluster.await("host " + host.id() + " to lead all its groups", PATIENCE, () -> {
            HostInfo info = infoOf(host);
            return info != null && info.leaders() == info.replicas();
        });
    }

    @Override
    public void close() {
        if (churn != null) {
            churn.requestStop();
        }
        clients.forEach(RaftHostClient::close);
    }
}
