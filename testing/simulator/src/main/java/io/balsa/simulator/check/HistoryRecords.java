package io.balsa.simulator.check;

import io.balsa.simulator.Operation;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.simulator.machine.Sources;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The records of all histories of one group, and to which of them an outcome belongs.
 *
 * @hidden Internal, not part of the API.
 */
public final class HistoryRecords {
    private final Map<SimHistory, HistoryRecord> records = new LinkedHashMap<>();
    private final List<Consumer<HistoryRecord>> forkListeners = new ArrayList<>();
    private HistoryRecord followed;

    HistoryRecords(SimHistory first) {
        followed = new HistoryRecord(first);
        records.put(first, followed);
    }

    /** Of the history that must be healthy in the end. */
    public HistoryRecord followed() {
        return followed;
    }

    public HistoryRecord of(SimHistory history) {
        return Objects.requireNonNull(records.get(history));
    }

    public List<HistoryRecord> of(List<SimHistory> histories) {
        return histories.stream().map(this::of).toList();
    }

    public boolean hasForked() {
        return records.size() > 1;
    }

    /** The replaced histories whose clients refuse the followed one, because that began in no higher term. */
    public List<SimHistory> replacedInHigherTerms() {
        return records.values().stream()
                .filter(history -> !history.id.isRival() && history.outranks(followed))
                .map(history -> history.id)
                .toList();
    }

    void onFork(Consumer<HistoryRecord> listener) {
        forkListeners.add(listener);
    }

    HistoryRecord fork(SimHistory id, HistoryRecord parent, Terms log) {
        HistoryRecord child = new HistoryRecord(id, parent, log);
        records.put(id, child);
        followed = id.isRival() ? followed : child;
        forkListeners.forEach(listener -> listener.accept(child));
        return child;
    }

    /** The history that has given a result. Null if several have replied to its process during the call, and each can have given it. */
    @Nullable
    HistoryRecord originOf(Operation applied) {
        List<HistoryRecord> repliers = of(applied.sources().replied());
        long index = HistoryRecord.indexOf(applied);
        List<HistoryRecord> able = repliers.stream()
                .filter(history -> applied.kind() == Operation.Kind.QUERY || history.hasAt(applied, index))
                .toList();
        if (able.isEmpty()) {
            // The result is false, which the checkers of any history will report.
            return repliers.isEmpty() ? followed : repliers.getLast();
        }
        return able.size() == 1 ? able.getFirst() : null;
    }

    /** Whether the outcome of a call must be true of that history. In any other, the call counts as unknown. */
    public boolean holdsIn(HistoryRecord history, Operation call) {
        if (!hasForked() || call.isUnknown()) {
            return true;
        }
        if (history.parent != null && call.endedNs() <= history.id.beganNs) {
            boolean isKept =
                    call.isApplied() ? HistoryRecord.indexOf(call) <= history.sharedIndex : !history.mayRevive(call);
            return isKept && holdsIn(history.parent, call);
        }
        return call.isApplied() ? history.equals(originOf(call)) : isRefusedIn(history, call);
    }

    /** Until a recovered cluster answers, a client cannot know that it has revived a command. That is the exception in docs/guarantees.md. */
    private static boolean isRefusedIn(HistoryRecord history, Operation call) {
        Sources sources = call.sources();
        if (history.id.wasApartAt(call.endedNs())) {
            return history.id.equals(sources.soleReplier()) && !history.mayRevive(call);
        }
        return sources.replied().stream().allMatch(history::descendsFrom)
                && (sources.replied().contains(history.id) || !history.mayRevive(call));
    }
}
