package io.balsa.internal.runtime;

import io.balsa.internal.request.LoadLimit;
import io.balsa.metrics.Metric;
import java.util.List;
import java.util.Map;

/** The time in the state machine and the refusals for load, since the start. Nodes and hosts use the same names, so that one alert serves both. */
public record LoadTotals(long commandNs, long readNs, long timerNs, long refusedCommands, long refusedReads) {
    public static final LoadTotals NONE = new LoadTotals(0, 0, 0, 0, 0);

    /** Loop thread. */
    public LoadTotals plus(LoadLimit load) {
        return new LoadTotals(
                commandNs + load.commandCost.totalNs(),
                readNs + load.readCost.totalNs(),
                timerNs + load.timers.totalNs(),
                refusedCommands + load.refusedCommands(),
                refusedReads + load.refusedReads());
    }

    public List<Metric> metrics() {
        return List.of(
                busy("commands", commandNs),
                busy("reads", readNs),
                busy("timers", timerNs),
                refused("commands", refusedCommands),
                refused("reads", refusedReads));
    }

    private static Metric busy(String kind, long ns) {
        String help = "Time spent in the state machine. Its rate is the utilization.";
        return new Metric(
                Metric.Kind.COUNTER, "balsa.state.machine.busy", "seconds", help, Map.of("kind", kind), ns / 1e9);
    }

    private static Metric refused(String kind, long count) {
        String help = "Refusals for overload. A call counts each time, and its caller usually repeats it.";
        return new Metric(
                Metric.Kind.COUNTER, "balsa.admission.refused", "", help, Map.of("kind", kind), (double) count);
    }
}
