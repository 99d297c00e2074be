package io.balsa.internal.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.CursorChange;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.internal.wire.CursorRequest.Verdict;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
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
    private final CallForms calls;
    private final CallQueue queue;
    private final NanoClock clock;

    /** A request about a cursor has failed. */
    static final class Refusal extends FeedException {
        private static final long serialVersionUID = 1;

        /** Whether the cluster was merely unavailable. */
        final boolean isTransient;
        /** Whether it passes once a new leader has heard all members. */
        final boolean mayPass;

        Refusal(String message, boolean isTransient, boolean mayPass) {
            super(message);
            this.isTransient = isTransient;
            this.mayPass = mayPass;
        }
    }

    FeedCalls(CallForms calls, CallQueue queue, NanoClock clock) {
        this.calls = calls;
        this.queue = queue;
        this.clock = clock;
    }

    public CommandFeed tail(long from) {
        return new FeedReader(this, null, FeedReader.checkIndex(from));
    }

    public CommandFeed tail(String cursor) {
        return new FeedReader(this, CursorRequest.checkName(cursor), CursorRequest.KEEP);
    }

    public CommandFeed tail(String cursor, long from) {
        return new FeedReader(this, CursorRequest.checkName(cursor), FeedReader.checkIndex(from));
    }

    public CompletableFuture<Map<String, Long>> cursors(Duration timeout) {
        return call(new CursorRequest(CursorChange.LIST, "", 0), nanos(timeout), FeedCalls::readCursors);
    }

    public CompletableFuture<Void> delete(String cursor, Duration timeout) {
        CursorRequest request = new CursorRequest(CursorChange.DELETE, CursorRequest.checkName(cursor), 0);
        return call(request, nanos(timeout), ByteBuffer::getLong).thenAccept(index -> {});
    }

    /** @return completed with the cursor's index afterwards */
    CompletableFuture<Long> change(CursorRequest request) {
        return call(request, calls.defaultTimeoutNs(), ByteBuffer::getLong);
    }

    private <T> CompletableFuture<T> call(CursorRequest request, long timeoutNs, Function<ByteBuffer, T> reader) {
        return send(request.encode(), timeoutNs).thenApply(outcome -> switch (outcome) {
            case Outcome.Applied applied -> read(request, applied.result(), reader);
            case Outcome.NotAppended refused -> throw refusal(request, refused.reason());
            case Outcome.Unknown unknown -> throw refusal(request, unknown.reason());
        });
    }

    /** Every request about a cursor is idempotent, so it is repeated when the leader changes. */
    private CompletableFuture<Outcome> send(DirectBuffer payload, long timeoutNs) {
        long beganNs = clock.nanoTime();
        return calls.call(CallForms.CLUSTER, payload, 0, payload.capacity(), timeoutNs)
                .thenCompose(outcome -> {
                    long leftNs = timeoutNs - (clock.nanoTime() - beganNs);
                    boolean isLost = outcome instanceof Outcome.Unknown unknown
                                    && unknown.reason() == Reason.LEADER_LOST
                            || outcome instanceof Outcome.NotAppended refused && refused.reason() == Reason.SUPERSEDED;
                    return isLost && leftNs > 0 ? send(payload, leftNs) : CompletableFuture.completedFuture(outcome);
                });
    }

    private static <T> T read(CursorRequest request, byte[] result, Function<ByteBuffer, T> reader) {
        ByteBuffer reply = ByteBuffer.wrap(result).order(ByteOrder.LITTLE_ENDIAN);
        try {
            int code = Byte.toUnsignedInt(reply.get());
            if (code == Verdict.DONE.ordinal()) {
                return reader.apply(reply);
            }
            if (code < Verdict.values().length) {
                throw refusal(request, Verdict.values()[code]);
            }
            throw new Refusal(failure(request) + "the leader refuses it with the unknown code " + code, false, false);
        } catch (BufferUnderflowException damaged) {
            throw new Refusal(failure(request) + "the leader's reply is damaged", true, false);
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

    private static Refusal refusal(CursorRequest request, Verdict verdict) {
        String why = switch (verdict) {
            case MISSING -> "it has been deleted; open the feed again to create it";
            case BEYOND_LOG ->
                "index " + request.index() + " is beyond the end of the log; is that position from another cluster,"
                        + " or from before a restore?";
            case TOO_MANY -> "there are as many as balsa.limits.max-clients allows; delete one, or raise the limit";
            case MEMBER_NOT_HEARD ->
                "the first cursor needs every member to support cursors, and the leader has not heard them all;"
                        + " start or remove the member that is down";
            default -> "a member runs a release without cursors; upgrade it first";
        };
        return new Refusal(failure(request) + why, false, verdict == Verdict.MEMBER_NOT_HEARD);
    }

    private static Refusal refusal(CursorRequest request, Reason reason) {
        return switch (reason) {
            // That is how a leader answers a request that it does not know.
            case FAILED -> refusal(request, Verdict.EARLIER_RELEASE);
            case OPERATE_ROLE_NEEDED ->
                new Refusal(failure(request) + "that needs a certificate with the role operate", false, false);
            case BUSY, NO_LEADER, NOT_LEADER, DEADLINE, SUPERSEDED, LEADER_LOST ->
                new Refusal(failure(request) + "no leader has confirmed it (" + reason + "); try again", true, false);
            case DISK_FULL ->
                new Refusal(failure(request) + "the cluster's disks are full; free space, and try again", true, false);
            default -> new Refusal(failure(request) + reason, false, false);
        };
    }

    private static String failure(CursorRequest request) {
        return switch (request.change()) {
            case OPEN -> "cannot open the cursor " + request.name() + ": ";
            case MOVE -> "cannot commit the cursor " + request.name() + ": ";
            case DELETE -> "cannot delete the cursor " + request.name() + ": ";
            default -> "cannot list the cursors: ";
        };
    }

    /** Saturates, and leaves room to add a time. */
    static long nanos(Duration timeout) {
        return Math.clamp(TimeUnit.NANOSECONDS.convert(timeout), 0, Long.MAX_VALUE / 4);
    }

    long newReader() {
        return lastReader.incrementAndGet();
    }

    void add(FeedFetch fetch) {
        fetches.add(fetch);
        wakeLoop();
    }

    void wakeLoop() {
        queue.wakeup().wake();
    }

    void checkMayWait() {
        queue.wakeup().checkMayWait();
    }

    boolean isClosed() {
        return queue.isClosed();
    }

    long nowNs() {
        return clock.nanoTime();
    }

    /** The next fetch that a reader has placed; null for none. Loop thread. */
    public @Nullable FeedFetch take() {
        return fetches.poll();
    }
}
