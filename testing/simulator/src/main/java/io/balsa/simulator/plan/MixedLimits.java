package io.balsa.simulator.plan;

import io.balsa.simulator.Node;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.machine.Chance;

/** Limits of commands that differ between the members, and change at restarts (Rule 88). */
final class MixedLimits {
    private MixedLimits() {}

    /** Half of the starts have the full limit, so that long commands get into the log. */
    static NodeOptions atStartOf(Node node, Parameters plan, NodeOptions options) {
        int most = plan.get(Parameter.MIXED_LIMITS);
        if (most == 0) {
            return options;
        }
        Chance chance =
                new Chance(Chance.mix(node.virtualTimeNs() + plan.get(Parameter.COMMAND_BYTES))).branch(node.id());
        int limit = halved(plan, chance.below(2) * (1 + chance.below(most)));
        return options.limits(
                options.limits().toBuilder().maxCommandLength(limit).build());
    }

    private static int halved(Parameters plan, int times) {
        int full = plan.get(Parameter.COMMAND_BYTES);
        return Math.min(full, Math.max(Parameter.COMMAND_BYTES.least(), full >> times));
    }
}
