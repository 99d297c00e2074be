package io.balsa.internal.client;

import io.balsa.api.MessageListener;
import io.balsa.internal.platform.BoundedBuffer;
import io.balsa.spi.HelperThreads;
import io.balsa.spi.WarmUpAwareLogger;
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
 * in the ring between them waits in the node's store.
 */
public final class MessageThread implements MessageTaker {
    private static final System.Logger LOG = new WarmUpAwareLogger("io.balsa.message.MessageThread");
    private static final int MESSAGE = 1;
    private static final int MISSED = 2;
    private static final int EVICTED = 3;
    private static final int HEADER_LENGTH = 2 * Long.BYTES;
    private static final int LEAST_BYTES = 1024;

    /** A ring takes messages up to this part of its capacity. */
    private static final int MESSAGES_PER_RING = 8;

    private final MessageListener listener;
    private final Consumer<OutOfMemoryError> onOutOfMemory;
    private final int queueBytes;
    private final UnsafeBuffer payload = BoundedBuffer.make();
    private final MessageHandler telling = this::tell;
    private volatile @Nullable Thread sleeper;
    private volatile boolean ended;

    // The gaps that were queued, and those for which the listener was called.
    private long queuedGaps;
    private volatile long reportedGaps;
    private int lastType;

    private Segment writing;
    private Segment reading;

    /** The loop writes no more to a segment that has a successor. */
    private static final class Segment {
        final RingBuffer ring;
        volatile @Nullable Segment next;

        Segment(int bytes) {
            ring = new OneToOneRingBuffer(new UnsafeBuffer(BufferUtil.allocateDirectAligned(
                    bytes + RingBufferDescriptor.TRAILER_LENGTH, BitUtil.CACHE_LINE_LENGTH)));
        }
    }

    /**
     * @param queueBytes    of messages that wait; a power of two. A message of more than an eighth of that enlarges the queue
     * @param onOutOfMemory told when the listener finds no memory left
     */
    public MessageThread(MessageListener listener, int queueBytes, Consumer<OutOfMemoryError> onOutOfMemory) {
        this(listener, queueBytes, queueBytes, onOutOfMemory);
    }

    private MessageThread(
            MessageListener listener, int firstBytes, int queueBytes, Consumer<OutOfMemoryError> onOutOfMemory) {
        this.listener = listener;
        this.onOutOfMemory = onOutOfMemory;
        this.queueBytes = queueBytes;
        writing = new Segment(firstBytes);
        reading = writing;
    }

    /** For one of many groups: its ring starts small, and doubles when it is full, up to {@code queueBytes}. */
    public static MessageThread growing(
            MessageListener listener, int queueBytes, Consumer<OutOfMemoryError> onOutOfMemory) {
        return new MessageThread(listener, Math.min(LEAST_BYTES, queueBytes), queueBytes, onOutOfMemory);
    }

    /** Begins to tell. */
    public void start(String name) {
        Thread.ofVirtual().name(name).start(HelperThreads.restarting(this::run));
    }

    /** Takes no more messages, and lets those that wait be heard. Any thread. */
    public void end() {
        ended = true;
        LockSupport.unpark(sleeper);
    }

    @Override
    public boolean message(SessionMessage message) {
        int at = claim(MESSAGE, HEADER_LENGTH + message.length());
        if (at < 0) {
            return false;
        }
        RingBuffer ring = writing.ring;
        ring.buffer().putLong(at, message.index());
        ring.buffer().putLong(at + Long.BYTES, message.number());
        ring.buffer().putBytes(at + HEADER_LENGTH, message.buffer(), message.offset(), message.length());
        commit(MESSAGE, at);
        return true;
    }

    @Override
    public boolean missed() {
        // A listener that has not been called yet will read a state that covers these messages too.
        if (lastType == MISSED && reportedGaps < queuedGaps) {
            return true;
        }
        boolean isQueued = signal(MISSED);
        queuedGaps += isQueued ? 1 : 0;
        return isQueued;
    }

    @Override
    public boolean hasRoom() {
        return writing.ring.size() <= writing.ring.capacity() / 2;
    }

    @Override
    public boolean evicted(long session) {
        return signal(EVICTED);
    }

    private boolean signal(int type) {
        int at = claim(type, 0);
        if (at < 0) {
            return false;
        }
        commit(type, at);
        return true;
    }

    private void commit(int type, int at) {
        writing.ring.commit(at);
        lastType = type;
        wake();
    }

    /** @return the offset in the ring of {@link #writing}; negative if there is no room */
    private int claim(int type, int length) {
        RingBuffer ring = writing.ring;
        int at = length <= ring.maxMsgLength() ? ring.tryClaim(type, length) : RingBuffer.INSUFFICIENT_CAPACITY;
        if (at >= 0 || (ring.capacity() >= queueBytes && length <= ring.maxMsgLength())) {
            return at;
        }
        Segment larger = new Segment(
                Math.max(2 * ring.capacity(), BitUtil.findNextPositivePowerOfTwo(MESSAGES_PER_RING * length)));
        writing.next = larger;
        writing = larger;
        return larger.ring.tryClaim(type, length);
    }

    /** Moves on from segments that are used up. Listener's thread. */
    private boolean hasUnread() {
        for (Segment next = reading.next; next != null && reading.ring.size() == 0; next = reading.next) {
            reading = next;
        }
        return reading.ring.size() > 0;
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
        while (!ended || hasUnread()) {
            // One at a time: what was heard makes room at once.
            if (reading.ring.read(telling, 1) == 0 && !ended) {
                sleep();
            }
        }
    }

    private void sleep() {
        // A listener may have interrupted this thread, which would never sleep again.
        Thread.interrupted();
        sleeper = Thread.currentThread();
        if (!hasUnread() && !ended) {
            LockSupport.park(this);
        }
        sleeper = null;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only this thread writes it.
    private void tell(int what, MutableDirectBuffer buffer, int offset, int length) {
        try {
            if (what == MISSED) {
                reportedGaps++;
                listener.onMissed();
            } else if (what == EVICTED) {
                listener.onEvicted();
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
