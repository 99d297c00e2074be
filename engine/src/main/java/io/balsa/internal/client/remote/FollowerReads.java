package io.balsa.internal.client.remote;

import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.Request;
import io.balsa.internal.client.session.ClientSession;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a client that reads from followers needs the leader: while it has other calls than reads and a moment longer,
 * and after a follower refused a read. Loop thread.
 */
final class FollowerReads {
    /** A new link takes many round trips, so a client that writes now and then stays with the leader. */
    private static final long LINGER_NS = TimeUnit.SECONDS.toNanos(1);

    /** After a follower refused a read. Its disk is full or it is fenced, which lasts, and each try delays the reads of that moment. */
    private static final long AVOID_NS = TimeUnit.SECONDS.toNanos(5);

    private final PendingCalls calls;
    private final ClientSession session;
    private boolean needsLeader;
    private long neededUntilNs;

    FollowerReads(PendingCalls calls, ClientSession session) {
        this.calls = calls;
        this.session = session;
    }

    /** A call was taken that only the leader serves. */
    void onLeaderCall(long nowNs) {
        needLeaderUntil(nowNs + LINGER_NS);
    }

    /** A follower refused a read that the leader can answer. */
    void onRefused(long nowNs) {
        needLeaderUntil(nowNs + AVOID_NS);
    }

    private void needLeaderUntil(long untilNs) {
        if (!needsLeader || untilNs - neededUntilNs > 0) {
            neededUntilNs = untilNs;
        }
        needsLeader = true;
    }

    boolean needsLeader(long nowNs) {
        if (session.isKeptAlive() || session.own.hasWork() || session.isCloseDue()) {
            onLeaderCall(nowNs);
        } else if (needsLeader && nowNs - neededUntilNs >= 0) {
            needsLeader = hasLeaderCall();
            neededUntilNs = nowNs + LINGER_NS;
        }
        return needsLeader;
    }

    private boolean hasLeaderCall() {
        for (Request request = calls.first(); request != null; request = request.next) {
            if (!request.isRead()) {
                return true;
            }
        }
        return false;
    }
}
