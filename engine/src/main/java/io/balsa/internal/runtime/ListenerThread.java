package io.balsa.internal.runtime;

import io.balsa.api.ClockEvent;
import io.balsa.api.Membership;
import io.balsa.api.NodeStatus;
import io.balsa.api.RaftListener;
import io.balsa.api.Refusal;
import io.balsa.api.RoleName;
import io.balsa.spi.CarrierSafeLogger;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Brings events from the loop to an embedder's listener, in order, on a thread of their own. When the listener falls more than
 * {@code balsa.limits.max-listener-events} behind, further ones are dropped: they tell of changes of leader, and the status
 * tells the present one.
 */
public final class ListenerThread implements RaftListener {
    private static final System.Logger LOG = new CarrierSafeLogger(ListenerThread.class.getName());

    private final RaftListener listener;
    private final int maxWaiting;
    private volatile Consumer<OutOfMemoryError> onOutOfMemory = error -> {};
    private final ThreadPoolExecutor thread;

    public ListenerThread(RaftListener listener, ThreadFactory threads, int maxWaiting) {
        this.listener = listener;
        this.maxWaiting = maxWaiting;
        this.thread = new ThreadPoolExecutor(
                1,
                1,
                1,
                TimeUnit.SECONDS,
                // One place more, for the last event.
                new LinkedBlockingQueue<>(maxWaiting + 1),
                threads,
                (event, pool) -> reportDropped());
        thread.allowCoreThreadTimeOut(true);
    }

    @Override
    public void onRole(RoleName role, long term) {
        tell(() -> listener.onRole(role, term));
    }

    @Override
    public void onLeader(int leaderId, long term) {
        tell(() -> listener.onLeader(leaderId, term));
    }

    @Override
    public void onMembership(Membership membership) {
        tell(() -> listener.onMembership(membership));
    }

    @Override
    public void onMember(int nodeId, boolean answers) {
        tell(() -> listener.onMember(nodeId, answers));
    }

    @Override
    public void onRefused(int nodeId, Refusal why) {
        tell(() -> listener.onRefused(nodeId, why));
    }

    @Override
    public void onRefusedBy(int nodeId, Refusal why) {
        tell(() -> listener.onRefusedBy(nodeId, why));
    }

    @Override
    public void onOtherHistory(int nodeId) {
        tell(() -> listener.onOtherHistory(nodeId));
    }

    @Override
    public void onNotListed(int nodeId) {
        tell(() -> listener.onNotListed(nodeId));
    }

    @Override
    public void onCatchingUp(long appliedIndex, long committedIndex) {
        tell(() -> listener.onCatchingUp(appliedIndex, committedIndex));
    }

    @Override
    public void onDivergence(NodeStatus.Divergence divergence) {
        tell(() -> listener.onDivergence(divergence));
    }

    @Override
    public void onCaughtUp(long appliedIndex) {
        tell(() -> listener.onCaughtUp(appliedIndex));
    }

    @Override
    public void onClock(ClockEvent event, long ms) {
        tell(() -> listener.onClock(event, ms));
    }

    /** Never dropped. Where no memory was found for a thread, on the present one: the loop has ended, and this must be heard. */
    @Override
    public void onStopped(@Nullable Throwable cause) {
        try {
            enqueue(() -> listener.onStopped(cause));
        } catch (OutOfMemoryError e) {
            listener.onStopped(cause);
        }
    }

    /** Whom to tell when a listener finds no memory left. */
    public void onOutOfMemory(Consumer<OutOfMemoryError> ends) {
        onOutOfMemory = ends;
    }

    /** Takes no more events, and lets those that wait be heard. */
    public void end() {
        thread.shutdown();
    }

    private void tell(Runnable event) {
        if (thread.getQueue().size() < maxWaiting) {
            enqueue(event);
        } else {
            reportDropped();
        }
    }

    private static void reportDropped() {
        LOG.log(System.Logger.Level.WARNING, "the listener is too slow: an event was dropped");
    }

    private void enqueue(Runnable event) {
        thread.execute(() -> {
            try {
                event.run();
            } catch (OutOfMemoryError e) {
                onOutOfMemory.accept(e);
            } catch (Throwable e) {
                LOG.log(System.Logger.Level.WARNING, "the listener threw: " + e, e);
            }
        });
    }
}
