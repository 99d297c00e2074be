package io.balsa.internal.repair;

import io.balsa.internal.peer.TransferWindows;
import io.balsa.internal.peer.TransferWindows.Window;
import io.balsa.internal.repair.RepairMessages.Reply;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Holds the replies that one member sends ahead of a repair, which uses them one at a time, and sizes the window for them. */
final class ReadAhead {
    private final int member;
    private final int pieceBytes;
    private final Window window;
    private final long openedAtNs;
    /** By their first index. */
    private final TreeMap<Long, Reply> replies = new TreeMap<>();

    private long term;
    /** The first index of the last request. */
    private long index;

    private long heldBytes;
    private long reservedBytes;
    /** Of the reservation, what is held or may still arrive. */
    private long promisedBytes;

    private boolean isTimed;

    ReadAhead(TransferWindows windows, int member, int pieceBytes, long nowNs) {
        this.member = member;
        this.pieceBytes = pieceBytes;
        window = windows.open(member, nowNs);
        openedAtNs = nowNs;
    }

    int member() {
        return member;
    }

    /** The repair needs the entries from that index on. @return the bytes to ask for */
    int advanceTo(long nextIndex, long nextTerm, long nowNs) {
        if (nextTerm != term || nextIndex < index) {
            replies.clear();
            heldBytes = 0;
        }
        term = nextTerm;
        index = nextIndex;
        while (!replies.isEmpty() && replies.firstKey() < index) {
            heldBytes -= replies.pollFirstEntry().getValue().frames().capacity();
        }
        long wanted = window.aheadBytes(nowNs);
        reservedBytes = window.reserve(promisedBytes, wanted, 1);
        promisedBytes = reservedBytes;
        return pieceBytes + (int) Math.min(wanted, reservedBytes);
    }

    /** Keeps a reply that follows the one that the repair waits for, if there is room. @return false for any other reply */
    boolean offer(int sender, Reply reply) {
        int length = reply.frames().capacity();
        if (sender != member || reply.term() != term || reply.index() <= index || length == 0) {
            return false;
        }
        if (heldBytes + length <= reservedBytes + pieceBytes && !replies.containsKey(reply.index())) {
            byte[] frames = new byte[length];
            reply.frames().getBytes(0, frames);
            replies.put(
                    reply.index(), new Reply(reply.index(), term, reply.inventory(), null, new UnsafeBuffer(frames)));
            heldBytes += length;
        }
        return true;
    }

    /** The answer to the last request, if it came ahead. */
    @Nullable
    Reply take() {
        Reply reply = replies.remove(index);
        heldBytes -= reply == null ? 0 : reply.frames().capacity();
        return reply;
    }

    /** The last request was answered with so many bytes. Only the first measures the round trip, because later answers may have left earlier. */
    void onAnswered(int bytes, long nowNs) {
        if (!isTimed) {
            isTimed = true;
            window.onRoundTrip(nowNs - openedAtNs);
        }
        window.onPiece(bytes, nowNs);
        promisedBytes = Math.max(0, promisedBytes - bytes);
    }

    void renew(long nowNs) {
        window.renew(nowNs);
    }

    void close() {
        window.close();
    }
}
