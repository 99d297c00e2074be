package io.balsa.server.chaos;

import io.balsa.cli.console.ProgressBar;
import io.balsa.cli.console.StillBusy;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Rounds of faults under load, then the reckoning. The seed fixes which faults come in which order and how long they last;
 * what they meet is up to the machine. One thread.
 */
public final class Chaos {
    /** What the nodes get, so that they take many snapshots and purge their logs: who was away may need a snapshot, and who starts reads one. */
    public static final String SETTINGS = """
        balsa.snapshots { min-log-bytes = 256KiB, log-to-state-percent = 0 }
        balsa.journal { segment-size = 1MiB, max-record-length = 256KiB }
        balsa.limits.max-command-length = 64KiB
        balsa.server.max-value-length = 32KiB
        """;

    /** What hosts get besides, so that each group does the same, and the shared journal is compacted all the time. */
    public static final String HOST_SETTINGS = """
        balsa.snapshots.min-log-bytes = 32KiB
        balsa.host { retained-bytes = 1MiB, snapshot-bytes = 8KiB, read-bytes = 64KiB }
        balsa.raft.priority-transfer-delay = 2s
        """;

    /** Added for power cuts: few segment files are created ahead, so that the journal soon writes to reused ones. */
    public static final String POWER_CUT_SETTINGS = "balsa.journal.prepare-limit = 2MiB\n";

    static final Duration PATIENCE = Duration.ofSeconds(180);
    private static final int WORKERS = 12;
    private static final int LONGEST_FAULT_MS = 1500;
    private static final int LONGEST_CALM_MS = 400;
    private static final int AT_THE_DOOR_MS = 50;
    private static final long SNAPSHOT_WAIT_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int SHOWN_VIOLATIONS = 20;

    private final PrintStream out;
    private final LocalCluster cluster;
    private final SplittableRandom random;
    private final Findings findings;
    private final Target target;
    private final EnumSet<Fault> deposed = EnumSet.noneOf(Fault.class);
    private final HistoryFile history;
    private final Workload workload;
    private int powerCuts;
    private int powerCutsOfAll;
    private int powerCutsInSnapshots;

    /**
     * @param cluster   gets power cuts too if it {@linkplain LocalCluster#mountDisks has disks}
     * @param connector how the workers reach a node; {@link PlainKeyClient#connect}
     * @param history   receives the operations on lists in Jepsen's format; the caller closes it
     */
    public Chaos(PrintStream out, LocalCluster cluster, KeyClient.Connector connector, long seed, Writer history) {
        this(out, cluster, seed, history, findings -> new NodeTarget(cluster, connector, findings));
    }

    /** For a cluster {@linkplain LocalCluster#ofHosts of hosts}, in which it creates so many groups. */
    public static Chaos ofHosts(PrintStream out, LocalCluster cluster, int groups, long seed, Writer history) {
        return new Chaos(out, cluster, seed, history, findings -> new HostTarget(cluster, groups, findings));
    }

    private Chaos(
            PrintStream out, LocalCluster cluster, long seed, Writer history, Function<Findings, Target> targets) {
        this.out = out;
        this.cluster = cluster;
        this.random = new SplittableRandom(seed);
        this.findings = new Findings();
        this.target = targets.apply(findings);
        this.history = new HistoryFile(history);
        this.workload = new Workload(cluster.nodes(), target, findings, this.history);
    }

    /**
     * Runs so many rounds and checks everything.
     *
     * @return whether nothing was violated
     * @throws IOException when the cluster does not recover from a fault in time, or a node ends by itself
     */
    public boolean run(int rounds) throws IOException, InterruptedException {
        Counting counting = new Counting(findings);
        try (target) {
            try (StillBusy busy = busy("starting " + cluster.nodes().size() + " " + target.kind() + "s")) {
                cluster.startAll();
                target.start();
            }
            workload.start(WORKERS, random.split());
            ProgressBar bar = new ProgressBar(out, "chaos", rounds);
            counting.start(target.counters());
            rounds(rounds, bar);
            if (hasFailed()) {
                // Replicas that have lost data may never agree, and their clients may never get an answer.
                return report("stopped at the first violation");
            }
            try (StillBusy busy = busy("waiting for the outcome of every increment")) {
                counting.stop();
                target.stop();
            }
            out.printf(
                    Locale.ROOT,
                    "%,d increments through the client of the engine counted once each; of %,d the outcome had to be"
                            + " asked for later%n",
                    counting.counted(),
                    counting.settled());
            return reckon();
        } finally {
            counting.requestStop();
        }
    }

    /** Says at once what comes, and again and again when it takes long. */
    private StillBusy busy(String what) {
        out.println(what);
        return StillBusy.everywhere(new PrintWriter(out, true), what);
    }

    private void rounds(int rounds, ProgressBar bar) throws IOException, InterruptedException {
        try {
            int round = 0;
            for (; round < rounds && !hasFailed(); round++) {
                bar.show(round, progress());
                round(round);
            }
            bar.show(round, progress());
            bar.end();
            // While the load runs: a few rounds may not write enough for a snapshot.
            await(
                    "snapshots of all " + target.kind() + "s",
                    () -> cluster.nodes().stream().allMatch(target::hasSnapshots));
        } finally {
            workload.stop();
        }
    }

    Findings findings() {
        return findings;
    }

    /** What was done to a leader so long that another took its place. */
    Set<Fault> deposed() {
        return deposed;
    }

    private void round(int round) throws IOException, InterruptedException {
        List<Fault> faults = faults();
        // Chance may spare the leader, so the first rounds do not leave it to chance.
        if (round >= faults.size() || cluster.nodes().size() <= 2) {
            strike(faults.get(random.nextInt(faults.size())));
        } else if (faults.get(round).sparesOthers()) {
            depose(faults.get(round));
        } else {
            strike(faults.get(round));
        }
        awaitProgress();
        pause(random.nextInt(LONGEST_CALM_MS));
    }

    /** With disks, about half of them are power cuts. */
    private List<Fault> faults() {
        List<Fault> faults = new ArrayList<>(target.faults());
        while (cluster.hasDisks() && faults.size() < 2 * target.faults().size()) {
            faults.addAll(0, List.of(Fault.POWER_CUT_ALL, Fault.POWER_CUT));
        }
        return faults;
    }

    /** Keeps the leader out until another leads and has acknowledged what the old one cannot know. */
    private void depose(Fault fault) throws IOException, InterruptedException {
        NodeProcess leader = target.awaitLeader();
        inject(fault, leader);
        await("another leader", () -> target.isReplaced(leader));
        awaitProgress();
        deposed.add(fault);
        heal(fault, leader);
        awaitAnswers(leader);
    }

    private void strike(Fault fault) throws IOException, InterruptedException {
        NodeProcess victim = victim();
        inject(fault, victim);
        pause(1 + random.nextInt(LONGEST_FAULT_MS));
        heal(fault, victim);
        // Every third node that comes back is left behind for the next fault.
        if (random.nextInt(3) > 0) {
            awaitAnswers(victim);
        } else {
            await(target.kind() + " " + victim.id() + " to run", () -> target.answers(victim));
        }
    }

    private void inject(Fault fault, NodeProcess victim) throws IOException, InterruptedException {
        if (fault.cutsPower()) {
            workload.fillLog(true);
            awaitMomentForPowerCut(victim);
            powerCuts++;
            powerCutsOfAll += fault.sparesOthers() ? 0 : 1;
        }
        history.faultStarts(fault, victim.id());
        fault.inject(cluster, victim);
        workload.fillLog(false);
    }

    /** The victim reuses segments at every cut, and at about every second one it also writes a snapshot. */
    private void awaitMomentForPowerCut(NodeProcess victim) throws IOException {
        PowerCutTiming timing = new PowerCutTiming(cluster.directory(victim));
        await(target.kind() + " " + victim.id() + " to reuse segments", timing::overwritesOldSegments);
        pause(random.nextInt(LONGEST_CALM_MS));
        long deadlineNs = System.nanoTime() + (random.nextBoolean() ? SNAPSHOT_WAIT_NS : 0);
        while (!timing.writesSnapshot()) {
            if (System.nanoTime() - deadlineNs >= 0) {
                return;
            }
            pause(1);
        }
        powerCutsInSnapshots++;
    }

    private void heal(Fault fault, NodeProcess victim) throws IOException, InterruptedException {
        if (fault == Fault.STOP) {
            // Reads wait at its door when it wakes, before it can hear what it missed.
            workload.readFrom(victim);
            pause(AT_THE_DOOR_MS);
        }
        fault.heal(cluster, victim);
        history.faultStops(fault, victim.id());
        if (fault.cutsPower()) {
            requireRecovery(fault.sparesOthers() ? List.of(victim) : cluster.nodes());
        }
    }

    /** A process that sees that it has lost acknowledged data refuses to start, so no read could show that loss. */
    private void requireRecovery(List<NodeProcess> victims) throws IOException {
        try {
            await("recovery from the power cut", () -> victims.stream().allMatch(target::answers));
        } catch (IOException e) {
            NodeProcess dead =
                    victims.stream().filter(NodeProcess::hasDied).findFirst().orElseThrow(() -> e);
            String log = dead.logTail();
            findings.violation(
                    target.kind() + " " + dead.id() + " has not recovered its acknowledged writes after a power cut: "
                            + log.substring(Math.max(0, log.lastIndexOf("balsa: "))));
        }
    }

    /** A violation ends the wait, so that a timeout that follows from it does not hide it. */
    private void await(String what, BooleanSupplier condition) throws IOException {
        cluster.await(what, PATIENCE, () -> hasFailed() || condition.getAsBoolean());
    }

    private boolean hasFailed() {
        return !findings.violations().isEmpty();
    }

    private void awaitAnswers(NodeProcess node) throws IOException {
        await(target.kind() + " " + node.id() + " to answer again", () -> target.follows(node));
    }

    /** The leader half of the time: its loss is what hurts. */
    private NodeProcess victim() {
        List<NodeProcess> nodes = cluster.nodes();
        boolean wantLeader = random.nextBoolean();
        NodeProcess any = nodes.get(random.nextInt(nodes.size()));
        NodeProcess leader = wantLeader ? target.leader() : null;
        return leader != null ? leader : any;
    }

    private void awaitProgress() throws IOException {
        long before = findings.acknowledged.sum();
        await("a write to be acknowledged", () -> findings.acknowledged.sum() > before);
    }

    private boolean reckon() throws IOException {
        String replicas;
        try (StillBusy busy = busy("comparing the " + target.kind() + "s, and reading every key back from each")) {
            replicas = target.checkReplicas(workload);
        }
        return report(replicas);
    }

    private boolean report(String replicas) {
        if (powerCuts > 0) {
            out.printf(
                    Locale.ROOT,
                    "%d power cuts while segments were reused: %d of all %ss at once, %d during a snapshot%n",
                    powerCuts,
                    powerCutsOfAll,
                    target.kind(),
                    powerCutsInSnapshots);
        }
        out.printf(
                Locale.ROOT,
                "%,d acknowledged writes and %,d reads checked as they came; %,d writes in doubt, %,d refused; %s%n",
                findings.acknowledged.sum(),
                findings.reads.sum(),
                findings.doubts.sum(),
                findings.refusals.sum(),
                replicas);
        List<String> violations = findings.violations();
        violations.stream().limit(SHOWN_VIOLATIONS).forEach(violation -> out.println("VIOLATION " + violation));
        out.println(violations.size() + " violations");
        return violations.isEmpty();
    }

    private String progress() {
        return String.format(
                Locale.ROOT,
                "%,d acknowledged, %,d in doubt, %d violations",
                findings.acknowledged.sum(),
                findings.doubts.sum(),
                findings.violations().size());
    }

    static void pause(long ms) {
        long untilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        long leftNs;
        while ((leftNs = untilNs - System.nanoTime()) > 0) {
            LockSupport.parkNanos(leftNs);
        }
    }
}
