package io.balsa.internal.client.lane;

import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.Request;
import io.balsa.internal.eventloop.QueueDelay;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Limits the calls that a lane has in flight while the cluster is busy (Rule 90). The long queue stands here, where a refusal is certain and
 * costs the cluster nothing. Its {@link Backlog} decides which calls would be too late.
 *
 * <p>There is no limit until a node answers {@code BUSY}. The <em>window</em> is then what that node had admitted, and grows with each result, the
 * faster the longer nothing is refused. Loop thread.
 */
final class Throttle {
    private static final long MIN_PAUSE_NS = 1_000_000;
    private static final long MAX_PAUSE_NS = 64_000_000;
    private static final double UNLIMITED = 1e18;

    // Calls by which the window grows for each result.
    private static final double MIN_GROWTH = 1.0 / 8;
    private static final double GROWTH_AFTER_LOSS = 1.0 / 2;
    private static final double MAX_GROWTH = 4;

    /**
     * A window leaves at so many times the rate of its results, plus its growth. All at once, it would also be synced and answered at once, and
     * disks and links would work by turns.
     */
    private static final double PACE = 1.5;

    /** Sending may be so far ahead of that pace, because a loop does not wake more exactly. */
    private static final long BURST_NS = 10_000_000;

    /** A node does not see what queues on the way to it or back. So the calls in flight are also limited to what takes this much longer than one alone. */
    private static final long LINK_DELAY_NS = 100_000_000;

    /** Links are taken to carry half a megabyte a second until round trips show more or less. */
    private static final int HOPED_NS_PER_BYTE = 2_000;

    /** So many bytes in flight are no queue. */
    private static final int FEW_BYTES = 1024;

    /** About what a call and its result take on a link beside the payload. */
    private static final int CALL_BYTES = 16;

    private static final int RESULTS_AVERAGED = 4;

    /** Tells when the present turn began. */
    private final NanoClock turn;

    private final Backlog backlog = new Backlog();

    /** The length of recent results, which queue on the way back. Before the first, that of the other lanes' results. */
    private int resultBytes;

    private boolean hasResult;

    /** How long the link still needs for long results of the other lanes. */
    private long othersNs;

    /** Its units are the bytes of calls and results. */
    private QueueDelay path = new QueueDelay(LINK_DELAY_NS, HOPED_NS_PER_BYTE);

    /** The shortest time in which the present node has refused a request; negative before the first. Longer ones have queued on the way. */
    private long refusalNs = -1;

    /** The request whose round trip is timed, or else the last that left in this turn. */
    private @Nullable Request timed;

    /**
     * On a busy host, other groups decide when the next turn comes and how long a round takes. A pace would then let a call or two leave in each
     * turn, and every round would look like a full path.
     */
    boolean isOnBusyHost;

    private long open;
    private long openBytes;
    private long inFlight;

    /** Calls in the frame that is being filled. */
    long framed;

    /** Calls that came before a burst filled the path. They leave regardless, until a reply shows what the path takes. */
    private long early;

    /** Whether a request has come back since the lane was last empty. */
    private boolean hasReturned;

    // The lane's place among the requests of all lanes, and for how many more calls it keeps that.
    long place;
    long share;

    // In the present round trip, and in the last.
    private long mostInFlight;
    private long lastMostInFlight;

    /** When the calls that have left would have left at an even pace. */
    private long pacedUntilNs;

    private double window = UNLIMITED;

    /** A queue on the way shows a round late. A window that grew on meanwhile would flood the link, and its refused calls would cross it twice. */
    private double mostWindow = UNLIMITED;

    private double growth = MIN_GROWTH;
    private double growsFasterAt;

    /** 0 after a result. */
    private long pauseNs;

    private long pausedAtNs;

    Throttle(NanoClock turn) {
        this.turn = turn;
        pacedUntilNs = turn.nanoTime();
    }

    void add(Request request) {
        open += request.count();
        openBytes += request.size();
        if (isPathFull(open - request.count())) {
            early = isLimiting() || hasReturned ? early : open - request.count() - inFlight;
            onBacklog();
        }
    }

    void remove(Request request) {
        open -= request.count();
        openBytes -= request.size();
        if (open == 0) {
            window = UNLIMITED;
            early = 0;
            hasReturned = false;
        }
    }

    private long nowNs() {
        return turn.nanoTime();
    }

    long inFlight() {
        return inFlight;
    }

    void onSent(Request request) {
        if (inFlight == 0) {
            path.onProgress(nowNs());
        }
        inFlight += request.count();
        share -= request.count();
        framed = 0;
        request.sentAtNs = nowNs();
        timed = path.isTiming() ? timed : request;
        mostInFlight = Math.max(mostInFlight, inFlight);
        if (hasWindow()) {
            pacedUntilNs = nowNs() + pacedNs(request.count());
        }
    }

    /** A follower has sent it to its leader. Its acknowledgements leave behind it, so earlier calls wait for it too. */
    void onForwarded(Request request) {
        path.onSharing(request.size());
    }

    /** By how much sending is ahead of its pace once so many more calls have left. */
    private long pacedNs(long calls) {
        if (!hasWindow() || isOnBusyHost) {
            return 0;
        }
        double perRound = (PACE + growth) * Math.max(Math.max(1, window), lastMostInFlight);
        long aheadNs = inFlight == 0 ? 0 : Math.clamp(pacedUntilNs - nowNs(), 0, path.roundNs());
        return aheadNs + (long) (calls * path.roundNs() / perRound);
    }

    /** A member's own turns are as long as the commands that it applies, and its pace must allow a turn's calls. */
    private long burstNs() {
        return Math.max(BURST_NS, path.heldUpNs());
    }

    /** It is in flight no longer. */
    void onReturned(Request request) {
        inFlight -= request.count();
        early = 0;
        hasReturned = true;
        if (nowNs() - request.deadlineNs() >= 0) {
            backlog.onExpired(request.sentAtNs - request.calledAtNs(), request.deadlineNs() - request.sentAtNs);
        }
        if (request == timed) {
            timed = sentWith(request);
            if (timed == null) {
                path.abandon(nowNs());
            }
        }
    }

    /** A node refuses the last of those that left together, so an earlier one that is still in flight is timed instead. */
    private static @Nullable Request sentWith(Request request) {
        Request earlier = request.previousInLane;
        while (earlier != null && earlier.sentAtNs == request.sentAtNs) {
            if (earlier.state.isInFlight()) {
                return earlier;
            }
            earlier = earlier.previousInLane;
        }
        return null;
    }

    /** Whether requests leave only as far as there is room, and not as they come. */
    boolean isLimiting() {
        return backlog.exists() || hasWindow();
    }

    /**
     * Whether a request is late because outages have taken so much of its time. A quarter is enough, because the calls that have piled up meanwhile take
     * more of it. But a caller with a queue of its own can cause such a silence on a narrow link, so there it takes a half.
     */
    boolean blamesOutage(Request request, long outageNs) {
        long leastNs = request.timeoutNs() / (backlog.hasBeenServed() ? 2 : 4);
        return outageNs > Math.max(leastNs, PendingCalls.OUTAGE_NS) && !backlog.isLasting();
    }

    /** Whether a quarter of a request's timeout has passed while calls of its kind waited here for the results of others. */
    boolean hasDelayed(Request request) {
        return backlog.hasHeldBackSince(request.calledAtNs() + request.timeoutNs() / 4);
    }

    private boolean hasWindow() {
        return window < UNLIMITED;
    }

    boolean isPaused() {
        return pauseNs > 0 && nowNs() - pausedAtNs < pauseNs;
    }

    /** Until a pause ends, or the pace allows more; {@link Long#MAX_VALUE} if no call waits, or only a result can make room. */
    long idleNs() {
        if (!backlog.exists()) {
            return Long.MAX_VALUE;
        }
        if (isPaused()) {
            return pauseNs - (nowNs() - pausedAtNs);
        }
        return pacedNs(0) > burstNs() ? pacedNs(0) - burstNs() : Long.MAX_VALUE;
    }

    /** Whether another request may follow so many calls. */
    boolean hasRoomAfter(long calls) {
        if (calls <= window && path.hasQueue() && isPathFull(calls)) {
            cutWindow(calls);
        }
        boolean hasRoom = !isPaused()
                && calls <= window
                && !isPathFull(calls)
                && pacedNs(Math.max(0, calls - inFlight)) <= burstNs();
        if (!hasRoom) {
            onBacklog();
        }
        return hasRoom;
    }

    private boolean isPathFull(long calls) {
        long bytes = bytesOf(calls);
        return bytes > FEW_BYTES && !isOnBusyHost && path.excessNs(bytes, nowNs()) > LINK_DELAY_NS;
    }

    private long bytesOf(long calls) {
        return calls * (CALL_BYTES + openBytes / Math.max(1, open) + resultBytes);
    }

    /** Whether another request may follow those that have left. */
    boolean hasRoom() {
        return hasRoomAfter(Math.max(0, inFlight + framed - early));
    }

    /** Calls wait here, because a node or a link has no room for them. */
    void onBacklog() {
        if (open > inFlight) {
            backlog.begin(nowNs());
        }
    }

    /**
     * A node has refused a request, which waits here again.
     *
     * @param admitted calls in flight that it has not refused
     * @param stalledNs for how long the node's queue has stood still
     * @param isSlowStart whether the node has room, and will admit twice as many calls in each round
     */
    void onBusy(Request refused, long admitted, long stalledNs, boolean isSlowStart) {
        long tookNs = Math.max(0, nowNs() - refused.sentAtNs);
        refusalNs = refusalNs < 0 ? tookNs : Math.min(refusalNs, tookNs);
        // Results overtake the queue if that stands at the followers. The calls on their way to a distant node need
        // room anyway.
        cutWindow(Math.max(admitted, backlog.callsIn(refusalNs())));
        if (!isPaused()) {
            pause(2 * pauseNs);
        }
        onBacklog();
        if (isSlowStart || stalledNs > PendingCalls.OUTAGE_NS) {
            // Such a refusal says nothing about the capacity, and slow growth would cost rounds, which can be long.
            growth = MAX_GROWTH;
            growsFasterAt = UNLIMITED;
        }
    }

    private void cutWindow(long calls) {
        // Just below those calls, so that the next one waits for a result.
        window = Math.max(0, calls - 0.5);
        mostInFlight = calls;
        // Without calls of its own in the node's queue, this process has not learned how many fit.
        growth = calls == 0 ? MAX_GROWTH / 2 : MIN_GROWTH;
        growsFasterAt = (1 + growth) * window;
    }

    /** Calls wait that long for the node's state machine. The node limits that queue itself, and a smaller window would only starve this process. */
    void onQueued(long waitNs) {
        path.onHeldUp(waitNs);
    }

    /** How long a refusal takes to arrive; 0 before the first. */
    long refusalNs() {
        return Math.clamp(refusalNs, 0, path.baseNs());
    }

    /** Requests go to another node from now on. */
    void onOtherNode() {
        refusalNs = -1;
        path = new QueueDelay(LINK_DELAY_NS, HOPED_NS_PER_BYTE);
        path.onProgress(nowNs());
        timed = null;
        mostWindow = UNLIMITED;
        backlog.onOtherNode();
    }

    /** A batch was lost while so many calls were in flight. */
    void onLoss(long sent) {
        window = Math.min(window, sent) / 2;
        growth = GROWTH_AFTER_LOSS;
        growsFasterAt = UNLIMITED;
        pause();
    }

    /** Gives the refusals of later batches time to arrive. A batch that is sent again without its refusal is in doubt. */
    void pause() {
        pause(MIN_PAUSE_NS);
    }

    private void pause(long ns) {
        pausedAtNs = nowNs();
        pauseNs = Math.clamp(ns, MIN_PAUSE_NS, MAX_PAUSE_NS);
    }

    /** So many calls of a request have their results, of that length together, which makes room at the node. */
    void onResults(Request request, int calls, int length) {
        resultBytes += (length / calls - resultBytes) / (hasResult ? RESULTS_AVERAGED : 1);
        hasResult = true;
        // A small window grows by at least one call in a round trip. One that is not used would grow into a flood.
        double grown = window + calls * Math.max(growth, 1 / (window + 1));
        window = Math.max(window, Math.min(grown, (1 + growth) * Math.max(mostInFlight, lastMostInFlight)));
        window = hasWindow() ? Math.min(window, mostWindow) : window;
        if (window >= growsFasterAt) {
            growth = Math.min(MAX_GROWTH, 2 * growth);
            growsFasterAt = (1 + growth) * window;
        }
        pauseNs = 0;
        // The first round is timed by its first result, which a call that left before that round must not pass for.
        if (path.baseNs() != Long.MAX_VALUE || request.sentAtNs - path.timedAtNs() >= 0) {
            path.onProgress(nowNs());
        }
        if (request == timed && path.isTiming() && calls == request.unanswered()) {
            path.countFollowing(bytesOf(mostInFlight), nowNs());
            mostWindow = isOnBusyHost ? UNLIMITED : path.unitsOfLongRound(nowNs(), HOPED_NS_PER_BYTE) / bytesOf(1);
            path.end(nowNs());
            timed = null;
            backlog.onRound();
            lastMostInFlight = mostInFlight;
            mostInFlight = inFlight - calls;
            window = open > inFlight || backlog.exists() || backlog.isLasting() ? window : UNLIMITED;
        }
        backlog.onResults(request.timeoutNs(), calls, nowNs());
    }

    /**
     * Whether a request that could leave now is to be refused instead, because its answer might come too late. The caller then ends it.
     *
     * @param last the newest request of the lane
     * @param callsBefore as {@code Lane.callsBefore}
     */
    boolean refusesAsLate(Request request, Request last, long callsBefore) {
        boolean hasLongResults = resultBytes > FEW_BYTES;
        // A node returns a batch of long results to be split, when the backlog that delayed it may have ended.
        boolean hasWaited = backlog.exists() || (hasLongResults && hasDelayed(request));
        // A link that takes nothing and brings nothing is no sign of load.
        if (!hasWaited || request.mayApply() || !(hasWindow() || backlog.hasBeenServed())) {
            return false;
        }
        long sent = inFlight + framed;
        long roundNs = Math.max(path.roundNs(), path.hasQueue() ? path.predictNs(bytesOf(sent), nowNs()) : 0);
        long ahead = hasLongResults ? Math.max(sent, callsBefore) : sent;
        if (hasLongResults) {
            // Long results come one after another, and so short a queue of them does not show as one.
            long unseenNs = 2 * path.roundNs() + LINK_DELAY_NS;
            roundNs = Math.max(roundNs, Math.min(unseenNs, backlog.waitNs(ahead + request.count())));
        }
        // Refusals time no round. The longer they go on, the longer the queue that an admitted call would find.
        roundNs = Math.max(roundNs, 2 * pauseNs);
        long timeoutNs = request.timeoutNs();
        long leftNs = request.deadlineNs() - nowNs();
        // A newer call with a shorter timeout says nothing about the time for all.
        long newestLeftNs = last.deadlineNs() - nowNs() >= leftNs ? last.deadlineNs() - nowNs() : timeoutNs;
        long spareNs = newestLeftNs - backlog.waitNs(open);
        long responseNs = Math.max(backlog.responseNs(timeoutNs, roundNs, ahead), othersNs);
        if (path.hasQueue()) {
            // The first calls of a window wait for the last too, because a follower's acknowledgement leaves after
            // them.
            long calls = hasWindow() ? Math.max(sent, Math.min((long) window, open)) : sent;
            long queueNs = Math.min(path.predictNs(bytesOf(calls), nowNs()), backlog.waitNs(calls));
            responseNs = Math.max(responseNs, path.baseNs() + queueNs);
        }
        long marginNs = backlog.marginNs(timeoutNs, request.isChained(), spareNs, newestLeftNs - leftNs, responseNs);
        // Dropping a numbered batch ends its chain, which costs a round trip.
        boolean isShed = !request.isChained() && backlog.isTooLong(timeoutNs, open);
        boolean isLate = isShed || leftNs <= marginNs;
        if (isLate) {
            backlog.onMissed(timeoutNs, nowNs());
        }
        return isLate;
    }

    /** The length of its recent results; 0 before the first. */
    int resultBytes() {
        return hasResult ? resultBytes : 0;
    }

    /** How long the link needs for the results of the calls in flight, if they are long. */
    long resultsNs() {
        return resultBytes() > FEW_BYTES ? backlog.waitNs(inFlight) : 0;
    }

    /**
     * At the end of a turn. All lanes share one link, so this gets the highest {@link #resultBytes()} and the sum of {@link #resultsNs()}.
     *
     * @return the timeout below which new calls are to be refused at once; 0 for none
     */
    long afterSending(int mostResultBytes, long allResultsNs) {
        resultBytes = hasResult ? resultBytes : mostResultBytes;
        othersNs = allResultsNs - resultsNs();
        if (timed != null && !path.isTiming()) {
            long bytes = bytesOf(inFlight);
            path.begin(nowNs(), bytes, inFlight <= 2L * timed.count() || bytes <= 2 * FEW_BYTES);
        }
        return backlog.afterSending(open, open == inFlight, nowNs());
    }
}
