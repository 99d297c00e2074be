package io.balsa.internal.client;

/** Takes messages over from the loop, for the embedder. Loop thread: it must copy and return. */
public interface MessageTaker {
    /** @return false when there is no room: then the message is offered again later */
    boolean message(SessionMessage message);

    /** Messages were missed here. @return false when there is no room: then it is told again later */
    boolean missed();

    /** After a refusal: whether so much room is free that messages should be sent again. */
    default boolean hasRoom() {
        return true;
    }

    /** The state machine has ended that session. A gap follows. @return as {@link #missed} */
    default boolean evicted(long session) {
        return true;
    }
}
