package io.balsa.benchmarks.peer.balsa;

import io.balsa.RaftClient;
import io.balsa.RaftNode;
import io.balsa.api.Outcome;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import io.balsa.config.LoopConfig;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Submits through the callback form, of the leader's node itself or of a client; answers come on the loop of that. A caller that has
 * nothing to do yields and then sleeps, as a loop of Balsa's does: the processor is better used by who has.
 */
final class BalsaSession implements Session {
    private static final Duration REST = Duration.ofMillis(1);
    private static final int IDLE_YIELDS = 100;
    private static final int BALANCED_YIELDS = 20;

    private final ReplicatedStateMachine cluster;
    private final @Nullable RaftClient polled;
    private final Runnable end;
    private final boolean bringsAnswers;
    private final Outcomes outcomes;
    private final ReadOutcomes readOutcomes;
    private int idlePolls;

    private BalsaSession(
            ReplicatedStateMachine cluster,
            @Nullable RaftClient polled,
            Runnable end,
            boolean bringsAnswers,
            Replies replies) {
        this.cluster = cluster;
        this.polled = polled;
        this.end = end;
        this.bringsAnswers = bringsAnswers;
        this.outcomes = new Outcomes(replies);
        this.readOutcomes = new ReadOutcomes(replies);
    }

    /** In a node's process. The node is not this session's to close. */
    static BalsaSession embedded(RaftNode leader, LoopConfig.Profile profile, Replies replies) {
        return new BalsaSession(leader, null, () -> {}, profile != LoopConfig.Profile.LOW_LATENCY, replies);
    }

    /** Elsewhere. Where a processor is spent on low latency, the caller turns the client's loop, as Aeron's callers do. */
    static BalsaSession remote(RaftClient.Builder builder, LoopConfig.Profile profile, Replies replies) {
        if (profile == LoopConfig.Profile.LOW_LATENCY) {
            return polled(builder, replies);
        }
        RaftClient client = BalsaCluster.connected(builder.profile(profile));
        return new BalsaSession(client, null, client::close, true, replies);
    }

    /** A remote client without a thread of its own. */
    static BalsaSession polled(RaftClient.Builder builder, Replies replies) {
        RaftClient client = builder.polled().start();
        return new BalsaSession(client, client, client::close, false, replies);
    }

    /** Sends a query. Its answer shows that the client is connected to the leader. */
    CompletableFuture<Outcome> query(Duration timeout) {
        return cluster.query(new UnsafeBuffer(new byte[1]), 0, 1, timeout);
    }

    @Override
    public boolean offer(DirectBuffer command, int length) {
        return offered(cluster.submit(command, 0, length, command.getLong(0, ByteOrder.LITTLE_ENDIAN), outcomes));
    }

    @Override
    public boolean offerRead(DirectBuffer query, int length) {
        return offered(cluster.query(query, 0, length, query.getLong(0, ByteOrder.LITTLE_ENDIAN), readOutcomes));
    }

    private boolean offered(boolean isTaken) {
        if (isTaken) {
            idlePolls = 0;
        }
        return isTaken;
    }

    @Override
    public void poll() {
        if (polled != null && polled.poll() > 0) {
            idlePolls = 0;
        }
    }

    @Override
    public boolean bringsAnswers() {
        return bringsAnswers || polled == null && idlePolls > IDLE_YIELDS;
    }

    @Override
    public boolean staysAwake() {
        return idlePolls < BALANCED_YIELDS;
    }

    @Override
    public void rest() {
        idlePolls++;
        if (polled != null && idlePolls > IDLE_YIELDS) {
            polled.poll(REST);
        } else {
            Thread.yield();
        }
    }

    @Override
    public void close() {
        end.run();
    }
}
