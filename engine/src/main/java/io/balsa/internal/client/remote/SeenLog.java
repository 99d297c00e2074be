package io.balsa.internal.client.remote;

import io.balsa.internal.membership.Lineage;
import io.balsa.internal.membership.Survivor.Entry;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.Plausible;
import org.jspecify.annotations.Nullable;

/**
 * The newest entry that a client has seen a result or a message of. After a recovery, the client sends nothing until the leader has said whether
 * that entry has survived (Rule 82). Loop thread.
 */
public final class SeenLog {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.client");

    private final @Nullable Listener listener;
    private long index;
    private long term;
    /** Of the node that gave it. An entry can be committed in a later term than its own. */
    private long inTerm;

    private boolean isInDoubt;

    /** The history that has the entry. */
    private Lineage seenIn = Lineage.NONE;

    private Lineage present = Lineage.NONE;

    /** The highest term that a result from before the recovery can have. */
    private long formerTerm;

    /** Receives the values of a {@code RaftClient.LostResults}. No lost result has a term above {@code seenTerm}. */
    @FunctionalInterface
    public interface Listener {
        void onLost(long seenIndex, long seenTerm, long lastIndex, long lastTerm);
    }

    SeenLog(@Nullable Listener listener) {
        this.listener = listener;
    }

    /** An earlier release reports a query or a message with the node's term, which can be above that of its entry. */
    void add(long seenIndex, long seenTerm, long nodeTerm) {
        if (!isInDoubt
                && Plausible.isCount(seenIndex)
                && Plausible.isCount(seenTerm)
                && (seenIndex > index || (seenIndex == index && seenTerm < term))) {
            index = seenIndex;
            term = seenTerm;
            inTerm = Math.max(seenTerm, nodeTerm);
        }
    }

    /** The history of the cluster that the client uses now. */
    Lineage lineage() {
        return present;
    }

    void follow(Lineage lineage) {
        present = lineage;
        seenIn = isInDoubt ? seenIn : lineage;
    }

    /** The entry to ask the leader for. After two separate recoveries, equal indexes and terms prove nothing beyond the point where they part. */
    Entry question() {
        Entry shared = seenIn.lastSharedWith(present);
        return shared != null && shared.index() < index ? shared : new Entry(term, index);
    }

    long inTerm() {
        return inTerm;
    }

    /** Whether the present history is known to descend from that of the entry, and so continues above all its message numbers. */
    boolean isOfAncestor() {
        return seenIn.isNamed() && present.isNamed() && seenIn.lastSharedWith(present) == null;
    }

    /** The cluster goes on with another history. @param knownTerm the highest of the one before */
    void doubt(Lineage next, long knownTerm) {
        formerTerm = isInDoubt ? formerTerm : Math.max(inTerm, knownTerm);
        isInDoubt = true;
        follow(next);
    }

    boolean isInDoubt() {
        return isInDoubt;
    }

    boolean endsAt(long lastIndex, long lastTerm) {
        return lastIndex == index && lastTerm == term;
    }

    /** Ends the doubt, and reports a loss if the entry that has survived is not the newest that was seen. */
    void continueFrom(long lastIndex, long lastTerm) {
        if (!endsAt(lastIndex, lastTerm)) {
            report(lastIndex, lastTerm);
        }
        isInDoubt = false;
        seenIn = present;
        index = lastIndex;
        term = lastTerm;
    }

    private void report(long lastIndex, long lastTerm) {
        String lost = lastIndex == 0
                ? "any of them may be lost"
                : "those after index " + lastIndex + " of term " + lastTerm + " are lost";
        LOG.log(
                System.Logger.Level.WARNING,
                "the cluster was recovered or restored: this client has seen results up to index " + index + ", and "
                        + lost);
        try {
            if (listener != null) {
                listener.onLost(index, Math.max(formerTerm, present.firstTerm() - 1), lastIndex, lastTerm);
            }
        } catch (RuntimeException | AssertionError e) {
            LOG.log(System.Logger.Level.WARNING, "the listener for lost results has failed", e);
        }
    }
}
