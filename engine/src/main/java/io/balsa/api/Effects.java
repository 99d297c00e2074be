package io.balsa.api;

import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The side effects available to a state machine: timers, messages to clients, events for the feed, and ending sessions. Every replica must perform them at the same log position,
 * so they may be used only while a command is applied, a timer fires, or a session opens or ends, and in {@link StateMachine#onTimeReset} and
 * {@link StateMachine#onVersionRaised}.
 *
 * @see StateMachine#attach
 */
public interface Effects {
    /**
     * Schedules one call of {@link StateMachine#onTimer} for when the cluster time reaches {@code atMs}. Timers fire in deadline order, and
     * survive restarts, snapshots and leader changes. A deadline in the past counts as the next millisecond. If the state machine does not
     * override {@code onTimer}, the test kit fails, and a node logs a warning.
     *
     * @param timer an id chosen by the state machine; replaces a pending timer with the same id
     * @param atMs milliseconds since the epoch, by {@link Command#clusterTimeMs()}
     * @throws IllegalStateException outside the callbacks that {@link Effects} lists
     */
    void schedule(long timer, long atMs);

    /**
     * Cancels a timer.
     *
     * @return whether it was pending
     * @throws IllegalStateException as {@link #schedule}
     */
    boolean cancel(long timer);

    /**
     * The deadline of a pending timer, as a {@linkplain TimeReset reset of the cluster time} has left it. Queries may ask too, but not
     * {@link StateMachine#restore}.
     *
     * @return milliseconds since the epoch; 0 if the timer is not pending, as during its own {@link StateMachine#onTimer}
     */
    default long deadlineMs(long timer) {
        throw new UnsupportedOperationException(getClass().getName() + " reports no deadlines");
    }

    /**
     * Sends a message to the {@link MessageListener} of the node or client that owns a {@linkplain Command#session() session}. Delivery is
     * in order and at most once. Every member keeps the newest messages for a slow or absent listener, which is notified if it misses any.
     *
     * @param session the session of an applied command, usually one with which the client subscribed
     * @param message copied during the call
     * @param offset of the first byte
     * @param length in bytes. The listener misses a message that is longer than {@code balsa.sessions.max-message-length}
     * @return false if there is no such session: it has ended, or the command had none
     * @throws IllegalStateException as {@link #schedule}
     */
    default boolean send(long session, DirectBuffer message, int offset, int length) {
        throw new UnsupportedOperationException(getClass().getName() + " sends no messages");
    }

    /**
     * Sends one message to every open session, as {@link #send} does, in the order of {@link #nextSession}. Replicas compare it as one effect, so
     * it is not interchangeable with a loop of {@code send}, and a wrapper must forward it.
     *
     * @return the number of those sessions; 0 unless {@link #canManageSessions}
     * @throws IllegalStateException as {@link #schedule}
     */
    default int sendToAllSessions(DirectBuffer message, int offset, int length) {
        int count = 0;
        for (long session = nextSession(0); session != 0; session = nextSession(session)) {
            count += send(session, message, offset, length) ? 1 : 0;
        }
        return count;
    }

    /**
     * Adds an event to the feed. Each reader of its {@linkplain CommandFeed#topics topic} gets it once and in order, now or later, for as long
     * as the log has the entry that is being applied. Every replica computes and stores the events itself, and replicas compare them.
     *
     * @param topic any text; it need not be declared
     * @param event copied during the call
     * @param offset of the first byte
     * @param length in bytes
     * @throws IllegalStateException as {@link #schedule}
     */
    default void publish(String topic, DirectBuffer event, int offset, int length) {
        throw new UnsupportedOperationException(getClass().getName() + " publishes no events");
    }

    /**
     * Iterates over the open sessions in the order of their ids, which is the order in which they opened. Sessions may be ended during the
     * iteration. Queries may call this too.
     *
     * <pre>{@code
     * for (long session = effects.nextSession(0); session != 0; session = effects.nextSession(session)) { ... }
     * }</pre>
     *
     * @param after 0 for the first session, or any id, whose session need not be open
     * @return the lowest higher id of an open session; 0 if there is none, and unless {@link #canManageSessions}
     */
    default long nextSession(long after) {
        throw new UnsupportedOperationException(getClass().getName() + " lists no sessions");
    }

    /**
     * Evicts a session. From this call on it is not listed and gets no more messages; earlier ones are still delivered. It ends at the
     * next log entry, which the leader appends at once, so the rest of a batch that is being applied still counts. There
     * {@link StateMachine#onSessionEnded} is called with {@code EVICTED}. The client gets {@link MessageListener#onEvicted}, and continues in
     * a new session.
     *
     * @return false if there is no such open session, and unless {@link #canManageSessions}
     * @throws IllegalStateException as {@link #schedule}
     */
    default boolean endSession(long session) {
        throw new UnsupportedOperationException(getClass().getName() + " ends no sessions");
    }

    /**
     * Whether {@link #sendToAllSessions}, {@link #nextSession} and {@link #endSession} work at this position of the log. That is so from the first
     * session of a new cluster, and in a log from before 0.5.0 from its upgrade on. It is the same on every replica, and never becomes
     * false again. Queries may ask too.
     */
    default boolean canManageSessions() {
        return false;
    }

    /**
     * The {@linkplain StateMachine#highestVersion version} in force at the entry that is being applied, which is the same on every replica
     * and in every replay. It begins at 0 and never falls. Queries and {@link StateMachine#snapshot} may ask too, but not
     * {@link StateMachine#restore}.
     */
    default int versionInForce() {
        return 0;
    }

    /**
     * Asks the engine to store the schema with the data, and to check it against stored ones. Call it from {@link StateMachine#attach}.
     *
     * @return whether it does
     * @hidden Internal, not part of the API.
     */
    default boolean declareSchema(StateMachineSchema schema) {
        return false;
    }

    /**
     * The text of the last schema before the entry that is being applied; null if the log has had none. Equal on all replicas.
     *
     * @hidden Internal, not part of the API.
     */
    default @Nullable String schemaInForce() {
        return null;
    }

    /**
     * Whether {@link StateMachine#onVersionRaised} is running. The schema of the same release comes into force only after it.
     *
     * @hidden Internal, not part of the API.
     */
    default boolean isRaisingVersion() {
        return false;
    }

    /**
     * Whether an event that no reader could decode is published without content. Equal on all replicas.
     *
     * @hidden Internal, not part of the API.
     */
    default boolean emptiesUndecodableEvents() {
        return true;
    }

    /**
     * Says what keeps a newer schema from coming into force; empty if this node knows of none. It differs between replicas.
     *
     * @hidden Internal, not part of the API.
     */
    default String upgradeObstacle() {
        return "";
    }

    /**
     * Sets a check that changes nothing, and throws {@link IllegalStateException} for a logged command that other replicas may apply under
     * the schema in force, and this one cannot.
     *
     * @hidden Internal, not part of the API.
     */
    default void checkCommandsWith(Consumer<Command> check) {}
}
