package io.balsa.simulator.cli;

import io.balsa.simulator.hosts.HostRun;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Tally;
import io.balsa.simulator.trace.Judgements;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sums up and prints runs of hosts. Any thread. */
final class HostReport {
    private final Map<String, Long> counts = new TreeMap<>();
    private final Map<Long, Result.Failure> failures = new TreeMap<>();
    private final Tally plans = new Tally();
    private @Nullable Result failedPlan;
    private long runs;
    private long simulatedNs;

    /** Prints the events of one seed. @return whether it passed */
    static boolean replay(long seed, PrintStream out) {
        HostRun.Result result = HostRun.of(seed, out::println);
        Result.Failure failure = result.failure();
        if (failure == null) {
            out.printf(Locale.ROOT, "all is well; trace hash %016x%n", result.traceHash());
        } else {
            out.println("FAILED (" + failure.kind() + "): " + failure.text());
            failure.cause().printStackTrace(out);
        }
        return failure == null;
    }

    synchronized void add(HostRun.Result result) {
        runs++;
        simulatedNs += result.simulatedNs();
        plans.judgements().add(result.judgements());
        result.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
        if (result.failure() != null) {
            failures.put(result.seed(), result.failure());
        }
    }

    synchronized void add(Result result) {
        simulatedNs += result.simulatedNs();
        plans.add(result.tally());
        if (!result.isOk()
                && (failedPlan == null
                        || result.plan().seed() < failedPlan.plan().seed())) {
            failedPlan = result;
        }
    }

    /** The one with the lowest seed; null for none. */
    synchronized @Nullable Result failedPlan() {
        return failedPlan;
    }

    /** Of all runs, once they have ended. */
    synchronized Judgements judgements() {
        return plans.judgements();
    }

    synchronized long runs() {
        return runs;
    }

    synchronized boolean hasPassed() {
        return failures.isEmpty() && failedPlan == null;
    }

    synchronized String progress() {
        return String.format(
                Locale.ROOT,
                "hosts: %,d seeds, %,d s simulated",
                runs,
                Duration.ofNanos(simulatedNs).toSeconds());
    }

    /** Prints nothing if there was no run. */
    synchronized void print(PrintStream out) {
        if (runs > 0) {
            out.println(counts.entrySet().stream()
                    .map(entry -> String.format(Locale.ROOT, "%s %,d", entry.getKey(), entry.getValue()))
                    .collect(Collectors.joining(", ", progress() + ": ", "")));
            out.println(
                    "plans on hosts: " + counts(plans.faults(), Long::toString) + "; undecided: " + plans.undecided());
        }
        failures.forEach((seed, failure) -> {
            out.println("seed " + seed + " of the hosts FAILED (" + failure.kind() + "): " + failure.text());
            out.println("to see the whole run: ./balsa simulate --hosts --replay " + seed);
        });
    }

    static String counts(Map<String, Long> counts, LongFunction<String> format) {
        return counts.entrySet().stream()
                .map(entry -> entry.getKey() + " " + format.apply(entry.getValue()))
                .collect(Collectors.joining(", "));
    }
}
