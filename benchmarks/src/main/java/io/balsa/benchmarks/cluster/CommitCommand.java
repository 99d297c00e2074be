package io.balsa.benchmarks.cluster;

import io.balsa.benchmarks.command.MeasureCommand;
import io.balsa.benchmarks.command.MeasureOptions;
import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.machine.AtExit;
import io.balsa.benchmarks.machine.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

/** {@code ./balsa bench commit}: runs {@link ServiceBenchmark} for one or two configuration files, a fork at a time. */
@Command(
        name = "commit",
        description = {
            "Measures your service and configuration with JMH: the latency at each rate, the peak, and the stages of a"
                    + " commit. It takes about two minutes for each file. See docs/tuning.md.",
            "The members run in one JVM, on loopback ports and in a temporary directory. The file's addresses, data"
                    + " and certificates are not used."
        })
public final class CommitCommand extends MeasureCommand {
    @Mixin
    private CommitOptions options = new CommitOptions();

    @Override
    protected MeasureOptions options() {
        return options;
    }

    @Override
    protected int run(PrintWriter out) throws IOException {
        List<Path> files = options.files();
        printSubject(files, out);
        List<List<ForkResult>> results =
                files.stream().<List<ForkResult>>map(_ -> new ArrayList<>()).toList();
        CommitReport report = new CommitReport(options.rates(), options.hasQueries(), results);
        for (int fork = 1; fork <= options.forks(); fork++) {
            for (int file = 0; file < files.size(); file++) {
                out.printf("fork %d of %d: %s%n", fork, options.forks(), files.get(file))
                        .flush();
                ForkResult result = fork(files.get(file));
                report.printFork(result, out);
                results.get(file).add(result);
            }
        }
        report.print(out);
        return ExitCode.OK;
    }

    private void printSubject(List<Path> files, PrintWriter out) {
        out.println(options.describeService());
        List<ConfiguredCluster> clusters =
                files.stream().map(ConfiguredCluster::load).toList();
        for (int file = 0; file < files.size(); file++) {
            String label = files.size() == 1 ? "" : CommitReport.LABELS.get(file) + " is ";
            out.println(label + files.get(file) + ": " + clusters.get(file).describe());
            out.println("  the benchmark replaces "
                    + String.join(", ", clusters.get(file).replacedKeys()));
        }
        if (files.size() > 1) {
            clusters.getFirst().differencesFrom(clusters.getLast()).forEach(out::println);
        }
    }

    private ForkResult fork(Path file) throws IOException {
        Path directory = Directories.temporary("fork");
        // JMH would leave its fork running.
        AtExit stop = AtExit.add(
                "stop the fork", () -> ProcessHandle.current().children().forEach(ProcessHandle::destroy));
        try {
            Path report = directory.resolve("result.json");
            var _ = new Runner(options.ofFork(file, report)).run();
            if (Files.notExists(report)) {
                throw new IllegalStateException(
                        "the fork ended without a result; BALSA_LOG_LEVEL=WARN shows its output");
            }
            return ReportFiles.read(report, ForkResult.class);
        } catch (RunnerException e) {
            throw new IllegalStateException("the benchmark failed: " + reasonOf(e));
        } finally {
            stop.forget();
            Directories.delete(directory);
        }
    }

    /** JMH attaches what a benchmark threw to its own exception as suppressed. */
    private static String reasonOf(RunnerException failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        Throwable thrown = Stream.of(cause.getSuppressed()).findFirst().orElse(cause);
        boolean isExplained = thrown instanceof IllegalArgumentException || thrown instanceof IllegalStateException;
        return isExplained ? String.valueOf(thrown.getMessage()) : thrown.toString();
    }
}
