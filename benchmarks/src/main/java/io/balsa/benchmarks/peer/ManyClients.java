package io.balsa.benchmarks.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayQueue;

/**
 * Many clients, each with at most one command in flight, behind the interface of one. A command goes to the client that has been idle
 * longest. One thread polls them all, and gets their replies.
 */
public final class ManyClients implements Session {
    /** What Balsa's nodes admit by default. */
    public static final int MAX_CLIENTS = 1024;

    private static final long CONNECT_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

    /** Clients are polled when something has arrived, and so often for their timers. */
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ClientDriver driver;
    private final Replies replies;
    private final List<Session> sessions = new ArrayList<>();
    private final IntArrayQueue idle = new IntArrayQueue();
    private final List<AutoCloseable> shared = new ArrayList<>();
    private Runnable sharedWork = () -> {};
    private long polledNs = System.nanoTime();

    private ManyClients(ClientDriver driver, Replies replies) {
        this.driver = driver;
        shared.add(driver);
        this.replies = replies;
    }

    /** Connects so many clients to a cluster that was started with that {@code spec}. Nothing of them is left when that fails. */
    public static ManyClients connect(Cluster cluster, Spec spec, int count, Replies replies) throws Exception {
        ManyClients many = new ManyClients(ClientDriver.start(spec), replies);
        try {
            cluster.connectMany(count, many);
            many.driver.stopThread();
            return many;
        } catch (Exception e) {
            CloseHelper.quietClose(many);
            throw e;
        }
    }

    /** The media driver that all clients must use. */
    public ClientDriver driver() {
        return driver;
    }

    /** Takes over something that the clients share. It is closed after them, and before what was taken over earlier. */
    public <T extends AutoCloseable> T own(T resource) {
        shared.addFirst(resource);
        return resource;
    }

    /** Sets the work that is done once for all clients in each poll. */
    public void onEachPoll(Runnable work) {
        sharedWork = work;
    }

    /** Adds a client, which must deliver its replies within {@link Session#poll}. */
    public <T extends Session> T add(Function<Replies, T> connect) {
        int client = sessions.size();
        T session = connect.apply(new ClientReplies(client));
        sessions.add(session);
        idle.addInt(client);
        return session;
    }

    /**
     * Polls the clients until they are connected.
     *
     * @throws IllegalStateException after a minute
     */
    public void awaitConnected(BooleanSupplier isConnected) {
        long beganNs = System.nanoTime();
        while (!isConnected.getAsBoolean()) {
            if (System.nanoTime() - beganNs > CONNECT_TIMEOUT_NS) {
                throw new IllegalStateException("the clients did not connect within a minute; try fewer --clients");
            }
            poll();
            Thread.yield();
        }
    }

    @Override
    public boolean offer(DirectBuffer command, int length) {
        if (idle.isEmpty() || !sessions.get(idle.peekInt()).offer(command, length)) {
            return false;
        }
        sessions.get(idle.pollInt()).poll();
        return true;
    }

    @Override
    public void poll() {
        if (!driver.poll() && System.nanoTime() - polledNs < POLL_INTERVAL_NS) {
            return;
        }
        polledNs = System.nanoTime();
        sharedWork.run();
        for (int client = 0; client < sessions.size(); client++) {
            sessions.get(client).poll();
        }
    }

    @Override
    public boolean bringsAnswers() {
        return false;
    }

    @Override
    public void close() {
        driver.startThread();
        List<AutoCloseable> all = new ArrayList<>(sessions);
        all.addAll(shared);
        CloseHelper.closeAll(all);
    }

    private final class ClientReplies implements Replies {
        private final int client;

        ClientReplies(int client) {
            this.client = client;
        }

        @Override
        public void onReply(long token) {
            idle.addInt(client);
            replies.onReply(token);
        }

        @Override
        public void onFailure(String why) {
            replies.onFailure(why);
        }

        @Override
        public void onWrongAnswer(String what) {
            replies.onWrongAnswer(what);
        }
    }
}
