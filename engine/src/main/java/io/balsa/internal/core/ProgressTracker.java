package io.balsa.internal.core;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.PeerState;
import io.balsa.config.RaftConfig;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@link Progress} of every member but the leader itself, ordered by id. */
final class ProgressTracker {
    /** Election timeouts after which every follower's failure detector has noticed that a member is gone. */
    private static final int DETECTION_TIMEOUTS = 6;

    private final int self;
    private final RaftConfig config;
    /** Everybody who ever was a member: a read of the journal for one of them may still be under way when it comes back. */
    private final List<Progress> known = new ArrayList<>(0);

    private Progress[] members = new Progress[0];

    ProgressTracker(int self, RaftConfig config) {
        this.self = self;
        this.config = config;
    }

    /** A leadership begins. */
    void reset(Membership membership, long lastIndex, long nowNs) {
        members = new Progress[0];
        // No lambdas on the way to a leadership: the JVM takes a millisecond to link each, while clients wait.
        for (Progress peer : known) {
            peer.beginLeadership();
        }
        follow(membership, lastIndex, nowNs);
    }

    /** These members have led since the last call, so they can win an election. @param leaders a bit for each id */
    void onLed(long leaders) {
        for (Progress peer : known) {
            if ((leaders & (1L << peer.id)) != 0) {
                peer.failedTakeovers.clear();
            }
        }
    }

    /** Whether a member answers this leader, or has long stopped doing so while a follower still hears it (Rule 76). */
    boolean isAlive(Progress peer, long nowNs) {
        boolean isHeardOf = false;
        for (Progress witness : members) {
            isHeardOf |= answers(witness, nowNs) && witness.hears(peer.id);
        }
        boolean isLongSilent = nowNs - peer.heardAtNs() > DETECTION_TIMEOUTS * config.electionTimeoutNs();
        return answers(peer, nowNs) || (isLongSilent && isHeardOf);
    }

    /** How long the fastest majority of the members that answer needs for a sync; 0 if there is none. */
    long majoritySyncNs(RaftState state) {
        long negatedNs = state.quorum().reached(id -> {
            Progress peer = find(id);
            return peer == null
                    ? -state.syncs.observedNs()
                    : answers(peer, state.nowNs()) ? -peer.syncNs : Long.MIN_VALUE;
        });
        return negatedNs == Long.MIN_VALUE ? 0 : -negatedNs;
    }

    boolean answers(Progress peer, long nowNs) {
        return peer.hasReplied && nowNs - peer.heardAtNs() <= config.electionTimeoutNs();
    }

    /** Other members take part from now on. Who stays keeps what is known of it. */
    void follow(Membership membership, long lastIndex, long nowNs) {
        List<Progress> next = new ArrayList<>();
        for (Member member : membership.all()) {
            if (member.id() != self) {
                Progress present = find(member.id());
                if (present == null) {
                    present = recall(member.id());
                    present.reset(lastIndex, nowNs);
                }
                present.priority = isVoter(membership, member.id()) ? member.priority() : -1;
                next.add(present);
            }
        }
        members = next.toArray(new Progress[0]);
    }

    private static boolean isVoter(Membership membership, int id) {
        for (Member voter : membership.voters()) {
            if (voter.id() == id) {
                return true;
            }
        }
        return false;
    }

    private Progress recall(int id) {
        Progress before = findEver(id);
        if (before != null) {
            return before;
        }
        Progress made = new Progress(id, config);
        known.add(made);
        return made;
    }

    /** Whoever was a member while this node led, and may be one no more; null for others. */
    @Nullable
    Progress findEver(int id) {
        for (Progress before : known) {
            if (before.id == id) {
                return before;
            }
        }
        return null;
    }

    /** Lowest index that a member has acknowledged, of those that take entries and were heard since that time. */
    long slowestMatch(long heardSinceNs) {
        long slowest = Long.MAX_VALUE;
        for (Progress member : members) {
            if (member.state() == PeerState.REPLICATE && !member.isPaused && member.heardAtNs() - heardSinceNs >= 0) {
                slowest = Math.min(slowest, member.matchIndex());
            }
        }
        return slowest;
    }

    /** Gives up the memory of those that have all entries up to {@code lastIndex}, or that this node does not lead. */
    void releaseBuffers(boolean isLeader, long lastIndex) {
        for (int i = 0; i < known.size(); i++) {
            Progress peer = known.get(i);
            peer.releaseBuffers(isLeader && peer == find(peer.id) && peer.matchIndex() < lastIndex);
        }
    }

    /** The array itself, not a copy: iteration allocates nothing. */
    Progress[] all() {
        return members;
    }

    /** Null for the leader itself and for strangers. */
    @Nullable
    Progress find(int id) {
        for (Progress member : members) {
            if (member.id == id) {
                return member;
            }
        }
        return null;
    }
}
