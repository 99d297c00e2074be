package io.balsa.benchmarks.groups;

import io.balsa.benchmarks.command.Findings;
import io.balsa.benchmarks.groups.GroupsSession.Totals;
import io.balsa.benchmarks.groups.HostMain.Request;
import io.balsa.benchmarks.load.Plateau;
import io.balsa.benchmarks.machine.Directories;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.process.Ground;
import io.balsa.benchmarks.process.Launcher;
import io.balsa.benchmarks.process.MemoryFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** The parts of {@code bench rows groups}. The run fails if an acknowledged command is lost. */
public final class GroupsRun {
    private static final double SECOND_NS = 1e9;
    private static final double MS_NS = 1e6;
    private static final int VICTIM = 3;
    private static final int PROBES = 100;
    private static final int LONGEST_BLOCK_S = 5;
    private static final int[] ONE_GROUP_WINDOWS = {256, 4096};
    private static final int[] MANY_GROUPS_WINDOWS = {1, 64};
    /** The cost of a replica is the difference between so many times fewer groups, and all. */
    private static final int FEWER = 100;

    private final Plan plan;
    private final Findings findings;
    private final Hosts cluster;
    private final String durability;
    private int created;

    /** What can be measured on its own. */
    public enum Part {
        IDLE,
        BLOCK,
        KILL,
        THROUGHPUT,
        /** Throughput again, on a second cluster of only the active groups, which does not wait for syncs. */
        PAGE_CACHE,
        /** A fourth host joins another cluster of only the active groups, under load. */
        SCALE_OUT;

        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * @param active how many of the groups get commands
     * @param ratePerSec of all callers together, during the faults
     * @param seconds of each measurement
     */
    public record Plan(Set<Part> parts, int groups, int active, long ratePerSec, int warmupS, int seconds) {
        private Plan with(Set<Part> otherParts, int otherGroups) {
            return new Plan(otherParts, otherGroups, active, ratePerSec, warmupS, seconds);
        }
    }

    private record Baseline(int groups, List<MemoryFacts> memory) {}

    private GroupsRun(Plan plan, Findings findings, Hosts cluster, String durability) {
        this.plan = plan;
        this.findings = findings;
        this.cluster = cluster;
        this.durability = durability;
    }

    public static void run(Spec spec, Plan plan, Findings findings) throws IOException, InterruptedException {
        findings.remark("%d groups on 3 hosts of %d MiB heap; default timeouts, and callers inside the hosts"
                .formatted(plan.groups(), Hosts.heapMib(plan.groups())));
        if (!Set.of(Part.PAGE_CACHE, Part.SCALE_OUT).containsAll(plan.parts())) {
            runCluster(spec, spec.fsync(), plan, findings);
        }
        if (plan.parts().contains(Part.SCALE_OUT)) {
            runCluster(spec, spec.fsync(), plan.with(Set.of(Part.SCALE_OUT), plan.active()), findings);
        }
        boolean isMeasured = !spec.fsync() && plan.parts().contains(Part.THROUGHPUT);
        if (plan.parts().contains(Part.PAGE_CACHE) && !isMeasured) {
            runCluster(spec, false, plan.with(Set.of(Part.THROUGHPUT), plan.active()), findings);
        }
    }

    private static void runCluster(Spec given, boolean fsync, Plan plan, Findings findings)
            throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(given.directory(), "cluster");
        Spec spec = new Spec(given.mode(), fsync, given.payload(), directory, given.settings()).on(given.network());
        try (Launcher launcher = new Launcher(directory, Ground.plain(directory))) {
            Hosts cluster = new Hosts(launcher);
            cluster.start(spec, plan.groups());
            GroupsRun run = new GroupsRun(plan, findings, cluster, spec.durability());
            if (plan.parts().equals(Set.of(Part.SCALE_OUT))) {
                run.scaleOut(spec);
            } else {
                run.run();
            }
        } finally {
            Directories.delete(directory);
        }
    }

    private void run() throws IOException, InterruptedException {
        Baseline baseline = plan.parts().contains(Part.IDLE) ? idle() : null;
        create(plan.groups());
        if (plan.parts().contains(Part.BLOCK)) {
            block();
        }
        if (plan.parts().contains(Part.KILL)) {
            kill();
        }
        if (plan.parts().contains(Part.THROUGHPUT)) {
            throughput();
        }
        if (!plan.parts().equals(Set.of(Part.IDLE))) {
            verify();
            if (baseline != null) {
                settle();
                findings.find("idle after use, heap KiB/replica", kibPerReplica(baseline, memory(), MemoryFacts::heap));
            }
        }
    }

    private void create(int groups) throws IOException, InterruptedException {
        cluster.ask(1, Integer.class, Request.CREATE, created, groups);
        created = groups;
        cluster.await("all groups have leaders", this::areAllLed);
    }

    private boolean areAllLed(List<HostFacts> facts) {
        return sum(facts, HostFacts::leaders) == created
                && facts.stream().allMatch(host -> host.replicas() == created && host.leaderless() == 0);
    }

    private boolean isEven(List<HostFacts> facts) {
        double even = (double) created / Spec.NODES;
        return areAllLed(facts)
                && facts.stream().allMatch(host -> Math.abs(host.leaders() - even) <= Math.max(1, even / 10));
    }

    private List<HostFacts> settle() throws IOException, InterruptedException {
        return cluster.await(
                "all groups sleep, with leaders spread evenly",
                facts -> isEven(facts) && sum(facts, HostFacts::asleep) == (long) Spec.NODES * created);
    }

    /** A few leaderships return to their preferred hosts long after the groups were created, and would count as elections. */
    private void awaitPreferredLeaders() throws IOException, InterruptedException {
        cluster.awaitAll("every group is led by its preferred host", Request.LEADS_ITS_OWN);
        settle();
    }

    private Baseline idle() throws IOException, InterruptedException {
        create(Math.max(1, plan.groups() / FEWER));
        findProcesses(settle());
        Baseline baseline = new Baseline(created, memory());
        long beganNs = System.nanoTime();
        create(plan.groups());
        long createdNs = System.nanoTime() - beganNs;
        findProcesses(settle());
        findings.find("created and led after, s", createdNs / SECOND_NS);
        // Before the collection, whose pause can move leaders.
        Thread.sleep(Math.max(plan.warmupS(), plan.seconds()) * 1000L);
        settle();
        findings.find("idle, % of one processor, busiest host", busiestPercent());
        List<MemoryFacts> memory = memory();
        findings.find("idle, heap KiB/replica", kibPerReplica(baseline, memory, MemoryFacts::heap));
        // The whole heap is resident from the start, so all growth is outside it.
        findings.find("idle, off-heap KiB/replica", kibPerReplica(baseline, memory, MemoryFacts::anonymous));
        return baseline;
    }

    private List<MemoryFacts> memory() throws IOException, InterruptedException {
        return cluster.askAll(MemoryFacts.class, Request.MEMORY);
    }

    private double kibPerReplica(Baseline baseline, List<MemoryFacts> now, ToLongFunction<MemoryFacts> bytes) {
        return (sum(now, bytes) - sum(baseline.memory(), bytes))
                / (1024.0 * Spec.NODES * (created - baseline.groups()));
    }

    private double busiestPercent() throws IOException, InterruptedException {
        List<Long> before = cluster.askAll(Long.class, Request.CPU);
        long beganNs = System.nanoTime();
        Thread.sleep(plan.seconds() * 1000L);
        long ns = System.nanoTime() - beganNs;
        List<Long> after = cluster.askAll(Long.class, Request.CPU);
        return IntStream.range(0, Spec.NODES)
                .mapToDouble(i -> 100.0 * (after.get(i) - before.get(i)) / ns)
                .max()
                .orElseThrow();
    }

    private void findProcesses(List<HostFacts> facts) {
        findings.find(created + " groups, threads", (double) max(facts, HostFacts::threads));
        findings.find(created + " groups, descriptors", (double) max(facts, HostFacts::descriptors));
    }

    private void throughput() throws IOException, InterruptedException {
        awaitPreferredLeaders();
        long terms = terms(0);
        List<Totals> totals = new ArrayList<>();
        double one = 0;
        for (int window : ONE_GROUP_WINDOWS) {
            one = Math.max(one, closedLoop(1, window));
            totals.addAll(stopLoad());
        }
        double many = 0;
        for (int window : MANY_GROUPS_WINDOWS) {
            many = Math.max(many, closedLoop(plan.active(), window));
            totals.addAll(stopLoad());
        }
        findings.find(durability + ", best of many, % of best of one", 100 * many / Math.max(1, one));
        findFailures(durability, totals);
        findings.find(durability + ", elections", (double) (terms(0) - terms));
    }

    /** @return commands a second */
    private double closedLoop(int groups, int window) throws IOException, InterruptedException {
        settle();
        cluster.askAll(Integer.class, Request.CLOSED_LOOP, groups, window);
        Plateau plateau = new Plateau(plan.warmupS());
        while (!plateau.isReached() && !plateau.isOverdue()) {
            plateau.add(rateOver(1));
        }
        double perSec = rateOver(plan.seconds());
        findings.find("%s, %d x window %d, commands/s".formatted(durability, groups, window), perSec);
        return perSec;
    }

    private double rateOver(int seconds) throws IOException, InterruptedException {
        long beganNs = System.nanoTime();
        long before = applied();
        Thread.sleep(seconds * 1000L);
        long ns = System.nanoTime() - beganNs;
        return (applied() - before) * SECOND_NS / ns;
    }

    private long applied() throws IOException, InterruptedException {
        return sum(cluster.askAll(Totals.class, Request.TOTALS), Totals::applied);
    }

    private long terms(int firstGroup) throws IOException, InterruptedException {
        return cluster.ask(1, Long.class, Request.TERMS, firstGroup);
    }

    private void startOpenLoop(int host, int groups) throws IOException, InterruptedException {
        int ratePerSec = Math.clamp(plan.ratePerSec() / Spec.NODES, 1, Integer.MAX_VALUE);
        cluster.ask(host, Integer.class, Request.OPEN_LOOP, groups, ratePerSec);
    }

    private void startOpenLoops(int groups) throws IOException, InterruptedException {
        settle();
        for (int host = 1; host <= Spec.NODES; host++) {
            startOpenLoop(host, groups);
        }
        Thread.sleep(plan.warmupS() * 1000L);
    }

    private List<Totals> stopLoad() throws IOException, InterruptedException {
        return cluster.askAll(Totals.class, Request.STOP_LOAD);
    }

    private void findFailures(String what, List<Totals> totals) {
        Map<String, Long> failures = new TreeMap<>();
        totals.forEach(host -> host.failures().forEach((reason, count) -> failures.merge(reason, count, Long::sum)));
        findings.find(what + ", failed commands", (double) sum(List.copyOf(failures.values()), Long::longValue));
        if (!failures.isEmpty()) {
            findings.remark("by reason: " + failures);
        }
        long longestNs = max(totals, Totals::longestNs);
        if (longestNs > 0) {
            findings.find(what + ", slowest command ms", longestNs / MS_NS);
        }
    }

    /** The last group blocks on all its replicas, and has no other commands. */
    private void block() throws IOException, InterruptedException {
        int others = plan.groups() - 1;
        int seconds = Math.min(LONGEST_BLOCK_S, plan.seconds());
        String what = "others beside a " + seconds + " s block";
        // Before the load, because asking every group for its term is a load of its own.
        awaitPreferredLeaders();
        long terms = terms(0) - terms(others);
        startOpenLoops(Math.min(plan.active(), others));
        cluster.ask(others % Spec.NODES + 1, Long.class, Request.BLOCK, others, seconds);
        findFailures(what, stopLoad());
        settle();
        findings.find(what + ", elections", (double) (terms(0) - terms(others) - terms));
    }

    private void kill() throws IOException, InterruptedException {
        startOpenLoops(plan.active());
        long killedNs = System.nanoTime();
        cluster.host(VICTIM).kill();
        long[] answers = cluster.ask(1, long[].class, Request.PROBE, VICTIM, PROBES);
        findings.find(
                "kill, last waiting caller answered, ms",
                (Arrays.stream(answers).max().orElseThrow() - killedNs) / MS_NS);
        cluster.await("all groups have leaders again", this::areAllLed);
        findings.find("kill, all groups have leaders, ms", (System.nanoTime() - killedNs) / MS_NS);

        long restartedNs = System.nanoTime();
        cluster.host(VICTIM).start();
        cluster.await("the restarted host knows all leaders", this::areAllLed);

        startOpenLoop(VICTIM, plan.active());
        cluster.await("leaders are spread evenly", this::isEven);
        findings.find("restart, leaders within 10 % after s", (System.nanoTime() - restartedNs) / SECOND_NS);
        findFailures("kill and restart", stopLoad());
        double even = (double) plan.groups() / Spec.NODES;
        findings.find(
                "restart, leaders off even in the end, %",
                settle().stream()
                        .mapToDouble(host -> 100 * Math.abs(host.leaders() - even) / even)
                        .max()
                        .orElseThrow());
    }

    private void scaleOut(Spec spec) throws IOException, InterruptedException {
        findings.remark("scale-out: a fourth host joins three with " + plan.groups() + " groups");
        created = cluster.ask(1, Integer.class, Request.CREATE_ANYWHERE, plan.groups());
        startOpenLoops(created);
        cluster.add(spec, created);
        long addedNs = System.nanoTime();
        double share = (double) created * Spec.NODES / (Spec.NODES + 1);
        List<HostFacts> end = cluster.await(
                "the moves have ended, with replicas spread evenly",
                facts -> sum(facts, HostFacts::replicas) == (long) created * Spec.NODES
                        && facts.stream()
                                .allMatch(host -> host.moving() == 0
                                        && Math.abs(host.replicas() - share) <= Math.max(1, share / 10)));
        findings.find("scale-out, replicas within 10 % after s", (System.nanoTime() - addedNs) / SECOND_NS);
        findings.find(
                "scale-out, new host's % of an even share", 100 * end.getLast().replicas() / share);
        findings.remark(
                "leaders by host: " + end.stream().map(HostFacts::leaders).toList());
        List<Totals> totals = new ArrayList<>();
        for (int host = 1; host <= Spec.NODES; host++) {
            totals.add(cluster.ask(host, Totals.class, Request.STOP_LOAD));
        }
        findFailures("scale-out", totals);
        cluster.await("all groups sleep", facts -> sum(facts, HostFacts::asleep) == sum(facts, HostFacts::replicas));
        long checked = sum(cluster.askAll(Long.class, Request.VERIFY_REPLICAS), Long::longValue);
        findings.find("scale-out, acknowledged and none lost", (double) checked / Spec.NODES);
    }

    private void verify() throws IOException, InterruptedException {
        List<HostMain.Verified> hosts = cluster.askAll(HostMain.Verified.class, Request.VERIFY);
        if (hosts.stream().map(HostMain.Verified::hash).distinct().count() > 1) {
            throw new IllegalStateException("the states of the hosts differ: " + hosts);
        }
        findings.find(
                durability + ", acknowledged and none lost", (double) sum(hosts, HostMain.Verified::acknowledged));
    }

    private static <T> long sum(List<T> all, ToLongFunction<T> value) {
        return all.stream().mapToLong(value).sum();
    }

    private static <T> long max(List<T> all, ToLongFunction<T> value) {
        return all.stream().mapToLong(value).max().orElseThrow();
    }
}
