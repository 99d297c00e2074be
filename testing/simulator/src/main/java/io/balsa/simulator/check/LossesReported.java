package io.balsa.simulator.check;

import io.balsa.internal.statemachine.AppliedTerms;
import io.balsa.simulator.LossNotice;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Provisioning;
import io.balsa.simulator.machine.Sources;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * 65: before a history applies a command of a remote client, that client is told of each of its results that the history lacks. No client is told of the
 * loss of a result that has survived. A drill answers no client of the original.
 */
final class LossesReported extends Checker {
    /** By process and history: the results whose loss has not been reported. */
    private final Map<Object, Map<HistoryRecord, List<Operation>>> results = new LinkedHashMap<>();

    LossesReported(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onEndedElsewhere(Operation operation) {
        onEnded(operation);
    }

    @Override
    void onEnded(Operation operation) {
        if (operation.nodeId() != 0 || !operation.isApplied()) {
            return;
        }
        Provisioning.lossesToldTo(operation).forEach(notice -> requireTrue(notice, operation.sources()));
        HistoryRecord origin = cluster.histories.originOf(operation);
        if (origin == null) {
            count.exempt();
            return;
        }
        Map<HistoryRecord, List<Operation>> known =
                results.computeIfAbsent(Provisioning.processOf(operation), _ -> new LinkedHashMap<>());
        known.forEach((other, earlier) -> {
            if (!other.equals(origin)) {
                earlier.removeIf(result -> isReportedLost(result, other, operation, origin));
            }
        });
        known.computeIfAbsent(origin, _ -> new ArrayList<>()).add(operation);
    }

    /** Judges an earlier result when its process gets one from another history. */
    private boolean isReportedLost(Operation result, HistoryRecord from, Operation later, HistoryRecord to) {
        // A stream holds outcomes back, so their order alone does not show that the client has gone back or sideways.
        if (!to.descendsFrom(from.id) && later.invokedNs() < result.endedNs()) {
            return false;
        }
        if (to.id.isDrill && result.kind() == Operation.Kind.COMMAND && later.invokedNs() >= result.endedNs()) {
            throw cluster.violation(name(), "a drill answers " + later + ", after the original has applied " + result);
        }
        long index = HistoryRecord.indexOf(result);
        if (later.kind() != Operation.Kind.COMMAND
                || HistoryRecord.indexOf(later) <= to.chosen.last()
                || to.shares(from, index)) {
            return false;
        }
        count.judge();
        cluster.judgements.reach(
                to.descendsFrom(from.id) ? "a client loses a result" : "a client moves to a rival history");
        if (Provisioning.lossesToldTo(later).stream()
                .noneMatch(notice -> index > notice.lastIndex() || from.termAt(index) > notice.lastTerm())) {
            throw cluster.violation(
                    name(),
                    later + " is applied in " + to + ", and its client was not told of the loss of " + result + " at "
                            + index + " in " + from);
        }
        return true;
    }

    /**
     * The notice names the last entry that the histories share. It may give up all results or none after a drill, or where the client has to compare
     * terms: a leader that has compacted the entry then cannot tell, and a read comes with the term of its node.
     */
    private void requireTrue(LossNotice notice, Sources sources) {
        List<HistoryRecord> heard = cluster.histories.of(sources.heard());
        boolean isVague = notice.lastIndex() == 0 || notice.lastIndex() >= notice.seenIndex();
        // A survivor may hold an entry of an earlier term at the index that the client has seen.
        long firstLost = Math.min(notice.lastIndex() + 1, notice.seenIndex());
        boolean isExact = notice.lastIndex() > 0
                && notice.lastIndex() <= notice.seenIndex()
                && heard.stream().anyMatch(one -> !one.shares(heard.getFirst(), firstLost));
        boolean isTrue = isExact || (isVague && heard.stream().anyMatch(this::allowsVagueNotice));
        if (!isTrue && !(heard.stream().anyMatch(LossesReported::hasForgottenTerms) && isUndecidable(notice, heard))) {
            throw cluster.violation(name(), "a client is told " + notice + ", although more has survived in " + heard);
        }
    }

    private static boolean hasForgottenTerms(HistoryRecord history) {
        long terms = LongStream.rangeClosed(1, history.commitIndex())
                .map(history::termAt)
                .distinct()
                .count();
        return terms > AppliedTerms.MAX_TERMS;
    }

    /** The case of docs/recovery.md: a survivor had missed an election, and the last entry that the client shares with it is compacted. */
    boolean isUndecidable(LossNotice notice, List<HistoryRecord> heard) {
        if (notice.lastIndex() != 0 || heard.size() < 2 || heard.stream().noneMatch(HistoryRecord::hasMissedElection)) {
            return false;
        }
        long shared = heard.stream()
                .filter(HistoryRecord::isRecovered)
                .mapToLong(history -> history.sharedIndex)
                .reduce(notice.seenIndex(), Math::min);
        boolean isCompacted =
                heard.stream().anyMatch(history -> history.isRecovered() && history.hasPurgedBeyond(shared));
        if (isCompacted) {
            cluster.judgements.reach("a leader cannot tell which results have survived");
        }
        return isCompacted;
    }

    private boolean allowsVagueNotice(HistoryRecord history) {
        return history.id.isDrill || history.hasUnnamedFork() || (history.isRecovered() && cluster.hasOldReleases);
    }
}
