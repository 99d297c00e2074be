package io.balsa.simulator.run;

import io.balsa.api.Outcome;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Registers;
import io.balsa.simulator.check.HistoryRecord;
import io.balsa.simulator.history.Anomaly;
import io.balsa.simulator.history.History;
import io.balsa.simulator.history.Oracle;
import java.util.Objects;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** The calls of all clients, as one history must explain them. Each attempt is an operation, which stays unknown unless its outcome holds in that history. */
final class JudgedCalls {
    final History operations = new History();
    final HistoryRecord history;

    private final Oracle oracle;

    /** By the id of the operation. */
    private final Long2ObjectHashMap<Attempt> open = new Long2ObjectHashMap<>();

    /** The last attempt to write each value. */
    private final Long2ObjectHashMap<Attempt> writes = new Long2ObjectHashMap<>();

    /** Up to here some node applied every command. */
    private long applied;

    private record Attempt(Call call, int number, Oracle.@Nullable Write write, Oracle.@Nullable Read read) {}

    JudgedCalls(HistoryRecord history, Consumer<Anomaly> report) {
        this.history = history;
        this.oracle = new Oracle(report);
    }

    void onAttempt(Call call, Operation operation) {
        int client = (int) call.client().id();
        int key = call.wish().key();
        int number = operations.invoke(client, "register" + key, call.inWords(), operation.invokedNs());
        if (call.wish().kind().isRead()) {
            open.put(
                    operation.id(),
                    new Attempt(call, number, null, oracle.read(client, key, Oracle.Promise.LINEARIZABLE)));
            return;
        }
        Oracle.Write write = writes.get(call.serial()) instanceof Attempt refused ? refused.write : null;
        if (write == null) {
            write = oracle.write(client, key);
        } else {
            write.again();
        }
        Attempt attempt = new Attempt(call, number, write, null);
        open.put(operation.id(), attempt);
        writes.put(call.serial(), attempt);
    }

    /**
     * @param written the value that the command writes in any case; 0 for none
     * @param writtenIfExpected also that of a compare-and-set
     */
    void onApply(long index, long written, long writtenIfExpected) {
        if (written != 0) {
            oracle.applied(written, index);
        }
        if (index > applied && writes.get(writtenIfExpected) instanceof Attempt attempt) {
            operations.place(attempt.number, placeOf(index));
        }
        applied = Math.max(applied, index);
    }

    boolean hasApplied() {
        return applied > 0;
    }

    /** Of a command among the operations. A query comes right behind the last command that its answer reflects. */
    private static long placeOf(long index) {
        return 2 * index;
    }

    void onEnded(Operation operation) {
        Attempt attempt = Objects.requireNonNull(open.remove(operation.id()));
        if (operation.outcome() instanceof Outcome.Applied result) {
            complete(attempt, result, operation.endedNs());
        } else if (operation.outcome() instanceof Outcome.NotAppended) {
            operations.refuse(attempt.number, operation.endedNs());
            if (attempt.write != null) {
                attempt.write.refused();
            }
        }
    }

    private void complete(Attempt attempt, Outcome.Applied result, long nowNs) {
        Call call = attempt.call;
        // Only plain writes have long results, and what they return does not matter.
        boolean isLeftOut = result.isResultTooLong() && call.wish().kind() == Call.Kind.WRITE;
        long value = isLeftOut ? 0 : Registers.value(result.result());
        if (attempt.read != null) {
            attempt.read.returned(value, Registers.index(result.result()));
        } else if (attempt.write != null && call.expects(value)) {
            attempt.write.acknowledged(result.index());
        } else if (attempt.write != null) {
            attempt.write.refused();
        }
        operations.place(attempt.number, placeOf(result.index()) + (call.wish().kind() == Call.Kind.READ ? 1 : 0));
        operations.complete(attempt.number, call.answer(value), nowNs);
    }
}
