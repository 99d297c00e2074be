package io.balsa.simulator.upgrade;

import io.balsa.api.CommandFeed;
import io.balsa.simulator.Operation;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What a {@link RollingUpgrade} that passed has done. */
public final class UpgradeReport {
    private final List<Step> steps;
    private final List<Operation> operations;
    private final List<CommandFeed.Event> events;
    private final Function<Operation, String> printer;

    /**
     * What came into force with one release.
     *
     * @param release its number; the first upgrade installs release 2
     * @param versionBefore in force before the upgrade
     * @param version in force after it
     */
    public record Step(int release, int versionBefore, int version, boolean hasNewSchema) {
        /** Whether the release raised the version in force. If not, no branch on {@code versionInForce()} has changed. */
        public boolean hasNewVersion() {
            return version > versionBefore;
        }

        @Override
        public String toString() {
            return "release " + release + ": "
                    + (hasNewVersion()
                            ? "version " + version + " came into force"
                            : "no new version came into force, it is still " + version)
                    + (hasNewSchema ? "; a new schema came into force" : "");
        }
    }

    UpgradeReport(
            List<Step> steps,
            List<Operation> operations,
            List<CommandFeed.Event> events,
            Function<Operation, String> printer) {
        this.events = events;
        this.steps = List.copyOf(steps);
        this.operations = List.copyOf(operations);
        this.printer = printer;
    }

    /** One for each release after the first. */
    public List<Step> steps() {
        return steps;
    }

    /** Every command and query that the clients sent, with its outcome, in the order of the calls. */
    public List<Operation> operations() {
        return operations;
    }

    /** As {@link io.balsa.simulator.Simulation#events}, of all releases. */
    public List<CommandFeed.Event> events() {
        return events;
    }

    /** A line for each of {@link #operations}. The calls and results of a typed state machine are decoded. */
    public List<String> transcript() {
        return operations.stream().map(printer).toList();
    }

    /** A line for each of {@link #steps}. */
    @Override
    public String toString() {
        return steps.stream().map(Step::toString).collect(Collectors.joining("\n"));
    }
}
