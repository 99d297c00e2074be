package io.balsa.internal.host.server;

import io.balsa.api.StateMachine;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.spi.Journal;
import org.agrona.DirectBuffer;

/** Lets the simulator follow each replica of a host as it follows a node. Shard thread. */
public interface ReplicaObserver {
    ReplicaObserver NONE = new ReplicaObserver() {};

    /** Returns the journal that a new replica uses. */
    default Journal observe(GroupSpec group, Journal journal) {
        return journal;
    }

    /** Returns the state machine that the catalogue's replica uses. */
    default StateMachine observe(Catalogue catalogue) {
        return catalogue;
    }

    /** A step is a turn, the acknowledgement of a sync, or a part of the replica's start or end. */
    default void beforeStep(Replica replica) {}

    /** Within a step: the replica has its loop, which has not been turned yet. */
    default void onStarted(Replica replica, NodeLoop loop) {}

    /** Within a step: the replica takes a member's frame from its inbox. */
    default void onTaken(DirectBuffer frame, int offset, int length) {}

    default void afterStep(Replica replica) {}

    /** Whether the last turn has used up the time of the round. A simulated clock stands still during a round. */
    default boolean isRoundOver() {
        return false;
    }
}
