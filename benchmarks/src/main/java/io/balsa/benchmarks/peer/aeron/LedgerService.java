package io.balsa.benchmarks.peer.aeron;

import io.aeron.ExclusivePublication;
import io.balsa.benchmarks.peer.Accounts;
import io.balsa.benchmarks.peer.Tape;
import org.agrona.DirectBuffer;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The ledger as a user of Aeron Cluster writes it: primitive maps, and no allocation for a command. A snapshot is a header, and then the
 * entries of one map after the other, in messages that fill a frame.
 */
final class LedgerService extends SnapshottingService {
    private static final long MISSING = Long.MIN_VALUE;
    private static final int ENTRY_BYTES = 2 * Long.BYTES;

    private Long2LongHashMap balances = new Long2LongHashMap(MISSING);
    private Long2LongHashMap transfers = new Long2LongHashMap(MISSING);
    private int restoredAccounts = -1;

    LedgerService(Tape tape) {
        super(tape);
    }

    @Override
    long apply(DirectBuffer command, int offset) {
        long from = command.getLong(offset + Accounts.FROM);
        long to = command.getLong(offset + Accounts.TO);
        long amount = command.getLong(offset + Accounts.AMOUNT);
        if (amount == Accounts.OPEN) {
            for (long id = from; id < to; id++) {
                balances.put(id, Accounts.OPENING_BALANCE);
                transfers.put(id, 0);
            }
        } else {
            add(from, -amount);
            add(to, amount);
        }
        return super.apply(command, offset);
    }

    private void add(long id, long amount) {
        balances.put(id, balances.get(id) + amount);
        transfers.put(id, transfers.get(id) + 1);
    }

    @Override
    public void onTakeSnapshot(ExclusivePublication snapshot) {
        UnsafeBuffer message = new UnsafeBuffer(new byte[snapshot.maxPayloadLength()]);
        offerHeader(snapshot, message, balances.size());
        write(balances, snapshot, message);
        write(transfers, snapshot, message);
    }

    private void write(Long2LongHashMap map, ExclusivePublication snapshot, UnsafeBuffer message) {
        int length = 0;
        for (Long2LongHashMap.EntryIterator entries = map.entrySet().iterator(); entries.hasNext(); ) {
            entries.next();
            message.putLong(length, entries.getLongKey());
            message.putLong(length + Long.BYTES, entries.getLongValue());
            length += ENTRY_BYTES;
            if (length + ENTRY_BYTES > message.capacity() || !entries.hasNext()) {
                offer(snapshot, message, length);
                length = 0;
            }
        }
    }

    @Override
    boolean isRestored() {
        return transfers.size() == restoredAccounts;
    }

    @Override
    void beginRestore(int accounts) {
        restoredAccounts = accounts;
        // Entries arrive in hash order, which would make a growing map quadratic.
        int capacity = (int) (accounts / Hashing.DEFAULT_LOAD_FACTOR) + 1;
        balances = new Long2LongHashMap(capacity, Hashing.DEFAULT_LOAD_FACTOR, MISSING);
        transfers = new Long2LongHashMap(capacity, Hashing.DEFAULT_LOAD_FACTOR, MISSING);
    }

    @Override
    void restore(DirectBuffer message, int offset, int length) {
        Long2LongHashMap map = balances.size() < restoredAccounts ? balances : transfers;
        for (int at = offset; at < offset + length; at += ENTRY_BYTES) {
            map.put(message.getLong(at), message.getLong(at + Long.BYTES));
        }
    }

    @Override
    long checksum() {
        long[] sum = {0};
        balances.forEachLong((id, balance) -> sum[0] += Accounts.checksum(id, balance, transfers.get(id)));
        return sum[0];
    }
}
