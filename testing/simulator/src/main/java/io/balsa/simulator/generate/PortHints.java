package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.LinkAction;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.SiteAction;

/** True, late, missing and false hints that a port is closed (Rule 87), and the faults in which they matter. */
final class PortHints {
    private static final int ALWAYS = 100;

    private PortHints() {}

    static Plan draw(Chance chance, Plan plan) {
        Additions added = new Additions(chance, plan);
        int percent = chance.below(2) == 0 ? ALWAYS : (int) chance.between(30, ALWAYS);
        added.at(0, new LinkAction.ReportClosedPorts(percent, added.timeouts(0, 2) >> chance.below(8)));
        if (plan.actions().stream().noneMatch(timed -> needsMembersToItself(timed.action()))) {
            for (long atMs = added.timeouts(3, 12); atMs < added.endMs; atMs += added.timeouts(6, 30)) {
                strike(added, atMs);
            }
        }
        return added.addTo(plan);
    }

    static boolean needsMembersToItself(Action action) {
        return action instanceof SiteAction
                || (action instanceof DemandAction && !(action instanceof DemandAction.Stand));
    }

    private static void strike(Additions added, long atMs) {
        long untilMs = atMs + added.timeouts(0.1, 5);
        switch (added.chance.below(4)) {
            case 0 -> {
                // A firewall rejects all datagrams of a leader that goes on serving, perhaps with a lease.
                added.at(atMs, new LinkAction.FalseHints(0, 0, ALWAYS), new LinkAction.CutLeader(LinkAction.Way.BOTH));
                added.at(untilMs, new LinkAction.Reconnect(), new LinkAction.FalseHints(0, 0, 0));
            }
            case 1 -> {
                int from = added.chance.below(2) == 0 ? 0 : added.anyNode();
                added.at(atMs, new LinkAction.FalseHints(from, 0, (int) added.chance.between(1, ALWAYS)));
                added.at(atMs, new LifeAction.Pause(added.anyNode(), added.timeouts(0.1, 0.8)));
                added.at(untilMs, new LinkAction.FalseHints(from, 0, 0));
            }
            default -> {
                if (untilMs < added.endMs) {
                    added.at(atMs, new LifeAction.CrashLeader(untilMs - atMs));
                }
            }
        }
    }
}
