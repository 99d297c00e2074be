package io.balsa.internal.statemachine;

import io.balsa.api.Identity;
import io.balsa.codec.CommandOrder;
import io.balsa.internal.wire.ResultBlock;
import org.jspecify.annotations.Nullable;

/** What is remembered of one client. A part of the replicated state. Loop thread. */
final class Session {
    // Flags in a snapshot.
    private static final int HAS_CHAIN = 1;
    private static final int IS_EVICTED = 2;
    private static final int WAS_EVICTED = 4;

    final long id;
    final RetainedResults results;
    /** Its key in the queue of {@link Sessions}, or else of the leader's deadlines, in their time: never later than it is due. Not replicated. */
    long queuedAt;

    // The entry of its last activity, and the silence since then that leaders have logged (Rule 77).
    long activeIndex;
    long activeTerm;
    long silentMs;

    /** By the leader's clock. Not replicated. */
    long silentSinceNs;

    /** The first authenticated caller that used it; null while there was none. Only its name counts. */
    @Nullable
    Identity owner;

    /** The id that the state machine knows: that of the first in a chain of resumed sessions. */
    long publicId;

    /** Tells it from a session with the same id in another cluster; 0 for one that an entry {@code OPEN} began. */
    int check;

    /** Of the request that opened it, by which a repetition finds it, or that resumed it; 0 for none. */
    long token;

    /** The timeout of a session that its client keeps alive; 0 for any other. At most {@link #timeoutMs}. */
    long idleMs;

    /** The id in the commands of its present client: its own while it is open, that of its successor, or 0 once it has ended. */
    long holder;

    /** Null until an outcome is kept. */
    @Nullable
    KeptOutcomes kept;

    /** Null while no number is held. */
    @Nullable
    HeldNumbers held;

    /** Whether the state machine has asked to end it, which the next entry does (Rule 78). */
    boolean isEvicted;

    /** Whether it has ended that way, so that every replica can tell its client. */
    boolean wasEvicted;

    /** How long it is remembered after its last command, or after its end. */
    final long timeoutMs;

    private long activeMs;

    /** The number of the last message before its open run. */
    private long messages;

    /** Null unless it gets broadcasts: it is open, and not evicted. */
    private @Nullable Broadcasts broadcasts;

    /** Their count before its open run. */
    private long earlierBroadcasts;

    /** No ordered command with a lower number is applied any more. */
    private long nextNumber;

    /** Whether the command before {@link #nextNumber} was applied, so that its chain can go on. */
    private boolean hasChain;

    Session(long id, long timeoutMs, long nowMs, BlockPool pool) {
        this.results = new RetainedResults(pool);
        this.id = id;
        this.publicId = id;
        this.holder = id;
        this.timeoutMs = timeoutMs;
        this.activeMs = nowMs;
    }

    /** Whether it takes commands. One that does not only answers what became of them. */
    boolean isOpen() {
        return holder == id;
    }

    /** The check that goes with {@link #id}. Two histories can resume a session at the same index, so each resumption has its own. */
    int ownCheck() {
        return id == publicId ? check : check ^ Long.hashCode(token);
    }

    boolean isKeptAlive() {
        return idleMs > 0 && isOpen();
    }

    /** Whether that caller may use it. Where plain text is accepted at all, it may do everything. */
    boolean isOpenTo(@Nullable Identity caller) {
        return caller == null || owner == null || owner.name().equals(caller.name());
    }

    /** As {@link #isOpenTo}, for an entry that is applied: the first authenticated caller becomes the owner (Rule 40). */
    boolean claim(@Nullable Identity caller) {
        if (owner == null) {
            owner = caller;
        }
        return isOpenTo(caller);
    }

    /** Rule 60: decides whether a batch of new commands is applied. {@code order}: the code of its {@link CommandOrder}. */
    boolean advance(int order, long first, int count) {
        if (order == CommandOrder.NONE.value()) {
            return true;
        }
        if (first < nextNumber) {
            return false;
        }
        boolean isInOrder = order == CommandOrder.FIRST.value() || (hasChain && first == nextNumber);
        if (isInOrder || order == CommandOrder.OLDEST.value()) {
            nextNumber = first + count;
            hasChain = isInOrder;
        }
        return isInOrder;
    }

    /** Rule 72: a command of a guarded batch was rejected. */
    void endChain() {
        hasChain = false;
    }

    /** Where the outcome of a single command is recorded. */
    RetainedResults resultsOf(long number) {
        RetainedResults own = held == null ? null : held.find(number);
        return own == null ? results : own;
    }

    /** Rule 71. @return false if the command came first, so that its result lasts only until the client releases it */
    boolean hold(long number, BlockPool pool) {
        if (results.areNew(number, 1)) {
            held = held == null ? new HeldNumbers() : held;
            held.add(number, pool);
        }
        return !results.areKept(number, 1);
    }

    /** A number is settled. If it was held, its outcome joins the others, or a late copy of the command would be new again. */
    void endHold(long number, long index, long term) {
        RetainedResults own = resultsOf(number);
        if (held == null || own == results) {
            return;
        }
        held.remove(number);
        held = held.size() == 0 ? null : held;
        if (!results.areNew(number, 1)) {
            return;
        }
        if (own.areKept(number, 1)) {
            results.keep(number, own.recall(number, new ResultBlock()));
        } else {
            results.refuse(number, index, term);
        }
    }

    long keptBytes() {
        return kept == null ? 0 : kept.maxLength();
    }

    /** Of its results and kept answers. */
    long heapBytes() {
        return results.heapBytes() + (held == null ? 0 : held.sum(RetainedResults::heapBytes)) + keptBytes();
    }

    /** The part of {@link #heapBytes} that {@link #dropResults} can shrink. */
    long droppableBytes() {
        return results.droppableBytes()
                + (held == null ? 0 : held.sum(RetainedResults::droppableBytes))
                + (kept == null ? 0 : kept.droppableBytes());
    }

    /** Drops long results until the pool retains at most that much. Kept answers go first, because each was given once. */
    void dropResults(long untilRetained, BlockPool pool) {
        if (kept != null) {
            kept.dropResults(untilRetained, pool);
        }
        results.dropResults(untilRetained);
        if (held != null) {
            held.dropResults(untilRetained);
        }
    }

    /** Forgets the oldest of its kept answers beyond so many bytes. */
    void forgetAnswers(long maxBytes, BlockPool pool) {
        if (kept != null) {
            long before = keptBytes();
            kept.trim(Long.MIN_VALUE, maxBytes);
            pool.addRetained(keptBytes() - before);
        }
    }

    /** The client sent something. */
    void touch(long nowMs) {
        activeMs = Math.max(activeMs, nowMs);
    }

    /** How many messages were sent to it: the number of the newest. */
    long messages() {
        return messages + openRun();
    }

    void messages(long sent) {
        closeRun();
        messages = sent;
    }

    /** How many of its newest messages are the newest {@link Broadcasts}. */
    long openRun() {
        return broadcasts == null ? 0 : broadcasts.count - earlierBroadcasts;
    }

    void closeRun() {
        long run = openRun();
        if (broadcasts != null && run > 0) {
            // First, because the outbox may ask for the open run while it makes room.
            broadcasts.outbox.onRunClosed(publicId, messages + run, run);
            messages += run;
            earlierBroadcasts += run;
        }
    }

    /** @param source of the broadcasts that it gets from now on; null for none */
    void listenTo(@Nullable Broadcasts source) {
        closeRun();
        broadcasts = source;
        earlierBroadcasts = source == null ? 0 : source.count;
    }

    /** How long it lasts without activity, or is remembered if it has ended. */
    long allowedSilenceMs() {
        return isKeptAlive() ? idleMs : timeoutMs;
    }

    /** When it ends unless the client sends something, or is forgotten if it has ended. Never decreases. */
    long endsAtMs() {
        return activeMs + allowedSilenceMs();
    }

    void write(SectionOutput into) {
        into.putLong(id).putLong(timeoutMs).putLong(activeMs);
        results.write(into);
    }

    /**
     * Reads what {@link #write} wrote behind the id, up to the results.
     *
     * @throws java.nio.BufferUnderflowException when these bytes are no session; so does an {@link IllegalArgumentException} say
     */
    static Session read(long id, SectionInput from, BlockPool pool) {
        return new Session(id, from.getLong(), from.getLong(), pool);
    }

    /** Follows {@link #write} once session events are on. */
    void writeTerms(SectionOutput into) {
        into.putLong(publicId).putLong(holder).putLong(idleMs).putInt(check);
        KeptOutcomes.write(kept, into);
    }

    void readTerms(SectionInput from, BlockPool pool) {
        publicId = from.getLong();
        holder = from.getLong();
        idleMs = from.getLong();
        check = from.getInt();
        kept = new KeptOutcomes();
        kept.read(from, pool);
        kept = keptBytes() == 0 ? null : kept;
    }

    /** Follows {@link #writeTerms} once the order is on. */
    void writeOrder(SectionOutput into) {
        int flags = (hasChain ? HAS_CHAIN : 0) | (isEvicted ? IS_EVICTED : 0) | (wasEvicted ? WAS_EVICTED : 0);
        into.putLong(nextNumber).put((byte) flags);
    }

    void readOrder(SectionInput from) {
        nextNumber = from.getLong();
        int flags = from.get();
        hasChain = (flags & HAS_CHAIN) != 0;
        isEvicted = (flags & IS_EVICTED) != 0;
        wasEvicted = (flags & WAS_EVICTED) != 0;
    }

    /** Follows its held numbers once the leader expires sessions. */
    void writeActivity(SectionOutput into) {
        into.putLong(activeIndex).putLong(activeTerm).putLong(silentMs);
    }

    void readActivity(SectionInput from) {
        activeIndex = from.getLong();
        activeTerm = from.getLong();
        silentMs = from.getLong();
    }

    /** Only for the cache of the last session. */
    static boolean is(@Nullable Session session, long id) {
        return session != null && session.id == id;
    }
}
