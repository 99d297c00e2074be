package io.balsa.simulator.cli;

import io.balsa.simulator.hosts.HostRun;
import io.balsa.simulator.hosts.PlanOnHosts;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Run;
import io.balsa.simulator.trace.Judgements;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the seeds that a {@link SeedRecord} lacks, one on each core at a time, and goes on after a failure. */
final class RecordedCampaign {
    private static final int RUNS_PER_PROGRESS_LINE = 100;

    private final SeedRecord record;
    private final Function<Seed, Outcome> player;
    private final PrintStream out;
    private final Judgements judgements = new Judgements();
    private final List<Seed> failed = new ArrayList<>();
    private final List<Seed> undecided = new ArrayList<>();
    private final long startNs = System.nanoTime();
    private long played;

    record Seed(long number, boolean isOfHosts) {
        /** The options that replay it. */
        @Override
        public String toString() {
            return (isOfHosts ? "--hosts " : "") + "--replay " + number;
        }
    }

    record Outcome(Result.@Nullable Failure failure, boolean isUndecided, Judgements judgements) {}

    RecordedCampaign(SeedRecord record, Function<Seed, Outcome> player, PrintStream out) {
        this.record = record;
        this.player = player;
        this.out = out;
    }

    /** Plays a seed as {@code --replay} does. */
    static Outcome play(Seed seed) {
        if (!seed.isOfHosts()) {
            return outcomeOf(Run.of(Campaign.draw(seed.number(), 0)));
        }
        HostRun.Result episodes = HostRun.of(seed.number(), null);
        if (episodes.failure() != null) {
            return new Outcome(episodes.failure(), false, episodes.judgements());
        }
        Outcome plan = outcomeOf(PlanOnHosts.of(Campaign.drawForHosts(seed.number())));
        plan.judgements().add(episodes.judgements());
        return plan;
    }

    private static Outcome outcomeOf(Result result) {
        return new Outcome(
                result.failure(), result.tally().undecided() > 0, result.tally().judgements());
    }

    /** Both kinds of seeds begin at {@code from}, and are mixed evenly. @return whether all have passed */
    boolean run(long from, long nodeSeeds, long hostSeeds) throws InterruptedException {
        long all = nodeSeeds + hostSeeds;
        AtomicLong begun = new AtomicLong();
        onEveryCore(() -> {
            for (long next = begun.getAndIncrement(); next < all; next = begun.getAndIncrement()) {
                long hostsBefore = next * hostSeeds / all;
                boolean isOfHosts = (next + 1) * hostSeeds / all > hostsBefore;
                Seed seed = new Seed(from + (isOfHosts ? hostsBefore : next - hostsBefore), isOfHosts);
                if (!record.take(seed.toString())) {
                    add(seed, attempt(seed), all - next - 1);
                }
            }
        });
        return report(nodeSeeds, hostSeeds);
    }

    private static void onEveryCore(Runnable work) throws InterruptedException {
        int cores = Runtime.getRuntime().availableProcessors();
        List<Callable<Object>> tasks = Collections.nCopies(cores, Executors.callable(work));
        try (ExecutorService workers = Executors.newFixedThreadPool(cores)) {
            for (Future<Object> worker : workers.invokeAll(tasks)) {
                if (worker.state() == Future.State.FAILED) {
                    throw new IllegalStateException("the run of seeds broke off", worker.exceptionNow());
                }
            }
        }
    }

    private Outcome attempt(Seed seed) {
        try {
            return player.apply(seed);
        } catch (RuntimeException | Error e) {
            return new Outcome(
                    new Result.Failure("the simulator itself broke", e.toString(), e), false, new Judgements());
        }
    }

    private synchronized void add(Seed seed, Outcome outcome, long left) {
        judgements.add(outcome.judgements());
        Result.Failure failure = outcome.failure();
        if (failure != null) {
            failed.add(seed);
            out.println("FAILED " + seed + " (" + failure.kind() + "): " + failure.text());
        } else if (outcome.isUndecided()) {
            // Not recorded, so that a resumed run reports it too.
            undecided.add(seed);
        } else {
            record.add(seed.toString(), outcome.judgements());
        }
        if (++played % RUNS_PER_PROGRESS_LINE == 0) {
            long seconds = (System.nanoTime() - startNs) / 1_000_000_000;
            out.println(played + " seeds in " + seconds + " s, " + failed.size() + " failed, about " + left + " left");
        }
    }

    private synchronized boolean report(long nodeSeeds, long hostSeeds) {
        judgements.add(record.judgements());
        boolean haveAllJudged = CheckerTable.print(judgements, CheckerTable.Kind.NODES, nodeSeeds, out);
        undecided.forEach(seed -> out.println("UNDECIDED, neither good nor bad: ./balsa simulate " + seed));
        failed.forEach(seed -> out.println("to see a failed run: ./balsa simulate " + seed));
        out.println(nodeSeeds + " seeds of nodes and " + hostSeeds + " of hosts: " + failed.size() + " failed, "
                + undecided.size() + " undecided, " + (nodeSeeds + hostSeeds - played) + " had passed before");
        return haveAllJudged && failed.isEmpty();
    }
}
