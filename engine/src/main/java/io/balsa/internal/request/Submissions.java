package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.codec.EntryType;
import io.balsa.core.Raft;
import io.balsa.internal.client.CallDesk;
import io.balsa.internal.client.OwnSession;
import io.balsa.node.Counter;
import org.agrona.DirectBuffer;

/** Appends commands to the leader's log, and notes who waits for them. Loop thread. */
public final class Submissions {
    private final Requester requester = new Requester();
    private final Submission own = new Submission();
    private final LoopContext context;
    private final PendingEntries pending;
    private final CallDesk desk;
    private final Answers answers;
    private final StageTimes stages;
    private final OwnSession session;
    private long sequence;
    private int inBatch;

    public Submissions(
            LoopContext context, PendingEntries pending, Answers answers, StageTimes stages, Callers callers) {
        this.context = context;
        this.pending = pending;
        this.desk = callers.desk();
        this.session = callers.session();
        this.answers = answers;
        this.stages = stages;
    }

    /** Who calls in this process. */
    public record Callers(CallDesk desk, OwnSession session) {}

    /** Whether this node leads, and is not handing over, so that commands can be appended here. */
    boolean isOpen() {
        return context.raft().takesCommands();
    }

    /** Number for the next command of this process that has no session. */
    long nextSequence() {
        return ++sequence;
    }

    /**
     * Appends a command of this process.
     *
     * @param number of it in the session; 0 for a command without
     * @return its index, or why not, as {@link Raft#append} says
     */
    long append(long token, long number, DirectBuffer payload, int offset, int length) {
        if (stages.isDue()) {
            stages.begin(desk.calledAtNs(token, stages.nowNs()));
        }
        if (number != 0) {
            own.of(EntryType.ONCE, session.id(), session.sequence(number));
        } else {
            own.of(EntryType.COMMAND, context.process(), ++sequence);
        }
        long index = append(own.payload(payload, offset, length));
        if (index > 0) {
            desk.mayApply(token, true);
            expect(index, requester.local(token));
        }
        return index;
    }

    /** Appends a command that just came, when the session of this process allows that at once. @return whether it did */
    boolean appendAtOnce(long token, DirectBuffer payload, int offset, int length) {
        if (!isOpen() || !session.isReady()) {
            return false;
        }
        long number = session.isOpen() ? desk.numbers().take() : 0;
        desk.number(token, number);
        boolean isAppended = append(token, number, payload, offset, length) > 0;
        if (!isAppended) {
            desk.number(token, 0);
        }
        return isAppended;
    }

    /** Appends what somebody else sent, or says why not. */
    void append(Requester from, Submission sent) {
        if (sent.type != EntryType.SESSION && stages.isDue()) {
            stages.begin(stages.nowNs());
        }
        long index = append(sent);
        if (index > 0) {
            expect(index, from);
        } else {
            answers.notAppended(from, index == Raft.BUSY ? Reason.BUSY : Reason.NOT_LEADER);
        }
    }

    /** Ends a turn. */
    public void endBatch() {
        if (inBatch > 0) {
            context.counters().add(Counter.BATCHES, 1);
            context.counters().add(Counter.COMMANDS, inBatch);
            inBatch = 0;
        }
    }

    private long append(Submission entry) {
        context.raft().origin(entry.session, entry.sequence, context.clock().nowMs());
        long index = context.raft().append(entry.type, entry.buffer, entry.offset, entry.length);
        if (index > 0 && entry.type != EntryType.SESSION) {
            inBatch++;
            stages.framed(index);
            context.counters().add(Counter.COMMAND_BYTES, entry.length);
        }
        return index;
    }

    private void expect(long index, Requester from) {
        if (pending.isAt(index)) {
            // An entry of an earlier leadership of this node stood there. It was truncated here, but may live
            // elsewhere.
            Requester earlier = new Requester();
            pending.take(index, earlier);
            answers.unknown(earlier, Reason.LEADER_LOST);
        }
        pending.add(index, context.raft().term(), from);
    }
}
