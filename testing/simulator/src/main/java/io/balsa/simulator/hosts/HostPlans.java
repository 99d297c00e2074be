package io.balsa.simulator.hosts;

import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.plan.Action;
import io.balsa.simulator.plan.DemandAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.MemberAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.SiteAction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What hosts leave out of a plan, and why. All else applies to them, so a new action or parameter needs nothing here. */
public final class HostPlans {
    private static final int RARE_SNAPSHOT_BYTES = 32_768;

    private static final List<Parameter> OF_NODES =
            List.of(Parameter.PROVISIONING, Parameter.LEARNERS, Parameter.FIRST_VERSION);

    private HostPlans() {}

    /** Why an action does not apply to groups; null if it does. */
    static @Nullable String exemption(Action action) {
        return switch (action) {
            case MemberAction.Transfer _, MemberAction.Readmit _ -> null;
            case MemberAction.HoldUpgrade _, MemberAction.ReleaseUpgrade _, LifeAction.RollBack _ ->
                "only nodes begin with an earlier release";
            case SiteAction.PromoteSite _ -> "hosts have no standby site";
            case SiteAction.RecoverByMistake _, SiteAction.RecoverTwin _ -> "only nodes are recovered by mistake";
            case SiteAction.RecoverAbsent _ -> "only a node is recovered twice without a start";
            case DemandAction.ServeReaders _ -> "the disk that hangs would be that of another group's leader";
            case MemberAction _ -> "the catalogue decides which hosts are the members of a group";
            default -> null;
        };
    }

    /** The part of a plan that applies to hosts. */
    public static Plan applicable(Plan plan) {
        Parameters parameters = plan.parameters();
        for (Parameter parameter : OF_NODES) {
            parameters = parameters.with(parameter, 0);
        }
        return plan.with(parameters)
                .with(plan.actions().stream()
                        .filter(timed -> exemption(timed.action()) == null)
                        .toList())
                .withNodes(parameters.get(Parameter.NODES));
    }

    /** The plan of a seed on hosts. One that has a standby site or a mistaken recovery on nodes has a recovery here. */
    public static Plan draw(long seed) {
        Plan plan = Generators.draw(seed);
        boolean needsNodes = plan.actions().stream()
                .anyMatch(timed -> timed.action() instanceof SiteAction && exemption(timed.action()) != null);
        return applicable(needsNodes ? Generators.drawWith("recovery", seed) : plan);
    }

    /** @throws IllegalArgumentException if a part of the plan does not apply to hosts */
    public static void check(Plan plan) {
        if (plan.parameters().get(Parameter.PROVISIONING) != 0) {
            throw new IllegalArgumentException(
                    "leave out provisioning: it edits and restores the directories of nodes");
        }
        for (Parameter parameter : List.of(Parameter.LEARNERS, Parameter.FIRST_VERSION)) {
            if (plan.parameters().get(parameter) != 0) {
                throw new IllegalArgumentException("leave out " + parameter.word() + ": it is only for nodes");
            }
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
