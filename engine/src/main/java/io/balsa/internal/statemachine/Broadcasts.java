package io.balsa.internal.statemachine;

/**
 * Counts the broadcasts to one table of sessions, so that a broadcast touches no session. Those since a session's last own message are its
 * <em>open run</em>, which the outbox is told of only when it closes (Rule 27). Not replicated. Loop thread.
 */
final class Broadcasts {
    long count;

    /** Where closed runs go. */
    Outbox outbox = Outbox.NOWHERE;
}
