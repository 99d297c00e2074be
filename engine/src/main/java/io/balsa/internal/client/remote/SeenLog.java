package io.balsa.internal.client.remote;

import io.balsa.spi.CarrierSafeLogger;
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

    /** Receives the values of a {@code RaftClient.LostResults}. */
    @FunctionalInterface
    public interface Listener {
        void onLost(long seenIndex, long seenTerm, long lastIndex, long lastTerm);
    }

    SeenLog(@Nullable Listener listener) {
        this.listener = listener;
    }

    /** A query or a message comes with the term of its node, which can be above that of its entry. */
    void add(long seenIndex, long seenTerm, long nodeTerm) {
        if (!isInDoubt && (seenIndex > index || (seenIndex == index && seenTerm < term))) {
            index = seenIndex;
            term = seenTerm;
            inTerm = Math.max(seenTerm, nodeTerm);
        }
    }

    long index() {
        return index;
    }

    long term() {
        return term;
    }

    long inTerm() {
        return inTerm;
    }

    void doubt() {
        isInDoubt = true;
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
                listener.onLost(index, term, lastIndex, lastTerm);
            }
        } catch (RuntimeException | AssertionError e) {
            LOG.log(System.Logger.Level.WARNING, "the listener for lost results has failed", e);
        }
    }
}
