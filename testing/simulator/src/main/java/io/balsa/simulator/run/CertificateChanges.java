package io.balsa.simulator.run;

import io.balsa.api.Identity;
import io.balsa.internal.security.CertificateName;
import io.balsa.simulator.Certificates;
import io.balsa.simulator.Node;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import java.util.List;

/**
 * The faults of plans with {@link Parameter#IDENTITIES}. Nodes switch to TLS one by one. Remote clients keep their sessions while they exchange
 * their certificates: for a renewed one, another role, another name, or that of a member, which may be removed.
 */
final class CertificateChanges {
    private static final int FROM_THE_START = 2;
    private static final int MOST_CHANGES = 6;

    private final Simulation simulation;
    private final Certificates certificates;
    private final Chance chance;

    private CertificateChanges(Simulation simulation, Chance chance) {
        this.simulation = simulation;
        this.certificates = simulation.certificates;
        this.chance = chance;
    }

    /** Schedules them within the time of faults. After all remote clients of the load were made. */
    static void schedule(Simulation simulation, Parameters parameters, Chance chance) {
        int kind = parameters.get(Parameter.IDENTITIES);
        if (kind != 0) {
            new CertificateChanges(simulation, chance)
                    .schedule(parameters.ns(Parameter.SAFETY_MS), kind == FROM_THE_START);
        }
    }

    private void schedule(long endNs, boolean isFromTheStart) {
        if (isFromTheStart) {
            certificates.require();
        } else {
            long requiredNs = chance.between(0, endNs);
            for (Node node : simulation.nodes()) {
                simulation.at(chance.between(0, requiredNs / 2), () -> certificates.prefer(node.id()));
            }
            simulation.at(requiredNs, certificates::require);
        }
        for (SimClient client : simulation.clients()) {
            if (client.isRemote()) {
                scheduleChanges(client, endNs);
            }
        }
    }

    /** The last certificate is one that may write, so that the checks of liveness hold. */
    private void scheduleChanges(SimClient client, long endNs) {
        long lastNs = chance.between(endNs / 2, endNs - 1);
        for (int left = chance.below(MOST_CHANGES + 1); left > 0; left--) {
            simulation.at(chance.between(0, lastNs - 1), () -> certificates.present(client, draw(client)));
        }
        simulation.at(lastNs, () -> certificates.present(client, certificates.usual(client.id())));
    }

    private CertificateName draw(SimClient client) {
        String name = certificates.usual(client.id()).identity().name();
        List<Node> nodes = simulation.nodes();
        return switch (chance.below(5)) {
            case 0 -> certificates.ofClient(new Identity(name, Identity.Role.READ));
            case 1 -> certificates.ofClient(new Identity(name, Identity.Role.OPERATE));
            case 2 -> certificates.ofClient(new Identity("not-" + name, Identity.Role.WRITE));
            case 3 ->
                certificates.ofMember(nodes.get(chance.below(nodes.size())).id());
            default -> certificates.usual(client.id());
        };
    }
}
