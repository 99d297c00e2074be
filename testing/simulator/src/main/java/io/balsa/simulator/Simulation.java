package io.balsa.simulator;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.Identity;
import io.balsa.api.Membership;
import io.balsa.internal.client.CallForms;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.Event;
import io.balsa.simulator.machine.EventQueue;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.simulator.machine.SimNetwork;
import io.balsa.simulator.trace.Judgements;
import io.balsa.simulator.trace.Story;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cluster in one thread: real nodes on a simulated clock, network and disk. Time moves only in {@link #step}, {@link
 * #advance} and what is built on them. All that happens follows from seed, options and the calls made.
 */
public final class Simulation implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Simulation.class.getName());
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final int WIRES = 1;
    private static final int PACE = 2;
    private static final int LENDER = 3;
    private static final int NODES = 1 << 16;
    private static final int REMOTE = 1 << 24;

    private final long seed;
    private final Chance chance;
    private final SimulationOptions options;
    private final EventQueue time;
    private final Chance pace;
    private final SimNetwork wires;
    private final Network network;
    private final TreeMap<Integer, Node> nodes = new TreeMap<>();
    private List<Node> allNodes = List.of();
    private final List<SimClient> clients = new ArrayList<>();
    private final Observers observers = new Observers();
    private final Map<SimHistory, StateHashes> stateHashes = new LinkedHashMap<>();
    private final StateHashes resultHashes = new StateHashes();
    private final Coverage coverage = new Coverage();
    private final Step step = new Step();
    private final TraceHash hash = new TraceHash();
    private final Story story = new Story(this::nowNs);
    private final Narrator narrator = new Narrator(story);
    private final long tickNs;

    /** Null unless this is one group of hosts. */
    final @Nullable HostedGroup group;
    /**
     * Messages of the state machine to sessions.
     *
     * @hidden Internal, not part of the API.
     */
    public final Hearing hearing = new Hearing(this);

    /**
     * The pool of elastic loops.
     *
     * @hidden Internal, not part of the API.
     */
    public final Lender lender;

    /**
     * Security modes and certificates.
     *
     * @hidden Internal, not part of the API.
     */
    public final Certificates certificates = new Certificates(this);

    /**
     * Restarts of remote clients.
     *
     * @hidden Internal, not part of the API.
     */
    public final ClientRestarts restarts;

    /**
     * The nodes' checks for divergence, and the fault that they find.
     *
     * @hidden Internal, not part of the API.
     */
    public final Divergences divergences = new Divergences(this);

    /**
     * What its checkers have judged. The groups of hosts share it.
     *
     * @hidden Internal, not part of the API.
     */
    public final Judgements judgements;

    /**
     * Whether the remote clients that start from now on keep spare links. They cannot present certificates.
     *
     * @hidden Internal, not part of the API.
     */
    public boolean hasSpareLinks;

    final SnapshotReleases snapshotReleases = new SnapshotReleases();
    final PublishedEvents published = new PublishedEvents();

    /** Set by {@link UpgradeAudit}. */
    boolean testsUpgrade;

    private long lastOperationId;
    private boolean hasSessions;
    private Class<? extends Exception> expected = InjectedFailure.class;
    private boolean isClosed;

    /** Three healthy nodes that replicate {@link Registers}; all of them start now. */
    public Simulation(long seed) {
        this(seed, SimulationOptions.of(3));
    }

    /** A cluster with the given options; all its nodes start now. */
    public Simulation(long seed, SimulationOptions options) {
        this(seed, options, null);
        wires.delay(options.timing().delay().minNs(), options.timing().delay().maxNs());
        allNodes.forEach(Node::start);
    }

    Simulation(long seed, SimulationOptions options, @Nullable HostedGroup group) {
        this.seed = seed;
        this.group = group;
        this.chance = group == null ? new Chance(seed) : new Chance(seed).branch(-group.id);
        time = group == null ? new EventQueue() : group.cluster.time();
        judgements = group == null ? new Judgements() : group.cluster.judgements();
        restarts = new ClientRestarts(this, time);
        this.options = options;
        hasSessions = options.testsStateMachine();
        pace = chance.branch(PACE);
        lender = new Lender(chance.branch(LENDER));
        tickNs = Math.max(1, draw(options.timing().tick()));
        wires = group == null ? new SimNetwork(time, chance.branch(WIRES), step) : group.cluster.network();
        options.members().all().forEach(member -> add(member.id(), options.members()));
        network = new Network(wires, nodes.keySet());
    }

    boolean isHosted() {
        return group != null;
    }

    int groupId() {
        return group == null ? 0 : group.id;
    }

    Node add(int id, Membership initial) {
        Node node = new Node(this, id, initial, time, chance.branch(NODES + id));
        nodes.put(id, node);
        allNodes = List.copyOf(nodes.values());
        return node;
    }

    /**
     * Starts a node on a new machine, with an empty directory. It knows no members, and waits to be added by {@link Node#changeMembers} on
     * a member.
     *
     * @throws IllegalArgumentException when there is or was a node of that id
     */
    public Node join(int id) {
        if (nodes.containsKey(id)) {
            throw new IllegalArgumentException("there is a node " + id + " already; no id is used twice");
        }
        Node node = add(id, new Membership(List.of(), List.of(), List.of(SimulationOptions.member(id))));
        node.start();
        return node;
    }

    /**
     * Enables sessions: from now on commands are retried after any failure and take effect once, as in production. That is the default for
     * a state machine of your own. With {@link SimulationOptions#bare} options, commands are sent once until this is called, and some end
     * as unknown.
     */
    public void useSessions() {
        hasSessions = true;
    }

    /**
     * From now on, a typed state machine that throws an exception of that type is rolled back as in production, and a command is then rejected.
     * Any other exception still fails the test.
     */
    public void expectRollbacks(Class<? extends Exception> type) {
        expected = type;
    }

    boolean expects(Exception thrown) {
        return thrown instanceof InjectedFailure || expected.isInstance(thrown);
    }

    boolean hasSessions() {
        return hasSessions;
    }

    /** How clients send an operation. */
    int kindOf(Operation operation) {
        if (operation.kind() != Operation.Kind.COMMAND) {
            return CallForms.QUERY;
        }
        return hasSessions ? CallForms.SUBMIT : CallForms.PLAIN;
    }

    // Time.

    /**
     * Runs the next event.
     *
     * @return false when nothing is going to happen
     * @throws BrokenNodeException when a node broke one of its own invariants
     */
    public boolean step() {
        if (group != null) {
            return group.cluster.step();
        }
        Event event = step.takeInterrupted();
        if (event == null) {
            event = time.take();
            if (event == null) {
                return false;
            }
            step.run(event);
        }
        hash.add(event, step);
        endStep();
        wires.endStep();
        return true;
    }

    Step currentStep() {
        return step;
    }

    void endStep() {
        if (story.isTold()) {
            narrator.tell(step);
        }
        observers.afterStep(this, step);
        step.end();
    }

    /**
     * Lets the observers see the cluster after a failure, which may have interrupted a step.
     *
     * @hidden Internal, not part of the API.
     */
    public void reportFailure() {
        observers.onFailure(this, step);
    }

    /** Advances virtual time by a duration. */
    public void advance(Duration duration) {
        advanceTo(time.nowNs() + duration.toNanos());
    }

    /** Runs every event that is due up to a point in time. */
    public void advanceTo(long timeNs) {
        while (time.nextTimeNs() <= timeNs) {
            step();
        }
        time.passTo(timeNs);
    }

    /**
     * Steps until something is true; for at most two minutes of virtual time.
     *
     * @param what for the message
     * @throws IllegalStateException when that never happens
     */
    public void until(String what, BooleanSupplier condition) {
        until(what, PATIENCE, condition);
    }

    /** As {@link #until(String, BooleanSupplier)}, with a timeout. */
    public void until(String what, Duration patience, BooleanSupplier condition) {
        long deadlineNs = time.nowNs() + patience.toNanos();
        while (!condition.getAsBoolean()) {
            if (time.nextTimeNs() > deadlineNs || !step()) {
                throw new IllegalStateException("never came, within " + patience + ": " + what + "; " + where());
            }
        }
    }

    /** Steps until a call has an outcome, or is lost with its node. @return the same call */
    public Operation await(Operation operation) {
        until("an outcome of " + operation, () -> !operation.isOpen());
        return operation;
    }

    /** Schedules an action for a future time, as a separate step. */
    public void at(long timeNs, Runnable action) {
        time.schedule(new Script(action), timeNs);
    }

    /** As {@link #at}, after a delay. */
    public void in(Duration delay, Runnable action) {
        at(time.nowNs() + delay.toNanos(), action);
    }

    /** Virtual time since the beginning. */
    public long nowNs() {
        return time.nowNs();
    }

    // Parts.

    public long seed() {
        return seed;
    }

    public SimulationOptions options() {
        return options;
    }

    /** Every node, up or down, ordered by id. */
    public List<Node> nodes() {
        return allNodes;
    }

    /** Whether there is a node of that id, up or down. */
    public boolean has(int id) {
        return nodes.containsKey(id);
    }

    /** @throws IllegalArgumentException when there is no such node */
    public Node node(int id) {
        Node node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException("there is no node " + id);
        }
        return node;
    }

    public Network network() {
        return network;
    }

    /** A new client in a node's process. */
    public SimClient client(int nodeId) {
        SimClient client = new SimClient(this, clients.size() + 1L, node(nodeId).caller());
        clients.add(client);
        return client;
    }

    /** A new remote client, which finds the leader over the network. Its links are named by its negative id. */
    public SimClient remoteClient() {
        int id = clients.size() + 1;
        SimClient client = new SimClient(this, id, new RemoteProcess(this, -id, time, chance.branch(REMOTE + id)));
        clients.add(client);
        return client;
    }

    /**
     * A new remote client with a certificate, whose identity the state machine sees as {@link Command#caller()}. From this call on the cluster
     * requires TLS: a remote client that was given no identity is {@code client-ID} with the role {@code write}, and one in a node's process
     * is that member.
     */
    public SimClient remoteClient(Identity identity) {
        certificates.require();
        SimClient client = remoteClient();
        certificates.present(client, certificates.ofClient(identity));
        return client;
    }

    /** Every client so far. */
    public List<SimClient> clients() {
        return List.copyOf(clients);
    }

    /**
     * What the state machine has {@linkplain io.balsa.api.Effects#publish published} so far, in all topics: each event once and in order, as a
     * reader of the feed gets them. Empty with {@link SimulationOptions#bare} options.
     */
    public List<CommandFeed.Event> events() {
        return published.all();
    }

    /** Adds an observer that is called after each step. */
    public void observe(StepObserver observer) {
        observers.add(observer);
    }

    /** Adds an observer of the nodes' actions. */
    public void observe(NodeObserver observer) {
        observers.add(observer);
    }

    /** Steps until one node leads and has committed in its term, and all its members that are up follow it. */
    public Node leader() {
        until("one leader that all nodes follow", () -> leaderOrNull() != null);
        return Objects.requireNonNull(leaderOrNull());
    }

    private @Nullable Node leaderOrNull() {
        Node leader = null;
        for (Node node : allNodes) {
            if (node.isLeader() && (leader == null || node.term() > leader.term())) {
                leader = node;
            }
        }
        if (leader == null || leader.commitIndex() == 0 || leader.termAt(leader.commitIndex()) != leader.term()) {
            return null;
        }
        for (Node node : allNodes) {
            boolean follows = node.leaderId() == leader.id() && node.term() == leader.term();
            if (node.isUp() && !follows && leader.membership().find(node.id()) != null) {
                return null;
            }
        }
        return leader;
    }

    /**
     * What the run has not put the state machine through so far, such as {@code restoring a snapshot at a start}. A test that passes says
     * nothing about these. {@link #close} logs them, unless the options are {@link SimulationOptions#bare}.
     */
    public List<String> unexercised() {
        return coverage.missing();
    }

    // Traces.

    /**
     * Equal for equal runs: over every step, every frame sent, what every call came to, and of the nodes that turned term, vote,
     * log, commit index, applied index and the hash of their state.
     */
    public long traceHash() {
        return hash.value();
    }

    /** Starts a readable trace: role changes, calls and their outcomes, and every message and its fate. */
    public void tell(Consumer<String> listener) {
        tell(listener, true);
    }

    /** As {@link #tell(Consumer)}, with messages or without. */
    public void tell(Consumer<String> listener, boolean withMessages) {
        narrator.withMessages(withMessages);
        story.tell(listener);
    }

    /** Adds a line to the trace. It is built only if tracing is on. */
    public void tell(Supplier<String> line) {
        if (story.isTold()) {
            story.line(line.get());
        }
    }

    /** Seed, step and time, for messages. */
    public String where() {
        return "seed " + seed + (group == null ? "" : ", " + group) + ", step " + step.number() + ", "
                + Seconds.of(time.nowNs());
    }

    /** Adds a line to the story. */
    void note(String format, @Nullable Object... arguments) {
        if (story.isTold()) {
            story.line(String.format(Locale.ROOT, format, arguments));
        }
    }

    // For the parts.

    SimNetwork wires() {
        return wires;
    }

    long tickNs() {
        return tickNs;
    }

    long draw(Range range) {
        return pace.between(range.minNs(), range.maxNs());
    }

    long lastOperationId() {
        return lastOperationId;
    }

    long nextOperationId() {
        return ++lastOperationId;
    }

    void onTurn(Node node) {
        step.turned(node);
    }

    void onInvoked(Operation operation) {
        step.invoked().add(operation);
        onCall();
    }

    void onEnded(Operation operation) {
        step.ended().add(operation);
        onCall();
    }

    private void onCall() {
        if (group != null) {
            group.cluster.onCall(group);
        }
    }

    Observers observers() {
        return observers;
    }

    StateHashes stateHashes() {
        return stateHashes(wires.histories.followed());
    }

    StateHashes stateHashes(SimHistory history) {
        return stateHashes.computeIfAbsent(history, _ -> new StateHashes());
    }

    void forkStateHashes(SimHistory parent, SimHistory child, long sharedIndex) {
        stateHashes.put(child, stateHashes(parent).upTo(sharedIndex));
    }

    StateHashes resultHashes() {
        return resultHashes;
    }

    Coverage coverage() {
        return coverage;
    }

    void onApply(Node node, Command command) {
        observers.onApply(node, command);
    }

    void onDeath(Node node) {
        observers.onEnd(node);
        for (SimClient client : clients) {
            client.onDeath(node);
        }
    }

    /** Ends every process, unobserved. Nothing can be done with the simulation afterwards. */
    @Override
    public void close() {
        if (!isClosed && options.testsStateMachine() && !unexercised().isEmpty()) {
            LOG.log(System.Logger.Level.INFO, "seed " + seed + " never exercised: " + String.join("; ", unexercised()));
        }
        isClosed = true;
        observers.clear();
        story.tell(null);
        allNodes.forEach(Node::crash);
    }

    private static final class Script extends Event {
        private final Runnable action;

        Script(Runnable action) {
            this.action = action;
        }

        @Override
        public void happen() {
            action.run();
        }

        @Override
        public String name() {
            return "script";
        }
    }
}
