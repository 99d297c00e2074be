package io.balsa.admin;

import io.balsa.RaftHost;
import io.balsa.internal.host.server.HostSummary;
import io.balsa.internal.platform.WaitingThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The health of a host. A few broken groups do not count: they are broken on every host, and would take all of them out of service. Any
 * thread.
 */
final class HostHealth implements Health {
    private static final long PATIENCE_SECONDS = 2;
    private static final String STOPPED = "the host has stopped";
    private static final String STANDS_STILL =
            "the host's shard is stalled by a state machine or an overloaded machine; its log has the stack trace";

    /** Platform threads, because the application can occupy the JDK's scheduler. */
    private static final Executor ASKERS = WaitingThreads.named("admin-status");

    private final RaftHost host;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable CompletableFuture<HostSummary> question;

    HostHealth(RaftHost host) {
        this.host = host;
    }

    @Override
    public @Nullable String whyNotLive() {
        if (host.isStopped()) {
            return STOPPED;
        }
        return status() == null ? STANDS_STILL : null;
    }

    @Override
    public @Nullable String whyNotReady() {
        if (host.isStopped()) {
            return STOPPED;
        }
        HostSummary status = status();
        if (status == null) {
            return STANDS_STILL;
        }
        // This also refreshes the details.
        boolean hasLeader = host.catalogueNode().status().leaderId() != 0;
        if (host.catalogueNode().statusDetails().isRejected()) {
            return "the other hosts reject this one; see its log for the cause";
        }
        if (status.awaited() != null) {
            return "the host is starting: " + status.awaited()
                    + (status.obstacle() == null ? "" : "; " + status.obstacle());
        }
        if (status.obstacle() != null) {
            return status.obstacle();
        }
        if (status.replicas() == 0) {
            return hasLeader ? null : "the catalogue has no leader, or this host cannot reach it";
        }
        int unhealthy = status.leaderless().size()
                + status.blocked().size()
                + status.stopped().size()
                + status.behind();
        return 2L * unhealthy > status.replicas()
                ? "most of its " + status.replicas() + " replicas do not work: "
                        + status.leaderless().size() + " leaderless, "
                        + status.blocked().size() + " blocked, "
                        + status.stopped().size() + " stopped"
                        + (status.behind() == 0 ? "" : ", " + status.behind() + " catching up")
                : null;
    }

    /** Null when the shard does not answer in time. Probes share an open question, so that they do not pile up behind it. */
    private @Nullable HostSummary status() {
        CompletableFuture<HostSummary> open;
        lock.lock();
        try {
            if (question == null || question.isDone()) {
                question = CompletableFuture.supplyAsync(host::summary, ASKERS);
            }
            open = question;
        } finally {
            lock.unlock();
        }
        try {
            HostSummary status = open.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            return host.isStalled() ? null : status;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        } catch (ExecutionException | TimeoutException e) {
            return null;
        }
    }
}
