package io.balsa.internal.client;

import static io.balsa.spi.CommandBatch.HEADER_LENGTH;
import static io.balsa.spi.CommandBatch.PREFIX_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.api.CommandId;
import io.balsa.codec.CommandOrder;
import io.balsa.codec.RequestKind;
import io.balsa.internal.wire.Guards;
import io.balsa.spi.CommandBatch;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableLong;
import org.jspecify.annotations.Nullable;

/**
 * Calls that are sent, retried and timed out together: a batch of commands, or one call of another kind. Callers fill it under the lock of
 * {@link CallQueue}. The loop owns it from then on, and returns it to the pool once every call has its outcome.
 *
 * <p>Other classes decide what happens to a request, and report it by the methods {@code on...}. Only this class changes its {@link State}, and
 * {@link Event} is the table of the transitions. Any other transition throws {@link IllegalStateException}, which stops the node or client,
 * because going on could apply a command twice or out of order.
 *
 * <p>Two marks outlast a change of state, because they decide the outcome: {@link #isInDoubt} and {@link #isCancelled}. Commands of the session
 * also have a {@link Stage}, their place in the order.
 */
public final class Request extends CallBuffer {
    /** Before the payload of a {@link CallKinds#READ} or a {@link CallKinds#RESERVED}: two numbers. */
    static final int ARGUMENTS_LENGTH = 2 * Long.BYTES;

    /** A batch has one deadline, the latest of its commands. So a command joins only when its own is that near. */
    private static final long DEADLINE_TOLERANCE_NS = 1_000_000;

    /** Where a request is. */
    enum State {
        /** In the pool. */
        FREE,
        /** In the queue, where callers may add commands. */
        QUEUED,
        /** The loop has it, and passes it on at once, unless it is a read for which its own node has no time yet. */
        TAKEN,
        /** Waits for earlier calls of its stream. */
        GATED,
        /** A part of a batch that its stream released and split. It waits for the parts before it. */
        GATED_PART,
        /** A read that this node answers itself. */
        LOCAL_READ,
        /** Waits for a leader, for the session, or for its turn. */
        UNSENT,
        /** The leader refused the commands together. They are split, and sent one by one. */
        OVERSIZED,
        /** Another node owes the reply. */
        SENT,
        /** Sent, and to be sent once more under the same token. The first sending may still be answered. */
        REPEATING,
        /** Sent, but certain not to be applied, because its chain has ended. */
        SENT_VOID,
        /** Given to this node as leader. No change of leader loses it. */
        HERE,
        /** Given to this node as leader, but certain not to be applied. */
        HERE_VOID;

        /** Whether a node has it, or may have. */
        boolean isInFlight() {
            return switch (this) {
                case LOCAL_READ, SENT, SENT_VOID, HERE, HERE_VOID -> true;
                case FREE, QUEUED, TAKEN, GATED, GATED_PART, UNSENT, OVERSIZED, REPEATING -> false;
            };
        }

        /** Whether its bytes count against {@code max-held-bytes}. */
        boolean isHeld() {
            return switch (this) {
                case GATED_PART, UNSENT, OVERSIZED, SENT, REPEATING, SENT_VOID -> true;
                case FREE, QUEUED, TAKEN, GATED, LOCAL_READ, HERE, HERE_VOID -> false;
            };
        }
    }

    /** What can happen to a request: the states in which it can, and the state that follows. */
    enum Event {
        /** A caller begins it, or the loop does for the parts of another. */
        BEGIN(EnumSet.of(State.FREE), State.QUEUED),
        TAKE(EnumSet.of(State.QUEUED), State.TAKEN),
        GATE(EnumSet.of(State.TAKEN), State.GATED),
        GATE_PART(EnumSet.of(State.TAKEN), State.GATED_PART),
        RELEASE(EnumSet.of(State.GATED, State.GATED_PART), State.TAKEN),
        READ_LOCALLY(EnumSet.of(State.TAKEN), State.LOCAL_READ),
        SUBMIT(EnumSet.of(State.TAKEN), State.UNSENT),
        SEND(EnumSet.of(State.UNSENT, State.REPEATING), State.SENT),
        SEND_HERE(EnumSet.of(State.UNSENT, State.REPEATING), State.HERE),
        /** This node as leader takes nothing now. */
        DECLINE(EnumSet.of(State.HERE), State.UNSENT),
        DECLINE_REPETITION(EnumSet.of(State.HERE), State.REPEATING),
        REPEAT(EnumSet.of(State.SENT, State.REPEATING), State.REPEATING),
        CANCEL_REPETITION(EnumSet.of(State.REPEATING), State.SENT),
        VOID(EnumSet.of(State.SENT), State.SENT_VOID),
        VOID_HERE(EnumSet.of(State.HERE), State.HERE_VOID),
        /** It was refused or lost, and is sent again under a new token. */
        RETRY(inFlight(State.LOCAL_READ), State.UNSENT),
        REFUSE_LENGTH(EnumSet.of(State.UNSENT), State.OVERSIZED),
        /** Results arrive, perhaps only the first of a batch. The state stays. */
        APPLY(inFlight(State.LOCAL_READ, State.TAKEN), null),
        /** Every call has its outcome, or has moved to another request. */
        END(EnumSet.complementOf(EnumSet.of(State.FREE)), State.FREE);

        final Set<State> from;
        final @Nullable State to;

        Event(Set<State> from, @Nullable State to) {
            this.from = from;
            this.to = to;
        }

        private static Set<State> inFlight(State... others) {
            Set<State> states = EnumSet.of(State.SENT, State.REPEATING, State.SENT_VOID, State.HERE, State.HERE_VOID);
            states.addAll(List.of(others));
            return states;
        }
    }

    /** The place of a batch in the order of the session, which {@link Sequencer} decides. */
    enum Stage {
        /** Not subject to the order. {@link #onSequenced} leads to {@link #WAITING}. */
        NONE,
        /** {@link #onAdmitted} leads to {@link #ADMITTED}. An earlier sending may still be answered. */
        WAITING,
        /** {@link #onRewound} leads back to {@link #WAITING}, and {@link #onConcurrent} to {@link #CONCURRENT}. */
        ADMITTED,
        /** A blocking call with a reserved id, in flight. Calls that are made before it returns are concurrent with it, and need not wait. */
        CONCURRENT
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

    @Nullable
    Request previousOfKind;

    @Nullable
    Request nextOfKind;

    /** Lists it from the time that it may leave; null for a request about the session or the cluster. */
    @Nullable
    Throttle throttle;

    /** Whether {@link Sender} has listed it under its present token. */
    boolean isListed;

    /** When it last left. */
    long sentAtNs;

    /** Delivers the outcomes that follow its own in its stream; null for none. */
    @Nullable
    List<Runnable> deferred;

    private final MutableLong heldBytes;

    private int kind;
    private CallStream.@Nullable Segment segment;
    private long calledAtNs;
    private long firstDeadlineNs;
    private long deadlineNs;

    private State state = State.FREE;
    private Stage stage = Stage.NONE;
    private Rejection rejection = Rejection.IGNORED;
    private boolean isInDoubt;
    private boolean wasSuperseded;
    private boolean hasVoidEntries;
    private boolean isCancelled;
    private boolean isReserved;
    private int silences;
    private boolean isRunningLong;
    private long token;

    /** In which it was sent to another node. */
    private long epoch;

    private long knownIndex;
    private long nextIndex;

    // The id of its first command.
    private long session;
    private long number;
    private int check;
    private CommandOrder order = CommandOrder.NONE;

    /** @param heldBytes the sum over all requests of the process whose state {@linkplain State#isHeld is held} */
    Request(Runnable wake, MutableLong heldBytes) {
        super(wake);
        this.heldBytes = heldBytes;
    }

    private void on(Event event) {
        require(event.from.contains(state), event);
        State to = event.to == null ? state : event.to;
        if (to.isHeld() != state.isHeld()) {
            heldBytes.addAndGet(to.isHeld() ? size() : -size());
        }
        if (throttle != null && to.isInFlight() && !state.isInFlight()) {
            throttle.onSent(this);
        } else if (throttle != null && state.isInFlight() && !to.isInFlight()) {
            throttle.onReturned(this);
        }
        state = to;
    }

    private void moveStage(Stage from, Stage to) {
        require(stage == from, to);
        stage = to;
    }

    private void require(boolean isPossible, Object change) {
        if (!isPossible) {
            throw new IllegalStateException("a request of kind " + kind + " in state " + state + " and stage " + stage
                    + " cannot take the transition " + change + "; this is a bug in Balsa, please report it");
        }
    }

    /** @param segment null unless its calls belong to a stream */
    Request onBegun(int kind, CallStream.@Nullable Segment segment, long nowNs, long deadlineNs) {
        on(Event.BEGIN);
        this.kind = kind;
        this.segment = segment;
        this.calledAtNs = nowNs;
        this.firstDeadlineNs = deadlineNs;
        this.deadlineNs = deadlineNs;
        return this;
    }

    /** It takes over the calls of another request from that position on, and all that is known of them. */
    Request onBegunAsPart(Request whole, int position) {
        onBegun(whole.kind, whole.segment, whole.calledAtNs, whole.deadlineNs);
        stage = whole.stage;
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

    void onTaken(long firstToken) {
        on(Event.TAKE);
        token = firstToken;
        isListed = false;
    }

    /** It cannot be applied before that index. */
    void onIndexKnown(long index) {
        knownIndex = index;
    }

    void onGated(boolean breaksOnRejection) {
        on(Event.GATE);
        rejection = breaksOnRejection && !isRead() ? Rejection.BREAKS_STREAM : Rejection.IGNORED;
    }

    void onGatedAsPart() {
        on(Event.GATE_PART);
    }

    /** @param appliedIndex of the stream's latest command, which a read must reflect */
    void onReleased(boolean hasGuards, long appliedIndex) {
        on(Event.RELEASE);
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

    /** The node answers this read itself. */
    public void onReadLocally() {
        on(Event.READ_LOCALLY);
    }

    /** A {@link CallKinds#RESERVED} whose id is still reserved becomes a command with that number. */
    void onReservationUsed(CommandId id) {
        kind = CallKinds.SUBMIT;
        isReserved = true;
        onNumbered(id.session(), id.number(), id.check());
    }

    void onSubmitted() {
        on(Event.SUBMIT);
    }

    void onSequenced() {
        moveStage(Stage.NONE, Stage.WAITING);
    }

    void onAdmitted() {
        moveStage(Stage.WAITING, Stage.ADMITTED);
    }

    void onRewound() {
        moveStage(Stage.ADMITTED, Stage.WAITING);
    }

    void onConcurrent() {
        moveStage(Stage.ADMITTED, Stage.CONCURRENT);
    }

    /** Under a second number, a command could be applied twice. */
    void onNumbered(long sessionId, long firstNumber, int sessionCheck) {
        require(number == 0 && (state == State.TAKEN || isUnsent()), "NUMBER");
        session = sessionId;
        number = firstNumber;
        check = sessionCheck;
    }

    /** It begins a chain, or continues one. */
    void onChained(boolean isFirst) {
        order = isFirst ? CommandOrder.FIRST : CommandOrder.NEXT;
    }

    /** It has no predecessor to wait for any more, so the replicas are to decide on it for good. */
    void onOldest() {
        if (order == CommandOrder.NEXT) {
            order = CommandOrder.OLDEST;
        }
    }

    void onSent(long inEpoch) {
        on(Event.SEND);
        isRunningLong = false;
        epoch = inEpoch;
    }

    /** @return the event that undoes it, for {@link #onDeclined} */
    Event onSentHere() {
        Event undo = state == State.REPEATING ? Event.DECLINE_REPETITION : Event.DECLINE;
        on(Event.SEND_HERE);
        return undo;
    }

    void onDeclined(Event undo) {
        on(undo);
    }

    /** It is sent once more as it was, so that the same leader recognizes it. */
    void onRepeat() {
        on(Event.REPEAT);
        isInDoubt = true;
    }

    /** It counts as sent in that epoch. */
    void onRepetitionCancelled(long inEpoch) {
        on(Event.CANCEL_REPETITION);
        epoch = inEpoch;
    }

    /** Its commands are never applied under their present numbers, so they lose them, and no sending so far is in doubt. */
    void onVoided() {
        hasVoidEntries |= wasSuperseded || mayApply();
        if (!isUnsent()) {
            on(state == State.HERE ? Event.VOID_HERE : Event.VOID);
        }
        number = 0;
        order = CommandOrder.NONE;
        isInDoubt = false;
    }

    /** @param mayHaveApplied whether the last sending may have had an effect */
    void onRetry(long newToken, boolean mayHaveApplied) {
        on(Event.RETRY);
        token = newToken;
        isListed = false;
        isInDoubt |= mayHaveApplied;
    }

    /** The node that has this read reports that it takes much time or memory. */
    void onRunningLong() {
        isRunningLong = true;
    }

    boolean isRunningLong() {
        return isRunningLong;
    }

    /** The node that had it has fallen silent. @return how many have */
    int onSilence() {
        return ++silences;
    }

    /** Another leader has replaced the entries of a sending. A member that lags may still hold them. */
    void markSuperseded() {
        wasSuperseded = true;
    }

    /** A recovery commits all that its survivor holds. */
    void doubtIfSuperseded() {
        isInDoubt |= wasSuperseded && number != 0;
    }

    /** After {@link #onRetry}. */
    void onTooLarge() {
        on(Event.REFUSE_LENGTH);
    }

    /** The next calls were applied, up to before that index. The rest of a batch is applied too, whatever a later reply says. */
    void onApplied(long endIndex) {
        on(Event.APPLY);
        nextIndex = endIndex;
        isInDoubt = true;
    }

    /** @param keepsMemory whether the buffers stay as large as they are */
    void onEnded(boolean keepsMemory) {
        on(Event.END);
        clear(keepsMemory);
        previous = null;
        previousInStream = null;
        nextInStream = null;
        previousOfKind = null;
        nextOfKind = null;
        throttle = null;
        silences = 0;
        isRunningLong = false;
        deferred = null;
        segment = null;
        stage = Stage.NONE;
        rejection = Rejection.IGNORED;
        isInDoubt = false;
        wasSuperseded = false;
        hasVoidEntries = false;
        isCancelled = false;
        isReserved = false;
        number = 0;
        order = CommandOrder.NONE;
    }

    State state() {
        return state;
    }

    Stage stage() {
        return stage;
    }

    boolean isGated() {
        return state == State.GATED || state == State.GATED_PART;
    }

    /** Whether it waits to be sent. */
    boolean isUnsent() {
        return state == State.UNSENT || state == State.OVERSIZED || state == State.REPEATING;
    }

    boolean isVoid() {
        return state == State.SENT_VOID || state == State.HERE_VOID;
    }

    /** Whether another node owes a reply to a sending before that epoch. */
    boolean isSentBefore(long laterEpoch) {
        return state == State.REPEATING || ((state == State.SENT || state == State.SENT_VOID) && epoch < laterEpoch);
    }

    /** Whether it may have been applied, or may be later, for all that this process knows. */
    boolean mayApply() {
        return isInDoubt || (!isRead() && (state == State.SENT || state == State.REPEATING || state == State.HERE));
    }

    /** Whether an earlier sending may have had an effect. Then a refusal does not prove that it was not applied. */
    boolean isInDoubt() {
        return isInDoubt;
    }

    /** Whether a member may hold its commands under numbers that they have lost. A recovery from that member can still apply them. */
    boolean hasVoidEntries() {
        return hasVoidEntries;
    }

    /** Whether an earlier command of its stream has failed. It ends as soon as it cannot be applied any more. */
    boolean isCancelled() {
        return isCancelled;
    }

    /** Whether a node has fallen silent while it had this read. */
    boolean isSuspect() {
        return silences > 0;
    }

    /** Whether its number was reserved: then the cluster is to keep its outcome. */
    boolean isReserved() {
        return isReserved;
    }

    boolean breaksOnRejection() {
        return rejection != Rejection.IGNORED;
    }

    boolean isGuarded() {
        return rejection == Rejection.GUARDED;
    }

    /** Whether it has numbers in a chain of the {@link Sequencer}. */
    boolean isChained() {
        return order != CommandOrder.NONE;
    }

    /** Whether it is in a chain, and the replicas let it wait for the batch before it. */
    boolean followsPredecessor() {
        return order == CommandOrder.NEXT;
    }

    /** As the wire names it. */
    public CommandOrder order() {
        return isGuarded() ? Guards.guarded(order) : order;
    }

    /** Of the first command in the session of this process; 0 for none. */
    long number() {
        return number;
    }

    /** Of the first call without an outcome, which has a number. */
    CommandId nextId() {
        return new CommandId(session, number + answered(), check);
    }

    /** Index of the command after those that are answered. */
    long nextIndex() {
        return nextIndex;
    }

    /** {@link OrderedDelivery#knownIndex} when the loop took it. */
    long knownIndex() {
        return knownIndex;
    }

    CallStream.@Nullable Segment segment() {
        return segment;
    }

    @Nullable
    CallStream stream() {
        return segment == null ? null : segment.stream();
    }

    /** Whether it is a query, with or without a freshness. */
    public boolean isRead() {
        return kind == CallKinds.QUERY || kind == CallKinds.READ;
    }

    /** A session and its check as the first argument of a {@link CallKinds#RESERVED}. It only has to tell an id from those of other processes. */
    static long sessionArgument(CommandId id) {
        return id.session() ^ ((long) id.check() << Integer.SIZE);
    }

    /** One of the two numbers before the payload. */
    long argument(int position) {
        return bytes().getLong(HEADER_LENGTH + PREFIX_LENGTH + position * Long.BYTES, LITTLE_ENDIAN);
    }

    /** Of a read: the index that the state must reflect; 0 for any. */
    public long leastIndex() {
        return kind == CallKinds.READ ? argument(0) : 0;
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

    long timeoutNs() {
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
