package io.balsa.internal.statemachine;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The messages and evictions of a transaction, which wait for its commit. Messages beyond the budget become gaps, as they would in the store.
 * Loop thread.
 */
final class HeldOutputs {
    /** In place of a session. */
    static final long ALL = 0;

    /** In place of the length of a message that is not delivered. */
    static final int GAP = -1;

    private static final int EVICTION = -2;
    private static final int HEADER = Long.BYTES + Integer.BYTES;
    private static final int MOST_BYTES = 1 << 30;
    private static final int LONGEST_KEPT = 1 << 20;

    /** The public ids of the evicted sessions. */
    final LongArrayList evicted = new LongArrayList();

    private final long limit;
    private ExpandableArrayBuffer records = new ExpandableArrayBuffer();
    private int end;

    /** Null up to the limit. From then on every message is a gap, so that their order no longer matters. */
    private @Nullable Long2LongCounterMap gapsBySession;

    interface Receiver {
        /** @param session may be {@link #ALL}, and {@code length} may be {@link #GAP} */
        void deliver(long session, DirectBuffer message, int offset, int length);

        void evict(long session);
    }

    HeldOutputs(long budgetBytes) {
        limit = Math.min(budgetBytes, MOST_BYTES);
    }

    /** As {@link Receiver#deliver}. */
    void addMessage(long session, DirectBuffer message, int offset, int length) {
        if (gapsBySession == null && end + length > limit) {
            gapsBySession = new Long2LongCounterMap(0);
        }
        if (gapsBySession != null && session != ALL) {
            gapsBySession.incrementAndGet(session);
        } else if (gapsBySession != null || length == GAP) {
            addHeader(session, GAP);
        } else {
            addHeader(session, length);
            records.putBytes(end, message, offset, length);
            end += length;
        }
    }

    void addEviction(long session) {
        evicted.addLong(session);
        addHeader(session, EVICTION);
    }

    private void addHeader(long session, int length) {
        records.putLong(end, session);
        records.putInt(end + Long.BYTES, length);
        end += HEADER;
    }

    /** Passes them on in their order. */
    void releaseTo(Receiver receiver) {
        for (int at = 0; at < end; ) {
            long session = records.getLong(at);
            int length = records.getInt(at + Long.BYTES);
            if (length == EVICTION) {
                receiver.evict(session);
            } else {
                receiver.deliver(session, records, at + HEADER, length);
            }
            at += HEADER + Math.max(0, length);
        }
        if (gapsBySession != null) {
            gapsBySession.forEach((session, count) -> {
                for (long left = count; left > 0; left--) {
                    receiver.deliver(session, records, 0, GAP);
                }
            });
        }
    }

    void clear() {
        end = 0;
        evicted.clear();
        gapsBySession = null;
        if (records.capacity() > LONGEST_KEPT) {
            records = new ExpandableArrayBuffer();
        }
    }
}
