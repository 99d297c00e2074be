package io.balsa.simulator;

import io.balsa.api.CommandId;
import io.balsa.api.CommandStream;
import io.balsa.api.Freshness;
import io.balsa.api.Member;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.api.ResultNotice;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.CallStream;
import io.balsa.internal.client.PendingCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated client, which submits commands and queries and records each one. It runs in a node's process, or remotely, connected to the
 * leader over the network. When its process dies, its open calls are lost and stay unknown.
 */
public final class SimClient implements OutcomeHandler {
    /** A handler is not told the term. */
    private static final long TERM_UNTOLD = 0;

    private final Simulation simulation;
    private final long id;
    private final List<Operation> operations = new ArrayList<>();
    private final List<Operation> open = new ArrayList<>();
    private final ReservedIds reservedIds = new ReservedIds();
    private Caller caller;
    private long lastSequence;
    private boolean usesStream;
    private boolean hasRejections;
    private boolean usesReservedId;
    private boolean avoidsFullTable;
    private boolean wasTableFull;
    private boolean usesSession = true;
    private @Nullable Stream stream;
    private int resumes;
    private int operationsOfEarlierProcesses;

    private record Stream(CallForms process, CallStream state, CallForms calls) {}

    SimClient(Simulation simulation, long id, Caller caller) {
        this.simulation = simulation;
        this.id = id;
        this.caller = caller;
    }

    /** From 1. */
    public long id() {
        return id;
    }

    /** Node in whose process it is; 0 for a remote one. */
    public int nodeId() {
        return caller.nodeId();
    }

    /** Whether it is in a process of its own. */
    public boolean isRemote() {
        return caller.nodeId() == 0;
    }

    /**
     * Gives a remote client the address of one of these members, unless it knows one.
     *
     * @hidden Internal, not part of the API.
     */
    public void updateAddresses(List<Member> members) {
        if (caller instanceof RemoteProcess process) {
            process.updateAddresses(members);
        }
    }

    /**
     * The node that a remote client is linked or connecting to; 0 for none.
     *
     * @hidden Internal, not part of the API.
     */
    public int dialedNode() {
        return caller instanceof RemoteProcess process ? process.dialedNode() : 0;
    }

    /**
     * When the newest applied command of its present process was submitted; 0 for none.
     *
     * @hidden Internal, not part of the API.
     */
    public long lastServedNs() {
        return operations.stream()
                .skip(operationsOfEarlierProcesses)
                .filter(call -> call.kind() == Operation.Kind.COMMAND && call.isApplied())
                .mapToLong(Operation::invokedNs)
                .max()
                .orElse(0);
    }

    Caller caller() {
        return caller;
    }

    @Nullable
    Hearer hearer() {
        return caller.hearer();
    }

    void moveTo(RemoteProcess process) {
        caller = process;
        operationsOfEarlierProcesses = operations.size();
    }

    /** Submits in a node's process from now on; what is open stays where it is. */
    public SimClient moveTo(Node node) {
        caller = node.caller();
        return this;
    }

    /** Submits a command with the next sequence number. A node refuses it at once if it is down or full, or if the command is too long. */
    public Operation propose(byte[] command) {
        return propose(lastSequence + 1, command);
    }

    /** As {@link #propose(byte[])}, with a timeout in place of the configured one. */
    public Operation propose(byte[] command, Duration timeout) {
        if (!timeout.isPositive()) {
            throw new IllegalArgumentException("a timeout must be positive, not " + timeout);
        }
        return call(new Operation.Request(Operation.Kind.COMMAND, ++lastSequence, command, timeout.toNanos()));
    }

    /**
     * Submits a command with the given sequence number, which appears only in traces and in {@link Operation#sequence}: a session numbers
     * its commands itself.
     */
    public Operation propose(long sequence, byte[] command) {
        lastSequence = Math.max(lastSequence, sequence);
        return call(new Operation.Request(Operation.Kind.COMMAND, sequence, command, 0));
    }

    /**
     * Submits once more, perhaps to another node, under the same sequence number; what became of the first try stays open. To the
     * engine it is another command: both may be applied.
     */
    public Operation retry(Operation earlier) {
        return call(new Operation.Request(
                earlier.kind(), earlier.sequence(), earlier.payload(), earlier.timeoutNs(), earlier.freshness()));
    }

    /** Asks for a linearizable read. */
    public Operation query(byte[] query) {
        return call(new Operation.Request(Operation.Kind.QUERY, ++lastSequence, query, 0));
    }

    /** Asks for a read that may be stale. With a bound on the age, the checkers assume that no clock runs slow. */
    public Operation query(byte[] query, Freshness freshness) {
        return call(new Operation.Request(Operation.Kind.QUERY, ++lastSequence, query, 0, freshness));
    }

    /**
     * Whether its calls go through a stream from now on. It opens a new one in each process.
     *
     * @hidden Internal, not part of the API.
     */
    public void useStream(boolean uses) {
        usesStream = uses;
    }

    /** @hidden Internal, not part of the API. */
    public void resumeStream() {
        if (stream != null && stream.state().isBroken()) {
            stream.state().resume();
            resumes++;
        }
    }

    /**
     * From now on its streams break at a rejection, as typed ones do. If asked, and it uses a stream, it submits a command that is rejected.
     *
     * @hidden Internal, not part of the API.
     */
    public void useRejections(boolean submitsOne) {
        hasRejections = true;
        if (submitsOne && usesStream) {
            propose(new byte[] {CommandStream.REJECTED});
        }
    }

    /** @hidden Internal, not part of the API. */
    public void reserveId(Duration timeout) {
        PendingCalls calls = caller.wakeForCalls();
        if (calls != null) {
            reservedIds.reserve(calls.forms(), timeout.toNanos());
        }
    }

    /**
     * Its next command has a reserved id, if there is one.
     *
     * @hidden Internal, not part of the API.
     */
    public void useReservedId() {
        usesReservedId = true;
    }

    @Nullable
    CommandId takeReservedId(CallForms process) {
        CommandId reserved = usesReservedId ? reservedIds.take(process) : null;
        usesReservedId = false;
        return reserved;
    }

    /**
     * Once it is refused for a full session table, it submits without a session.
     *
     * @hidden Internal, not part of the API.
     */
    public void avoidFullSessionTable() {
        avoidsFullTable = true;
    }

    /**
     * Whether its next commands use the session of its process, if the simulation has sessions.
     *
     * @hidden Internal, not part of the API.
     */
    public void useSession(boolean uses) {
        usesSession = uses;
    }

    boolean avoidsSession() {
        return wasTableFull || !usesSession;
    }

    Operation.Source sourceIn(CallForms process) {
        if (!usesStream) {
            return new Operation.Source(process, false, 0);
        }
        if (stream == null || stream.process() != process) {
            CallStream state = new CallStream();
            stream = new Stream(process, state, process.in(state));
        }
        if (hasRejections) {
            stream.state().breakOnRejection();
        }
        return new Operation.Source(stream.calls(), true, resumes);
    }

    /** Stops waiting. What was asked for may happen all the same. */
    public void cancel(Operation operation) {
        if (operation.isOpen()) {
            operation.abandon(simulation.nowNs());
            open.remove(operation);
            simulation.onEnded(operation);
        }
    }

    /** Every operation so far, in the order of invocation. */
    public List<Operation> operations() {
        return List.copyOf(operations);
    }

    /**
     * What the state machine sent to this client's process by {@link io.balsa.api.Effects#send}, oldest first. Clients in one node share a
     * session, and so their messages. As in production, a process that is down or cut off misses some. Empty with
     * {@link SimulationOptions#bare} options, and while the simulator checks message delivery itself.
     */
    public List<byte[]> messages() {
        return caller.inbox().messages();
    }

    void hearMessages() {
        caller.hearMessages();
    }

    /** Operations without an outcome for which it still waits. */
    public List<Operation> open() {
        return List.copyOf(open);
    }

    private Operation call(Operation.Request request) {
        Operation operation =
                new Operation(simulation.nextOperationId(), this, request, caller.nodeId(), simulation.nowNs());
        operations.add(operation);
        open.add(operation);
        simulation.onInvoked(operation);
        Reason refusal = refusal(operation);
        if (refusal != null) {
            onNotAppended(operation.id(), refusal);
        }
        return operation;
    }

    private @Nullable Reason refusal(Operation operation) {
        try {
            return caller.call(operation) ? null : caller.isUp() ? Reason.BUSY : Reason.CLOSED;
        } catch (IllegalArgumentException tooLong) {
            // This form of a call throws where the others answer; to a client they are the same.
            return Reason.TOO_LARGE;
        }
    }

    /** A node died, and with it whoever was to be told. */
    void onDeath(Node dead) {
        for (int i = open.size() - 1; i >= 0; i--) {
            if (open.get(i).nodeId() == dead.id()) {
                Operation operation = open.remove(i);
                operation.abandon(simulation.nowNs());
                simulation.onEnded(operation);
            }
        }
    }

    @Override
    public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
        Operation operation = take(correlationId);
        if (operation != null) {
            byte[] copy = new byte[length];
            result.getBytes(offset, copy);
            end(operation, new Outcome.Applied(index, TERM_UNTOLD, copy));
        }
    }

    @Override
    public void onResultTooLong(long correlationId, long index, long length) {
        Operation operation = take(correlationId);
        if (operation != null) {
            end(operation, new Outcome.Applied(index, TERM_UNTOLD, ResultNotice.of(index, length)));
        }
    }

    @Override
    public void onNotAppended(long correlationId, Reason reason) {
        wasTableFull |= avoidsFullTable && reason == Reason.NO_FREE_SESSION;
        Operation operation = take(correlationId);
        if (operation != null) {
            end(operation, new Outcome.NotAppended(reason));
        }
    }

    @Override
    public void onUnknown(long correlationId, Reason reason) {
        Operation operation = take(correlationId);
        if (operation != null) {
            end(operation, new Outcome.Unknown(reason));
        }
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public void onUnknown(long correlationId, Reason reason, CommandId command) {
        simulation.restarts.onUnknown(command);
        Operation operation = take(correlationId);
        if (operation != null) {
            end(operation, command.unknown(reason));
        }
    }

    /** The open operation of that id; null when it was cancelled. */
    private @Nullable Operation take(long operationId) {
        // Sorted by id, and under overload thousands are open.
        int low = 0;
        int high = open.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long found = open.get(middle).id();
            if (found == operationId) {
                return open.remove(middle);
            } else if (found < operationId) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return null;
    }

    private void end(Operation operation, Outcome outcome) {
        operation.resolve(outcome, simulation.nowNs());
        simulation.onEnded(operation);
    }
}
