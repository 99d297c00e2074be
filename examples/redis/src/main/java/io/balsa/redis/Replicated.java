package io.balsa.redis;

import io.balsa.api.NodeStatus;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Refusal;
import io.balsa.internal.security.Credentials;
import io.balsa.redis.store.Draft;
import io.balsa.redis.store.Subscribers;
import io.balsa.redis.store.Users;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What the server needs of a Raft node: commands into the log, linearizable queries, and its status. Any thread may call;
 * commands that one thread submits are appended in the order it submitted them.
 */
public interface Replicated {
    /**
     * Submits one command.
     *
     * @param request       buffer that holds it; copied
     * @param offset        of its first byte
     * @param length        in bytes
     * @param correlationId passed back to the handler
     * @param handler       learns the outcome, on the node's loop or, when refused at once, on the calling thread
     * @return false when the node's queue is full; then nothing was submitted and the handler is not called
     */
    boolean submit(DirectBuffer request, int offset, int length, long correlationId, OutcomeHandler handler);

    /** Submits one linearizable query; everything as for {@link #submit}. */
    boolean query(DirectBuffer request, int offset, int length, long correlationId, OutcomeHandler handler);

    /**
     * How many queries the node has passed to the leader, because it is behind a full disk, overloaded, or on the other side of a dispute. If this has not changed
     * during a query, the node's own store has answered it.
     */
    default long forwardedQueries() {
        return 0;
    }

    /** For how many of those the cause was an overload. Read it after {@link #forwardedQueries}. */
    default long offloadedQueries() {
        return 0;
    }

    /** The last index that the node's store reflects. Needed only once a query was offloaded. */
    default long appliedIndex() {
        return 0;
    }

    /** A recent picture of the node. */
    NodeStatus status();

    /** The users in the node's store, as of the last command applied. */
    Users users();

    /** The node's TLS mode and keys; null if it never uses TLS. The caller does not close them. */
    default @Nullable Credentials credentials() {
        return null;
    }

    /** Why the node does not listen to a member that it hears, or null. */
    default @Nullable Refusal refused(int member) {
        return null;
    }

    /** Why the members do not listen to the node, or null. */
    default @Nullable Refusal refusedBy() {
        return null;
    }

    /** Whether the node was removed from its cluster, or is about to be. */
    default boolean isLeaving() {
        return false;
    }

    /** What INFO tells besides of where the node lives, by name. */
    default Map<String, Object> facts() {
        return Map.of();
    }

    /** Who hears what the node's store publishes. */
    default void tell(Subscribers subscribers) {}

    /** Copies keys of the node's store, as they are now. Called on the node's loop. */
    default void copy(Iterable<byte[]> keys, Draft into) {
        throw new UnsupportedOperationException("needed for scripts");
    }

    /** Has the node write its state soon. */
    default void takeSnapshot() {}

    /** Last index that the node's newest snapshot reflects; 0 for none. */
    default long snapshotIndex() {
        return 0;
    }
}
