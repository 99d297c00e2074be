package io.balsa.internal.request;

import io.balsa.internal.client.RecordQueue;
import io.balsa.internal.client.SessionMessage;
import io.balsa.internal.platform.BufferPool;
import java.util.function.ObjLongConsumer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The newest messages to all sessions that may ask for them again, after a restart of the client or a change of its node. Not replicated:
 * the numbers of the messages show what a node lacks. Loop thread.
 */
final class MessageHistory {
    private static final int SESSION_OFFSET = 0;
    private static final int NUMBER_OFFSET = 8;
    private static final int INDEX_OFFSET = 16;
    private static final int TERM_OFFSET = 24;
    private static final int LENGTH_OFFSET = 32;
    private static final int HEADER_LENGTH = 36;

    private final RecordQueue records;
    private final SessionMessage view = new SessionMessage();

    MessageHistory(int maxBytes) {
        records = new RecordQueue(256, maxBytes, BufferPool.NONE);
    }

    /**
     * Drops the oldest to make room.
     *
     * @param session the id that the state machine knows
     * @param term of the message's entry, which may be compacted before the message is repeated
     */
    void add(long session, SessionMessage message, long term) {
        long position = records.claim(HEADER_LENGTH + message.length());
        while (position == RecordQueue.FULL) {
            if (records.isEmpty()) {
                return;
            }
            records.release(records.head());
            position = records.claim(HEADER_LENGTH + message.length());
        }
        UnsafeBuffer buffer = records.buffer();
        int at = records.offset(position);
        buffer.putLong(at + SESSION_OFFSET, session);
        buffer.putLong(at + NUMBER_OFFSET, message.number());
        buffer.putLong(at + INDEX_OFFSET, message.index());
        buffer.putLong(at + TERM_OFFSET, term);
        buffer.putInt(at + LENGTH_OFFSET, message.length());
        buffer.putBytes(at + HEADER_LENGTH, message.buffer(), message.offset(), message.length());
    }

    /** Shows the messages of a session in order and with their terms, addressed to {@code holder}: the id that its present client knows. */
    void replay(long session, long holder, ObjLongConsumer<SessionMessage> receiver) {
        UnsafeBuffer buffer = records.buffer();
        for (long position = records.head(); position < records.tail(); position = records.after(position)) {
            int at = records.offset(position);
            if (records.isInUse(position) && buffer.getLong(at + SESSION_OFFSET) == session) {
                view.to(holder, buffer.getLong(at + NUMBER_OFFSET))
                        .at(buffer.getLong(at + INDEX_OFFSET))
                        .payload(buffer, at + HEADER_LENGTH, buffer.getInt(at + LENGTH_OFFSET));
                receiver.accept(view, buffer.getLong(at + TERM_OFFSET));
            }
        }
    }
}
