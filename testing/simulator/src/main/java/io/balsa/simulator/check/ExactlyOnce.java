package io.balsa.simulator.check;

import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.simulator.machine.Chance;
import io.balsa.spi.CommandNumber;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2LongHashMap;

/**
 * 20: a command that is sent once is committed at most once. A command that may be sent again is applied at one index only, and never after the
 * entry that settled its outcome. Its id tells which.
 */
final class ExactlyOnce extends HistoryChecker {
    private static final int EXPECTED = 1 << 12;
    private static final String TOO_LATE = "applies at %d a command whose outcome was settled at %d";

    private final Long2LongHashMap indexes = new Long2LongHashMap(EXPECTED, Hashing.DEFAULT_LOAD_FACTOR, 0);
    private final Long2LongHashMap applied = new Long2LongHashMap(0);
    private final Long2LongHashMap settled = new Long2LongHashMap(0);
    private long looked;

    ExactlyOnce(ClusterView cluster, HistoryRecord history) {
        super(cluster, history);
    }

    @Override
    void onCommand(NodeView node, AppliedCommand command) {
        long index = command.index();
        Ledger.Entry entry = history.ledger.find(index, command.term());
        if (entry != null && entry.isOnce) {
            long key = keyOf(entry.session, CommandNumber.number(entry.sequence));
            count.judge();
            long before = applied.put(key, index);
            boolean isOnce = before == 0 || before == index;
            require(isOnce, node, "applies at %d the command that was applied at %d", index, before);
            long settledAt = settled.get(key);
            require(settledAt == 0 || index < settledAt, node, TOO_LATE, index, settledAt);
        }
    }

    @Override
    void onTurn(NodeView node) {
        Committed committed = history.committed;
        while (looked < committed.last()) {
            looked++;
            Ledger.Entry entry = history.ledger.find(looked, committed.termAt(looked));
            if (entry != null && entry.isCommand && entry.session != 0) {
                count.judge();
                long before = indexes.put(keyOf(entry.session, entry.sequence), looked);
                require(before == 0, node, "commits at %d the command that was committed at %d", looked, before);
            } else if (entry != null && entry.settled != null && !namesLostSession(entry, entry.settled.session())) {
                long key = keyOf(entry.settled.session(), entry.settled.number());
                count.judge();
                settled.putIfAbsent(key, looked);
                // A node applies in the turn in which it commits, before this is told.
                require(applied.get(key) < looked, node, TOO_LATE, applied.get(key), looked);
            }
        }
    }

    /** After a recovery, another session may begin at the index of a lost one. Only their checks tell them apart. */
    private boolean namesLostSession(Ledger.Entry settling, long session) {
        if (session >= looked) {
            return true;
        }
        Ledger.Entry opening = history.ledger.find(session, history.committed.termAt(session));
        return opening != null
                && settling.sessionCheck.isPresent()
                && settling.sessionCheck.getAsInt() != opening.sessionCheck.orElse(0);
    }

    @Override
    void onLookup(CommandId id, Outcome outcome) {
        boolean mayBeForeign = cluster.histories.hasForked() && !history.hasSessionOf(id);
        count.judge();
        if (mayBeForeign && outcome instanceof Outcome.Unknown) {
            return;
        }
        if (id.session() <= history.sharedIndex) {
            cluster.judgements.reach("a command is looked up after a recovery");
        }
        long index =
                history.mayHaveSession(id.session(), id.check()) ? applied.get(keyOf(id.session(), id.number())) : 0;
        long answered = outcome instanceof Outcome.Applied known ? known.index() : 0;
        if (outcome instanceof Outcome.Unknown || answered != index) {
            String truth = index == 0 ? "was not applied" : "was applied at " + index;
            throw cluster.violation(name(), "command " + id + " " + truth + ", and its id gives " + outcome);
        }
    }

    private static long keyOf(long session, long number) {
        return Chance.mix(session + Chance.mix(number));
    }
}
