package io.balsa.internal.replay;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.Identity;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.api.TimeReset;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Sees what goes into a replayed state machine and what comes out. {@code Replay.Listener} documents the methods that users get. */
public interface Observer {
    Observer NONE = new Observer() {};

    default void onCommand(Command command) {}

    /** @param isCompared false if the state machine has said that this result may differ between replicas */
    default void onResult(Command command, DirectBuffer result, boolean isCompared) {}

    /** In place of all outputs of an input, and before the result of a command. @param input the {@link Command}, or else a description */
    default void onRollback(Object input, long index, Exception cause) {}

    default void onMessage(long session, DirectBuffer message, long index) {}

    /** @param event its buffer holds nothing else */
    default void onEvent(CommandFeed.Event event) {}

    default void onTimer(long timer, long index, long clusterTimeMs) {}

    default void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {}

    default void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {}

    default void onTimeReset(TimeReset reset) {}

    default void onScheduled(long timer, long atMs, long index) {}

    /** Only if the timer was pending. */
    default void onCancelled(long timer, long index) {}

    default void onEvicted(long session, long index) {}
}
