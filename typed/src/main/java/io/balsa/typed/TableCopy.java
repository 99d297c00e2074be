package io.balsa.typed;

import io.balsa.api.MessageListener;
import io.balsa.api.OutcomeException;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.internal.client.SessionWatch;
import java.time.Duration;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of a replicated {@link Table} of any size. It subscribes, reads the table in pages while it changes, and merges pages and
 * messages by their log indexes. After a gap in the messages it does that again.
 *
 * <p>Pass {@link #listener} to the builder of a client or node, and call {@link #poll} with that client in a loop. The listener only queues
 * messages. Everything else belongs to one thread, and the rows change only inside {@code poll}. A copy has no thread, and needs no closing.
 *
 * @param <K> keys, of any type that a table takes
 * @param <V> values
 */
public final class TableCopy<K, V> {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Source<?, ?, ?, K, V> source;
    private final MessageListener listener;
    private final MergedRows<K, V> merged = new MergedRows<>();
    private final NavigableMap<K, V> view = Collections.unmodifiableNavigableMap(merged.rows);

    /** Each merges one message. */
    private final Queue<Runnable> messages = new LinkedBlockingQueue<>();

    private final AtomicBoolean hasGap = new AtomicBoolean();
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile int maxQueuedMessages = 1 << 20;

    private @Nullable Call<?> inFlight;
    private boolean isSubscribed;
    private long nextCallNs = System.nanoTime();

    /**
     * Takes the changes that one message stands for. Valid only during the call that receives it.
     *
     * @param <K> keys
     * @param <V> values
     */
    public interface Changes<K, V> {
        /** The row was inserted or updated, and this is its whole new value. */
        void put(K key, V value);

        /** The row was removed. */
        void remove(K key);
    }

    private record Source<C, Q, R, K, V>(
            Protocol<C, Q, R> protocol,
            C subscribe,
            Function<Optional<K>, Q> pageQuery,
            Function<R, TablePage<K, V>> pageOf) {}

    /** @param session null for a query, which needs none */
    private record Call<R>(
            CompletableFuture<TypedOutcome<R>> outcome,
            @Nullable SessionWatch session,
            Consumer<TypedOutcome.Applied<R>> onApplied) {}

    /**
     * Creates an empty copy. The functions are called inside {@link #poll}.
     *
     * @param subscribe a command after which the state machine sends every change to the caller's session. It may be applied repeatedly
     * @param pageQuery makes the query for the rows after a key, or for the first rows. Answer it with {@link TablePage#of}
     * @param pageOf takes the page out of that answer
     * @param changesOf reports the changes in a message, of which there may be any number. It gets all messages of the session, in order
     */
    public <C, Q, R> TableCopy(
            Protocol<C, Q, R> protocol,
            C subscribe,
            Function<Optional<K>, Q> pageQuery,
            Function<R, TablePage<K, V>> pageOf,
            BiConsumer<R, Changes<K, V>> changesOf) {
        source = new Source<>(protocol, subscribe, pageQuery, pageOf);
        listener = protocol.numberedMessages(
                (_, index, message) -> enqueue(() -> changesOf.accept(message, new ChangesAt(index))), this::onGap);
    }

    /**
     * Limits the messages that wait for {@link #poll}, by default to 1,048,576. A further one counts as a gap.
     *
     * @return this copy
     */
    public TableCopy<K, V> maxQueuedMessages(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("maxQueuedMessages must be positive, but is " + count);
        }
        maxQueuedMessages = count;
        return this;
    }

    /**
     * The listener for the builder's {@code messages}. It does not wait for {@link #poll}, so it suits ordered delivery too.
     * {@link MessageListener#all} joins it with those of other copies.
     */
    public MessageListener listener() {
        return listener;
    }

    /** An unmodifiable view of the rows. Unless the copy {@link #isComplete}, some may be missing or out of date. */
    public NavigableMap<K, V> rows() {
        return view;
    }

    /** The present rows as a table that later polls do not change. Takes constant time. */
    public Table<K, V> toTable() {
        return new Table<>(merged.rows);
    }

    /** Whether every page was read since the last known gap. A complete copy still lags by the messages that it has not received. */
    public boolean isComplete() {
        return merged.isComplete() && !hasGap.get();
    }

    /**
     * Merges what has arrived, and subscribes or requests the next page if that is due. A call that fails for a passing reason, such as a
     * failover, is repeated. Other failures are thrown, as is an exception of the functions; the next poll then tries again.
     *
     * @param cluster the client or node that has the {@link #listener}
     * @param maxWait how long to wait if nothing has arrived; zero for a polled client
     * @return whether a message, an outcome or a gap had arrived
     * @throws IllegalArgumentException if the state machine rejects a call, or its reply cannot be decoded
     * @throws IllegalStateException if the cluster opens no sessions, or {@code cluster} is a view without one, so that no change would arrive
     * @throws OutcomeException if a page is too long, its query throws, or the client is closed or not authorized
     */
    public boolean poll(ReplicatedStateMachine cluster, Duration maxWait) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        wakeUps.drainPermits();
        if (advance(cluster)) {
            return true;
        }
        long waitNs = TimeUnit.NANOSECONDS.convert(maxWait);
        var _ = wakeUps.tryAcquire(needsCall() ? Math.min(waitNs, RETRY_NS) : waitNs, TimeUnit.NANOSECONDS);
        return advance(cluster);
    }

    private boolean advance(ReplicatedStateMachine cluster) {
        boolean hasNews = hasGap.getAndSet(false);
        if (hasNews) {
            inFlight = null; // its outcome may be from before the gap
            isSubscribed = false;
            merged.onGap();
        }
        if (inFlight instanceof Call<?> call && call.outcome.isDone()) {
            inFlight = null;
            hasNews = true;
            finish(call);
        }
        // Only the index of a page in flight tells whether it is older than a message, so messages wait for it.
        if (inFlight == null || !isSubscribed) {
            hasNews |= mergeMessages();
        }
        if (needsCall() && System.nanoTime() - nextCallNs >= 0) {
            inFlight = start(source, cluster);
            var _ = inFlight.outcome.whenComplete((_, _) -> wakeUp());
        }
        return hasNews;
    }

    private boolean needsCall() {
        return inFlight == null && !merged.isComplete();
    }

    /** A page is read linearizably, so it reflects every message that was merged or dropped before. */
    private <C, Q, R> Call<R> start(Source<C, Q, R, K, V> from, ReplicatedStateMachine cluster) {
        TypedClient<C, Q, R> client = from.protocol.client(cluster);
        if (!isSubscribed) {
            SessionWatch session = new SessionWatch(cluster);
            return new Call<>(client.submit(from.subscribe), session, _ -> isSubscribed = true);
        }
        return new Call<>(
                client.query(from.pageQuery.apply(merged.position())),
                null,
                answer -> merged.onPage(answer.index(), from.pageOf.apply(answer.result())));
    }

    private <R> void finish(Call<R> call) {
        long nowNs = System.nanoTime();
        nextCallNs = nowNs + RETRY_NS;
        TypedOutcome<R> outcome;
        try {
            outcome = call.outcome.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException undecodable ? undecodable : e;
        }
        if (call.session != null && !call.session.confirm()) {
            return; // subscribes again, in the session
        }
        switch (outcome) {
            case TypedOutcome.Applied<R> applied -> {
                call.onApplied.accept(applied);
                nextCallNs = nowNs;
            }
            case TypedOutcome.NotAppended<R>(Reason reason) when isTransient(reason) -> {}
            case TypedOutcome.Unknown<R> _ -> {} // if the cause lasts, the next call is refused for it
            default -> outcome.result(); // throws
        }
    }

    private static boolean isTransient(Reason reason) {
        return switch (reason) {
            case BUSY,
                    NO_LEADER,
                    NOT_LEADER,
                    DEADLINE,
                    SUPERSEDED,
                    LEADER_LOST,
                    FORGOTTEN,
                    DIVERGED,
                    DISK_FULL,
                    OUT_OF_ORDER,
                    GROUP_STOPPED,
                    TOO_MANY_CLIENTS,
                    NO_FREE_SESSION -> true;
            default -> false;
        };
    }

    private boolean mergeMessages() {
        int count = messages.size();
        try {
            for (int i = 0; i < count; i++) {
                messages.remove().run();
            }
        } catch (RuntimeException | Error e) {
            onGap();
            throw e;
        }
        return count > 0;
    }

    private void enqueue(Runnable merge) {
        if (messages.size() < maxQueuedMessages) {
            messages.add(merge);
            wakeUp();
        } else {
            onGap();
        }
    }

    private void onGap() {
        hasGap.set(true);
        wakeUp();
    }

    private void wakeUp() {
        if (wakeUps.availablePermits() == 0) {
            wakeUps.release();
        }
    }

    private final class ChangesAt implements Changes<K, V> {
        private final long index;

        ChangesAt(long index) {
            this.index = index;
        }

        @Override
        public void put(K key, V value) {
            if (merged.lacks(key, index)) {
                merged.rows.put(key, value);
            }
        }

        @Override
        public void remove(K key) {
            if (merged.lacks(key, index)) {
                merged.rows.remove(key);
            }
        }
    }
}
