package io.balsa.transport.aeron;

import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Bounds the heap that the links of all clients take for long frames and TLS records. From half of the limit on, idle buffers are released
 * and long replies wait. Beyond it the newest links with large buffers are dropped, so that the others can finish their frames. Loop thread only.
 */
final class ClientHeap {
    private static final int LONG_FRAME = 32 * 1024;
    private static final int LARGE_BUFFERS = 128 * 1024;
    /** So that one client with the longest frames in both directions is never dropped. */
    private static final int MIN_FRAMES = 8;

    private final long limit;
    private final ErrorLog log;
    private long bytes;

    ClientHeap(long limit, int maxFrameLength, ErrorLog log) {
        this.limit = Math.max(limit, (long) MIN_FRAMES * maxFrameLength);
        this.log = log;
    }

    /** @return false if there is no room for now */
    boolean reply(ClientLink link, DirectBuffer frame, int offset, int length) {
        if (length <= LONG_FRAME) {
            return link.outbound.send(frame, offset, length);
        }

        boolean isSent = bytes <= limit / 2 && link.outbound.send(frame, offset, length);
        count(link);
        return isSent;
    }

    /** The link's buffers may have changed. A spare link keeps none. */
    void count(ClientLink link) {
        if (link.isSpare) {
            link.releaseIdleBuffers();
        }
        long present = link.heapBytes();
        bytes += present - link.countedBytes;
        link.countedBytes = present;
    }

    void remove(ClientLink link) {
        bytes -= link.countedBytes;
        link.countedBytes = 0;
    }

    /**
     * @param links oldest first
     * @return whether it has ended any
     */
    boolean enforceLimit(List<ClientLink> links) {
        boolean hasEnded = false;
        for (int i = links.size() - 1; i >= 0 && bytes > limit / 2; i--) {
            ClientLink link = links.get(i);
            link.releaseIdleBuffers();
            count(link);
        }
        for (int i = links.size() - 1; i >= 0 && bytes > limit; i--) {
            ClientLink link = links.get(i);
            if (link.heapBytes() >= LARGE_BUFFERS) {
                remove(link);
                hasEnded = true;
                link.end(LinkEnd.CLOSED);
                log.warn("a client at " + link.setup.host().getHostAddress()
                        + " must reconnect: too many long frames are in transit; raise"
                        + " balsa.limits.max-client-buffer-bytes");
            }
        }
        return hasEnded;
    }

    long bytes() {
        return bytes;
    }
}
