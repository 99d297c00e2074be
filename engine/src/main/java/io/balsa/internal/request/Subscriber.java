package io.balsa.internal.request;

import io.balsa.internal.client.SessionMessage;
import org.jspecify.annotations.Nullable;

/** The position of one listener in the stored messages of its session: that of this process, or of a linked client. Loop thread. */
class Subscriber extends MessageBudget.Listener {
    /** A listener may wait for a call of its own process, so calls are held for this long at most. */
    private static final long MAX_HOLD_NS = 1_000_000_000;

    private static final long MAX_DEBT_BYTES = 1 << 20;

    /** As its client knows it. */
    final long session;

    final MessageStore store;

    /** The id that the state machine knows; 0 while the session is unknown here, or not open to this listener. */
    long publicId;

    /** The listener has these messages, or knows that it missed them. */
    long heard;

    /** It has these too, once all frames have arrived. */
    long sent;

    private final Mailbox.Cursor cursor = new Mailbox.Cursor();
    private final Mailbox.Cursor broadcastCursor = new Mailbox.Cursor();

    /** It has lost the messages up to this number to the budget. */
    private long skipped;

    /** Of the last gap that was counted, so that its repetition or extension is not. */
    private long gapEnd = -1;

    // While the budget makes room.
    private long firstAwaited;
    private long firstBroadcast = Mailbox.NONE;
    private long backlogBytes;

    /** The bytes of messages that its own commands have caused, less all that it was sent since. */
    private long debt;

    private long highestSent;
    private boolean isHolding;
    private long holdingSinceNs;

    Subscriber(long session, MessageStore store) {
        this.session = session;
        this.store = store;
    }

    /** The first stored message after that number; null for none. {@code newest}: the number of the session's last message. */
    final @Nullable SessionMessage after(long number, long newest) {
        long from = Math.max(number, skipped) + 1;
        long closed = newest - openRun();
        SessionMessage next = from > closed ? null : store.find(publicId, from, cursor, broadcastCursor);
        if (next == null || next.number() > closed) {
            next = store.findInOpenRun(Math.max(from, closed + 1), newest, broadcastCursor);
        }
        return next == null ? null : next.to(session, next.number());
    }

    private long openRun() {
        return publicId == 0 ? 0 : store.counts.openRun(session);
    }

    /** The messages up to that number have left. {@code bytes}: their {@link #costOf cost}. */
    final void onSent(long number, long bytes) {
        if (number > highestSent) {
            debt = Math.max(0, debt - bytes);
            isHolding &= isInDebt();
            highestSent = number;
        }
        sent = number;
    }

    /** It was told that it misses the messages up to that number. */
    final void onGapSent(long number) {
        if (sent > gapEnd) {
            store.budget.onGap(this, sent + 1, number);
        }
        gapEnd = Math.max(gapEnd, number);
        onSent(number, debt);
    }

    static long costOf(SessionMessage message) {
        return Mailbox.HEADER_LENGTH + message.length();
    }

    /** A command of its own session has sent it a message. */
    final void charge(SessionMessage message) {
        debt += costOf(message);
    }

    /**
     * Whether the calls of its process wait for messages. Results are shorter than messages, so a caller with a full window would otherwise cause
     * them faster than it can receive them. The messages that others cause hold nobody.
     */
    final boolean holdsCalls(long nowNs) {
        holdingSinceNs = isHolding ? holdingSinceNs : nowNs;
        debt = nowNs - holdingSinceNs < MAX_HOLD_NS ? debt : 0;
        isHolding = isInDebt();
        return isHolding;
    }

    private boolean isInDebt() {
        return debt > Math.min(MAX_DEBT_BYTES, store.budget.limit() / 16);
    }

    @Override
    final void measureBacklog(boolean withUnconfirmed) {
        Mailbox own = store.mailboxOf(publicId);
        firstAwaited = Math.max(withUnconfirmed ? heard : sent, skipped) + 1;
        firstBroadcast = own == null ? Mailbox.NONE : own.firstBroadcastFrom(firstAwaited);
        long awaitedOfRun = Math.min(openRun(), store.counts.newest(session) - firstAwaited + 1);
        if (awaitedOfRun > 0) {
            firstBroadcast = Math.min(firstBroadcast, store.broadcastBefore(awaitedOfRun - 1));
        }
        backlogBytes = (own == null ? 0 : own.bytesFrom(firstAwaited)) + store.broadcasts.bytesFrom(firstBroadcast);
    }

    @Override
    final long backlogBytes() {
        return backlogBytes;
    }

    @Override
    final long markBacklog() {
        Mailbox own = store.mailboxOf(publicId);
        return (own == null ? 0 : own.await(firstAwaited)) + store.broadcasts.await(firstBroadcast);
    }

    @Override
    final void unmarkBacklog() {
        store.broadcasts.awaitedFrom = Mailbox.NONE;
        if (store.mailboxOf(publicId) instanceof Mailbox own) {
            own.awaitedFrom = Mailbox.NONE;
        }
    }

    @Override
    final boolean skipBacklog() {
        Mailbox own = store.mailboxOf(publicId);
        skipped = Math.max(own == null ? 0 : own.lastNumber(), openRun() == 0 ? 0 : store.counts.newest(session));
        measureBacklog(false);
        boolean isNew = sent > gapEnd;
        gapEnd = skipped;
        return isNew;
    }

    @Override
    public final String toString() {
        return "the listener of session " + publicId + (store.groupId == 0 ? "" : " in group " + store.groupId);
    }
}
