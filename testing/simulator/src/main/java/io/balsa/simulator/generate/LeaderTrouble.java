package io.balsa.simulator.generate;

import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.LinkAction;
import io.balsa.simulator.plan.LoadAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import java.util.List;

/** Faults that decide which members are ready, and which of them leads. */
final class LeaderTrouble {
    private static final int SESSION_TIMEOUTS = 4;
    private static final long MAX_COMMAND_US = 100_000;

    private LeaderTrouble() {}

    /** The links from a node, or those to it, fail for much longer than readiness takes to notice. */
    static Plan withOneWayLinks(Chance chance, Plan plan) {
        Additions added = new Additions(chance, plan);
        for (long atMs = added.timeouts(3, 12); atMs < added.endMs; atMs += added.timeouts(2, 12)) {
            int node = added.anyNode();
            added.at(atMs, chance.below(3) == 0 ? new LinkAction.OneWay(0, node) : new LinkAction.OneWay(node, 0));
            atMs += added.timeouts(8, 24);
            added.at(atMs, new LinkAction.Reconnect());
        }
        return added.addTo(plan);
    }

    /** For a while, commands cost one node or all of them much time, and often more while they lead. */
    static Plan withSlowApplying(Chance chance, Plan plan) {
        Additions added = new Additions(chance, plan);
        for (long atMs = added.timeouts(1, 12); atMs < added.endMs; atMs += added.timeouts(2, 20)) {
            long leadingUs = MAX_COMMAND_US >> chance.below(7);
            long followingUs = chance.below(2) == 0 ? leadingUs : chance.between(0, leadingUs);
            long untilMs = atMs + added.timeouts(2, 20);
            for (int node : chance.below(3) == 0 ? Additions.range(1, added.nodes) : List.of(added.anyNode())) {
                added.at(atMs, new LifeAction.SlowApply(node, followingUs, leadingUs));
                added.at(untilMs, new LifeAction.SlowApply(node, 0, 0));
            }
            atMs = untilMs;
        }
        return added.addTo(plan);
    }

    /** Leaders change more often than sessions time out, so that the session of a crashed process can end only by checkpoints (Rule 77). */
    static Plan withShortTerms(Chance chance, Plan plan) {
        Additions added = new Additions(chance, plan);
        int crashed = added.anyNode();
        long atMs = added.timeouts(4, 8);
        added.at(atMs - added.electionMs, new LoadAction.Burst(crashed, 1, 1, 0));
        added.at(atMs, new LifeAction.Crash(crashed), new LifeAction.Start(crashed));
        for (int next = crashed; atMs < added.endMs; atMs += added.timeouts(1, SESSION_TIMEOUTS - 1)) {
            next = next % added.nodes + 1;
            added.at(atMs, new MemberAction.Transfer(next));
        }
        int sessionMs = SESSION_TIMEOUTS * (int) added.electionMs;
        return added.addTo(
                plan.with(plan.parameters().with(Parameter.SESSIONS, 1).with(Parameter.SESSION_MS, sessionMs)));
    }
}
