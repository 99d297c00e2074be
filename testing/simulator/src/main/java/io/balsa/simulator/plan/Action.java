package io.balsa.simulator.plan;

/**
 * One thing that is done to a cluster. A record whose components say everything about it, so that it can be printed and
 * parsed in one line: see {@link Wording}. Does nothing where there is nothing to do it to, such as a node that is down or
 * that the cluster does not have: what remains of a plan after actions were removed is a plan.
 */
public sealed interface Action
        permits LifeAction,
                MemberAction,
                ClockAction,
                LinkAction,
                DiskAction,
                MessageAction,
                LoadAction,
                DemandAction,
                SiteAction {
    /** Does it. @return false when there was nothing to do */
    boolean perform(Stage stage);

    /** Whether hosts get it once for each group. Any other action is performed on the first group, and hits all that share the machine or link. */
    default boolean isPerGroup() {
        return switch (this) {
            case LoadAction _,
                    DemandAction _,
                    MemberAction.Transfer _,
                    LifeAction.Diverge _,
                    LifeAction.ResolveDispute _,
                    LifeAction.Upgrade _ -> true;
            case DiskAction.TakeSnapshot _,
                    DiskAction.DamageSnapshot _,
                    DiskAction.DeleteSnapshot _,
                    DiskAction.HarmEvents _,
                    DiskAction.LoseSnapshots _ -> true;
            default -> false;
        };
    }

    /** The node that may be left without usable data, or with a wrong state; 0 for none. */
    default int harms() {
        return switch (this) {
            case LifeAction.Wipe wipe -> wipe.node();
            case LifeAction.Diverge diverge -> diverge.node();
            case MemberAction.Readmit readmit -> readmit.node();
            case DiskAction.Corrupt corrupt -> corrupt.node();
            case DiskAction.DeleteSegment deleted -> deleted.node();
            case DiskAction.LoseSector lost -> lost.node();
            case DiskAction.MisdirectSector misdirected -> misdirected.node();
            case DiskAction.LoseSnapshots lost -> lost.node();
            default -> 0;
        };
    }

    /** Whether it only ends what another began: then it does not count as a fault. */
    default boolean repairs() {
        return false;
    }
}
