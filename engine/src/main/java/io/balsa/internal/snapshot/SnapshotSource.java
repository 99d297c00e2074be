package io.balsa.internal.snapshot;

import io.balsa.codec.SnapshotChunkEncoder;
import io.balsa.codec.SnapshotRequestDecoder;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.peer.Links;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.WarmUpAwareLogger;
import java.io.IOException;
import java.util.function.IntPredicate;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends the bytes of snapshots to members that ask for them: read elsewhere, a piece at a time, and at a bounded rate, so that this
 * node's clients do not notice. Loop thread.
 */
public final class SnapshotSource {
    private static final System.Logger LOG = new WarmUpAwareLogger("io.balsa.snapshot.SnapshotSource");

    /** Most that one request is given, and that is held for a member. */
    static final int PIECE_BYTES = 256 * 1024;

    private static final int CHUNK_HEADER =
            Envelope.LENGTH + SnapshotChunkEncoder.BLOCK_LENGTH + SnapshotChunkEncoder.bytesHeaderLength();
    /** A member that asks for nothing more for so long has what it needs, is gone, or cannot take it. */
    private static final long IDLE_NS = 30_000_000_000L;

    private final Int2ObjectHashMap<Piece> pieces = new Int2ObjectHashMap<>();
    private final SnapshotStore store;
    private final BackgroundTasks tasks;
    private final Links links;
    private final UsableSnapshots usable;
    private final long bytesPerSecond;
    private final Runnable onDamaged;
    private final ReadObserver observer;
    private long allowance;
    private long allowedAtNs;

    /** Hears when a read for a member begins and ends, so that a leader notices a disk that hangs. */
    public interface ReadObserver {
        void onRead(int member, boolean isPending);
    }

    /** For one piece on its way. */
    private static final class Buffers {
        private final byte[] bytes = new byte[PIECE_BYTES];
        private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        private final SnapshotChunkEncoder chunk = new SnapshotChunkEncoder();
    }

    /** What a member asked for last. */
    private static final class Piece {
        /** Null once all that was read is sent and the loop has released its buffers. */
        private @Nullable Buffers buffers;

        private SnapshotStore.@Nullable Sending file;
        /** Stays when newer ones take its place in the store, for as long as the member asks for it. */
        private @Nullable SnapshotHead head;

        private long id;
        private long position;
        private int length;
        private int sent;
        private boolean isReading;
        /** Nothing follows what was read. */
        private boolean isLast;

        /** When the member last got on. One that only asks again must not keep the log for ever. */
        private long gotOnAtNs;

        private long askedId;
        private long furthest = -1;

        /** The loop calls this before a read begins, so the reading thread finds them there. */
        private Buffers buffers() {
            if (buffers == null) {
                buffers = new Buffers();
            }
            return buffers;
        }

        /** Unless the member has begun another one. */
        private void giveUp(SnapshotHead useless) {
            head = head == useless ? null : head;
        }

        private void asked(SnapshotRequestDecoder request, long nowNs) {
            if (request.snapshotId() != askedId || request.position() > furthest) {
                askedId = request.snapshotId();
                furthest = request.position();
                gotOnAtNs = nowNs;
            }
        }
    }

    /** @param onDamaged a snapshot turned out to be damaged and is gone */
    public SnapshotSource(
            SnapshotStore store,
            BackgroundTasks tasks,
            Links links,
            UsableSnapshots usable,
            long bytesPerSecond,
            Runnable onDamaged,
            ReadObserver observer) {
        this.store = store;
        this.tasks = tasks;
        this.links = links;
        this.usable = usable;
        this.bytesPerSecond = bytesPerSecond;
        this.onDamaged = onDamaged;
        this.observer = observer;
    }

    /** The lowest index that a snapshot under way reflects: the log behind it is needed when it has arrived. */
    public long neededFrom() {
        long needed = Long.MAX_VALUE;
        if (pieces.isEmpty()) {
            return needed;
        }
        for (Piece piece : pieces.values()) {
            SnapshotHead head = piece.head;
            needed = head == null ? needed : Math.min(needed, head.index() + 1);
        }
        return needed;
    }

    /** What a member got a part of a while ago, and can go on with after a restart; null when that is nothing, or gone. */
    @Nullable
    SnapshotHead fetchedBy(int member) {
        Piece piece = pieces.get(member);
        return piece == null || hadAll(piece) ? null : piece.head;
    }

    /** A member asks for bytes. What it asked for before is of no use to it any more. */
    public void onRequest(int member, SnapshotRequestDecoder request, long nowNs) {
        Piece piece = pieces.get(member);
        if (piece == null) {
            piece = new Piece();
            pieces.put(member, piece);
        }
        piece.asked(request, nowNs);
        if (!piece.isReading) {
            checkIfRefused(piece, request);
            read(member, piece, request.snapshotId(), request.position(), Math.min(request.count(), PIECE_BYTES));
        }
    }

    /** Who had everything and begins again may have found it damaged. Then the one before is offered, and a new one is taken. */
    private void checkIfRefused(Piece piece, SnapshotRequestDecoder request) {
        SnapshotHead head = piece.head;
        if (hadAll(piece) && head != null && request.snapshotId() == piece.id && request.position() == 0) {
            piece.isLast = false;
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
            Warnings.warn(LOG, "the snapshot at index " + head.index() + " cannot be sent: " + cause, cause);
        }
    }

    private static boolean hadAll(Piece piece) {
        return piece.isLast && piece.sent == piece.length;
    }

    private void read(int member, Piece piece, long id, long position, int count) {
        SnapshotHead begun = piece.head;
        SnapshotHead head = begun != null && begun.id() == id ? begun : find(id);
        piece.head = head;
        if (head == null || position < 0 || count <= 0) {
            answer(piece, id, position, 0);
            return;
        }
        piece.buffers();
        piece.isReading = true;
        observer.onRead(member, true);
        tasks.submit(
                () -> readHere(piece, head, position, count),
                length -> {
                    observer.onRead(member, false);
                    answer(piece, id, position, length);
                },
                e -> {
                    observer.onRead(member, false);
                    failed(piece, head, e);
                    answer(piece, id, position, 0);
                });
    }

    private int readHere(Piece piece, SnapshotHead head, long position, int count) throws IOException {
        try {
            int length = readFile(piece, head, position, count);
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

    private int readFile(Piece piece, SnapshotHead head, long position, int count) throws IOException {
        SnapshotStore.Sending file = piece.file;
        if (file == null || piece.id != head.id()) {
            if (file != null) {
                piece.file = null;
                file.close();
            }
            file = store.send(head);
            piece.file = file;
        }
        int length = file.read(position, piece.buffers().bytes, 0, count);
        piece.isLast = position + length == file.length();
        return length;
    }

    private static void answer(Piece piece, long id, long position, int length) {
        piece.isReading = false;
        piece.id = id;
        piece.position = position;
        piece.length = length;
        piece.sent = length == 0 ? -1 : 0;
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
            allowedAtNs = nowNs;
            return;
        }
        long sinceNs = Math.min(nowNs - allowedAtNs, 1_000_000_000L);
        allowance = Math.min(PIECE_BYTES, allowance + (long) (sinceNs / 1e9 * bytesPerSecond));
        allowedAtNs = nowNs;
        pieces.forEach((member, piece) -> send(piece, links.to(member)));
        pieces.values().removeIf(piece -> isOver(piece, nowNs));
    }

    /** Gives up the memory of pieces that were sent. */
    public void releaseBuffers() {
        if (pieces.isEmpty()) {
            return;
        }
        for (Piece piece : pieces.values()) {
            if (!piece.isReading && piece.sent == piece.length) {
                piece.buffers = null;
            }
        }
    }

    private void send(Piece piece, Link link) {
        if (piece.sent < 0 && sendChunk(piece, link, 0, 0)) {
            piece.sent = piece.length;
        }
        int most = Math.min(Envelope.USUAL_FRAME_LENGTH, link.maxFrameLength()) - CHUNK_HEADER;
        while (!piece.isReading && piece.sent >= 0 && piece.sent < piece.length && allowance > 0) {
            int count = Math.min(most, piece.length - piece.sent);
            if (!sendChunk(piece, link, piece.sent, count)) {
                return;
            }
            piece.sent += count;
            allowance -= count;
        }
    }

    private boolean sendChunk(Piece piece, Link link, int from, int count) {
        ExpandableArrayBuffer frame = piece.buffers().frame;
        SnapshotChunkEncoder chunk = piece.buffers().chunk;
        link.envelope(frame, SnapshotChunkEncoder.TEMPLATE_ID, SnapshotChunkEncoder.BLOCK_LENGTH);
        chunk.wrap(frame, Envelope.LENGTH)
                .snapshotId(piece.id)
                .position(piece.position + from)
                .putBytes(piece.buffers().bytes, from, count);
        return link.send(frame, 0, chunk.limit());
    }

    /** Closes the files of members that need no snapshot any more, without waiting until they have been silent for long. */
    public void endTransfers(IntPredicate hasCaughtUp) {
        pieces.entrySet().removeIf(entry -> {
            Piece piece = entry.getValue();
            return closeIf(piece, piece.sent == piece.length && hasCaughtUp.test(entry.getKey()));
        });
    }

    private boolean isOver(Piece piece, long nowNs) {
        return closeIf(piece, nowNs - piece.gotOnAtNs >= IDLE_NS);
    }

    private boolean closeIf(Piece piece, boolean isUseless) {
        boolean isOver = !piece.isReading && isUseless;
        SnapshotStore.Sending file = piece.file;
        if (isOver && file != null) {
            Warnings.closeOrWarn(LOG, tasks, file);
        }
        return isOver;
    }

    /** Whether no member fetches a snapshot. */
    public boolean isIdle() {
        return pieces.isEmpty();
    }
}
