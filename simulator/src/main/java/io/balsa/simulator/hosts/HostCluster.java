package io.balsa.simulator.hosts;

import io.balsa.config.BalsaConfig;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.simulator.hosts.HostFailure.Check;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.Event;
import io.balsa.simulator.machine.EventQueue;
import io.balsa.simulator.machine.Message;
import io.balsa.simulator.machine.SimNetwork;
import io.balsa.simulator.machine.Wire;
import io.balsa.simulator.trace.RollingHash;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The hosts of one run, their network and their time. */
final class HostCluster {
    static final long MS = 1_000_000;
    static final long SECOND = 1_000 * MS;

    private static final long POLL_NS = 100 * MS;
    private static final int NETWORK = -1;

    final EventQueue time = new EventQueue();
    final SimNetwork network;
    /** Those that are in service, by rising id. */
    final List<SimHost> hosts = new ArrayList<>();
    /** Every group that a host has started, by id. */
    final Map<Integer, GroupHistory> groups = new TreeMap<>();
    /** How often each fault and feature occurred. */
    final Map<String, Long> counts = new TreeMap<>();

    private final RollingHash hash = new RollingHash();
    private final Map<String, Integer> leaders = new TreeMap<>();
    private final Chance chance;
    private final Consumer<String> log;
    private final int founders;
    private final String settings;
    private int lastId;
    private int mutedHost;
    private int mutedGroup;
    private @Nullable HostFailure failure;

    HostCluster(Chance chance, int founders, Consumer<String> log) {
        this.chance = chance;
        this.founders = founders;
        this.log = log;
        network = new SimNetwork(time, chance.branch(NETWORK), new Tap());
        network.delay(MS / 10, chance.between(MS / 5, 5 * MS));
        settings = drawSettings();
    }

    /** The limits are small, so that groups take snapshots and the shared journal is compacted. */
    private String drawSettings() {
        return String.join(
                "\n",
                "balsa.raft { priority-transfer-delay = 2s, journal-stall-limit = 1s, max-append-bytes = 2KiB }",
                "balsa.raft.lease-clock-drift = " + pick(List.of("0ms", "0ms", "50ms")),
                "balsa.limits { max-command-length = 1KiB, submit-timeout = 2s, close-timeout = 2s }",
                "balsa.snapshots.min-log-bytes = " + pick(List.of("1KiB", "4KiB", "1MiB")),
                "balsa.host { group-round-bytes = 2KiB, round-bytes = 8KiB, read-bytes = 8KiB, snapshot-bytes = 1KiB }",
                "balsa.host.retained-bytes = " + pick(List.of("8KiB", "32KiB")),
                "balsa.host.sleep-after = " + pick(List.of("10ms", "100ms", "300ms")),
                "balsa.host.move-rate = 0",
                "balsa.host.wake-rate = " + pick(List.of(50, 500, 4000)));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(chance.below(choices.size()));
    }

    /** Starts a host with the next id. The first ones are the founders. */
    SimHost addHost() {
        int id = ++lastId;
        if (id == 1) {
            log.accept(settings);
        }
        String members = IntStream.rangeClosed(1, founders)
                .mapToObj(founder -> "{ id = " + founder + ", address = \"" + addressOf(founder) + "\" }")
                .collect(Collectors.joining(", "));
        String identity = "balsa.cluster { name = hosts, members = [" + members + "] }\nbalsa.node { id = " + id
                + ", address = \"" + addressOf(id) + "\" }\n";
        SimHost host = new SimHost(this, BalsaConfig.parse(identity + settings, "simulation"), chance.branch(id));
        hosts.add(host);
        host.start();
        return host;
    }

    static String addressOf(int host) {
        return "simulated-" + host + ":7000";
    }

    /** Null for one that is out of service. */
    @Nullable
    SimHost host(int id) {
        return hosts.stream().filter(host -> host.id == id).findFirst().orElse(null);
    }

    /** Drops the frames of one group from one host, as full inboxes would. Host 0 for none. */
    void mute(int host, int groupId) {
        mutedHost = host;
        mutedGroup = groupId;
    }

    void unmute(int host, int groupId) {
        if (mutedHost == host && mutedGroup == groupId) {
            mute(0, 0);
        }
    }

    boolean areConnected(int one, int other) {
        return one == other
                || !(network.link(one, other).isCut()
                        || network.link(other, one).isCut());
    }

    /** Runs the simulation for so long. @throws HostFailure if a check fails meanwhile */
    void pass(long ns) {
        long endNs = time.nowNs() + ns;
        while (failure == null && time.nextTimeNs() <= endNs) {
            Objects.requireNonNull(time.take()).happen();
            network.endStep();
        }
        hosts.forEach(SimHost::audit);
        if (failure != null) {
            throw failure;
        }
        time.passTo(endNs);
    }

    /** Runs until there is no complaint, which must be within the limit. */
    void await(Check check, long limitNs, Supplier<@Nullable String> complaint) {
        long endNs = time.nowNs() + limitNs;
        for (String text = complaint.get(); text != null; text = complaint.get()) {
            if (time.nowNs() >= endNs) {
                fail(check, "after " + limitNs / SECOND + " s, " + text, null);
            }
            pass(POLL_NS);
        }
    }

    void after(long ns, Runnable action) {
        time.scheduleIn(new Action(action), ns);
    }

    /** Ends the run after this event. It does not throw, because a host would take that for a failure of the state machine. */
    void fail(Check check, String message, @Nullable Throwable cause) {
        if (failure == null) {
            failure = new HostFailure(check, now() + " s: " + message, cause);
        }
    }

    /** @param term names a group and one of its terms */
    void onLeader(int host, String term) {
        note("host " + host + " leads " + term);
        Integer earlier = leaders.put(term, host);
        if (earlier != null) {
            fail(Check.ONE_LEADER, "hosts " + earlier + " and " + host + " were both elected to lead " + term, null);
        }
    }

    void note(String event) {
        hash.add(event);
        log.accept(now() + " " + event);
    }

    void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    private String now() {
        return String.format(Locale.ROOT, "%.3f", time.nowNs() / (double) SECOND);
    }

    long traceHash() {
        return hash.value();
    }

    private static final class Action extends Event {
        private final Runnable action;

        Action(Runnable action) {
            this.action = action;
        }

        @Override
        public void happen() {
            action.run();
        }

        @Override
        public String name() {
            return "action";
        }
    }

    private final class Tap implements Wire {
        private final ReceivedFrame header = new ReceivedFrame();

        @Override
        public void onSent(Message message) {
            hash.add(time.nowNs());
            hash.add(message.frame(), 0, message.length());
            boolean isMuted = message.from() == mutedHost
                    && header.wrap(message.frame(), 0, message.length())
                    && header.groupId() == mutedGroup;
            if (isMuted && !message.isLost()) {
                network.drop(message);
            }
        }

        @Override
        public void onArrived(Message message) {}

        @Override
        public void onTaken(Message message) {}
    }
}
