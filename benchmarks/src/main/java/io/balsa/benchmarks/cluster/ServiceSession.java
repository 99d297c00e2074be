package io.balsa.benchmarks.cluster;

import io.balsa.RaftNode;
import io.balsa.api.CommandStream;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import io.balsa.benchmarks.peer.balsa.BalsaCluster;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Submits a service's own commands on the leader's node, in place of the sender's. A command that fails is counted, and the load goes on. */
final class ServiceSession implements Session, OutcomeHandler {
    private final List<RaftNode> nodes;
    private final RaftNode caller;
    private final LongFunction<byte[]> commands;
    private final boolean isTyped;
    private final Replies replies;
    private final UnsafeBuffer command = new UnsafeBuffer();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicLong rejected = new AtomicLong();
    private volatile String lastFailure = "";
    private volatile String firstRejection = "";

    /** The number of the command in the buffer. A command that is refused is offered again, and must not be made twice. */
    private long made = -1;

    private long failedAtLastCheck;

    ServiceSession(BalsaCluster cluster, UserService service, Replies replies) {
        this.nodes = cluster.nodes();
        this.caller = cluster.leader();
        this.commands = service.commands();
        this.isTyped = service.isTyped();
        this.replies = replies;
    }

    @Override
    public boolean offer(DirectBuffer token, int length) {
        long number = token.getLong(0, ByteOrder.LITTLE_ENDIAN);
        if (number != made) {
            command.wrap(commands.apply(number));
            made = number;
        }
        return caller.submit(command, 0, command.capacity(), number, this);
    }

    @Override
    public void onApplied(long number, long index, DirectBuffer result, int offset, int length) {
        if (isTyped
                && length > 0
                && result.getByte(offset) == CommandStream.REJECTED
                && rejected.getAndIncrement() == 0) {
            firstRejection = result.getStringWithoutLengthUtf8(offset + 1, length - 1);
        }
        replies.onReply(number);
    }

    @Override
    public void onResultTooLong(long number, long index, long length) {
        fail("a result that is too long");
    }

    @Override
    public void onNotAppended(long number, Reason reason) {
        fail(reason.name());
    }

    @Override
    public void onUnknown(long number, Reason reason) {
        fail(reason.name());
    }

    private void fail(String reason) {
        lastFailure = reason;
        failed.incrementAndGet();
        replies.onToleratedFailure(reason);
    }

    @Override
    public void poll() {
        long now = failed.get();
        if (now != failedAtLastCheck) {
            failedAtLastCheck = now;
            requireRunning();
        }
    }

    /** @throws IllegalStateException if a node has stopped, for example because its state machine threw */
    void requireRunning() {
        for (RaftNode node : nodes) {
            if (node.isStopped()) {
                throw new IllegalStateException("a node stopped: " + failureOf(node));
            }
        }
    }

    private static String failureOf(RaftNode node) {
        try {
            Throwable failure = node.awaitStop();
            return failure == null || failure.getCause() == null
                    ? String.valueOf(failure)
                    : failure.getMessage() + ", caused by " + failure.getCause();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return e.toString();
        }
    }

    /** Commands that were not answered with a result, ever. */
    long failed() {
        return failed.get();
    }

    String lastFailure() {
        return lastFailure;
    }

    /** Commands that a typed state machine rejected, ever. They are committed and answered, but not applied. */
    long rejected() {
        return rejected.get();
    }

    String firstRejection() {
        return firstRejection;
    }

    @Override
    public boolean bringsAnswers() {
        return true;
    }

    @Override
    public void close() {}
}
