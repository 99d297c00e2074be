package io.balsa.api;

import org.agrona.DirectBuffer;

/**
 * Receives the messages that the state machine sends to the session of this node or client with {@link Effects#send}. Called for one
 * message at a time on a dedicated virtual thread, so it may block. Meanwhile the nodes keep its messages, within
 * {@code balsa.sessions.max-total-message-bytes}. With the builder's {@code orderedDelivery()}
 * it is called on the event loop instead, and must not block.
 */
public interface MessageListener {
    /**
     * Joins listeners, because a node or client has only one. Each gets every call, in the given order. If one throws a
     * {@link RuntimeException}, the others still get the call, and the exception is thrown afterwards.
     */
    static MessageListener all(MessageListener... listeners) {
        return new JoinedListeners(listeners);
    }

    /**
     * Receives the next message. Messages are never duplicated or reordered.
     *
     * @param index log index of the entry that sent it
     * @param message buffer that holds the message and nothing else; valid only during the call
     * @param offset of its first byte
     * @param length in bytes
     */
    void onMessage(long index, DirectBuffer message, int offset, int length);

    /**
     * Receives the next message with its number. The client always calls this method; by default it calls the one without a number.
     *
     * @param number counts the messages of the session, from 1. A recovery advances it by a large step, which is reported as a gap. Store it to
     *     resume the session after that message
     */
    default void onMessage(long number, long index, DirectBuffer message, int offset, int length) {
        onMessage(index, message, offset, length);
    }

    /**
     * Messages were lost after the last one received: this listener fell too far behind, its node installed a snapshot, the cluster was
     * recovered, a message was too long, or the session ended. Called once for each gap.
     * Read the state that you need again. If the state machine keeps a list of subscribed sessions,
     * subscribe again, because an ended session is replaced by a new one.
     */
    void onMissed();

    /**
     * The state machine has ended the session with {@link Effects#endSession}. This comes after the session's last message, and {@link #onMissed}
     * follows it. The node or client goes on in a new session; close a client that should stay away.
     */
    default void onEvicted() {}
}
