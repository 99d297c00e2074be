package io.balsa.internal.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The state of one {@link io.balsa.api.CommandStream} (Rule 61). It lists the stream's pending requests, releases either consecutive commands or
 * consecutive queries for sending, cancels what follows a failed command, and holds back outcomes that arrive early. The lane of commands
 * ensures that a command which is already in flight cannot be applied without those before it. Loop thread, unless noted.
 */
public final class CallStream {
    /** The calls between two resumes. A failure cancels only calls of its own segment. */
    final class Segment {
        private volatile boolean isBroken;

        private Segment(boolean isBroken) {
            this.isBroken = isBroken;
        }

        CallStream stream() {
            return CallStream.this;
        }
    }

    /** The batch that callers fill. Guarded by the lock of {@link CallQueue}. */
    @Nullable
    Request open;

    /** Whether {@link PendingCalls} has it in its queue of streams to advance. */
    boolean isScheduled;

    private final AtomicReference<Segment> segment = new AtomicReference<>(new Segment(false));
    private volatile boolean breaksOnRejection;
    private @Nullable Request first;
    private @Nullable Request last;

    /** This request and all later ones are not released yet. */
    private @Nullable Request firstGated;

    private boolean hasNewCancellations;

    /** Of the latest command that is known to be applied. Indexes do not tell which that is: they fall when a cluster is restored. */
    private long appliedIndex;

    private long appliedNumber;

    /** Of the next call. Any thread. */
    Segment segment() {
        return Objects.requireNonNull(segment.get());
    }

    /** Any thread. */
    public boolean isBroken() {
        return segment().isBroken;
    }

    /** Any thread. */
    public void resume() {
        Segment current = segment();
        if (current.isBroken) {
            segment.compareAndSet(current, new Segment(false));
        }
    }

    /** As {@link io.balsa.api.CommandStream#breakOnRejection}. Any thread. */
    public void breakOnRejection() {
        breaksOnRejection = true;
    }

    /** A command of that segment failed on its caller's thread. The calls before it go on, so their segment stays intact. Any thread. */
    void breakAfter(Segment failed) {
        if (!failed.isBroken) {
            segment.compareAndSet(failed, new Segment(true));
        }
    }

    /** Appends a request that the loop has taken from the queue. */
    void add(Request request) {
        request.onGated(breaksOnRejection);
        if (Objects.requireNonNull(request.segment()).isBroken) {
            request.onCancelled();
        }
        link(last, request);
        link(request, null);
        if (firstGated == null) {
            firstGated = request;
        }
    }

    /** Inserts a part of a released batch that is being split. */
    void insert(Request part, Request batch) {
        link(batch.previousInStream, part);
        link(part, batch);
    }

    private void link(@Nullable Request earlier, @Nullable Request later) {
        if (earlier == null) {
            first = later;
        } else {
            earlier.nextInStream = later;
        }
        if (later == null) {
            last = earlier;
        } else {
            later.previousInStream = earlier;
        }
    }

    /**
     * Releases the next request if it may be in flight together with the earlier ones.
     *
     * @param hasGuards whether the replicas stop a batch at a rejection
     * @return null if there is none, or it has to wait
     */
    @Nullable
    Request release(boolean hasGuards) {
        Request request = firstGated;
        if (request == null) {
            return null;
        }
        Request previous = request.previousInStream;
        if (previous != null && previous.isRead() != request.isRead()) {
            return null;
        }
        if (previous != null && previous.breaksOnRejection() && !(hasGuards && previous.isGuarded())) {
            return null;
        }
        firstGated = request.nextInStream;
        request.onReleased(hasGuards, appliedIndex);
        return request;
    }

    /** Holds back the other parts of a batch that was released and then split. */
    void gateAfter(Request firstPart) {
        firstGated = firstPart.nextInStream;
        for (Request part = firstGated; part != null && !part.isGated; part = part.nextInStream) {
            part.isGated = true;
        }
    }

    void onApplied(Request request) {
        if (!request.isRead() && (!request.isChained() || request.number() >= appliedNumber)) {
            appliedNumber = request.number();
            appliedIndex = request.nextIndex() - 1;
        }
    }

    /** Before the failure is delivered. Only that of a command breaks the stream. */
    void onFailed(Request failed) {
        if (failed.isRead()) {
            return;
        }
        Segment broken = Objects.requireNonNull(failed.segment());
        broken.isBroken = true;
        for (Request later = failed.nextInStream;
                later != null && later.segment() == broken && !later.isCancelled();
                later = later.nextInStream) {
            later.onCancelled();
        }
        hasNewCancellations |= failed.nextInStream != null;
    }

    /** The oldest request, if some may have been cancelled since the last call; else null. */
    @Nullable
    Request takeCancellations() {
        boolean hasAny = hasNewCancellations;
        hasNewCancellations = false;
        return hasAny ? first : null;
    }

    /** Whether there are requests to release or to cancel. */
    boolean hasWork() {
        return firstGated != null || hasNewCancellations;
    }

    /** Delivers an outcome once that request and all before it have ended. Only faults and retries make outcomes arrive early. */
    static void deliverAfter(Request earlier, Runnable delivery) {
        List<Runnable> deferred = earlier.deferred == null ? new ArrayList<>() : earlier.deferred;
        deferred.add(delivery);
        earlier.deferred = deferred;
    }

    /** Removes a request that has ended, and delivers the outcomes that waited only for it. */
    void remove(Request request) {
        Request previous = request.previousInStream;
        link(previous, request.nextInStream);
        if (firstGated == request) {
            firstGated = request.nextInStream;
        }
        List<Runnable> deferred = request.deferred;
        if (deferred == null) {
            return;
        }
        if (previous == null) {
            deferred.forEach(Runnable::run);
        } else if (previous.deferred == null) {
            previous.deferred = deferred;
        } else {
            previous.deferred.addAll(deferred);
        }
    }
}
