package io.balsa.internal.client;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.api.MessageListener;
import io.balsa.api.Reason;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.eventloop.ClosingSteps;
import io.balsa.internal.eventloop.Wakeup;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.wire.Guards;
import io.balsa.internal.wire.ResultBlock;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one process, from the queue to their outcome. The loop of a node or a client takes them as {@link Request}s, and each call gets
 * exactly one outcome, which is never a guess. Elsewhere a request is known by its token, which finds nothing once the request has ended. Loop
 * thread, where nothing else is said.
 */
public final class PendingCalls {
    /** A busy node keeps replying, so a longer time without a reply is an outage, such as a failover, a pause or a lost link. */
    public static final long OUTAGE_NS = 250_000_000;

    private static final long SWEEP_INTERVAL_NS = 1_000_000;

    /** A sweep visits every request, so with very many it waits longer: it then takes a small share of the loop's time. */
    private static final long SWEEP_NS_PER_REQUEST = 100;

    private static final int FIRST_SLOTS = 2;
    /** How far {@link #firstGeneration} may rise in all. A leader compares generations by their difference, which must not overflow. */
    private static final int MAX_GENERATION_RISE = 1 << 30;

    private final BufferPool pool;
    private final CallQueue queue;
    private final CallForms forms;
    private final Completions completions;
    private final OutcomeDelivery delivery;
    private final int check;
    private final Interrupts interrupts = new Interrupts();
    private final OpenNumbers numbers = new OpenNumbers();
    private final UnknownOutcomes unknownOutcomes = new UnknownOutcomes();

    /** Streams in which a request has ended, so that others may be released or cancelled; null until there is one. */
    private @Nullable ArrayDeque<CallStream> dueStreams;

    /** Null in an idle process. */
    private @Nullable Outages outages;

    private boolean hasGuards;
    private int callLimit = Integer.MAX_VALUE;
    private long nextSerial;

    /** The highest index of a result that this process has got. */
    private long reportedIndex;

    private long heldBytes;
    private long turnNs;

    // A token is a slot in its lower half and the generation of that slot in its upper half.
    private IntArrayList freeSlots = noFreeSlots();
    /** Of a slot that is added. */
    private int firstGeneration;

    private int generationRise;
    private @Nullable Request[] slots = new Request[0];
    private int[] generations = new int[0];

    /** In the order of their calls. */
    private @Nullable Request first;

    private @Nullable Request last;

    /** Taken from the queue, and not among the pending ones yet. */
    private @Nullable Request taken;

    private int requests;
    private int openCalls;
    private long sweepAtNs;
    private Reason withoutLeader = Reason.NO_LEADER;

    /** @param chance any number; the tokens of two processes differ when theirs do, so that a reply to an earlier one finds nothing */
    public PendingCalls(LimitsConfig limits, NanoClock clock, int chance, CallEvents events) {
        this(limits, clock, chance, events, BufferPool.NONE);
    }

    /** @param pool lends the buffers of the loop that takes these calls; callers' threads never use it */
    public PendingCalls(LimitsConfig limits, NanoClock clock, int chance, CallEvents events, BufferPool pool) {
        this.pool = pool;
        firstGeneration = chance;
        check = chance == 0 ? 1 : chance;
        queue = new CallQueue(limits, clock);
        completions = new Completions(queue);
        delivery = new OutcomeDelivery(queue, completions, events, interrupts);
        forms = new CallForms(queue, limits, clock, unknownOutcomes, events);
        forms.feeds().seed(chance);
        turnNs = clock.nanoTime();
    }

    /** As {@link CallQueue#batchLimit}. */
    public static int batchLimit(LimitsConfig limits) {
        return CallQueue.batchLimit(limits);
    }

    /** A sum that cannot overflow. */
    public static long deadlineNs(long nowNs, long timeoutNs) {
        return CallQueue.deadlineNs(nowNs, timeoutNs);
    }

    /** What callers call. Any thread. */
    public CallForms forms() {
        return forms;
    }

    /** How a loop that sleeps is woken, and what completes futures. Before the first call. */
    public void connect(Wakeup wakeup, Completions.Consumer consumer) {
        queue.wakeup(wakeup);
        completions.consumer(consumer);
    }

    /**
     * From now on the loop delivers outcomes and messages, in log order. Before the first turn.
     *
     * @param queueBytes of the messages that are held
     * @param expectsMessages whether this process has a session to which messages may come
     */
    public void deliverInOrder(
            OwnMessages messages, @Nullable MessageListener listener, int queueBytes, BooleanSupplier expectsMessages) {
        OrderedDelivery ordered =
                new OrderedDelivery(queue, delivery, this::first, expectsMessages, listener, queueBytes);
        delivery.mergeWith(ordered);
        if (listener != null) {
            messages.deliverTo(ordered);
        }
    }

    /** This process has a replica, which knows the version in force. Before the first call. */
    public void knowVersionFrom(IntSupplier replica) {
        queue.versionInForce = replica;
    }

    /** A turn begins, before replies are handled. */
    public void onTurn(long nowNs) {
        turnNs = nowNs;
    }

    /** When the present turn began, or took its calls. */
    public long turnNs() {
        return turnNs;
    }

    /** A node has sent a result for that request, or is busy. Either shows that there was no outage {@code stalledNs} ago. */
    public void onSignOfLife(Request request, long stalledNs) {
        outages().onSignOfLife(first, request, stalledNs, turnNs);
    }

    /** As {@link Outages#onLateResult}. */
    public void onLateResult() {
        outages().onLateResult(first, turnNs);
    }

    /** How much of a request's time has gone to outages, perhaps with the present one. */
    public long outageNs(Request request) {
        return outages().lostNs(request, turnNs);
    }

    private Outages outages() {
        if (outages == null) {
            outages = new Outages(first == null ? turnNs : first.calledAtNs());
        }
        return outages;
    }

    /** Takes what callers have queued. Requests that expired meanwhile end here. @return how many calls there were */
    public int take(long nowNs, Consumer<Request> taker) {
        onTurn(nowNs);
        int calls = advanceStreams(taker);
        taken = queue.take(nowNs);
        for (Request request = nextTaken(); request != null; request = nextTaken()) {
            calls += request.count();
            request.onIndexKnown(delivery.knownIndex());
            request.reportedIndex = reportedIndex;
            CallStream stream = request.stream();
            // A call may be younger than the time of this turn, and one without any time has expired all the same.
            if (nowNs - request.deadlineNs() >= 0 || request.deadlineNs() == request.calledAtNs()) {
                notAppended(request, Reason.DEADLINE);
            } else if (stream == null) {
                taker.accept(request);
            } else if (request.isCancelled()) {
                notAppended(request, Reason.STREAM_BROKEN);
            } else {
                release(stream, taker);
            }
        }
        return calls;
    }

    /** The stream advances in {@link #advanceStreams}, because requests end while their list is being iterated. */
    private void schedule(CallStream stream) {
        if (stream.hasWork() && !stream.isScheduled) {
            stream.isScheduled = true;
            dueStreams = dueStreams == null ? new ArrayDeque<>() : dueStreams;
            dueStreams.add(stream);
        }
    }

    /** Ends the cancelled requests that cannot be applied any more, and releases others. @return calls that were released */
    private int advanceStreams(Consumer<Request> taker) {
        int released = 0;
        while (dueStreams != null && !dueStreams.isEmpty()) {
            CallStream stream = dueStreams.remove();
            stream.isScheduled = false;
            for (Request request = stream.takeCancellations(); request != null; ) {
                Request next = request.nextInStream;
                if (request.isCancelled() && !request.mayApply()) {
                    notAppended(request, Reason.STREAM_BROKEN);
                }
                request = next;
            }
            released += release(stream, taker);
        }
        return released;
    }

    /** @return calls that were released */
    private int release(CallStream stream, Consumer<Request> taker) {
        int released = 0;
        for (Request request = stream.release(hasGuards); request != null; request = stream.release(hasGuards)) {
            if (request.breaksOnRejection() && !hasGuards && request.count() > 1) {
                request = split(request, _ -> {});
                stream.gateAfter(request);
            }
            released += request.count();
            if (request.isCancelled()) {
                notAppended(request, Reason.STREAM_BROKEN);
            } else {
                taker.accept(request);
            }
        }
        return released;
    }

    /** Whether the replicas stop a batch at a rejection (Rule 72). If not, a typed stream has one command in flight. */
    public void useGuards(boolean areEnforced) {
        hasGuards = areEnforced;
    }

    CallQueue queue() {
        return queue;
    }

    /** As {@link OrderedDelivery#drain}. */
    public void drain() {
        delivery.drain();
    }

    /** Whether an empty queue takes so many bytes at once. */
    public boolean couldTake(int bytes) {
        return queue.couldTake(0, bytes);
    }

    /** For so many calls that join a lane. @return the first */
    public long takeSerials(int count) {
        nextSerial += count;
        return nextSerial - count;
    }

    private @Nullable Request nextTaken() {
        while (taken != null) {
            Request request = taken;
            taken = request.next;
            if (!request.isIntact()) {
                request = withoutAborted(request);
            }
            if (request.count() > 0) {
                insert(request, null);
                return request;
            }
            queue.recycle(request);
        }
        return null;
    }

    /** A request with an open claim has expired. Its caller may still write into it, so it is left to the garbage collector. */
    private Request withoutAborted(Request request) {
        boolean isComplete = !request.hasOpenClaims();
        Request rest = queue.spare().onBegunAsPart(request, 0);
        request.moveCalls(position -> rest);
        queue.releaseCalls(request.count() - rest.count());
        queue.releaseBytes(request.size() - rest.size());
        if (isComplete) {
            queue.recycle(request);
        }
        return rest;
    }

    /** @param before null for the end */
    private void insert(Request request, @Nullable Request before) {
        if (freeSlots.isEmpty()) {
            addSlots();
        }
        int slot = freeSlots.popInt();
        slots[slot] = request;
        request.onToken(nextToken(slot));
        Request previous = before == null ? last : before.previous;
        link(previous, request);
        link(request, before);
        CallStream stream = request.stream();
        if (stream != null && before == null) {
            stream.add(request);
        } else if (stream != null && before != null) {
            stream.insert(request, before);
        }
        if (requests++ == 0 || request.deadlineNs() - sweepAtNs < 0) {
            sweepAtNs = request.deadlineNs();
        }
        openCalls += request.count();
    }

    private void link(@Nullable Request earlier, @Nullable Request later) {
        if (earlier == null) {
            first = later;
        } else {
            earlier.next = later;
        }
        if (later == null) {
            last = earlier;
        } else {
            later.previous = earlier;
        }
    }

    private static IntArrayList noFreeSlots() {
        return new IntArrayList(new int[FIRST_SLOTS], 0, IntArrayList.DEFAULT_NULL_VALUE);
    }

    private void addSlots() {
        int before = slots.length;
        int count = Math.max(FIRST_SLOTS, 2 * before);
        generations = Arrays.copyOf(generations, count);
        Arrays.fill(generations, before, count, firstGeneration);
        slots = Arrays.copyOf(slots, count);
        for (int slot = count - 1; slot >= before; slot--) {
            freeSlots.pushInt(slot);
        }
    }

    /** Between turns: gives up memory that has not been used since the last call. */
    public void trimBuffers() {
        queue.trimBuffers();
    }

    /** Between turns: gives up memory that is not in use. Callers may go on meanwhile. */
    public void releaseBuffers() {
        queue.releaseBuffers();
        numbers.shrink();
        delivery.releaseBuffers();
        outages = requests == 0 ? null : outages;
        if (requests == 0 && slots.length > FIRST_SLOTS) {
            removeSlots();
        }
    }

    /** A slot that is added again begins above every generation that it had, so no token comes twice. */
    private void removeSlots() {
        long rise = 0;
        for (int slot = FIRST_SLOTS; slot < slots.length; slot++) {
            rise = Math.max(rise, Integer.toUnsignedLong(generations[slot] - firstGeneration));
        }
        if (generationRise + rise > MAX_GENERATION_RISE) {
            return;
        }
        generationRise += (int) rise;
        firstGeneration += (int) rise;
        generations = Arrays.copyOf(generations, FIRST_SLOTS);
        slots = new Request[FIRST_SLOTS];
        freeSlots = noFreeSlots();
        for (int slot = FIRST_SLOTS - 1; slot >= 0; slot--) {
            freeSlots.pushInt(slot);
        }
    }

    public BufferPool pool() {
        return pool;
    }

    /** Gives a request a new token. {@code mayHaveApplied}: whether the last sending may have had an effect. */
    public void retry(Request request, boolean mayHaveApplied) {
        request.onToken(nextToken((int) request.token()));
        if (mayHaveApplied) {
            request.markInDoubt();
        }
    }

    private long nextToken(int slot) {
        return (long) generations[slot]++ << Integer.SIZE | slot;
    }

    /** The request of a token, or null when it has ended or never was. A token may come from the wire, and then be anything. */
    public @Nullable Request find(long token) {
        int slot = (int) token;
        Request request = slot >= 0 && slot < slots.length ? slots[slot] : null;
        return request != null && request.token() == token ? request : null;
    }

    /** Replaces a batch by one request for each command without an outcome, with the same number and in the same place. @return the first */
    public Request split(Request batch, Consumer<Request> lane) {
        Request[] parts = new Request[batch.unanswered()];
        batch.moveCalls(position -> {
            Request part = queue.spare().onBegunAsPart(batch, position);
            parts[position - batch.answered()] = part;
            return part;
        });
        int movedBytes = 0;
        for (Request part : parts) {
            insert(part, batch);
            lane.accept(part);
            movedBytes += part.size();
        }
        openCalls -= parts.length;
        queue.releaseBytes(batch.size() - movedBytes);
        remove(batch);
        return parts[0];
    }

    /** The first calls without an outcome were applied: as many as the block has results, which must not be more than there are. */
    public void applied(Request request, ResultBlock block) {
        int count = block.count();
        onSignOfLife(request, 0);
        request.onApplied(block.index() + count);
        if (SessionCalls.revealsState(request)) {
            reportedIndex = Math.max(reportedIndex, block.index() + count - 1);
        }
        releaseCalls(request, count, true);
        CallStream stream = request.stream();
        if (stream != null) {
            stream.onApplied(request);
        }
        boolean isRejected = request.breaksOnRejection() && Guards.endsWithRejection(block);
        if (stream != null && isRejected) {
            stream.onFailed(request);
        }
        DirectBuffer results = block.buffer();
        if (count == 1) {
            delivery.applied(request, block.index(), block.term(), results, block.offset(), block.length());
        } else {
            for (int i = 0, at = block.offset(); i < count; i++) {
                int length = results.getInt(at, LITTLE_ENDIAN);
                delivery.applied(
                        request, block.index() + i, block.term(), results, at + ResultBlock.PREFIX_LENGTH, length);
                at += ResultBlock.PREFIX_LENGTH + length;
            }
        }
        if (isRejected) {
            endAtRejection(request);
        } else if (request.unanswered() == 0) {
            remove(request);
        }
    }

    /** A client's cluster goes on with another history, whose log may be shorter. */
    public void onRecovery() {
        queue.versionInForce = null;
        reportedIndex = 0;
        for (Request request = first; request != null; request = request.next) {
            request.reportedIndex = 0;
        }
    }

    /** Rule 72: the replicas skip the rest of a guarded batch, and of its chain. */
    private void endAtRejection(Request request) {
        if (request.isGuarded() && request.isChained() && request.owner != null) {
            request.owner.onNeverApplied(request);
        }
        if (request.unanswered() == 0) {
            remove(request);
        } else {
            fail(request, Reason.STREAM_BROKEN, false);
        }
    }

    /** The last sending certainly had no effect. Where an earlier one may have had an effect, the outcome is unknown. */
    public void notAppended(Request request, Reason reason) {
        fail(request, request.isInDoubt() ? Reason.LEADER_LOST : reason, request.isInDoubt());
    }

    /** It is not known whether the calls without an outcome were applied. */
    public void unknown(Request request, Reason reason) {
        fail(request, reason, true);
    }

    private void fail(Request request, Reason cause, boolean isUnknown) {
        Reason reason = request.isCancelled() && !isUnknown ? Reason.STREAM_BROKEN : cause;
        if (request.isChained() && !isUnknown && request.owner != null) {
            request.owner.onNeverApplied(request);
        }
        CallStream stream = request.stream();
        if (stream != null) {
            stream.onFailed(request);
        }
        // The numbers of unknown outcomes stay open until the cluster has said what became of them.
        releaseCalls(request, request.unanswered(), !isUnknown);
        while (request.unanswered() > 0) {
            UnknownOutcomes.Doubt doubt = isUnknown && request.number() != 0
                    ? unknownOutcomes.beginUndecided(request.nextId(), request.isChained())
                    : null;
            delivery.failed(request, reason, isUnknown, doubt);
        }
        remove(request);
    }

    /** Before the handlers run, so that they find room for their next calls. */
    private void releaseCalls(Request request, int calls, boolean closesNumbers) {
        openCalls -= calls;
        queue.release(request, calls);
        if (closesNumbers && request.isReserved()) {
            // The number stays open until the cluster keeps the outcome.
            unknownOutcomes.begin(request.nextId());
        } else if (closesNumbers && request.number() != 0) {
            numbers.close(request.number() + request.answered(), calls);
        }
    }

    private void remove(Request request) {
        if (request.owner != null) {
            request.owner.onEnded(request);
        }
        link(request.previous, request.next);
        slots[(int) request.token()] = null;
        freeSlots.pushInt((int) request.token());
        requests--;
        CallStream stream = request.stream();
        if (stream != null) {
            stream.remove(request);
            schedule(stream);
        }
        queue.recycle(request);
    }

    /** Ends requests whose deadline has passed. @return how many */
    public int sweep(long nowNs, boolean hasLeader) {
        if (requests == 0 || nowNs - sweepAtNs < 0) {
            return 0;
        }
        int before = requests;
        long nextNs = Long.MAX_VALUE;
        for (Request request = first; request != null; ) {
            Request next = request.next;
            long leftNs = request.deadlineNs() - nowNs;
            if (leftNs <= 0 && hasLeader) {
                expire(request);
            } else if (leftNs <= 0) {
                giveUp(request, withoutLeader, withoutLeader == Reason.GROUP_STOPPED ? withoutLeader : Reason.DEADLINE);
            } else {
                nextNs = Math.min(nextNs, leftNs);
            }
            request = next;
        }
        sweepAtNs = nowNs + Math.max(nextNs, Math.max(SWEEP_INTERVAL_NS, requests * SWEEP_NS_PER_REQUEST));
        return before - requests;
    }

    private void expire(Request request) {
        if (request.owner == null) {
            notAppended(request, Reason.DEADLINE);
        } else {
            request.owner.onExpired(request);
        }
    }

    /** Ends a request with what is known of it. */
    public void giveUp(Request request, Reason whenNotAppended, Reason whenUnknown) {
        fail(request, request.mayApply() ? whenUnknown : whenNotAppended, request.mayApply());
    }

    /** Ends all requests that certainly were not applied: this node does nothing more for them. */
    public void giveUpUntouched() {
        giveUpAll(false, Reason.CLOSED);
    }

    /** In place of a turn, once no call can ever succeed. @return how many calls were taken */
    public int refuseAll(Reason reason, long nowNs) {
        int calls = take(nowNs, _ -> {});
        giveUpAll(true, reason);
        unknownOutcomes.end();
        delivery.drain();
        return calls;
    }

    private void giveUpAll(boolean evenInDoubt, Reason reason) {
        for (Request request = first; request != null; ) {
            Request next = request.next;
            if (evenInDoubt || !request.mayApply()) {
                giveUp(request, reason, reason);
            }
            request = next;
        }
    }

    /** The loop turned for the last time: every call ends with what is known of it, and every later one is refused. */
    public void end(ClosingSteps ending, long nowNs) {
        queue.close();
        ending.step("end the calls in flight", () -> giveUpAll(true, Reason.CLOSED));
        ending.step("fail the pending requests", unknownOutcomes::end);
        ending.step("refuse the queued calls", this::refuseQueued);
        ending.step("deliver the held outcomes and messages", delivery::drain);
        ending.step("fail the pending session requests", () -> forms.session().fail("this node or client is closed"));
        ending.step("wake the callers", () -> completions.flush(nowNs));
    }

    private void refuseQueued() {
        refuseTaken();
        taken = queue.end();
        refuseTaken();
    }

    private void refuseTaken() {
        for (Request request = nextTaken(); request != null; request = nextTaken()) {
            notAppended(request, Reason.CLOSED);
        }
    }

    /** Ends a turn. */
    public void flush(long nowNs) {
        delivery.flush(nowNs);
    }

    /** As {@link CallQueue#requireTimeout}. */
    public void requireTimeout(int throttle, long leastNs) {
        queue.requireTimeout(throttle, leastNs);
    }

    /** The oldest request; {@link Request#next} leads to the others. */
    @Nullable
    public Request first() {
        return first;
    }

    /** A request begins or ceases to count as {@link #heldBytes}. */
    public void countHeld(Request request, boolean isHeld) {
        heldBytes += isHeld ? request.size() : -request.size();
    }

    /** Of the requests that wait for a leader, or for the answer of another node. */
    public long heldBytes() {
        return heldBytes;
    }

    public void limitBatches(int length) {
        if (length != queue.maxBatchLength()) {
            queue.limitBatches(length);
        }
    }

    /** A longer batch that was made before is split. */
    public int batchLimit() {
        return queue.maxBatchLength();
    }

    /** The node at the other end takes commands and queries of this length; 0 if unknown. */
    public void limitCalls(int nodesLimit) {
        callLimit = nodesLimit > 0 ? nodesLimit : Integer.MAX_VALUE;
    }

    public int callLimit() {
        return callLimit;
    }

    /** Random and not 0: tells the sessions of this process from those with the same ids in another cluster. */
    public int check() {
        return check;
    }

    /** The numbers of this process's commands. */
    public OpenNumbers numbers() {
        return numbers;
    }

    /** Commands with an unknown outcome. */
    public UnknownOutcomes unknownOutcomes() {
        return unknownOutcomes;
    }

    /** Of the thread that turns the loop, and runs the callers' handlers. */
    public Interrupts interrupts() {
        return interrupts;
    }

    /** Outcomes that wait to be delivered off the loop. */
    public Completions completions() {
        return completions;
    }

    /** The reason, from now on, for calls that expire while no leader can be asked. */
    public void withoutLeader(Reason reason) {
        withoutLeader = reason;
    }

    /** Refuses calls of that kind until told otherwise, because too much waits behind the queue. */
    public void congested(int kind, boolean isCongested) {
        queue.congested(kind, isCongested);
    }

    /** Refuses every later call. Any thread. */
    public void close() {
        queue.close();
    }

    /** Whether every later call is refused. Any thread. */
    public boolean isClosed() {
        return queue.isClosed();
    }

    /** How many calls were taken and wait for their outcome. */
    public int openCount() {
        return openCalls;
    }

    /** Bytes of calls that wait to be taken. Any thread. */
    public int waitingBytes() {
        return queue.waitingBytes();
    }

    /** Whether calls wait to be taken. Any thread. */
    public boolean hasWaiting() {
        return queue.isWaiting();
    }

    /** Until the next deadline; 0 or less if a call waits for anything but its answer or its completer. */
    public long idleNs(long nowNs) {
        boolean hasWork = queue.isWaiting() || !delivery.isEmpty() || isClosed();
        long ns = Math.min(completions.idleNs(), requests == 0 ? Long.MAX_VALUE : sweepAtNs - nowNs);
        return hasWork ? 0 : ns;
    }

    /** Whether no call waits for anything. */
    public boolean isQuiet() {
        return requests == 0 && !queue.isWaiting() && delivery.isEmpty();
    }
}
