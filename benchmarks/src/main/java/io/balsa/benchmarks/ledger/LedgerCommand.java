package io.balsa.benchmarks.ledger;

import io.balsa.benchmarks.command.Findings;
import io.balsa.benchmarks.command.Machine;
import io.balsa.benchmarks.command.MeasureCommand;
import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.command.Spread;
import io.balsa.benchmarks.command.Subject;
import io.balsa.benchmarks.machine.Directories;
import io.balsa.benchmarks.peer.DistributedPeer;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.peer.balsa.TypedPeer;
import io.balsa.benchmarks.process.Ground;
import io.balsa.benchmarks.process.ProcessCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code ./balsa bench ledger}. */
@Command(
        name = "ledger",
        description = "Transfers between the accounts of a large ledger, on three node processes of Balsa and of Aeron"
                + " Cluster: peak rate, processor time, latency through a snapshot, heap and restart."
                + " Checks every replica's balances.")
public final class LedgerCommand extends MeasureCommand {
    @Mixin
    private LedgerOptions options = new LedgerOptions();

    /** The JSON report. Its runs are keyed by peer and durability, as in {@code balsa fsync}. */
    public record Report(Map<String, String> machine, int accounts, long ratePerSec, Map<String, List<Run>> runs) {}

    public record Run(Subject subject, Map<String, Double> values, Map<String, List<Double>> timeline) {}

    @Override
    protected LedgerOptions options() {
        return options;
    }

    @Override
    protected int run(PrintWriter out) throws Exception {
        out.printf(
                Locale.ROOT,
                "%,d accounts%s, latencies at %,d commands/s%n",
                options.accounts,
                options.hasNames() ? " with UUIDs and names" : "",
                options.ratePerSec);
        Report report = new Report(Machine.describe(), options.accounts, options.ratePerSec, new LinkedHashMap<>());
        for (int repetition = 1; repetition <= options.runs; repetition++) {
            for (String durability : options.durabilities) {
                for (String peer : options.peers()) {
                    String name = peer + " " + durability;
                    out.printf("%n%s, run %d%n", name, repetition);
                    Findings findings = new Findings(out);
                    Run run = measure(LedgerOptions.peer(peer), durability, repetition, findings);
                    report.runs.computeIfAbsent(name, _ -> new ArrayList<>()).add(run);
                    // After each run, so that a later failure loses nothing.
                    if (options.report != null) {
                        findings.writeRaw(options.report, name + " " + repetition);
                        ReportFiles.write(options.report, report);
                    }
                }
            }
        }
        printMedians(report.runs, out);
        return 0;
    }

    private Run measure(DistributedPeer peer, String durability, int repetition, Findings findings) throws Exception {
        Spec spec = options.spec(peer, durability, Directories.temporary("ledger"));
        String settings = ProcessCluster.settings(peer, spec);
        findings.remark(settings);
        try (ProcessCluster cluster = ProcessCluster.start(peer, spec, Ground.plain(spec.directory()))) {
            new LedgerRun(options, cluster, findings).run(peer instanceof TypedPeer);
        } finally {
            try {
                keepLogs(spec.directory(), peer.name() + "-" + durability + "-" + repetition);
            } finally {
                Directories.delete(spec.directory());
            }
        }
        Subject subject = new Subject(peer.name(), peer.version(), spec.mode(), settings, durability, spec.payload());
        return new Run(subject, findings.found().values(), findings.found().samples());
    }

    private void keepLogs(Path directory, String run) throws IOException {
        if (options.logs == null) {
            return;
        }
        Path kept = Files.createDirectories(options.logs.resolve(run));
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory, "*.log")) {
            for (Path log : logs) {
                Files.copy(log, kept.resolve(log.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static void printMedians(Map<String, List<Run>> runs, PrintWriter out) {
        out.printf("%n%-38s", "medians");
        runs.keySet().forEach(name -> out.printf("%18s", name));
        List<String> rows = runs.values().stream()
                .flatMap(List::stream)
                .flatMap(run -> run.values.keySet().stream())
                .distinct()
                .toList();
        for (String what : rows) {
            out.printf("%n%-38s", what);
            for (List<Run> column : runs.values()) {
                List<Double> values = column.stream()
                        .map(run -> run.values.get(what))
                        .filter(Objects::nonNull)
                        .toList();
                out.printf(
                        "%18s",
                        values.isEmpty()
                                ? "-"
                                : String.format(
                                        Locale.ROOT, "%,.2f", Spread.of(values).median()));
            }
        }
        out.println();
        out.flush();
    }
}
