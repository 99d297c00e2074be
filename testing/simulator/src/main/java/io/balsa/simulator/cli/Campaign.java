package io.balsa.simulator.cli;

import com.sun.management.OperatingSystemMXBean;
import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.hosts.HostPlans;
import io.balsa.simulator.hosts.HostRun;
import io.balsa.simulator.hosts.PlanOnHosts;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Run;
import io.balsa.simulator.run.Tally;
import io.balsa.simulator.trace.Judgements;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Many runs, one on each core at a time, until enough are done, the time is over, or one failed. */
final class Campaign {
    private static final long MINUTE_NS = 60_000_000_000L;

    /** One seed in so many runs hosts too, for about 100 simulated seconds against 40 of nodes. So hosts get a third of the time. */
    static final int SEEDS_PER_HOST_RUN = 5;

    private final boolean isHostsOnly;
    private final HostReport hosts = new HostReport();
    private final long from;
    private final long seeds;
    private final int nodes;
    private final long minutes;
    private final OperatingSystemMXBean process = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final int cores = Runtime.getRuntime().availableProcessors();
    private final AtomicLong begun = new AtomicLong();
    private final LongAdder done = new LongAdder();
    private final LongAdder simulatedNs = new LongAdder();
    private final Tally tally = new Tally();
    private final TreeSet<Long> undecided = new TreeSet<>();
    private final ConcurrentLinkedQueue<Result> finished = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Result> failures = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Throwable> broken = new ConcurrentLinkedQueue<>();
    private final long startNs = System.nanoTime();

    /**
     * @param from    the first seed
     * @param seeds   how many to run
     * @param nodes   of every cluster; 0: as the seed says
     * @param minutes after which no other run begins; 0: no limit
     * @param isHostsOnly whether each seed runs hosts in place of nodes
     */
    Campaign(long from, long seeds, int nodes, long minutes, boolean isHostsOnly) {
        this.isHostsOnly = isHostsOnly;
        this.from = from;
        this.seeds = seeds;
        this.nodes = nodes;
        this.minutes = minutes;
    }

    /** The plan of a seed. */
    static Plan draw(long seed, int nodes) {
        return nodes == 0 ? Generators.draw(seed) : Generators.draw(seed, nodes);
    }

    static Plan drawForHosts(long seed) {
        return HostPlans.draw(seed);
    }

    /** Runs; calls {@code onProgress} now and then. @return the first run that failed, by seed; null when none did */
    @Nullable
    Result run(Runnable onProgress) throws InterruptedException {
        ExecutorService workers = Executors.newFixedThreadPool(cores);
        for (int i = 0; i < cores; i++) {
            workers.execute(this::work);
        }
        workers.shutdown();
        while (!workers.awaitTermination(1, TimeUnit.SECONDS)) {
            onProgress.run();
        }
        Throwable defect = broken.peek();
        if (defect != null) {
            throw new IllegalStateException("the simulator itself broke", defect);
        }
        return failures.stream()
                .min((one, other) ->
                        Long.compare(one.plan().seed(), other.plan().seed()))
                .orElse(null);
    }

    private void work() {
        try {
            for (long next = begun.getAndIncrement(); next < seeds && mayBegin(); next = begun.getAndIncrement()) {
                long seed = from + next;
                if (!isHostsOnly) {
                    runNodes(seed);
                }
                if (isHostsOnly || (nodes == 0 && seed % SEEDS_PER_HOST_RUN == 0)) {
                    hosts.add(HostRun.of(seed, null));
                    hosts.add(PlanOnHosts.of(drawForHosts(seed)));
                }
            }
        } catch (RuntimeException | Error e) {
            broken.add(e);
        }
    }

    private void runNodes(long seed) {
        Result result = Run.of(draw(seed, nodes));
        done.increment();
        simulatedNs.add(result.simulatedNs());
        finished.add(result);
        if (!result.isOk()) {
            failures.add(result);
        }
    }

    HostReport hosts() {
        return hosts;
    }

    /** Prints what the checkers have judged on nodes and hosts together. @return false if that fails the run */
    boolean reportCheckers(PrintStream out) {
        Judgements all = new Judgements();
        all.add(tally().judgements());
        all.add(hosts.judgements());
        return isHostsOnly
                ? CheckerTable.print(all, CheckerTable.Kind.HOSTS, hosts.runs(), out)
                : CheckerTable.print(
                        all, nodes == 0 ? CheckerTable.Kind.NODES : CheckerTable.Kind.ONE_SIZE, done(), out);
    }

    private boolean mayBegin() {
        boolean inTime = minutes == 0 || elapsedNs() < minutes * MINUTE_NS;
        return inTime && failures.isEmpty() && hosts.hasPassed() && broken.isEmpty();
    }

    long elapsedNs() {
        return System.nanoTime() - startNs;
    }

    /** What this whole process took of the processors since it began: runs, compiler, collector and the start of the JVM. */
    long processorNs() {
        return process.getProcessCpuTime();
    }

    long done() {
        return done.sum();
    }

    long simulatedNs() {
        return simulatedNs.sum();
    }

    /** Seeds whose histories are neither good nor bad, of the runs that {@link #tally} has taken in. One thread. */
    SortedSet<Long> undecided() {
        return undecided;
    }

    /** What there was in the runs that ended. One thread. */
    Tally tally() {
        for (Result result = finished.poll(); result != null; result = finished.poll()) {
            tally.add(result.tally());
            if (result.tally().undecided() > 0) {
                undecided.add(result.plan().seed());
            }
        }
        return tally;
    }
}
