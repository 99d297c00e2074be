package io.balsa.simulator.run;

import io.balsa.simulator.Node;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.LoadAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.plan.Stage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Performs the bursts of a plan: many writes of one process at one moment, which the engine sends as batches. */
final class Bursts {
    /** A new timeout ends a batch. */
    private static final int COMMANDS_OF_A_TIMEOUT = 48;

    private final Simulation simulation;
    private final Judge judge;
    private final Parameters parameters;
    private final Chance chance;
    private final List<SimClient> clients = new ArrayList<>();
    private @Nullable SimClient remote;

    /** Before the {@link Stage} is made, which must know every remote client. */
    Bursts(Simulation simulation, Judge judge, Plan plan, Chance chance) {
        this.simulation = simulation;
        this.judge = judge;
        this.parameters = plan.parameters();
        this.chance = chance;
        if (plan.actions().stream()
                .anyMatch(timed -> timed.action() instanceof LoadAction.Burst burst && burst.from() < 0)) {
            // One of the steady load where there is one: a node takes only so many.
            remote = simulation.clients().stream()
                    .filter(SimClient::isRemote)
                    .findFirst()
                    .orElseGet(simulation::remoteClient);
            clients.add(remote);
        }
    }

    /** @return false when the process does not run */
    boolean perform(LoadAction.Burst burst, Stage stage) {
        SimClient client = burst.from() < 0 ? remote : clientAt(burst.from(), stage);
        if (client == null) {
            return false;
        }
        int longest = Math.clamp(burst.bytes(), 1, parameters.get(Parameter.COMMAND_BYTES));
        long timeoutMs = timeoutMs(burst);
        Load.drawStream(client, parameters, chance);
        for (int i = 0; i < burst.commands(); i++) {
            if (chance.below(COMMANDS_OF_A_TIMEOUT) == 0) {
                timeoutMs = timeoutMs(burst);
                Load.drawStream(client, parameters, chance);
            }
            int key = 1 + chance.below(parameters.get(Parameter.KEYS));
            Load.drawBeforeCall(client, parameters, chance);
            judge.begin(client, new Call.Wish(Call.Kind.WRITE, key, 1 + chance.below(longest), timeoutMs));
        }
        client.useStream(false);
        return true;
    }

    private @Nullable SimClient clientAt(int id, Stage stage) {
        Node node = id == 0 ? stage.leading() : simulation.has(id) ? simulation.node(id) : null;
        if (node == null || !node.isUp()) {
            return null;
        }
        SimClient client = clients.stream()
                .filter(known -> known.nodeId() == node.id())
                .findFirst()
                .orElse(null);
        if (client == null) {
            client = simulation.client(node.id());
            clients.add(client);
        }
        return client;
    }

    /** Never beyond the configured one, which bounds the wait for outcomes at the end of a run. */
    private long timeoutMs(LoadAction.Burst burst) {
        int most = Math.min(burst.timeoutMs(), parameters.get(Parameter.SUBMIT_MS));
        return most == 0 ? 0 : chance.between(1, most);
    }

    /** Those that have made bursts, or may. */
    List<SimClient> clients() {
        return clients;
    }
}
