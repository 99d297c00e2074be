package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.simulator.machine.Chance;
import io.balsa.spi.CommandNumber;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2LongHashMap;

/** 20: a command of a session is committed at most once, or, where the session remembers its numbers, applied at one index only. */
final class ExactlyOnce extends Checker {
    ExactlyOnce(ClusterView cluster) {
        super(cluster);
    }

    private static final int EXPECTED = 1 << 12;

    private final Long2LongHashMap indexes = new Long2LongHashMap(EXPECTED, Hashing.DEFAULT_LOAD_FACTOR, 0);
    private final Long2LongHashMap applied = new Long2LongHashMap(0);
    private long looked;

    @Override
    void onApply(NodeView node, Command command) {
        long index = command.index();
        Ledger.Entry entry = cluster.ledger().find(index, command.term());
        if (entry != null && entry.isOnce) {
            long before =
                    applied.put(Chance.mix(entry.session + Chance.mix(CommandNumber.number(entry.sequence))), index);
            require(
                    before == 0 || before == index,
                    node,
                    "applies at %d the command that was applied at %d",
                    index,
                    before);
        }
    }

    @Override
    void onTurn(NodeView node) {
        Committed committed = cluster.committed();
        while (looked < committed.last()) {
            looked++;
            Ledger.Entry entry = cluster.ledger().find(looked, committed.termAt(looked));
            if (entry != null && entry.isCommand && entry.session != 0) {
                long key = Chance.mix(entry.session + Chance.mix(entry.sequence));
                long before = indexes.put(key, looked);
                require(before == 0, node, "commits at %d the command that was committed at %d", looked, before);
            }
        }
    }
}
