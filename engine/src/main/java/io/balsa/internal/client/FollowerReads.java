package io.balsa.internal.client;

import java.util.concurrent.TimeUnit;

/** Decides whether a client that reads from followers needs the leader: while it has other calls than reads, and a moment longer. Loop thread. */
final class FollowerReads {
    /** A new link takes many round trips, so a client that writes now and then stays with the leader. */
    private static final long LINGER_NS = TimeUnit.SECONDS.toNanos(1);

    private final PendingCalls calls;
    private final OwnSession session;
    private boolean needsLeader;
    private long neededAtNs;

    FollowerReads(PendingCalls calls, OwnSession session) {
        this.calls = calls;
        this.session = session;
    }

    /** A call was taken that only the leader serves. */
    void onLeaderCall(long nowNs) {
        needsLeader = true;
        neededAtNs = nowNs;
    }

    boolean needsLeader(long nowNs) {
        if (session.isKeptAlive() || session.hasWork() || session.isCloseDue()) {
            onLeaderCall(nowNs);
        } else if (needsLeader && nowNs - neededAtNs >= LINGER_NS) {
            needsLeader = hasLeaderCall();
            neededAtNs = nowNs;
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
