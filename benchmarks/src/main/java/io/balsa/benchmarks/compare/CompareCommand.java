package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.command.MeasureCommand;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code ./balsa bench compare}. */
@Command(
        name = "compare",
        description =
                "Measures peers side by side and writes a report: for each row, peer and mode a process of its own,"
                        + " the repetitions last, so that peers take turns; modes that are far behind another of their"
                        + " peer in all that is compared are run once. It says at the start how long it will take."
                        + " It runs one process at a time; leave the machine alone meanwhile.")
public final class CompareCommand extends MeasureCommand {
    @Mixin
    private CompareOptions options = new CompareOptions();

    @Override
    protected CompareOptions options() {
        return options;
    }

    @Override
    protected int run(PrintWriter out) throws Exception {
        Path checkout = options.checkout();
        if (checkout != null) {
            new Figures(options.directory()).publish(checkout, out);
            out.flush();
            return 0;
        }
        out.println("each: " + String.join(" ", Job.HEAP) + ", warm-up " + options.warmupS() + " s, measurements of "
                + options.seconds() + " s");
        Basis.of(options).claim(options.directory());
        int failed = options.isFigures() ? measureFigures(out) : measureMatrix(out);
        out.flush();
        return failed == 0 ? 0 : 1;
    }

    private int measureFigures(PrintWriter out) throws Exception {
        Figures figures = new Figures(options.directory());
        figures.begin(options.warmupS(), options.seconds(), options.isRough(), options.network());
        int failed = new Comparison(options, out).run();
        out.println(figures.report());
        out.println("results, tables and plots: " + options.directory().toAbsolutePath());
        return failed;
    }

    private int measureMatrix(PrintWriter out) throws Exception {
        int failed = new Comparison(options, out).run();
        Results results = Results.read(options.directory());
        String summary =
                SummaryTable.markdown(results) + new PercentileTables(results, options.p99LimitUs()).markdown();
        Optional<Build> earlier = options.baseline();
        if (earlier.isPresent()) {
            summary += "\n"
                    + EarlierTable.markdown(results, Results.read(earlier.get().in(options.directory())));
        }
        Report.write(results, summary, options.directory());
        out.print(summary);
        out.println("report: " + options.directory().resolve(Report.FILE).toAbsolutePath());
        return failed;
    }
}
