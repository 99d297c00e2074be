package io.balsa.internal.host.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Outcome;
import io.balsa.api.RaftListener;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateInspector;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.config.BalsaConfig;
import io.balsa.config.HostConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.eventloop.Clocks;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.CatalogueCalls;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.runtime.HostedLoop;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.spi.Journal;
import io.balsa.spi.Transport;
import io.balsa.testing.MemoryDisk;
import io.balsa.testing.MemoryJournal;
import io.balsa.testing.MemoryNetwork;
import io.balsa.testing.MemorySnapshotStore;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Hosts without threads, on a network and disks in memory, with a clock that moves a millisecond a round. */
final class TurnedHosts {
    static final byte ADD = 1;
    /** Adds after three seconds, by a timer. */
    static final byte ADD_LATER = 2;
    /** The replica that leads throws. */
    static final byte POISON = 3;
    /** Publishes one event of {@link #PUBLISHED_BYTES}. */
    static final byte PUBLISH = 4;
    /** Sends its caller the count, and ends that session. */
    static final byte EVICT = 5;

    static final int PUBLISHED_BYTES = 4_000;

    final MemoryNetwork network = new MemoryNetwork();
    final Map<Integer, Host> up = new TreeMap<>();
    private final Map<Integer, MemoryDisk> disks = new HashMap<>();
    private final Map<Integer, MemorySnapshotStore> stores = new HashMap<>();
    private final boolean keepsSnapshots;
    /** For the groups that are created from now on, by the id of their host. */
    IntFunction<@Nullable StateInspector> inspectors = _ -> null;

    /** Wraps the transport of each host that starts from now on. */
    UnaryOperator<Transport> aroundTransports = UnaryOperator.identity();

    /** Wraps the journal of each replica that is created from now on, by the id of its group. */
    BiFunction<Integer, Journal, Journal> aroundJournals = (groupId, journal) -> journal;

    /** Unless 0, replicas that start from now on begin a log with that cluster version, and migrate none. */
    int firstVersion;

    /** Turns the clients. */
    Runnable afterRound = () -> {};

    private final ReplicaObserver observer = new ReplicaObserver() {
        @Override
        public Journal observe(GroupSpec group, Journal journal) {
            return aroundJournals.apply(group.id(), journal);
        }

        @Override
        public void onStarted(Replica replica, NodeLoop loop) {
            new HostedLoop(loop).clusterVersion().imitate(firstVersion);
        }
    };

    private final SplittableRandom random = new SplittableRandom(1);
    private final int founders;
    private final String settings;
    /** What each look at the clock takes. It stands for the work between two looks, on one processor for all hosts. */
    long clockCostNs;

    /** What the wall clocks show when the monotonic one is at 0. */
    long wallMs = 1_000_000_000_000L;

    private long nowNs = -3_000_000_000L;

    final class Host {
        final int id;
        final MemoryJournal journal;
        final Shard shard;
        final Map<String, Count> counts = new HashMap<>();
        boolean isPoisoned;
        /** Bytes that its snapshots have after the state. */
        int snapshotPadding;
        /** Its background tasks wait. */
        boolean holdsTasks;

        Runnable beforeApply = () -> {};
        final Transport transport;
        private final ArrayDeque<Runnable> later = new ArrayDeque<>();

        private Host(int id, String ownSettings) {
            this.id = id;
            journal = openJournal(id);
            transport = aroundTransports.apply(network.transport(id));
            shard = new Shard(
                    new HostSetup(
                            ownSettings.isEmpty() ? config(id) : config(id).with(ownSettings),
                            SharedJournal.open(
                                    journal, Shard.journalSettings(config(id).section(HostConfig.class))),
                            journal.recovered().incarnation(),
                            transport,
                            spec -> counts.compute(
                                    spec.name(), (name, earlier) -> new Count(this, inspectors.apply(id))),
                            groupId -> groupId == Catalogue.GROUP_ID ? catalogueListener : new RaftListener() {},
                            new Clocks(() -> nowNs += clockCostNs, () -> wallMs + nowNs / 1_000_000, random::nextLong),
                            later::add,
                            later::add,
                            false),
                    observer);
        }

        private void turn() {
            shard.turn();
            for (int left = holdsTasks ? 0 : later.size(); left > 0; left--) {
                later.remove().run();
            }
        }

        CatalogueCalls catalogue() {
            CallForms calls = await(shard.catalogueStarted()).calls();
            return new CatalogueCalls(
                    bytes -> call(calls, CallForms.SUBMIT, bytes), bytes -> call(calls, CallForms.QUERY, bytes));
        }

        ClusterCalls hosts() {
            return new ClusterCalls(await(shard.catalogueStarted()).calls());
        }

        HostSummary summary() {
            return shard.summarize();
        }

        CompletableFuture<Outcome> submit(int groupId, byte command) {
            return submit(groupId, new byte[] {command});
        }

        CompletableFuture<Outcome> submit(int groupId, byte[] command) {
            return call(await(shard.handle(groupId)).calls(), CallForms.SUBMIT, command);
        }

        long read(int groupId) {
            return await(call(await(shard.handle(groupId)).calls(), CallForms.QUERY, new byte[0]))
                    .asLong();
        }

        long termOf(int groupId) {
            return requireNonNull(requireNonNull(shard.find(groupId)).loop())
                    .raft()
                    .term();
        }
    }

    static final class Count implements StateMachine {
        private final Host host;
        private final @Nullable StateInspector inspector;
        private @Nullable Effects effects;
        long value;

        Count(Host host, @Nullable StateInspector inspector) {
            this.inspector = inspector;
            this.host = host;
        }

        @Override
        public @Nullable StateInspector stateInspector() {
            return inspector;
        }

        @Override
        public void attach(Effects given) {
            effects = given;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            host.beforeApply.run();
            switch (command.buffer().getByte(command.offset())) {
                case ADD -> value++;
                case PUBLISH ->
                    requireNonNull(effects)
                            .publish("topic", new UnsafeBuffer(new byte[PUBLISHED_BYTES]), 0, PUBLISHED_BYTES);
                case ADD_LATER -> requireNonNull(effects).schedule(command.index(), command.clusterTimeMs() + 3_000);
                case EVICT -> {
                    UnsafeBuffer reason = new UnsafeBuffer(new byte[Long.BYTES]);
                    reason.putLong(0, value, ByteOrder.LITTLE_ENDIAN);
                    requireNonNull(effects).send(command.session(), reason, 0, Long.BYTES);
                    effects.endSession(command.session());
                }
                default -> {
                    if (host.isPoisoned) {
                        throw new IllegalStateException("poison");
                    }
                }
            }
            result.putLong(value);
        }

        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {
            value++;
        }

        @Override
        public StateSnapshot snapshot() {
            long valueThen = value;
            return out -> {
                new DataOutputStream(out).writeLong(valueThen);
                out.write(new byte[host.snapshotPadding]);
            };
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            long valueThen = new DataInputStream(state).readLong();
            state.skipNBytes(host.snapshotPadding);
            return () -> value = valueThen;
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(value);
        }
    }

    /** Of the hosts that start from now on. */
    RaftListener catalogueListener = new RaftListener() {};

    TurnedHosts(int founders, String settings) {
        this(founders, settings, false);
    }

    TurnedHosts(int founders, String settings, boolean keepsSnapshots) {
        this.keepsSnapshots = keepsSnapshots;
        this.founders = founders;
        this.settings = settings;
        for (int id = 1; id <= founders; id++) {
            start(id);
        }
    }

    BalsaConfig config(int id) {
        StringBuilder members = new StringBuilder();
        for (int founder = 1; founder <= founders; founder++) {
            members.append("{ id = %d, address = \"%s\" }\n".formatted(founder, MemoryNetwork.address(founder)));
        }
        return BalsaConfig.parse("""
            balsa.cluster { name = hosts, members = [ %s ] }
            balsa.node { id = %d, address = "%s" }
            balsa.raft.priority-transfer-delay = 2s
            """.formatted(members, id, MemoryNetwork.address(id)), "test")
                .with(settings);
    }

    private static CompletableFuture<Outcome> call(CallForms calls, int kind, byte[] bytes) {
        return calls.call(kind, new UnsafeBuffer(bytes), 0, bytes.length);
    }

    /** The one processor of all hosts computes for so long. */
    void work(int ms) {
        workNs(ms * 1_000_000L);
    }

    void workNs(long ns) {
        nowNs += ns;
    }

    MemorySnapshotStore store(int id) {
        return stores.computeIfAbsent(id, unused -> new MemorySnapshotStore());
    }

    Host host(int id) {
        return requireNonNull(up.get(id));
    }

    Host start(int id) {
        return start(id, "");
    }

    Host start(int id, String ownSettings) {
        Host host = new Host(id, ownSettings);
        up.put(id, host);
        return host;
    }

    /** What was not durable is lost. */
    void kill(int id) {
        Host host = requireNonNull(up.remove(id));
        host.transport.close();
        host.journal.disk().crash();
    }

    /** Kills a host, and discards its data. */
    void wipe(int id) {
        kill(id);
        disks.remove(id);
        stores.remove(id);
    }

    /** The journal of a host that does not run. */
    MemoryJournal openJournal(int id) {
        return new MemoryJournal(
                disks.computeIfAbsent(id, unused -> new MemoryDisk()), keepsSnapshots ? store(id) : null);
    }

    /** Creates groups named {@code g1} and so on, and waits until they sleep. */
    void create(int count) {
        Host first = host(1);
        List<CompletableFuture<Catalogue.Entry>> created = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            created.add(first.catalogue().create("g" + i, "count", 1_000_000, 3, first.shard.hosts.ids()));
        }
        created.forEach(this::await);
        pass(100);
        untilAsleep();
    }

    void untilAsleep() {
        until(
                "all groups have a leader and sleep",
                () -> up.values().stream()
                        .map(Host::summary)
                        .allMatch(host -> host.asleep()
                                        == host.replicas() - host.stopped().size()
                                && host.leaderless().isEmpty()));
    }

    List<Integer> leaders() {
        return up.values().stream().map(host -> host.summary().leaders()).toList();
    }

    <T> T await(CompletableFuture<T> future) {
        until("a call ends", future::isDone);
        return future.join();
    }

    void until(String what, BooleanSupplier condition) {
        for (int ms = 0; !condition.getAsBoolean(); ms++) {
            assertThat(ms)
                    .as(() -> what + ": "
                            + up.values().stream().map(Host::summary).toList())
                    .isLessThan(20_000);
            pass(1);
        }
    }

    void pass(int ms) {
        for (int i = 0; i < ms; i++) {
            nowNs += 1_000_000;
            up.values().forEach(Host::turn);
            afterRound.run();
        }
    }

    /** The machine stands still. */
    void pause(int ms) {
        nowNs += ms * 1_000_000L;
    }

    long nowMs() {
        return nowNs / 1_000_000;
    }
}
