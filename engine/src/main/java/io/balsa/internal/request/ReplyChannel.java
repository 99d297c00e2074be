package io.balsa.internal.request;

import io.balsa.internal.client.RecordQueue;
import io.balsa.internal.eventloop.LoopClock;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.Transport;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Sends frames to one client or member in order. Frames that the transport has no room for wait here, up to a limit. Loop thread. */
final class ReplyChannel {
    private final Transport transport;
    private final Envelope envelope;
    private final LoopClock clock;
    /** 0 for a client. */
    final int memberId;

    final long clientLink;
    private final RecordQueue waiting;
    private final int usualFrameLength;
    private final ClientMemory memory;

    /** Of the buffer in which the owner encodes frames, if that is long. */
    private int encoderBytes;

    /** While it is true, frames wait as if the transport had no room. */
    boolean isHeld;

    private long waitingSinceNs;
    private long lostBytes;
    private long countedBytes;

    /** @param kind {@link Requester#CLIENT}, whose {@code source} is its link, or {@link Requester#MEMBER} with its id */
    ReplyChannel(LoopContext context, int kind, long source, int maxBytes) {
        this.transport = context.transport();
        this.envelope = context.raft().envelope();
        this.clock = context.clock();
        this.memberId = kind == Requester.MEMBER ? (int) source : 0;
        this.clientLink = source;
        this.memory =
                memberId == 0 ? context.clientMemory() : context.clientMemory().ofMember();
        this.waiting = new RecordQueue(64, maxBytes, context.pool());
        // So that a frame that the transport has no room for has room in the queue.
        this.usualFrameLength = Math.min(Envelope.USUAL_FRAME_LENGTH, Math.min(maxFrameLength(), maxBytes / 2));
    }

    int maxFrameLength() {
        return transport.maxFrameLength();
    }

    /** Length at which a frame with several replies or messages is full. */
    int usualFrameLength() {
        return usualFrameLength;
    }

    /** Writes the envelope at the beginning of a frame for this receiver. */
    void envelope(MutableDirectBuffer frame, int templateId, int blockLength) {
        envelope.write(frame, memberId, templateId, blockLength);
    }

    /** Drops the frames that wait. */
    void discard() {
        waiting.discard();
        lostBytes = 0;
        encoderBytes = 0;
        count();
    }

    void releaseBuffers() {
        waiting.releaseBuffers();
        count();
    }

    /** Whether the owner may keep the buffer in which it has encoded a long frame. If not, it sends the frame and drops the buffer. */
    boolean mayKeepEncoder(int capacity) {
        encoderBytes = capacity;
        count();
        if (memory.isScarce()) {
            encoderBytes = 0;
            count();
        }
        return encoderBytes > 0;
    }

    /** The heap in which the owner remembers the requests whose replies were dropped. */
    void countLost(long bytes) {
        lostBytes = bytes;
        count();
    }

    boolean mayGrowTo(long length) {
        return memory.allows(length);
    }

    private void count() {
        long bytes = (long) waiting.buffer().capacity() + encoderBytes + lostBytes;
        memory.add(bytes - countedBytes);
        countedBytes = bytes;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    long waitingBytes() {
        return waiting.size();
    }

    /** For how long the queue has not been empty. */
    long waitNs() {
        return waiting.isEmpty() ? 0 : clock.nowNs() - waitingSinceNs;
    }

    /** Sends what waits, as far as the transport takes it. @return whether nothing is left */
    boolean flush() {
        while (!waiting.isEmpty()) {
            long head = waiting.head();
            int offset = waiting.offset(head);
            int length = waiting.buffer().getInt(offset);
            if (!offer(waiting.buffer(), offset + Integer.BYTES, length)) {
                return false;
            }
            waiting.release(head);
            if (waiting.isEmpty() && memory.isScarce()) {
                releaseBuffers();
            }
        }
        return true;
    }

    /** Sends a frame now or later. @return false when there was no room for it, and it is lost */
    boolean send(DirectBuffer frame, int length) {
        if (waiting.isEmpty() && offer(frame, 0, length)) {
            return true;
        }
        waitingSinceNs = clock.nowNs() - waitNs();
        long needed = waiting.size() + length;
        if (needed > waiting.buffer().capacity() / 2 && !mayGrowTo(needed)) {
            return false;
        }
        long position = waiting.claim(Integer.BYTES + length);
        count();
        if (position == RecordQueue.FULL) {
            return false;
        }
        int offset = waiting.offset(position);
        waiting.buffer().putInt(offset, length);
        waiting.buffer().putBytes(offset + Integer.BYTES, frame, 0, length);
        return true;
    }

    private boolean offer(DirectBuffer frame, int offset, int length) {
        if (isHeld) {
            return false;
        }
        return memberId == 0
                ? transport.reply(clientLink, frame, offset, length)
                : transport.send(memberId, frame, offset, length);
    }
}
