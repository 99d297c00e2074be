package io.balsa.simulator.check;

import io.balsa.internal.request.MessageBudget;
import io.balsa.simulator.ComputedMessages;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.HeardMessage;
import io.balsa.simulator.Hearer;
import io.balsa.simulator.Node;
import java.util.Collection;
import java.util.Objects;

/**
 * 27: a listener misses a message only if the node that it asked has not computed it since its start, or has had a reason to drop it. The
 * messages of a node or host fit its budget. {@link MessagesInOrder} checks that the listener is told.
 */
final class MessagesKept extends Checker {
    // A message takes less than SPREAD * (HEADER_BYTES + its length) of the budget, beside the unused part of a
    // session's first and last block.
    private static final int SPREAD = 4;
    private static final int HEADER_BYTES = 28;
    private static final int SMALL_BLOCK_BYTES = 448;

    MessagesKept(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onMessage(Hearer hearer, long session, long number) {
        HeardMessage last = hearer.last();
        if (session != last.session() || hearer.isResuming()) {
            return;
        }
        if (number > last.number() + 1 && hearer.hasCrossedRecovery()) {
            count.exempt();
            return;
        }
        count.judge();
        for (long missed = last.number() + 1; missed < number; missed++) {
            requireReason(hearer, session, missed);
        }
    }

    private void requireReason(Hearer hearer, long session, long missed) {
        if (hearer.sourcesOfGap(session, missed).noneMatch(source -> mayLack(source, hearer, session, missed))) {
            throw cluster.violation(
                    name(), hearer + " misses message " + missed + " to session " + session + ", which its node had");
        }
    }

    private boolean mayLack(ComputedMessages source, Hearer hearer, long session, long number) {
        Integer length = source.to(session).get(number);
        if (length == null || length > source.limits().maxLength()) {
            return true;
        }
        Node node = Objects.requireNonNull(cluster.node(source.nodeId()).node());
        // A member whose state is in doubt, or whose code is too old, drops its messages.
        if (Divergences.wasCaused(node) || cluster.hasOldReleases) {
            return true;
        }
        // No plan reaches the default budget. The groups of a host share theirs, and each has a record of its own.
        boolean isBeyondBudget = source.limits().maxTotalBytes() > 0
                && (node.isHosted() || isBeyondBudget(source, hearer, session, number));
        if (isBeyondBudget) {
            cluster.judgements.reach("a listener misses messages beyond the budget");
        }
        return isBeyondBudget;
    }

    private static boolean isBeyondBudget(ComputedMessages source, Hearer hearer, long session, long number) {
        long budget = source.limits().maxTotalBytes();
        long slack = 4 * (budget / 64 + SMALL_BLOCK_BYTES);
        long share = budget / 4 * 3;
        if (weight(source.count(), source.bytes()) + source.sessions() * slack < share) {
            return false;
        }
        // A client may have been away. The node's own listener never is, so it must have been the furthest behind.
        Collection<Integer> backlog = source.to(session).tailMap(number, true).values();
        long bytes = backlog.stream().mapToLong(Integer::longValue).sum();
        return hearer.isRemote() || weight(backlog.size(), bytes) + slack >= share / source.sessions();
    }

    private static long weight(long count, long bytes) {
        return SPREAD * (count * HEADER_BYTES + bytes);
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        long limit = node == null ? 0 : node.options().sessions().messages().maxTotalBytes();
        if (node != null && limit > 0 && node.messageBudget() instanceof MessageBudget budget) {
            require(budget.bytes() <= limit, view, "keeps %d bytes of messages, limit %d", budget.bytes(), limit);
        }
    }
}
