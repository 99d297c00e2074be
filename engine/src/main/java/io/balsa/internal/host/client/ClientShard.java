package io.balsa.internal.host.client;

import io.balsa.codec.HostHeartbeatDecoder;
import io.balsa.codec.LogEndsReplyDecoder;
import io.balsa.codec.StatusReplyDecoder;
import io.balsa.internal.client.feed.PagesAhead;
import io.balsa.internal.client.link.ClientLinks;
import io.balsa.internal.client.link.Link;
import io.balsa.internal.client.link.LinkSource;
import io.balsa.internal.client.remote.ClientHandle;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.eventloop.ClosingSteps;
import io.balsa.internal.eventloop.Loop;
import io.balsa.internal.eventloop.LoopRunner;
import io.balsa.internal.eventloop.Wakeup;
import io.balsa.internal.host.HostReport;
import io.balsa.internal.host.LogEnds;
import io.balsa.internal.host.RunQueue;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.platform.CallerThreads;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.platform.ShutdownLog;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.spi.Arrivals;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.WarmUpAwareLogger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;
import org.jspecify.annotations.Nullable;

/** The event loop of a client of hosts. It turns the clients of those groups that have work, over one link for each host. */
public final class ClientShard implements Loop {
    private static final System.Logger LOG = new WarmUpAwareLogger("io.balsa.client");
    private static final long LIVELY_NS = 20_000_000;
    private static final long TIDY_NS = 1_000_000_000;
    private static final int FRAMES_PER_POLL = 256;

    /** Close timeouts that {@link #close} waits: for calls in flight, the links, and one more. */
    private static final int STEPS_OF_CLOSE = 3;

    final NanoClock clock;
    final Executor completers;
    final boolean hasThreads;
    final BufferPool pool;
    final ClientLinks links;
    final PagesAhead.Budget feedBudget;
    final RunQueue<GroupClient> queue;

    /** The groups that get turns and have not found their leader. */
    int searches;

    private final Int2ObjectHashMap<GroupClient> groups = new Int2ObjectHashMap<>();
    private final ConcurrentLinkedQueue<Runnable> posted = new ConcurrentLinkedQueue<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final ReceivedFrame header = new ReceivedFrame();

    /** The hosts that have answered at the addresses of the settings, which may spell them in another way than the catalogue does. */
    private final Map<String, Integer> hostsByAddress = new HashMap<>();

    /** The voters of the groups that have been served. The catalogue may report their addresses later, or change them. */
    private final Set<String> spareMembers = new LinkedHashSet<>();

    private final ClientSettings settings;
    private final StatusCalls statusCalls;
    /** Every host has a replica of the catalogue. One group whose replica hangs must not make its host count as down. */
    private final Consumer<ClientTransport> prober;

    private final Envelope envelope;
    private final GroupClient catalogue;
    private final DeletedGroups deleted;
    private final LoopRunner runner;
    private volatile boolean isClosed;
    private long workedAtNs;
    private long tidiedAtNs;
    private long lastNonce;

    /** Without threads: the caller turns it, and those turns also complete futures. */
    public ClientShard(ClientSettings settings, Supplier<? extends ClientTransport> transports, NanoClock clock) {
        this(settings, transports, clock, false);
    }

    private ClientShard(
            ClientSettings settings,
            Supplier<? extends ClientTransport> transports,
            NanoClock clock,
            boolean hasThreads) {
        this.clock = clock;
        this.hasThreads = hasThreads;
        completers = hasThreads ? CallerThreads::start : this::post;
        this.settings = settings;
        workedAtNs = clock.nanoTime();
        tidiedAtNs = workedAtNs;
        pool = new BufferPool(settings.limits().submitRingBytes());
        feedBudget = new PagesAhead.Budget(
                settings.limits().maxFeedAheadBytes(), settings.limits().clientBufferShare());
        queue = new RunQueue<>(1, workedAtNs);
        envelope = new Envelope(new NodeIdentity(settings.clusterName(), Catalogue.GROUP_ID, 0), 0);
        links = new ClientLinks(LinkSource.of(transports), settings.times().ofLinks(workedAtNs), this::onFrame);
        statusCalls = new StatusCalls(links);
        try {
            catalogue = add(ofCatalogue(settings));
        } catch (RuntimeException e) {
            links.close(new ClosingSteps());
            throw e;
        }
        prober = catalogue.loop::probe;
        deleted = new DeletedGroups(catalogue.pendingCalls().forms(), this::postIfOpen);
        runner = new LoopRunner(
                "balsa-host-client",
                this,
                settings.loop(),
                clock,
                settings.limits().closeTimeoutNs(),
                settings.times().keepAliveNs(),
                this::afterLoop);
    }

    private static ClientSettings ofCatalogue(ClientSettings settings) {
        return new ClientSettings(
                settings.clusterName(),
                Catalogue.GROUP_ID,
                settings.addresses(),
                settings.limits(),
                settings.loop(),
                settings.times());
    }

    /** @param transports is called now, and on the loop for each further link unless links share a driver */
    public static ClientShard start(ClientSettings settings, Supplier<? extends ClientTransport> transports) {
        ClientShard shard = new ClientShard(settings, transports, SystemNanoClock.INSTANCE, true);
        shard.runner.start();
        return shard;
    }

    public ClientHandle catalogue() {
        return catalogue;
    }

    /**
     * The client of a group, the same one until it is closed. Any thread.
     *
     * @param own settings for a group that has no client yet; null for those of all groups
     */
    public CompletableFuture<ClientHandle> group(Catalogue.Entry entry, @Nullable ClientSettings own) {
        CompletableFuture<ClientHandle> found = new CompletableFuture<>();
        post(() -> {
            try {
                GroupClient client = open(entry, own);
                completers.execute(() -> found.complete(client));
            } catch (IllegalArgumentException | IllegalStateException e) {
                completers.execute(() -> found.completeExceptionally(e));
            }
        });
        return found;
    }

    /** The report of the host at an address. It is asked until the future is complete, so the caller must set a timeout. Any thread. */
    public CompletableFuture<HostReport> report(String address) {
        return ask(address, (answered, answer) -> {
            workedAtNs = clock.nanoTime();
            return StatusCall.report(envelope, answered, answer);
        });
    }

    /** A page of the host at an address. Only an answer completes the future, so the caller must set a timeout. Any thread. */
    public CompletableFuture<LogEnds> logEnds(String address, int afterGroupId, long knownDigest) {
        return ask(
                address, (_, answer) -> StatusCall.logEnds(envelope, ++lastNonce, afterGroupId, knownDigest, answer));
    }

    private <T> CompletableFuture<T> ask(String address, BiFunction<Long, CompletableFuture<T>, StatusCall<T>> call) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        post(() -> {
            if (isClosed) {
                refuse(answer);
            } else {
                statusCalls.add(address, answered -> call.apply(answered, answer), clock.nanoTime());
            }
        });
        return answer;
    }

    private void refuse(CompletableFuture<?> answer) {
        completers.execute(() -> answer.completeExceptionally(new IllegalStateException("the client is closed")));
    }

    private void post(Runnable task) {
        posted.add(task);
        runner.wake();
        if (isClosed && posted.remove(task)) {
            task.run();
        }
    }

    private void postIfOpen(Runnable task) {
        post(() -> {
            if (!isClosed) {
                task.run();
            }
        });
    }

    private GroupClient open(Catalogue.Entry entry, @Nullable ClientSettings own) {
        if (isClosed) {
            throw new IllegalStateException("the client is closed");
        }
        GroupClient known = groups.get(entry.spec().id());
        if (known != null) {
            if (own != null) {
                throw new IllegalStateException("group " + entry.spec().name()
                        + " has a client already; close it before you open one with other settings");
            }
            return known;
        }
        ClientSettings chosen = own == null ? settings : own;
        Set<Integer> hosts =
                new LinkedHashSet<>(chosen.readsFromFollowers() ? nearestFirst(entry.hosts()) : entry.hosts());
        GroupClient client = add(chosen.forGroup(
                entry.spec().id(),
                hosts.stream().map(ClientShard::memberAddress).toList()));
        deleted.onOpened(client, entry.spec().name());
        return client;
    }

    /** In the order of the configured addresses. Other hosts follow, the preferred leader last. */
    private List<Integer> nearestFirst(List<Integer> hosts) {
        List<Integer> ordered = new ArrayList<>();
        for (String address : settings.addresses()) {
            hosts.stream()
                    .filter(host ->
                            address.equals(catalogue.loop.addressOf(host)) || host.equals(hostsByAddress.get(address)))
                    .forEach(ordered::add);
        }
        ordered.addAll(hosts.reversed());
        return ordered;
    }

    private static String memberAddress(int host) {
        return GroupSpec.member(host, 0).address();
    }

    private GroupClient add(ClientSettings ofGroup) {
        GroupClient client =
                new GroupClient(this, ofGroup, ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
        groups.put(client.groupId, client);
        if (ofGroup.kept() != null) {
            queue.add(client);
        }
        return client;
    }

    /** A group looks for its leader. Its replicas may have moved to any host while its client was idle. */
    void onSearch(GroupClient client) {
        if (client.groupId != Catalogue.GROUP_ID) {
            catalogue.loop.memberIds().forEach(host -> client.loop.addAddress(memberAddress(host)));
        }
    }

    /** A group that has been served has that voter. */
    void addSpare(String member) {
        if (settings.keepsSpares() && spareMembers.add(member)) {
            linkToSpare(member);
        }
    }

    private void linkToSpare(String member) {
        if (addressOf(member) instanceof String address && catalogue.loop.isMemberAddress(address)) {
            links.addSpare(address, ThreadLocalRandom.current().nextLong());
        }
    }

    /** An address, or that of the host that a group's member is named after. Null for a host that the catalogue has not reported. */
    @Nullable
    String addressOf(String member) {
        int host = GroupSpec.hostOf(member);
        return host == 0 ? member : catalogue.loop.addressOf(host);
    }

    void signal(GroupClient client) {
        if (queue.signal(client)) {
            runner.wake();
        }
    }

    Wakeup wakeup() {
        return runner;
    }

    boolean isOnLoop() {
        return runner.isOnLoop();
    }

    private void onFrame(Link link, DirectBuffer frame, int offset, int length) {
        if (!header.wrap(frame, offset, length)) {
            return;
        }
        if (header.template() == StatusReplyDecoder.TEMPLATE_ID
                || header.template() == LogEndsReplyDecoder.TEMPLATE_ID) {
            statusCalls.onReply(link, header, frame, offset, length, completers);
        } else if (header.template() == HostHeartbeatDecoder.TEMPLATE_ID) {
            // The host is still receiving a long frame of this client (Rule 31).
            link.countProgress();
        } else {
            if (header.groupId() == Catalogue.GROUP_ID && settings.addresses().contains(link.address)) {
                hostsByAddress.put(link.address, header.sender());
            }
            GroupClient client = groups.get(header.groupId());
            if (client != null) {
                client.onFrame(link, frame, offset, length);
            }
        }
    }

    @Override
    public int turn() {
        long nowNs = clock.nanoTime();
        int work = links.poll(nowNs, catalogue.loop.answerTimeoutNs(), FRAMES_PER_POLL);
        work += runPosted() + statusCalls.send(nowNs);
        links.probe(prober);
        // A search may leave a link before it is up, and return to it. Only its end shows which addresses are hosts.
        if (nowNs - tidiedAtNs >= TIDY_NS && !catalogue.isSearching()) {
            tidiedAtNs = nowNs;
            links.retain(catalogue.loop::isMemberAddress);
            spareMembers.forEach(this::linkToSpare);
        }
        queue.collect(nowNs);
        for (int left = queue.size(); left > 0; left--) {
            GroupClient client = queue.next();
            if (!client.hasEnded() && (!client.turn(nowNs) || client.loop.isGroupDeleted())) {
                // A restore may have brought the group back, with another client.
                groups.remove(client.groupId, client);
                deleted.onGone(client);
            }
            workedAtNs = client.isLively(nowNs) ? nowNs : workedAtNs;
            work++;
        }
        return work + links.flush();
    }

    private int runPosted() {
        int count = 0;
        for (Runnable task = posted.poll(); task != null; task = posted.poll()) {
            task.run();
            count++;
        }
        return count;
    }

    @Override
    public boolean isLively() {
        return clock.nanoTime() - workedAtNs < LIVELY_NS;
    }

    @Override
    public long idleNs() {
        return isClosed || !statusCalls.isIdle() ? 0 : Math.min(Math.min(queue.idleNs(), links.idleNs()), TIDY_NS);
    }

    @Override
    public Arrivals arrivals() {
        return links;
    }

    @Override
    public void refuseCalls() {
        isClosed = true;
    }

    @Override
    public void onStopping() {
        groups.values().forEach(GroupClient::stopWithShard);
    }

    @Override
    public boolean isQuiet() {
        return groups.isEmpty();
    }

    @Override
    public void finish(boolean inGoodOrder) {
        isClosed = true;
        ClosingSteps ending = new ClosingSteps();
        List<GroupClient> clients = new ArrayList<>(groups.values());
        clients.addAll(deleted.retired());
        for (GroupClient client : clients) {
            ending.step("end the client of a group", () -> client.finish(inGoodOrder));
        }
        ending.step("complete the last requests", this::runPosted);
        ending.step("fail the requests", () -> statusCalls.refuseAll(this::refuse));
        links.close(ending);
        ending.done();
    }

    private void afterLoop() {
        stopped.countDown();
        Throwable failure = runner.failure();
        if (failure != null) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "the client of " + settings.clusterName() + " has stopped: " + failure.getMessage(),
                    failure);
        }
    }

    /** As {@link ClientHandle#awaitStop}. */
    public @Nullable Throwable awaitStop() throws InterruptedException {
        runner.checkMayWait();
        stopped.await();
        return runner.failure();
    }

    public boolean isStopped() {
        return stopped.getCount() == 0;
    }

    /** Closes the clients of all groups and the links, and waits for that a bounded time. Any thread. */
    public void close() {
        runner.stop();
        if (!runner.isOnLoop()
                && !Interrupts.await(stopped, STEPS_OF_CLOSE * settings.limits().closeTimeoutNs())) {
            ShutdownLog.write(() -> LOG.log(
                    System.Logger.Level.WARNING,
                    "the client of {0} does not stop: its event loop is blocked, perhaps by an outcome handler",
                    settings.clusterName()));
        }
    }

    @Override
    public void onBlocked(long ns) {}
}
