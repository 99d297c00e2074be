package io.balsa.benchmarks.failover;

import io.balsa.benchmarks.command.Findings;
import io.balsa.benchmarks.command.FindingsReport;
import io.balsa.benchmarks.command.MeasureCommand;
import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.failover.FailoverRun.Change;
import io.balsa.benchmarks.failover.FailoverRun.Trial;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code ./balsa bench failover}. */
@Command(
        name = "failover",
        description =
                "Changes the leader again and again, under clients that send at a rate. Reports the time until the"
                        + " next leader's first answer, the waits of the median and the last client, failed calls and"
                        + " elections. Each node has a process of its own.")
public final class FailoverCommand extends MeasureCommand {
    /** Names of what is found; their medians and ranges have endings. */
    public static final String FIRST_COMMIT = "first commit, ms";

    public static final String MEDIAN_CLIENT = "median client, ms";
    public static final String LAST_CLIENT = "last client, ms";
    public static final String ELECTIONS = "elections";
    public static final String FAILED_CALLS = "failed calls in all";

    /** As configured. */
    public static final String ELECTION_TIMEOUT = "election timeout, ms";

    private static final String FIRST = "first change, ";
    private static final String LATER = "later changes, ";

    @Mixin
    private FailoverOptions options = new FailoverOptions();

    @Override
    protected FailoverOptions options() {
        return options;
    }

    @Override
    protected int run(PrintWriter out) throws Exception {
        FailoverRun run = new FailoverRun(options);
        List<Change> changes = run.run(change -> print(out, change));
        List<Trial> trials = changes.stream().map(Change::trial).toList();
        Findings findings = new Findings(out);
        findings.find(FIRST_COMMIT, trials.stream().map(Trial::firstCommitMs).toList());
        findings.find("elected, ms", trials.stream().map(Trial::electedMs).toList());
        findings.find("silence, ms", trials.stream().map(Trial::silenceMs).toList());
        findApart(findings, MEDIAN_CLIENT, changes, change -> change.waitsMs().median());
        findApart(findings, LAST_CLIENT, changes, change -> change.waitsMs().most());
        findApart(findings, "failed calls", changes, Change::failedCalls);
        findApart(findings, ELECTIONS, changes, Change::elections);
        findings.find(FAILED_CALLS, (double) run.failedCalls());
        findings.find(ELECTION_TIMEOUT, options.electionTimeoutMs());
        findings.find("ended by themselves and started again", run.startedAgain());
        Path report = options.report();
        if (report != null) {
            ReportFiles.write(
                    report,
                    new FindingsReport(options.subject(), Map.of(options.fault().word(), findings.found())));
        }
        return 0;
    }

    private static void print(PrintWriter out, Change change) {
        out.printf(
                Locale.ROOT,
                "%10.0f ms, elected %.0f, silence %.0f; median client %.0f, last %.0f; failed calls %d, elections %d%n",
                change.trial().firstCommitMs(),
                change.trial().electedMs(),
                change.trial().silenceMs(),
                change.waitsMs().median(),
                change.waitsMs().most(),
                change.failedCalls(),
                change.elections());
        out.flush();
    }

    /** The values of a finding that a report lists apart for the first change. */
    public static List<Double> ofAllChanges(FindingsReport.Found found, String what) {
        return Stream.concat(
                        Stream.ofNullable(found.values().get(FIRST + what)),
                        found.samples().getOrDefault(LATER + what, List.of()).stream())
                .toList();
    }

    /** The first change runs code that no process has compiled yet, as after a release, so it is listed apart. */
    private static void findApart(
            Findings findings, String what, List<Change> changes, ToDoubleFunction<Change> value) {
        findings.find(FIRST + what, value.applyAsDouble(changes.getFirst()));
        if (changes.size() > 1) {
            findings.find(
                    LATER + what,
                    changes.stream().skip(1).map(value::applyAsDouble).toList());
        }
    }
}
