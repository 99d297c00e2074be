package io.balsa.internal.client;

import io.balsa.api.MessageListener;
import io.balsa.internal.platform.BoundedBuffer;
import java.lang.invoke.VarHandle;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Brings messages from the loop to an embedder's listener, in order, on a thread of its own that sleeps while there are none. What finds no room
 * in the ring between them is missed.
 */
public final class MessageThread implements MessageTaker {
    private static final System.Logger LOG = System.getLogger("io.balsa.message.MessageThread");
    private static final int MESSAGE = 1;
    private static final int MISSED = 2;
    private static final int HEADER_LENGTH = 2 * Long.BYTES;

    private final MessageListener listener;
    private final Consumer<OutOfMemoryError> onOutOfMemory;
    private final RingBuffer ring;
    private final UnsafeBuffer payload = BoundedBuffer.make();
    private final MessageHandler telling = this::tell;
    private volatile @Nullable Thread sleeper;
    private volatile boolean ended;

    /**
     * @param queueBytes    of messages that wait; a power of two, and at least eight of the longest message
     * @param onOutOfMemory told when the listener finds no memory left
     */
    public MessageThread(MessageListener listener, int queueBytes, Consumer<OutOfMemoryError> onOutOfMemory) {
        this.listener = listener;
        this.onOutOfMemory = onOutOfMemory;
        this.ring = new OneToOneRingBuffer(new UnsafeBuffer(BufferUtil.allocateDirectAligned(
                queueBytes + RingBufferDescriptor.TRAILER_LENGTH, BitUtil.CACHE_LINE_LENGTH)));
    }

    /** Begins to tell. */
    public void start(String name) {
        Thread.ofVirtual().name(name).start(this::run);
    }

    /** Takes no more messages, and lets those that wait be heard. Any thread. */
    public void end() {
        ended = true;
        LockSupport.unpark(sleeper);
    }

    @Override
    public boolean message(SessionMessage message) {
        int length = HEADER_LENGTH + message.length();
        int at = length <= ring.maxMsgLength() ? ring.tryClaim(MESSAGE, length) : RingBuffer.INSUFFICIENT_CAPACITY;
        if (at < 0) {
            return false;
        }
        ring.buffer().putLong(at, message.index());
        ring.buffer().putLong(at + Long.BYTES, message.number());
        ring.buffer().putBytes(at + HEADER_LENGTH, message.buffer(), message.offset(), message.length());
        ring.commit(at);
        wake();
        return true;
    }

    @Override
    public boolean missed() {
        int at = ring.tryClaim(MISSED, 0);
        if (at < 0) {
            return false;
        }
        ring.commit(at);
        wake();
        return true;
    }

    private void wake() {
        // What was committed is seen by who is about to sleep, or who sleeps is seen here.
        VarHandle.fullFence();
        Thread thread = sleeper;
        if (thread != null) {
            sleeper = null;
            LockSupport.unpark(thread);
        }
    }

    private void run() {
        while (!ended || ring.size() > 0) {
            // One at a time: what was heard makes room at once.
            if (ring.read(telling, 1) == 0 && !ended) {
                sleep();
            }
        }
    }

    private void sleep() {
        // A listener may have interrupted this thread, which would never sleep again.
        Thread.interrupted();
        sleeper = Thread.currentThread();
        if (ring.size() == 0 && !ended) {
            LockSupport.park(this);
        }
        sleeper = null;
    }

    private void tell(int what, MutableDirectBuffer buffer, int offset, int length) {
        try {
            if (what == MISSED) {
                listener.onMissed();
            } else {
                payload.wrap(buffer, offset + HEADER_LENGTH, length - HEADER_LENGTH);
                listener.onMessage(
                        buffer.getLong(offset + Long.BYTES), buffer.getLong(offset), payload, 0, payload.capacity());
            }
        } catch (OutOfMemoryError e) {
            onOutOfMemory.accept(e);
        } catch (Throwable e) {
            LOG.log(System.Logger.Level.WARNING, "the listener of messages threw: " + e, e);
        }
    }
}
