package io.balsa.simulator.cli;

import io.balsa.config.HomePaths;
import io.balsa.simulator.ProtocolTrace;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.hosts.HostPlans;
import io.balsa.simulator.hosts.PlanOnHosts;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Run;
import io.balsa.simulator.run.Tally;
import io.balsa.simulator.run.UnfitPlanException;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code balsa simulate}. */
@Command(
        name = "simulate",
        sortOptions = false,
        synopsisHeading = "usage: ",
        customSynopsis = {
            "balsa simulate [--seeds N] [--from S] [--nodes K] [--minutes M]",
            "       balsa simulate --record FILE [--seeds N] [--host-seeds N] [--from S]",
            "       balsa simulate --replay SEED [--nodes K] [--messages] [--trace FILE]",
            "       balsa simulate --plan 'PLAN' [--messages] [--trace FILE]",
            "       balsa simulate --hosts [--seeds N] [--from S] [--minutes M]",
            "       balsa simulate --hosts --replay SEED [--messages]",
            "       balsa simulate --hosts --plan 'PLAN' [--messages]"
        },
        description = {
            "",
            "Runs clusters of real nodes on a simulated clock, network and disk through faults drawn from seeds, and"
                    + " checks",
            "the invariants. A run that fails is shrunk to the smallest list of actions found.",
            ""
        },
        footer = {"", "Exit codes: 0 all is well, 1 a run failed, 2 what was given is wrong."})
public final class Simulate {
    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int WRONG_USAGE = 2;
    private static final int MOST_SHRINKING_RUNS = 2_000;
    private static final int MOST_SHRINKING_RUNS_OF_HOSTS = 200;
    private static final int LINES_BETWEEN = 15;
    private static final long DEFAULT_SEEDS = 1_000;
    private static final int MAX_NODES = 7;

    /** A record takes about 2 KB for each seed, and is read into one string. */
    private static final long MOST_RECORDED_SEEDS = 250_000;

    /** Printed before a plan, and accepted before one, so that the whole line can be copied. */
    private static final String PLAN = "plan: ";

    @Option(
            names = "--seeds",
            paramLabel = "N",
            description = "how many seeds to run (default 1000; with --minutes no limit)")
    private @Nullable Long seeds;

    @Option(names = "--from", paramLabel = "S", description = "the first of them (default 1)")
    private @Nullable Long from;

    @Option(
            names = "--nodes",
            paramLabel = "K",
            description = "size of every cluster, 1 to 7 (default: drawn from the seed)")
    private @Nullable Long nodes;

    @Option(names = "--minutes", paramLabel = "M", description = "begin no run after so many minutes")
    private @Nullable Long minutes;

    @Option(names = "--replay", paramLabel = "SEED", description = "prints what happens in the run of one seed")
    private @Nullable Long replay;

    @Option(names = "--plan", paramLabel = "PLAN", description = "the same for a plan as a failure prints it")
    private @Nullable String planText;

    @Option(names = "--messages", arity = "0", description = "prints every message too")
    private boolean messages;

    @Option(
            names = "--trace",
            paramLabel = "FILE",
            description = "writes what the protocol did, for architecture/spec, a line of JSON for each turn")
    private @Nullable String traceFile;

    @Option(names = "--hosts", arity = "0", description = "simulates hosts with many groups in place of single nodes")
    private boolean hosts;

    @Option(
            names = "--record",
            paramLabel = "FILE",
            description = "records the seeds that pass, skips those recorded, and lists failures without stopping")
    private @Nullable String recordFile;

    @Option(
            names = "--host-seeds",
            paramLabel = "N",
            description = "with --record: how many seeds of hosts to run (default: a fifth of --seeds)")
    private @Nullable Long hostSeeds;

    private final PrintStream out;
    private final boolean isTerminal;
    private int lastLength;
    private int progressCalls;

    private Simulate(PrintStream out) {
        this.out = out;
        this.isTerminal = System.console() != null && System.console().isTerminal();
    }

    /** Ends the process with the exit code. */
    public static void main(String[] arguments) throws InterruptedException {
        System.setProperty("java.util.logging.config.class", Silence.class.getName());
        System.exit(run(System.out, System.err, arguments));
    }

    /** Runs the command. @return the exit code */
    public static int run(PrintStream out, PrintStream err, String... arguments) throws InterruptedException {
        try {
            Simulate command = new Simulate(out);
            return Arguments.parse(command, out, arguments) ? command.run() : OK;
        } catch (UsageException e) {
            err.println("balsa: " + e.getMessage());
            return WRONG_USAGE;
        }
    }

    private int run() throws InterruptedException {
        requireRange("--seeds", seeds, Long.MAX_VALUE);
        requireRange("--nodes", nodes, MAX_NODES);
        requireRange("--minutes", minutes, Integer.MAX_VALUE);
        if (recordFile != null) {
            return runRecorded(expand("--record", recordFile));
        }
        if (hostSeeds != null) {
            throw new UsageException("--host-seeds needs --record FILE");
        }
        if (hosts) {
            return runHosts();
        }
        Plan plan = planText == null ? null : parsePlan(planText);
        Path trace = traceFile == null ? null : expand("--trace", traceFile);
        requireOneMode();
        if (replay != null) {
            return tell(Campaign.draw(replay, nodeCount()), trace);
        }
        return plan == null ? runMany() : tell(plan, trace);
    }

    private int runRecorded(Path file) throws InterruptedException {
        if (hosts
                || messages
                || Stream.of(nodes, minutes, replay, planText, traceFile).anyMatch(Objects::nonNull)) {
            throw new UsageException("--record takes only --seeds, --host-seeds and --from");
        }
        requireRange("--seeds", seeds, MOST_RECORDED_SEEDS);
        requireRange("--host-seeds", hostSeeds, MOST_RECORDED_SEEDS);
        long ofNodes = seeds == null ? DEFAULT_SEEDS : seeds;
        long ofHosts = hostSeeds == null ? ofNodes / Campaign.SEEDS_PER_HOST_RUN : hostSeeds;
        RecordedCampaign campaign = new RecordedCampaign(new SeedRecord(file), RecordedCampaign::play, out);
        return campaign.run(from == null ? 1 : from, ofNodes, ofHosts) ? OK : FAILED;
    }

    private int runHosts() throws InterruptedException {
        if (nodes != null || traceFile != null) {
            throw new UsageException("--hosts takes only --seeds, --from, --minutes, --replay, --plan and --messages");
        }
        requireOneMode();
        if (replay != null) {
            return HostReport.replay(replay, out) ? tellOnHosts(Campaign.drawForHosts(replay)) : FAILED;
        }
        if (planText != null) {
            return tellOnHosts(parsePlan(planText));
        }
        Campaign campaign = newCampaign();
        var unused = campaign.run(() -> showProgress(campaign, false));
        endProgress();
        boolean haveAllJudged = campaign.reportCheckers(out);
        reportHosts(campaign.hosts());
        if (!haveAllJudged || !campaign.hosts().hasPassed()) {
            return FAILED;
        }
        out.println("no failure");
        return OK;
    }

    private int tellOnHosts(Plan plan) {
        out.println(PLAN + plan);
        return tellEnd(PlanOnHosts.told(plan, messages, out::println));
    }

    private void reportHosts(HostReport report) {
        report.print(out);
        Result failed = report.failedPlan();
        if (failed != null) {
            long seed = failed.plan().seed();
            out.println("the plan of seed " + seed + " FAILED on hosts; shrinking");
            Plan smallest = shrink(failed, PlanOnHosts::of, MOST_SHRINKING_RUNS_OF_HOSTS);
            out.println("to see the whole run: ./balsa simulate --hosts --replay " + seed);
            out.println("to see the smallest:  ./balsa simulate --hosts --plan '" + smallest + "'");
        }
    }

    private Campaign newCampaign() {
        long runs = seeds != null ? seeds : minutes != null ? Long.MAX_VALUE : DEFAULT_SEEDS;
        return new Campaign(from == null ? 1 : from, runs, nodeCount(), minutes == null ? 0 : minutes, hosts);
    }

    private static void requireRange(String name, @Nullable Long value, long most) {
        if (value != null && (value < 1 || value > most)) {
            String range = most >= Integer.MAX_VALUE ? "1 or more" : "1 to " + most;
            throw new UsageException(name + " must be " + range + ", not " + value);
        }
    }

    private void requireOneMode() {
        boolean isOneRun = replay != null || planText != null;
        if (replay != null && planText != null) {
            throw new UsageException("--replay and --plan each name one run; give one of them");
        }
        if (isOneRun && (seeds != null || from != null || minutes != null)) {
            throw new UsageException("--replay and --plan tell one run; --seeds, --from and --minutes are for many");
        }
        if (planText != null && nodes != null) {
            throw new UsageException("a plan says itself how many nodes there are; leave out --nodes");
        }
        if (!isOneRun && messages) {
            throw new UsageException("--messages belongs to a story; add --replay SEED or --plan PLAN");
        }
        if (!isOneRun && traceFile != null) {
            throw new UsageException("--trace is of one run; add --replay SEED or --plan PLAN");
        }
    }

    private Plan parsePlan(String text) {
        try {
            Plan plan = Plan.parse(text.strip().startsWith(PLAN) ? text.strip().substring(PLAN.length()) : text);
            plan.check();
            if (hosts) {
                HostPlans.check(plan);
            }
            return plan;
        } catch (IllegalArgumentException e) {
            throw new UsageException("--plan: " + e.getMessage());
        }
    }

    private static Path expand(String option, String file) {
        try {
            return HomePaths.expand(file);
        } catch (IllegalArgumentException e) {
            throw new UsageException(option + ": " + e.getMessage());
        }
    }

    /** 0 when the seed decides. */
    private int nodeCount() {
        return nodes == null ? 0 : nodes.intValue();
    }

    private int tell(Plan plan, @Nullable Path trace) {
        if (trace == null) {
            return tellObserved(plan, simulation -> {});
        }
        try (PrintWriter file = new PrintWriter(trace.toFile(), StandardCharsets.UTF_8)) {
            int code = tellObserved(
                    plan,
                    simulation -> ProtocolTrace.begin(
                            simulation, line -> file.append(line).append('\n')));
            if (file.checkError()) {
                throw new UsageException("--trace: cannot write all of it to " + trace);
            }
            return code;
        } catch (IOException e) {
            throw new UsageException("--trace: cannot write to " + trace);
        }
    }

    private int tellObserved(Plan plan, Consumer<Simulation> onBegin) {
        out.println(PLAN + plan);
        int code = tellEnd(Run.told(plan, messages, out::println, onBegin));
        if (code == FAILED) {
            out.println("to watch it: " + watching(plan));
            out.println("or, while ./balsa visualize runs, open " + VisualizerLink.of(plan.toString()));
        }
        return code;
    }

    private int tellEnd(Result result) {
        if (result.failure() != null && result.failure().cause() instanceof UnfitPlanException) {
            throw new UsageException(result.failure().text());
        }
        if (result.failure() != null) {
            tellFailure(result.failure());
            return FAILED;
        }
        if (result.tally().undecided() > 0) {
            out.println("undecided: the search for a linearization was given up after as many steps as it may take");
        }
        out.printf(Locale.ROOT, "all is well; trace hash %016x%n", result.traceHash());
        return OK;
    }

    private int runMany() throws InterruptedException {
        Campaign campaign = newCampaign();
        Result failed = campaign.run(() -> showProgress(campaign, false));
        showProgress(campaign, true);
        endProgress();
        out.println("mix: " + mixOf(campaign));
        out.println("faults: "
                + HostReport.counts(campaign.tally().faults(), count -> String.format(Locale.ROOT, "%,d", count)));
        boolean haveAllJudged = campaign.reportCheckers(out);
        reportHosts(campaign.hosts());
        if (!campaign.undecided().isEmpty()) {
            out.println("UNDECIDED, neither good nor bad: the histories of seeds " + campaign.undecided()
                    + "; the search for a linearization took more steps than it may");
        }
        if (failed == null && !(haveAllJudged && campaign.hosts().hasPassed())) {
            return FAILED;
        }
        if (failed == null) {
            out.println(campaign.undecided().isEmpty() ? "no failure" : "no failure, but see UNDECIDED");
            return OK;
        }
        out.println("seed " + failed.plan().seed() + " FAILED; shrinking");
        Plan smallest = shrink(failed, Run::of, MOST_SHRINKING_RUNS);
        out.println("to see the whole run: ./balsa simulate --replay "
                + failed.plan().seed() + (nodes == null ? "" : " --nodes " + nodes));
        out.println("to see the smallest:  ./balsa simulate --plan '" + smallest + "'");
        out.println("to watch it:          " + watching(smallest));
        out.println("or, while ./balsa visualize runs, open " + VisualizerLink.of(smallest.toString()));
        return FAILED;
    }

    private Plan shrink(Result failed, Function<Plan, Result> runner, int mostRuns) {
        Result shrunk = failed.shrunk(runner, mostRuns, this::overwrite);
        Plan smallest = shrunk.plan();
        endProgress();
        tellFailure(Objects.requireNonNull(shrunk.failure()));
        out.println("smallest plan found, " + smallest.actions().size() + " actions:");
        smallest.actions().forEach(timed -> out.println("  " + timed));
        return smallest;
    }

    private static String watching(Plan plan) {
        return "./balsa visualize --plan '" + plan + "'";
    }

    private void tellFailure(Result.Failure failure) {
        out.println("FAILED (" + failure.kind() + "): " + failure.text());
        failure.cause().printStackTrace(out);
    }

    private void showProgress(Campaign campaign, boolean isLast) {
        if (!isTerminal && !isLast && progressCalls++ % LINES_BETWEEN != LINES_BETWEEN - 1) {
            return;
        }
        overwrite(hosts ? campaign.hosts().progress() : progressOf(campaign));
    }

    private static String progressOf(Campaign campaign) {
        Tally tally = campaign.tally();
        return String.format(
                Locale.ROOT,
                "%,d seeds, %s simulated in %s, %,.0f x real time, %,.0f simulated seconds per processor second,"
                        + " faults: %s, undecided: %d",
                campaign.done(),
                text(campaign.simulatedNs()),
                text(campaign.elapsedNs()),
                (double) campaign.simulatedNs() / campaign.elapsedNs(),
                (double) campaign.simulatedNs() / campaign.processorNs(),
                HostReport.counts(tally.faultsByFamily(), Simulate::compact),
                tally.undecided());
    }

    /** {@code 999}, {@code 12k}, {@code 3M}. */
    private static String compact(long count) {
        return count < 1_000 ? "" + count : count < 1_000_000 ? count / 1_000 + "k" : count / 1_000_000 + "M";
    }

    private static String text(long ns) {
        Duration duration = Duration.ofNanos(ns);
        return String.format(
                Locale.ROOT, "%d:%02d:%02d", duration.toHours(), duration.toMinutesPart(), duration.toSecondsPart());
    }

    private static String mixOf(Campaign campaign) {
        double seconds = campaign.simulatedNs() / 1e9;
        Tally tally = campaign.tally();
        return String.format(
                Locale.ROOT,
                "%.1f calls and %.0f messages for each simulated second",
                tally.calls() / seconds,
                tally.messages() / seconds);
    }

    /** One line that changes on a terminal, a line each elsewhere. */
    private void overwrite(String line) {
        if (isTerminal) {
            out.print("\r" + line + " ".repeat(Math.max(0, lastLength - line.length())));
            out.flush();
            lastLength = line.length();
        } else {
            out.println(line);
        }
    }

    private void endProgress() {
        if (isTerminal && lastLength > 0) {
            out.println();
            lastLength = 0;
        }
    }
}
