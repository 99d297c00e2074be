package io.balsa.simulator.check;

import io.balsa.api.Membership;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * 51: after {@code recover}, a group continues from exactly the most up-to-date log of its survivors, as one cluster. No member of it obeys a
 * configuration of the history that was given up.
 *
 * @hidden Internal, not part of the API.
 */
public final class SurvivorTruth extends HistoryChecker {
    private static final String NAME = "SurvivorTruth";

    /** Of the recovered history. */
    private final List<Membership> configurations = new ArrayList<>();

    private long judgedIndex = history.isRecovered() ? history.sharedIndex : Long.MAX_VALUE;

    SurvivorTruth(ClusterView cluster, HistoryRecord history) {
        super(cluster, history);
    }

    /**
     * Judges the answer of {@code recover} to these stopped nodes.
     *
     * @param refusal null if it has accepted them
     */
    public static void judgeAnswer(List<OperatorRecord> groups, List<Integer> survivors, @Nullable String refusal) {
        Simulation simulation = groups.getFirst().simulation();
        boolean conflicts = groups.stream().anyMatch(group -> group.conflicts(survivors));
        boolean mayBeRefused = conflicts || !groups.stream().allMatch(group -> group.knowEachOther(survivors));
        simulation.judgements.of(NAME).judgeUnless(mayBeRefused && !conflicts);
        if (refusal == null ? conflicts : !mayBeRefused) {
            String what = refusal == null
                    ? "the best log of " + survivors + " lacks entries of a survivor's snapshot"
                    : "the survivors " + survivors + " are refused: " + refusal;
            throw new Violation(NAME, what, simulation.where());
        }
    }

    @Override
    void onAppend(NodeView node, EntryFrame entry) {
        if (history.isRecovered() && SentFrame.isConfiguration(entry) && entry.index() > history.chosen.last()) {
            configurations.add(MembershipCodec.decode(entry.buffer(), entry.offset()));
        }
    }

    @Override
    void onTurn(NodeView node) {
        Terms chosen = history.chosen;
        while (judgedIndex <= chosen.last() && judgedIndex < history.committed.last()) {
            long index = ++judgedIndex;
            long term = history.committed.termAt(index);
            count.judge();
            boolean isKept = index <= chosen.last()
                    ? term == chosen.termAt(index)
                    : HistoryRecord.beginsHistory(term, chosen.end().term());
            require(isKept, node, "commits index %d of term %d, which the best log lacks", index, term);
        }
    }

    /** Also at a start, because a member that has stopped as removed refuses to run again. */
    @Override
    void onEnd(NodeView view) {
        if (history.isRecovered() && view.node() instanceof Node node && node.isRemoved()) {
            count.judge();
            boolean wasRemoved = configurations.stream().anyMatch(members -> members.find(node.id()) == null);
            require(wasRemoved, view, "has obeyed the history that was given up: " + node.failure());
        }
    }
}
