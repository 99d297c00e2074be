package io.balsa.internal.request;

import io.balsa.internal.client.RecordQueue;
import io.balsa.internal.peer.NodeLink;
import org.agrona.DirectBuffer;

/** Frames to one link, in their order. Those that it has no room for wait here, up to a limit. Loop thread. */
final class FrameQueue {
    private final NodeLink link;
    private final RecordQueue waiting;

    FrameQueue(NodeLink link, int maxBytes) {
        this.link = link;
        this.waiting = new RecordQueue(64, maxBytes);
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Sends what waits, as far as the link takes it. @return whether nothing is left */
    boolean flush() {
        while (!waiting.isEmpty()) {
            long head = waiting.head();
            int offset = waiting.offset(head);
            int length = waiting.buffer().getInt(offset);
            if (!link.send(waiting.buffer(), offset + Integer.BYTES, length)) {
                return false;
            }
            waiting.release(head);
        }
        return true;
    }

    /** Sends a frame now or later. @return false when there was no room for it, and it is lost */
    boolean send(DirectBuffer frame, int length) {
        if (waiting.isEmpty() && link.send(frame, 0, length)) {
            return true;
        }
        long position = waiting.claim(Integer.BYTES + length);
        if (position == RecordQueue.FULL) {
            return false;
        }
        int offset = waiting.offset(position);
        waiting.buffer().putInt(offset, length);
        waiting.buffer().putBytes(offset + Integer.BYTES, frame, 0, length);
        return true;
    }
}
