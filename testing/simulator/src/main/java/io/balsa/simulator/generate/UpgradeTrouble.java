package io.balsa.simulator.generate;

import io.balsa.internal.statemachine.RuleVersions;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.Stage;

/**
 * The nodes begin with an earlier release, and are upgraded one by one, in half of the plans under a hold. Some are rolled back, also too late, and some
 * are away when the version is due. The healing upgrades the rest.
 */
final class UpgradeTrouble {
    private static final int MOST_STRIKES = 3;

    private UpgradeTrouble() {}

    static Plan draw(Chance chance, Plan plan) {
        Additions added = new Additions(chance, plan);
        long waitMs = plan.parameters().upgradeWaitNs() / Stage.MS;
        long atMs = added.timeouts(3, 6);
        boolean isHeld = chance.below(2) == 0;
        if (isHeld) {
            added.at(atMs, new MemberAction.HoldUpgrade());
        }
        for (int node : added.shuffled(Additions.range(1, added.nodes))) {
            atMs += chance.between(1, 3 * waitMs / 2 / added.nodes);
            added.at(atMs, new LifeAction.Upgrade(node));
            added.at(atMs + added.timeouts(0, 1), new LifeAction.Start(node));
        }
        for (int left = chance.below(MOST_STRIKES + 1); left > 0; left--) {
            atMs = strike(
                    added,
                    atMs + chance.between(1, waitMs << chance.below(3)) / 3,
                    chance.between(waitMs / 4, 3 * waitMs / 2));
        }
        if (isHeld) {
            atMs += chance.between(1, 2 * waitMs);
            added.at(atMs, new MemberAction.ReleaseUpgrade());
            // The entry that raises the version may be in flight now.
            strike(added, atMs + chance.between(0, 100), chance.between(1, waitMs));
        }
        int version = (int) chance.between(RuleVersions.CLUSTER_VERSION - 1, Parameter.FIRST_VERSION.most());
        return added.addTo(plan.with(plan.parameters().with(Parameter.FIRST_VERSION, version)));
    }

    /** @return when it is over */
    private static long strike(Additions added, long atMs, long forMs) {
        int node = added.anyNode();
        switch (added.chance.below(3)) {
            case 0 -> added.at(atMs, new LifeAction.Crash(node));
            case 1 -> {
                added.at(atMs, new LifeAction.RollBack(node), new LifeAction.Start(node));
                added.at(atMs + forMs, new LifeAction.Upgrade(node));
            }
            default -> {
                for (int each = 1; each <= added.nodes; each++) {
                    added.at(atMs, new DiskAction.TakeSnapshot(each));
                    added.at(atMs + added.electionMs, new LifeAction.Crash(each), new LifeAction.Start(each));
                }
            }
        }
        added.at(atMs + forMs, new LifeAction.Start(node));
        return atMs + forMs;
    }
}
