package io.balsa.typed;

import io.balsa.api.MessageListener;
import io.balsa.api.OutcomeException;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.internal.client.SessionWatch;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.typed.MergedRows.Range;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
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
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.typed");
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

    private @Nullable Splitter<?, ?, K> splitter;

    /** The subscription, the query for split keys, or one page of each unread range. They are finished together. */
    private List<Call<?>> inFlight = List.of();

    private Step step = Step.SUBSCRIBE;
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

    private record Splitter<Q, R, K>(Protocol<?, Q, R> protocol, Q query, Function<R, List<K>> keysOf) {}

    private enum Step {
        SUBSCRIBE,
        SPLIT,
        READ
    }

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
     * Reads several ranges of the table at once. Each page begins after the last key of the one before, so without this a copy reads one
     * page in each round trip. With it, one page of each range is in flight. If the state machine rejects the query, as an earlier release
     * of the service does, the copy logs that and reads one range.
     *
     * @param query answer it with {@link TablePage#splitKeys}. It is sent before the first page, and again after each gap
     * @param keysOf takes the keys out of that answer
     * @return this copy
     */
    public <Q, R> TableCopy<K, V> inRanges(Protocol<?, Q, R> protocol, Q query, Function<R, List<K>> keysOf) {
        splitter = new Splitter<>(protocol, query, keysOf);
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
     * Merges what has arrived, and subscribes or requests the next pages if that is due. A call that fails for a passing reason, such as a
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
            inFlight = List.of(); // their outcomes may be from before the gap
            step = Step.SUBSCRIBE;
            merged.onGap();
        }
        if (!inFlight.isEmpty() && inFlight.stream().allMatch(call -> call.outcome.isDone())) {
            hasNews = true;
            finishAll();
        }
        // Only the index of a page in flight tells whether it is older than a message, so messages wait for it.
        if (inFlight.isEmpty() || step != Step.READ) {
            hasNews |= mergeMessages();
        }
        if (needsCall() && System.nanoTime() - nextCallNs >= 0) {
            inFlight = start(source, cluster);
            for (Call<?> call : inFlight) {
                var _ = call.outcome.whenComplete((_, _) -> wakeUp());
            }
        }
        return hasNews;
    }

    private boolean needsCall() {
        return inFlight.isEmpty() && !merged.isComplete();
    }

    /** A page is read linearizably, so it reflects every message that was merged or dropped before. */
    private <C, Q, R> List<Call<?>> start(Source<C, Q, R, K, V> from, ReplicatedStateMachine cluster) {
        TypedClient<C, Q, R> client = from.protocol.client(cluster);
        if (step == Step.SUBSCRIBE) {
            SessionWatch session = new SessionWatch(cluster);
            Step next = splitter == null ? Step.READ : Step.SPLIT;
            return List.of(new Call<>(client.submit(from.subscribe), session, _ -> step = next));
        }
        if (step == Step.SPLIT && splitter != null) {
            return List.of(split(splitter, cluster));
        }
        return merged.unread().stream()
                .<Call<?>>map(range -> read(range, from, client))
                .toList();
    }

    private <Q, R> Call<R> split(Splitter<Q, R, K> by, ReplicatedStateMachine cluster) {
        return new Call<>(by.protocol.client(cluster).query(by.query), null, answer -> {
            merged.split(by.keysOf.apply(answer.result()));
            step = Step.READ;
        });
    }

    private <C, Q, R> Call<R> read(Range<K> range, Source<C, Q, R, K, V> from, TypedClient<C, Q, R> client) {
        return new Call<>(
                client.query(from.pageQuery.apply(Optional.ofNullable(range.after()))),
                null,
                answer -> merged.onPage(range, answer.index(), from.pageOf.apply(answer.result())));
    }

    /** If one throws, the ranges of the later ones stay unread. */
    private void finishAll() {
        List<Call<?>> calls = inFlight;
        inFlight = List.of();
        long nowNs = System.nanoTime();
        nextCallNs = nowNs + RETRY_NS;
        boolean mustPause = false;
        for (Call<?> call : calls) {
            mustPause |= !finish(call);
        }
        nextCallNs = mustPause ? nextCallNs : nowNs;
    }

    /** @return false if it has to be repeated */
    private <R> boolean finish(Call<R> call) {
        TypedOutcome<R> outcome;
        try {
            outcome = call.outcome.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException undecodable ? undecodable : e;
        }
        if (call.session != null && !call.session.confirm()) {
            return false; // subscribes again, in the session
        }
        switch (outcome) {
            case TypedOutcome.Applied<R> applied -> {
                call.onApplied.accept(applied);
                return true;
            }
            case TypedOutcome.Rejected<R> rejected
            when step == Step.SPLIT -> {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "a TableCopy reads one page at a time, because its query for split keys was rejected: "
                                + rejected.message());
                step = Step.READ;
                return true;
            }
            case TypedOutcome.NotAppended<R>(Reason reason) when isTransient(reason) -> {}
            case TypedOutcome.Unknown<R> _ -> {} // if the cause lasts, the next call is refused for it
            default -> outcome.result(); // throws
        }
        return false;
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
