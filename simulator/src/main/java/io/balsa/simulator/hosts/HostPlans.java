package io.balsa.simulator.hosts;

import io.balsa.simulator.nemesis.Action;
import io.balsa.simulator.nemesis.MemberAction;
import io.balsa.simulator.nemesis.Parameter;
import io.balsa.simulator.nemesis.Plan;
import org.jspecify.annotations.Nullable;

/** What hosts leave out of a plan, and why. All else applies to them, so a new action or parameter needs nothing here. */
public final class HostPlans {
    private static final int RARE_SNAPSHOT_BYTES = 32_768;

    private HostPlans() {}

    /** Why an action does not apply to groups; null if it does. */
    static @Nullable String exemption(Action action) {
        return switch (action) {
            case MemberAction.Transfer _, MemberAction.Readmit _ -> null;
            case MemberAction _ -> "the catalogue decides which hosts are the members of a group";
            default -> null;
        };
    }

    /** The part of a plan that applies to hosts. */
    public static Plan applicable(Plan plan) {
        return plan.with(plan.parameters().with(Parameter.PROVISIONING, 0))
                .with(plan.actions().stream()
                        .filter(timed -> exemption(timed.action()) == null)
                        .toList());
    }

    /** @throws IllegalArgumentException if a part of the plan does not apply to hosts */
    public static void check(Plan plan) {
        if (plan.parameters().get(Parameter.PROVISIONING) != 0) {
            throw new IllegalArgumentException(
                    "leave out provisioning: it edits and restores the directories of nodes");
        }
        for (Plan.Timed timed : plan.actions()) {
            String reason = exemption(timed.action());
            if (reason != null) {
                throw new IllegalArgumentException("leave out '" + timed + "': " + reason);
            }
        }
    }

    /** Groups always have snapshots. Where a plan has none, they are rare. */
    static Plan withSnapshots(Plan plan) {
        return plan.parameters().get(Parameter.SNAPSHOT_LOG_BYTES) != 0
                ? plan
                : plan.with(plan.parameters().with(Parameter.SNAPSHOT_LOG_BYTES, RARE_SNAPSHOT_BYTES));
    }
}
