package io.balsa.simulator.script;

import io.balsa.config.Spelling;
import io.balsa.simulator.BrokenNodeException;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Range;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.Storage;
import io.balsa.simulator.check.Checkers;
import io.balsa.simulator.machine.DiskFaults;
import io.balsa.simulator.machine.FailedSync;
import io.balsa.simulator.machine.PageCache;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the commands of a {@link Scenario} do; {@link Usage} has what they take, and {@code architecture/testing/simulator-debugging.md#the-scenario-language} explains both. Time
 * passes in {@code run}, {@code campaign} and {@code settle}, 50 ms in {@code cluster} and 2 ms in {@code deliver}.
 */
final class Commands implements AutoCloseable {
    private static final Duration A_MOMENT = Duration.ofMillis(50);
    /** Of a write that is there to make the log longer. */
    private static final int LONG_WRITE_BYTES = 1000;

    private static final int RESERVE_BYTES = 64 * 1024;

    /** Whether messages are shown. */
    private enum Switch {
        ON,
        OFF
    }

    private final Reporter reporter = new Reporter();
    private final NetworkCommands network = new NetworkCommands(reporter);
    private final MemberCommands members = new MemberCommands(reporter);
    private final Map<Integer, SimClient> clients = new TreeMap<>();
    private final Map<String, Storage.Backup> backups = new TreeMap<>();
    private final Spectator spectator;
    private @Nullable Simulation simulation;
    private @Nullable SteadyWrites writes;

    Commands(Spectator spectator) {
        this.spectator = spectator;
    }

    /** @throws IllegalArgumentException when the line is no command, or cannot be followed; the message says what would be right */
    void follow(String line) {
        Words words = new Words(line);
        Usage usage = Usage.of(words.command);
        try {
            usage.check(words);
            follow(words);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + " (usage: " + usage.text() + ")", e);
        } catch (AssertionError | BrokenNodeException failure) {
            if (simulation != null) {
                simulation.reportFailure();
            }
            throw failure;
        }
    }

    private void follow(Words words) {
        if (words.command.equals("cluster")) {
            begin(words);
        } else if (simulation == null) {
            throw new IllegalArgumentException("the first command is cluster");
        } else if (!ofTime(simulation, words) && !network.follow(simulation, words)) {
            Node node = node(simulation, words);
            if (!members.follow(node, words) && !ofDisk(node.storage(), words) && !ofClock(node, words)) {
                ofNode(node, words);
            }
        }
    }

    private static Node node(Simulation present, Words words) {
        return present.node(words.node(0, highestId(present)));
    }

    private static int highestId(Simulation present) {
        return present.nodes().getLast().id();
    }

    /** What was printed since the last call. */
    List<String> takeOutput() {
        return reporter.take();
    }

    /** Virtual time; 0 without a cluster. */
    long nowNs() {
        return simulation == null ? 0 : simulation.nowNs();
    }

    private void begin(Words words) {
        close();
        Simulation begun = Cluster.of(words);
        reporter.begin();
        begun.observe((StepObserver) reporter);
        begun.observe((NodeObserver) reporter);
        Checkers.all(begun);
        spectator.onCluster(begun);
        members.begin(begun);
        simulation = begun;
        // Every node has started its timers, and nobody's has expired.
        begun.advance(A_MOMENT);
    }

    private boolean ofTime(Simulation present, Words words) {
        switch (words.command) {
            case "run" -> present.advance(passing(words.time(0)));
            case "join" -> present.join(words.number(0));
            case "settle" -> {
                Node leader = present.leader();
                reporter.say(leader + " leads in term " + leader.term());
            }
            case "campaign" -> campaign(present, node(present, words));
            case "status" -> present.nodes().forEach(node -> reporter.say(status(node)));
            case "messages" -> reporter.withMessages(words.constant(0, Switch.class) == Switch.ON);
            case "cancel" -> cancel(present, words.number(0));
            case "load" -> load(present, words.time(0));
            default -> {
                return false;
            }
        }
        return true;
    }

    private static Duration passing(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("time does not go back");
        }
        return time;
    }

    private void load(Simulation present, Duration every) {
        if (writes != null) {
            writes.end();
        }
        writes = every.isPositive() ? SteadyWrites.begin(present, every) : null;
    }

    private static void cancel(Simulation present, long call) {
        for (SimClient client : present.clients()) {
            for (Operation one : client.open()) {
                if (one.id() == call) {
                    client.cancel(one);
                    return;
                }
            }
        }
        throw new IllegalArgumentException("no client waits for a call " + call);
    }

    private static void campaign(Simulation present, Node node) {
        // The longest timeout is under twice the shortest.
        node.leapClock(Cluster.ELECTION_TIMEOUT.multipliedBy(2));
        present.advance(A_MOMENT);
    }

    private boolean ofDisk(Storage disk, Words words) {
        switch (words.command) {
            case "fill" -> disk.fill();
            case "empty" -> disk.empty();
            case "run-out-of-space" -> disk.runOutOfSpace(RESERVE_BYTES);
            case "free-space" -> disk.freeSpace();
            case "stall" -> disk.stall(words.time(1));
            case "slow" -> disk.syncDelay(Range.of(words.time(1)));
            case "slow-reads" -> disk.readDelay(Range.of(words.time(1)));
            case "fail" ->
                disk.failAfter(words.constant(1, DiskFaults.Operation.class), words.has(2) ? words.number(2) : 0);
            case "failed-sync" -> disk.failedSync(words.constant(1, FailedSync.class));
            case "corrupt" -> corrupt(disk, words);
            case "damage-snapshot" -> requireSnapshot(disk.damageSnapshot());
            case "damage-snapshots" -> requireSnapshot(disk.damageAllSnapshots());
            case "delete-snapshots" -> requireSnapshot(disk.deleteAllSnapshots());
            case "lose-sector" -> disk.loseSector();
            case "misdirect-sector" -> disk.misdirectSector();
            case "backup" -> backups.put(words.word(1), disk.backup());
            case "restore" -> disk.restore(backup(words.word(1)));
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void requireSnapshot(boolean wasThere) {
        if (!wasThere) {
            throw new IllegalArgumentException("this node has no snapshot; take-snapshot makes one");
        }
    }

    private static String constant(String word) {
        return word.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private void corrupt(Storage disk, Words words) {
        if (words.has(1)) {
            disk.corrupt(words.number(1), words.number(2), words.number(3));
        } else {
            reporter.say(disk.corrupt());
        }
    }

    private Storage.Backup backup(String name) {
        Storage.Backup backup = backups.get(name);
        if (backup == null) {
            throw new IllegalArgumentException("there is no backup '" + name + "'; "
                    + (backups.isEmpty() ? "none was made" : Spelling.advice(name, backups.keySet())));
        }
        return backup;
    }

    private static boolean ofClock(Node node, Words words) {
        switch (words.command) {
            case "skew" -> node.skewClock(words.time(1));
            case "jump" -> node.jumpClock(words.time(1));
            case "drift" -> node.driftClock(words.number(1));
            case "leap" -> node.leapClock(words.time(1));
            default -> {
                return false;
            }
        }
        return true;
    }

    private void ofNode(Node node, Words words) {
        switch (words.command) {
            case "write" -> words.named().forEach((register, value) -> write(node, register, Words.numberOf(value)));
            case "grow" -> grow(node, words.number(1));
            case "read" -> read(node, words.word(1));
            case "timer" ->
                propose(
                        node,
                        TimedRegisters.set(words.number(1), passing(words.time(2))),
                        "set timer " + words.word(1));
            case "cancel-timer" ->
                propose(node, TimedRegisters.cancel(words.number(1)), "cancel timer " + words.word(1));
            case "crash" -> node.crash();
            case "stop" -> node.stop();
            case "powercut" -> node.powerCut(words.constant(1, PageCache.class));
            case "wipe" -> node.wipe();
            case "take-snapshot" -> node.takeSnapshot();
            case "scrub" -> node.scrub();
            case "diverge" -> diverge(node);
            case "start" -> start(node, words);
            case "pause" -> node.pause(words.time(1));
            case "log" -> reporter.say(log(node));
            default -> throw new IllegalStateException("nothing follows '" + words.command + "'");
        }
    }

    private void diverge(Node node) {
        if (!requireSimulation().divergences.cause(node, Divergences.Symptom.STATE)) {
            throw new IllegalArgumentException(
                    "the cluster needs check-ms, and the node must be up and not have diverged already");
        }
    }

    private void start(Node node, Words words) {
        boolean isUp = words.named().isEmpty() ? node.start() : node.start(Cluster.node(words, node.options()));
        if (!isUp) {
            reporter.say(node + " cannot start: " + Reporter.reason(node));
        }
    }

    private void write(Node node, String register, long value) {
        propose(node, Registers.write(Words.registerOf(register), value), "write " + register + "=" + value);
    }

    private void propose(Node node, byte[] command, String what) {
        reporter.say(Reporter.name(client(node).propose(command)) + ": " + what + " through " + node);
    }

    private void grow(Node node, int times) {
        Simulation present = requireSimulation();
        SimClient client = client(node);
        reporter.withOutcomes(false);
        for (int value = 1; value <= times; value++) {
            present.await(client.propose(Registers.write(1, value, LONG_WRITE_BYTES)));
        }
        reporter.withOutcomes(true);
        reporter.say(times + " writes through " + node + ", its log goes to " + node.lastIndex());
    }

    private void read(Node node, String register) {
        Operation call = client(node).query(Registers.read(Words.registerOf(register)));
        reporter.say(Reporter.name(call) + ": read " + register + " through " + node);
    }

    private SimClient client(Node node) {
        return clients.computeIfAbsent(node.id(), requireSimulation()::client);
    }

    private static String status(Node node) {
        if (!node.isUp()) {
            return node + " is down";
        }
        String position = "%s %-9s term %d, %s, log %sto %d, durable %d, commit %d, applied %d%s";
        String leader = node.leaderId() == 0 ? "no leader" : "leader " + node.leaderId();
        return String.format(
                Locale.ROOT,
                position,
                node,
                node.role(),
                node.term(),
                leader,
                node.firstIndex() > 1 ? "from " + node.firstIndex() + " " : "",
                node.lastIndex(),
                node.durableIndex(),
                node.commitIndex(),
                node.appliedIndex(),
                node.snapshots().isEmpty() ? "" : ", " + Reporter.snapshots(node));
    }

    /** Stretches of equal term: {@code node 1: 1-3 of term 1, 4 of term 2}. */
    private static String log(Node node) {
        StringBuilder text = new StringBuilder(node + ":");
        for (long from = Math.max(1, node.firstIndex()); from <= node.lastIndex(); ) {
            long to = from;
            while (to < node.lastIndex() && node.termAt(to + 1) == node.termAt(from)) {
                to++;
            }
            text.append(from == node.firstIndex() ? " " : ", ").append(from).append(to == from ? "" : "-" + to);
            text.append(" of term ").append(node.termAt(from));
            from = to + 1;
        }
        return text.toString();
    }

    private Simulation requireSimulation() {
        if (simulation == null) {
            throw new IllegalStateException("there is no cluster");
        }
        return simulation;
    }

    @Override
    public void close() {
        if (simulation != null) {
            simulation.close();
        }
        network.clear();
        clients.clear();
    }
}
