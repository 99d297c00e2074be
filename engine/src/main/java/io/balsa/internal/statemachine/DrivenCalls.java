package io.balsa.internal.statemachine;

import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.ResultNotice;
import io.balsa.api.StateMachineCalls;
import io.balsa.codec.SessionEntryDecoder;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallKinds;
import io.balsa.internal.client.CallMethods;
import io.balsa.internal.client.Completions;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.Request;
import io.balsa.internal.client.SessionCalls;
import io.balsa.internal.eventloop.Wakeup;
import io.balsa.internal.wire.ResultBlock;
import io.balsa.internal.wire.SettledCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one session of a {@link DrivenReplica}. They pass the queue and the streams of a real client. In place of waking an event loop, each
 * caller takes a turn itself, under the replica's lock.
 */
final class DrivenCalls implements Wakeup, CallEvents, SessionCalls.OpenSession {
    private static final int CHECK = 1;
    private static final Outcome UNUSED = new Outcome.NotAppended(Reason.BUSY);
    private static final Outcome NEVER = new Outcome.NotAppended(Reason.SUPERSEDED);

    private final DrivenReplica replica;
    private final DrivenReplica.Client client;
    private final Map<CommandId, Outcome> reserved;
    private final PendingCalls pending;

    /** The time of every turn, so that no call expires while a debugger holds it. */
    private final long turnNs = System.nanoTime();

    private boolean isTurning;
    private @Nullable Throwable failure;

    DrivenCalls(DrivenReplica replica, DrivenReplica.Client client) {
        this.replica = replica;
        this.client = client;
        reserved = replica.reserved;
        pending = new PendingCalls(replica.limits, System::nanoTime, CHECK, this);
        pending.connect(this, new Completions.Consumer() {});
        pending.knowVersionFrom(this::versionInForce);
    }

    private int versionInForce() {
        synchronized (replica) {
            return replica.versionInForce();
        }
    }

    StateMachineCalls methods() {
        return new CallMethods(pending.forms());
    }

    @Override
    public void wake() {
        Throwable thrown;
        synchronized (replica) {
            if (isTurning) {
                return; // a handler calls, and the turn that runs it takes that call next
            }
            thrown = turn();
        }
        pending.completions().drain();
        if (thrown instanceof Error error) {
            throw error;
        }
        if (thrown != null) {
            throw thrown instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(thrown);
        }
    }

    /** @return the first exception of the state machine or of a handler */
    private @Nullable Throwable turn() {
        isTurning = true;
        failure = null;
        try {
            for (int taken = 1; taken > 0; ) {
                taken = pending.take(turnNs, this::serve);
                pending.forms().session().answer(this);
            }
            return failure;
        } finally {
            isTurning = false;
            pending.interrupts().giveBack();
        }
    }

    @Override
    public void checkMayWait() {
        if (Thread.holdsLock(replica)) {
            throw new IllegalStateException("a handler must not wait for a call: on a node it runs on the event loop");
        }
    }

    private void serve(Request request) {
        if (request.count() > 1) {
            List<Request> parts = new ArrayList<>();
            pending.split(request, parts::add);
            parts.forEach(this::serve);
            return;
        }
        Outcome outcome;
        try {
            outcome = outcomeOf(request);
        } catch (RuntimeException | Error e) {
            onHandlerFailed(e);
            outcome = new Outcome.Unknown(Reason.FAILED);
        }
        switch (outcome) {
            case Outcome.Applied applied -> {
                byte[] result = bytesOf(applied);
                ResultBlock block = new ResultBlock().single(new UnsafeBuffer(result), 0, result.length);
                pending.applied(request, block.at(applied.index(), applied.term(), false));
            }
            case Outcome.NotAppended(Reason reason) -> pending.notAppended(request, reason);
            case Outcome.Unknown(Reason reason) -> pending.unknown(request, reason);
        }
    }

    private Outcome outcomeOf(Request request) {
        return switch (request.kind()) {
            case CallKinds.SUBMIT -> replica.submit(client, payloadOf(request));
            case CallKinds.PLAIN -> replica.submitWithoutSession(client.caller, payloadOf(request));
            case CallKinds.QUERY, CallKinds.READ -> read(request);
            case CallKinds.RESERVED -> submitReserved(request);
            case CallKinds.LOOKUP -> lookUp(request);
            default ->
                throw new UnsupportedOperationException(
                        "a TestDriver has no cluster to manage, and no feed: use its events(), or a Simulation");
        };
    }

    private Outcome read(Request request) {
        try {
            Outcome.Applied answer = (Outcome.Applied) replica.query(client.caller, payloadOf(request));
            return answer.index() < request.leastIndex() ? new Outcome.NotAppended(Reason.FAILED) : answer;
        } catch (ResultBuffer.ResultTooLongException e) {
            return new Outcome.NotAppended(Reason.TOO_LARGE);
        }
    }

    private static byte[] bytesOf(Outcome.Applied applied) {
        return applied.isResultTooLong() ? ResultNotice.of(applied.index(), applied.resultLength()) : applied.result();
    }

    private static byte[] payloadOf(Request request) {
        byte[] payload = new byte[request.length()];
        request.buffer().getBytes(request.offset(), payload);
        return payload;
    }

    @Override
    public SessionCalls.Name name() {
        return new SessionCalls.Name(client.id, CHECK);
    }

    @Override
    public CommandId reserve(long timeoutNs) {
        CommandId id = new CommandId(client.id, reserved.size() + 1L, CHECK);
        reserved.put(id, UNUSED);
        return id;
    }

    private Outcome submitReserved(Request request) {
        CommandId id = new CommandId(client.id, request.argument(1), CHECK);
        if (Request.sessionArgument(id) != request.argument(0) || !reserved.replace(id, UNUSED, NEVER)) {
            return new Outcome.Unknown(Reason.FAILED);
        }
        request.onReservationUsed(id);
        Outcome outcome = replica.submit(client, payloadOf(request));
        reserved.put(id, outcome);
        return outcome;
    }

    /** As in a cluster, the question excludes a command that has not arrived. */
    private Outcome lookUp(Request request) {
        SessionEntryDecoder question = new SessionEntryDecoder()
                .wrap(
                        request.buffer(),
                        request.offset(),
                        SessionEntryDecoder.BLOCK_LENGTH,
                        SessionEntryDecoder.SCHEMA_VERSION);
        CommandId id = new CommandId(question.session(), question.command(), CHECK);
        reserved.replace(id, UNUSED, NEVER);
        ResultBuffer answer = new ResultBuffer(SettledCommand.RESULT_AT + replica.limits.maxResultLength()).reset();
        switch (reserved.get(id)) {
            case null -> SettledCommand.forgotten(answer);
            case Outcome.Applied applied -> {
                SettledCommand.applied(answer, applied.index(), applied.term());
                answer.putBytes(bytesOf(applied));
            }
            default -> SettledCommand.never(answer);
        }
        byte[] bytes = new byte[answer.length()];
        answer.bytes().getBytes(0, bytes);
        return new Outcome.Applied(0, 0, bytes);
    }

    @Override
    public void onRefused(Reason reason) {}

    @Override
    public void onHandlerFailed(Throwable thrown) {
        failure = failure == null ? thrown : failure;
    }
}
