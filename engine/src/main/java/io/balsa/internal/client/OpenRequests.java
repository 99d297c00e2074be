package io.balsa.internal.client;

import io.balsa.api.Reason;
import org.agrona.DirectBuffer;

/**
 * The requests of all open calls, with their payloads, until they are answered: those that were sent, and those that wait. On the
 * wire a request is known by its call's token. It gets a new token each time it is sent again, so that a late or repeated answer
 * to an earlier sending is ignored. Without that, such an answer could end a call whose command is appended later.
 *
 * <p>Requests leave in the order in which their calls were placed. They are handed out by the position of their record, where
 * everything stands that a frame needs: looking up the call for each field would miss the cache while thousands are under way.
 * Loop thread.
 */
public final class OpenRequests {
    /** No position. */
    public static final long NONE = -1;

    private static final int TOKEN = 0;
    private static final int KIND = 8;
    private static final int LENGTH = 12;
    private static final int SENT_IN = 16;
    private static final int DEADLINE = 24;
    /** Of a command in the session of this process; 0 while it has none. */
    private static final int NUMBER = 32;

    private static final int HEADER_LENGTH = 40;
    private static final long NOT_SENT = 0;
    /** In place of an epoch: sent, and to be sent once more as it was. */
    private static final long REPEATED = -1;
    /** Bytes behind a request that waits for long before it is carried on. */
    private static final int CARRIED_BEHIND = 4096;
    /** And so many times its own length. */
    private static final long CARRIED_FOR_ONE = 8;

    private final CallDesk desk;
    private final OwnSession session;
    private final RecordQueue records;
    /** Nothing before this position waits to be sent. */
    private long unsentFrom;
    /** The first that waits for the session; {@link #NONE} when none does. */
    private long blockedAt = NONE;
    /** The first about the cluster that waits for a newer leader; {@link #NONE} when none does. Nobody looks at it meanwhile. */
    private long unansweredAt = NONE;

    public OpenRequests(CallDesk desk, OwnSession session) {
        this.desk = desk;
        this.session = session;
        this.records = desk.held();
    }

    /** Takes over a call, to be sent. @return false when there is no room */
    public boolean add(long token, int kind, DirectBuffer payload, int offset, int length) {
        carryOldest();
        long position = records.claim(HEADER_LENGTH + length);
        if (position == RecordQueue.FULL) {
            return false;
        }
        // First, so that the record is given up with the call, whatever happens to either.
        long number = desk.hold(token, position);
        if (number == 0 && kind == CallForms.SUBMIT && session.isOpen()) {
            // Now, because by the time that it leaves the cache may have lost the call.
            number = numberFor(token);
        }
        int record = records.offset(position);
        records.buffer().putLong(record + TOKEN, token);
        records.buffer().putInt(record + KIND, kind);
        records.buffer().putInt(record + LENGTH, length);
        records.buffer().putLong(record + SENT_IN, NOT_SENT);
        records.buffer().putLong(record + DEADLINE, desk.deadlineNs(token, 0));
        records.buffer().putLong(record + NUMBER, number);
        records.buffer().putBytes(record + HEADER_LENGTH, payload, offset, length);
        return true;
    }

    /**
     * Records are given back in their order. So a request about the cluster, which may wait for an hour, goes behind those that came after it:
     * they would else take up all room, though they are answered.
     */
    private void carryOldest() {
        long oldest = records.head();
        if (records.size() < CARRIED_BEHIND || kind(oldest) != CallForms.CLUSTER) {
            return;
        }
        int length = HEADER_LENGTH + payloadLength(oldest);
        long position = records.size() < CARRIED_FOR_ONE * length ? RecordQueue.FULL : records.claim(length);
        if (position != RecordQueue.FULL) {
            records.buffer().putBytes(records.offset(position), records.buffer(), records.offset(oldest), length);
            desk.hold(token(position), position);
            records.release(oldest);
            if (sentIn(position) == NOT_SENT && unansweredAt == NONE) {
                unsentFrom = Math.min(unsentFrom, position);
            }
        }
    }

    /** Whether requests may wait to be sent. */
    public boolean hasUnsent() {
        if (unansweredAt != NONE && session.isAnswered()) {
            unsentFrom = Math.min(unsentFrom, unansweredAt);
            unansweredAt = NONE;
        }
        return Math.max(unsentFrom, records.head()) < records.tail();
    }

    /**
     * The first request from a position on that waits to be sent, and whose caller still waits. One whose caller lost patience
     * meanwhile is told so.
     *
     * @param from 0 for the first of all
     * @return its position, valid during this turn, or {@link #NONE}
     */
    public long nextUnsent(long from, long nowNs) {
        long position = Math.max(from, Math.max(unsentFrom, records.head()));
        if (from == 0) {
            blockedAt = NONE;
        }
        while (position < records.tail()) {
            if (isUnsentAt(position)) {
                if (deadlineNs(position) - nowNs <= 0) {
                    expire(position);
                } else if (mayLeave(position)) {
                    return position;
                } else if (kind(position) == CallForms.CLUSTER) {
                    unansweredAt = unansweredAt == NONE ? position : Math.min(unansweredAt, position);
                } else if (blockedAt == NONE && records.isInUse(position)) {
                    blockedAt = position;
                }
            }
            position = after(position);
        }
        return NONE;
    }

    private void expire(long position) {
        if (isInDoubt(position)) {
            desk.unknown(token(position), Reason.DEADLINE);
        } else {
            desk.notAppended(token(position), Reason.DEADLINE);
        }
    }

    /**
     * Whether a request can be sent now. One about the cluster waits for a node that knows such requests. A command waits while the session is
     * opened, and then gets its number here.
     */
    private boolean mayLeave(long position) {
        if (kind(position) != CallForms.SUBMIT) {
            return kind(position) != CallForms.CLUSTER || session.isAnswered();
        }
        long number = number(position);
        if (number != 0 && !session.has(number)) {
            if (isInDoubt(position)) {
                desk.unknown(token(position), Reason.FORGOTTEN);
                return false;
            }
            number(position, 0);
            number = 0;
        }
        if (!session.isReady()) {
            return false;
        }
        if (number == 0 && session.isOpen()) {
            records.buffer().putLong(records.offset(position) + NUMBER, numberFor(token(position)));
        }
        return true;
    }

    private long numberFor(long token) {
        long number = desk.numbers().take();
        desk.number(token, number);
        return number;
    }

    private void number(long position, long number) {
        records.buffer().putLong(records.offset(position) + NUMBER, number);
        desk.number(token(position), number);
    }

    /** Number of a command in the session of this process; 0 when it goes without. */
    public long number(long position) {
        return records.buffer().getLong(records.offset(position) + NUMBER);
    }

    private boolean isInDoubt(long position) {
        return desk.isInDoubt(token(position));
    }

    /** Whether an open call is a command that takes effect once, however often it is sent. */
    boolean isOnce(long token) {
        return number(desk.heldAt(token)) != 0;
    }

    /** The cluster does not know the session by which a command was sent: it had no effect this time. */
    void onForgotten(long token) {
        session.onForgotten(number(desk.heldAt(token)));
        sendAgain(token);
    }

    /**
     * As {@link #onForgotten(long)}, for a command that this process appended itself, and does not hold any more.
     *
     * @param number  that it had
     * @param command its payload
     */
    public void onForgotten(long token, long number, DirectBuffer command, int offset, int length) {
        session.onForgotten(number);
        if (desk.isInDoubt(token)) {
            desk.unknown(token, Reason.FORGOTTEN);
            return;
        }
        desk.number(token, 0);
        if (!add(token, CallForms.SUBMIT, command, offset, length)) {
            desk.notAppended(token, Reason.BUSY);
        }
    }

    /** Position behind a request: of the next one at the earliest. */
    public long after(long position) {
        // What lay before the head may be overwritten already.
        return position < records.head() ? records.head() : records.after(position);
    }

    /** Position behind all requests. */
    public long end() {
        return records.tail();
    }

    /** Everything before that position has left, or found nobody waiting. */
    public void nothingUnsentBefore(long position) {
        unsentFrom = blockedAt == NONE ? position : Math.min(blockedAt, position);
    }

    /**
     * The request left.
     *
     * @param epoch positive, and never lower than before, as a leader's term is. {@link #loseSentBefore} ends epochs.
     */
    public void sent(long position, long epoch) {
        records.buffer().putLong(records.offset(position) + SENT_IN, epoch);
        desk.mayApply(token(position), !isQueryAt(position));
    }

    /** Whether that is a request that was sent, and that nobody answered. */
    boolean isSent(long token) {
        long position = desk.heldAt(token);
        return position >= 0 && sentIn(position) != NOT_SENT;
    }

    /** Whether any node owes an answer. */
    public boolean hasSent() {
        for (long position = records.head(); position < records.tail(); position = records.after(position)) {
            if (records.isInUse(position) && sentIn(position) != NOT_SENT) {
                return true;
            }
        }
        return false;
    }

    /** What was sent had certainly no effect: send it again. */
    public void sendAgain(long token) {
        long fresh = desk.renew(token);
        long position = desk.heldAt(fresh);
        int record = records.offset(position);
        records.buffer().putLong(record + TOKEN, fresh);
        records.buffer().putLong(record + SENT_IN, NOT_SENT);
        desk.mayApply(fresh, desk.isInDoubt(fresh));
        unsentFrom = Math.min(unsentFrom, position);
    }

    /** What was sent may have had an effect: send it again, because its number keeps it from having another one. */
    void sendAgainInDoubt(long token) {
        desk.doubt(token);
        sendAgain(token);
    }

    /** Another cluster took the place of the one that was asked so far: it may have given the name of this process's session to another. */
    public void loseCluster() {
        loseSentBefore(Long.MAX_VALUE);
        if (session.isOpen()) {
            session.onEnded(session.id());
        }
    }

    /**
     * What was sent in an earlier epoch than this one is not answered any more. Queries are sent again, and so are commands of a session.
     * Others end as unknown, because they may have been appended.
     */
    public void loseSentBefore(long epoch) {
        repeatSentBefore(epoch);
        for (long position = records.head(); position < records.tail(); position = after(position)) {
            if (isSentBefore(epoch, position)) {
                desk.unknown(token(position), Reason.LEADER_LOST);
            }
        }
    }

    /** What was sent in an earlier epoch may have been lost on its way, or be answered yet: what may be sent twice is sent again. */
    public void repeatSentBefore(long epoch) {
        for (long position = records.head(); position < records.tail(); position = after(position)) {
            if (isSentBefore(epoch, position)) {
                repeatIfHarmless(position);
            }
        }
    }

    /** @return false for a request that might take effect twice */
    private boolean repeatIfHarmless(long position) {
        if (isQueryAt(position) || asksForMembers(position)) {
            sendAgain(token(position));
        } else if (number(position) != 0) {
            sendAgainInDoubt(token(position));
        } else {
            return false;
        }
        return true;
    }

    private boolean asksForMembers(long position) {
        return kind(position) == CallForms.CLUSTER
                && ClusterCalls.asksForMembers(buffer(), payloadOffset(position), payloadLength(position));
    }

    /** Whether a request of an earlier epoch is not answered yet. */
    boolean hasSentBefore(long epoch) {
        for (long position = records.head(); position < records.tail(); position = records.after(position)) {
            if (isSentBefore(epoch, position) && sentIn(position) != REPEATED) {
                return true;
            }
        }
        return false;
    }

    /**
     * The leader has answered all commands and queries of these epochs that it received, so those that are still open were lost. A change or a
     * transfer may still be in progress. It is sent once more under the same token, by which this leader recognizes it. Commands without a
     * session end as unknown.
     *
     * @param toEpoch exclusive
     */
    void recoverSentBetween(long fromEpoch, long toEpoch) {
        for (long position = records.head(); position < records.tail(); position = after(position)) {
            if (!isSentBefore(toEpoch, position) || sentIn(position) < fromEpoch || repeatIfHarmless(position)) {
                continue;
            }
            if (kind(position) == CallForms.CLUSTER) {
                retransmit(position);
            } else {
                desk.unknown(token(position), Reason.LEADER_LOST);
            }
        }
    }

    /** Another leader would not recognize the changes and transfers that wait to be sent once more: they count as sent in that epoch. */
    public void cancelRetransmissions(long epoch) {
        for (long position = records.head(); position < records.tail(); position = records.after(position)) {
            if (records.isInUse(position) && sentIn(position) == REPEATED && kind(position) == CallForms.CLUSTER) {
                records.buffer().putLong(records.offset(position) + SENT_IN, epoch);
            }
        }
    }

    /**
     * For a leader that answers no probes. Commands of a session that it has left unanswered for long are sent once more as they were. It drops those that it has, whose
     * answers are still good, and takes those that were lost on their way.
     *
     * @return whether there are any
     */
    public boolean retransmitSentBefore(long epoch) {
        boolean isAny = false;
        for (long position = records.head(); position < records.tail(); position = after(position)) {
            if (isSentBefore(epoch, position) && number(position) != 0) {
                isAny = true;
                retransmit(position);
            }
        }
        return isAny;
    }

    private void retransmit(long position) {
        desk.doubt(token(position));
        records.buffer().putLong(records.offset(position) + SENT_IN, REPEATED);
        unsentFrom = Math.min(unsentFrom, position);
    }

    private boolean isSentBefore(long epoch, long position) {
        return records.isInUse(position) && sentIn(position) != NOT_SENT && sentIn(position) < epoch;
    }

    /** Whether the request of an open call is a query. */
    public boolean isQuery(long token) {
        return isQueryAt(desk.heldAt(token));
    }

    private boolean isQueryAt(long position) {
        return kind(position) == CallForms.QUERY;
    }

    /** What the call asks for, as {@link CallForms} names it. */
    public int kind(long position) {
        return records.buffer().getInt(records.offset(position) + KIND);
    }

    /** How the call is known now. */
    public long token(long position) {
        return records.buffer().getLong(records.offset(position) + TOKEN);
    }

    /** Until when the caller waits. */
    long deadlineNs(long position) {
        return records.buffer().getLong(records.offset(position) + DEADLINE);
    }

    public int payloadLength(long position) {
        return records.buffer().getInt(records.offset(position) + LENGTH);
    }

    /** Where the payload begins in {@link #buffer()}. */
    public int payloadOffset(long position) {
        return records.offset(position) + HEADER_LENGTH;
    }

    /** Holds the payloads; another one after {@link #add}. */
    public DirectBuffer buffer() {
        return records.buffer();
    }

    private boolean isUnsentAt(long position) {
        return records.isInUse(position) && (sentIn(position) == NOT_SENT || sentIn(position) == REPEATED);
    }

    private long sentIn(long position) {
        return records.buffer().getLong(records.offset(position) + SENT_IN);
    }
}
