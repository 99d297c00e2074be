package io.balsa.internal.client;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.CommandClaim;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandId;
import io.balsa.api.Freshness;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.ReplicatedStateMachine;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The calls of a node or client, with commands that belong to no session. Any thread. */
public final class PlainCalls implements ReplicatedStateMachine {
    private final ReplicatedStateMachine others;
    private final CallForms calls;

    /** @param others takes all calls but commands */
    public PlainCalls(ReplicatedStateMachine others, CallForms calls) {
        this.others = others;
        this.calls = calls;
    }

    @Override
    public CompletableFuture<Outcome> submit(DirectBuffer command, int offset, int length) {
        return calls.call(CallForms.PLAIN, command, offset, length);
    }

    @Override
    public CompletableFuture<Outcome> submit(DirectBuffer command, int offset, int length, Duration timeout) {
        return calls.call(CallForms.PLAIN, command, offset, length, timeout.toNanos());
    }

    @Override
    public Outcome submitAndWait(DirectBuffer command, int offset, int length, Duration timeout) {
        return calls.callAndWait(CallForms.PLAIN, command, offset, length, timeout.toNanos());
    }

    @Override
    public boolean submit(DirectBuffer command, int offset, int length, long correlationId, OutcomeHandler handler) {
        return calls.call(CallForms.PLAIN, command, offset, length, correlationId, handler);
    }

    @Override
    public boolean submit(
            DirectBuffer command,
            int offset,
            int length,
            Duration timeout,
            long correlationId,
            OutcomeHandler handler) {
        return calls.call(CallForms.PLAIN, command, offset, length, timeout.toNanos(), correlationId, handler);
    }

    @Override
    public boolean submitAll(
            DirectBuffer commands, int offset, int length, long firstCorrelationId, OutcomeHandler handler) {
        return calls.commands(CallForms.PLAIN)
                .submitAll(commands, offset, length, calls.defaultTimeoutNs(), firstCorrelationId, handler);
    }

    @Override
    public boolean submitAll(
            DirectBuffer commands,
            int offset,
            int length,
            Duration timeout,
            long firstCorrelationId,
            OutcomeHandler handler) {
        return calls.commands(CallForms.PLAIN)
                .submitAll(commands, offset, length, timeout.toNanos(), firstCorrelationId, handler);
    }

    @Override
    public boolean tryClaim(int length, long correlationId, OutcomeHandler handler, CommandClaim claim) {
        return calls.commands(CallForms.PLAIN)
                .tryClaim(length, calls.defaultTimeoutNs(), correlationId, handler, claim);
    }

    @Override
    public boolean tryClaim(
            int length, Duration timeout, long correlationId, OutcomeHandler handler, CommandClaim claim) {
        return calls.commands(CallForms.PLAIN).tryClaim(length, timeout.toNanos(), correlationId, handler, claim);
    }

    @Override
    public CompletableFuture<Outcome> whatBecameOf(Outcome.Unknown outcome, Duration timeout) {
        return others.whatBecameOf(outcome, timeout);
    }

    @Override
    public CompletableFuture<Outcome> query(byte[] query, Freshness freshness, Duration timeout) {
        return query(new UnsafeBuffer(query), 0, query.length, freshness, timeout);
    }

    @Override
    public CompletableFuture<Outcome> query(
            DirectBuffer query, int offset, int length, Freshness freshness, Duration timeout) {
        return calls.read(freshness, query, offset, length, timeout.toNanos());
    }

    @Override
    public Outcome queryAndWait(DirectBuffer query, int offset, int length, Freshness freshness, Duration timeout) {
        return calls.readAndWait(freshness, query, offset, length, timeout.toNanos());
    }

    @Override
    public boolean query(
            DirectBuffer query,
            int offset,
            int length,
            Freshness freshness,
            Duration timeout,
            long correlationId,
            OutcomeHandler handler) {
        return calls.read(freshness, query, offset, length, timeout.toNanos(), correlationId, handler);
    }

    @Override
    public CompletableFuture<Outcome> whatBecameOf(CommandId id, Duration timeout) {
        return calls.session().whatBecameOf(id, timeout.toNanos());
    }

    @Override
    public CommandFeed tail(long from) {
        return others.tail(from);
    }

    @Override
    public CommandFeed tail(String cursor) {
        return others.tail(cursor);
    }

    @Override
    public CommandFeed tail(String cursor, long from) {
        return others.tail(cursor, from);
    }

    @Override
    public CommandFeed tail(CommandFeed.Checkpoint from) {
        return others.tail(from);
    }

    @Override
    public CommandFeed tail(String cursor, CommandFeed.Checkpoint from) {
        return others.tail(cursor, from);
    }

    @Override
    public CompletableFuture<Map<String, Long>> cursors(Duration timeout) {
        return others.cursors(timeout);
    }

    @Override
    public CompletableFuture<Void> deleteCursor(String cursor, Duration timeout) {
        return others.deleteCursor(cursor, timeout);
    }

    @Override
    public CompletableFuture<ClusterOutcome> members(Duration timeout) {
        return others.members(timeout);
    }

    @Override
    public CompletableFuture<ClusterOutcome> changeMembers(MembershipChange change, Duration timeout) {
        return others.changeMembers(change, timeout);
    }

    @Override
    public CompletableFuture<ClusterOutcome> transferLeadership(int nodeId, Duration timeout) {
        return others.transferLeadership(nodeId, timeout);
    }

    @Override
    public CompletableFuture<Outcome> query(DirectBuffer query, int offset, int length) {
        return others.query(query, offset, length);
    }

    @Override
    public CompletableFuture<Outcome> query(DirectBuffer query, int offset, int length, Duration timeout) {
        return others.query(query, offset, length, timeout);
    }

    @Override
    public Outcome queryAndWait(DirectBuffer query, int offset, int length, Duration timeout) {
        return others.queryAndWait(query, offset, length, timeout);
    }

    @Override
    public boolean query(DirectBuffer query, int offset, int length, long correlationId, OutcomeHandler handler) {
        return others.query(query, offset, length, correlationId, handler);
    }

    @Override
    public boolean query(
            DirectBuffer query, int offset, int length, Duration timeout, long correlationId, OutcomeHandler handler) {
        return others.query(query, offset, length, timeout, correlationId, handler);
    }
}
