package io.balsa.typed;

import io.balsa.api.CommandId;
import io.balsa.api.Freshness;
import io.balsa.api.ReplicatedStateMachine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The calls of a {@link ReplicatedStateMachine} with the types of a {@link Protocol}; see there for their guarantees. Thread safe. It owns
 * nothing: close the node or client that it calls.
 *
 * <p>A result that cannot be decoded, such as a type that only a later release knows, fails the call or its future with
 * {@link IllegalArgumentException}. The command was applied in that case.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> replies
 */
public final class TypedClient<C, Q, R> {
    private final Protocol<C, Q, R> protocol;
    private final ReplicatedStateMachine cluster;

    TypedClient(Protocol<C, Q, R> protocol, ReplicatedStateMachine cluster) {
        this.protocol = protocol;
        this.cluster = cluster;
    }

    /** Replicates a command and applies it. */
    public CompletableFuture<TypedOutcome<R>> submit(C command) {
        return cluster.submit(protocol.encodeCommand(command)).thenApply(protocol::decode);
    }

    /** As {@link #submit(Object)}, with a timeout. */
    public CompletableFuture<TypedOutcome<R>> submit(C command, Duration timeout) {
        return cluster.submit(protocol.encodeCommand(command), timeout).thenApply(protocol::decode);
    }

    /** As {@link #submit(Object)}, but blocks until the outcome is known. */
    public TypedOutcome<R> submitAndWait(C command, Duration timeout) {
        return protocol.decode(cluster.submitAndWait(protocol.encodeCommand(command), timeout));
    }

    /** As {@link #submit(Object, Duration)}, under an id from {@link ReplicatedStateMachine#reserveId}. */
    public CompletableFuture<TypedOutcome<R>> submit(CommandId id, C command, Duration timeout) {
        return cluster.submit(id, protocol.encodeCommand(command), timeout).thenApply(protocol::decode);
    }

    /** Finds the outcome of a command by its id, on any node or client. */
    public CompletableFuture<TypedOutcome<R>> whatBecameOf(CommandId id, Duration timeout) {
        return cluster.whatBecameOf(id, timeout).thenApply(protocol::decode);
    }

    /** Resolves an unknown outcome. */
    public CompletableFuture<TypedOutcome<R>> whatBecameOf(TypedOutcome.Unknown<R> unknown, Duration timeout) {
        return cluster.whatBecameOf(unknown.outcome(), timeout).thenApply(protocol::decode);
    }

    /** A linearizable read. */
    public CompletableFuture<TypedOutcome<R>> query(Q query) {
        return cluster.query(protocol.encodeQuery(query)).thenApply(protocol::decode);
    }

    /** As {@link #query(Object)}, with a timeout. */
    public CompletableFuture<TypedOutcome<R>> query(Q query, Duration timeout) {
        return cluster.query(protocol.encodeQuery(query), timeout).thenApply(protocol::decode);
    }

    /** A read that may be stale, within the given bounds. */
    public CompletableFuture<TypedOutcome<R>> query(Q query, Freshness freshness, Duration timeout) {
        return cluster.query(protocol.encodeQuery(query), freshness, timeout).thenApply(protocol::decode);
    }

    /** As {@link #query(Object)}, but blocks until the answer arrives. */
    public TypedOutcome<R> queryAndWait(Q query, Duration timeout) {
        return protocol.decode(cluster.queryAndWait(protocol.encodeQuery(query), timeout));
    }

    /** As {@link #query(Object, Freshness, Duration)}, but blocks until the answer arrives. */
    public TypedOutcome<R> queryAndWait(Q query, Freshness freshness, Duration timeout) {
        return protocol.decode(cluster.queryAndWait(protocol.encodeQuery(query), freshness, timeout));
    }
}
