package io.balsa.benchmarks.peer.floor;

import io.aeron.ControlledFragmentAssembler;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;

/** Appends the clients' batches, sends them to both followers, and applies and answers those that a majority has. */
final class Leader implements Agent {
    private static final int FRAGMENTS_PER_TURN = 256;

    /** Bytes that the slower follower may lag. */
    private static final int MAX_IN_FLIGHT = Log.TAIL_LENGTH / 2;

    /** The next batch usually carries the commit position. After so long without work it is sent by itself. */
    private static final long COMMIT_NOTICE_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long SEND_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    /** A client that waits for its link. */
    private record NewClient(String address, int termLength) {}

    private final Endpoint endpoint;
    private final Log log;
    private final Subscription requests;
    private final FollowerLink first;
    private final FollowerLink second;
    private final Queue<NewClient> newClients = new ConcurrentLinkedQueue<>();
    private final List<ExclusivePublication> clients = new ArrayList<>();
    private final ControlledFragmentHandler batchHandler = new ControlledFragmentAssembler(this::onBatch);
    private final Log.ReplyHandler replyHandler = this::onReply;
    private final UnsafeBuffer commitNotice = new UnsafeBuffer(new byte[Batch.HEADER_LENGTH]);
    private long commit;
    private long commitSent;
    private boolean isIdle;
    private long idleSinceNs;

    Leader(Endpoint endpoint, Log log, Subscription requests, FollowerLink first, FollowerLink second) {
        this.endpoint = endpoint;
        this.log = log;
        this.requests = requests;
        this.first = first;
        this.second = second;
    }

    /** Opens the link for a client's replies. Clients are numbered from 0 in the order of these calls. Any thread. */
    void addClient(String address, int termLength) {
        newClients.add(new NewClient(address, termLength));
    }

    @Override
    public int doWork() throws IOException {
        int work = endpoint.work() + first.pollAcks() + second.pollAcks();
        int received = requests.controlledPoll(batchHandler, FRAGMENTS_PER_TURN);
        if (received > 0) {
            // The batches leave before they are written, so that the followers write at the same time.
            endpoint.flush();
            work += received;
        }
        work += log.persist();
        long slower = Math.min(first.acknowledged, second.acknowledged);
        long faster = Math.max(first.acknowledged, second.acknowledged);
        commit = Math.max(slower, Math.min(log.durable(), faster));
        int applied = log.apply(commit, replyHandler);
        if (applied > 0) {
            endpoint.flush();
            work += applied;
        }
        if (work > 0) {
            isIdle = false;
        } else {
            onIdle();
        }
        return work;
    }

    private Action onBatch(DirectBuffer batch, int offset, int length, Header header) {
        long oldest = Math.min(log.applied(), Math.min(first.acknowledged, second.acknowledged));
        if (log.end() + length - oldest > MAX_IN_FLIGHT) {
            return Action.ABORT;
        }
        replicate(log.tail(), log.append(batch, offset, length), length);
        return Action.CONTINUE;
    }

    private void replicate(UnsafeBuffer batch, int offset, int length) {
        batch.putLong(offset + Batch.COMMIT_OFFSET, commit);
        commitSent = commit;
        send(first.batches, batch, offset, length);
        send(second.batches, batch, offset, length);
    }

    private void onReply(int client, DirectBuffer reply, int offset, int length) {
        send(clients.get(client), reply, offset, length);
    }

    private void onIdle() {
        for (NewClient client = newClients.poll(); client != null; client = newClients.poll()) {
            clients.add(endpoint.publish(client.address(), client.termLength()));
        }
        if (!isIdle) {
            isIdle = true;
            idleSinceNs = System.nanoTime();
        } else if (commit > commitSent && System.nanoTime() - idleSinceNs >= COMMIT_NOTICE_DELAY_NS) {
            replicate(commitNotice, 0, Batch.HEADER_LENGTH);
        }
    }

    /** Waits for room. That cannot deadlock, because followers and clients never wait for it. */
    private void send(ExclusivePublication publication, DirectBuffer message, int offset, int length) {
        if (publication.offer(message, offset, length) > 0) {
            return;
        }
        long beganNs = System.nanoTime();
        while (publication.offer(message, offset, length) < 0) {
            if (System.nanoTime() - beganNs > SEND_TIMEOUT_NS) {
                throw new IllegalStateException(publication.channel() + " has taken nothing for 10 s");
            }
            if (endpoint.work() == 0) {
                Thread.yield();
            }
        }
    }

    @Override
    public String roleName() {
        return "floor-leader";
    }

    /** Both directions between the leader and a follower. */
    static final class FollowerLink implements FragmentHandler {
        private final ExclusivePublication batches;
        private final Subscription acks;
        private long acknowledged;

        FollowerLink(ExclusivePublication batches, Subscription acks) {
            this.batches = batches;
            this.acks = acks;
        }

        private int pollAcks() {
            return acks.poll(this, FRAGMENTS_PER_TURN);
        }

        @Override
        public void onFragment(DirectBuffer ack, int offset, int length, Header header) {
            acknowledged = ack.getLong(offset);
        }
    }
}
