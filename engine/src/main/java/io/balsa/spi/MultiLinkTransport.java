package io.balsa.spi;

/**
 * A transport whose driver can carry links to several nodes at once. It is a type of its own, so that a client never bypasses an application's
 * wrapper around such a transport.
 *
 * @hidden Internal, not part of the API.
 */
public interface MultiLinkTransport extends ClientTransport {
    /**
     * Another link on this driver. Its {@code poll} only delivers its frames: the loop polls, flushes and waits in this transport, which
     * closes its remaining links with itself.
     */
    ClientTransport openLink();

    /** Whether there is memory for so many more links. It may cost a system call. */
    default boolean hasRoomForLinks(int count) {
        return true;
    }
}
