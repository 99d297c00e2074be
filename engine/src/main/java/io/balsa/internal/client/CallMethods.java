package io.balsa.internal.client;

import static io.balsa.internal.client.CallForms.PLAIN;
import static io.balsa.internal.client.CallForms.QUERY;
import static io.balsa.internal.client.CallForms.SUBMIT;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.CommandClaim;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandId;
import io.balsa.api.CommandStream;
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

/** Implements {@link ReplicatedStateMachine} on {@link CallForms}, for nodes, clients and their views. Thread safe. */
public class CallMethods implements ReplicatedStateMachine {
    final CallForms forms;
    private final ClusterCalls cluster;

    /** The kind of this view's commands: {@link CallForms#SUBMIT} or {@link CallForms#PLAIN}. */
    final int kind;

    public CallMethods(CallForms forms) {
        this(forms, SUBMIT);
    }

    private CallMethods(CallForms forms, int kind) {
        this.forms = forms;
        this.cluster = new ClusterCalls(forms);
        this.kind = kind;
    }

    @Override
    public CompletableFuture<Outcome> submit(DirectBuffer command, int offset, int length) {
        return forms.call(kind, command, offset, length);
    }

    @Override
    public CompletableFuture<Outcome> submit(DirectBuffer command, int offset, int length, Duration timeout) {
        return forms.call(kind, command, offset, length, timeout.toNanos());
    }

    @Override
    public Outcome submitAndWait(DirectBuffer command, int offset, int length, Duration timeout) {
        return forms.callAndWait(kind, command, offset, length, timeout.toNanos());
    }

    @Override
    public boolean submit(DirectBuffer command, int offset, int length, long correlationId, OutcomeHandler handler) {
        return forms.call(kind, command, offset, length, correlationId, handler);
    }

    @Override
    public boolean submit(
            DirectBuffer command,
            int offset,
            int length,
            Duration timeout,
            long correlationId,
            OutcomeHandler handler) {
        return forms.call(kind, command, offset, length, timeout.toNanos(), correlationId, handler);
    }

    @Override
    public boolean submitAll(
            DirectBuffer commands, int offset, int length, long firstCorrelationId, OutcomeHandler handler) {
        return forms.commands(kind)
                .submitAll(commands, offset, length, forms.defaultTimeoutNs(), firstCorrelationId, handler);
    }

    @Override
    public boolean submitAll(
            DirectBuffer commands,
            int offset,
            int length,
            Duration timeout,
            long firstCorrelationId,
            OutcomeHandler handler) {
        return forms.commands(kind).submitAll(commands, offset, length, timeout.toNanos(), firstCorrelationId, handler);
    }

    @Override
    public boolean tryClaim(int length, long correlationId, OutcomeHandler handler, CommandClaim claim) {
        return forms.commands(kind).tryClaim(length, forms.defaultTimeoutNs(), correlationId, handler, claim);
    }

    @Override
    public boolean tryClaim(
            int length, Duration timeout, long correlationId, OutcomeHandler handler, CommandClaim claim) {
        return forms.commands(kind).tryClaim(length, timeout.toNanos(), correlationId, handler, claim);
    }

    @Override
    public CompletableFuture<Outcome> whatBecameOf(Outcome.Unknown outcome, Duration timeout) {
        return forms.whatBecameOf(outcome, timeout.toNanos());
    }

    @Override
    public boolean isInForce(int version) {
        return cluster.isInForce(version);
    }

    @Override
    public ReplicatedStateMachine withoutSession() {
        return kind == PLAIN ? this : new CallMethods(forms, PLAIN);
    }

    @Override
    public CommandStream newStream() {
        if (kind == PLAIN) {
            throw new UnsupportedOperationException("a stream needs a session: call newStream() on the node or client");
        }
        return new StreamMethods(forms, new CallStream());
    }

    @Override
    public CompletableFuture<Outcome> query(DirectBuffer query, int offset, int length) {
        return forms.call(QUERY, query, offset, length);
    }

    @Override
    public CompletableFuture<Outcome> query(DirectBuffer query, int offset, int length, Duration timeout) {
        return forms.call(QUERY, query, offset, length, timeout.toNanos());
    }

    @Override
    public Outcome queryAndWait(DirectBuffer query, int offset, int length, Duration timeout) {
        return forms.callAndWait(QUERY, query, offset, length, timeout.toNanos());
    }

    @Override
    public boolean query(DirectBuffer query, int offset, int length, long correlationId, OutcomeHandler handler) {
        return forms.call(QUERY, query, offset, length, correlationId, handler);
    }

    @Override
    public boolean query(
            DirectBuffer query, int offset, int length, Duration timeout, long correlationId, OutcomeHandler handler) {
        return forms.call(QUERY, query, offset, length, timeout.toNanos(), correlationId, handler);
    }

    @Override
    public CommandFeed tail(long from) {
        return forms.feeds().tail(from);
    }

    @Override
    public CommandFeed tail(String cursor) {
        return forms.feeds().tail(cursor);
    }

    @Override
    public CommandFeed tail(String cursor, long from) {
        return forms.feeds().tail(cursor, from);
    }

    @Override
    public CommandFeed tail(CommandFeed.Checkpoint from) {
        return forms.feeds().tail(from);
    }

    @Override
    public CommandFeed tail(String cursor, CommandFeed.Checkpoint from) {
        return forms.feeds().tail(cursor, from);
    }

    @Override
    public CompletableFuture<Map<String, Long>> cursors(Duration timeout) {
        return forms.feeds().cursors(timeout);
    }

    @Override
    public CompletableFuture<Void> deleteCursor(String cursor, Duration timeout) {
        return forms.feeds().delete(cursor, timeout);
    }

    @Override
    public CompletableFuture<Outcome> query(byte[] query, Freshness freshness, Duration timeout) {
        return query(new UnsafeBuffer(query), 0, query.length, freshness, timeout);
    }

    @Override
    public CompletableFuture<Outcome> query(
            DirectBuffer query, int offset, int length, Freshness freshness, Duration timeout) {
        return forms.read(freshness, query, offset, length, timeout.toNanos());
    }

    @Override
    public Outcome queryAndWait(DirectBuffer query, int offset, int length, Freshness freshness, Duration timeout) {
        return forms.readAndWait(freshness, query, offset, length, timeout.toNanos());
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
        return forms.read(freshness, query, offset, length, timeout.toNanos(), correlationId, handler);
    }

    @Override
    public CompletableFuture<Outcome> whatBecameOf(CommandId id, Duration timeout) {
        return forms.session().whatBecameOf(id, timeout.toNanos());
    }

    @Override
    public CompletableFuture<CommandId> reserveId(Duration timeout) {
        requireSession();
        return forms.session().reserveId(timeout.toNanos());
    }

    @Override
    public CompletableFuture<Outcome> submit(CommandId id, byte[] command, Duration timeout) {
        requireSession();
        return forms.commands(kind).submit(id, command, timeout.toNanos());
    }

    @Override
    public Outcome submitAndWait(CommandId id, byte[] command, Duration timeout) {
        requireSession();
        return forms.commands(kind).submitAndWait(id, command, timeout.toNanos());
    }

    @Override
    public boolean submit(CommandId id, byte[] command, Duration timeout, long correlationId, OutcomeHandler handler) {
        requireSession();
        return forms.commands(kind).submit(id, command, timeout.toNanos(), correlationId, handler);
    }

    @Override
    public CompletableFuture<ClusterOutcome> members(Duration timeout) {
        return cluster.members(timeout);
    }

    @Override
    public CompletableFuture<ClusterOutcome> changeMembers(MembershipChange change, Duration timeout) {
        return cluster.change(change, timeout);
    }

    @Override
    public CompletableFuture<ClusterOutcome> transferLeadership(int nodeId, Duration timeout) {
        return cluster.transfer(nodeId, timeout);
    }

    @Override
    public CompletableFuture<ClusterOutcome> readmit(int nodeId, Duration timeout) {
        return cluster.readmit(nodeId, timeout);
    }

    @Override
    public CompletableFuture<ClusterOutcome> resetClusterTime(boolean keepDeadlines, Duration timeout) {
        return cluster.resetTime(keepDeadlines, timeout);
    }

    @Override
    public CompletableFuture<ClusterOutcome> holdUpgrade(Duration timeout) {
        return cluster.holdUpgrade(true, timeout);
    }

    @Override
    public CompletableFuture<ClusterOutcome> releaseUpgrade(Duration timeout) {
        return cluster.holdUpgrade(false, timeout);
    }

    private void requireSession() {
        if (kind == PLAIN) {
            throw new UnsupportedOperationException("a view without a session does not reserve ids");
        }
    }
}
