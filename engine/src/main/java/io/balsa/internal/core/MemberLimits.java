package io.balsa.internal.core;

import io.balsa.internal.wire.ReportedLimits;
import org.agrona.collections.Int2IntHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The longest command that a leader accepts: the lowest limit that a member has reported in this term (Rule 88). Votes carry the limit too, so
 * a new leader knows those of a majority. A member that is down since before the election does not count.
 */
final class MemberLimits {
    private int own = ReportedLimits.NONE;
    private long term;

    /** By member. Null while none has reported less than this node's limit, because a host has many groups. */
    private @Nullable Int2IntHashMap reported;

    private int loggedLimit;

    void own(int maxCommandLength) {
        own = maxCommandLength;
    }

    void onReported(int member, long currentTerm, int limit) {
        if (term != currentTerm) {
            term = currentTerm;
            reported = null;
            loggedLimit = 0;
        }
        if (reported == null && limit < own) {
            reported = new Int2IntHashMap(0);
        }
        if (reported != null) {
            reported.put(member, limit);
        }
    }

    int lowest(Progress[] peers, long currentTerm) {
        int lowest = own;
        if (reported != null && term == currentTerm) {
            for (Progress peer : peers) {
                lowest = Math.min(lowest, limitOf(peer));
            }
        }
        return lowest;
    }

    /** Logs the first refusal for each limit. */
    boolean admits(int length, Progress[] peers, long currentTerm, RaftObserver observer) {
        int lowest = lowest(peers, currentTerm);
        if (length > lowest && lowest < own && lowest != loggedLimit) {
            loggedLimit = lowest;
            for (Progress peer : peers) {
                if (limitOf(peer) == lowest) {
                    observer.onWarning("refuses a command of " + length + " bytes, because node " + peer.id
                            + " has balsa.limits.max-command-length = " + lowest + "; raise it on all members");
                }
            }
        }
        return length <= lowest;
    }

    private int limitOf(Progress peer) {
        return reported == null ? own : reported.getOrDefault(peer.id, own);
    }
}
