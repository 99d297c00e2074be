package io.balsa.internal.client;

import static io.balsa.spi.CommandBatch.HEADER_LENGTH;
import static io.balsa.spi.CommandBatch.PREFIX_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.api.CommandClaim;
import io.balsa.api.CommandId;
import io.balsa.codec.CommandOrder;
import io.balsa.codec.RequestKind;
import io.balsa.internal.wire.Guards;
import io.balsa.spi.Checksum;
import io.balsa.spi.CommandBatch;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Calls that are sent, retried and timed out together: a batch of commands, or one call of another kind. Callers fill it under the lock of
 * {@link CallQueue}. The loop owns it from then on, and returns it to the pool once every call has its outcome.
 */
public final class Request implements CommandClaim.Owner {
    /** In place of an epoch. */
    static final long NOT_SENT = 0;

    /** In place of an epoch: sent, and to be sent once more as it was. */
    static final long REPEATED = -1;

    /** In place of an epoch: a read that the node answers itself. */
    static final long LOCAL_READ = Long.MAX_VALUE - 1;

    /** In place of an epoch: given to this node as leader. No change of leader loses it. */
    static final long HERE = Long.MAX_VALUE;

    /** Before the payload of a {@link CallForms#READ} or a {@link CallForms#RESERVED}: two numbers. */
    static final int ARGUMENTS_LENGTH = 2 * Long.BYTES;

    private static final int INITIAL_BYTES = 64;
    private static final int LONG_STEP = 64 * 1024;

    // Written by callers.
    public int kind;
    long calledAtNs;
    long firstDeadlineNs;
    long deadlineNs;

    /** Null unless its calls belong to a stream. */
    CallStream.@Nullable Segment segment;

    private final Runnable wake;
    private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[INITIAL_BYTES]);
    private final AtomicInteger openClaims = new AtomicInteger();
    private int length = HEADER_LENGTH;
    private int count;
    private long[] correlationIds = new long[1];

    /** For each call an {@code OutcomeHandler} or a {@link Waiter}; null for the same as before, which spares most calls a write barrier. */
    private @Nullable Object[] callers = new Object[1];

    private @Nullable Object lastCaller;
    private boolean hasAborted;

    /** In the queue, among the pending requests, or in the pool. */
    @Nullable
    public Request next;

    // Written by the loop.
    @Nullable
    Request previous;

    long token;
    long sentIn;

    /** Of the first command in the session of this process; 0 for none. */
    long number;

    /** The session that {@link #number} belongs to, and its check. */
    long session;

    int check;

    /** Whether its number was reserved: then the cluster is to keep its outcome. */
    boolean isReserved;

    /** Whether an earlier sending may have had an effect. */
    boolean isInDoubt;

    /** Whether the leader refused the commands together, and may take them one by one. */
    boolean isTooLarge;

    /** Whether its bytes count against {@code max-held-bytes}. */
    boolean isHeld;

    /** Index of the command after those that are answered. */
    long nextIndex;

    /** {@link OrderedDelivery#knownIndex} when the loop took it. */
    long knownIndex;

    Sequencer.Stage stage = Sequencer.Stage.NONE;

    /** As it was last sent. */
    CommandOrder order = CommandOrder.NONE;

    /** Whether the sending in flight is certain not to be applied, because its chain has ended. */
    boolean isVoid;

    @Nullable
    Request previousInStream;

    @Nullable
    Request nextInStream;

    /** Whether it holds commands of a typed stream. */
    boolean breaksOnRejection;

    /** Whether the replicas end its chain at a rejection. Decided when its stream releases it. */
    boolean isGuarded;

    /** Whether its stream has not released it yet. */
    boolean isGated;

    /** Whether an earlier command of its stream has failed. */
    boolean isCancelled;

    /** Delivers the outcomes that follow its own in its stream; null for none. */
    @Nullable
    List<Runnable> deferred;

    private boolean isSealed;
    private int answered;

    Request(Runnable wake) {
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
            if (callLength > CallQueue.USUAL_BATCH_LENGTH) {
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
        openClaims.incrementAndGet();
    }

    @Override
    public void onClaimEnded(int offset, boolean isCommitted) {
        if (!isCommitted) {
            // Sets the sign of the length. The loop may read an expired request now, and one byte cannot tear.
            bytes.putByte(offset - 1, (byte) (bytes.getByte(offset - 1) | Byte.MIN_VALUE));
            hasAborted = true;
        }
        openClaims.decrementAndGet();
        wake.run();
    }

    boolean hasOpenClaims() {
        return openClaims.get() > 0;
    }

    boolean hasAborted() {
        return hasAborted;
    }

    /** Moves every call that is neither aborted nor answered to the request that {@code targets} gives for it. */
    void moveCalls(Targets targets) {
        Object caller = answered > 0 ? lastCaller : null;
        int at = HEADER_LENGTH;
        for (int i = 0; i < count; i++) {
            int prefix = lengthAt(at);
            at += PREFIX_LENGTH;
            caller = callers[i] == null ? caller : callers[i];
            if (prefix >= 0 && i >= answered) {
                Request target = targets.forCall(i);
                target.bytes.putBytes(target.reserve(prefix), bytes, at, prefix);
                target.add(prefix, Objects.requireNonNull(caller), correlationIds[i]);
            }
            at += prefix & Integer.MAX_VALUE;
        }
    }

    /** Where the calls of a request go. */
    @FunctionalInterface
    interface Targets {
        Request forCall(int position);
    }

    /** Takes over the kind, the stream and the times of another request. */
    Request like(Request other) {
        kind = other.kind;
        segment = other.segment;
        calledAtNs = other.calledAtNs;
        deadlineNs = other.deadlineNs;
        knownIndex = other.knownIndex;
        return this;
    }

    /** The correlation id of the first call without an outcome. */
    long nextCorrelationId() {
        return correlationIds[answered];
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

    /** Computes the checksum of a batch, once. */
    void seal(Checksum checksum) {
        if (count > 1 && !isSealed) {
            isSealed = true;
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
        hasAborted = false;
        isSealed = false;
        previous = null;
        sentIn = NOT_SENT;
        number = 0;
        isReserved = false;
        isInDoubt = false;
        isTooLarge = false;
        order = CommandOrder.NONE;
        isVoid = false;
        segment = null;
        previousInStream = null;
        nextInStream = null;
        isGated = false;
        breaksOnRejection = false;
        isGuarded = false;
        isCancelled = false;
        deferred = null;
    }

    /** Bytes that it keeps beyond those of a new one, roughly. */
    int retainedBytes() {
        return bytes.capacity() - INITIAL_BYTES + (callers.length - 1) * 2 * Long.BYTES;
    }

    private int lengthAt(int offset) {
        return bytes.getInt(offset, LITTLE_ENDIAN);
    }

    UnsafeBuffer bytes() {
        return bytes;
    }

    /** Of all calls with their prefixes: what the limits on queued and held bytes count. */
    int size() {
        return length - HEADER_LENGTH;
    }

    int answered() {
        return answered;
    }

    int unanswered() {
        return count - answered;
    }

    boolean isUnsent() {
        return sentIn == NOT_SENT || sentIn == REPEATED;
    }

    /** Whether it may have been applied, or may be later, for all that this process knows. */
    boolean mayApply() {
        return isInDoubt || (sentIn != NOT_SENT && !isRead() && !isVoid);
    }

    /** Whether it has numbers in a chain of the {@link Sequencer}. */
    boolean isChained() {
        return order != CommandOrder.NONE;
    }

    /** As the wire names it. */
    public CommandOrder order() {
        return isGuarded ? Guards.guarded(order) : order;
    }

    @Nullable
    CallStream stream() {
        return segment == null ? null : segment.stream();
    }

    /** Of a single call: whether its caller is blocked until the outcome. */
    boolean isBlocking() {
        return lastCaller instanceof Waiter waiter && waiter.isBlocked();
    }

    /** Makes a read with a freshness reflect that index too. */
    void raiseLeastIndex(long index) {
        if (kind == CallForms.READ && index > leastIndex()) {
            bytes.putLong(HEADER_LENGTH + PREFIX_LENGTH, index, LITTLE_ENDIAN);
        }
    }

    /** Whether it is a query, with or without a freshness. */
    public boolean isRead() {
        return kind == CallForms.QUERY || kind == CallForms.READ;
    }

    /** Of the first call without an outcome, which has a number. */
    CommandId nextId() {
        return new CommandId(session, number + answered, check);
    }

    /** One of the two numbers before the payload. */
    long argument(int position) {
        return bytes.getLong(HEADER_LENGTH + PREFIX_LENGTH + position * Long.BYTES, LITTLE_ENDIAN);
    }

    /** Of a read: the index that the state must reflect; 0 for any. */
    public long leastIndex() {
        return kind == CallForms.READ ? argument(0) : 0;
    }

    /** Of a read: how old the state may be; 0 for no bound. */
    public long ageNs() {
        return kind == CallForms.READ ? argument(1) : 0;
    }

    /** What the calls ask for, as {@link CallForms} names it. */
    public int kind() {
        return kind;
    }

    /** What the calls ask for, as the wire names it. A single command keeps the form that every release knows. */
    public RequestKind wireKind() {
        return switch (kind) {
            case CallForms.QUERY, CallForms.READ -> RequestKind.QUERY;
            case CallForms.SESSION, CallForms.LOOKUP -> RequestKind.SESSION;
            case CallForms.CLUSTER -> RequestKind.CLUSTER;
            case CallForms.SUBMIT, CallForms.PLAIN -> commandKind();
            default -> throw new IllegalStateException("a call of kind " + kind + " is never sent");
        };
    }

    private RequestKind commandKind() {
        if (count == 1) {
            return number == 0 ? RequestKind.SUBMIT : RequestKind.ONCE;
        }
        return number == 0 ? RequestKind.SUBMIT_BATCH : RequestKind.ONCE_BATCH;
    }

    /** Names it in replies. It changes when the request is sent again. */
    public long token() {
        return token;
    }

    /** How many calls it holds. */
    public int count() {
        return count;
    }

    /** When the first caller asked, by the monotonic clock. */
    public long calledAtNs() {
        return calledAtNs;
    }

    /** Until when the callers wait. */
    public long deadlineNs() {
        return deadlineNs;
    }

    /** Holds the payload: the bytes of a single call, or a {@link CommandBatch}. */
    public DirectBuffer buffer() {
        return bytes;
    }

    public int offset() {
        if (count != 1) {
            return 0;
        }
        return HEADER_LENGTH + PREFIX_LENGTH + (isReserved || kind == CallForms.READ ? ARGUMENTS_LENGTH : 0);
    }

    public int length() {
        return length - offset();
    }
}
