package io.balsa.internal.client.lane;

import io.balsa.api.Reason;
import io.balsa.internal.client.CallKinds;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.Request;
import io.balsa.internal.client.Request.Place;
import io.balsa.internal.client.Request.State;
import io.balsa.spi.WarmUpAwareLogger;

/**
 * Reads, which are independent of each other, and may be sent again at any time. Only a read that may have stalled a node is not passed from member
 * to member. Loop thread.
 */
public final class ReadLane extends Lane {
    /** This node answers it itself. */
    static final State LOCAL = new State("LOCAL", Place.OWN_NODE, false);

    private static final System.Logger LOG = new WarmUpAwareLogger("io.balsa.client");

    /** The kinds of calls that the node at the other end takes. */
    private int takenKinds = CallKinds.ALL;

    /** Whether a node has fallen silent, and none has applied or answered anything since. */
    private boolean isAfterSilence;

    /** How many reads were with a node that has fallen silent. */
    private int suspects;

    ReadLane(PendingCalls calls) {
        super(calls, CallKinds.QUERY);
    }

    /** Takes over a read of a node, which waits until that node has time for it. */
    public void addLocal(Request read) {
        insert(read, null);
    }

    /** The node answers this read itself. */
    public void onReadLocally(Request read) {
        read.require(read.state == State.TAKEN, LOCAL);
        move(read, LOCAL);
    }

    /** The leader answers a read that the node was to answer itself, linearizably. */
    public void forward(Request read) {
        retry(read, false);
    }

    @Override
    public void onEnded(Request read) {
        suspects -= read.isSuspect ? 1 : 0;
        super.onEnded(read);
    }

    void limitKinds(int kinds) {
        if (kinds != takenKinds) {
            takenKinds = kinds;
            goBackTo(first);
        }
    }

    @Override
    boolean waits(Request read) {
        return read.isUnsent() && (read.kind() & takenKinds) != 0 && !(read.isSuspect && holdsSuspects());
    }

    /** A slow command silences one leader after another too. A leader that has answered a probe is past it, so it does not count against a read. */
    private boolean holdsSuspects() {
        return suspects > 0 && isAfterSilence && takenKinds == CallKinds.ALL;
    }

    /** Only once sending has passed over the suspects, so that the probe follows the commands that are repeated. */
    boolean needsProbe() {
        return holdsSuspects() && (cursor == null || !cursor.isSuspect);
    }

    /** A node has applied or answered something. */
    void onAnswer() {
        if (isAfterSilence) {
            isAfterSilence = false;
            goBackTo(first);
        }
    }

    /** The node that was sent requests before that epoch has fallen silent, and one of its reads may be the cause. */
    void onSilence(long epoch) {
        isAfterSilence = true;
        int open = calls.openCount();
        forEachOwed(epoch, read -> {
            if (read.isSuspect) {
                calls.notAppended(read, Reason.NODES_STALLED);
            } else {
                read.isSuspect = true;
                suspects++;
            }
        });
        if (open != calls.openCount()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "two nodes in turn fell silent while they had the same queries, so these are not sent to a third,"
                            + " and end with NODES_STALLED. One of them may take longer than the election timeout"
                            + " (docs/develop/calls.md#slow-queries)");
        }
    }

    @Override
    boolean onNotAppended(Request read, Reason reason, long detail, boolean isSlowStart) {
        if (read.state != LOCAL) {
            return super.onNotAppended(read, reason, detail, isSlowStart);
        }
        if (reason == Reason.DEADLINE) {
            onExpired(read);
        } else {
            calls.notAppended(read, reason);
        }
        return false;
    }

    @Override
    boolean onUnknown(Request read, Reason reason) {
        if (read.state == LOCAL) {
            calls.unknown(read, reason);
            return false;
        }
        // BUSY: the link has no room for its result.
        return reason == Reason.BUSY ? onNotAppended(read, reason, 0, false) : super.onUnknown(read, reason);
    }

    @Override
    void onLost(Request read) {
        if (!read.isRunningLong) {
            retry(read, false);
            return;
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "a node was lost while it ran a query that took much time or memory, so that query is not sent"
                        + " to another, and ends with NODES_STALLED (docs/develop/calls.md#slow-queries)");
        calls.notAppended(read, Reason.NODES_STALLED);
    }

    @Override
    boolean repeatIfHarmless(Request read) {
        retry(read, false);
        return true;
    }
}
