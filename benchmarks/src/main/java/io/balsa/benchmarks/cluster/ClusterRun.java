package io.balsa.benchmarks.cluster;

import com.sun.management.OperatingSystemMXBean;
import io.balsa.RaftNode;
import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.benchmarks.engine.EngineThreads;
import io.balsa.benchmarks.floor.AeronPair;
import io.balsa.benchmarks.load.Measured;
import io.balsa.benchmarks.load.Pace;
import io.balsa.node.Counter;
import io.balsa.node.Counters;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import org.HdrHistogram.Histogram;
import org.agrona.LangUtil;

/**
 * One run of a cluster under one caller, for a look or for a profiler, with Aeron's round trip measured in
 * the same JVM before and after.
 */
public final class ClusterRun {
    private static final long SECOND_NS = 1_000_000_000;

    /** Short, so that the stretches in which other processes had the processors can be told from the rest. */
    private static final int STRETCHES_PER_SECOND = 4;
    /** A stretch is quiet when all other processes together used less than this part of the machine's processors. */
    private static final double QUIET_SHARE = 0.05;

    private final OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private final Span all = new Span();
    private final Span quiet = new Span();
    private Span best = new Span();
    private final RunOptions options;
    private final PrintStream out;

    private ClusterRun(RunOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /**
     * Runs and prints; or prints what may be given, when that is {@code --help}.
     *
     * @throws IllegalArgumentException when an argument makes no sense; the message is for who typed it
     */
    public static void run(String[] args, PrintStream out) throws IOException {
        if (args.length == 1 && (args[0].equals("--help") || args[0].equals("-h"))) {
            out.println(RunOptions.usage());
            return;
        }
        new ClusterRun(RunOptions.parse(args), out).run();
    }

    private void run() throws IOException {
        Histogram before = floor();
        measure();
        Histogram after = floor();
        line("Aeron round trip before", Span.percentiles(before));
        line("Aeron round trip after", Span.percentiles(after));
        double floorNs = Math.min(before.getValueAtPercentile(50), after.getValueAtPercentile(50));
        line("p50 / lower round trip", String.format(Locale.ROOT, "%.1f", all.medianNs() / floorNs));
        line("  in the best quarter", String.format(Locale.ROOT, "%.1f", best.medianNs() / floorNs));
    }

    private Histogram floor() throws IOException {
        try (AeronPair pair = AeronPair.open(options.settings(), options.payload())) {
            return pair.measure(Math.min(2, options.warmupS()) * SECOND_NS, SECOND_NS);
        }
    }

    private void measure() throws IOException {
        Pace pace = Pace.closed(options.window());
        try (CounterFixture fixture = CounterFixture.start(options.settings(), options.nodes(), options.payload())) {
            RaftNode leader = fixture.cluster().leader();
            fixture.client().run(pace, options.warmupS() * SECOND_NS);
            Sample begin = new Sample(leader.counters());
            othersShare();
            for (int i = 0; i < options.seconds() * STRETCHES_PER_SECOND; i++) {
                add(fixture.client().run(pace, SECOND_NS / STRETCHES_PER_SECOND));
            }
            report(begin, new Sample(leader.counters()));
            line(
                    "led by node",
                    String.valueOf(fixture.cluster().leader().status().nodeId()));
        } catch (Exception e) {
            LangUtil.rethrowUnchecked(e);
        }
    }

    private void add(Measured stretch) {
        all.add(stretch);
        if (othersShare() < QUIET_SHARE) {
            quiet.add(stretch);
        }
        if (best.commands() < stretch.commands()) {
            best = new Span();
            best.add(stretch);
        }
    }

    /** Of all processors, since the last call. */
    private double othersShare() {
        return system.getCpuLoad() - system.getProcessCpuLoad();
    }

    private void report(Sample begin, Sample end) {
        ClusterSettings settings = options.settings();
        out.printf(
                Locale.ROOT,
                "nodes in one JVM: %d, %s, %s%s, %d bytes, window %d, %d s%n",
                options.nodes(),
                settings.profile(),
                settings.durability(),
                settings.durability().equals("page-cache") ? " (survives the end of a process, not a power cut)" : "",
                options.payload(),
                options.window(),
                options.seconds());
        report("all of the time", all);
        report("while nobody else worked", quiet);
        report("best quarter second", best);
        long commands = all.commands();
        line("commands per batch", ratio(end.commands - begin.commands, end.batches - begin.batches));
        line("leader's turns per batch", ratio(end.turns - begin.turns, end.batches - begin.batches));
        for (int i = 0; i < begin.allocated.length; i++) {
            line(
                    "loop " + (i + 1) + " per command",
                    ratio(end.allocated[i] - begin.allocated[i], commands) + " bytes allocated, "
                            + ratio((end.cpuNs[i] - begin.cpuNs[i]) / 1000, commands) + " us of processor");
        }
    }

    private void report(String when, Span span) {
        line(when, span.parts() + (span.parts() == 1 ? " stretch" : " stretches"));
        if (span.parts() > 0) {
            line("  commits/s", span.throughput());
            line("  commit latency", span.latency());
        }
    }

    private void line(String name, String value) {
        out.printf(Locale.ROOT, "  %-26s %s%n", name, value);
    }

    private static String ratio(long value, long by) {
        return String.format(Locale.ROOT, "%.3f", by == 0 ? 0 : (double) value / by);
    }

    /** The counts at one moment. */
    private static final class Sample {
        private final long[] allocated;
        private final long[] cpuNs;
        private final long commands;
        private final long batches;
        private final long turns;

        Sample(Counters leader) {
            EngineThreads loops = EngineThreads.loops();
            allocated = loops.allocatedBytes();
            cpuNs = loops.cpuNs();
            commands = leader.get(Counter.COMMANDS);
            batches = leader.get(Counter.BATCHES);
            turns = leader.get(Counter.TURNS);
        }
    }
}
