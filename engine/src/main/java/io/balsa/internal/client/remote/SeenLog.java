package io.balsa.internal.client.remote;

import io.balsa.internal.membership.Lineage;
import io.balsa.internal.membership.Survivor.Entry;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.Plausible;
import java.util.TreeMap;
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

    /** By term, the newest entry that may have been committed more than one term after its own. Null while there is none. */
    private @Nullable TreeMap<Long, Delayed> delayed;

    /** Null unless the client waits for the leader's answer. */
    private @Nullable Doubt doubt;

    /** The history that has the entry. */
    private Lineage seenIn = Lineage.NONE;

    private Lineage present = Lineage.NONE;

    /**
     * The leaders between the entry's term and {@code inTerm} may have lacked it, and written another at its index (Raft, Figure 8). So may a
     * recovery before {@code keptInTerm}: a survivor with a shorter log has the recovery's configuration in the place of a kept entry.
     *
     * @param keptInTerm of the leader that has reported the entry as kept; 0 for none
     */
    private record Delayed(Entry entry, long inTerm, long keptInTerm) {
        boolean mayBeReplacedIn(long laterTerm, Lineage lineage) {
            return laterTerm < inTerm || (laterTerm < keptInTerm && lineage.hasForkBetween(entry.term(), laterTerm));
        }
    }

    /**
     * @param formerTerm the highest term that a result from before the recovery can have
     * @param answer the leader's, which holds only if the {@code suspect} has survived too
     */
    private record Doubt(
            long formerTerm,
            @Nullable Entry answer,
            @Nullable Delayed suspect) {}

    /** Receives the values of a {@code RaftClient.LostResults}. No lost result has a term above {@code seenTerm}. */
    @FunctionalInterface
    public interface Listener {
        void onLost(long seenIndex, long seenTerm, long lastIndex, long lastTerm);
    }

    SeenLog(@Nullable Listener listener) {
        this.listener = listener;
    }

    /** A frame without room for {@code lastTerm} reports a query or a message with the node's term, which can be above that of its entry. */
    void add(long seenIndex, long seenTerm, long nodeTerm) {
        if (isInDoubt() || !Plausible.isCount(seenIndex) || !Plausible.isCount(seenTerm)) {
            return;
        }
        if (seenIndex > index || (seenIndex == index && seenTerm < term)) {
            index = seenIndex;
            term = seenTerm;
            inTerm = Math.max(seenTerm, nodeTerm);
        }
        addIfDelayed(seenIndex, seenTerm, nodeTerm, 0);
    }

    private void addIfDelayed(long seenIndex, long seenTerm, long nodeTerm, long keptInTerm) {
        if (seenTerm > 0 && Math.max(nodeTerm, keptInTerm) > seenTerm + 1) {
            delayed = delayed == null ? new TreeMap<>() : delayed;
            Delayed known = delayed.get(seenTerm);
            if (known == null || seenIndex > known.entry().index()) {
                delayed.put(seenTerm, new Delayed(new Entry(seenTerm, seenIndex), nodeTerm, keptInTerm));
            }
        }
    }

    /** The history of the cluster that the client uses now. */
    Lineage lineage() {
        return present;
    }

    void follow(Lineage lineage) {
        present = lineage;
        seenIn = isInDoubt() ? seenIn : lineage;
    }

    /** The entry to ask the leader for. After two separate recoveries, equal indexes and terms prove nothing beyond the point where they part. */
    Entry question() {
        if (doubt != null && doubt.suspect() != null) {
            return doubt.suspect().entry();
        }
        Entry shared = seenIn.lastSharedWith(present);
        return shared != null && shared.index() < index ? shared : new Entry(term, index);
    }

    /** The entry of the {@link #question} was committed in this term at the latest. */
    long inTerm() {
        return doubt != null && doubt.suspect() != null ? doubt.suspect().inTerm() : inTerm;
    }

    /**
     * Takes the leader's last entry whose index and term are at most those of the {@link #question}. If its term is lower, it may stand in the place
     * of a delayed entry of a still lower term. That entry is then the next question.
     *
     * @return the entry up to which all that this client has seen has survived; null while that is not known
     */
    @Nullable
    Entry onAnswer(Entry reported) {
        Entry question = question();
        // A later entry answers an earlier question.
        if (doubt == null || reported.index() > question.index() || reported.term() > question.term()) {
            return null;
        }
        // A leader that has compacted the entry may be unable to tell, because it does not know where it was seen.
        boolean isProven = question.index() > 0 && question.index() <= seenIn.provenSharedIndex(present);
        Entry answer = isProven ? question : reported;
        if (doubt.answer() != null && answer.equals(question)) {
            return doubt.answer();
        }
        Delayed suspect = answer.term() < question.term() ? delayedBeyond(answer.term()) : null;
        if (suspect == null) {
            return answer;
        }
        doubt = new Doubt(doubt.formerTerm(), answer, suspect);
        return null;
    }

    /** The newest entry from before that term which its leader may have lacked. */
    private @Nullable Delayed delayedBeyond(long laterTerm) {
        return delayed == null
                ? null
                : delayed.headMap(laterTerm, false).reversed().values().stream()
                        .filter(earlier -> earlier.mayBeReplacedIn(laterTerm, present))
                        .findFirst()
                        .orElse(null);
    }

    /** Whether the present history is known to descend from that of the entry, and so continues above all its message numbers. */
    boolean isOfAncestor() {
        return seenIn.isNamed() && present.isNamed() && seenIn.lastSharedWith(present) == null;
    }

    /** The cluster goes on with another history. @param knownTerm the highest of the one before */
    void doubt(Lineage next, long knownTerm) {
        doubt = new Doubt(doubt == null ? Math.max(inTerm, knownTerm) : doubt.formerTerm(), null, null);
        follow(next);
    }

    boolean isInDoubt() {
        return doubt != null;
    }

    boolean endsAt(long lastIndex, long lastTerm) {
        return lastIndex == index && lastTerm == term;
    }

    /** Ends the doubt, and reports a loss if the entry that has survived is not the newest that was seen. */
    void continueFrom(long lastIndex, long lastTerm, long leaderTerm) {
        if (doubt != null && !endsAt(lastIndex, lastTerm)) {
            report(doubt.formerTerm(), lastIndex, lastTerm);
        }
        if (delayed != null) {
            delayed.tailMap(lastTerm).clear();
        }
        addIfDelayed(lastIndex, lastTerm, inTerm, leaderTerm);
        doubt = null;
        seenIn = present;
        index = lastIndex;
        term = lastTerm;
    }

    private void report(long formerTerm, long lastIndex, long lastTerm) {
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
