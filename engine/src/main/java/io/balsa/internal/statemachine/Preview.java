package io.balsa.internal.statemachine;

import io.balsa.api.Command;
import io.balsa.api.StateMachine;
import io.balsa.internal.platform.ProcessErrors;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.EntryFrame;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Shows a state machine the next committed commands, each at most once. It stops at an entry without commands, so the schema, the version and
 * the callers are the same at a command's preview and at its turn. Loop thread.
 */
final class Preview {
    /** Enough for their cache misses to overlap, and so few that what they load stays in the cache. */
    static final int MAX_COMMANDS = 32;
    /** Of the later entries in one preview. Decoding many long commands at once would hold up the loop, and gain nothing. */
    static final int MAX_LATER_BYTES = 64 * 1024;

    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node");

    private final CommandBatch commands;
    private final UnsafeBuffer payload;
    private final Command command;

    /** Null while the loop is idle. */
    private @Nullable Window window;

    private boolean hasFailed;

    /** @param command reads the position of {@code commands}, and {@code payload} */
    Preview(CommandBatch commands, UnsafeBuffer payload, Command command) {
        this.commands = commands;
        this.payload = payload;
        this.command = command;
    }

    /** Whether the command at this index was not in the last preview. The repair of a replica may go back in the log. */
    boolean isDue(long index) {
        return window == null || index > window.lastIndex || index < window.firstIndex;
    }

    /** Offers the commands after the present position in the entry, but none beyond {@code toIndex}, and then returns to that position. */
    void show(StateMachine stateMachine, EntryFrame entry, CommittedEntries following, long toIndex) {
        Window shown = window == null ? new Window() : window;
        window = shown;
        boolean hasSeveral = shown.open(entry, following, toIndex);
        try {
            if (hasSeveral) {
                stateMachine.preview(shown);
            }
        } catch (Throwable e) {
            ProcessErrors.rethrow(e);
            logOnce(e);
        } finally {
            shown.close();
        }
    }

    /** The entry of the command that is being shown, if that entry has not begun yet. */
    @Nullable
    EntryFrame laterEntry() {
        return window != null && window.isInLater ? window.later : null;
    }

    void releaseBuffers() {
        window = null;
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

    /** Reads later entries only on demand, so that a state machine without previews does not pay for them. */
    private final class Window implements Iterator<Command> {
        private final CommandBatch start = new CommandBatch();
        private final EntryFrame later = new EntryFrame();
        /** Apart from {@link #later}, because a command stays valid during {@link #hasNext}. */
        private final EntryFrame peeked = new EntryFrame();

        private CommittedEntries following = CommittedEntries.NONE;
        private long firstIndex;
        private long lastIndex;
        private int laterBytes;
        private boolean isOpen;
        private boolean isInLater;

        /** @return whether it has more than one command */
        boolean open(EntryFrame entry, CommittedEntries entries, long toIndex) {
            start.moveTo(commands);
            peeked.wrap(entry.buffer(), entry.frameOffset());
            following = entries;
            firstIndex = commands.index() + 1;
            lastIndex = Math.min(toIndex, firstIndex + MAX_COMMANDS - 1);
            laterBytes = 0;
            isOpen = true;
            return hasCommandAfter(firstIndex);
        }

        void close() {
            isOpen = false;
            isInLater = false;
            commands.moveTo(start);
        }

        private boolean hasCommandAfter(long index) {
            return index < lastIndex && (index < peeked.lastIndex() || peekAfter(index));
        }

        private boolean peekAfter(long index) {
            if (following.advance(peeked)
                    && (peeked.isOnce() || peeked.isCommand())
                    && peeked.length() <= MAX_LATER_BYTES - laterBytes) {
                laterBytes += peeked.length();
                return true;
            }
            lastIndex = index;
            return false;
        }

        @Override
        public boolean hasNext() {
            return isOpen && hasCommandAfter(commands.index());
        }

        @Override
        public Command next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            if (!commands.next()) {
                enterPeeked();
            }
            payload.wrap(commands.buffer(), commands.offset(), commands.length());
            return command;
        }

        private void enterPeeked() {
            isInLater = true;
            commands.wrap(later.wrap(peeked.buffer(), peeked.frameOffset())).next();
        }
    }
}
