package io.balsa.simulator.run;

import io.balsa.api.Freshness;
import io.balsa.api.Outcome;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.HistoryRecords;
import io.balsa.simulator.check.OperatorRecord;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.plan.ClockAction;
import io.balsa.simulator.plan.Demand;
import io.balsa.simulator.plan.LivenessException;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import java.time.Duration;
import java.util.List;

/** The faults and calls of plans with {@link Parameter#CLIENT_RESTARTS}: restarts of remote clients, lookups by id, and stale reads. */
final class ClientChurn {
    /** In election timeouts. */
    private static final int SESSION_TIMEOUTS = 4;

    private static final int STEPS_OF_ONE_RESTART = 12;

    private final Simulation simulation;
    private final HistoryRecords histories;
    private final Chance chance;
    private final List<SimClient> clients;
    private final List<SimClient> remote;
    private final long electionMs;
    private final boolean areClocksRight;
    private boolean isOn;

    /** After the clients of the load were made. */
    ClientChurn(OperatorRecord record, Plan plan, Chance chance) {
        this.simulation = record.simulation();
        this.histories = record.histories();
        this.chance = chance;
        clients = simulation.clients();
        remote = clients.stream().filter(SimClient::isRemote).toList();
        electionMs = plan.parameters().get(Parameter.ELECTION_MS);
        areClocksRight = plan.actions().stream().noneMatch(timed -> timed.action() instanceof ClockAction);
        isOn = plan.parameters().get(Parameter.CLIENT_RESTARTS) != 0;
        if (isOn) {
            boolean lasts = plan.parameters().get(Parameter.SESSION_MS) == 0
                    && plan.parameters().get(Parameter.MAX_SESSIONS) == 0;
            simulation.restarts.begin(SESSION_TIMEOUTS * electionMs, lasts);
            stepLater();
            simulation.observe(new NodeObserver() {
                @Override
                public void onRestore(Node node, long index) {
                    readAfterInstall(node);
                }
            });
        }
    }

    /** A drawn time would rarely hit the turn after an install. */
    private void readAfterInstall(Node node) {
        clients.stream()
                .filter(client -> isOn && node.isUp() && !client.isRemote() && client.nodeId() == node.id())
                .findFirst()
                .ifPresent(client -> client.query(Registers.read(1), Freshness.since(1)));
    }

    private void stepLater() {
        simulation.in(Duration.ofMillis(chance.between(1, electionMs)), () -> {
            if (isOn) {
                step();
                stepLater();
            }
        });
    }

    private void step() {
        readStale(clients.get(chance.below(clients.size())));
        if (remote.isEmpty()) {
            return;
        }
        SimClient client = remote.get(chance.below(remote.size()));
        int draw = chance.below(STEPS_OF_ONE_RESTART);
        if (draw < 2) {
            simulation.restarts.restart(client, chance);
        } else if (draw < 5) {
            simulation.restarts.lookUp(client, chance);
        }
    }

    private void readStale(SimClient client) {
        long index = 0;
        for (Operation operation : clients.get(chance.below(clients.size())).operations()) {
            index = operation.outcome() instanceof Outcome.Applied applied ? applied.index() : index;
        }
        boolean hasAge = areClocksRight && chance.below(2) == 0;
        long ageNs =
                hasAge ? Duration.ofMillis(chance.between(1, 2 * electionMs)).toNanos() : 0;
        client.query(Registers.read(1), new Freshness(hasAge && chance.below(2) == 0 ? 0 : index, ageNs));
    }

    /** When the faults end. */
    void end() {
        if (isOn) {
            isOn = false;
            simulation.restarts.end(remote, chance);
        }
    }

    /** Once the cluster is healthy. */
    void awaitEndOfSessions() {
        if (!simulation.restarts.keptSessions().isEmpty()) {
            Demand.EVERY_SESSION_ENDS.in(simulation).judgeUnless(!areClocksRight);
        }
        long untilNs = simulation.nowNs()
                + Duration.ofMillis(Liveness.LEADER_WITHIN * electionMs).toNanos();
        while (simulation.restarts.keptSessions().stream()
                .anyMatch(kept -> histories.followed().isOpen(kept.id(), kept.check()))) {
            if (simulation.nowNs() > untilNs || !simulation.step()) {
                throw new LivenessException(
                        Demand.EVERY_SESSION_ENDS, "the session of a crashed client stays open; " + simulation.where());
            }
        }
    }
}
