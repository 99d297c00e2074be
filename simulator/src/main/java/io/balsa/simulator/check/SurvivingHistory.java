package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.simulator.ClientRestarts;
import io.balsa.simulator.Operation;
import io.balsa.simulator.machine.Histories;
import io.balsa.spi.RestoredTerms;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import org.agrona.collections.IntHashSet;
import org.agrona.concurrent.UnsafeBuffer;

/** What the last recovery kept and lost, and so which history an outcome came from. */
final class SurvivingHistory {
    private final Ledger ledger;
    private final Committed committed;
    private final Terms chosen = new Terms();
    /** The payloads of the commands that the chosen log has beyond the committed entries. */
    private final IntHashSet revived = new IntHashSet();
    /** The term of each command that another history has applied beyond the shared entries. */
    private final Map<Placed, Long> appliedElsewhere = new LinkedHashMap<>();

    private long sharedIndex = Long.MAX_VALUE;

    private record Placed(long index, int payload) {}

    enum Origin {
        OWN,
        /** A result that a recovery has lost. */
        LOST,
        /** Either history may have given it. */
        DOUBTFUL
    }

    SurvivingHistory(Ledger ledger, Committed committed) {
        this.ledger = ledger;
        this.committed = committed;
    }

    boolean isRecovered() {
        return sharedIndex != Long.MAX_VALUE;
    }

    /** The last committed entry that the recovery has kept. */
    long sharedIndex() {
        return sharedIndex;
    }

    /** The log from which the recovery goes on. */
    Terms chosen() {
        return chosen;
    }

    /** Whether that is the configuration that {@code recover} has appended. */
    static boolean beginsHistory(long term, long termBefore) {
        return termBefore > 0 && term >= RestoredTerms.termAfter(termBefore, 0);
    }

    /** Whether that is the command that {@code recover} writes into the catalogue of hosts, right behind its configuration. No checker sees it written. */
    boolean isCommandOfRecovery(LongUnaryOperator terms, long index) {
        return isRecovered()
                && index > 2
                && terms.applyAsLong(index) == terms.applyAsLong(index - 1)
                && beginsHistory(terms.applyAsLong(index), terms.applyAsLong(index - 2));
    }

    /** Before the committed entries are truncated. */
    void onRecovery(Terms log) {
        chosen.set(log);
        sharedIndex = log.sharedWith(committed);
        for (long index = sharedIndex + 1; index <= Math.max(committed.last(), log.last()); index++) {
            if (ledger.find(index, committed.termAt(index)) instanceof Ledger.Entry lost) {
                appliedElsewhere.put(new Placed(index, lost.payload), lost.term);
            }
            if (ledger.find(index, log.termAt(index)) instanceof Ledger.Entry kept) {
                revived.add(kept.payload);
            }
        }
    }

    void onApplyElsewhere(Command command) {
        // After a second recovery, the first history also differs below the shared index.
        if (isRecovered() && (command.index() > sharedIndex || command.term() != committed.termAt(command.index()))) {
            int payload = ledger.hashOf(command.buffer(), command.offset(), command.length());
            appliedElsewhere.put(new Placed(command.index(), payload), command.term());
        }
    }

    /** The term of a command whose result is {@link Origin#LOST}. */
    long lostTermOf(Operation command) {
        return appliedElsewhere.getOrDefault(new Placed(indexOf(command), hashOf(command)), 0L);
    }

    /** Whether the recovery has kept an entry of that command which was not committed, and which its client may know to be replaced. */
    boolean mayRevive(Operation command) {
        return revived.contains(hashOf(command));
    }

    /** Of an operation that has just ended. */
    Origin originOf(Operation operation, Histories histories) {
        int client = (int) -operation.client().id();
        if (operation.nodeId() != 0) {
            return histories.isApart(operation.nodeId()) ? Origin.DOUBTFUL : Origin.OWN;
        }
        if (operation.outcome() instanceof Outcome.NotAppended) {
            return mayRevive(operation) && !ClientRestarts.hasReachedOwn(operation, histories)
                    ? Origin.DOUBTFUL
                    : Origin.OWN;
        }
        if (!operation.isApplied() || !histories.hasHeardOtherSince(client, operation.invokedNs())) {
            return Origin.OWN;
        }
        if (operation.kind() == Operation.Kind.QUERY) {
            return Origin.DOUBTFUL;
        }
        if (lostTermOf(operation) == 0) {
            return Origin.OWN;
        }
        return isInOwnLog(operation, indexOf(operation)) ? Origin.DOUBTFUL : Origin.LOST;
    }

    /** Whether the surviving log has the command at that index. */
    boolean isInOwnLog(Operation command, long index) {
        long term = index <= committed.last() ? committed.termAt(index) : chosen.termAt(index);
        return ledger.find(index, term) instanceof Ledger.Entry entry && entry.payload == hashOf(command);
    }

    int hashOf(Operation operation) {
        return ledger.hashOf(new UnsafeBuffer(operation.payload()), 0, operation.payload().length);
    }

    /** Index at which an operation was applied; of a read, the last index that the answer reflects. */
    static long indexOf(Operation operation) {
        return operation.outcome() instanceof Outcome.Applied applied ? applied.index() : 0;
    }
}
