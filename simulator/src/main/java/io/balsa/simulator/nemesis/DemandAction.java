package io.balsa.simulator.nemesis;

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

    /** The node that leads now still leads so long from now, in the same term. Not drawn, as {@link ElectWithin}. */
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
