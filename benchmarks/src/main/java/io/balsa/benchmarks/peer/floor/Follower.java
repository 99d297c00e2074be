package io.balsa.benchmarks.peer.floor;

import io.aeron.ControlledFragmentAssembler;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import java.io.IOException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;

/** Appends the leader's batches, acknowledges the durable position, and applies what is committed. */
final class Follower implements Agent {
    private static final int FRAGMENTS_PER_TURN = 256;
    private static final Log.ReplyHandler NO_REPLY = (client, reply, offset, length) -> {};

    private final Endpoint endpoint;
    private final Log log;
    private final Subscription batches;
    private final ExclusivePublication acks;
    private final ControlledFragmentHandler batchHandler = new ControlledFragmentAssembler(this::onBatch);
    private final UnsafeBuffer ack = new UnsafeBuffer(new byte[Long.BYTES]);
    private long acknowledged;
    private long commit;

    Follower(Endpoint endpoint, Log log, Subscription batches, ExclusivePublication acks) {
        this.endpoint = endpoint;
        this.log = log;
        this.batches = batches;
        this.acks = acks;
    }

    @Override
    public int doWork() throws IOException {
        int work = endpoint.work() + batches.controlledPoll(batchHandler, FRAGMENTS_PER_TURN);
        work += log.persist();
        work += acknowledge();
        return work + log.apply(commit, NO_REPLY);
    }

    private Action onBatch(DirectBuffer batch, int offset, int length, Header header) {
        commit = batch.getLong(offset + Batch.COMMIT_OFFSET);
        if (batch.getInt(offset + Batch.COUNT_OFFSET) > 0) {
            if (!log.hasRoom(length)) {
                return Action.ABORT;
            }
            log.append(batch, offset, length);
        }
        return Action.CONTINUE;
    }

    private int acknowledge() throws IOException {
        long durable = log.durable();
        if (durable == acknowledged) {
            return 0;
        }
        ack.putLong(0, durable);
        if (acks.offer(ack) < 0) {
            return 0;
        }
        acknowledged = durable;
        endpoint.flush();
        return 1;
    }

    @Override
    public String roleName() {
        return "floor-follower";
    }
}
