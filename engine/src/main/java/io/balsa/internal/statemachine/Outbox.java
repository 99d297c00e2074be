package io.balsa.internal.statemachine;

import io.balsa.internal.client.SessionMessage;

/** Where messages of the state machine to sessions go on this node. Loop thread. */
public interface Outbox {
    /** Instead of a number of messages: the session is not open. */
    long ENDED = SessionMessage.ENDED;

    /** Forgets what is sent. */
    Outbox NOWHERE = new Outbox() {
        @Override
        public void send(long session, SessionMessage message, long broadcast, boolean isToCaller) {}

        @Override
        public void skip(long session, long number) {}

        @Override
        public void onSessionsChanged() {}
    };

    /**
     * @param session its id for the state machine
     * @param broadcast 0 unless all sessions get this message; then it counts the broadcasts of this process, from 1
     * @param isToCaller whether a command of that session has sent it
     */
    void send(long session, SessionMessage message, long broadcast, boolean isToCaller);

    /** In place of {@link #send}: the message with that number is a gap. */
    void skip(long session, long number);

    /** Sessions ended, or are those of a snapshot: what was sent to them may have passed by. */
    void onSessionsChanged();

    /** A recovery has advanced the message numbers of all sessions. */
    default void onRecovered() {
        onSessionsChanged();
    }
}
