package io.balsa.internal.client;

import static io.balsa.spi.CommandBatch.PREFIX_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.api.CommandClaim;
import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The forms that only commands have: with a reserved id, many in one call, and a claim. They return and throw as those of {@link CallForms} do.
 * Any thread.
 */
public final class CommandForms {
    private final CallForms forms;
    private final CallQueue queue;
    private final int kind;

    /** @param kind {@link CallForms#SUBMIT} or {@link CallForms#PLAIN} */
    CommandForms(CallForms forms, CallQueue queue, int kind) {
        this.forms = forms;
        this.queue = queue;
        this.kind = kind;
    }

    public CompletableFuture<Outcome> submit(CommandId id, byte[] command, long timeoutNs) {
        DirectBuffer call = withId(id, command);
        return forms.call(CallForms.RESERVED, call, 0, call.capacity(), timeoutNs);
    }

    public Outcome submitAndWait(CommandId id, byte[] command, long timeoutNs) {
        DirectBuffer call = withId(id, command);
        return forms.callAndWait(CallForms.RESERVED, call, 0, call.capacity(), timeoutNs);
    }

    public boolean submit(CommandId id, byte[] command, long timeoutNs, long correlationId, OutcomeHandler handler) {
        DirectBuffer call = withId(id, command);
        return forms.call(CallForms.RESERVED, call, 0, call.capacity(), timeoutNs, correlationId, handler);
    }

    private static DirectBuffer withId(CommandId id, byte[] command) {
        return CallForms.withArguments(
                Request.sessionArgument(id), id.number(), new UnsafeBuffer(command), 0, command.length);
    }

    /** Queues commands with a length before each, all or none. */
    public boolean submitAll(
            DirectBuffer commands,
            int offset,
            int length,
            long timeoutNs,
            long firstCorrelationId,
            OutcomeHandler handler) {
        Objects.requireNonNull(handler, "handler");
        int count = count(commands, offset, length);
        long nowNs = queue.nowNs();
        Reason refusal;
        long stamp = queue.lock();
        try {
            refusal = count == 0 ? null : queue.refusal(kind, count, length, timeoutNs);
            for (int i = 0, at = offset; refusal == null && i < count; i++) {
                int commandLength = commands.getInt(at, LITTLE_ENDIAN);
                Request request = queue.requestFor(forms.streamOf(kind), kind, commandLength, nowNs, timeoutNs);
                request.bytes().putBytes(request.reserve(commandLength), commands, at + PREFIX_LENGTH, commandLength);
                queue.added(request, commandLength, handler, firstCorrelationId + i);
                at += PREFIX_LENGTH + commandLength;
            }
        } finally {
            queue.unlock(stamp);
        }
        return refusal == null || forms.refuse(refusal, count, firstCorrelationId, handler);
    }

    private int count(DirectBuffer commands, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, commands.capacity());
        int end = offset + length;
        int count = 0;
        for (int at = offset; at < end; count++) {
            int commandLength = end - at < PREFIX_LENGTH ? -1 : commands.getInt(at, LITTLE_ENDIAN);
            if (commandLength < 0 || commandLength > end - at - PREFIX_LENGTH) {
                throw new IllegalArgumentException(
                        "the command at offset " + at + " does not end within the given bytes:"
                                + " put the length of each command before it, as a little-endian int");
            }
            forms.checkLength(commandLength);
            at += PREFIX_LENGTH + commandLength;
        }
        if (!queue.couldTake(count, length)) {
            throw new IllegalArgumentException(
                    count + " commands of " + length + " bytes in all are more than balsa.limits.max-pending-calls or"
                            + " balsa.limits.submit-ring-bytes allow: submit fewer at a"
                            + " time");
        }
        return count;
    }

    /** Queues a command whose bytes the caller writes after this returns, without the lock. */
    public boolean tryClaim(
            int length, long timeoutNs, long correlationId, OutcomeHandler handler, CommandClaim claim) {
        Objects.requireNonNull(handler, "handler");
        claim.requireClosed();
        if (length < 0) {
            throw new IllegalArgumentException("cannot claim " + length + " bytes: the length must not be negative");
        }
        forms.checkLength(length);
        long nowNs = queue.nowNs();
        Reason refusal;
        long stamp = queue.lock();
        try {
            refusal = queue.refusal(kind, 1, PREFIX_LENGTH + length, timeoutNs);
            if (refusal == null) {
                Request request = queue.requestFor(forms.streamOf(kind), kind, length, nowNs, timeoutNs);
                request.claim(request.reserve(length), length, claim);
                queue.added(request, length, handler, correlationId);
            }
        } finally {
            queue.unlock(stamp);
        }
        if (refusal == Reason.CLOSED) {
            claimAfterClose(length, correlationId, handler, claim);
            return true;
        }
        return refusal == null || forms.refuse(refusal, 1, correlationId, handler);
    }

    /** A caller that tries until it has room would never stop. So it gets room, and learns the reason when it commits. */
    private void claimAfterClose(int length, long correlationId, OutcomeHandler handler, CommandClaim claim) {
        claim.open(new UnsafeBuffer(new byte[length]), 0, length, (offset, isCommitted) -> {
            if (isCommitted) {
                forms.refuse(Reason.CLOSED, 1, correlationId, handler);
            }
        });
    }
}
