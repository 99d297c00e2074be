package io.balsa.simulator.nemesis;

/**
 * One thing that is done to a cluster. A record whose components say everything about it, so that it can be printed and
 * parsed in one line: see {@link Wording}. Does nothing where there is nothing to do it to, such as a node that is down or
 * that the cluster does not have: what remains of a plan after actions were removed is a plan.
 */
public sealed interface Action
        permits LifeAction, MemberAction, ClockAction, LinkAction, DiskAction, MessageAction, LoadAction, DemandAction {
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
                    DiskAction.LoseSnapshots _ -> true;
            default -> false;
        };
    }

    /** Whether it only ends what another began: then it does not count as a fault. */
    default boolean repairs() {
        return false;
    }
}
