package io.balsa.spi;

/**
 * Where a loop that has nothing to do waits for what others send.
 *
 * @hidden Internal, not part of the API.
 */
public interface Arrivals {
    /**
     * Blocks the event loop until data may have arrived, until {@code wake} has been called since the last wait, or for about {@code ns}
     * (up to a millisecond longer).
     *
     * @return false, at once, if the transport cannot detect arrivals or has urgent work of its own; the caller then polls again after a
     *     delay of its choice
     */
    default boolean await(long ns) {
        return false;
    }

    /** Ends the current wait of the event loop, or its next one. Any thread. */
    default void wake() {}
}
