package io.balsa.internal.client.feed;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.CursorLostException;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.CommandFeed.LogChangedException;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.CursorChange;
import io.balsa.internal.eventloop.Wakeup;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.internal.wire.CursorRequest.Quiet;
import io.balsa.internal.wire.CursorRequest.Verdict;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Opens feeds and changes cursors, for a node and a client alike. Fetches have a queue of their own and are no pending calls: one that waits for
 * new commands has no deadline, and delays neither a close nor the sleep of a group. Any thread.
 */
public final class FeedCalls {
    private final ConcurrentLinkedQueue<FeedFetch> fetches = new ConcurrentLinkedQueue<>();
    private final AtomicLong lastReader = new AtomicLong();
    private final Caller calls;
    private final NanoClock clock;
    private final long leaderTimeoutNs;
    private int process;
    /** Created on first use, because most groups of a host have no reader. */
    private volatile @Nullable FeedSource source;

    /** The node or client that the feeds belong to. */
    public interface Caller {
        /** Sends an administrative request to the leader. */
        CompletableFuture<Outcome> callLeader(DirectBuffer request, long timeoutNs);

        long defaultTimeoutNs();

        Wakeup wakeup();

        boolean isClosed();
    }

    /** A request about a cursor has failed. */
    static final class Refusal extends FeedException {
        private static final long serialVersionUID = 1;

        /** Whether the cluster was merely unavailable. */
        final boolean isTransient;
        /** Null if the leader gave none. */
        final @Nullable Verdict verdict;

        Refusal(String message, boolean isTransient, @Nullable Verdict verdict) {
            super(message);
            this.isTransient = isTransient;
            this.verdict = verdict;
        }
    }

    /**
     * The answer to a request to open a cursor.
     *
     * @param at where the cursor is; null if the request did not name the owner that it would replace
     * @param ownerSince index of the entry by which the owner took the cursor; 0 if the cluster does not record owners yet
     */
    record Opened(
            @Nullable Checkpoint at,
            long ownerSince,
            @Nullable Quiet quiet) {}

    public FeedCalls(Caller calls, NanoClock clock, long leaderTimeoutNs) {
        this.calls = calls;
        this.clock = clock;
        this.leaderTimeoutNs = leaderTimeoutNs;
    }

    /** Before any feed is opened: a random number, which tells this process's readers from those of others. */
    public void seed(int random) {
        process = random;
    }

    public synchronized FeedSource source() {
        if (source == null) {
            source = new FeedSource();
        }
        return source;
    }

    /** Loop thread. */
    public void onTurn(boolean hasLeader, long nowNs) {
        FeedSource watched = source;
        if (watched != null) {
            watched.onTurn(hasLeader, nowNs);
        }
    }

    /** As {@link EndSearches#heldFrom}. Loop thread. */
    public long heldFrom(long nextSerial, long nowNs) {
        FeedSource watched = source;
        return watched == null ? Long.MAX_VALUE : watched.ends.heldFrom(nextSerial, watched, nowNs);
    }

    public CommandFeed tail(long from) {
        return new FeedReader(this, null, checkpointOf(from));
    }

    public CommandFeed tail(Checkpoint from) {
        return new FeedReader(this, null, Objects.requireNonNull(from, "from"));
    }

    public CommandFeed tail(String cursor) {
        return new FeedReader(this, new FeedCursor(this, cursor, CursorRequest.KEEP, null), null);
    }

    public CommandFeed tail(String cursor, long from) {
        Checkpoint at = checkpointOf(from);
        return new FeedReader(this, new FeedCursor(this, cursor, from, at), at);
    }

    public CommandFeed tail(String cursor, Checkpoint from) {
        return new FeedReader(this, new FeedCursor(this, cursor, from.index(), from), from);
    }

    private static @Nullable Checkpoint checkpointOf(long index) {
        return FeedReader.checkIndex(index) == CommandFeed.END ? null : Checkpoint.of(index);
    }

    public CompletableFuture<Map<String, Long>> cursors(Duration timeout) {
        return call(new CursorRequest(CursorChange.LIST, "", 0), nanos(timeout), FeedCalls::readCursors);
    }

    public CompletableFuture<Void> delete(String cursor, Duration timeout) {
        CursorRequest request = new CursorRequest(CursorChange.DELETE, CursorRequest.checkName(cursor), 0);
        return call(request, nanos(timeout), ByteBuffer::getLong).thenAccept(index -> {});
    }

    /** As {@link LogFeed#replayRecord}. */
    CompletableFuture<byte[]> replayRecord() {
        CursorRequest request = new CursorRequest(CursorChange.REPLAY_RECORD, "", 0);
        return call(request, calls.defaultTimeoutNs(), FeedCalls::readRest);
    }

    private static byte[] readRest(ByteBuffer reply) {
        byte[] rest = new byte[reply.remaining()];
        reply.get(rest);
        return rest;
    }

    /** @return completed with the cursor's index afterwards */
    CompletableFuture<Long> change(CursorRequest request) {
        // A leader of 0.10.0 does not know a commit with a quiet time.
        return send(request.encode(), calls.defaultTimeoutNs())
                .thenCompose(
                        outcome -> request.quiet() != null && outcome.equals(new Outcome.NotAppended(Reason.FAILED))
                                ? change(request.withoutQuiet())
                                : CompletableFuture.completedFuture(read(request, outcome, ByteBuffer::getLong)));
    }

    CompletableFuture<Opened> open(CursorRequest request) {
        // Later calls wait for the end, and only a poll would repeat the request.
        long timeoutNs = request.index() == CommandFeed.END ? leaderTimeoutNs : 0;
        return call(request, Math.max(timeoutNs, calls.defaultTimeoutNs()), FeedCalls::readOpened);
    }

    private static Opened readOpened(ByteBuffer reply) {
        long index = reply.getLong();
        if (reply.get(0) == Verdict.OTHER_OWNER.ordinal()) {
            return new Opened(null, index, null);
        }
        if (!reply.hasRemaining()) {
            return new Opened(Checkpoint.of(index), 0, null);
        }
        long ownerSince = reply.getLong();
        Checkpoint at = new Checkpoint(index, reply.getLong(), reply.getLong(), 0);
        return new Opened(at, ownerSince, reply.hasRemaining() ? Quiet.read(reply) : null);
    }

    private <T> CompletableFuture<T> call(CursorRequest request, long timeoutNs, Function<ByteBuffer, T> reader) {
        return send(request.encode(), timeoutNs).thenApply(outcome -> read(request, outcome, reader));
    }

    private static <T> T read(CursorRequest request, Outcome outcome, Function<ByteBuffer, T> reader) {
        return switch (outcome) {
            case Outcome.Applied applied -> read(request, applied.result(), reader);
            case Outcome.NotAppended refused -> throw refusal(request, refused.reason());
            case Outcome.Unknown unknown -> throw refusal(request, unknown.reason());
        };
    }

    /** Every request about a cursor is idempotent, so it is repeated when the leader changes. */
    private CompletableFuture<Outcome> send(DirectBuffer payload, long timeoutNs) {
        long beganNs = clock.nanoTime();
        return calls.callLeader(payload, timeoutNs).thenCompose(outcome -> {
            long leftNs = timeoutNs - (clock.nanoTime() - beganNs);
            boolean isLost = outcome instanceof Outcome.Unknown unknown && unknown.reason() == Reason.LEADER_LOST
                    || outcome instanceof Outcome.NotAppended refused && refused.reason() == Reason.SUPERSEDED;
            return isLost && leftNs > 0 ? send(payload, leftNs) : CompletableFuture.completedFuture(outcome);
        });
    }

    private static <T> T read(CursorRequest request, byte[] result, Function<ByteBuffer, T> reader) {
        ByteBuffer reply = ByteBuffer.wrap(result).order(ByteOrder.LITTLE_ENDIAN);
        try {
            int code = Byte.toUnsignedInt(reply.get());
            if (code == Verdict.DONE.ordinal()
                    || (code == Verdict.OTHER_OWNER.ordinal() && request.change() == CursorChange.OPEN)) {
                return reader.apply(reply);
            }
            if (code == Verdict.OTHER_LOG.ordinal()) {
                String shared = new String(readRest(reply.position(1 + Long.BYTES)), US_ASCII);
                throw new LogChangedException(
                        failure(request) + otherLog(request.index()),
                        shared.isEmpty() ? null : Checkpoint.parse(shared));
            }
            if (code < Verdict.values().length) {
                throw refusal(request, Verdict.values()[code]);
            }
            throw new Refusal(failure(request) + "the leader refuses it with the unknown code " + code, false, null);
        } catch (BufferUnderflowException | IllegalArgumentException damaged) {
            throw new Refusal(failure(request) + "the leader's reply is damaged", true, null);
        }
    }

    private static Map<String, Long> readCursors(ByteBuffer reply) {
        Map<String, Long> cursors = new TreeMap<>();
        while (reply.hasRemaining()) {
            long index = reply.getLong();
            byte[] name = new byte[Byte.toUnsignedInt(reply.get())];
            reply.get(name);
            cursors.put(new String(name, US_ASCII), index);
        }
        return Collections.unmodifiableMap(cursors);
    }

    static FeedException refusal(CursorRequest request, Verdict verdict) {
        boolean isForEvents = request.change() == CursorChange.KEEP_EVENTS;
        String feature = isForEvents ? "events in the feed" : "cursors";
        String why = switch (verdict) {
            case MISSING -> "it has been deleted; open the feed again to create it";
            case BEYOND_LOG ->
                "index " + request.index() + " is beyond the end of the log; is that position from another cluster,"
                        + " or from before a restore?";
            case OTHER_OWNER -> "another reader has taken it over";
            case OTHER_NAME ->
                "it belongs to a client with another name in its certificate; use another cursor, or delete this one"
                        + " with the role operate";
            case AMBIGUOUS ->
                "the cluster was recovered or restored, and this cursor has not been used since, so index "
                        + request.index()
                        + " may be from the log that was lost. If it is from the present log, open the cursor once"
                        + " without an index";
            case UNCONFIRMED -> "the leader no longer has the log at that position, from before a recovery or restore";
            case TOO_MANY ->
                "there are as many as balsa.limits.max-clients allows, or the 16 for a name that is not in"
                        + " balsa.security.feed-readers; delete one, or raise the limit";
            default -> "a member runs a release without " + feature + "; upgrade it first";
        };
        String message = failure(request) + why;
        return switch (verdict) {
            case MISSING, OTHER_OWNER -> new CursorLostException(message);
            case BEYOND_LOG, AMBIGUOUS -> new LogChangedException(message);
            default -> new Refusal(message, false, verdict);
        };
    }

    static String otherLog(long position) {
        return "the cluster's log is not the one that this reader has read up to index " + (position - 1)
                + ": it was restored, recovered or created anew. Continue from a snapshot, or from an index of the"
                + " present log";
    }

    private static FeedException refusal(CursorRequest request, Reason reason) {
        return switch (reason) {
            case OPERATE_ROLE_NEEDED ->
                new Refusal(failure(request) + "that needs " + FeedFailures.NEEDED, false, null);
            case BUSY, NO_LEADER, NOT_LEADER, DEADLINE, SUPERSEDED, LEADER_LOST ->
                new Refusal(failure(request) + "no leader has confirmed it (" + reason + "); try again", true, null);
            case DISK_FULL ->
                new Refusal(failure(request) + "the cluster's disks are full; free space, and try again", true, null);
            default -> new Refusal(failure(request) + reason, false, null);
        };
    }

    private static String failure(CursorRequest request) {
        return switch (request.change()) {
            case OPEN -> "cannot open the cursor " + request.name() + ": ";
            case MOVE -> "cannot commit the cursor " + request.name() + ": ";
            case DELETE -> "cannot delete the cursor " + request.name() + ": ";
            case KEEP_EVENTS -> "cannot read events: ";
            default -> "cannot list the cursors: ";
        };
    }

    /** Saturates, and leaves room to add a time. */
    static long nanos(Duration timeout) {
        return Math.clamp(TimeUnit.NANOSECONDS.convert(timeout), 0, Long.MAX_VALUE / 4);
    }

    long leaderTimeoutNs() {
        return leaderTimeoutNs;
    }

    EndSearches.Search beginSearch() {
        return source().ends.begin(nowNs());
    }

    long newReader() {
        return lastReader.incrementAndGet();
    }

    /** Unique in the cluster, and not 0. */
    long newOwner() {
        return ((long) process << Integer.SIZE) + newReader();
    }

    void add(FeedFetch fetch) {
        fetches.add(fetch);
        wakeLoop();
    }

    void wakeLoop() {
        calls.wakeup().wake();
    }

    void checkMayWait() {
        calls.wakeup().checkMayWait();
    }

    boolean isClosed() {
        return calls.isClosed();
    }

    long nowNs() {
        return clock.nanoTime();
    }

    /** The next fetch that a reader has placed; null for none. Loop thread. */
    public @Nullable FeedFetch take() {
        return fetches.poll();
    }
}
