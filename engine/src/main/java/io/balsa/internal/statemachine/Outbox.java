package io.balsa.internal.statemachine;

import io.balsa.internal.client.SessionMessage;

/** Where messages of the state machine to sessions go on this node. Loop thread. */
public interface Outbox {
    /** Instead of a number of messages: the session is not open. */
    long ENDED = SessionMessage.ENDED;

    /** Forgets what is sent. */
    Outbox NOWHERE = new Outbox() {
        @Override
        public void send(SessionMessage message) {}

        @Override
        public void skip(long session, long number) {}

        @Override
        public void keep(long session, SessionMessage message) {}

        @Override
        public void onSessionsChanged() {}
    };

    /** To whoever is here of that session. */
    void send(SessionMessage message);

    /** In place of {@link #send}: the message with that number is a gap. */
    void skip(long session, long number);

    /** After {@link #send}: the client may ask for this message later. {@code session}: its id for the state machine. */
    void keep(long session, SessionMessage message);

    /** Sessions ended, or are those of a snapshot: what was sent to them may have passed by. */
    void onSessionsChanged();

    /** A recovery has advanced the message numbers of all sessions. */
    default void onRecovered() {
        onSessionsChanged();
    }
}
