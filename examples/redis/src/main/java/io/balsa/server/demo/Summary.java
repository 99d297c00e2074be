package io.balsa.server.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** The demo's results so far. Thread-safe, because Ctrl-C can ask for them at any time. */
final class Summary {
    private final List<String> latencies = new ArrayList<>();
    private @Nullable Load load;
    /** 0 until the load has ended. */
    private long loadNs;

    private @Nullable LossCheck check;

    static String line(String title, String format, Object... values) {
        return String.format(Locale.ROOT, "%-10s ", title) + String.format(Locale.ROOT, format, values);
    }

    synchronized void onSingleClient(Histogram micros) {
        addLatency("1 client, one at a time", micros);
    }

    synchronized void onLoadStarted(Load started) {
        load = started;
    }

    synchronized void onLoadEnded(long elapsedNs, Load.Plan plan, Histogram micros) {
        loadNs = elapsedNs;
        addLatency(plan.writers() + " clients, " + plan.batch() + " at a time each", micros);
    }

    synchronized void onChecked(LossCheck done) {
        check = done;
    }

    synchronized List<String> lines() {
        List<String> lines = new ArrayList<>();
        String result = "interrupted before the check for lost writes";
        if (check != null) {
            lines.add(line("loss", "%s", check));
            result = check.isClean() ? "all checks passed" : "FAILED";
        }
        if (load != null) {
            describe(load, lines);
        }
        lines.addAll(latencies);
        lines.add(line("result", "%s", result));
        return lines;
    }

    private void describe(Load started, List<String> lines) {
        long failoverNs = started.recoveredAfterNs();
        if (failoverNs > 0) {
            lines.add(line("failover", "%.0f ms from the kill of the leader to the next commit", failoverNs / 1e6));
        }
        long done = started.acknowledged.sum();
        double seconds = (loadNs > 0 ? loadNs : System.nanoTime() - started.startedNs()) / 1e9;
        String span = loadNs > 0 ? "over the whole load, failover included" : "so far";
        lines.add(line(
                "throughput", "%,.0f acknowledged writes/s %s (%,d in %.1f s)", done / seconds, span, done, seconds));
    }

    private void addLatency(String what, Histogram micros) {
        latencies.addFirst(line(
                "latency",
                "p50 %,d us   p99 %,d us   p99.9 %,d us   (%s)",
                micros.getValueAtPercentile(50),
                micros.getValueAtPercentile(99),
                micros.getValueAtPercentile(99.9),
                what));
    }
}
