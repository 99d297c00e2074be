package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.CallDesk;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.RecordQueue;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/** Takes the calls that callers placed: a leader appends at once, everybody else holds; reads go to their queue. Loop thread. */
public final class CallIntake implements CallDesk.Taker {
    private static final int LATE_HEADER = Long.BYTES + Integer.BYTES;

    private final Requester requester = new Requester();
    private final CallDesk desk;
    private final Submissions submissions;
    private final Forwards forwards;
    private final Queries queries;
    /** Reads that the state may answer as it is, in their order. */
    private final RecordQueue late;

    public CallIntake(CallDesk desk, Submissions submissions, Forwards forwards, Queries queries, LimitsConfig limits) {
        this.late = new RecordQueue(64, limits.backlogs().maxPendingReadBytes());
        this.desk = desk;
        this.submissions = submissions;
        this.forwards = forwards;
        this.queries = queries;
    }

    @Override
    public void onCall(long token, int kind, DirectBuffer payload, int offset, int length) {
        boolean isTaken = switch (kind) {
            case CallForms.QUERY -> query(token, 0, payload, offset, length);
            case CallForms.READ -> read(token, payload, offset, length);
            default -> submit(token, kind, payload, offset, length);
        };
        if (!isTaken) {
            desk.notAppended(token, Reason.BUSY);
        }
    }

    private boolean query(long token, long leastIndex, DirectBuffer query, int offset, int length) {
        return queries.add(requester.local(token), desk.deadlineNs(token, 0), leastIndex, query, offset, length);
    }

    private boolean read(long token, DirectBuffer call, int offset, int length) {
        if (late.isEmpty() && queries.hasTimeNow()) {
            return answer(token, call, offset, length);
        }
        long position = late.claim(LATE_HEADER + length);
        if (position == RecordQueue.FULL) {
            return false;
        }
        int at = late.offset(position);
        late.buffer().putLong(at, token);
        late.buffer().putInt(at + Long.BYTES, length);
        late.buffer().putBytes(at + LATE_HEADER, call, offset, length);
        return true;
    }

    /** Answers reads that came in a turn that had no time for them. After calls were taken. @return how many */
    public int readLate() {
        int done = 0;
        while (!late.isEmpty() && queries.hasTimeNow()) {
            long position = late.head();
            int at = late.offset(position);
            long token = late.buffer().getLong(at);
            int length = late.buffer().getInt(at + Long.BYTES);
            if (desk.isOpen(token) && !answer(token, late.buffer(), at + LATE_HEADER, length)) {
                desk.notAppended(token, Reason.BUSY);
            }
            late.release(position);
            done++;
        }
        return done;
    }

    private boolean answer(long token, DirectBuffer call, int offset, int length) {
        long index = call.getLong(offset, ByteOrder.LITTLE_ENDIAN);
        long ageNs = call.getLong(offset + Long.BYTES, ByteOrder.LITTLE_ENDIAN);
        int query = offset + 2 * Long.BYTES;
        int queryLength = length - 2 * Long.BYTES;
        if (queries.isNewEnough(index, ageNs)) {
            queries.answerNow(requester.local(token), call, query, queryLength);
            return true;
        }
        return query(token, index, call, query, queryLength);
    }

    private boolean submit(long token, int kind, DirectBuffer command, int offset, int length) {
        // Not past commands that wait here already.
        boolean goesAtOnce = kind == CallForms.SUBMIT && !forwards.hasUnsent();
        return goesAtOnce && submissions.appendAtOnce(token, command, offset, length)
                || forwards.hold(token, kind, command, offset, length);
    }
}
