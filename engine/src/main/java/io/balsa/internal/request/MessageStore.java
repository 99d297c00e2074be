package io.balsa.internal.request;

import io.balsa.internal.client.SessionMessage;
import io.balsa.internal.request.Mailbox.Block;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The newest messages of one replica to all sessions, because any client may come here after a failover. A broadcast is stored once. Not
 * replicated: the numbers of the messages show what a replica lacks. Loop thread.
 */
final class MessageStore {
    final MessageBudget budget;
    final int groupId;
    final Mailbox broadcasts = new Mailbox(0, _ -> {});

    /** By the ids that the state machine knows. None is empty. */
    private final Long2ObjectHashMap<Mailbox> mailboxes = new Long2ObjectHashMap<>();

    private final Consumer<Mailbox> onEmpty = mailbox -> mailboxes.remove(mailbox.session);
    private final SessionMessage found = new SessionMessage();
    private long foundTerm;
    private long lastBroadcast;

    MessageStore(MessageBudget budget, int groupId) {
        this.budget = budget;
        this.groupId = groupId;
    }

    @Nullable
    Mailbox mailboxOf(long session) {
        return mailboxes.get(session);
    }

    /** @param broadcast as in {@link io.balsa.internal.statemachine.Outbox#send} */
    void add(long session, SessionMessage message, long term, long broadcast) {
        if (broadcast > lastBroadcast) {
            lastBroadcast = broadcast;
            addBroadcast(message, term);
        }
        Mailbox mailbox = mailboxes.get(session);
        if (mailbox != null && message.number() <= mailbox.lastNumber()) {
            // The state was replaced by an earlier one.
            budget.drop(mailbox);
            mailbox = null;
        }
        int length = broadcast == 0 ? message.length() : 0;
        Block block = mailbox == null ? null : mailbox.last();
        if (block == null || !(block.hasRoomFor(length) || continuesRun(block, message, broadcast))) {
            if (broadcast != 0 && !broadcasts.isEmpty()) {
                // Its listeners may be among the sessions that are still to come, so it must not be the oldest block.
                budget.onWritten(broadcasts.last());
            }
            block = budget.take(length, mailbox == null ? 0 : mailbox.bytesFrom(0));
            // Only now, because making room may have removed the mailbox.
            open(session).append(block, lastBroadcast + 1);
        }
        if (broadcast == 0) {
            block.add(message.number(), message, term);
        } else {
            block.addBroadcast(message.number(), broadcast);
        }
        budget.onWritten(block);
    }

    private static boolean continuesRun(Block block, SessionMessage message, long broadcast) {
        return broadcast != 0 && block.continuesRun(message.number(), broadcast);
    }

    private void addBroadcast(SessionMessage message, long term) {
        if (broadcasts.isEmpty() || !broadcasts.last().hasRoomFor(message.length())) {
            broadcasts.append(budget.take(message.length(), broadcasts.bytesFrom(0)), 0);
        }
        broadcasts.last().add(lastBroadcast, message, term);
        budget.onWritten(broadcasts.last());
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
