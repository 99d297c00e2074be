package io.balsa.internal.snapshot;

import io.balsa.codec.SnapshotChunkDecoder;
import io.balsa.codec.SnapshotOfferDecoder;
import io.balsa.codec.SnapshotRequestEncoder;
import io.balsa.config.RaftConfig;
import io.balsa.internal.core.Raft;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.peer.Links;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.peer.TransferWindows;
import io.balsa.internal.platform.ProcessErrors;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.statemachine.StoredSchemas.IncompatibleException;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.Backoff;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Objects;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a snapshot that a leader offered, from the member that has it. {@link IncomingPieces} keeps a window in flight, and whole
 * pieces go to the disk in order, so an interruption costs at most that window. The state machine serves its old state until the new one is whole, unless both do not fit: then
 * it discards the old one once the snapshot is durable and verified, and serves nothing until it has read it. Loop thread.
 */
public final class SnapshotFetch {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.snapshot.SnapshotFetch");

    /** Election timeouts after which a member that sends a snapshot and falls silent is given up for another. */
    private static final int PATIENCE = 20;

    /** Offers count as stale for this fraction of the time for which a silent sender is awaited. */
    private static final int STALE_OFFER_SHARE = 10;

    private static final String LOG_WAS_FASTER = "the log was faster";
    private static final String STATE_IS_DISPUTED = "its own state is disputed";

    private enum State {
        /** Nothing is fetched. */
        IDLE,
        /** Pieces are on their way, or are being written. */
        ASKING,
        /** The disk, or the state machine, has to do something first. */
        BUSY,
        /** The snapshot is durable and verified, and the state machine is to discard its state before it reads it. */
        VERIFIED,
        /** The snapshot is durable and verified, and the state machine is too old to read it (Rule 73). */
        STORED
    }

    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer(0);

    private final SnapshotStore store;
    private final Service service;
    private final BackgroundTasks tasks;
    private final Links links;
    private final TransferWindows windows;
    private final UsableSnapshots usable;
    private final Target target;
    private final long retryNs;
    private final long patienceNs;
    private State state = State.IDLE;
    private @Nullable Fetched fetched;
    /** Null unless the state is {@code ASKING}. */
    private @Nullable IncomingPieces pieces;

    /** The file is being opened or written, so the transfer cannot be given up. */
    private boolean awaitsDisk;
    /** Whether that wait has counted as progress. It does only once, because the disk may hang. */
    private boolean isWaitCounted;

    private long awaitsDiskSinceNs;
    private long heardAtNs;
    private long turnedAtNs;
    private long failedAtNs;
    /** After a failure no offer counts for so long; 0 while all is well. */
    private long pauseNs;

    /** In the store, although the state machine could not restore it; null for none. */
    private @Nullable SnapshotHead unrestored;

    private long appliedAtFailure;

    /** Of the last transfer that began, which may have ended since; null for none. */
    private @Nullable SnapshotHead begun;

    private long beganAtNs;
    /** The most bytes of {@link #begun} that had arrived in any attempt. */
    private long furthest;

    private boolean hasAdvanced;
    private long installedIndex;
    private long installedAtNs;

    /** What is fetched, and from whom. */
    private record Fetched(
            SnapshotHead head, long length, int source, SnapshotStore.Receiving file, RestoreProgress progress) {}

    /** Where a snapshot is put in place. */
    public interface Target {
        /** Last index that the state machine reflects: an older snapshot never moves a node back. */
        long appliedIndex();

        /** Whether the state is disputed, so that no snapshot may replace it. */
        boolean keepsState();

        /** Whether a snapshot of this node's own state is being written. */
        boolean isWritingSnapshot();

        /** Runs an action as soon as the present pause for a snapshot has ended. */
        void afterPause(Runnable action);

        /** The state machine takes the state over with {@code state}, and the log goes on behind the snapshot. */
        void install(SnapshotHead head, Runnable state);

        /** The log goes on behind a snapshot that the outdated state machine does not get. */
        void skipTo(SnapshotHead head);

        /** The state was discarded for a snapshot that then turned out to be damaged or gone. */
        void onStateLost();

        /** A snapshot arrived whole, and could not be verified or restored. */
        void onUnusable();

        /** The replica, which log lines name. */
        Raft raft();

        /** The time of this turn. */
        long nowNs();
    }

    /**
     * @param config after its heartbeat interval, bytes that did not come are asked for again, at the earliest
     */
    public SnapshotFetch(
            SnapshotStore store,
            Service service,
            BackgroundTasks tasks,
            Links links,
            TransferWindows windows,
            UsableSnapshots usable,
            Target target,
            RaftConfig config) {
        this.store = store;
        this.service = service;
        this.tasks = tasks;
        this.links = links;
        this.usable = usable;
        this.target = target;
        this.windows = windows;
        this.retryNs = config.heartbeatIntervalNs();
        this.patienceNs = PATIENCE * config.electionTimeoutNs();
    }

    /** A member, usually the leader, has a snapshot, and this node needs one. Returns whether the offer is taken. */
    public boolean onOffer(int leader, SnapshotOfferDecoder offer, long nowNs) {
        long index = offer.index();
        Fetched present = fetched;
        boolean isUseful = index > target.appliedIndex();
        boolean isFree = state == State.IDLE || awaitsChunks() && nowNs - heardAtNs >= patienceNs;
        boolean isPaused = pauseNs > 0 && nowNs - failedAtNs < pauseNs;
        if (!isUseful || !isFree || isPaused) {
            return false;
        }
        if (present != null && present.head().id() == offer.snapshotId()) {
            // Whoever fetched the same snapshot has the same bytes.
            fetched = new Fetched(present.head(), present.length(), leader, present.file(), present.progress());
            if (pieces != null && leader != present.source()) {
                pieces.continueWith(windows.open(leader, nowNs));
            }
            return true;
        }
        abandon("its sender is silent");
        byte[] configuration = new byte[offer.configurationLength()];
        SnapshotHead head = new SnapshotHead(
                index,
                offer.indexTerm(),
                offer.clusterTimeMs(),
                offer.configurationIndex(),
                configuration,
                offer.snapshotId());
        long length = offer.length();
        offer.getConfiguration(configuration, 0, configuration.length);
        state = State.BUSY;
        heardAtNs = nowNs;
        begin(head, length, leader);
        return true;
    }

    private boolean awaitsChunks() {
        return state == State.ASKING && !awaitsDisk;
    }

    private void awaitDisk() {
        awaitsDisk = true;
        isWaitCounted = false;
        awaitsDiskSinceNs = target.nowNs();
    }

    private void begin(SnapshotHead head, long length, int source) {
        furthest = begun != null && begun.isSame(head) ? furthest : 0;
        begun = head;
        beganAtNs = heardAtNs;
        log("begins to fetch", head, " from node " + source + ": " + length + " bytes");
        awaitDisk();
        tasks.submit(
                () -> new Fetched(head, length, source, store.receive(head, length), new RestoreProgress()),
                opened -> {
                    fetched = opened;
                    pieces = new IncomingPieces(
                            opened.file().position(), length, windows.open(source, target.nowNs()), this::ask, retryNs);
                    goOn(opened);
                },
                this::failed);
    }

    private void log(String event, SnapshotHead head, String details) {
        LOG.log(
                Level.INFO,
                Warnings.nameOf(target.raft()) + " " + event + " the snapshot at index " + head.index() + details);
    }

    private void abandon(String reason) {
        if (fetched != null) {
            log("gives up", fetched.head(), ", because " + reason);
        }
        giveUp();
    }

    /** The snapshot that is being fetched or restored; null for none. */
    @Nullable
    SnapshotHead head() {
        return isIdle() ? null : begun;
    }

    /** The most that the present transfer has had in flight beyond one piece. */
    public int mostBytesAhead() {
        return pieces == null ? 0 : pieces.mostBytesAhead();
    }

    /** Of the last snapshot that was installed; 0 for none. */
    long installedIndex() {
        return installedIndex;
    }

    /** Whether an offer may have been sent before the leader heard of the last install, or tried the log after it. */
    public boolean hasJustInstalled() {
        return installedIndex > 0 && target.nowNs() - installedAtNs < patienceNs / STALE_OFFER_SHARE;
    }

    /** Whether new bytes have arrived or gone to the disk since the last call, or verifying or restoring has advanced. */
    boolean takeProgress() {
        Fetched whole = state == State.BUSY || state == State.VERIFIED ? fetched : null;
        boolean isAtWork =
                awaitsDisk ? !isWaitCounted : whole != null && whole.progress().take();
        boolean isProgress = hasAdvanced || isAtWork;
        hasAdvanced = false;
        isWaitCounted = true;
        return isProgress;
    }

    /** After an election timeout without progress. A host closes a silent transfer sooner than a slow disk may take for a write. */
    void onStalled(long nowNs) {
        if (pieces != null && awaitsDisk && nowNs - awaitsDiskSinceNs < LogHolds.IDLE_NS - LogHolds.IDLE_NS / 10) {
            pieces.keepSourceOpen();
        }
    }

    /** Gives up a transfer that waits for its next piece. One that is complete is in the store, and is installed unless the state is disputed. */
    public void cancel() {
        if (awaitsChunks()) {
            abandon("a dispute is open, or has just been resolved");
        }
    }

    /** Bytes came from a member. */
    public void onChunk(int member, SnapshotChunkDecoder chunk, long nowNs) {
        Fetched present = fetched;
        IncomingPieces incoming = pieces;
        if (present == null
                || incoming == null
                || member != present.source()
                || chunk.snapshotId() != present.head().id()) {
            return;
        }
        if (chunk.bytesLength() == 0) {
            // During a write, the answer to a later request ends the transfer.
            if (!awaitsDisk) {
                failed(new IOException("node " + member + " does not have it any more"));
            }
            return;
        }
        heardAtNs = nowNs;
        long before = incoming.received();
        incoming.onChunk(chunk, nowNs);
        if (incoming.received() > Math.max(before, furthest)) {
            hasAdvanced = true;
            furthest = incoming.received();
        }
        write(present, incoming);
    }

    private void write(Fetched present, IncomingPieces incoming) {
        if (awaitsDisk || !incoming.hasWholePieces()) {
            return;
        }
        awaitDisk();
        List<byte[]> whole = incoming.takeWholePieces();
        tasks.submit(
                () -> {
                    SnapshotStore.Receiving file = present.file();
                    for (byte[] piece : whole) {
                        file.write(piece, 0, (int) Math.min(piece.length, present.length() - file.position()));
                    }
                    return present;
                },
                written -> {
                    incoming.onWritten(whole);
                    goOn(written);
                },
                this::failed);
    }

    /** The next pieces, or the end. */
    private void goOn(Fetched present) {
        awaitsDisk = false;
        if (present.file().position() < present.length()) {
            state = State.ASKING;
            return;
        }
        if (target.keepsState()) {
            abandon(STATE_IS_DISPUTED);
            return;
        }
        state = State.BUSY;
        closePieces();
        present.progress().beginDiskWait();
        if (!service.isOutdated() && service.canRestoreBeside(present.length())) {
            restoreBeside(present);
        } else {
            verify(present);
        }
    }

    private void restoreBeside(Fetched present) {
        tasks.submit(
                () -> {
                    present.progress().finish(present.file());
                    return restore(present);
                },
                restored -> install(present, restored),
                e -> {
                    if (isTooNew(present, e)) {
                        state = State.STORED;
                        return;
                    }
                    unrestored = present.head();
                    appliedAtFailure = target.appliedIndex();
                    failed(e);
                });
    }

    private Runnable restore(Fetched present) throws IOException {
        RestoreProgress progress = present.progress();
        progress.beginDiskWait();
        try (SnapshotStore.Content content = progress.watch(store.open(present.head()))) {
            progress.endDiskWait();
            return service.restore(content);
        }
    }

    /** After a failed restore: whether the snapshot itself is intact, and this replica outdated. */
    private boolean isTooNew(Fetched present, Throwable failure) {
        return service.isOutdated()
                && UsableSnapshots.causeOf(failure, IncompatibleException.class) != null
                && store.list().stream().anyMatch(present.head()::isSame);
    }

    private void skipTo(SnapshotHead head) {
        unrestored = null;
        pauseNs = 0;
        giveUp();
        if (head.index() > target.appliedIndex()) {
            target.skipTo(head);
        }
    }

    /** The log gets on without that snapshot, and the next start would fail at it. No fetch begins meanwhile: it might be of the same one. */
    private void putAside(SnapshotHead head) {
        unrestored = null;
        state = State.BUSY;
        tasks.submit(
                () -> {
                    if (store.list().stream().anyMatch(head::isSame)) {
                        store.reject(head);
                    }
                    return head;
                },
                gone -> state = State.IDLE,
                e -> {
                    state = State.IDLE;
                    LOG.log(
                            Level.WARNING,
                            "a snapshot that was not restored could not be moved out of the way: " + e,
                            e);
                });
    }

    /** A difference can show while the snapshot is verified. The snapshot leaves the store, or the next start would restore it. */
    private boolean withdrawIfDisputed(SnapshotHead head) {
        if (!target.keepsState()) {
            return false;
        }
        abandon(STATE_IS_DISPUTED);
        putAside(head);
        return true;
    }

    private void install(Fetched present, Runnable restored) {
        if (service.isPaused()) {
            target.afterPause(() -> install(present, restored));
            return;
        }
        if (withdrawIfDisputed(present.head())) {
            return;
        }
        unrestored = null;
        pauseNs = 0;
        if (present.head().index() > target.appliedIndex()) {
            giveUp();
            installedIndex = present.head().index();
            installedAtNs = target.nowNs();
            target.install(present.head(), restored);
            log("has installed", present.head(), ", after " + (installedAtNs - beganAtNs) / 1_000_000 + " ms");
        } else {
            abandon(LOG_WAS_FASTER);
        }
    }

    private void verify(Fetched present) {
        tasks.submit(
                () -> {
                    present.progress().finish(present.file());
                    return present;
                },
                verified -> state = service.isOutdated() ? State.STORED : State.VERIFIED,
                this::failed);
    }

    /** Nothing is applied until the install, so a snapshot that is ahead now is still ahead then. */
    private void discardAndRestore(Fetched present) {
        SnapshotHead head = present.head();
        if (head.index() <= target.appliedIndex()) {
            abandon(LOG_WAS_FASTER);
            return;
        }
        state = State.BUSY;
        service.discardState();
        present.progress().beginDiskWait();
        tasks.submit(() -> restoreOrReject(present), restored -> install(present, restored), e -> {
            ProcessErrors.rethrow(e);
            if (isTooNew(present, e)) {
                state = State.STORED;
                return;
            }
            if (UsableSnapshots.isLoss(e) || service.isOutdated()) {
                failed(e);
                target.onStateLost();
                return;
            }
            throw new IllegalStateException(
                    "the state machine discarded its state and could not read the snapshot at index " + head.index()
                            + " (" + e + "). Nothing is lost: remove the cause, and start the node again",
                    e);
        });
    }

    private Runnable restoreOrReject(Fetched present) throws IOException {
        SnapshotHead head = present.head();
        try {
            return restore(present);
        } catch (IOException failure) {
            if (UsableSnapshots.isLoss(failure)) {
                usable.onFailure(head, failure);
            } else if (store.list().stream().noneMatch(head::isSame)) {
                throw new DamagedSnapshotException("it was set aside meanwhile: " + failure.getMessage());
            }
            throw failure;
        }
    }

    /** Asks, and asks again. Once a turn. */
    public void poll(long nowNs) {
        turnedAtNs = nowNs;
        Fetched present = fetched;
        if (present != null && awaitsChunks() && present.head().index() <= target.appliedIndex()) {
            abandon(LOG_WAS_FASTER);
        }
        if (unrestored != null && state == State.IDLE && target.appliedIndex() > appliedAtFailure) {
            putAside(unrestored);
        }
        if (present != null
                && (state == State.VERIFIED || state == State.STORED)
                && withdrawIfDisputed(present.head())) {
            return;
        }
        if (present != null && state == State.VERIFIED && !target.isWritingSnapshot()) {
            discardAndRestore(present);
        }
        if (present != null
                && state == State.STORED
                && !target.isWritingSnapshot()
                && (service.isBetweenEntries() || service.isDiscarded())) {
            skipTo(present.head());
        }
        IncomingPieces incoming = pieces;
        if (present != null && incoming != null) {
            write(present, incoming);
            incoming.poll(nowNs);
        }
    }

    private boolean ask(long position, int count) {
        Fetched present = Objects.requireNonNull(fetched);
        Link link = links.to(present.source());
        link.envelope(frame, SnapshotRequestEncoder.TEMPLATE_ID, SnapshotRequestEncoder.BLOCK_LENGTH);
        SnapshotRequestEncoder request = new SnapshotRequestEncoder();
        request.wrap(frame, Envelope.LENGTH)
                .snapshotId(present.head().id())
                .index(present.head().index())
                .position(position)
                .count(count);
        return link.send(frame, 0, request.limit());
    }

    private void closePieces() {
        if (pieces != null) {
            pieces.close();
            pieces = null;
        }
    }

    /** A disk or a state machine that refuses once may do so for long, and each try costs the member that sends. */
    private void failed(Throwable cause) {
        failedAtNs = turnedAtNs;
        pauseNs = Backoff.after(pauseNs, retryNs, patienceNs);
        String advice = cause instanceof OutOfMemoryError
                ? ". If the heap cannot hold the old state and the new one, override StateMachine.canRestoreBeside"
                : "";
        LOG.log(Level.WARNING, "a snapshot was not fetched, and is tried again: " + cause + advice, cause);
        if (fetched != null && furthest == fetched.length()) {
            target.onUnusable();
        }
        giveUp();
    }

    private void giveUp() {
        Fetched present = fetched;
        fetched = null;
        awaitsDisk = false;
        closePieces();
        state = State.IDLE;
        if (present != null) {
            Warnings.closeOrWarn(LOG, tasks, present.file());
        }
    }

    /** Whether no snapshot is being fetched or installed. */
    public boolean isIdle() {
        return state == State.IDLE;
    }
}
