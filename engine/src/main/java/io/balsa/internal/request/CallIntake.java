package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.Request;
import io.balsa.internal.client.Sender;
import io.balsa.internal.eventloop.LoopPart;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.agrona.collections.LongArrayQueue;

/** Takes the requests of this process: the node answers reads itself, and everything else goes to the sender. Loop thread. */
public final class CallIntake implements LoopPart {
    private final Requester requester = new Requester();
    private final Consumer<Request> taker = this::onRequest;
    private final LongConsumer forwarder = this::forward;

    /** Tokens of reads that the state may answer as it is, in their order. */
    private LongArrayQueue late = new LongArrayQueue();

    private final PendingCalls calls;
    private final Sender sender;
    private final Queries queries;
    private boolean forwardsReads;

    public CallIntake(PendingCalls calls, Sender sender, Queries queries) {
        this.calls = calls;
        this.sender = sender;
        this.queries = queries;
    }

    /** Takes what callers have queued, and answers reads that an earlier turn had no time for. @return how many calls these were */
    public int take(long nowNs) {
        forwardsReads = queries.checkBehindFullDisk(forwarder);
        int work = calls.take(nowNs, taker);
        while (!late.isEmpty() && (calls.find(late.peekLong()) == null || queries.hasTimeNow())) {
            Request read = calls.find(late.pollLong());
            if (read != null) {
                read(read);
            }
            work++;
        }
        return work;
    }

    /** Gives up a queue that has grown, when it is empty. */
    @Override
    public void releaseBuffers() {
        if (late.isEmpty() && late.capacity() > LongArrayQueue.MIN_CAPACITY) {
            late = new LongArrayQueue();
        }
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
        request.onReadLocally();
        if (request.kind() == CallForms.QUERY) {
            query(request);
        } else if (late.isEmpty() && queries.hasTimeNow()) {
            read(request);
        } else {
            late.addLong(request.token());
        }
    }

    private void read(Request request) {
        if (queries.isNewEnough(request.leastIndex(), request.ageNs())) {
            queries.answerNow(requester.local(request.token()), request.buffer(), request.offset(), request.length());
        } else {
            query(request);
        }
    }

    private void forward(long token) {
        Request read = calls.find(token);
        if (read != null) {
            queries.onForwarded();
            sender.forward(read);
        }
    }

    private void query(Request request) {
        if (forwardsReads) {
            forward(request.token());
            return;
        }
        if (!queries.add(
                requester.local(request.token()),
                request.deadlineNs(),
                request.leastIndex(),
                request.buffer(),
                request.offset(),
                request.length())) {
            calls.notAppended(request, Reason.BUSY);
        }
    }
}
