package io.balsa.simulator.check;

import io.balsa.api.CommandStream;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.simulator.Operation;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * 46: between two resumes, the applied commands of a stream are a prefix of those submitted, which ends at a rejection. A query sees the commands before it and none after
 * it, outcomes arrive in order, and only a stream's own failure breaks it.
 */
final class StreamPrefix extends HistoryChecker {
    private static final Outcome BROKEN = new Outcome.NotAppended(Reason.STREAM_BROKEN);

    private final AppliedCommands applied = new AppliedCommands(history, this::onApplied);
    private final Map<Operation.Source, Segment> segments = new LinkedHashMap<>();
    private final Map<Object, Long> lastEnded = new LinkedHashMap<>();

    // By the id of an operation.
    private final Map<Long, Operation> previousCommands = new LinkedHashMap<>();
    private final Map<Long, Long> indexes = new LinkedHashMap<>();

    private static final class Segment {
        @Nullable
        Operation lastCommand;

        boolean mayBeBroken;

        /** The highest index that a query has seen. */
        long seenIndex;
    }

    StreamPrefix(ClusterView cluster, HistoryRecord history) {
        super(cluster, history);
    }

    private @Nullable Segment segmentOf(Operation operation) {
        Operation.Source source = operation.source();
        return source == null || !source.isStream() ? null : segments.computeIfAbsent(source, key -> new Segment());
    }

    @Override
    void onInvoked(Operation operation) {
        Segment segment = segmentOf(operation);
        if (segment != null && segment.lastCommand != null) {
            previousCommands.put(operation.id(), segment.lastCommand);
        }
        if (segment != null && operation.kind() == Operation.Kind.COMMAND) {
            segment.lastCommand = operation;
        }
    }

    @Override
    void onCommand(NodeView node, AppliedCommand command) {
        if (!segments.isEmpty()) {
            applied.onCommand(command);
        }
    }

    @Override
    void onEnded(Operation operation) {
        Operation.Source source = operation.source();
        Segment segment = segmentOf(operation);
        boolean mayBeBroken = segment != null && segment.mayBeBroken;
        require(
                mayBeBroken || !BROKEN.equals(operation.outcome()),
                operation,
                "was refused although no earlier command of its stream failed");
        if (source == null || segment == null) {
            return;
        }
        segment.mayBeBroken |=
                operation.kind() == Operation.Kind.COMMAND && (!operation.isApplied() || isRejected(operation));
        if (!operation.isLost()) {
            Long last = lastEnded.put(source.calls(), operation.id());
            require(
                    last == null || last < operation.id(),
                    operation,
                    "got its outcome after a later call of its stream");
            applied.onEnded(operation);
        }
    }

    private void onApplied(Operation operation, long index) {
        Operation previous = previousCommands.get(operation.id());
        if (previous != null) {
            count.judgeUnless(previous.isLost());
        }
        require(
                previous == null || previous.isLost() || indexes.getOrDefault(previous.id(), Long.MAX_VALUE) <= index,
                operation,
                "took effect without the command before it in its stream");
        require(previous == null || !isRejected(previous), operation, "took effect after a rejected command");
        indexes.put(operation.id(), index);
        Segment segment = segmentOf(operation);
        if (segment != null && operation.kind() == Operation.Kind.QUERY) {
            segment.seenIndex = Math.max(segment.seenIndex, index);
        } else if (segment != null) {
            require(index > segment.seenIndex, operation, "was seen by an earlier query of its stream");
        }
    }

    /** The state machine of plans rejects this command whenever it gets it. */
    private static boolean isRejected(Operation command) {
        return command.payload().length == 1 && command.payload()[0] == CommandStream.REJECTED;
    }

    private void require(boolean holds, Operation operation, String what) {
        if (!holds) {
            throw cluster.violation(name(), operation + " " + what);
        }
    }

    /** A stream goes on after a lost result, of which {@link LossesReported} demands a notice. */
    @Override
    void onEndedElsewhere(Operation operation) {
        if (segmentOf(operation) instanceof Segment segment) {
            segment.mayBeBroken = true;
            indexes.put(operation.id(), 0L);
        }
    }
}
