package io.balsa.internal.client;

import static io.balsa.spi.CommandBatch.HEADER_LENGTH;
import static io.balsa.spi.CommandBatch.PREFIX_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.api.CommandId;
import io.balsa.codec.CommandOrder;
import io.balsa.codec.RequestKind;
import io.balsa.internal.wire.Guards;
import io.balsa.spi.CommandBatch;
import java.util.List;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Calls that are sent, retried and timed out together: a batch of commands, or one call of another kind. Callers fill it under the lock of
 * {@link CallQueue}. The loop owns it from then on, and returns it to the pool once every call has its outcome.
 *
 * <p>Once it may leave, it belongs to the lane of its kind, which changes its {@link State}. A change that is not possible throws {@link
 * IllegalStateException}, which stops the node or client, because going on could apply a command twice or out of order.
 */
public final class Request extends CallBuffer {
    /** Before the payload of a {@link CallKinds#READ} or a {@link CallKinds#RESERVED}: two numbers. */
    static final int ARGUMENTS_LENGTH = 2 * Long.BYTES;

    /** A batch has one deadline, the latest of its commands. So a command joins only when its own is that near. */
    private static final long DEADLINE_TOLERANCE_NS = 1_000_000;

    /** Who has a request, and is to act on it. */
    public enum Place {
        NONE,
        LANE,
        OTHER_NODE,
        OWN_NODE
    }

    /** Each lane defines those that its requests can reach. {@code mayApply}: whether the present sending may have an effect. */
    public record State(String name, Place place, boolean mayApply) {
        /** Not ready to be sent: in the queue, behind earlier calls of its stream, or a read for which its own node has no time yet. */
        public static final State TAKEN = new State("TAKEN", Place.NONE, false);

        /** Whether a node has it, or may have. */
        public boolean isInFlight() {
            return place == Place.OTHER_NODE || place == Place.OWN_NODE;
        }

        /** Whether its bytes count against {@code max-held-bytes}. */
        public boolean isHeld() {
            return place == Place.LANE || place == Place.OTHER_NODE;
        }
    }

    /** A lane, as the pending calls see it. */
    public interface Owner {
        /** Its deadline has passed although there is a leader. The lane ends it. */
        void onExpired(Request request);

        /** No further command of this batch of a chain is applied. */
        default void onNeverApplied(Request request) {}

        /** Every call has its outcome, or has moved to another request. */
        void onEnded(Request request);
    }

    /** What follows when the state machine rejects one of its commands. */
    enum Rejection {
        IGNORED,
        /** A typed stream breaks. Nothing else stops its later commands, so they must not be in flight. */
        BREAKS_STREAM,
        /** The replicas also end the chain (Rule 72). */
        GUARDED
    }

    // Links, which belong to the lists that they form.

    /** In the queue, among the pending requests, or in the pool. */
    public @Nullable Request next;

    @Nullable
    Request previous;

    @Nullable
    Request previousInStream;

    @Nullable
    Request nextInStream;

    /** Whether it waits for earlier calls of its stream. */
    boolean isGated;

    /** Delivers the outcomes that follow its own in its stream; null for none. */
    @Nullable
    List<Runnable> deferred;

    // These belong to its lane.

    public @Nullable Owner owner;
    public @Nullable Request previousInLane;
    public @Nullable Request nextInLane;
    public @Nullable Request nextInFrame;
    public State state = State.TAKEN;

    /** Of its first call. Calls that join a lane later have higher ones. */
    public long serial;

    /** How much of its time has gone to {@link Outages} that are over. */
    long outageNs;

    // When, and in which epoch, it last left.
    public long sentAtNs;
    public long epoch;

    /** Of commands: another leader has replaced the entries of a sending. A member that lags may still hold them. */
    public boolean wasSuperseded;

    /** The highest index of a result that this process had got when the loop took it. */
    long reportedIndex;

    /** Of a read: a node has fallen silent while it had it. */
    public boolean isSuspect;

    /** Of a read: its node has reported that it takes much time or memory. */
    public boolean isRunningLong;

    private int kind;
    private CallStream.@Nullable Segment segment;
    private long calledAtNs;
    private long firstDeadlineNs;
    private long deadlineNs;

    private Rejection rejection = Rejection.IGNORED;
    private boolean isInUse;
    private boolean isInDoubt;
    private boolean hasVoidEntries;
    private boolean isCancelled;
    private boolean isReserved;
    private long token;
    private long knownIndex;
    private long nextIndex;

    // The id of its first command.
    private long session;
    private long number;
    private int check;
    private CommandOrder order = CommandOrder.NONE;

    Request(Runnable wake) {
        super(wake);
    }

    /** Stops the node or client, unless that change of the request is possible. */
    public void require(boolean isPossible, Object change) {
        if (!isPossible) {
            throw new IllegalStateException("a request of kind " + kind + " in state " + state.name() + " cannot go to "
                    + change + "; this is a bug in Balsa, please report it");
        }
    }

    /** @param segment null unless its calls belong to a stream */
    Request onBegun(int kind, CallStream.@Nullable Segment segment, long nowNs, long deadlineNs) {
        require(!isInUse, "a second use");
        isInUse = true;
        this.kind = kind;
        this.segment = segment;
        this.calledAtNs = nowNs;
        this.outageNs = 0;
        this.firstDeadlineNs = deadlineNs;
        this.deadlineNs = deadlineNs;
        return this;
    }

    /** It takes over the calls of another request from that position on, and all that is known of them. */
    Request onBegunAsPart(Request whole, int position) {
        onBegun(whole.kind, whole.segment, whole.calledAtNs, whole.deadlineNs);
        serial = whole.serial + position;
        outageNs = whole.outageNs;
        rejection = whole.rejection;
        isInDoubt = whole.isInDoubt;
        wasSuperseded = whole.wasSuperseded;
        hasVoidEntries = whole.hasVoidEntries;
        isCancelled = whole.isCancelled;
        knownIndex = whole.knownIndex;
        session = whole.session;
        number = whole.number == 0 ? 0 : whole.number + position;
        check = whole.check;
        order = whole.isChained() && position > 0 ? CommandOrder.NEXT : whole.order;
        return this;
    }

    /** Whether a call is so much like the present ones that it may join them. */
    boolean accepts(int callKind, CallStream.@Nullable Segment callSegment, long callDeadlineNs) {
        return kind == callKind
                && segment == callSegment
                && Math.abs(callDeadlineNs - firstDeadlineNs) <= DEADLINE_TOLERANCE_NS;
    }

    void onJoined(long callDeadlineNs) {
        deadlineNs += Math.max(0, callDeadlineNs - deadlineNs);
    }

    /** Replies to earlier sendings find nothing from now on. */
    void onToken(long newToken) {
        token = newToken;
    }

    /** It cannot be applied before that index. */
    void onIndexKnown(long index) {
        knownIndex = index;
    }

    void onGated(boolean breaksOnRejection) {
        isGated = true;
        rejection = breaksOnRejection && !isRead() ? Rejection.BREAKS_STREAM : Rejection.IGNORED;
    }

    /** @param appliedIndex of the stream's latest command, which a read must reflect */
    void onReleased(boolean hasGuards, long appliedIndex) {
        isGated = false;
        if (hasGuards && breaksOnRejection()) {
            rejection = Rejection.GUARDED;
        }
        if (kind == CallKinds.READ && appliedIndex > leastIndex()) {
            bytes().putLong(HEADER_LENGTH + PREFIX_LENGTH, appliedIndex, LITTLE_ENDIAN);
        }
    }

    /** An earlier command of its stream has failed. */
    void onCancelled() {
        isCancelled = true;
    }

    /** A {@link CallKinds#RESERVED} whose id is still reserved becomes a command with that number. */
    public void onReservationUsed(CommandId id) {
        kind = CallKinds.SUBMIT;
        isReserved = true;
        onNumbered(id.session(), id.number(), id.check());
    }

    /** Under a second number, a command could be applied twice. */
    public void onNumbered(long sessionId, long firstNumber, int sessionCheck) {
        require(number == 0 && !state.isInFlight(), "new numbers");
        session = sessionId;
        number = firstNumber;
        check = sessionCheck;
    }

    /** It begins a chain, or continues one. */
    public void onChained(boolean isFirst) {
        order = isFirst ? CommandOrder.FIRST : CommandOrder.NEXT;
    }

    /** It has no predecessor to wait for any more, so the replicas are to decide on it for good. */
    public void onOldest() {
        if (order == CommandOrder.NEXT) {
            order = CommandOrder.OLDEST;
        }
    }

    /** Its commands are never applied under their present numbers, so they lose them, and no sending so far is in doubt. */
    public void onVoided() {
        hasVoidEntries |= wasSuperseded || mayApply();
        number = 0;
        order = CommandOrder.NONE;
        isInDoubt = false;
    }

    /** A sending may have had an effect. */
    public void markInDoubt() {
        isInDoubt = true;
    }

    /** A recovery commits all that its survivor holds. */
    public void doubtIfSuperseded() {
        isInDoubt |= wasSuperseded && number != 0;
    }

    /** The next calls were applied, up to before that index. The rest of a batch is applied too, whatever a later reply says. */
    void onApplied(long endIndex) {
        require(!isUnsent() || state.mayApply(), "results");
        nextIndex = endIndex;
        isInDoubt = true;
    }

    /** @param keepsMemory whether the buffers stay as large as they are */
    void onEnded(boolean keepsMemory) {
        require(isInUse, "a second end");
        isInUse = false;
        clear(keepsMemory);
        previous = null;
        previousInStream = null;
        nextInStream = null;
        previousInLane = null;
        nextInLane = null;
        nextInFrame = null;
        owner = null;
        isGated = false;
        isSuspect = false;
        isRunningLong = false;
        deferred = null;
        segment = null;
        rejection = Rejection.IGNORED;
        isInDoubt = false;
        wasSuperseded = false;
        hasVoidEntries = false;
        isCancelled = false;
        isReserved = false;
        number = 0;
        order = CommandOrder.NONE;
    }

    /** Whether it waits to be sent. */
    public boolean isUnsent() {
        return state.place() == Place.LANE;
    }

    /** Whether another node has it from a sending before that epoch. */
    public boolean isSentBefore(long laterEpoch) {
        return state.place() == Place.OTHER_NODE && epoch < laterEpoch;
    }

    /** Whether it may have been applied, or may be later, for all that this process knows. */
    public boolean mayApply() {
        return isInDoubt || (state.mayApply() && !isRead());
    }

    /** Whether an earlier sending may have had an effect. Then a refusal does not prove that it was not applied. */
    public boolean isInDoubt() {
        return isInDoubt;
    }

    /** Whether a member may hold its commands under numbers that they have lost. A recovery from that member can still apply them. */
    public boolean hasVoidEntries() {
        return hasVoidEntries;
    }

    /** Whether an earlier command of its stream has failed. It ends as soon as it cannot be applied any more. */
    public boolean isCancelled() {
        return isCancelled;
    }

    /** Whether its number was reserved: then the cluster is to keep its outcome. */
    public boolean isReserved() {
        return isReserved;
    }

    boolean breaksOnRejection() {
        return rejection != Rejection.IGNORED;
    }

    public boolean isGuarded() {
        return rejection == Rejection.GUARDED;
    }

    /** Whether it has numbers in a chain (Rule 60). */
    public boolean isChained() {
        return order != CommandOrder.NONE;
    }

    /** Whether it is in a chain, and the replicas let it wait for the batch before it. */
    public boolean followsPredecessor() {
        return order == CommandOrder.NEXT;
    }

    /** As the wire names it. */
    public CommandOrder order() {
        return isGuarded() ? Guards.guarded(order) : order;
    }

    /** Of the first command in the session of this process; 0 for none. */
    public long number() {
        return number;
    }

    /** Of the first call without an outcome, which has a number. */
    CommandId nextId() {
        return new CommandId(session, number + answered(), check);
    }

    /** Index of the command after those that are answered. */
    public long nextIndex() {
        return nextIndex;
    }

    /** {@link OrderedDelivery#knownIndex} when the loop took it. */
    long knownIndex() {
        return knownIndex;
    }

    CallStream.@Nullable Segment segment() {
        return segment;
    }

    public @Nullable CallStream stream() {
        return segment == null ? null : segment.stream();
    }

    /** Whether it is a query, with or without a freshness. */
    public boolean isRead() {
        return kind == CallKinds.QUERY || kind == CallKinds.READ;
    }

    /** A session and its check as the first argument of a {@link CallKinds#RESERVED}. It only has to tell an id from those of other processes. */
    public static long sessionArgument(CommandId id) {
        return id.session() ^ ((long) id.check() << Integer.SIZE);
    }

    /** One of the two numbers before the payload. */
    public long argument(int position) {
        return bytes().getLong(HEADER_LENGTH + PREFIX_LENGTH + position * Long.BYTES, LITTLE_ENDIAN);
    }

    /** Of a read: the index that the state must reflect; 0 for any. */
    public long leastIndex() {
        return kind == CallKinds.READ ? argument(0) : 0;
    }

    /** Rule 13: a stale read reflects its {@link #leastIndex}, and every result that its process has got. 0 for any other call. */
    public long leastStaleIndex() {
        return kind == CallKinds.READ ? Math.max(leastIndex(), reportedIndex) : 0;
    }

    /** Of a read: how old the state may be; 0 for no bound. */
    public long ageNs() {
        return kind == CallKinds.READ ? argument(1) : 0;
    }

    /** What the calls ask for, as {@link CallKinds} names it. */
    public int kind() {
        return kind;
    }

    /** What the calls ask for, as the wire names it. A single command keeps the form that every release knows. */
    public RequestKind wireKind() {
        return switch (kind) {
            case CallKinds.QUERY, CallKinds.READ -> RequestKind.QUERY;
            case CallKinds.SESSION, CallKinds.LOOKUP -> RequestKind.SESSION;
            case CallKinds.CLUSTER -> RequestKind.CLUSTER;
            case CallKinds.SUBMIT, CallKinds.PLAIN -> commandKind();
            default -> throw new IllegalStateException("a call of kind " + kind + " is never sent");
        };
    }

    private RequestKind commandKind() {
        if (count() == 1) {
            return number == 0 ? RequestKind.SUBMIT : RequestKind.ONCE;
        }
        return number == 0 ? RequestKind.SUBMIT_BATCH : RequestKind.ONCE_BATCH;
    }

    /** Names it in replies. It changes when the request is sent again. */
    public long token() {
        return token;
    }

    /** When the first caller asked, by the monotonic clock. */
    public long calledAtNs() {
        return calledAtNs;
    }

    public long timeoutNs() {
        return deadlineNs - calledAtNs;
    }

    /** Until when the callers wait. */
    public long deadlineNs() {
        return deadlineNs;
    }

    /** Holds the payload: the bytes of a single call, or a {@link CommandBatch}. */
    public DirectBuffer buffer() {
        return bytes();
    }

    public int offset() {
        if (count() != 1) {
            return 0;
        }
        return HEADER_LENGTH + PREFIX_LENGTH + (isReserved || kind == CallKinds.READ ? ARGUMENTS_LENGTH : 0);
    }

    public int length() {
        return HEADER_LENGTH + size() - offset();
    }
}
