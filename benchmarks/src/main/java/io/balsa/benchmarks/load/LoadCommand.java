package io.balsa.benchmarks.load;

import io.balsa.benchmarks.command.MeasureCommand;
import java.io.PrintWriter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code ./balsa bench load}. */
@Command(
        name = "load",
        description =
                "Three nodes of one peer, in one process or in one each, and a client that keeps a window of commands"
                    + " under way or sends at a rate. Latencies, in microseconds, count from the moment a command was"
                    + " due. Processor time of a command is that of all nodes and the client. With --processes it is"
                    + " also given for the leader, a follower and the client, and otherwise for the nodes' busiest"
                    + " thread. Bytes written and syncs per command are the disk's own counts, for all nodes and any"
                    + " other process. With --sweep it measures overload instead, with latencies in milliseconds.")
public final class LoadCommand extends MeasureCommand {
    @Mixin
    private LoadOptions options = new LoadOptions();

    @Override
    protected LoadOptions options() {
        return options;
    }

    @Override
    protected int run(PrintWriter out) throws Exception {
        if (options.sweep().isOn()) {
            new SweepRun(options, new SweepTable(out, options.workload())).run();
            return 0;
        }
        printHead(out);
        new LoadRun(options, measured -> print(out, measured), idle -> print(out, idle)).run();
        return 0;
    }

    /** Prints the titles of the columns. */
    public static void printHead(PrintWriter out) {
        out.printf(
                "%14s %12s %10s %10s %10s %10s %10s %10s %9s %8s %8s %8s %8s %8s %10s %8s%n",
                "pace",
                "commands/s",
                "p50 us",
                "p90 us",
                "p99 us",
                "p99.9 us",
                "p99.99 us",
                "max us",
                "cpu us/c",
                "leader",
                "follower",
                "client",
                "busiest",
                "bytes/c",
                "written/c",
                "syncs/c");
        out.flush();
    }

    private void print(PrintWriter out, LoadReport.Idle idle) {
        String nodes = options.processes()
                ? String.format(Locale.ROOT, "all nodes %.1f %%,", idle.nodesPercent())
                : "nodes and";
        out.printf(
                Locale.ROOT,
                "%d idle clients, no commands: %s clients %.1f %% of one processor. Beside them:%n",
                idle.clients(),
                nodes,
                idle.processPercent());
        out.flush();
    }

    /** Prints one line. */
    public static void print(PrintWriter out, Measured measured) {
        ProcessorTime time = measured.byProcess();
        out.printf(
                Locale.ROOT,
                "%14s %,12.0f %10.1f %10.1f %10.1f %10.1f %10.1f %10.0f %9.2f %8s %8s %8s %8s %8s %10s %8s%s%n",
                measured.pace().word(),
                measured.throughput(),
                measured.us(50),
                measured.us(90),
                measured.us(99),
                measured.us(99.9),
                measured.us(99.99),
                measured.us(100),
                measured.cpuUs(),
                known("%.2f", time == null ? null : time.leaderUs()),
                known("%.2f", time == null ? null : time.followerUs()),
                known("%.2f", time == null ? null : time.clientUs()),
                known("%.2f", measured.busiestUs()),
                known("%.3f", measured.allocatedPerCommand()),
                known("%,.0f", measured.diskBytesPerCommand()),
                known("%.4f", measured.syncsPerCommand()),
                remark(measured));
        out.flush();
    }

    private static String known(String format, @Nullable Double value) {
        return value == null ? "-" : String.format(Locale.ROOT, format, value);
    }

    private static String remark(Measured measured) {
        if (measured.isLost()) {
            return "  beyond the knee: commands were refused or lost, see the log";
        }
        return measured.isValid() ? "" : "  beyond the knee: less was achieved than offered";
    }
}
