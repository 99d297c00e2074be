package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.compare.FigureRow.Part;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A table of the manual, with a column for each system or path.
 *
 * @param name of its place in the page
 * @param lines each is a label, {@code " = "}, and the name of a value of {@link FigureRuns}
 */
record FigureTable(String page, String name, String title, List<Column> columns, String lines) {
    static final String PERFORMANCE = "docs/performance.md";

    static final String README = "README.md";

    /** The page of a table that is only in {@code figures.md}. */
    static final String UNPUBLISHED = "";

    private static final String PEAK = "commands/s, 4096 in flight = window-4096 throughput";

    private static final String LOAD_HEADLINE = """
        commands/s, 4096 in flight = window-4096 throughput
        p50 with one in flight, ms = window-1 p50
        p50 at 20,000/s, ms = rate-20000 p50
        p99 at 20,000/s, ms = rate-20000 p99
        """;

    private static final String LEDGER_LINES = """
        commands/s between snapshots, 4096 in flight = commands/s
        processor time of the leader, µs per command = leader, cpu us/command
        of a follower = follower, cpu us/command
        of the client = client, cpu us/command
        p50 at 20,000/s, ms = no snapshot, p50 ms
        p99 at 20,000/s, ms = no snapshot, p99 ms
        longest latency at 20,000/s, ms = no snapshot, max ms
        p99 through a snapshot, ms = through a snapshot, p99 ms
        longest latency through a snapshot, ms = through a snapshot, max ms
        duration of the snapshot, s = snapshot took, s
        restart of a follower, s = restart, s
        heap, MiB = heap, MiB
        automatic snapshots during these measurements = automatic snapshots
        elections = elections
        """;

    static final FigureTable LEDGER =
            new FigureTable(PERFORMANCE, "ledger", "ten million accounts", both(Part.LEDGER), LEDGER_LINES + """
                commands/s over a minute with automatic snapshots, one run = sustained, commands/s
                in the median second of that minute = sustained, median second
                in its slowest second = sustained, slowest second
                snapshots of each node in that minute = sustained, snapshots/node
                processor time of all processes in that minute, µs per command = sustained, cpu us/command
                """);

    static final List<FigureTable> ALL = List.of(
            new FigureTable(README, "headline", "with `fsync`", both(Part.LEDGER, Part.DEFAULT), """
                ledger: transfers/s between snapshots = commands/s
                ledger: transfers/s over a minute with automatic snapshots, one run = sustained, commands/s
                ledger: processor time of the leader, µs per transfer = leader, cpu us/command
                ledger: p99 at 20,000/s, ms = no snapshot, p99 ms
                ledger: longest latency through a snapshot, ms = through a snapshot, max ms
                ledger: restart of a follower, s = restart, s
                ledger: heap, MiB = heap, MiB
                256 bytes: commands/s = window-4096 throughput
                256 bytes: commands/s in the first ten seconds = cold throughput
                256 bytes: p50 with one in flight, ms = window-1 p50
                256 bytes: p50 at 20,000/s, ms = rate-20000 p50
                256 bytes: p99 at 20,000/s, ms = rate-20000 p99
                """),
            LEDGER,
            new FigureTable(
                    PERFORMANCE,
                    "ledger-uuid",
                    "a million accounts with `UUID`s",
                    both(Part.LEDGER_UUID),
                    LEDGER_LINES),
            new FigureTable(PERFORMANCE, "default", "`fsync`", both(Part.DEFAULT), LOAD_HEADLINE + """
                p99.9 at 20,000/s, ms = rate-20000 p99.9
                bytes written per command at 20,000/s, all nodes = rate-20000 written
                syncs per command at 20,000/s, all nodes = rate-20000 syncs
                processor time of the leader with 4096 in flight, µs per command = window-4096 leader
                of a follower = window-4096 follower
                of the client = window-4096 client
                """),
            new FigureTable(
                    PERFORMANCE,
                    "cold",
                    "new processes, `fsync`",
                    both(Part.DEFAULT, Part.COLD),
                    "commands/s in the first ten seconds, 4096 in flight = cold throughput"),
            new FigureTable(PERFORMANCE, "tls", "`fsync` and TLS", ours(Part.TLS), PEAK),
            new FigureTable(PERFORMANCE, "failover", "seven kills of the leader", ours(Part.FAILOVER), """
                until its successor answers, median, ms = first commit, ms, p50
                shortest, ms = first commit, ms, least
                longest, ms = first commit, ms, most
                """),
            new FigureTable(PERFORMANCE, "rolling-restart", "a rolling restart", ours(Part.ROLLING_RESTART), """
                longest wait, ms = waits, max ms
                p99, ms = waits, p99 ms
                """),
            new FigureTable(UNPUBLISHED, "typed", "typed, with futures", ours(Part.TYPED), PEAK),
            new FigureTable(UNPUBLISHED, "page-cache", "`page-cache`", both(Part.PAGE_CACHE), LOAD_HEADLINE),
            new FigureTable(UNPUBLISHED, "idle-clients", "200 idle clients", ours(Part.IDLE_CLIENTS), """
                all three nodes without commands, % of a processor = idle nodes
                the clients' process, % of a processor = idle clients
                a caller with one in flight, alone, commands/s = window-1 throughput
                the same beside the idle clients = idle window-1 throughput
                """),
            new FigureTable(PERFORMANCE, "hosts", "1,000 groups", ours(Part.HOSTS), """
                commands/s, 4096 in flight in one group = fsync, 1 x window 4096, commands/s
                commands/s, one in flight in each group = fsync, all x window 1, commands/s
                commands/s, 64 in flight in each group = fsync, all x window 64, commands/s
                elections = fsync, elections
                heap of an idle replica, KiB = idle, heap KiB/replica
                """),
            new FigureTable(UNPUBLISHED, "many-groups", "10,000 groups", ours(Part.MANY_GROUPS), """
                creating them, s = created and led after, s
                an idle host, % of a processor = idle, % of one processor, busiest host
                heap of an idle replica, KiB = idle after use, heap KiB/replica
                after SIGKILL, waiting callers are answered, ms = kill, last waiting caller answered, ms
                after SIGKILL, all groups have leaders, ms = kill, all groups have leaders, ms
                after the restart, leaders are spread evenly, s = restart, leaders within 10 % after s
                """));

    record Column(List<Part> parts, String peer, String title) {}

    private static List<Column> ours(Part part) {
        return both(part).subList(0, 1);
    }

    private static List<Column> both(Part... parts) {
        return List.of(
                new Column(List.of(parts), Results.OURS, "Balsa"),
                new Column(List.of(parts), FigureRow.AERON, "Aeron Cluster"));
    }

    List<FigureRuns> read(Path directory) throws IOException {
        List<FigureRuns> all = new ArrayList<>();
        for (Column column : columns) {
            all.add(FigureRuns.read(directory, column.parts, column.peer, column.title));
        }
        return all;
    }

    /** Empty if none of its columns was run. */
    String markdown(Path directory) throws IOException {
        List<FigureRuns> all = read(directory);
        if (all.stream().noneMatch(FigureRuns::wasRun)) {
            return "";
        }
        StringBuilder text = new StringBuilder(line(title, all, FigureRuns::title));
        text.append("|---".repeat(all.size() + 1)).append("|\n");
        labelsAndNames().forEach(line -> text.append(line(line[0], all, runs -> runs.spread(line[1]))));
        if (all.stream().anyMatch(FigureRuns::reportsFailures)) {
            text.append(line("failed commands, all runs", all, FigureRuns::failures));
        }
        return text
                + (page.equals(README) ? verdict(all.getFirst(), all.getLast()) : line("runs", all, FigureRuns::count));
    }

    private Stream<String[]> labelsAndNames() {
        return lines.lines().map(line -> line.split(" = ", 2));
    }

    /** Generated, because a sentence in the page would outlive the run that it describes. */
    private String verdict(FigureRuns ours, FigureRuns rival) {
        List<String> behind = labelsAndNames()
                .filter(line -> ours.isBehind(rival, line[1]))
                .map(line -> "*" + line[0].replaceFirst(", .*", "") + "*")
                .toList();
        String text = behind.isEmpty() ? "" : "\nBalsa has the worse median in " + String.join(", ", behind) + ".\n";
        if (ours.compiling() + rival.compiling() == 0) {
            return text;
        }
        return text
                + "\nThe JVMs were still compiling when the warm-up ended in %d of Balsa's %d runs, and in %d of Aeron Cluster's %d.\n"
                        .formatted(
                                ours.compiling(),
                                ours.runs().size(),
                                rival.compiling(),
                                rival.runs().size());
    }

    private static String line(String label, List<FigureRuns> all, Function<FigureRuns, String> cell) {
        return "| " + label + " | " + String.join(" | ", all.stream().map(cell).toList()) + " |\n";
    }
}
