package io.balsa.simulator.plan;

import io.balsa.simulator.Node;
import java.time.Duration;

/** What must come about although something is wrong. */
public sealed interface DemandAction extends Action {
    /** So long from now somebody leads and has committed in its term. Not drawn: who writes a plan knows what it leaves possible. */
    record ElectWithin(long ms) implements DemandAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.electWithin(ms);
        }

        @Override
        public boolean repairs() {
            return true;
        }
    }

    /** For so long, no follower gives up a leader that still leads. Nodes may restart and hand over meanwhile, but nothing else may be wrong. */
    record KeepFollowers(long ms) implements DemandAction {
        @Override
        public boolean perform(Stage stage) {
            FollowersStay.watch(stage.simulation(), Duration.ofMillis(ms));
            return true;
        }

        @Override
        public boolean repairs() {
            return true;
        }
    }

    /** For so long, the {@link ServedReaders} get their events, although the disk of a follower begins to hang. Nothing else may be wrong. */
    record ServeReaders(long hangsAfterMs, long ms) implements DemandAction {
        @Override
        public boolean perform(Stage stage) {
            return ServedReaders.watch(stage.simulation(), stage.slowest(), stage.leader(), hangsAfterMs, ms);
        }
    }

    /** The node that leads now still leads so long from now, in the same term. */
    record KeepLeader(long ms) implements DemandAction {
        @Override
        public boolean perform(Stage stage) {
            Node leader = stage.leader();
            if (leader == null) {
                return false;
            }
            long term = leader.term();
            stage.simulation().in(Duration.ofMillis(ms), () -> {
                Demand.A_LEADER_STAYS.in(stage.simulation()).judge();
                if (!leader.isLeader() || leader.term() != term) {
                    throw new LivenessException(
                            Demand.A_LEADER_STAYS,
                            leader + " led in term " + term + ", but not for " + ms + " ms; "
                                    + stage.simulation().where());
                }
            });
            return true;
        }

        @Override
        public boolean repairs() {
            return true;
        }
    }

    /**
     * The faults of links, clocks and disks end, but disks stay slow or full, and nodes stay down or slow. Under a steady load, commands must then be
     * acknowledged for so long, while leaders are killed, closed and asked to hand over. A fault of another kind ends the demand.
     *
     * @param from 0 for clients in the nodes, -1 for a remote one
     * @param everyMs between two commands
     */
    record KeepServing(int from, long everyMs, long ms) implements DemandAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.clients.test(this);
        }

        @Override
        public boolean repairs() {
            return true;
        }
    }

    /**
     * As {@link KeepServing} with a remote client, and the changes of leader must stay within what the present conditions allow. Any other action ends
     * that demand.
     *
     * @param spare further changes, for the penalties that earlier faults may have left
     */
    record KeepConditions(long everyMs, long ms, int spare) implements DemandAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.clients.test(this);
        }

        @Override
        public boolean repairs() {
            return true;
        }
    }

    /**
     * The load that is offered from now on exceeds the capacity for {@code overloadMs}, and is then below it. The cluster must serve at its capacity, serve
     * a bystander, and recover. The verdict comes one timeout of a call after {@code ms}.
     *
     * @param perSecond the capacity that the plan leaves
     * @param roundMs what distances and slow syncs add to a call
     */
    record KeepCapacity(int perSecond, long roundMs, long overloadMs, long ms) implements DemandAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.clients.test(this);
        }

        @Override
        public boolean repairs() {
            return true;
        }
    }

    /**
     * For so long, the bystander and the callers of team 0 are light, and must be served whatever else loads the cluster. The verdict comes one timeout of a
     * call later.
     *
     * @param roundMs what distances and slow syncs add to a call
     * @param percent of that time, the state machine must at least spend on the {@link Work} of calls that are answered
     */
    record ServeLightCallers(long roundMs, int percent, long ms) implements DemandAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.clients.test(this);
        }

        @Override
        public boolean repairs() {
            return true;
        }
    }

    /** Each call that is offered for so long, and each of a bystander, must be applied. The verdict comes one timeout of a call later. */
    record AnswerAll(long ms) implements DemandAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.clients.test(this);
        }

        @Override
        public boolean repairs() {
            return true;
        }
    }

    /**
     * All that is wrong ends. What is done after this, which must leave a majority whole that sees each other, stays until a leader
     * has committed and stands.
     */
    record Stand() implements DemandAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.stand();
        }

        @Override
        public boolean repairs() {
            return true;
        }
    }
}
