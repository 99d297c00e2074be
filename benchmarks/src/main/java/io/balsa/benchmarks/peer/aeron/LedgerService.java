package io.balsa.benchmarks.peer.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.cluster.service.Cluster;
import io.aeron.logbuffer.Header;
import io.balsa.benchmarks.peer.Accounts;
import io.balsa.benchmarks.peer.Tape;
import org.agrona.DirectBuffer;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The ledger as a user of Aeron Cluster writes it: primitive maps, and no allocation for a command. A snapshot is a header, and then the
 * entries of one map after the other, in messages that fill a frame.
 */
final class LedgerService extends TapeService {
    private static final long MISSING = Long.MIN_VALUE;
    private static final int ENTRY_BYTES = 2 * Long.BYTES;
    private static final int FRAGMENT_LIMIT = 16;

    private Long2LongHashMap balances = new Long2LongHashMap(MISSING);
    private Long2LongHashMap transfers = new Long2LongHashMap(MISSING);
    private int restoredAccounts = -1;
    private long restoredCommands;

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
        message.putLong(0, tape().applied());
        message.putInt(Long.BYTES, balances.size());
        offer(snapshot, message, ENTRY_BYTES);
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

    private void offer(ExclusivePublication snapshot, DirectBuffer message, int length) {
        idleStrategy().reset();
        for (long result;
                (result = snapshot.offer(message, 0, length)) < 0;
                idleStrategy().idle()) {
            if (result != Publication.BACK_PRESSURED && result != Publication.ADMIN_ACTION) {
                throw new IllegalStateException("the snapshot failed: " + Publication.errorString(result));
            }
        }
    }

    @Override
    public void onStart(Cluster started, @Nullable Image snapshot) {
        if (snapshot != null) {
            while (transfers.size() != restoredAccounts) {
                int fragments = snapshot.poll(this::restore, FRAGMENT_LIMIT);
                if (fragments == 0 && (snapshot.isClosed() || snapshot.isEndOfStream())) {
                    throw new IllegalStateException("the snapshot is incomplete");
                }
                started.idleStrategy().idle(fragments);
            }
            tape().rewind(restoredCommands, 0);
        }
        super.onStart(started, snapshot);
    }

    private void restore(DirectBuffer message, int offset, int length, Header header) {
        if (restoredAccounts < 0) {
            restoredCommands = message.getLong(offset);
            restoredAccounts = message.getInt(offset + Long.BYTES);
            // Entries arrive in hash order, which would make a growing map quadratic.
            int capacity = (int) (restoredAccounts / Hashing.DEFAULT_LOAD_FACTOR) + 1;
            balances = new Long2LongHashMap(capacity, Hashing.DEFAULT_LOAD_FACTOR, MISSING);
            transfers = new Long2LongHashMap(capacity, Hashing.DEFAULT_LOAD_FACTOR, MISSING);
            return;
        }
        Long2LongHashMap map = balances.size() < restoredAccounts ? balances : transfers;
        for (int at = offset; at < offset + length; at += ENTRY_BYTES) {
            map.put(message.getLong(at), message.getLong(at + Long.BYTES));
        }
    }

    /** On any thread that has seen the last command in {@link Tape#applied}. */
    long checksum() {
        long[] sum = {0};
        balances.forEachLong((id, balance) -> sum[0] += Accounts.checksum(id, balance, transfers.get(id)));
        return sum[0];
    }
}
