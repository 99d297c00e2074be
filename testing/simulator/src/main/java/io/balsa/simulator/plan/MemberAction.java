package io.balsa.simulator.plan;

import io.balsa.simulator.SimulationOptions;
import java.util.List;

/**
 * Who is a member, and who leads, is changed through the cluster. A node that joins is a new machine with an empty directory. Whoever asks
 * for a change tries again as long as the cluster refuses it for a reason that passes.
 */
public sealed interface MemberAction extends Action {
    /** A node joins. */
    record Add(int node) implements MemberAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.operator().change(List.of(node), List.of());
        }
    }

    /** A node joins that does not vote until it is promoted. */
    record AddLearner(int node) implements MemberAction {
        @Override
        public boolean perform(Stage stage) {
            stage.join(node);
            return stage.operator().change(change -> change.putLearner(SimulationOptions.member(node)));
        }
    }

    /** A learner is to vote. */
    record Promote(int node) implements MemberAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.operator().change(change -> change.promote(node));
        }
    }

    /** A voter becomes a learner. */
    record Demote(int node) implements MemberAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.operator().change(change -> change.demote(node));
        }
    }

    /** Those of these nodes that are members become the voters, and all other voters learners, in one change. */
    record Switch(List<Integer> voters) implements MemberAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.operator().switchTo(voters);
        }
    }

    /** A member leaves. */
    record Remove(int node) implements MemberAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.operator().change(List.of(), List.of(node));
        }
    }

    /** A member leaves, and another joins in its place. */
    record Replace(int node, int by) implements MemberAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.operator().change(List.of(by), List.of(node));
        }
    }

    /** Several join and leave at once; either may be {@code none}. */
    record Change(List<Integer> added, List<Integer> removed) implements MemberAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.operator().change(added, removed);
        }
    }

    /** As {@link Change}, for whoever knows the configuration of that index in the log, and does not look again. Asked for once. */
    record ChangeFrom(long index, List<Integer> added, List<Integer> removed) implements MemberAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.operator().changeFrom(index, added, removed);
        }
    }

    /** A member is moved to an address where nobody listens. Asked for once; unless that is refused, the member is moved back. */
    record Mistype(int node) implements MemberAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.operator().mistype(node);
        }
    }

    /** A member begins a new life, whether it lost its data or not. It counts as one that lost it, and stays away after healing. */
    record Readmit(int node) implements MemberAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.readmit(node);
        }
    }

    /** The cluster is not to raise its version. */
    record HoldUpgrade() implements MemberAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.operator().holdUpgrade(true);
        }
    }

    /** The cluster may raise its version. */
    record ReleaseUpgrade() implements MemberAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.operator().holdUpgrade(false);
        }
    }

    /** That member is to lead, or whoever is best when it is 0. */
    record Transfer(int successor) implements MemberAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.operator().transfer(successor);
        }
    }
}
