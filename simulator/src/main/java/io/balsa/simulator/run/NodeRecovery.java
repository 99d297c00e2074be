package io.balsa.simulator.run;

import io.balsa.api.Membership;
import io.balsa.internal.membership.SurvivingLog;
import io.balsa.internal.membership.Survivor;
import io.balsa.internal.membership.Survivors;
import io.balsa.simulator.Node;
import io.balsa.simulator.Provisioning;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.nemesis.Plan;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Plays {@link LostMajority} on nodes. */
final class NodeRecovery implements LostMajority.Tool {
    private final String cluster;
    private final Membership file;
    private @Nullable Survivors tokens;

    private NodeRecovery(Simulation simulation) {
        cluster = simulation.options().cluster();
        file = simulation.options().members();
    }

    /** @return the trace hash */
    static long play(Plan plan, Consumer<Simulation> onBegin) {
        try (Simulation simulation =
                new Simulation(plan.seed(), LostMajority.parameters(plan).options())) {
            onBegin.accept(simulation);
            new LostMajority(plan, simulation, List.of(simulation), new NodeRecovery(simulation)).play();
            return simulation.traceHash();
        }
    }

    @Override
    public void prepare(List<Node> survivors) {
        List<SurvivingLog> logs = survivors.stream()
                .map(node -> Provisioning.recoveryOf(node).readNode(file))
                .toList();
        tokens = new Survivors(logs.stream()
                .map(log -> Survivor.parse(log.survivor().word(cluster), cluster))
                .toList());
        logs.forEach(tokens::check);
    }

    @Override
    public void recover(Node survivor) throws IOException {
        Provisioning.recoveryOf(survivor).recoverNode(Objects.requireNonNull(tokens), file);
    }
}
