package io.balsa.internal.client;

import static io.balsa.spi.CommandBatch.HEADER_LENGTH;
import static io.balsa.spi.CommandBatch.PREFIX_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.api.CommandClaim;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.Checksum;
import io.balsa.spi.CommandBatch;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The calls of a {@code Request}: their bytes, laid out as a {@link CommandBatch}, and their callers, who are answered in order. */
abstract class CallBuffer implements CommandClaim.Owner {
    /** A batch of this length fits one usual frame, as a request and as an entry. */
    static final int USUAL_BATCH_LENGTH = Envelope.USUAL_FRAME_LENGTH - 128;

    private static final int INITIAL_BYTES = 64;
    private static final int LONG_STEP = 64 * 1024;

    private final Runnable wake;
    private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[INITIAL_BYTES]);

    /** The number of open claims. The sign bit is set once one was aborted. */
    private final AtomicInteger claims = new AtomicInteger();

    private int length = HEADER_LENGTH;
    private int count;
    private int answered;
    private long[] correlationIds = new long[1];

    /** For each call an {@code OutcomeHandler} or a {@link Waiter}; null for the same as before, which spares most calls a write barrier. */
    private @Nullable Object[] callers = new Object[1];

    private @Nullable Object lastCaller;

    CallBuffer(Runnable wake) {
        this.wake = wake;
    }

    /** Whether a call of that length can join without the batch growing beyond {@code maxLength}, or moving under an open claim. */
    boolean fits(int callLength, int maxLength) {
        int needed = length + PREFIX_LENGTH + callLength;
        return callLength < maxLength && needed <= maxLength && (needed <= bytes.capacity() || !hasOpenClaims());
    }

    /** Makes room for a call, which counts once {@link #add} follows. @return where its payload goes in {@link #bytes()} */
    int reserve(int callLength) {
        int needed = length + PREFIX_LENGTH + callLength;
        if (needed > bytes.capacity()) {
            int roomy = BitUtil.findNextPositivePowerOfTwo(needed);
            if (callLength > USUAL_BATCH_LENGTH) {
                // A long command stands alone, and is often of a length that a power of two would double.
                roomy = BitUtil.align(needed, LONG_STEP);
            }
            bytes.wrap(Arrays.copyOf(bytes.byteArray(), roomy));
        }
        if (count == callers.length) {
            correlationIds = Arrays.copyOf(correlationIds, 2 * count);
            callers = Arrays.copyOf(callers, 2 * count);
        }
        return length + PREFIX_LENGTH;
    }

    void add(int callLength, Object caller, long correlationId) {
        bytes.putInt(length, callLength, LITTLE_ENDIAN);
        length += PREFIX_LENGTH + callLength;
        if (caller != lastCaller) {
            lastCaller = caller;
            callers[count] = caller;
        }
        correlationIds[count++] = correlationId;
    }

    void claim(int offset, int callLength, CommandClaim claim) {
        claim.open(bytes, offset, callLength, this);
        claims.incrementAndGet();
    }

    @Override
    public void onClaimEnded(int offset, boolean isCommitted) {
        if (!isCommitted) {
            // Sets the sign of the length. The loop may read an expired request now, and one byte cannot tear.
            bytes.putByte(offset - 1, (byte) (bytes.getByte(offset - 1) | Byte.MIN_VALUE));
            claims.getAndUpdate(open -> open | Integer.MIN_VALUE);
        }
        claims.decrementAndGet();
        wake.run();
    }

    boolean hasOpenClaims() {
        return (claims.get() & Integer.MAX_VALUE) > 0;
    }

    /** Whether every claim was committed. */
    boolean isIntact() {
        return claims.get() == 0;
    }

    /** Moves every call that is neither aborted nor answered to the buffer that {@code targets} gives for its position. */
    void moveCalls(IntFunction<CallBuffer> targets) {
        Object caller = answered > 0 ? lastCaller : null;
        int at = HEADER_LENGTH;
        for (int i = 0; i < count; i++) {
            int prefix = bytes.getInt(at, LITTLE_ENDIAN);
            at += PREFIX_LENGTH;
            caller = callers[i] == null ? caller : callers[i];
            if (prefix >= 0 && i >= answered) {
                CallBuffer target = targets.apply(i);
                target.bytes.putBytes(target.reserve(prefix), bytes, at, prefix);
                target.add(prefix, Objects.requireNonNull(caller), correlationIds[i]);
            }
            at += prefix & Integer.MAX_VALUE;
        }
    }

    /** The correlation id of the first call without an outcome. */
    long nextCorrelationId() {
        return correlationIds[answered];
    }

    /** The caller of the first call without an outcome. */
    Object nextCaller() {
        return Objects.requireNonNull(callers[answered] == null ? lastCaller : callers[answered]);
    }

    /** The caller of the first call without an outcome, which counts as answered from now on. */
    Object takeCaller() {
        Object caller = callers[answered];
        if (caller != null) {
            callers[answered] = null;
            lastCaller = caller;
        }
        answered++;
        return Objects.requireNonNull(lastCaller);
    }

    /** Bytes that it keeps beyond those of a new one, roughly. */
    int retainedBytes() {
        return bytes.capacity() - INITIAL_BYTES + (callers.length - 1) * 2 * Long.BYTES;
    }

    UnsafeBuffer bytes() {
        return bytes;
    }

    /** Of all calls with their prefixes: what the limits on queued and held bytes count. */
    public int size() {
        return length - HEADER_LENGTH;
    }

    public int answered() {
        return answered;
    }

    public int unanswered() {
        return count - answered;
    }

    /** Of a single call: whether its caller is blocked until the outcome. */
    public boolean isBlocking() {
        return lastCaller instanceof Waiter waiter && waiter.isBlocked();
    }

    /** How many calls it holds. */
    public int count() {
        return count;
    }

    /** Computes the checksum of a batch. */
    public void seal(Checksum checksum) {
        if (count > 1) {
            CommandBatch.seal(bytes, 0, length, count, checksum);
        }
    }

    /** Forgets the calls. {@code keepsMemory}: whether the buffers stay as large as they are. */
    void clear(boolean keepsMemory) {
        if (keepsMemory) {
            Arrays.fill(callers, answered, count, null);
        } else {
            bytes.wrap(new byte[INITIAL_BYTES]);
            correlationIds = new long[1];
            callers = new Object[1];
        }
        length = HEADER_LENGTH;
        count = 0;
        answered = 0;
        lastCaller = null;
        claims.setPlain(0);
    }
}
