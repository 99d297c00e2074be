package io.balsa.internal.snapshot;

import io.balsa.codec.SnapshotChunkDecoder;
import io.balsa.internal.peer.TransferWindows.Window;
import io.balsa.spi.Backoff;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a snapshot between the request and the disk. Decides what to ask for and when, and holds what has arrived.
 *
 * <p>Each complete piece is followed by one request, which names the start of the next piece and the length of the window.
 * Chunks count only in order. After a loss, the rest of the present piece is asked for again, which makes the source go back. Loop thread.
 */
final class IncomingPieces {
    /** What a source reads at once, and holds for a member. */
    static final int PIECE_BYTES = 256 * 1024;

    /** The wait for a chunk grows to so many times its first length. */
    private static final int MAX_WAIT_FACTOR = 16;

    /** The transport needs up to three round trips to repair a loss itself. */
    private static final int WAIT_ROUND_TRIPS = 4;

    private static final long NONE = -1;

    private final List<byte[]> whole = new ArrayList<>();
    private final ArrayDeque<byte[]> spare = new ArrayDeque<>();
    private final Requests requests;
    private final long length;
    private final long retryNs;
    private Window window;
    private byte @Nullable [] piece;

    // Positions in the snapshot, in ascending order.
    private long written;
    private long pieceStart;
    private long received;
    /** Memory is reserved up to here. */
    private long limit;

    private long everAskedTo;

    /** The position in the last request. */
    private long askedFrom = NONE;

    private int largestWindow;
    private boolean hasAskedAgain;
    /** Of the last request, or of the last chunk since. */
    private long askedAtNs;
    /** Follows how long chunks take: a request that is repeated too early has bytes sent twice, over a link that is slow already. */
    private long waitNs;

    private long longestWaitNs;
    /** The byte whose arrival measures the round trip. */
    private long timedPosition = NONE;

    private long timedAtNs;

    interface Requests {
        /** @return false if the link has no room */
        boolean send(long position, int count);
    }

    /** @param retryNs after which bytes that did not come are asked for again, at the earliest */
    IncomingPieces(long position, long length, Window window, Requests requests, long retryNs) {
        this.length = length;
        this.window = window;
        this.requests = requests;
        this.retryNs = retryNs;
        waitNs = retryNs;
        written = position;
        pieceStart = position;
        received = position;
        limit = position;
        everAskedTo = position;
    }

    /** Another member sends the rest. */
    void continueWith(Window other) {
        window.close();
        window = other;
        limit = Math.min(limit, pieceEnd());
        everAskedTo = received;
        timedPosition = NONE;
        spare.clear();
    }

    /** The end of the bytes that have arrived without a gap. */
    long received() {
        return received;
    }

    /** The most that was in flight beyond one piece. */
    int mostBytesAhead() {
        return Math.max(0, largestWindow - PIECE_BYTES);
    }

    private long pieceEnd() {
        return Math.min(length, pieceStart + PIECE_BYTES);
    }

    void onChunk(SnapshotChunkDecoder chunk, long nowNs) {
        // A duplicate counts too: what was asked for waits behind it.
        longestWaitNs = Math.max(longestWaitNs, nowNs - askedAtNs);
        askedAtNs = nowNs;
        long position = chunk.position();
        long end = position + chunk.bytesLength();
        if (position < 0 || position > received || end <= received || end > limit) {
            return;
        }
        if (timedPosition != NONE && end > timedPosition) {
            timedPosition = NONE;
            window.onRoundTrip(nowNs - timedAtNs);
        }
        int offset = chunk.limit() + SnapshotChunkDecoder.bytesHeaderLength();
        while (received < end) {
            byte[] bytes = piece != null ? piece : spare.isEmpty() ? new byte[PIECE_BYTES] : spare.remove();
            piece = bytes;
            int count = (int) (Math.min(end, pieceEnd()) - received);
            chunk.buffer().getBytes(offset + (int) (received - position), bytes, (int) (received - pieceStart), count);
            received += count;
            if (received == pieceEnd()) {
                onPiece(bytes, nowNs);
            }
        }
    }

    private void onPiece(byte[] bytes, long nowNs) {
        window.onPiece((int) (received - pieceStart), nowNs);
        whole.add(bytes);
        piece = null;
        pieceStart = received;
        if (!hasAskedAgain) {
            long wantedNs = Math.max(2 * longestWaitNs, WAIT_ROUND_TRIPS * window.roundTripNs());
            waitNs = Math.clamp(wantedNs, retryNs, MAX_WAIT_FACTOR * retryNs);
        }
    }

    boolean hasWholePieces() {
        return !whole.isEmpty();
    }

    /** The pieces to write next. All are full, except the last of the snapshot. */
    List<byte[]> takeWholePieces() {
        List<byte[]> taken = List.copyOf(whole);
        whole.clear();
        return taken;
    }

    void onWritten(List<byte[]> pieces) {
        written = Math.min(length, written + (long) pieces.size() * PIECE_BYTES);
        spare.addAll(pieces);
    }

    /** Asks, and asks again. Once a turn. */
    void poll(long nowNs) {
        window.renew(nowNs);
        if (received == length) {
            return;
        }
        if (askedFrom < pieceStart) {
            advance(nowNs);
        } else if (nowNs - askedAtNs >= waitNs && ask(received, pieceEnd(), nowNs)) {
            if (hasAskedAgain) {
                // Other transfers can use the memory while this source is silent.
                limit = pieceEnd();
                reserveUpTo(limit);
            }
            waitNs = Backoff.after(waitNs, retryNs, MAX_WAIT_FACTOR * retryNs);
            hasAskedAgain = true;
        }
    }

    /** Waits for the disk if there is no memory for the next piece. */
    private void advance(long nowNs) {
        long wanted = Math.min(length, pieceEnd() + window.aheadBytes(nowNs));
        long end = Math.min(wanted, reserveUpTo(wanted));
        if (end >= pieceEnd() && ask(pieceStart, end, nowNs)) {
            hasAskedAgain = false;
        }
    }

    /** @return the position up to which there is memory */
    private long reserveUpTo(long position) {
        long reserved = window.reserve(bytesBeyondOnePiece(limit), bytesBeyondOnePiece(position), PIECE_BYTES);
        long filled = Math.ceilDiv(received - written, PIECE_BYTES);
        while (!spare.isEmpty() && filled + spare.size() > 1 + reserved / PIECE_BYTES) {
            spare.remove();
        }
        return written + PIECE_BYTES + reserved;
    }

    private long bytesBeyondOnePiece(long end) {
        return Math.max(0, Math.ceilDiv(end - written, PIECE_BYTES) - 1) * PIECE_BYTES;
    }

    private boolean ask(long from, long end, long nowNs) {
        if (!requests.send(from, (int) (end - from))) {
            return false;
        }
        if (timedPosition == NONE && end > everAskedTo) {
            timedPosition = everAskedTo;
            timedAtNs = nowNs;
        }
        everAskedTo = Math.max(everAskedTo, end);
        limit = Math.max(limit, end);
        largestWindow = Math.max(largestWindow, (int) (end - from));
        askedFrom = from;
        askedAtNs = nowNs;
        longestWaitNs = 0;
        return true;
    }

    /** While the next request waits for the disk: asks for a byte again, which keeps the source's file open and is no progress to it. */
    void keepSourceOpen() {
        if (received < length && askedFrom != NONE && askedFrom < pieceStart) {
            requests.send(askedFrom, 1);
        }
    }

    void close() {
        window.close();
    }
}
