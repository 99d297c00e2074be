package io.balsa.internal.client;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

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
import java.util.function.Consumer;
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
    private final Sequencer sequencer = new Sequencer(numbers, unknownOutcomes);

    /** By {@link Throttle#slotOf}; null until there is such a call. */
    final @Nullable Throttle[] throttles = new Throttle[Throttle.SLOTS];

    /** Null while there is no throttle. */
    private @Nullable Silence silence;

    /** Streams in which a request has ended, so that others may be released or cancelled; null until there is one. */
    private @Nullable ArrayDeque<CallStream> dueStreams;

    private boolean hasGuards;
    private int endedRequests;

    // A token is a slot in its lower half and the generation of that slot in its upper half.
    private IntArrayList freeSlots = new IntArrayList();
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
    }

    /** As {@link CallQueue#batchLimit}. */
    public static int batchLimit(LimitsConfig limits) {
        return CallQueue.batchLimit(limits);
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

    /** A turn begins, before replies are handled. */
    public void onTurn(long nowNs) {
        if (silence != null) {
            silence.onTurn(nowNs);
        }
        for (Throttle throttle : throttles) {
            if (throttle != null) {
                throttle.onTurn(nowNs);
            }
        }
    }

    /** A command or read may leave from now on, as far as its {@link Throttle} lets it. */
    public void enqueue(Request request) {
        int slot = Throttle.slotOf(request.kind());
        if (slot >= 0) {
            Throttle throttle = throttles[slot];
            throttle = throttle == null ? new Throttle(queue.nowNs()) : throttle;
            throttles[slot] = throttle;
            silence = silence == null ? new Silence(queue.nowNs()) : silence;
            throttle.add(request, null);
        }
    }

    /** A request has to wait, because a node or a link has no room for it. */
    public void onDeferred(Request request) {
        if (request.throttle != null) {
            request.throttle.onBacklog();
        }
    }

    /** Ends a request that could leave now, if its answer would come too late. @return whether it did */
    public boolean refuseIfLate(Request request) {
        if (!(request.throttle instanceof Throttle throttle && throttle.refusesAsLate(request))) {
            return false;
        }
        refuseAsLate(request, throttle);
        return true;
    }

    private void refuseAsLate(Request request, Throttle throttle) {
        // BUSY tells a caller to slow down, which is no remedy if an outage has taken most of its time.
        boolean isOutage = silence != null && silence.hasMadeLate(request.calledAtNs(), request.timeoutNs());
        notAppended(request, isOutage && !throttle.isOverloadLasting() ? Reason.DEADLINE : Reason.BUSY);
    }

    /** As {@link Throttle#hasDelayed}. */
    public boolean isDelayed(Request request) {
        return request.throttle != null && request.throttle.hasDelayed(request);
    }

    /** A node has sent a result, or is busy. Either shows that there is no outage. */
    void onSignOfLife() {
        if (silence != null && first != null) {
            silence.onReply(first.calledAtNs());
        }
    }

    /** Takes what callers have queued. Requests that expired meanwhile end here. @return how many calls there were */
    public int take(long nowNs, Consumer<Request> taker) {
        onTurn(nowNs);
        int calls = advanceStreams(taker);
        taken = queue.take(nowNs);
        for (Request request = nextTaken(); request != null; request = nextTaken()) {
            calls += request.count();
            request.onIndexKnown(delivery.knownIndex());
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
                request = split(request);
                stream.gateAfter(request);
            }
            released += request.count();
            moveToEnd(request);
            if (request.isCancelled()) {
                notAppended(request, Reason.STREAM_BROKEN);
            } else {
                taker.accept(request);
            }
        }
        return released;
    }

    /** Requests are sent in the order of their list, and later ones have left while a stream held this one back. */
    private void moveToEnd(Request request) {
        if (request != last) {
            link(request.previous, request.next);
            link(last, request);
            link(request, null);
        }
    }

    /** Whether the replicas stop a batch at a rejection (Rule 72). If not, a typed stream has one command in flight. */
    void useGuards(boolean areEnforced) {
        hasGuards = areEnforced;
    }

    OutcomeDelivery delivery() {
        return delivery;
    }

    CallQueue queue() {
        return queue;
    }

    /** Changes whenever a request ends. */
    int endedRequests() {
        return endedRequests;
    }

    Sequencer sequencer() {
        return sequencer;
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
        request.onTaken(nextToken(slot));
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
        if (requests == 0) {
            publishLoad();
            Arrays.fill(throttles, null);
            silence = null;
        }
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
        freeSlots = new IntArrayList();
        for (int slot = FIRST_SLOTS - 1; slot >= 0; slot--) {
            freeSlots.pushInt(slot);
        }
    }

    BufferPool pool() {
        return pool;
    }

    /** Makes a request unsent, under a new token: replies that name the present one find nothing from now on. */
    void retry(Request request, boolean mayHaveApplied) {
        request.onRetry(nextToken((int) request.token()), mayHaveApplied);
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
    Request split(Request batch) {
        Request[] parts = new Request[batch.unanswered()];
        batch.moveCalls(position -> {
            Request part = queue.spare().onBegunAsPart(batch, position);
            parts[position - batch.answered()] = part;
            return part;
        });
        int movedBytes = 0;
        for (Request part : parts) {
            insert(part, batch);
            if (batch.throttle != null) {
                batch.throttle.add(part, batch);
            }
            if (batch.isUnsent()) {
                part.onSubmitted();
            }
            movedBytes += part.size();
        }
        openCalls -= parts.length;
        queue.releaseBytes(batch.size() - movedBytes);
        sequencer.onSplit(batch, parts[0]);
        remove(batch);
        return parts[0];
    }

    /** The first calls without an outcome were applied: as many as the block has results, which must not be more than there are. */
    public void applied(Request request, ResultBlock block) {
        int count = block.count();
        onSignOfLife();
        request.onApplied(block.index() + count);
        releaseCalls(request, count, true);
        if (request.throttle != null) {
            request.throttle.onResults(request, count, block.length());
        }
        CallStream stream = request.stream();
        if (stream != null && !request.isRead()) {
            stream.onCommandApplied(request);
        }
        boolean isRejected = request.breaksOnRejection() && Guards.endsWithRejection(block);
        if (stream != null && isRejected) {
            stream.onCommandFailed(request);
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

    /** Rule 72: the replicas skip the rest of a guarded batch, and of its chain. */
    private void endAtRejection(Request request) {
        if (request.isGuarded() && request.isChained()) {
            sequencer.voidFrom(request);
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
        if (request.isChained() && !isUnknown) {
            sequencer.voidFrom(request);
        }
        CallStream stream = request.stream();
        if (stream != null && !request.isRead()) {
            stream.onCommandFailed(request);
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
        if (request.kind() != CallKinds.SESSION) {
            queue.releaseCalls(calls);
        }
        if (calls == request.unanswered()) {
            queue.releaseBytes(request.size());
        }
        if (closesNumbers && request.isReserved()) {
            // The number stays open until the cluster keeps the outcome.
            unknownOutcomes.begin(request.nextId());
        } else if (closesNumbers && request.number() != 0) {
            numbers.close(request.number() + request.answered(), calls);
        }
    }

    private void remove(Request request) {
        sequencer.remove(request);
        if (request.throttle != null) {
            request.throttle.remove(request);
        }
        link(request.previous, request.next);
        slots[(int) request.token()] = null;
        freeSlots.pushInt((int) request.token());
        requests--;
        endedRequests++;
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

    /** Its deadline has passed although there is a leader. */
    void expire(Request request) {
        if (!request.mayApply() && request.throttle instanceof Throttle throttle && throttle.hasDelayed(request)) {
            // Also the last reads of a burst, which have left by now.
            refuseAsLate(request, throttle);
        } else if (!refuseIfLate(request)) {
            giveUp(request, Reason.DEADLINE, Reason.DEADLINE);
        }
    }

    /** Ends a request with what is known of it. */
    void giveUp(Request request, Reason whenNotAppended, Reason whenUnknown) {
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
        flush(nowNs);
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
        publishLoad();
        delivery.flush(nowNs);
    }

    private void publishLoad() {
        for (int slot = 0; slot < throttles.length; slot++) {
            if (throttles[slot] instanceof Throttle throttle) {
                queue.requireTimeout(slot, throttle.afterSending());
            }
        }
    }

    /** The oldest request; {@link Request#next} leads to the others. */
    @Nullable
    public Request first() {
        return first;
    }

    int requestCount() {
        return requests;
    }

    /** Of the requests that wait for a leader, or for the answer of another node. */
    public long heldBytes() {
        return queue.heldBytes();
    }

    void limitBatches(int length) {
        queue.limitBatches(length);
    }

    /** Random and not 0: tells the sessions of this process from those with the same ids in another cluster. */
    int check() {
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

    /** Until the next deadline or the end of a pause; 0 or less if a call waits for anything but its answer or its completer. */
    public long idleNs(long nowNs) {
        boolean hasWork = queue.isWaiting() || !delivery.isEmpty() || isClosed();
        long ns = Math.min(completions.idleNs(), requests == 0 ? Long.MAX_VALUE : sweepAtNs - nowNs);
        return hasWork ? 0 : Math.min(ns, throttledNs());
    }

    /** Until calls that are held back may leave without a further reply; {@link Long#MAX_VALUE} for never. */
    public long throttledNs() {
        long ns = Long.MAX_VALUE;
        for (Throttle throttle : throttles) {
            ns = throttle == null || !throttle.isBacklogged() ? ns : Math.min(ns, throttle.idleNs());
        }
        return ns;
    }

    /** Whether no call waits for anything. */
    public boolean isQuiet() {
        return requests == 0 && !queue.isWaiting() && delivery.isEmpty();
    }
}
