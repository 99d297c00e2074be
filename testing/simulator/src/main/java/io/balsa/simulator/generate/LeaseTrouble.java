package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.ClockAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.LinkAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/**
 * What a plan has of leases: the bound on how clocks differ, clocks that keep it, and what a lease has to survive. Drawn apart from all else: a
 * plan without leases is what it would be if there were none. A suspended host is no part of such a plan, because a lease does not survive it.
 */
final class LeaseTrouble {
    private static final double SHARE = 0.4;
    private static final long MAX_GAP_MS = 6_000;
    private static final long MAX_AWAY_MS = 2_000;
    /** Within which a process begins again, or a leader that hands over is still in office. */
    private static final long SOON_MS = 60;

    private final Chance chance;
    private final Plan plan;
    private final int nodes;
    private final long endMs;
    private final List<Plan.Timed> actions = new ArrayList<>();

    LeaseTrouble(Chance chance, Plan plan) {
        this.chance = chance;
        this.plan = plan;
        this.nodes = plan.parameters().get(Parameter.NODES);
        this.endMs = SnapshotTrouble.endOf(plan.parameters(), plan.actions());
    }

    /** The plan with leases, or as it is. */
    Plan draw() {
        if (!chance.happens(SHARE)) {
            return plan;
        }
        int drift = 1 << chance.below(Integer.SIZE - Integer.numberOfLeadingZeros(Parameter.LEASE_DRIFT_PPM.most()));
        Parameters parameters = plan.parameters().with(Parameter.LEASE_DRIFT_PPM, drift);
        List<Plan.Timed> kept = plan.actions().stream()
                .map(timed -> new Plan.Timed(timed.atMs(), within(drift, timed.action())))
                .toList();
        long gapMs = chance.between(500, MAX_GAP_MS);
        for (long atMs = gapMs; atMs < endMs; atMs += chance.between(1, 2 * gapMs)) {
            strike(atMs, drift);
        }
        return new Plan(plan.seed(), parameters, kept).and(actions);
    }

    /** No clock is slower than virtual time, and none faster than the bound says. Who was suspended stands still instead. */
    private static Action within(int drift, Action action) {
        return switch (action) {
            case ClockAction.Drift clock ->
                new ClockAction.Drift(clock.node(), clock.ppm() > 0 ? drift : Math.floorMod(clock.ppm(), drift + 1));
            case ClockAction.Leap leap -> new LifeAction.Pause(leap.node(), leap.ms());
            default -> action;
        };
    }

    private void strike(long atMs, int drift) {
        int node = 1 + chance.below(nodes);
        switch (chance.below(4)) {
            case 0 -> {
                add(atMs, new MemberAction.Transfer(0));
                add(atMs + chance.between(0, SOON_MS), new LinkAction.CutLeader(LinkAction.Way.IN));
                add(atMs + chance.between(1, MAX_AWAY_MS), new LinkAction.Reconnect());
            }
            case 1 -> {
                long maxUs = 1_000 * chance.between(1, plan.parameters().get(Parameter.ELECTION_MS));
                add(atMs, new LinkAction.Delay(node, 0, maxUs / 2, maxUs));
                add(atMs + chance.between(1, MAX_AWAY_MS), new LinkAction.Isolate(1 + chance.below(nodes)));
                add(atMs + chance.between(MAX_AWAY_MS, 2 * MAX_AWAY_MS), new LinkAction.Reconnect());
                add(atMs + chance.between(MAX_AWAY_MS, 2 * MAX_AWAY_MS), new LinkAction.Calm());
            }
            case 2 -> {
                add(atMs, new LifeAction.Configure(node, Parameter.LEASE_DRIFT_PPM, chance.below(2) * drift));
                restart(atMs, node);
            }
            default -> {
                add(atMs, new LinkAction.Isolate(node));
                for (int other = 1; other <= nodes; other++) {
                    if (other != node) {
                        restart(atMs, other);
                    }
                }
                add(atMs + chance.between(1, MAX_AWAY_MS), new LinkAction.Reconnect());
            }
        }
    }

    /** Before the promise is over on which a lease may rest. */
    private void restart(long atMs, int node) {
        long endsMs = atMs + chance.between(0, SOON_MS);
        add(endsMs, new LifeAction.Crash(node));
        add(endsMs + chance.between(1, SOON_MS), new LifeAction.Start(node));
    }

    private void add(long atMs, Action action) {
        if (atMs < endMs) {
            actions.add(new Plan.Timed(atMs, action));
        }
    }
}
