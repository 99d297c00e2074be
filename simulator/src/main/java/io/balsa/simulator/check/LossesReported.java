package io.balsa.simulator.check;

import io.balsa.simulator.LossNotice;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Provisioning;
import java.util.ArrayList;
import java.util.List;

/**
 * 65: a remote client that has a result which a recovery has lost is told so before the surviving history applies its next command. No client is
 * told of the loss of a result that has survived.
 */
final class LossesReported extends Checker {
    /** The results of the surviving history. */
    private final List<Operation> results = new ArrayList<>();

    private final List<Loss> untold = new ArrayList<>();
    private long leastSharedIndex = Long.MAX_VALUE;

    private record Loss(Operation operation, long index, long term) {}

    LossesReported(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onRecovery(long sharedIndex) {
        leastSharedIndex = Math.min(leastSharedIndex, sharedIndex);
        for (Operation result : results) {
            long index = SurvivingHistory.indexOf(result);
            if (index > sharedIndex) {
                untold.add(new Loss(result, index, cluster.committed().termAt(index)));
            }
        }
        results.removeIf(result -> SurvivingHistory.indexOf(result) > sharedIndex);
    }

    @Override
    void onEndedElsewhere(Operation operation, boolean isLost) {
        if (isLost) {
            untold.add(
                    new Loss(operation, SurvivingHistory.indexOf(operation), cluster.surviving.lostTermOf(operation)));
        }
    }

    @Override
    void onEnded(Operation operation) {
        if (operation.nodeId() != 0 || !operation.isApplied()) {
            return;
        }
        results.add(operation);
        List<LossNotice> notices = Provisioning.lossesToldTo(operation);
        for (int i = 0; i < notices.size(); i++) {
            requireTrue(notices.get(i));
        }
        if (operation.kind() == Operation.Kind.COMMAND
                && SurvivingHistory.indexOf(operation)
                        > cluster.surviving.chosen().last()) {
            untold.removeIf(loss -> isJudgedBy(operation, loss, notices));
        }
    }

    /**
     * A leader that has compacted the entry cannot tell, and says so. A read comes with the term of its node and not of its entry, so its client may get a
     * notice that gives up no index.
     */
    private void requireTrue(LossNotice notice) {
        boolean isTrue = cluster.surviving.isRecovered()
                && (notice.lastIndex() == 0 || notice.lastIndex() >= Math.min(notice.seenIndex(), leastSharedIndex));
        if (!isTrue) {
            String truth = cluster.surviving.isRecovered()
                    ? "the log is kept up to " + leastSharedIndex
                    : "there was no recovery";
            throw cluster.violation(name(), "a client is told " + notice + ", although " + truth);
        }
    }

    private boolean isJudgedBy(Operation later, Loss loss, List<LossNotice> notices) {
        if (!Provisioning.areOfOneProcess(later, loss.operation)) {
            return false;
        }
        count.judge();
        cluster.judgements.reach("a client loses a result");
        if (notices.stream().noneMatch(notice -> loss.index > notice.lastIndex() || loss.term > notice.lastTerm())) {
            throw cluster.violation(
                    name(), later + " is applied, and its client was not told of the loss of " + loss.operation);
        }
        return true;
    }
}
