package io.balsa.redis;

import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.redis.store.RequestEncoder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One request to the store whose answer the asking thread waits for, a virtual one; the node answers each within a bounded time.
 * For what takes several requests, or is nobody's reply.
 */
final class Question implements OutcomeHandler {
    private static final byte[] NONE = {};

    private final Thread asker = Thread.currentThread();
    private byte[] answer = NONE;
    private @Nullable Reason reason;
    private boolean unknown;
    private long index;
    private final Consumer<@Nullable Reason> then;
    private final Replicated replicated;
    private final long forwardedBefore;
    private final long offloadedBefore;
    /** Whether only the node's own store may answer. */
    private boolean needsOwnStore;

    private boolean wasForwarded;
    private boolean isStoreUnusable;
    private volatile boolean done;

    private Question(Replicated replicated, Consumer<@Nullable Reason> then) {
        this.replicated = replicated;
        this.forwardedBefore = replicated.forwardedQueries();
        this.offloadedBefore = replicated.offloadedQueries();
        this.then = then;
    }

    /** Asks without the log. */
    static Question query(Replicated replicated, RequestEncoder request) {
        Question question = new Question(replicated, reason -> {});
        question.await(replicated.query(request.buffer(), 0, request.length(), 0, question));
        return question;
    }

    /**
     * Asks without the log, and fails unless this node's own store has answered.
     *
     * @param then called with the {@link #reason} where the outcome is told, which is the node's loop
     */
    static Question queryHere(Replicated replicated, RequestEncoder request, Consumer<@Nullable Reason> then) {
        Question question = new Question(replicated, then);
        question.needsOwnStore = true;
        question.await(replicated.query(request.buffer(), 0, request.length(), 0, question));
        return question;
    }

    /** Submits to the log. */
    static Question submit(Replicated replicated, RequestEncoder request) {
        Question question = new Question(replicated, reason -> {});
        question.await(replicated.submit(request.buffer(), 0, request.length(), 0, question));
        return question;
    }

    /** What the store answered; empty when there is a {@link #reason}. */
    byte[] answer() {
        return answer;
    }

    /** Why there is no answer; null when there is one. */
    @Nullable
    Reason reason() {
        return reason;
    }

    /** Whether nobody can say if what was submitted was applied. */
    boolean isUnknown() {
        return unknown;
    }

    /** Whether the leader may have answered, because this node's store is behind or differs. */
    boolean wasForwarded() {
        return wasForwarded;
    }

    /** Whether it failed because of a full disk or a dispute. */
    boolean lacksOwnStore() {
        return needsOwnStore && isStoreUnusable;
    }

    /** At which it was applied. */
    long index() {
        return index;
    }

    @Override
    public void onApplied(long correlationId, long at, DirectBuffer result, int offset, int length) {
        index = at;
        long forwarded = replicated.forwardedQueries() - forwardedBefore;
        wasForwarded = forwarded != 0;
        isStoreUnusable = forwarded > replicated.offloadedQueries() - offloadedBefore;
        if (lacksOwnStore()) {
            onNotAppended(correlationId, Reason.DISK_FULL);
            return;
        }
        if (needsOwnStore && wasForwarded && at != replicated.appliedIndex()) {
            // The leader has answered for an overloaded node, from another state than that has.
            onNotAppended(correlationId, Reason.BUSY);
            return;
        }
        byte[] copy = new byte[length];
        result.getBytes(offset, copy);
        answer = copy;
        finish();
    }

    @Override
    public void onNotAppended(long correlationId, Reason why) {
        reason = why;
        finish();
    }

    @Override
    public void onUnknown(long correlationId, Reason why) {
        unknown = true;
        reason = why;
        finish();
    }

    private void finish() {
        try {
            then.accept(reason);
        } finally {
            done = true;
            LockSupport.unpark(asker);
        }
    }

    private void await(boolean isTaken) {
        if (!isTaken) {
            reason = Reason.BUSY;
            return;
        }
        while (!done) {
            LockSupport.park(this);
        }
    }
}
