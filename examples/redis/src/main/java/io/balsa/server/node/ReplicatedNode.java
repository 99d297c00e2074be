package io.balsa.server.node;

import io.balsa.RaftNode;
import io.balsa.api.NodeStatus;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.api.Refusal;
import io.balsa.internal.runtime.StatusValues;
import io.balsa.internal.security.Credentials;
import io.balsa.node.Counter;
import io.balsa.redis.Replicated;
import io.balsa.redis.store.Draft;
import io.balsa.redis.store.KeyValueStore;
import io.balsa.redis.store.Subscribers;
import io.balsa.redis.store.Users;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** A real node, which throws what the server tells its clients: that a command is too long. */
final class ReplicatedNode implements Replicated {
    private final RaftNode node;
    private final NodeNews news;
    private final Home home;
    private final KeyValueStore store;
    private final int maxCommandLength;
    private final Credentials credentials;

    ReplicatedNode(
            RaftNode node,
            NodeNews news,
            Home home,
            KeyValueStore store,
            int maxCommandLength,
            Credentials credentials) {
        this.credentials = credentials;
        this.node = node;
        this.store = store;
        this.news = news;
        this.home = home;
        this.maxCommandLength = maxCommandLength;
    }

    @Override
    public boolean submit(DirectBuffer request, int offset, int length, long correlationId, OutcomeHandler handler) {
        return isRefused(length, correlationId, handler)
                || node.submit(request, offset, length, correlationId, handler);
    }

    @Override
    public boolean query(DirectBuffer request, int offset, int length, long correlationId, OutcomeHandler handler) {
        return isRefused(length, correlationId, handler) || node.query(request, offset, length, correlationId, handler);
    }

    @Override
    public long forwardedQueries() {
        return node.counters().get(Counter.QUERIES_FORWARDED);
    }

    @Override
    public long offloadedQueries() {
        return node.counters().offloadedQueries();
    }

    @Override
    public long appliedIndex() {
        return node.counters().get(Counter.APPLIED_INDEX);
    }

    @Override
    public NodeStatus status() {
        return node.status();
    }

    @Override
    public Users users() {
        return store.users();
    }

    @Override
    public Credentials credentials() {
        return credentials;
    }

    @Override
    public @Nullable Refusal refused(int member) {
        return news.refused(member);
    }

    @Override
    public @Nullable Refusal refusedBy() {
        return news.refusedBy();
    }

    @Override
    public boolean isLeaving() {
        return news.isLeaving();
    }

    @Override
    public Map<String, Object> facts() {
        Map<String, Object> facts = new LinkedHashMap<>(home.facts());
        facts.put("clock_skew_ms", node.counters().get(Counter.CLOCK_SKEW_MS));
        facts.put("cluster_time_ahead_ms", node.counters().get(Counter.CLUSTER_TIME_AHEAD_MS));
        node.statusDetails().gauges().code().putInto(facts);
        StatusValues.addStorage(facts, node.counters());
        SecurityFacts.add(facts, credentials, node);
        return facts;
    }

    @Override
    public void tell(Subscribers subscribers) {
        store.tell(subscribers);
    }

    @Override
    public void copy(Iterable<byte[]> keys, Draft into) {
        store.copyTo(into, keys);
    }

    @Override
    public void takeSnapshot() {
        node.takeSnapshot();
    }

    @Override
    public long snapshotIndex() {
        return node.snapshotIndex();
    }

    private boolean isRefused(int length, long correlationId, OutcomeHandler handler) {
        boolean refused = length > maxCommandLength;
        if (refused) {
            handler.onNotAppended(correlationId, Reason.TOO_LARGE);
        }
        return refused;
    }
}
