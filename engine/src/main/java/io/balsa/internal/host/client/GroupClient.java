package io.balsa.internal.host.client;

import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.Completer;
import io.balsa.internal.client.MessageThread;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.SessionTerms;
import io.balsa.internal.client.feed.PagesAhead;
import io.balsa.internal.client.link.ClientLinks;
import io.balsa.internal.client.link.CurrentLink;
import io.balsa.internal.client.link.Link;
import io.balsa.internal.client.remote.ClientHandle;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.client.remote.SharedLinks;
import io.balsa.internal.eventloop.Wakeup;
import io.balsa.internal.host.FrameInbox;
import io.balsa.internal.host.RunQueue;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.platform.Interrupts;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The client of one group within a {@link ClientShard}: an ordinary client loop on the shared links. While it has no calls it gets no turns
 * and sends nothing, and it remembers its leader and its session. With a session timeout or a message listener it stays connected.
 * So does the client of the catalogue, which would otherwise miss that the hosts are replaced.
 */
final class GroupClient extends RunQueue.Item implements ClientHandle, Wakeup {
    private static final long TICK_NS = 1_000_000;
    /** A client that waits is late by at most this part of the time that it has waited. */
    private static final int LATENESS_DIVISOR = 8;

    private static final long STOP_CHECK_MS = 100;
    private static final long CONFIRMATION_NS = 10_000_000_000L;

    /** Twice the keep-alives in a session timeout. */
    private static final int TICKS_PER_SESSION_TIMEOUT = 8;
    /** Close timeouts that {@link #close} waits: for calls in flight, and one more. */
    private static final int STEPS_OF_CLOSE = 2;

    final int groupId;
    final ClientLoop loop;
    private final ClientShard shard;
    private final PendingCalls calls;
    private final Completer completer;
    private final FrameInbox inbox;
    private final SharedLink sharedLink = new SharedLink();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final long closeTimeoutNs;
    private final @Nullable MessageThread messages;
    private final boolean hasSessionTimeout;

    /** Between the turns of a client that has no calls, but must stay connected. */
    private final long idleTickNs;

    private boolean isSearching;
    private volatile boolean mustStop;
    private volatile boolean wasClosed;
    private boolean isStopping;
    private long stopByNs;
    private long confirmByNs;
    private long waitingSinceNs;
    /** As the shard was last told. */
    private List<String> spareAddresses = List.of();

    GroupClient(ClientShard shard, ClientSettings settings, long id) {
        this.shard = shard;
        this.groupId = settings.groupId();
        this.closeTimeoutNs = settings.limits().closeTimeoutNs();
        calls = new PendingCalls(settings.limits(), shard.clock, (int) id, CallEvents.logged(), shard.pool);
        completer = new Completer(
                calls.completions(),
                shard.completers,
                settings.limits().backlogs().maxCompleterThreads(),
                shard.hasThreads);
        inbox = new FrameInbox(shard.pool, settings.limits().submitRingBytes());
        loop = new ClientLoop(settings, sharedLink, calls, shard.clock, id);
        calls.connect(this, completer);
        loop.closeSessionAtEnd();
        SessionTerms kept = settings.kept();
        hasSessionTimeout = kept != null;
        confirmByNs = shard.clock.nanoTime();
        waitingSinceNs = confirmByNs;
        long sessionTimeoutNs = kept == null ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(kept.timeoutMs());
        idleTickNs = Math.min(settings.times().keepAliveNs() / 2, sessionTimeoutNs / TICKS_PER_SESSION_TIMEOUT);
        ClientSettings.Messages wanted = settings.messages();
        messages = wanted == null || settings.isOrdered()
                ? null
                : MessageThread.growing(wanted.listener(), wanted.queueBytes(), calls.completions()::ranOutOfMemory);
        if (messages != null) {
            loop.deliverTo(messages);
            messages.start("balsa-client-messages-" + groupId);
        }
    }

    void onFrame(Link from, DirectBuffer frame, int offset, int length) {
        if (from == sharedLink.link()
                ? inbox.offer(0, 0, frame, offset, length)
                : loop.onFrameOfOtherNode(from, frame, offset, length)) {
            shard.queue.add(this);
        }
    }

    /** @return false after the last turn */
    @SuppressWarnings("ReferenceEquality")
    boolean turn(long nowNs) {
        int work = loop.turn();
        // The attempts of a long search are no sign that it will end soon.
        if (isSearching != loop.isSearching() || (work > 0 && !isSearching)) {
            waitingSinceNs = nowNs;
        }
        countSearch(loop.isSearching());
        if (loop.spareAddresses() != spareAddresses) {
            spareAddresses = loop.spareAddresses();
            spareAddresses.forEach(shard::addSpare);
        }
        if (mustStop && !isStopping) {
            isStopping = true;
            stopByNs = nowNs + closeTimeoutNs;
        }
        if (isStopping && (loop.isQuiet() || nowNs - stopByNs >= 0)) {
            finish(true);
            return false;
        }
        if (work > 0) {
            shard.queue.add(this);
        } else if (isStopping || !loop.isIdle()) {
            shard.queue.addAt(this, nowNs + tickNs(nowNs));
        } else {
            rest(nowNs);
        }
        return true;
    }

    /** Many clients that polled every millisecond for a slow host would take its processors. */
    private long tickNs(long nowNs) {
        long longestNs = Math.min(idleTickNs, loop.callsIdleNs(nowNs));
        return Math.max(TICK_NS, Math.min((nowNs - waitingSinceNs) / LATENESS_DIVISOR, longestNs));
    }

    /** Whether an answer is likely so soon that the shard should stay awake. */
    boolean isLively(long nowNs) {
        return loop.isLively() && nowNs - waitingSinceNs <= LATENESS_DIVISOR * TICK_NS;
    }

    private void rest(long nowNs) {
        loop.releaseBuffers();
        if (staysConnected(nowNs)) {
            long idleNs = loop.idleNs();
            shard.queue.addAt(this, nowNs + (loop.isLively() ? tickNs(nowNs) : idleNs > 0 ? idleNs : idleTickNs));
        } else {
            countSearch(false);
            shard.queue.cancelTimer(this);
            if (loop.holdsFeedPages()) {
                shard.queue.addAt(this, nowNs + PagesAhead.KEEP_NS);
            }
        }
    }

    private boolean staysConnected(long nowNs) {
        boolean isConfirming = nowNs - confirmByNs < 0 && !loop.isGroupDeleted();
        return loop.needsConnection() || isConfirming || groupId == Catalogue.GROUP_ID;
    }

    /** Whether it gets turns, and has not found its leader. */
    boolean isSearching() {
        return isSearching;
    }

    private void countSearch(boolean searches) {
        if (searches != isSearching) {
            isSearching = searches;
            shard.searches += searches ? 1 : -1;
        }
    }

    /** The catalogue lacks the group. Stays connected for a while, so that a host reports it. */
    void confirmDeletion() {
        confirmByNs = shard.clock.nanoTime() + CONFIRMATION_NS;
        shard.queue.add(this);
    }

    /** The group is deleted: gives up its link and its listener's thread. Calls still get turns, and are refused. */
    void retire() {
        sharedLink.close();
        if (messages != null) {
            messages.end();
        }
    }

    void finish(boolean inGoodOrder) {
        wasClosed = inGoodOrder || wasClosed;
        countSearch(false);
        shard.queue.cancelTimer(this);
        try {
            loop.refuseCalls();
            loop.finish(inGoodOrder);
        } finally {
            completer.end();
            if (messages != null) {
                messages.end();
            }
            stopped.countDown();
        }
    }

    boolean hasEnded() {
        return stopped.getCount() == 0;
    }

    /** As {@link #stop}, but does not wake the group only to close a session that has no timeout of its own. */
    void stopWithShard() {
        if (!hasSessionTimeout && !mustStop) {
            calls.forms().session().stayOpen();
        }
        stop();
    }

    /** Takes no more calls, and ends once those in flight have. Any thread. */
    private void stop() {
        loop.refuseCalls();
        mustStop = true;
        wake();
    }

    @Override
    public void wake() {
        shard.signal(this);
    }

    @Override
    public void checkMayWait() {
        shard.wakeup().checkMayWait();
    }

    @Override
    public PendingCalls pendingCalls() {
        return calls;
    }

    @Override
    public int poll() {
        throw new IllegalStateException("the client of a group has a thread already, and is not polled");
    }

    @Override
    public int poll(long ns) {
        return poll();
    }

    @Override
    public void close() {
        stop();
        if (!shard.isOnLoop() && Interrupts.await(stopped, STEPS_OF_CLOSE * closeTimeoutNs)) {
            completer.awaitEnd(closeTimeoutNs);
        }
    }

    @Override
    public @Nullable Throwable awaitStop() throws InterruptedException {
        checkMayWait();
        // A shard without memory may end before it has ended its groups.
        while (!isStopped() && !stopped.await(STOP_CHECK_MS, TimeUnit.MILLISECONDS)) {}
        // A shard that fails ends its groups before it knows its last failure.
        return wasClosed ? null : shard.awaitStop();
    }

    @Override
    public boolean isStopped() {
        return hasEnded() || shard.isStopped();
    }

    /** The group's view of whichever link it uses. */
    private final class SharedLink extends CurrentLink implements SharedLinks {
        private @Nullable String linkedTo;
        private long progress;

        @Override
        public void connect(String address) {
            linkedTo = address;
            inbox.discard();
            select(shard.addressOf(address));
        }

        @Override
        protected ClientLinks links() {
            return shard.links;
        }

        @Override
        protected @Nullable String addressOf(String member) {
            return shard.addressOf(member);
        }

        /** Also true for a host that has left the catalogue. */
        @Override
        public boolean isDown(String member) {
            if (link() instanceof Link link && member.equals(linkedTo)) {
                return link.state() == Link.State.DOWN;
            }
            String address = shard.addressOf(member);
            return address == null || shard.links.checkDown(address);
        }

        @Override
        public boolean logsOutages() {
            return groupId == Catalogue.GROUP_ID;
        }

        @Override
        public void addFallbacks() {
            shard.onSearch(GroupClient.this);
        }

        @Override
        public boolean isDormant() {
            return !mustStop && loop.isIdle() && !staysConnected(shard.clock.nanoTime());
        }

        @Override
        public PagesAhead.Budget feedBudget(LimitsConfig limits) {
            return shard.feedBudget;
        }

        @Override
        public int searches() {
            return shard.searches;
        }

        /** A group that gets no turns needs no reports, and a host confirms a deletion only when it is asked. */
        @Override
        public boolean monitorsLink() {
            return (groupId == Catalogue.GROUP_ID || loop.needsConnection())
                    && super.monitorsLink()
                    && shard.clock.nanoTime() - confirmByNs >= 0;
        }

        @Override
        public int poll(FrameHandler handler, int limit) {
            if (link() instanceof Link link && link.progress() != progress) {
                progress = link.progress();
                handler.onProgress();
            }
            return inbox.poll(handler, limit, (to, unused, frame, offset, length) -> to.onFrame(frame, offset, length));
        }

        @Override
        public int flush() {
            return 0;
        }

        @Override
        public void close() {
            select(null);
            inbox.discard();
        }
    }
}
