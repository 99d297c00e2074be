package io.balsa.simulator;

import io.balsa.api.CommandId;
import io.balsa.api.Freshness;
import io.balsa.api.Outcome;
import io.balsa.internal.client.CallForms;
import io.balsa.simulator.machine.Sources;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One call of a client, and its outcome. It is <em>open</em> while the client waits. Then it has an outcome, or it is <em>lost</em>: its
 * node died or the client stopped waiting, and no outcome will arrive. A lost call may have taken effect, or may still do so.
 */
public final class Operation {
    /** What was asked for. */
    public enum Kind {
        /** A command, through the log. */
        COMMAND,
        /** A read: linearizable, unless it has a {@link Operation#freshness}. */
        QUERY
    }

    private final long id;
    private final SimClient client;
    final Caller process;
    private final long sequence;
    private final Kind kind;
    private final byte[] payload;
    private final long timeoutNs;
    private final Freshness freshness;
    private final int nodeId;
    private final long invokedNs;
    private long endedNs = Long.MAX_VALUE;
    private @Nullable Outcome outcome;
    private boolean isAbandoned;
    private Sources sources = Sources.NONE;
    private @Nullable Source source;

    /**
     * The process or stream that took a call, and how often that stream had been resumed.
     *
     * @hidden Internal, not part of the API.
     */
    public record Source(CallForms calls, boolean isStream, int resumes) {}

    Operation(long id, SimClient client, Request request, int nodeId, long invokedNs) {
        this.id = id;
        this.client = client;
        this.process = client.caller();
        this.sequence = request.sequence();
        this.kind = request.kind();
        this.payload = request.payload();
        this.timeoutNs = request.timeoutNs();
        this.freshness = request.freshness();
        this.nodeId = nodeId;
        this.invokedNs = invokedNs;
    }

    /** What a client asks for. {@code timeoutNs}: 0 for the configured timeout. */
    record Request(Kind kind, long sequence, byte[] payload, long timeoutNs, Freshness freshness) {
        Request(Kind kind, long sequence, byte[] payload, long timeoutNs) {
            this(kind, sequence, payload, timeoutNs, Freshness.LATEST);
        }
    }

    /** Of a query; {@link Freshness#LATEST} for any other call. */
    public Freshness freshness() {
        return freshness;
    }

    long timeoutNs() {
        return timeoutNs;
    }

    /** Hands it to the engine as a call of that kind. @return false when there is no room */
    boolean placeIn(CallForms process, int usualKind) {
        int callKind = usualKind == CallForms.SUBMIT && client.avoidsSession() ? CallForms.PLAIN : usualKind;
        CommandId reserved = callKind == CallForms.SUBMIT ? client.takeReservedId(process) : null;
        Source taker = client.sourceIn(process);
        boolean isOpen = !process.isClosed();
        boolean isTaken = reserved == null ? call(taker.calls(), callKind) : submit(taker.calls(), reserved);
        source = isTaken && isOpen && callKind != CallForms.PLAIN ? taker : null;
        return isTaken;
    }

    /**
     * Null if the call was refused at once, or its caller chose to go without a session.
     *
     * @hidden Internal, not part of the API.
     */
    public @Nullable Source source() {
        return source;
    }

    private boolean submit(CallForms calls, CommandId reserved) {
        return calls.commands(CallForms.SUBMIT)
                .submit(reserved, payload, timeoutNs == 0 ? calls.defaultTimeoutNs() : timeoutNs, id, client);
    }

    private boolean call(CallForms calls, int callKind) {
        UnsafeBuffer bytes = new UnsafeBuffer(payload);
        if (!freshness.equals(Freshness.LATEST)) {
            return calls.read(freshness, bytes, 0, payload.length, calls.defaultTimeoutNs(), id, client);
        }
        return timeoutNs == 0
                ? calls.call(callKind, bytes, 0, payload.length, id, client)
                : calls.call(callKind, bytes, 0, payload.length, timeoutNs, id, client);
    }

    /** From 1, in the order of invocation over all clients. */
    public long id() {
        return id;
    }

    public SimClient client() {
        return client;
    }

    /** Number within the client; equal for a command that is tried again. */
    public long sequence() {
        return sequence;
    }

    public Kind kind() {
        return kind;
    }

    /** The command or the query; not a copy. */
    public byte[] payload() {
        return payload;
    }

    /** Node in whose process the client was; 0 for a remote one. */
    public int nodeId() {
        return nodeId;
    }

    /** Virtual time of the call. */
    public long invokedNs() {
        return invokedNs;
    }

    /** Virtual time when the client learned the outcome or gave up; {@link Long#MAX_VALUE} before. */
    public long endedNs() {
        return endedNs;
    }

    /**
     * The outcome, with 0 as its term. Null while the call is open, and permanently once it is lost; that differs from
     * {@link Outcome.Unknown}, which is a reply. {@link #requireOutcome} throws instead.
     */
    public @Nullable Outcome outcome() {
        return outcome;
    }

    /**
     * The outcome, as from {@link #outcome}.
     *
     * @throws IllegalStateException while it is open, and when it is lost; the message says which, and what to do
     */
    public Outcome requireOutcome() {
        if (outcome == null) {
            throw new IllegalStateException(
                    isOpen()
                            ? this + " has no outcome yet: let time pass, with Simulation.await or advance"
                            : this
                                    + " is lost, so it has no outcome: its node died or the client stopped"
                                    + " waiting; it may have happened, ask isUnknown() first");
        }
        return outcome;
    }

    /** Whether the client still waits. */
    public boolean isOpen() {
        return outcome == null && !isAbandoned;
    }

    /** Whether no outcome will arrive, because the node died or the client stopped waiting. */
    public boolean isLost() {
        return outcome == null && isAbandoned;
    }

    /** Whether its outcome is {@code Applied}. */
    public boolean isApplied() {
        return outcome instanceof Outcome.Applied;
    }

    /** Whether its effect is unknown: it is open, lost, or ended as {@code Unknown}. */
    public boolean isUnknown() {
        return outcome == null || outcome instanceof Outcome.Unknown;
    }

    /**
     * The result.
     *
     * @throws io.balsa.api.OutcomeException when it is known not to be applied
     * @throws IllegalStateException while it is open, and when it is lost, as by {@link #requireOutcome}
     */
    public byte[] result() {
        return requireOutcome().asBytes();
    }

    /**
     * The histories that can have given its outcome.
     *
     * @hidden Internal, not part of the API.
     */
    public Sources sources() {
        return sources;
    }

    void resolve(Outcome told, long nowNs) {
        sources = process.sourcesSince(invokedNs);
        outcome = told;
        endedNs = Math.min(endedNs, nowNs);
    }

    void abandon(long nowNs) {
        isAbandoned = true;
        endedNs = Math.min(endedNs, nowNs);
    }

    @Override
    public String toString() {
        return "operation " + id + " (" + kind + " " + sequence + " of client " + client.id() + " at node " + nodeId
                + ")";
    }
}
