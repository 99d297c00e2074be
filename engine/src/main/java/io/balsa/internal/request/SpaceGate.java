package io.balsa.internal.request;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.internal.core.DiskSpace;
import io.balsa.internal.platform.BoundedBuffer;
import io.balsa.internal.platform.ProcessErrors;
import io.balsa.internal.statemachine.Service;
import io.balsa.node.Counter;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.CommandBatch;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Decides which commands a leader refuses because no majority has room on its disk (Rule 47). Loop thread. */
final class SpaceGate {
    private static final System.Logger LOG = new CarrierSafeLogger(SpaceGate.class.getName());

    private final LoopContext context;
    private final DiskSpace space;
    private final Service service;
    private @Nullable UnsafeBuffer command;
    private boolean wasFull;
    private boolean wasReadOnly;
    private boolean hasWarned;

    SpaceGate(LoopContext context, Service service) {
        this.context = context;
        this.space = context.raft().diskSpace();
        this.service = service;
    }

    /** Whether a command, or a valid batch as a whole, is refused. */
    boolean refuses(boolean isBatch, DirectBuffer payload, int offset, int length) {
        if (!space.isReadOnly()) {
            return false;
        }
        return !space.fits(length) || !(isBatch ? allFree(payload, offset, length) : frees(payload, offset, length));
    }

    private boolean allFree(DirectBuffer batch, int offset, int length) {
        int at = offset + CommandBatch.HEADER_LENGTH;
        while (at < offset + length) {
            int commandLength = batch.getInt(at, LITTLE_ENDIAN);
            at += CommandBatch.PREFIX_LENGTH;
            if (!frees(batch, at, commandLength)) {
                return false;
            }
            at += commandLength;
        }
        return true;
    }

    /** The answer changes no state, so a state machine that throws costs only this command. */
    private boolean frees(DirectBuffer payload, int offset, int length) {
        UnsafeBuffer bounded = command == null ? BoundedBuffer.make() : command;
        command = bounded;
        bounded.wrap(payload, offset, length);
        try {
            return service.freesSpace(bounded, 0, length);
        } catch (Throwable e) {
            ProcessErrors.rethrow(e);
            warnOnce(e);
            return false;
        } finally {
            BoundedBuffer.unwrap(bounded);
        }
    }

    private void warnOnce(Throwable cause) {
        if (!hasWarned) {
            hasWarned = true;
            LOG.log(System.Logger.Level.WARNING, "StateMachine.freesSpace threw, so the command was refused", cause);
        }
    }

    /** Updates the gauges. Once a turn. */
    void publish() {
        if (space.isFull() != wasFull || space.isReadOnly() != wasReadOnly) {
            wasFull = space.isFull();
            wasReadOnly = space.isReadOnly();
            context.counters().set(Counter.DISK_FULL, wasFull ? 1 : 0);
            context.counters().set(Counter.READ_ONLY, wasReadOnly ? 1 : 0);
        }
    }
}
