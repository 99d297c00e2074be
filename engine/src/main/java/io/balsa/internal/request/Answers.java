package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.internal.client.lane.Sender;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.statemachine.ResultBuffer;
import io.balsa.internal.wire.ResultBlock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** Brings outcomes to whoever waits for them: a call of this process, a client, or the member that passed it on. Loop thread. */
public final class Answers implements LoopPart {
    private final Int2ObjectHashMap<ReplyBatch> members = new Int2ObjectHashMap<>();
    final List<ReplyBatch> unsent = new ArrayList<>(0);
    private final LoopContext context;
    private final ResultBlock single = new ResultBlock();
    private final Sender sender;
    private final Clients clients;
    private final LoadLimit load;
    private IntPredicate isUp = member -> true;

    public Answers(LoopContext context, Sender sender, Clients clients, LoadLimit load) {
        this.context = context;
        this.sender = sender;
        this.clients = clients;
        this.load = load;
    }

    /** The result of a request that is no batch. */
    public void applied(Requester requester, long index, long term, ResultBuffer result) {
        applied(requester, single.single(result.bytes(), 0, result.length()).at(index, term, false));
    }

    public void applied(Requester requester, ResultBlock results) {
        if (requester.kind == Requester.LOCAL) {
            sender.onQueued(load.longWaitNs());
            sender.onApplied(requester.correlationId, results);
        } else {
            ReplyBatch batch = batchFor(requester);
            if (batch != null) {
                batch.applied(requester.correlationId, results);
            }
        }
    }

    public void notAppended(Requester requester, Reason reason) {
        if (requester.kind != Requester.LOCAL) {
            context.counters().refused(reason);
        }
        putOff(requester, reason);
    }

    /** Refuses a request that its sender repeats, later or in parts, so that it does not count as a failed call. */
    void putOff(Requester requester, Reason reason) {
        putOff(requester, reason, load.commitStall, false);
    }

    /** As {@link #putOff(Requester, Reason)}, for a request that was not admitted (Rule 89). {@code stall}: of its queue. */
    void putOff(Requester requester, QueueLimit.Verdict verdict, Standstill stall) {
        putOff(
                requester,
                verdict == QueueLimit.Verdict.SPLIT ? Reason.TOO_LARGE : Reason.BUSY,
                stall,
                verdict == QueueLimit.Verdict.SLOW_START);
    }

    private void putOff(Requester requester, Reason reason, Standstill stall, boolean isSlowStart) {
        long stalledNs = reason == Reason.BUSY ? stall.ns() : 0;
        if (requester.kind == Requester.LOCAL) {
            sender.onNotAppended(requester.correlationId, reason, stalledNs, isSlowStart);
        } else {
            ReplyBatch batch = batchFor(requester);
            if (batch != null) {
                batch.putOff(requester.correlationId, reason, stalledNs, isSlowStart);
            }
        }
    }

    /** Refuses a remote batch whose predecessor is missing. */
    void outOfOrder(Requester requester, long expectedNumber) {
        context.counters().refused(Reason.OUT_OF_ORDER);
        ReplyBatch batch = batchFor(requester);
        if (batch != null) {
            batch.outOfOrder(requester.correlationId, expectedNumber);
        }
    }

    public void unknown(Requester requester, Reason reason) {
        if (requester.kind == Requester.LOCAL) {
            sender.onUnknown(requester.correlationId, reason);
        } else {
            context.counters().refused(reason);
            ReplyBatch batch = batchFor(requester);
            if (batch != null) {
                batch.unknown(requester.correlationId, reason);
            }
        }
    }

    /** Whether anybody is still there to be told. */
    boolean isWanted(Requester requester) {
        return switch (requester.kind) {
            case Requester.LOCAL -> sender.isPending(requester.correlationId);
            case Requester.CLIENT -> clients.find(requester.source) != null;
            default -> true;
        };
    }

    /** Whether a result for somebody who is there would not be lost at once. */
    boolean hasRoomFor(Requester requester) {
        ReplyBatch batch = requester.kind == Requester.CLIENT ? clients.find(requester.source) : null;
        return batch == null || batch.takesResults();
    }

    /** Where replies to a remote requester wait for room in its link; null if there is no such place. */
    @Nullable
    ReplyChannel channelTo(Requester requester) {
        ReplyBatch batch = switch (requester.kind) {
            case Requester.CLIENT -> clients.find(requester.source);
            case Requester.MEMBER -> members.get((int) requester.source);
            default -> null;
        };
        return batch == null ? null : batch.channel;
    }

    /** Sends what this turn has to tell remote parties. */
    public void flush() {
        if (unsent.isEmpty()) {
            return;
        }
        int kept = 0;
        for (int i = 0; i < unsent.size(); i++) {
            ReplyBatch batch = unsent.get(i);
            if (batch.flush()) {
                batch.listed(false);
            } else {
                unsent.set(kept++, batch);
            }
        }
        for (int i = unsent.size() - 1; i >= kept; i--) {
            unsent.remove(i);
        }
    }

    /** The loop has ended: drops what was not sent. */
    public void discard() {
        unsent.forEach(ReplyBatch::close);
        members.forEachInt((id, batch) -> batch.close());
        context.clientMemory().close();
    }

    /** Between turns: gives up the batches that have nothing to send. */
    @Override
    public void releaseBuffers() {
        single.clear();

        if (unsent.isEmpty() && !members.isEmpty()) {
            members.forEachInt((id, batch) -> batch.close());
            members.clear();
        }
    }

    /** Replies to a member that is not up then wait without turns. The caller gives the loop a turn when that member is back. */
    public void watchMembers(IntPredicate isMemberUp) {
        isUp = isMemberUp;
    }

    /** Whether every reply has left, or waits for a member that is down. */
    @Override
    public boolean isIdle() {
        for (int i = 0; i < unsent.size(); i++) {
            int member = unsent.get(i).channel.memberId;
            if (member == 0 || isUp.test(member)) {
                return false;
            }
        }
        return true;
    }

    private @Nullable ReplyBatch batchFor(Requester requester) {
        ReplyBatch batch = requester.kind == Requester.CLIENT
                ? clients.find(requester.source)
                : memberBatch((int) requester.source);
        if (batch != null && !batch.isListed()) {
            batch.listed(true);
            unsent.add(batch);
            batch.queued(load.longWaitNs());
        }
        return batch;
    }

    private ReplyBatch memberBatch(int memberId) {
        ReplyBatch batch = members.get(memberId);
        if (batch == null) {
            batch = new ReplyBatch(context, null, Requester.MEMBER, memberId);
            members.put(memberId, batch);
        }
        return batch;
    }
}
