package io.balsa.benchmarks.load;

import io.balsa.benchmarks.load.SweepReport.Calls;
import io.balsa.benchmarks.load.SweepReport.Capacity;
import io.balsa.benchmarks.load.SweepReport.Rate;
import io.balsa.benchmarks.load.SweepReport.Workload;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Prints the results of a sweep, a line for each rate. */
final class SweepTable {
    private static final String LINE = "%6s %10s %10s %8s %8s %8s %10s %10s %10s %9s %9s %9s %9s %10s%s%n";

    private final PrintWriter out;
    private final Workload workload;

    SweepTable(PrintWriter out, Workload workload) {
        this.out = out;
        this.workload = workload;
    }

    void printHead(Capacity capacity) {
        int costUs = workload.cost().us();
        out.printf(
                Locale.ROOT,
                "capacity: %,.0f calls/s with %d in flight%s%s%s%n",
                capacity.perSec(),
                capacity.window(),
                costUs == 0 ? "" : number(", of the %,.0f that the cost allows", 1e6 / costUs),
                capacity.failed() == 0 ? "" : number(", %,d calls failed", capacity.failed()),
                capacity.isWarm() ? "" : ", " + WarmUp.STILL_COMPILING);
        out.printf(
                "each rate for %d s; in time is within %d ms; by. is a bystander with ten calls a second%n",
                workload.seconds(), workload.timeoutMs());
        out.printf(
                LINE,
                "share",
                "offered/s",
                "in time/s",
                "of cap.",
                "p50 ms",
                "p99 ms",
                "refused",
                "unknown",
                "refusal ms",
                "by. p50",
                "by. p99",
                "by. fails",
                "elections",
                "recovery s",
                "");
        out.flush();
    }

    void print(Rate rate) {
        Calls load = rate.load();
        out.printf(
                LINE,
                BigDecimal.valueOf(rate.share()).stripTrailingZeros().toPlainString(),
                number("%,d", rate.ratePerSec()),
                number("%,.0f", load.answeredPerSec()),
                number("%.0f %%", 100 * rate.answeredShare()),
                number("%.1f", load.p50Ms()),
                number("%.1f", load.p99Ms()),
                number("%,d", sum(load.refused())),
                number("%,d", sum(load.unknown())),
                number("%.1f", load.refusalP50Ms()),
                number("%.1f", rate.bystander().p50Ms()),
                number("%.1f", rate.bystander().p99Ms()),
                rate.bystander().failed() + "/" + rate.bystander().sent(),
                number("%d", rate.elections()),
                rate.recoveryS() == null ? "> " + workload.recoveryLimitS() : number("%.1f", rate.recoveryS()),
                remarks(rate));
        out.flush();
    }

    private String remarks(Rate rate) {
        List<String> remarks = new ArrayList<>();
        Calls load = rate.load();
        load.refused().forEach((reason, count) -> remarks.add("refused " + reason + number(" %,d", count)));
        load.unknown().forEach((reason, count) -> remarks.add("unknown " + reason + number(" %,d", count)));
        long lostSessions = load.lostSessions() + rate.bystander().lostSessions();
        if (lostSessions > 0) {
            remarks.add("sessions lost " + lostSessions);
        }
        if (!rate.valid()) {
            remarks.add(number("the generator sent only %,d/s", load.sent() / workload.seconds()));
        }
        return remarks.isEmpty() ? "" : "  " + String.join("; ", remarks);
    }

    private static long sum(Map<String, Long> byReason) {
        return byReason.values().stream().mapToLong(Long::longValue).sum();
    }

    private static String number(String format, @Nullable Number value) {
        return value == null ? "-" : String.format(Locale.ROOT, format, value);
    }
}
