package io.balsa.internal.request;

import io.balsa.api.Identity;
import io.balsa.api.Reason;
import io.balsa.codec.ReadIndexRequestEncoder;
import io.balsa.codec.RequestsDecoder.RequestDecoder;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.RecordQueue;
import io.balsa.internal.core.Raft;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.eventloop.TimeBudget;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.request.QueueLimit.Verdict;
import io.balsa.internal.request.SenderQueue.Account;
import io.balsa.internal.statemachine.GuardedStateMachine;
import io.balsa.internal.statemachine.ResultBuffer;
import io.balsa.internal.statemachine.VersionInForce;
import io.balsa.internal.wire.Envelope;
import io.balsa.node.Counter;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.Plausible;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Linearizable reads (ReadIndex, dissertation §6.4), in the order in which they came. All that arrive in one turn share one
 * question: a leader confirms its leadership with a round of its own, a follower asks the leader for a read index. When the
 * answer is there and applied, all of them are answered here, in several turns when that takes long. A question that gets no answer is asked
 * again, and whichever answer comes first counts: a read changes nothing, so that is always allowed. Loop thread.
 */
public final class Queries implements LoopPart {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node");

    private static final int SOURCE_OFFSET = 0;
    private static final int CORRELATION_OFFSET = 8;
    private static final int DEADLINE_OFFSET = 16;
    private static final int KIND_OFFSET = 24;
    private static final int LENGTH_OFFSET = 28;
    private static final int LEAST_INDEX_OFFSET = 32;
    private static final int HEADER_LENGTH = 40;
    private static final long NEVER = Long.MIN_VALUE;

    final LoadLimit load;

    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer(0);
    private final ReadIndexRequestEncoder request = new ReadIndexRequestEncoder();
    private final Requester requester = new Requester();
    private final LoopContext context;
    private final GuardedStateMachine machine;
    private final ResultBuffer result;
    private final Answers answers;
    private final RecordQueue reads;
    private final ReadQuestions questions;
    private final TimeBudget share;
    private final TimeBudget shareAtOnce;
    /** Asked for each answer, because a snapshot can replace the state between two calls of {@link #serve}. */
    private final LongSupplier appliedIndex;

    /** Whether this replica is on the other side of a dispute (Rule 53). */
    private final BooleanSupplier opposesLeader;

    /** Null in an idle replica. */
    private @Nullable Runnable reporter;

    /** Whose query runs. */
    private Requester asking = requester;

    private int waiting;
    private long askedUpTo;
    private long lastQuestion;
    private long lastAskedNs;
    private long knownTerm;
    private int knownLeader;
    private long pausedUntilNs;
    /** In which reads were answered at once. */
    private long turnNs = NEVER;

    private long publishedIndex;
    private boolean isBehindFullDisk;
    /** Whatever was acknowledged before is in the state; {@link #NEVER} while that is not known. */
    private long freshAtNs = NEVER;

    public Queries(
            LoopContext context,
            GuardedStateMachine machine,
            ResultBuffer result,
            Answers answers,
            LoadLimit load,
            LongSupplier appliedIndex,
            BooleanSupplier opposesLeader) {
        this.opposesLeader = opposesLeader;
        this.appliedIndex = appliedIndex;
        this.load = load;
        this.context = context;
        this.machine = machine;
        this.result = result;
        this.answers = answers;
        this.share = new TimeBudget(context.clock(), context.raftConfig().electionTimeoutNs());
        this.shareAtOnce = new TimeBudget(context.clock(), context.raftConfig().electionTimeoutNs());
        LimitsConfig.Backlogs backlogs = context.limits().backlogs();
        this.reads = new RecordQueue(1024, backlogs.maxPendingReadBytes(), context.pool());
        this.questions = new ReadQuestions(backlogs.maxReadRounds());
    }

    /** Whether the reads that wait are few enough for another (Rule 89). */
    Verdict judge(Requester from) {
        return load.judgeRead(from, answers.channelTo(from));
    }

    /** Takes a read over, or refuses it, so that its {@code Sender} repeats it. */
    void offer(Requester from, long deadlineNs, long leastIndex, DirectBuffer query, int offset, int length) {
        Verdict verdict = judge(from);
        if (verdict == Verdict.ADMITTED && !add(from, deadlineNs, leastIndex, query, offset, length)) {
            verdict = Verdict.BUSY;
        }
        if (verdict != Verdict.ADMITTED) {
            load.onReadRefused(verdict);
            answers.putOff(from, verdict, load.readStall);
        }
    }

    /**
     * Takes a read over.
     *
     * @param leastIndex that the state must reflect; 0 for any
     * @return false when there is no room
     */
    boolean add(Requester from, long deadlineNs, long leastIndex, DirectBuffer query, int offset, int length) {
        if (isFull()) {
            return false;
        }
        long position = reads.claim(HEADER_LENGTH + length);
        if (position == RecordQueue.FULL) {
            return false;
        }
        UnsafeBuffer buffer = reads.buffer();
        int at = reads.offset(position);
        buffer.putLong(at + SOURCE_OFFSET, from.source);
        buffer.putLong(at + CORRELATION_OFFSET, from.correlationId);
        buffer.putLong(at + DEADLINE_OFFSET, deadlineNs);
        buffer.putLong(at + LEAST_INDEX_OFFSET, leastIndex);
        buffer.putInt(at + KIND_OFFSET, from.kind);
        buffer.putInt(at + LENGTH_OFFSET, length);
        buffer.putBytes(at + HEADER_LENGTH, query, offset, length);
        load.readerOf(from).onQueued(1);
        waiting++;
        return true;
    }

    /** A client's read with a freshness, on any member. One that this turn has no time for becomes a linearizable read. */
    void addRemote(Requester from, RequestDecoder read, DirectBuffer query, int offset, int length) {
        long index = read.session();
        long ageNs = read.sequence();
        long deadlineNs = context.clock().nowNs() + from.timeoutNs;
        if (index < 0 || ageNs < 0) {
            answers.notAppended(from, Reason.FAILED);
        } else if (isNewEnough(index, ageNs)
                && answers.hasRoomFor(from)
                && !load.readCost.hasBacklog()
                && hasTimeNow()) {
            answerNow(from, query, offset, length);
        } else {
            offer(from, deadlineNs, index, query, offset, length);
        }
    }

    /** Whether the state reflects that index and was the newest so long ago. 0 is no demand; without any, only the newest state will do. */
    boolean isNewEnough(long index, long ageNs) {
        if (machine.service().isHalted() || opposesLeader.getAsBoolean()) {
            return false;
        }
        if (ageNs == 0) {
            return index > 0 && appliedIndex.getAsLong() >= index;
        }
        // Not the time of the turn: the process may have been paused since, and the query be younger than that.
        long nowNs = context.clock().nowNs() + context.clock().elapsedNs();
        return appliedIndex.getAsLong() >= index && freshAtNs != NEVER && nowNs - freshAtNs <= ageNs;
    }

    /** Whether this turn may answer another read that needs no leader: it has the time, and the state is that of a whole entry. */
    boolean hasTimeNow() {
        if (context.clock().nowNs() != turnNs) {
            turnNs = context.clock().nowNs();
            shareAtOnce.begin(Long.MAX_VALUE);
        }
        return machine.service().isReadable() && shareAtOnce.allowsAnother();
    }

    /** Answers a read from the state as it is. */
    void answerNow(Requester from, DirectBuffer query, int offset, int length) {
        long beganNs = context.clock().elapsedNs();
        answer(from, query, offset, length);
        long tookNs = context.clock().elapsedNs() - beganNs;
        load.readCost.addUnqueued(tookNs);
        warnIfSlow(tookNs);
        context.counters().add(Counter.QUERIES, 1);
    }

    /**
     * Whether reads have to go to the leader: this node lacks committed entries because its disk is full, or was until a moment ago (Rule 46),
     * or its state is not the leader's (Rule 53). Once a turn. The reads that wait are then removed, and those of this process passed to {@code forward}.
     */
    boolean checkForwarding(LongConsumer forward) {
        Raft raft = context.raft();
        isBehindFullDisk =
                (isBehindFullDisk || raft.diskSpace().isFull()) && raft.commitIndex() < raft.knownCommitIndex();
        boolean forwards = isBehindFullDisk || opposesLeader.getAsBoolean();
        while (forwards && !reads.isEmpty()) {
            Requester from = requesterAt(reads.head());
            remove(reads.head());
            askAnew();
            if (from.kind == Requester.LOCAL) {
                forward.accept(from.correlationId);
            } else {
                answers.notAppended(from, Reason.NOT_LEADER);
            }
        }
        return forwards;
    }

    /** Before {@link #onForwarded}, so that another thread never takes such a read for one with a different cause. */
    void onOffloaded() {
        context.counters().queryOffloaded();
    }

    void onForwarded() {
        context.counters().add(Counter.QUERIES_FORWARDED, 1);
    }

    VersionInForce version() {
        return machine.service().version();
    }

    /** How many wait for their answer. */
    public int waiting() {
        return waiting;
    }

    /** Position behind the reads that wait now. */
    long end() {
        return reads.tail();
    }

    /** Whether all reads before such a position were answered. */
    boolean areServedBefore(long position) {
        return reads.isEmpty() || reads.head() >= position;
    }

    /** Whether there is no room for more. */
    public boolean isFull() {
        return waiting >= context.limits().maxPendingReads();
    }

    /** Asks on behalf of the reads that nothing was asked for yet. Before the core replicates. */
    public void ask() {
        if (reads.isEmpty()) {
            return;
        }
        if (machine.service().isHalted()) {
            refuseAll();
            return;
        }
        watchLeader();
        boolean isOverdue = isOverdue();
        if (isOverdue || questions.isEmpty()) {
            dropAbandoned();
        }
        boolean isAsked = askedUpTo >= reads.tail() || questions.isFull();
        if (isAsked && !isOverdue) {
            return;
        }
        if (context.isLeader()) {
            questions.add(reads.tail(), context.openRead(), context.clock().nowNs());
            questions.answerNewest(context.raft().readIndex());
            askedUpTo = reads.tail();
        } else if (context.leaderId() != 0 && context.clock().nowNs() - pausedUntilNs >= 0) {
            askLeader(context.leaderId(), isAsked);
        }
    }

    /** The leader's answer to a question, and so to every earlier one; negative when it does not lead. */
    public void onReadIndex(long question, long readIndex) {
        if (context.isLeader() || readIndex > Plausible.MOST_COUNTED) {
            return;
        }
        if (question > lastQuestion || !questions.isAsked(question)) {
            return;
        }
        if (readIndex >= 0) {
            questions.answerUpTo(question, readIndex);
        } else {
            pausedUntilNs = context.clock().nowNs() + context.raftConfig().heartbeatIntervalNs();
            askAnew();
        }
    }

    /** Answers what may be answered now, as far as the turn has time for it. @return how many */
    public int serve() {
        long applied = appliedIndex.getAsLong();
        if (applied != publishedIndex) {
            publishedIndex = applied;
            context.counters().set(Counter.APPLIED_INDEX, applied);
        }
        if (questions.isEmpty()) {
            load.readCost.onIdle();
            return 0;
        }
        if (!machine.service().isReadable() || opposesLeader.getAsBoolean()) {
            return 0;
        }
        if (context.leaderId() != knownLeader || context.raft().term() != knownTerm) {
            // What was asked under another leader is asked anew, and nothing unconfirmed is taken for confirmed.
            return 0;
        }
        long confirmed = context.isLeader() ? context.raft().confirmedRound() : Long.MAX_VALUE;
        if (!questions.isAnswered(confirmed, applied)) {
            load.readCost.onIdle();
            return 0;
        }
        long roundNs = questions.takeRoundNs(confirmed, applied, context.clock().nowNs());
        if (roundNs >= 0) {
            load.onReadRound(roundNs);
        }
        share.begin(waiting, load.beginSlice(load.readCost, waiting));
        int served = serveConfirmed(confirmed, applied);
        warnIfSlow(load.readCost.end(served, questions.isAnswered(confirmed, applied)));
        context.counters().add(Counter.QUERIES, served);
        return served;
    }

    private int serveConfirmed(long confirmed, long applied) {
        int most = context.limits().appliesPerTurn();
        int served = 0;
        while (questions.isAnswered(confirmed, applied)) {
            freshAtNs = questions.oldestAskedAtNs();
            long end = questions.oldestEnd();
            while (reads.head() < end) {
                if (served == most || !share.allowsAnother()) {
                    return served;
                }
                answer(reads.head());
                served++;
            }
            questions.removeOldest();
        }
        return served;
    }

    private void warnIfSlow(long tookNs) {
        if (tookNs > context.raftConfig().electionTimeoutNs()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "node " + context.raft().envelope().nodeId() + ": a query took " + tookNs / 1_000_000
                            + " ms, which is longer than the election timeout. The node sent no heartbeats or replies"
                            + " meanwhile. Divide the query into shorter ones (docs/develop/calls.md#slow-queries)");
        }
    }

    /** As {@link ResultBuffer#trim}, for the results of queries and of commands. */
    public void trimResults() {
        result.trim();
        machine.trimResults();
    }

    /** Between turns: gives up memory that is not in use. */
    @Override
    public void releaseBuffers() {
        reads.releaseBuffers();
        questions.shrink();
        reporter = null;
        result.releaseBuffers();
    }

    @Override
    public boolean isIdle() {
        return waiting() == 0;
    }

    /** The loop has ended: drops the reads that still wait. */
    public void discard() {
        reads.discard();
    }

    /** The node ends: whoever still waits elsewhere is told. */
    public void close() {
        while (!reads.isEmpty()) {
            answers.notAppended(requesterAt(reads.head()), Reason.CLOSED);
            remove(reads.head());
        }
    }

    /** @param isAgain whether that is for reads that were asked for already: then it takes no place among the questions */
    private void askLeader(int leader, boolean isAgain) {
        Link link = context.links().to(leader);
        link.envelope(frame, ReadIndexRequestEncoder.TEMPLATE_ID, ReadIndexRequestEncoder.BLOCK_LENGTH);
        request.wrap(frame, Envelope.LENGTH).correlationId(lastQuestion + 1);
        if (link.send(frame, 0, request.limit())) {
            lastQuestion++;
            lastAskedNs = context.clock().nowNs();
            if (!isAgain) {
                questions.add(reads.tail(), lastQuestion, lastAskedNs);
                askedUpTo = reads.tail();
            }
        }
    }

    private void watchLeader() {
        boolean isSame = context.leaderId() == knownLeader && context.raft().term() == knownTerm;
        if (!isSame) {
            knownLeader = context.leaderId();
            knownTerm = context.raft().term();
            pausedUntilNs = context.clock().nowNs();
            askAnew();
        }
    }

    /** Whether an answer of the leader is missed. Earlier questions stay, because their answers may only be late. */
    private boolean isOverdue() {
        long patienceNs = context.raftConfig().electionTimeoutNs() / 2;
        return !context.isLeader() && questions.isAnyOpen() && context.clock().nowNs() - lastAskedNs > patienceNs;
    }

    private void askAnew() {
        load.readCost.onIdle();
        questions.clear();
        askedUpTo = reads.head();
    }

    /** Rule 49. A client looks for another node when it hears that this one does not lead. */
    private void refuseAll() {
        while (!reads.isEmpty()) {
            Requester from = requesterAt(reads.head());
            answers.notAppended(from, from.kind == Requester.LOCAL ? Reason.DIVERGED : Reason.NOT_LEADER);
            remove(reads.head());
        }
        askAnew();
    }

    /** Without a leader that answers nothing is served: make room for others where nobody waits any more. */
    private void dropAbandoned() {
        while (!reads.isEmpty()) {
            long head = reads.head();
            if (!isOver(head) && answers.isWanted(requesterAt(head))) {
                return;
            }
            answers.notAppended(requesterAt(head), context.leaderId() == 0 ? Reason.NO_LEADER : Reason.DEADLINE);
            remove(head);
        }
    }

    private void answer(long position) {
        Requester from = requesterAt(position);
        // PendingCalls knows whether a local call is over.
        boolean isTooLate = from.kind != Requester.LOCAL && isOver(position);
        if (isTooLate) {
            answers.notAppended(from, Reason.DEADLINE);
        } else if (reads.buffer().getLong(reads.offset(position) + LEAST_INDEX_OFFSET) > appliedIndex.getAsLong()) {
            // The state is the newest, so this cluster has not committed that index.
            answers.notAppended(from, Reason.FAILED);
        } else if (!answers.hasRoomFor(from)) {
            answers.unknown(from, Reason.BUSY);
        } else if (answers.isWanted(from)) {
            int at = reads.offset(position);
            int length = reads.buffer().getInt(at + LENGTH_OFFSET);
            Account reader = load.readerOf(from);
            load.readCost.chargeTo(reader);
            answer(from, reads.buffer(), at + HEADER_LENGTH, length);
            load.readCost.onResults(1, result.length());
            reader.onDone(1, context.clock().nowNs());
            release(position);
            return;
        }
        remove(position);
    }

    private boolean isOver(long position) {
        long deadlineNs = reads.buffer().getLong(reads.offset(position) + DEADLINE_OFFSET);
        return context.clock().nowNs() - deadlineNs >= 0;
    }

    private void answer(Requester from, DirectBuffer query, int offset, int length) {
        Reason failure = run(from, query, offset, length);
        if (failure == null) {
            answers.applied(from, appliedIndex.getAsLong(), context.raft().term(), result);
        } else {
            answers.notAppended(from, failure);
        }
    }

    /** A local caller ends with this process, so only a remote one could carry the query to another member. */
    private @Nullable Reason run(Requester from, DirectBuffer query, int offset, int length) {
        Identity caller = context.authorizer().callerOf(from);
        if (from.kind == Requester.LOCAL) {
            return machine.query(caller, query, offset, length, result.reset());
        }
        asking = from;
        reporter = reporter == null ? this::reportRunning : reporter;
        context.clock().queryWatch().begin(reporter);
        try {
            return machine.query(caller, query, offset, length, result.reset());
        } finally {
            context.clock().queryWatch().end();
        }
    }

    /** In a frame of its own, because the replies of this turn may have to wait for messages. */
    private void reportRunning() {
        ReplyBatch report = new ReplyBatch(context, null, asking.kind, asking.source);
        report.running(asking.correlationId);
        report.flush();
        report.close();
        context.transport().flush();
    }

    private Requester requesterAt(long position) {
        int at = reads.offset(position);
        UnsafeBuffer buffer = reads.buffer();
        return requester.set(
                buffer.getInt(at + KIND_OFFSET),
                buffer.getLong(at + SOURCE_OFFSET),
                buffer.getLong(at + CORRELATION_OFFSET));
    }

    /** Without a result. */
    private void remove(long position) {
        load.readerOf(requesterAt(position)).onDropped(1);
        release(position);
    }

    private void release(long position) {
        waiting--;
        reads.release(position);
    }
}
