package io.balsa.internal.statemachine;

import io.balsa.api.Command;
import io.balsa.api.StateMachine;
import io.balsa.internal.platform.ProcessErrors;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.CommandBatch;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Shows a state machine the next commands of a batch, each at most once. It never looks beyond the entry, so no timer, session event or
 * change of the schema lies between a command's preview and its turn. Loop thread.
 */
final class Preview implements Iterator<Command> {
    /** Enough for their cache misses to overlap, and so few that what they load stays in the cache. */
    static final int MAX_COMMANDS = 32;

    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node");

    private final CommandBatch commands;
    private final UnsafeBuffer payload;
    private final Command command;

    /** Where the batch was before a preview. Null while the loop is idle. */
    private @Nullable CommandBatch start;

    /** Commands that were offered and are not applied yet. */
    private int ahead;
    /** Commands that the state machine may still take in this call. */
    private short left;

    private boolean hasFailed;

    /** @param command reads the position of {@code commands}, and {@code payload} */
    Preview(CommandBatch commands, UnsafeBuffer payload, Command command) {
        this.commands = commands;
        this.payload = payload;
        this.command = command;
    }

    /** An entry begins. */
    void reset() {
        ahead = 0;
    }

    /** Called once before each command is applied. @param remaining commands that may be applied now, this one included */
    boolean isDue(int remaining) {
        return --ahead < 0 && remaining > 1;
    }

    /** Offers the commands after the present position of the batch, and then returns to it. */
    void show(StateMachine stateMachine, int remaining) {
        left = (short) Math.min(remaining, MAX_COMMANDS);
        ahead = left - 1;
        CommandBatch position = start == null ? new CommandBatch() : start;
        start = position;
        position.moveTo(commands);
        try {
            stateMachine.preview(this);
        } catch (Throwable e) {
            ProcessErrors.rethrow(e);
            logOnce(e);
        } finally {
            left = 0;
            commands.moveTo(position);
        }
    }

    void releaseBuffers() {
        start = null;
    }

    private void logOnce(Throwable failure) {
        if (!hasFailed) {
            hasFailed = true;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the state machine's preview or prefetch threw for the command at index " + commands.index()
                            + ". That costs only speed, and later failures are not logged: " + failure,
                    failure);
        }
    }

    @Override
    public boolean hasNext() {
        return left > 0;
    }

    @Override
    public Command next() {
        if (left == 0) {
            throw new NoSuchElementException();
        }
        left--;
        commands.next();
        payload.wrap(commands.buffer(), commands.offset(), commands.length());
        return command;
    }
}
