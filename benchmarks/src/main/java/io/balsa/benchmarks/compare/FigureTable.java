package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.compare.FigureRow.Part;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A table of the manual, with a column for each system or path.
 *
 * @param name of its place in the page
 * @param lines each is a label, {@code " = "}, and the name of a value of {@link FigureRuns}
 */
record FigureTable(String page, String name, String title, List<Column> columns, String lines) {
    static final String PERFORMANCE = "docs/performance.md";

    /** The page of a table that is only in {@code figures.md}. */
    static final String UNPUBLISHED = "";

    /** It describes the run: Aeron Cluster takes snapshots only on request. */
    private static final String NO_COMPARISON = "automatic snapshots";

    private static final String PEAK = "commands/s, 4096 in flight = window-4096 throughput";

    private static final String LOAD_HEADLINE = """
        commands/s, 4096 in flight = window-4096 throughput
        p50 with one in flight, ms = window-1 p50
        p50 at 20,000/s, ms = rate-20000 p50
        p99 at 20,000/s, ms = rate-20000 p99
        """;

    private static final String PROCESSOR_TIMES = """
        processor time of the leader with 4096 in flight, µs per command = window-4096 leader
        processor time of a follower, µs per command = window-4096 follower
        processor time of the client, µs per command = window-4096 client
        """;

    private static final String DELAYS = """
        p50 of a command's result at 5,000/s, µs = result, p50 us
        p50 of the delay after that result, µs = after the result, p50 us
        p99 of that delay, µs = after the result, p99 us
        """;

    private static final String LEDGER_LINES = """
        commands/s between snapshots, 4096 in flight = commands/s
        processor time of the leader, µs per command = leader, cpu us/command
        processor time of a follower, µs per command = follower, cpu us/command
        processor time of the client, µs per command = client, cpu us/command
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
                commands/s in each second of a minute with automatic snapshots, one run = sustained, commands/s
                snapshots of each node in that minute = sustained, snapshots/node
                processor time of all processes in that minute, µs per command = sustained, cpu us/command
                """);

    static final List<FigureTable> ALL = List.of(
            LEDGER,
            new FigureTable(
                    PERFORMANCE,
                    "ledger-uuid",
                    "a million accounts with `UUID`s",
                    both(Part.LEDGER_UUID),
                    LEDGER_LINES),
            new FigureTable(
                    PERFORMANCE,
                    "default",
                    "256 bytes with `fsync`",
                    both(Part.DEFAULT),
                    LOAD_HEADLINE + """
                        p99.9 at 20,000/s, ms = rate-20000 p99.9
                        bytes written per command at 20,000/s, all nodes = rate-20000 written
                        syncs per command at 20,000/s, all nodes = rate-20000 syncs
                        """ + PROCESSOR_TIMES),
            new FigureTable(
                    PERFORMANCE, "embedded", "256 bytes with `fsync`, embedded", both(Part.EMBEDDED), LOAD_HEADLINE),
            new FigureTable(PERFORMANCE, "messages", "messages of 64 bytes", ours(Part.MESSAGES), """
                commands/s without messages = plain, commands/s
                messages/s, one for each command = 1 to the caller, received/s
                messages/s, 100 for each command = 100 to the caller, received/s
                """ + DELAYS + """
                processor time of a follower without messages, µs per command = plain, follower us/command
                the same with a broadcast to 10 sessions = to 10 sessions, follower us/command
                the same with a broadcast to 1,000 sessions = to 1000 sessions, follower us/command
                """),
            new FigureTable(PERFORMANCE, "events", "events of 64 bytes", ours(Part.EVENTS), """
                commands/s without events = plain, commands/s
                commands/s with one event each = 1 for each command, commands/s
                events/s that the reader gets meanwhile = 1 for each command, received/s
                commands/s with 100 events each = 100 for each command, commands/s
                events/s that the reader gets meanwhile = 100 for each command, received/s
                """ + DELAYS),
            new FigureTable(
                    PERFORMANCE,
                    "cold",
                    "256 bytes in new processes",
                    both(Part.DEFAULT, Part.COLD),
                    "commands/s in the first ten seconds, 4096 in flight = cold throughput"),
            new FigureTable(
                    PERFORMANCE,
                    "tls",
                    "256 bytes with `fsync`",
                    List.of(
                            new Column(List.of(Part.TLS), Results.OURS, "TLS"),
                            new Column(List.of(Part.DEFAULT), Results.OURS, "plain text")),
                    LOAD_HEADLINE + PROCESSOR_TIMES),
            new FigureTable(
                    PERFORMANCE,
                    "page-cache",
                    "256 bytes with `page-cache`",
                    both(Part.PAGE_CACHE),
                    LOAD_HEADLINE + "p99.9 at 20,000/s, ms = rate-20000 p99.9"),
            new FigureTable(
                    PERFORMANCE,
                    "reads",
                    "linearizable reads",
                    ours(Part.READS),
                    LOAD_HEADLINE.replace("commands", "reads")),
            new FigureTable(
                    PERFORMANCE,
                    "failover",
                    "seven kills of the leader",
                    both(Part.FAILOVER, Part.FAILOVER_TIMEOUT),
                    """
                    until its successor answers with the defaults, ms = failover first commit
                    until it answers after a timeout of 500 ms, ms = failover-timeout first commit
                    """),
            new FigureTable(
                    PERFORMANCE,
                    "crowd",
                    "50 clients with TLS",
                    ours(Part.CROWD_TRANSFER, Part.CROWD_CLOSE, Part.CROWD_KILL),
                    """
                    transfer: wait of the median client, ms = crowd-transfer median client, ms
                    transfer: wait of the last client, ms = crowd-transfer last client, ms
                    transfer: elections = crowd-transfer elections
                    close: wait of the median client, ms = crowd-close median client, ms
                    close: wait of the last client, ms = crowd-close last client, ms
                    close: elections = crowd-close elections
                    kill: wait of the median client, ms = crowd-kill median client, ms
                    kill: wait of the last client, ms = crowd-kill last client, ms
                    kill: elections = crowd-kill elections
                    """),
            new FigureTable(PERFORMANCE, "rolling-restart", "a rolling restart", ours(Part.ROLLING_RESTART), """
                longest wait, ms = waits, max ms
                p99, ms = waits, p99 ms
                """),
            new FigureTable(UNPUBLISHED, "typed", "typed, with futures", ours(Part.TYPED), PEAK),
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

    private static List<Column> ours(Part... parts) {
        return both(parts).subList(0, 1);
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
        StringBuilder text = new StringBuilder(head()).append(figures(all));
        if (all.stream().anyMatch(FigureRuns::reportsFailures)) {
            text.append(line("failed commands, all runs", all, FigureRuns::failures, ""));
        }
        return text
                + (columns.getFirst().parts.getFirst().isFailover()
                        ? line("changes of leader in all", all, FigureRuns::changes, "")
                        : line("runs", all, FigureRuns::count, ""));
    }

    private String head() {
        List<String> titles = columns.stream().map(Column::title).toList();
        return "| " + title + " | " + String.join(" | ", titles)
                + (hasRatio() ? " | " + String.join(" / ", titles) : "") + " |\n"
                + "|---".repeat(hasRatio() ? titles.size() + 2 : titles.size() + 1) + "|\n";
    }

    /** The lines below the head, without those that count failures and runs. */
    private String figures(List<FigureRuns> all) {
        return labelsAndNames()
                .map(line -> line(
                        line[0],
                        all,
                        runs -> runs.spread(line[1]),
                        all.getFirst().ratio(all.getLast(), line[1])))
                .collect(Collectors.joining());
    }

    private boolean hasRatio() {
        return columns.size() > 1;
    }

    boolean hasRival() {
        return columns.getLast().peer.equals(FigureRow.AERON);
    }

    private Stream<String[]> labelsAndNames() {
        return lines.lines().map(line -> line.split(" = ", 2));
    }

    /** The lines that compare Balsa with its rival, after one for failed commands if Balsa had any. */
    List<HeadlineRow> compared(Path directory) throws IOException {
        List<FigureRuns> all = read(directory);
        FigureRuns ours = all.getFirst();
        FigureRuns rival = all.getLast();
        List<HeadlineRow> rows = new ArrayList<>();
        if (ours.leastFailures() > 0) {
            rows.add(new HeadlineRow(
                    title + ": failed commands in all runs, at least",
                    FigureRuns.FAILED,
                    ours.leastFailures(),
                    rival.leastFailures()));
        }
        labelsAndNames()
                .filter(line -> !line[1].equals(NO_COMPARISON))
                .forEach(line -> rows.add(HeadlineRow.of(title + ": " + line[0], line[1], ours, rival)));
        return rows;
    }

    private String line(String label, List<FigureRuns> all, Function<FigureRuns, String> cell, String ratio) {
        return "| " + label + " | " + String.join(" | ", all.stream().map(cell).toList())
                + (hasRatio() ? " | " + ratio : "") + " |\n";
    }
}
