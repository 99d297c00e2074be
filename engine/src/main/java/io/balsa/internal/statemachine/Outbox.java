package io.balsa.internal.statemachine;

import io.balsa.internal.client.SessionMessage;

/** Where messages of the state machine to sessions go on this node. Loop thread. */
public interface Outbox {
    /** Instead of a number of messages: the session is not open. */
    long ENDED = SessionMessage.ENDED;

    /** Forgets what is sent. */
    Outbox NOWHERE = new Outbox() {
        @Override
        public void send(long session, SessionMessage message, boolean isToCaller) {}

        @Override
        public void skip(long session, long number) {}

        @Override
        public void onSessionsChanged() {}
    };

    /**
     * @param session its id for the state machine
     * @param isToCaller whether a command of that session has sent it
     */
    void send(long session, SessionMessage message, boolean isToCaller);

    /**
     * A message to all sessions. It joins the {@linkplain Service#openRunOf open run} of each after this call.
     *
     * @param message its session is the one whose command has sent it; 0 for none
     * @param isGap whether it is too long to be delivered
     */
    default void broadcast(SessionMessage message, boolean isGap) {}

    /**
     * The messages of a session up to that number are the newest broadcasts, and no later broadcast continues them.
     *
     * @param session its id for the state machine
     */
    default void onRunClosed(long session, long lastNumber, long count) {}

    /** In place of {@link #send}: the message with that number is a gap. */
    void skip(long session, long number);

    /** Sessions ended, or are those of a snapshot: what was sent to them may have passed by. */
    void onSessionsChanged();

    /** A recovery has advanced the message numbers of all sessions. */
    default void onRecovered() {
        onSessionsChanged();
    }
}
