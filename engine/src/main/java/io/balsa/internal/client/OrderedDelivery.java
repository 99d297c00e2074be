package io.balsa.internal.client;

import io.balsa.api.MessageListener;
import io.balsa.api.Reason;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Merges the results and messages of one process into log order, and delivers them on the loop. They arrive separately, and a retry brings an
 * old result late. So an event waits until no call in flight can have an earlier index, and a result also until the messages up to its index
 * have arrived or are reported as missed. Allocates nothing in steady state. Loop thread.
 */
public final class OrderedDelivery implements MessageTaker {
    static final int KINDS = CallKinds.SUBMIT | CallKinds.PLAIN | CallKinds.RESERVED | CallKinds.QUERY | CallKinds.READ;

    /** Counted for each event beside its payload. */
    private static final int OVERHEAD = 32;

    private static final int MAX_SPARE_BYTES = 4 << 20;

    /** A result waits for messages until its deadline, and at least this long after the last one. */
    private static final long MIN_WAIT_NS = 1_000_000_000;

    /** In the order in which the events of one index occur. */
    private enum Rank {
        MESSAGE,
        COMMAND,
        QUERY
    }

    /** In place of the number of a message, for an event without an index: an eviction instead of a gap. */
    static final long EVICTION = -1;

    /** A result, a failure, a message, a gap or an eviction. Pooled. */
    static final class Event implements Comparable<Event> {
        private final ExpandableArrayBuffer payload = new ExpandableArrayBuffer(OVERHEAD);
        private int length;

        // The place in the queue. An event without an index takes that of the event that it follows.
        private long position;
        private Rank rank = Rank.MESSAGE;
        private long sequence;

        /** 0 for a failure or a gap. */
        private long index;

        /** The correlation id of a call, or the number of a message. */
        private long id;

        private long term;
        private long deadlineNs;
        private boolean hasWaited;

        /** Null for a message or a gap. */
        private @Nullable Object caller;

        private @Nullable CallStream stream;
        private @Nullable Reason failure;
        private boolean isUnknown;
        private UnknownOutcomes.@Nullable Doubt doubt;

        private void fill(long at, Rank as, DirectBuffer source, int offset, int bytes) {
            index = at;
            position = at;
            rank = as;
            length = bytes;
            payload.putBytes(0, source, offset, bytes);
        }

        @Override
        public int compareTo(Event other) {
            if (position != other.position) {
                return Long.compare(position, other.position);
            }
            return rank != other.rank ? rank.compareTo(other.rank) : Long.compare(sequence, other.sequence);
        }
    }

    private final PriorityQueue<Event> outcomes = new PriorityQueue<>();

    /** They arrive in order, and so need not sift through the outcomes of a whole window. */
    private final ArrayDeque<Event> messages = new ArrayDeque<>(0);

    private final ArrayDeque<Event> spares = new ArrayDeque<>();
    private final CallQueue queue;
    private final OutcomeDelivery delivery;
    private final Supplier<@Nullable Request> firstPending;
    private final BooleanSupplier expectsMessages;
    private final @Nullable MessageListener listener;
    private final int queueBytes;

    /** The last outcome of each stream, while it is held. */
    private final IdentityHashMap<CallStream, Event> lastOfStream = new IdentityHashMap<>(1);

    /** The last message or gap, while it is held. */
    private @Nullable Event lastMessage;

    private long sequence;
    private long messageBytes;
    private long spareBytes;
    private boolean hasNewMessages;

    /** The highest index of any event. It is committed, so a call that is made now cannot precede it. */
    private long knownIndex;

    /** No further message up to this index is expected. */
    private long completeIndex;

    /** The highest index of a result that was delivered. */
    private long deliveredIndex;

    // The last command of a chain that is known to be applied. Higher numbers have higher indexes.
    private long chainNumber;
    private long chainIndex;

    /** @param queueBytes of the messages that are held */
    OrderedDelivery(
            CallQueue queue,
            OutcomeDelivery delivery,
            Supplier<@Nullable Request> firstPending,
            BooleanSupplier expectsMessages,
            @Nullable MessageListener listener,
            int queueBytes) {
        this.queue = queue;
        this.delivery = delivery;
        this.firstPending = firstPending;
        this.expectsMessages = expectsMessages;
        this.listener = listener;
        this.queueBytes = queueBytes;
    }

    /** A blocked caller continues on its own thread, where no order is visible. */
    static boolean covers(Request request, Object caller) {
        return (request.kind() & KINDS) != 0 && !(caller instanceof Waiter waiter && waiter.future() == null);
    }

    long knownIndex() {
        return knownIndex;
    }

    /** Every message up to that index has arrived, or was reported as missed. */
    void completeUpTo(long index) {
        completeIndex = Math.max(completeIndex, index);
    }

    /** After the call has been counted as answered. */
    void applied(Request request, Event call, long index, long term, DirectBuffer results, int offset, int length) {
        call.fill(index, request.isRead() ? Rank.QUERY : Rank.COMMAND, results, offset, length);
        call.term = term;
        delivery.waitingResults().add(length);
        knownIndex = Math.max(knownIndex, index);
        if (request.isChained() && index > chainIndex) {
            chainNumber = request.number() + request.answered() - 1;
            chainIndex = index;
        }
        holdInTurn(request, call);
    }

    void failed(Request request, Event call, Reason reason, boolean isUnknown, UnknownOutcomes.@Nullable Doubt doubt) {
        call.failure = reason;
        call.isUnknown = isUnknown;
        call.doubt = doubt;
        holdInTurn(request, call);
    }

    /** The call counts as pending until its outcome is delivered. */
    Event eventOf(Request request, Object caller, long correlationId) {
        queue.releaseCalls(-1);
        Event call = newEvent();
        call.caller = caller;
        call.id = correlationId;
        call.deadlineNs = request.deadlineNs();
        call.stream = request.stream();
        return call;
    }

    private void holdInTurn(Request request, Event call) {
        if (request.previousInStream == null) {
            holdCall(call);
        } else {
            CallStream.deliverAfter(request.previousInStream, () -> holdCall(call));
        }
    }

    private void holdCall(Event call) {
        hold(call, call.stream == null ? null : lastOfStream.put(call.stream, call));
    }

    private void hold(Event event, @Nullable Event predecessor) {
        event.sequence = sequence++;
        if (predecessor != null && predecessor.compareTo(event) > 0) {
            event.position = predecessor.position;
            event.rank = predecessor.rank;
        }
        (event.caller == null ? messages : outcomes).add(event);
    }

    /** The queue with the earliest event, unless both are empty. */
    private Queue<Event> held() {
        boolean isMessageFirst =
                outcomes.isEmpty() || (!messages.isEmpty() && messages.element().compareTo(outcomes.element()) < 0);
        return isMessageFirst ? messages : outcomes;
    }

    @Override
    public boolean message(SessionMessage message) {
        completeUpTo(message.index() - 1);
        if (message.index() <= deliveredIndex) {
            return missed();
        }
        if (messageBytes >= queueBytes) {
            return false;
        }
        hasNewMessages = true;
        Event event = newEvent();
        event.fill(message.index(), Rank.MESSAGE, message.buffer(), message.offset(), message.length());
        event.id = message.number();
        knownIndex = Math.max(knownIndex, message.index());
        holdMessage(event);
        return true;
    }

    @Override
    public boolean hasRoom() {
        return messageBytes <= queueBytes / 2;
    }

    @Override
    public boolean missed() {
        if (lastMessage == null || lastMessage.index != 0 || lastMessage.id == EVICTION) {
            holdMessage(newEvent());
        }
        return true;
    }

    @Override
    public boolean evicted(long session) {
        Event event = newEvent();
        event.id = EVICTION;
        holdMessage(event);
        return true;
    }

    private void holdMessage(Event event) {
        messageBytes += OVERHEAD + event.length;
        hold(event, lastMessage);
        lastMessage = event;
    }

    /** Delivers the events that nothing can precede any more. Never while the state machine runs. */
    public void deliver(long nowNs) {
        if (isEmpty()) {
            return;
        }
        long bound = boundOfCallsInFlight(held().element().index);
        while (!isEmpty() && held().element().index <= bound && !waitsForMessages(held().element(), nowNs)) {
            deliverFirst();
        }
    }

    /** An index that no call in flight precedes. The search ends below {@code needed}. */
    private long boundOfCallsInFlight(long needed) {
        long bound = Long.MAX_VALUE;
        for (Request request = firstPending.get(); request != null; request = request.next) {
            if ((request.kind() & KINDS) != 0 && !request.isGated && (request.isRead() || request.mayApply())) {
                boolean followsChain = request.isChained() && request.number() + request.answered() > chainNumber;
                bound = Math.min(bound, Math.max(request.knownIndex(), followsChain ? chainIndex : 0));
            }
            if (bound < needed) {
                return -1;
            }
        }
        return bound;
    }

    private boolean waitsForMessages(Event event, long nowNs) {
        if (event.caller == null
                || event.index <= completeIndex
                || listener == null
                || !expectsMessages.getAsBoolean()) {
            return false;
        }
        if ((!event.hasWaited || hasNewMessages) && event.deadlineNs - nowNs < MIN_WAIT_NS) {
            event.deadlineNs = nowNs + MIN_WAIT_NS;
        }
        event.hasWaited = true;
        hasNewMessages = false;
        if (nowNs - event.deadlineNs < 0) {
            return true;
        }
        // A message that still comes is reported as missed.
        completeUpTo(knownIndex);
        return false;
    }

    /** Nothing more comes from this cluster: delivers all that is held. The indexes of a cluster that replaces it may be lower. */
    void drain() {
        while (!isEmpty()) {
            deliverFirst();
        }
        knownIndex = 0;
        completeIndex = 0;
        deliveredIndex = 0;
        chainIndex = 0;
        for (Request request = firstPending.get(); request != null; request = request.next) {
            request.onIndexKnown(0);
        }
    }

    private void deliverFirst() {
        Event event = held().remove();
        if (event.caller != null) {
            deliverOutcome(event, event.caller);
        } else {
            lastMessage = lastMessage == event ? null : lastMessage;
            messageBytes -= OVERHEAD + event.length;
            delivery.deliverMessage(
                    Objects.requireNonNull(listener), event.id, event.index, event.payload, event.length);
        }
        recycle(event);
    }

    private void deliverOutcome(Event call, Object caller) {
        if (call.stream != null) {
            lastOfStream.remove(call.stream, call);
        }
        deliveredIndex = Math.max(deliveredIndex, call.index);
        queue.releaseCalls(1);
        if (caller instanceof Waiter waiter) {
            waiter.completesOnLoop = true;
        }
        if (call.failure == null) {
            delivery.waitingResults().remove(call.length);
            delivery.deliver(caller, call.id, call.index, call.term, call.payload, 0, call.length);
        } else {
            delivery.deliver(caller, call.id, call.failure, call.isUnknown, call.doubt);
        }
    }

    private Event newEvent() {
        Event event = spares.pollLast();
        if (event == null) {
            return new Event();
        }
        spareBytes -= OVERHEAD + event.payload.capacity();
        return event;
    }

    private void recycle(Event event) {
        if (spareBytes + event.payload.capacity() > MAX_SPARE_BYTES) {
            return;
        }
        event.position = 0;
        event.rank = Rank.MESSAGE;
        event.index = 0;
        event.id = 0;
        event.length = 0;
        event.hasWaited = false;
        event.caller = null;
        event.stream = null;
        event.failure = null;
        event.doubt = null;
        spareBytes += OVERHEAD + event.payload.capacity();
        spares.add(event);
    }

    boolean isEmpty() {
        return outcomes.isEmpty() && messages.isEmpty();
    }

    void releaseBuffers() {
        spares.clear();
        spareBytes = 0;
    }
}
