package io.balsa.simulator.hosts;

import io.balsa.api.Membership;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.simulator.HostedGroup;
import io.balsa.simulator.HostedReplica;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.Seconds;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.check.Violation;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.Event;
import io.balsa.simulator.machine.EventQueue;
import io.balsa.simulator.machine.Message;
import io.balsa.simulator.machine.SimNetwork;
import io.balsa.simulator.machine.Wire;
import io.balsa.simulator.trace.Judgements;
import io.balsa.simulator.trace.RollingHash;
import io.balsa.simulator.trace.Story;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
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
    final Map<Integer, SimGroup> groups = new TreeMap<>();
    /** How often each fault and feature occurred. */
    final Map<String, Long> counts = new TreeMap<>();

    /** Hosts that lose the frames of every group but the catalogue, as with full inboxes. */
    final Set<Integer> deafToGroups = new TreeSet<>();

    /** Of the hosts as a whole, and of all groups. */
    final Judgements judgements = new Judgements();

    final SimulationOptions options;
    final SimGroup catalogue;

    /** Called before a group's first replica starts. */
    Consumer<SimGroup> onNewGroup = group -> {};

    /** Applied to the options of each start. */
    UnaryOperator<NodeOptions> adjustment = UnaryOperator.identity();

    /** The replica whose step runs now; null for none. */
    @Nullable
    HostedReplica stepping;

    private final RollingHash hash = new RollingHash();
    private final Story story = new Story(time::nowNs);
    private final List<SimHost> allHosts = new ArrayList<>();
    /** Groups with calls that their observers have not seen. */
    private final SequencedSet<HostedGroup> called = new LinkedHashSet<>();

    private final long seed;
    private final Chance chance;
    private final @Nullable Consumer<String> log;
    private final int founders;
    private final String settings;
    private int mutedHost;
    private int mutedGroup;
    private @Nullable Violation failure;

    /**
     * The founders exist afterwards, but have not started.
     *
     * @param options the founders, and the settings that hosts have in common with nodes
     * @param settings the other ones, as HOCON
     * @param log takes a line for each event; null for none
     */
    HostCluster(long seed, SimulationOptions options, String settings, @Nullable Consumer<String> log) {
        this.seed = seed;
        this.options = options;
        this.settings = settings;
        this.log = log;
        chance = new Chance(Chance.mix(seed)).branch(1);
        founders = options.members().all().size();
        story.tell(log);
        story.line(settings.replace('\n', ' '));
        network = new SimNetwork(time, chance.branch(NETWORK), new Tap());
        network.delay(options.timing().delay().minNs(), options.timing().delay().maxNs());
        List<Integer> ids = new ArrayList<>();
        while (ids.size() < founders) {
            ids.add(newHost().id);
        }
        catalogue = newGroup(new GroupSpec(Catalogue.GROUP_ID, "catalogue", "catalogue", ids));
    }

    /** The group of that definition, which is added if it is new. */
    SimGroup group(GroupSpec spec) {
        SimGroup group = spec.id() == Catalogue.GROUP_ID ? catalogue : groups.get(spec.id());
        if (group == null) {
            group = newGroup(spec);
            groups.put(spec.id(), group);
            onNewGroup.accept(group);
        } else if (group != catalogue && !group.spec.name().equals(spec.name())) {
            throw violation(Check.CATALOGUE, "one host starts " + spec + ", and another " + group.spec);
        }
        return group;
    }

    private SimGroup newGroup(GroupSpec spec) {
        Membership members = Membership.of(
                spec.founders().stream().sorted().map(SimulationOptions::member).toList());
        SimGroup group = new SimGroup(spec, new HostedGroup(seed, spec.id(), options.members(members), new Shared()));
        spec.founders().forEach(id -> allHosts.get(id - 1).adopt(group));
        tell(group, false);
        return group;
    }

    /** Adds the events of a group to the log. */
    void tell(SimGroup group, boolean withMessages) {
        Consumer<String> lines = log;
        if (lines != null) {
            group.simulation.tell(line -> lines.accept(line + " [" + group + "]"), withMessages);
        }
    }

    /** Starts a host with the next id. */
    SimHost addHost() {
        SimHost host = newHost();
        host.start();
        return host;
    }

    private SimHost newHost() {
        int id = allHosts.size() + 1;
        String members = IntStream.rangeClosed(1, founders)
                .mapToObj(founder -> "{ id = " + founder + ", address = \"" + addressOf(founder) + "\" }")
                .collect(Collectors.joining(", "));
        String identity = "balsa.cluster { name = " + options.cluster() + ", members = [" + members
                + "] }\nbalsa.node { id = " + id + ", address = \"" + addressOf(id) + "\" }\n";
        SimHost host = new SimHost(this, BalsaConfig.parse(identity + settings, "simulation"), chance.branch(id));
        hosts.add(host);
        allHosts.add(host);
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

    /** Runs the simulation for so long. */
    void pass(long ns) {
        catalogue.simulation.advanceTo(time.nowNs() + ns);
        hosts.forEach(SimHost::audit);
        throwFailure();
    }

    private void throwFailure() {
        if (failure != null) {
            throw failure;
        }
    }

    /** Has the checkers of all groups look at the disks again. */
    void onWriteFailed() {
        catalogue.hosted.endStep();
        groups.values().forEach(group -> group.hosted.endStep());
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
            failure = violation(check, message);
            failure.initCause(cause);
        }
    }

    void note(String event) {
        hash.add(event);
        story.line(event);
    }

    void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    Judgements.Count countOf(Check check) {
        return judgements.of(check.name());
    }

    private Violation violation(Check check, String message) {
        return new Violation(check.name(), message, "seed " + seed + ", " + Seconds.of(time.nowNs()));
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

    private final class Shared implements HostedGroup.Cluster {
        @Override
        public EventQueue time() {
            return time;
        }

        @Override
        public SimNetwork network() {
            return network;
        }

        @Override
        public Judgements judgements() {
            return judgements;
        }

        @Override
        public SimHost host(int id) {
            return allHosts.get(id - 1);
        }

        @Override
        public boolean step() {
            Event event = time.take();
            if (event != null) {
                event.happen();
            }
            while (!called.isEmpty()) {
                called.removeFirst().endStep();
            }
            network.endStep();
            throwFailure();
            return event != null;
        }

        @Override
        public void onCall(HostedGroup group) {
            called.add(group);
        }
    }

    private final class Tap implements Wire {
        private final ReceivedFrame header = new ReceivedFrame();

        @Override
        public void onSent(Message message) {
            hash.add(time.nowNs());
            hash.add(message.frame(), 0, message.length());
            if (stepping != null) {
                stepping.onSent(message);
            }
            boolean isMuted = message.from() == mutedHost
                    && header.wrap(message.frame(), 0, message.length())
                    && header.groupId() == mutedGroup;
            boolean isUnheard = !deafToGroups.isEmpty()
                    && deafToGroups.contains(message.to())
                    && header.wrap(message.frame(), 0, message.length())
                    && header.groupId() != Catalogue.GROUP_ID;
            if ((isMuted || isUnheard) && !message.isLost()) {
                network.drop(message);
            }
        }

        @Override
        public void onArrived(Message message) {}

        @Override
        public void onTaken(Message message) {}
    }
}
