package io.balsa.simulator.operator;

import io.balsa.api.Membership;
import io.balsa.internal.membership.SurvivingLog;
import io.balsa.internal.membership.Survivor;
import io.balsa.internal.membership.Survivors;
import io.balsa.simulator.Node;
import io.balsa.simulator.Provisioning;
import io.balsa.simulator.SimulationOptions;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** {@code balsa recover} on nodes. */
public final class NodeRecovery implements Recovery.Tool {
    private final String cluster;
    private @Nullable Survivors tokens;
    private @Nullable Membership file;
    private boolean isPromotion;

    public NodeRecovery(String cluster) {
        this.cluster = cluster;
    }

    @Override
    public void prepare(List<Node> survivors, boolean promotes) {
        Membership members = Membership.of(survivors.stream()
                .map(Node::id)
                .sorted()
                .map(SimulationOptions::member)
                .toList());
        List<SurvivingLog> logs = survivors.stream()
                .map(node -> Provisioning.recoveryOf(node).readNode(members))
                .toList();
        file = members;
        isPromotion = promotes;
        tokens = new Survivors(logs.stream()
                .map(log -> Survivor.parse(log.survivor().word(cluster), cluster))
                .toList());
        logs.forEach(tokens::check);
    }

    @Override
    public void recover(Node survivor) throws IOException {
        if (isPromotion) {
            Provisioning.recoveryOf(survivor).promote(Objects.requireNonNull(tokens), Objects.requireNonNull(file));
        } else {
            Provisioning.recoveryOf(survivor).recoverNode(Objects.requireNonNull(tokens), Objects.requireNonNull(file));
        }
    }
}
