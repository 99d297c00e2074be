package io.balsa.typed;

import io.balsa.Replay;
import io.balsa.api.Command;
import io.balsa.api.ResultNotice;
import org.agrona.DirectBuffer;

/**
 * A {@link Replay.Listener} that decodes commands, results and messages. Override what you need, also the methods for timers and sessions. In
 * {@link #onEvent}, call {@link EventType#decode}. An entry is valid only during the call.
 *
 * @param <C> commands
 * @param <R> replies
 */
public abstract class TypedReplayListener<C, R> implements Replay.Listener {
    private final Protocol<C, ?, R> protocol;

    /** @param protocol that of the state machine which the replay runs */
    protected TypedReplayListener(Protocol<C, ?, R> protocol) {
        this.protocol = protocol;
    }

    /** Before the state machine applies or rejects the command. */
    protected void onCommand(C command, Command entry) {}

    /** In place of {@link #onCommand(Object, Command)}, for a command that this protocol cannot decode. */
    protected void onUndecodable(RuntimeException cause, Command entry) {}

    /** After every command: {@link TypedOutcome.Applied} or {@link TypedOutcome.Rejected}. */
    protected void onOutcome(TypedOutcome<R> outcome, Command entry) {}

    /** The state machine sent a message to an open session, while it processed the input at that index. */
    protected void onMessage(long session, R message, long index) {}

    @Override
    public final void onCommand(Command entry) {
        C command;
        try {
            command = protocol.decodeCommand(entry.buffer(), entry.offset(), entry.length());
        } catch (RuntimeException e) {
            onUndecodable(e, entry);
            return;
        }
        onCommand(command, entry);
    }

    @Override
    public final void onResult(Command entry, DirectBuffer result) {
        onOutcome(
                protocol.decodeResult(entry.index(), entry.term(), DualCodec.copy(result, 0, result.capacity())),
                entry);
    }

    @Override
    public final void onResultTooLong(Command entry, long length) {
        onOutcome(protocol.decodeResult(entry.index(), entry.term(), ResultNotice.of(entry.index(), length)), entry);
    }

    @Override
    public final void onMessage(long session, DirectBuffer message, long index) {
        onMessage(session, protocol.decodeMessage(DualCodec.copy(message, 0, message.capacity())), index);
    }
}
