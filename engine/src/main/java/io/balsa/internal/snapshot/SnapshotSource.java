package io.balsa.internal.snapshot;

import static io.balsa.internal.snapshot.IncomingPieces.PIECE_BYTES;

import io.balsa.codec.SnapshotChunkEncoder;
import io.balsa.codec.SnapshotRequestDecoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.peer.Links;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the bytes of snapshots to members that ask for them: read elsewhere, a piece at a time, and at a bounded rate, so that this
 * node's clients do not notice.
 *
 * <p>A request names the position up to which the member has everything, and the bytes that it has room for from there. Sending goes on where it
 * is, unless the member asks for at most a piece, and has not completed one since its last request: then it has lost something. Loop thread.
 */
public final class SnapshotSource {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.snapshot.SnapshotSource");

    private static final int CHUNK_HEADER =
            Envelope.LENGTH + SnapshotChunkEncoder.BLOCK_LENGTH + SnapshotChunkEncoder.bytesHeaderLength();

    /** The member that has waited longest for a chunk comes first. */
    private final List<Piece> pieces = new ArrayList<>(0);

    private final Raft raft;
    private final LogHolds holds;
    private final SnapshotStore store;
    private final BackgroundTasks tasks;
    private final Links links;
    private final UsableSnapshots usable;
    private final TransferRate rate;
    private final Runnable onDamaged;

    /** For one piece on its way. */
    private static final class Buffers {
        private final byte[] bytes = new byte[PIECE_BYTES];
        private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        private final SnapshotChunkEncoder chunk = new SnapshotChunkEncoder();
    }

    /** What a member asked for last. */
    private static final class Piece {
        private final int member;
        /** Null once all that was read is sent and the loop has released its buffers. */
        private @Nullable Buffers buffers;

        private SnapshotStore.@Nullable Sending file;
        /** Stays when newer ones take its place in the store, for as long as the member asks for it. */
        private @Nullable SnapshotHead head;

        private long fileId;
        /** Of the snapshot that is being sent. */
        private long id;
        /** Of that snapshot; {@link Long#MAX_VALUE} until a read has shown it. */
        private long totalLength = Long.MAX_VALUE;

        // The part of it that the buffer holds.
        private long position;
        private int length;

        // The position in the last request, that of the next byte to send, and the end of the member's window.
        private long askedFrom;
        private long next;
        private long end;

        private boolean isReading;
        /** The snapshot is gone or cannot be read. */
        private boolean isGone;

        private boolean isGoneReported;

        /** When the member last got on. One that only asks again must not keep the log for ever. */
        private long gotOnAtNs;

        private long sentAtNs;
        private long askedId;
        private long furthest = -1;
        /** The member had all of the snapshot, and has no use for it. */
        private boolean isRefused;

        private boolean isAborted;
        /** The last snapshot whose transfer was logged. */
        private @Nullable SnapshotHead announced;

        private long beganAtNs;
        private boolean isEndLogged;

        private Piece(int member) {
            this.member = member;
        }

        /** The loop calls this before a read begins, so the reading thread finds them there. */
        private Buffers buffers() {
            if (buffers == null) {
                buffers = new Buffers();
            }
            return buffers;
        }

        private boolean hasMoreToSend() {
            return isGone ? !isGoneReported : next < end;
        }

        /** The bytes of the window that the buffer holds, from {@link #next} on. */
        private int readyBytes() {
            return isReading || isGone || next < position
                    ? 0
                    : Math.clamp(Math.min(end, position + length) - next, 0, length);
        }

        private void moveWindow(SnapshotRequestDecoder request) {
            long from = request.position();
            boolean isSame = request.snapshotId() == id && !isGone;
            if (isSame && request.count() > PIECE_BYTES && from < askedFrom) {
                // A later request has overtaken it.
                return;
            }
            if (isSame && (request.count() > PIECE_BYTES || from - askedFrom >= PIECE_BYTES)) {
                next = Math.max(next, from);
            } else {
                next = from;
                length = 0;
                totalLength = isSame ? totalLength : Long.MAX_VALUE;
            }
            id = request.snapshotId();
            askedFrom = from;
            end = from + request.count();
            isGone = head == null || from < 0 || end <= from;
            isGoneReported = false;
        }

        /** Unless the member has begun another one. */
        private void giveUp(SnapshotHead useless) {
            head = head == useless ? null : head;
        }

        /** @return whether the request shows progress */
        private boolean asked(SnapshotRequestDecoder request, long nowNs) {
            if (request.snapshotId() == askedId && request.position() <= furthest) {
                return false;
            }
            isRefused &= request.snapshotId() == askedId;
            askedId = request.snapshotId();
            furthest = request.position();
            gotOnAtNs = nowNs;
            return true;
        }
    }

    /** @param onDamaged a snapshot turned out to be damaged and is gone */
    public SnapshotSource(
            Raft raft,
            SnapshotStore store,
            BackgroundTasks tasks,
            Links links,
            UsableSnapshots usable,
            LogHolds holds,
            TransferRate rate,
            Runnable onDamaged) {
        this.raft = raft;
        this.holds = holds;
        this.store = store;
        this.tasks = tasks;
        this.links = links;
        this.usable = usable;
        this.rate = rate;
        this.onDamaged = onDamaged;
    }

    /**
     * The snapshot that a member has begun. It may be restoring it, or go on with it after a restart.
     *
     * @return null if there is none, if the member could not use it, or if the log after it is gone
     */
    @Nullable
    SnapshotHead fetchedBy(int member) {
        Piece piece = pieceOf(member);
        SnapshotHead head = piece == null || (piece.isRefused && hadAll(piece)) ? null : piece.head;
        return head == null || head.index() + 1 < raft.firstIndex() ? null : head;
    }

    private @Nullable Piece pieceOf(int member) {
        for (int i = 0; i < pieces.size(); i++) {
            if (pieces.get(i).member == member) {
                return pieces.get(i);
            }
        }
        return null;
    }

    /** A member asks for bytes. */
    public void onRequest(int member, SnapshotRequestDecoder request, long nowNs) {
        Piece piece = pieceOf(member);
        if (piece == null) {
            piece = new Piece(member);
            pieces.add(piece);
        }
        boolean isProgress = piece.asked(request, nowNs);
        if (!piece.isReading || request.snapshotId() == piece.id) {
            checkIfRefused(piece, request);
            SnapshotHead begun = piece.head;
            piece.head = begun != null && begun.id() == request.snapshotId() ? begun : find(request.snapshotId());
            piece.moveWindow(request);
            readIfDue(piece);
        }
        SnapshotHead head = piece.head;
        if (head != null && head.id() == request.snapshotId() && (isProgress || piece.announced != head)) {
            holds.renew(member, head.index(), true, nowNs);
            raft.members().onSnapshotProgress(member, head.index(), request.position());
            announce(piece, head, nowNs);
        }
    }

    private void announce(Piece piece, SnapshotHead head, long nowNs) {
        if (piece.announced != head) {
            piece.announced = head;
            piece.beganAtNs = nowNs;
            piece.isEndLogged = false;
            log(piece, head, "begins to send", "");
        }
    }

    private void log(Piece piece, SnapshotHead head, String event, String details) {
        LOG.log(
                Level.INFO,
                Warnings.nameOf(raft) + " " + event + " the snapshot at index " + head.index() + " to node "
                        + piece.member + details);
    }

    /** One of a member's {@link HoldRequests}. */
    public void onHoldRequest(int member, SnapshotRequestDecoder request, long nowNs) {
        Piece piece = pieceOf(member);
        if (request.index() == HoldRequests.RELEASE) {
            holds.release(member);
            if (piece != null) {
                piece.isRefused = true;
            }
            return;
        }
        holds.renew(member, request.index(), request.snapshotId() != 0, nowNs);
        if (piece != null && piece.askedId == request.snapshotId()) {
            piece.gotOnAtNs = nowNs;
        }
    }

    /** The log after the member's snapshot is released, so the rest of that snapshot is of no use to it. */
    public void abort(int member) {
        Piece piece = pieceOf(member);
        if (piece != null) {
            piece.isAborted = true;
        }
    }

    /** Who had everything and begins again may have found it damaged. Then the one before is offered, and a new one is taken. */
    private void checkIfRefused(Piece piece, SnapshotRequestDecoder request) {
        SnapshotHead head = piece.head;
        if (hadAll(piece) && head != null && request.snapshotId() == piece.id && request.position() == 0) {
            piece.isRefused = true;
            tasks.submit(
                    () -> check(head),
                    isWell -> {
                        if (!isWell) {
                            piece.giveUp(head);
                            onDamaged.run();
                        }
                    },
                    e -> failed(piece, head, e));
        }
    }

    /** @return false if it is damaged */
    private boolean check(SnapshotHead head) throws IOException {
        try {
            SnapshotRestore.verify(store, head);
            return true;
        } catch (IOException failure) {
            usable.onFailure(head, failure);
            if (failure instanceof DamagedSnapshotException) {
                return false;
            }
            throw failure;
        }
    }

    /** {@link UsableSnapshots} has reported an {@link IOException} already. */
    private static void failed(Piece piece, SnapshotHead head, Throwable cause) {
        piece.giveUp(head);
        if (!(cause instanceof IOException)) {
            LOG.log(Level.WARNING, "the snapshot at index " + head.index() + " cannot be sent: " + cause, cause);
        }
    }

    private static boolean hadAll(Piece piece) {
        return !piece.isReading && piece.next >= piece.totalLength;
    }

    /** Reads a whole piece even if the window ends before that, because the window moves on. */
    private void readIfDue(Piece piece) {
        SnapshotHead head = piece.head;
        if (piece.isReading || piece.isGone || piece.next >= piece.end || piece.readyBytes() > 0) {
            return;
        }
        if (head == null) {
            piece.isGone = true;
            return;
        }
        long position = piece.next;
        int asked = (int) Math.min(PIECE_BYTES, piece.end - position);
        piece.buffers();
        piece.isReading = true;
        raft.onSnapshotRead(piece.member, true);
        tasks.submit(() -> readHere(piece, head, position, asked), length -> onRead(piece, position, length), e -> {
            failed(piece, head, e);
            onRead(piece, position, 0);
        });
    }

    private void onRead(Piece piece, long position, int length) {
        raft.onSnapshotRead(piece.member, false);
        piece.isReading = false;
        piece.position = position;
        piece.length = length;
        piece.isGone |= length == 0;
        SnapshotStore.Sending file = piece.file;
        if (file != null && length > 0) {
            piece.totalLength = file.length();
        }
    }

    private int readHere(Piece piece, SnapshotHead head, long position, int count) throws IOException {
        try {
            int length = readFile(piece, head, position);
            if (length < count) {
                // A member asks for no more than was offered, so the file may have been cut since.
                SnapshotRestore.verify(store, head);
            }
            return length;
        } catch (IOException failure) {
            usable.onFailure(head, failure);
            throw failure;
        }
    }

    private int readFile(Piece piece, SnapshotHead head, long position) throws IOException {
        SnapshotStore.Sending file = piece.file;
        if (file == null || piece.fileId != head.id()) {
            if (file != null) {
                piece.file = null;
                file.close();
            }
            file = store.send(head);
            piece.file = file;
            piece.fileId = head.id();
        }
        return file.read(position, piece.buffers().bytes, 0, PIECE_BYTES);
    }

    private @Nullable SnapshotHead find(long id) {
        for (SnapshotHead head : store.list()) {
            if (head.id() == id) {
                return head;
            }
        }
        return null;
    }

    /** Sends what was read, as far as the rate and the links allow. Once a turn. */
    public void poll(long nowNs) {
        if (pieces.isEmpty()) {
            rate.skip(nowNs);
            return;
        }
        rate.fill(nowNs);
        for (int i = 0, left = pieces.size(); left > 0; left--) {
            Piece piece = pieces.get(i);
            long allowed = rate.allowance();
            send(piece, links.to(piece.member));
            logIfSent(piece, nowNs);
            if (isOver(piece, nowNs)) {
                pieces.remove(i);
                continue;
            }
            readIfDue(piece);
            if (rate.allowance() < allowed) {
                piece.sentAtNs = nowNs;
                pieces.add(pieces.remove(i));
            } else {
                i++;
            }
        }
    }

    private void logIfSent(Piece piece, long nowNs) {
        SnapshotHead head = piece.head;
        if (head != null && !piece.isEndLogged && hadAll(piece)) {
            piece.isEndLogged = true;
            log(piece, head, "has sent", ", in " + (nowNs - piece.beganAtNs) / 1_000_000 + " ms");
        }
    }

    /** Whether the log is kept for that member until it has caught up. */
    boolean holdsLogFor(int member) {
        return holds.has(member);
    }

    /** Gives up the memory of pieces that were sent. */
    public void releaseBuffers() {
        if (pieces.isEmpty()) {
            return;
        }
        for (Piece piece : pieces) {
            if (!piece.isReading && !piece.hasMoreToSend()) {
                piece.buffers = null;
                piece.length = 0;
            }
        }
    }

    private void send(Piece piece, Link link) {
        if (piece.isGone && !piece.isGoneReported && !piece.isReading) {
            piece.isGoneReported = sendChunk(piece, link, 0, 0);
        }
        int most = Math.min(Envelope.USUAL_FRAME_LENGTH, link.maxFrameLength()) - CHUNK_HEADER;
        while (piece.readyBytes() > 0 && rate.allowance() > 0) {
            int count = rate.chunkBytes(pieces.size(), Math.min(most, piece.readyBytes()));
            if (!sendChunk(piece, link, (int) (piece.next - piece.position), count)) {
                return;
            }
            piece.next += count;
            rate.spend(count);
        }
    }

    private boolean sendChunk(Piece piece, Link link, int from, int count) {
        ExpandableArrayBuffer frame = piece.buffers().frame;
        SnapshotChunkEncoder chunk = piece.buffers().chunk;
        link.envelope(frame, SnapshotChunkEncoder.TEMPLATE_ID, SnapshotChunkEncoder.BLOCK_LENGTH);
        chunk.wrap(frame, Envelope.LENGTH)
                .snapshotId(piece.id)
                .position(piece.next)
                .putBytes(piece.buffers().bytes, from, count);
        return link.send(frame, 0, chunk.limit());
    }

    /**
     * Closes the files of members that need no snapshot any more, without waiting until they have been silent for long. A member that has the whole
     * log may still need one, for example if it is fenced. Only the open file keeps its snapshot once newer ones are taken.
     *
     * @param hasCaughtUp with the log
     * @param silenceNs after which such a member counts as having finished or given up. The last chunks may be lost, so sending them ends nothing
     */
    public void endTransfers(IntPredicate hasCaughtUp, long nowNs, long silenceNs) {
        pieces.removeIf(
                piece -> closeIf(piece, wantsNoMore(piece, nowNs, silenceNs) && hasCaughtUp.test(piece.member)));
    }

    private static boolean wantsNoMore(Piece piece, long nowNs, long silenceNs) {
        boolean isSilent = Math.min(nowNs - piece.sentAtNs, nowNs - piece.gotOnAtNs) >= silenceNs;
        return !piece.hasMoreToSend() && (piece.isGone || isSilent);
    }

    private boolean isOver(Piece piece, long nowNs) {
        return closeIf(piece, piece.isAborted || nowNs - piece.gotOnAtNs >= LogHolds.IDLE_NS);
    }

    private boolean closeIf(Piece piece, boolean isUseless) {
        boolean isOver = !piece.isReading && isUseless;
        SnapshotStore.Sending file = piece.file;
        if (isOver && file != null) {
            Warnings.closeOrWarn(LOG, tasks, file);
        }
        SnapshotHead head = piece.announced;
        if (isOver && head != null && !piece.isEndLogged) {
            log(piece, head, "stops sending", piece.isAborted ? ", for lack of room" : ", which asks for no more");
        }
        return isOver;
    }

    /** Whether no member fetches a snapshot. */
    public boolean isIdle() {
        return pieces.isEmpty();
    }
}
