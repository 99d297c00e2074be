package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.Request;
import io.balsa.internal.client.lane.ReadLane;
import io.balsa.internal.client.lane.Sender;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.request.QueueLimit.Verdict;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.agrona.collections.LongArrayQueue;
import org.jspecify.annotations.Nullable;

/** Takes the requests of this process: the node answers reads itself, and everything else goes to the sender. Loop thread. */
public final class CallIntake implements LoopPart {
    /** Stands for an empty queue, which then takes no memory in an idle group. Nothing is ever added to it. */
    private static final LongArrayQueue NONE = new LongArrayQueue();

    private final Requester requester = new Requester();
    private final Consumer<Request> taker = this::onRequest;
    private final LongConsumer forwarder = this::forward;

    /** Tokens of reads that the state may answer as it is, and that wait for a turn with time for them, in their order. */
    private LongArrayQueue late = NONE;

    /** Tokens of reads that wait until {@link Queries} admits them, in their order. */
    private LongArrayQueue refused = NONE;

    private final PendingCalls calls;
    private final Sender sender;
    private final ReadLane reads;
    private final Queries queries;
    private boolean forwardsReads;

    /** On the read that was last offered. Those behind it wait for the same reason. */
    private Verdict verdict = Verdict.ADMITTED;

    public CallIntake(PendingCalls calls, Sender sender, Queries queries) {
        this.calls = calls;
        this.sender = sender;
        this.reads = sender.reads();
        this.queries = queries;
        calls.knowVersionFrom(queries.version());
    }

    /** Takes what callers have queued, and answers reads that an earlier turn had no time for. @return how many calls these were */
    public int take(long nowNs) {
        forwardsReads = queries.checkForwarding(forwarder);
        int work = 0;
        while (!refused.isEmpty() && leavesQueue(calls.find(refused.peekLong()))) {
            refused.pollLong();
            work++;
        }
        work += calls.take(nowNs, taker);
        while (!late.isEmpty() && (calls.find(late.peekLong()) == null || queries.hasTimeNow())) {
            Request read = calls.find(late.pollLong());
            if (read != null && !reads.refuseIfLate(read)) {
                read(read);
            }
            work++;
        }
        return work;
    }

    private boolean leavesQueue(@Nullable Request read) {
        return read == null || reads.refuseIfLate(read) || offer(read);
    }

    @Override
    public void releaseBuffers() {
        late = late.isEmpty() ? NONE : late;
        refused = refused.isEmpty() ? NONE : refused;
    }

    @Override
    public boolean isIdle() {
        return calls.isQuiet() && calls.completions().isEmpty();
    }

    private void onRequest(Request request) {
        if (!request.isRead()) {
            sender.add(request);
            return;
        }
        reads.addLocal(request);
        if (request.kind() == CallForms.QUERY) {
            query(request);
        } else if (late.isEmpty() && queries.hasTimeNow()) {
            read(request);
        } else {
            late = defer(request, late);
        }
    }

    private LongArrayQueue defer(Request request, LongArrayQueue queue) {
        LongArrayQueue own = queue == NONE ? new LongArrayQueue() : queue;
        own.addLong(request.token());
        reads.onDeferred();
        return own;
    }

    private void read(Request request) {
        if (queries.isNewEnough(request.leastStaleIndex(), request.ageNs())) {
            reads.onReadLocally(request);
            queries.answerNow(requester.local(request.token()), request.buffer(), request.offset(), request.length());
        } else {
            query(request);
        }
    }

    private void forward(long token) {
        Request read = calls.find(token);
        if (read != null) {
            queries.onForwarded();
            reads.forward(read);
        }
    }

    private void query(Request request) {
        if (!refused.isEmpty() || !offer(request)) {
            queries.load.onReadRefused(verdict);
            refused = defer(request, refused);
        }
    }

    /** @return false if the read has to wait. At the limits of memory only a blocking one does */
    private boolean offer(Request request) {
        verdict = forwardsReads ? verdict : queries.judge(requester.local(request.token()));
        if (forwardsReads || isStarved(request)) {
            if (!forwardsReads) {
                queries.onOffloaded();
            }
            reads.onReadLocally(request);
            forward(request.token());
            return true;
        }
        if (verdict != Verdict.ADMITTED) {
            return false;
        }
        boolean isAdded = queries.add(
                requester,
                request.deadlineNs(),
                request.leastIndex(),
                request.buffer(),
                request.offset(),
                request.length());
        if (isAdded) {
            reads.onReadLocally(request);
        } else if (!request.isBlocking()) {
            calls.notAppended(request, Reason.BUSY);
            return true;
        }
        return isAdded;
    }

    /** A follower must apply all that the leader admits, and has only the rest of its time for reads. The leader divides its time between both. */
    private boolean isStarved(Request read) {
        return verdict == Verdict.BUSY && reads.isDelayed(read) && queries.load.excessLagNs() > 0;
    }
}
