package io.balsa.simulator.upgrade;

import io.balsa.api.StateMachine;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.hosts.SingleGroup;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes a simulated cluster from one release of a state machine to the next, member by member, under load and with faults. Immutable; each
 * setter returns a copy.
 *
 * <pre>{@code
 * RollingUpgrade.from(LedgerV1::new, n -> LedgerV1.PROTOCOL.encodeCommand(new Deposit(n % 100))).to(LedgerV2::new).run(seed);
 * }</pre>
 */
public final class RollingUpgrade {
    private static final System.Logger LOG = System.getLogger(RollingUpgrade.class.getName());

    private final List<Release> releases;
    private final SimulationOptions options;
    private final boolean isOnHosts;
    private final @Nullable Class<? extends Exception> expected;

    record Release(Supplier<StateMachine> machine, Workload<?, ?> workload, boolean isRolledBack) {}

    private RollingUpgrade(
            List<Release> releases,
            SimulationOptions options,
            boolean isOnHosts,
            @Nullable Class<? extends Exception> expected) {
        this.expected = expected;
        this.releases = releases;
        this.options = options;
        this.isOnHosts = isOnHosts;
    }

    /**
     * Begins with three nodes that run this release.
     *
     * @param commands makes a command from a pseudo-random number that is not negative. Cover every kind: only what is sent is tested
     */
    public static RollingUpgrade from(Supplier<? extends StateMachine> release, IntFunction<byte[]> commands) {
        return new RollingUpgrade(List.of(), SimulationOptions.of(3), false, null).to(release, commands);
    }

    /** As {@link #from(Supplier, IntFunction)}, with clients that can use earlier results and send queries. */
    public static RollingUpgrade from(Supplier<? extends StateMachine> release, Workload<?, ?> workload) {
        return new RollingUpgrade(List.of(), SimulationOptions.of(3), false, null).to(release, workload);
    }

    /** Adds the next release. */
    public RollingUpgrade to(Supplier<? extends StateMachine> release) {
        return to(release, releases.getLast().workload());
    }

    /** Adds a release with new commands. Clients mix them with the earlier ones from the first upgraded member on, which is too early. */
    public RollingUpgrade to(Supplier<? extends StateMachine> release, IntFunction<byte[]> newCommands) {
        Objects.requireNonNull(newCommands, "commands");
        return to(release, Workload.of((n, _) -> newCommands.apply(n)));
    }

    /** As {@link #to(Supplier, IntFunction)}, with clients that can use earlier results and send queries. */
    public RollingUpgrade to(Supplier<? extends StateMachine> release, Workload<?, ?> workload) {
        return with(releases.size(), new Release(release::get, Objects.requireNonNull(workload, "workload"), false));
    }

    /** The release that was added last is first held back, installed on every member, and rolled back. */
    public RollingUpgrade withRollback() {
        requireUpgrade();
        Release last = releases.getLast();
        return with(releases.size() - 1, new Release(last.machine(), last.workload(), true));
    }

    private RollingUpgrade with(int kept, Release release) {
        return new RollingUpgrade(
                Stream.concat(releases.stream().limit(kept), Stream.of(release)).toList(),
                options,
                isOnHosts,
                expected);
    }

    /** Runs the state machine as a group on hosts. */
    public RollingUpgrade onHosts() {
        return new RollingUpgrade(releases, options, true, expected);
    }

    /** As {@link Simulation#expectRollbacks}, to test the release that fixes such an exception. */
    public RollingUpgrade expectRollbacks(Class<? extends Exception> type) {
        return new RollingUpgrade(releases, options, isOnHosts, type);
    }

    /**
     * Sets the number of members, the limits and the timing.
     *
     * @throws IllegalArgumentException if the options are bare, or have fewer than three voters
     */
    public RollingUpgrade options(SimulationOptions other) {
        if (other.isBare() || other.members().voters().size() < 3) {
            throw new IllegalArgumentException(
                    "a rolling upgrade needs options that are not bare, with at least three voters");
        }
        return new RollingUpgrade(releases, other, isOnHosts, expected);
    }

    /**
     * Runs the upgrades, and logs what came into force. The same seed gives the same run.
     *
     * @return every command and query that the clients sent, with its outcome, in the order of the calls
     * @throws AssertionError if releases or replicas differ in a result, a message, an event, a timer or the state, if a member stops or cannot start,
     *     if a query throws, or if a release does not come into force
     */
    public List<Operation> run(long seed) {
        UpgradeReport report = report(seed);
        LOG.log(System.Logger.Level.INFO, "the rolling upgrade with seed " + seed + " passed\n" + report);
        return report.operations();
    }

    /** As {@link #run}, and returns what came into force with each release. */
    public UpgradeReport report(long seed) {
        requireUpgrade();
        SimulationOptions first = options.stateMachine(releases.getFirst().machine());
        try (Simulation simulation = isOnHosts ? SingleGroup.start(seed, first) : new Simulation(seed, first)) {
            if (expected != null) {
                simulation.expectRollbacks(expected);
            }
            return new Rollout(simulation, releases).run();
        }
    }

    private void requireUpgrade() {
        if (releases.size() < 2) {
            throw new IllegalStateException("name the new release with .to(...) first");
        }
    }
}
