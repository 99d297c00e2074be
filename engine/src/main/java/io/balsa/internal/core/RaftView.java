package io.balsa.internal.core;

import io.balsa.api.Membership;
import io.balsa.api.RoleName;
import io.balsa.internal.membership.Quorum;
import io.balsa.internal.wire.Envelope;

/**
 * What can be read of a Raft core between its turns. Nothing here feeds it an event or changes its members.
 *
 * @hidden Internal, not part of the API.
 */
public interface RaftView {
    RoleName role();

    long term();

    int leaderId();

    boolean takesCommands();

    long commitIndex();

    long readIndex();

    long confirmedRound();

    long lastIndex();

    long termAt(long index);

    Membership membership();

    /** The newest configuration that this node knows of, which may be ahead of its log. */
    Membership latestMembership();

    Configuration members();

    ApplyState readiness();

    /** Why this member could not be part of a majority. */
    Obstacle obstacle();

    Envelope envelope();

    /** How far the member has applied the log (Rule 75). */
    interface ApplyState {
        boolean isReady();

        boolean hasBeenReady();

        boolean isBehind();

        boolean isHalted();
    }

    /** Who is a member. */
    interface Configuration {
        long configurationIndex();

        boolean hasNewcomers();

        int generationOf(int id);

        /** Whether this node leads, and is about to hand over to a better member. */
        boolean isHandoverDue();

        boolean isShutOut(int id);

        boolean isRecovered();

        Quorum quorum();
    }
}
