package io.balsa.internal.request;

import io.balsa.internal.client.SessionMessage;
import io.balsa.internal.request.Mailbox.Block;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The newest messages of one replica to all sessions, because any client may come here after a failover. A broadcast is stored once, and a
 * mailbox refers to it only when the session's run of broadcasts has closed. Not replicated: the numbers of the messages show what a replica lacks.
 * Loop thread.
 */
final class MessageStore {
    /** The messages of sessions, by the ids that their clients know. */
    interface Counts {
        long newest(long session);

        /** How many of the newest are the newest broadcasts, and in no mailbox. */
        long openRun(long session);
    }

    final Counts counts;
    final MessageBudget budget;
    final int groupId;
    final Mailbox broadcasts = new Mailbox(0, _ -> {});

    /** By the ids that the state machine knows. None is empty. */
    private final Long2ObjectHashMap<Mailbox> mailboxes = new Long2ObjectHashMap<>();

    private final Consumer<Mailbox> onEmpty = mailbox -> mailboxes.remove(mailbox.session);
    private final SessionMessage found = new SessionMessage();
    private long foundTerm;
    private long lastBroadcast;

    MessageStore(MessageBudget budget, int groupId, Counts counts) {
        this.counts = counts;
        this.budget = budget;
        this.groupId = groupId;
    }

    @Nullable
    Mailbox mailboxOf(long session) {
        return mailboxes.get(session);
    }

    void add(long session, SessionMessage message, long term) {
        blockFor(session, message.number(), message.length()).add(message.number(), message, term);
    }

    /** As {@link io.balsa.internal.statemachine.Outbox#onRunClosed}. */
    void addRun(long session, long lastNumber, long count) {
        int kept = (int) Math.min(count, Integer.MAX_VALUE);
        if (!broadcasts.isEmpty()) {
            blockFor(session, lastNumber - kept + 1, 0).addRun(lastNumber, lastBroadcast, kept);
        }
    }

    /** The caller adds a record with that number at once. */
    private Block blockFor(long session, long number, int length) {
        Mailbox mailbox = mailboxes.get(session);
        if (mailbox != null && number <= mailbox.lastNumber()) {
            // The state was replaced by an earlier one.
            budget.drop(mailbox);
            mailbox = null;
        }
        Block block = mailbox == null ? null : mailbox.last();
        if (block == null || !block.hasRoomFor(length)) {
            block = budget.take(length, mailbox == null ? 0 : mailbox.bytesFrom(0));
            // Only now, because making room may have removed the mailbox.
            open(session).append(block, lastBroadcast + 1);
        }
        budget.onWritten(block);
        return block;
    }

    void addBroadcast(SessionMessage message, long term) {
        if (broadcasts.isEmpty() || !broadcasts.last().hasRoomFor(message.length())) {
            broadcasts.append(budget.take(message.length(), broadcasts.bytesFrom(0)), 0);
        }
        broadcasts.last().add(++lastBroadcast, message, term);
        budget.onWritten(broadcasts.last());
    }

    /** The next broadcast is a gap. */
    void skipBroadcast() {
        lastBroadcast++;
    }

    /** The broadcast in an open run that so many others follow. */
    long broadcastBefore(long others) {
        return lastBroadcast - others;
    }

    private Mailbox open(long session) {
        Mailbox mailbox = mailboxes.get(session);
        if (mailbox == null) {
            mailbox = new Mailbox(session, onEmpty);
            mailboxes.put(session, mailbox);
        }
        return mailbox;
    }

    /**
     * The first stored message of a session that has at least that number; null for none. It is valid until a message is added to any store of
     * the budget, or another is found here.
     */
    @Nullable
    SessionMessage find(long session, long from, Mailbox.Cursor own, Mailbox.Cursor shared) {
        Mailbox mailbox = mailboxes.get(session);
        long number = from;
        while (mailbox != null && mailbox.seek(own, number) instanceof Block block) {
            number = Math.max(number, block.number(own.record));
            if (!block.isRun(own.record)) {
                return show(block, own.record, number);
            }
            long wanted = block.broadcastOf(own.record, number);
            long last = block.lastNumber(own.record);
            if (broadcasts.seek(shared, wanted) instanceof Block stored
                    && stored.number(shared.record) - wanted <= last - number) {
                return show(stored, shared.record, number + stored.number(shared.record) - wanted);
            }
            number = last + 1;
        }
        return null;
    }

    /** As {@link #find}, in an open run that ends with the number {@code newest}. */
    @Nullable
    SessionMessage findInOpenRun(long from, long newest, Mailbox.Cursor shared) {
        long wanted = broadcastBefore(newest - from);
        return broadcasts.seek(shared, wanted) instanceof Block stored
                ? show(stored, shared.record, from + stored.number(shared.record) - wanted)
                : null;
    }

    private SessionMessage show(Block block, int record, long number) {
        block.show(record, found.to(0, number));
        foundTerm = block.term(record);
        return found;
    }

    /** Of the entry that sent the message which was found last. */
    long foundTerm() {
        return foundTerm;
    }

    void clear() {
        if (!mailboxes.isEmpty()) {
            List.copyOf(mailboxes.values()).forEach(budget::drop);
        }
        budget.drop(broadcasts);
    }
}
