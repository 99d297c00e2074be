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

/**
 * Makes a service's own calls in place of the sender's, on the callers' nodes in turn. A call that fails is counted, and the load goes on.
 */
final class ServiceSession implements Session {
    private final List<RaftNode> nodes;
    private final List<RaftNode> callers;
    private final boolean isTyped;
    private final Replies replies;
    private final Calls commands;
    private final Calls queries;
    private final AtomicLong failed = new AtomicLong();
    private volatile String lastFailure = "";
    private long failedAtLastCheck;

    ServiceSession(BalsaCluster cluster, CallerPlace place, UserService service, Replies replies) {
        this.nodes = cluster.nodes();
        this.callers = place.among(nodes, cluster.leader());
        this.isTyped = service.types() != null;
        this.replies = replies;
        this.commands = new Calls("command", service.commands(), new ReplyKinds(service.types()));
        this.queries = new Calls("query", service.queries(), new ReplyKinds(service.types()));
    }

    @Override
    public boolean offer(DirectBuffer token, int length) {
        long number = token.getLong(0, ByteOrder.LITTLE_ENDIAN);
        DirectBuffer command = commands.make(number);
        return commands.count(caller(number).submit(command, 0, command.capacity(), number, commands));
    }

    @Override
    public boolean offerRead(DirectBuffer token, int length) {
        long number = token.getLong(0, ByteOrder.LITTLE_ENDIAN);
        DirectBuffer query = queries.make(number);
        return queries.count(caller(number).query(query, 0, query.capacity(), number, queries));
    }

    private RaftNode caller(long token) {
        return callers.get((int) (token % callers.size()));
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

    /** Calls that were not answered with a result, ever. */
    long failed() {
        return failed.get();
    }

    String lastFailure() {
        return lastFailure;
    }

    /** What became of the commands, and of the queries, since the last call. No call may be in flight. */
    List<ForkResult.Answers> takeAnswers() {
        return List.of(commands.take(), queries.take());
    }

    @Override
    public boolean bringsAnswers() {
        return true;
    }

    @Override
    public void close() {}

    /** The commands, or the queries. Each have their own numbers, which have no gaps. */
    private final class Calls implements OutcomeHandler {
        private final String name;
        private final LongFunction<byte[]> maker;
        private final ReplyKinds kinds;
        private final UnsafeBuffer call = new UnsafeBuffer();
        private final AtomicLong unanswered = new AtomicLong();
        private final AtomicLong rejected = new AtomicLong();
        private volatile String firstRejection = "";
        private long nextNumber;
        private long sent;

        /** The token of the call in the buffer. A call that is refused is offered again, and must not be made twice. */
        private long made = -1;

        Calls(String name, LongFunction<byte[]> maker, ReplyKinds kinds) {
            this.name = name;
            this.maker = maker;
            this.kinds = kinds;
        }

        DirectBuffer make(long token) {
            if (token != made) {
                call.wrap(maker.apply(nextNumber++));
                made = token;
            }
            return call;
        }

        boolean count(boolean isSent) {
            sent += isSent ? 1 : 0;
            return isSent;
        }

        ForkResult.Answers take() {
            long answered = sent - unanswered.getAndSet(0);
            sent = 0;
            return new ForkResult.Answers(name, answered, rejected.getAndSet(0), firstRejection, kinds.take());
        }

        @Override
        public void onApplied(long token, long index, DirectBuffer result, int offset, int length) {
            if (isTyped
                    && length > 0
                    && result.getByte(offset) == CommandStream.REJECTED
                    && rejected.getAndIncrement() == 0) {
                firstRejection = result.getStringWithoutLengthUtf8(offset + 1, length - 1);
            }
            kinds.add(token, result, offset, length);
            replies.onReply(token);
        }

        @Override
        public void onResultTooLong(long token, long index, long length) {
            fail("a result that is too long");
        }

        @Override
        public void onNotAppended(long token, Reason reason) {
            fail(reason.name());
        }

        @Override
        public void onUnknown(long token, Reason reason) {
            fail(reason.name());
        }

        private void fail(String reason) {
            lastFailure = reason;
            unanswered.incrementAndGet();
            failed.incrementAndGet();
            replies.onToleratedFailure(reason);
        }
    }
}
