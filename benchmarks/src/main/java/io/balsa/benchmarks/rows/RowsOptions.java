package io.balsa.benchmarks.rows;

import io.balsa.benchmarks.groups.GroupsRun;
import io.balsa.benchmarks.peer.Choice;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.peer.balsa.OutputsPeer;
import io.balsa.benchmarks.process.ProcessOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What {@code ./balsa bench rows} is told. Filled in by picocli, then only read. */
final class RowsOptions extends ProcessOptions {
    @Parameters(
            arity = "1..*",
            paramLabel = "ROW",
            description = "start, replay, catch-up, slow-follower, memory, idle, snapshot, join, join-killed, feed,"
                    + " messages, events, timeline, soak or groups.")
    private List<String> rows = List.of();

    @Option(
            names = "--mb",
            defaultValue = "256",
            description = "MiB of commands to replay or catch up, or of a state (default: 256).")
    private int mebibytes;

    @Option(names = "--minutes", defaultValue = "30", description = "Minutes of a soak (default: 30).")
    private int minutes;

    @Option(
            names = "--minute",
            defaultValue = "60",
            hidden = true,
            description = "Its seconds, for tests (default: 60).")
    private int minuteS;

    @Option(
            names = "--groups",
            defaultValue = "10000",
            description = "The number of groups in the row groups (default: 10000).")
    private int groups;

    @Option(
            names = "--active",
            defaultValue = "1000",
            description = "In the row groups, the maximum number of groups that get commands (default: 1000).")
    private int active;

    @Option(
            names = "--sessions",
            defaultValue = "1000",
            description = "In the row messages, the sessions that get a broadcast (default: 1000).")
    private int sessions;

    @Option(
            names = "--parts",
            split = ",",
            defaultValue = "idle,block,kill,throughput,page-cache",
            paramLabel = "PART",
            description =
                    "Of the row groups: idle, block, kill, throughput, scale-out, or page-cache, which is throughput"
                            + " without syncs (default: all but scale-out). That row alone defaults to a rate of"
                            + " 1000, 2 s of warm-up and 5 s for each measurement.")
    private List<String> parts = List.of();

    @Override
    public void check() {
        super.check();
        rows.forEach(Rows::of);
        groupsPlan();
        if (minutes < 1 || minuteS < 1 || mebibytes < 1) {
            throw new IllegalArgumentException("--mb and --minutes are 1 or more");
        }
        if (groups < Spec.NODES || active < 1) {
            throw new IllegalArgumentException("--groups is " + Spec.NODES + " or more, --active 1 or more");
        }
        if (sessions < 2) {
            throw new IllegalArgumentException("--sessions is 2 or more");
        }
        boolean hasOutputs = rows.contains(Rows.MESSAGES.word()) || rows.contains(Rows.EVENTS.word());
        if (hasOutputs && payload() < OutputsPeer.SHORTEST_COMMAND) {
            throw new IllegalArgumentException(
                    "the rows messages and events need a --payload of " + OutputsPeer.SHORTEST_COMMAND + " or more");
        }
        for (Rows own : List.of(Rows.GROUPS, Rows.FEED, Rows.MESSAGES, Rows.EVENTS, Rows.TIMELINE)) {
            if (rows.contains(own.word()) && !peer().name().equals("balsa")) {
                throw new IllegalArgumentException("the row " + own.word() + " measures only --peer balsa");
            }
        }
    }

    GroupsRun.Plan groupsPlan() {
        Set<GroupsRun.Part> chosen = parts.stream()
                .map(word -> Choice.of("part", word, List.of(GroupsRun.Part.values()), GroupsRun.Part::word))
                .collect(Collectors.toSet());
        return new GroupsRun.Plan(chosen, groups, Math.min(active, groups), ratePerSec(), warmupS(), seconds());
    }

    List<String> rows() {
        return rows;
    }

    /** Commands that make what {@code --mb} says. */
    long commands() {
        return Math.max(1, ((long) mebibytes << 20) / payload());
    }

    /** What {@code --mb} says. */
    int mebibytes() {
        return mebibytes;
    }

    int sessions() {
        return sessions;
    }

    int minutes() {
        return minutes;
    }

    /** Seconds of each of them. */
    int minuteS() {
        return minuteS;
    }

    /** That row is about hosts with the default configuration. */
    private boolean isOnlyGroups() {
        return rows.equals(List.of(Rows.GROUPS.word()));
    }

    @Override
    protected void describeDefaults(Map<String, String> texts) {
        super.describeDefaults(texts);
        texts.put(
                "meaning-warmup",
                "The time before measuring begins. The row groups extends it while its rate is rising");
    }

    @Override
    protected int untoldWarmupS() {
        return isOnlyGroups() ? 2 : super.untoldWarmupS();
    }

    @Override
    protected int untoldSeconds() {
        return isOnlyGroups() ? 5 : super.untoldSeconds();
    }

    @Override
    protected String settings() {
        if (rows.contains(Rows.TIMELINE.word())) {
            return super.settings() + "; timeline has the default timeouts";
        }
        return isOnlyGroups() ? ("the defaults " + spec(Path.of("")).settings()).strip() : super.settings();
    }

    @Override
    protected String scene() {
        return isOnlyGroups() ? "local callers, a process for each host" : "remote client, a process for each node";
    }

    @Override
    protected long untoldRatePerSec() {
        return isOnlyGroups() ? 1000 : 5000;
    }

    @Override
    protected int untoldTimes() {
        return 5;
    }
}
