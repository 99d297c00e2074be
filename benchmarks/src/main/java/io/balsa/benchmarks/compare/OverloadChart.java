package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.compare.FigureRow.Part;
import io.balsa.benchmarks.compare.OverloadTable.Sweep;
import io.balsa.benchmarks.load.SweepReport.Rate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Plots the answered calls of each system over the offered rate, and their latency below that. */
final class OverloadChart {
    static final String FILE = "overload.svg";

    private static final String OFFERED = "offered rate, as a multiple of the capacity";

    private OverloadChart() {}

    /** An SVG file, or empty if there is no sweep. */
    static String svg(List<Sweep> sweeps) {
        if (sweeps.isEmpty()) {
            return "";
        }
        String title = "Commands of "
                + sweeps.getFirst().report().workload().cost().us() + " µs below and above the capacity, with fsync";
        Chart answered = new Chart(title, OFFERED, "calls answered in time, per second");
        answered.linear();
        Chart latency = new Chart(
                "Latency of the load, and of a light client", OFFERED, "median of the calls answered in time, in ms");
        for (Sweep sweep : sweeps) {
            answered.add(sweep.system(), points(sweep, rate -> rate.load().answeredPerSec()));
            latency.add(sweep.system(), points(sweep, rate -> rate.load().p50Ms()));
            latency.addDashed(
                    "its light client", points(sweep, rate -> rate.bystander().p50Ms()));
        }
        for (double share : Part.OVERLOAD.shares()) {
            answered.tick(Math.log(share), FigureRuns.number(share));
            latency.tick(Math.log(share), FigureRuns.number(share));
        }
        return latency.isEmpty() ? answered.svg() : answered.svgAbove(latency);
    }

    private static List<double[]> points(Sweep sweep, Function<Rate, @Nullable Double> value) {
        List<double[]> points = new ArrayList<>();
        for (Rate rate : sweep.report().rates()) {
            if (value.apply(rate) instanceof Double y) {
                points.add(new double[] {Math.log(rate.share()), y});
            }
        }
        return points;
    }
}
