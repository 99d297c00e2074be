package io.balsa.benchmarks.peer.aeron;

import io.aeron.ExclusivePublication;
import io.balsa.benchmarks.peer.Accounts;
import io.balsa.benchmarks.peer.NamedAccounts;
import io.balsa.benchmarks.peer.Tape;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The ledger of {@link NamedAccounts} as a user of Aeron Cluster writes it: mutable rows in hash maps. A snapshot holds only the rows, from
 * which a restore rebuilds the index.
 */
final class NamedLedgerService extends SnapshottingService {
    /** Offsets in a row of a snapshot, which begins with the key. */
    private static final int BALANCE = 16;

    private static final int TRANSFERS = 24;
    private static final int NAME = 32;

    private Map<UUID, Account> accounts = new HashMap<>();
    private Map<String, Account> byName = new HashMap<>();
    private int restoredAccounts = -1;

    private static final class Account {
        String name;
        long balance;
        long transfers;

        Account(String name, long balance, long transfers) {
            this.name = name;
            this.balance = balance;
            this.transfers = transfers;
        }

        void add(long amount) {
            balance += amount;
            transfers++;
        }
    }

    NamedLedgerService(Tape tape) {
        super(tape);
    }

    @Override
    long apply(DirectBuffer command, int offset) {
        long amount = command.getLong(offset + Accounts.AMOUNT);
        if (amount == Accounts.OPEN) {
            long to = command.getLong(offset + Accounts.TO);
            for (long number = command.getLong(offset + Accounts.FROM); number < to; number++) {
                put(NamedAccounts.key(number), new Account(NamedAccounts.name(number), Accounts.OPENING_BALANCE, 0));
            }
        } else if (amount == NamedAccounts.RENAME) {
            Account account = get(NamedAccounts.from(command, offset));
            byName.remove(account.name);
            account.name = command.getStringAscii(offset + NamedAccounts.NAME);
            byName.put(account.name, account);
        } else {
            get(NamedAccounts.from(command, offset)).add(-amount);
            get(NamedAccounts.to(command, offset)).add(amount);
        }
        return super.apply(command, offset);
    }

    private Account get(UUID key) {
        return Objects.requireNonNull(accounts.get(key));
    }

    private void put(UUID key, Account account) {
        accounts.put(key, account);
        byName.put(account.name, account);
    }

    @Override
    public void onTakeSnapshot(ExclusivePublication snapshot) {
        UnsafeBuffer message = new UnsafeBuffer(new byte[snapshot.maxPayloadLength()]);
        offerHeader(snapshot, message, accounts.size());
        int length = 0;
        for (Map.Entry<UUID, Account> row : accounts.entrySet()) {
            Account account = row.getValue();
            if (length + NAME + Integer.BYTES + account.name.length() > message.capacity()) {
                offer(snapshot, message, length);
                length = 0;
            }
            message.putLong(length, row.getKey().getMostSignificantBits());
            message.putLong(length + Long.BYTES, row.getKey().getLeastSignificantBits());
            message.putLong(length + BALANCE, account.balance);
            message.putLong(length + TRANSFERS, account.transfers);
            length += NAME + message.putStringAscii(length + NAME, account.name);
        }
        if (length > 0) {
            offer(snapshot, message, length);
        }
    }

    @Override
    void beginRestore(int count) {
        restoredAccounts = count;
        accounts = HashMap.newHashMap(count);
        byName = HashMap.newHashMap(count);
    }

    @Override
    void restore(DirectBuffer message, int offset, int length) {
        for (int at = offset; at < offset + length; ) {
            String name = message.getStringAscii(at + NAME);
            put(
                    new UUID(message.getLong(at), message.getLong(at + Long.BYTES)),
                    new Account(name, message.getLong(at + BALANCE), message.getLong(at + TRANSFERS)));
            at += NAME + Integer.BYTES + name.length();
        }
    }

    @Override
    boolean isRestored() {
        return accounts.size() == restoredAccounts;
    }

    @Override
    long checksum() {
        long sum = byName.size() - accounts.size();
        for (long number = 0; number < accounts.size(); number++) {
            Account account = get(NamedAccounts.key(number));
            if (account.equals(byName.get(account.name))) {
                sum += Accounts.checksum(number, account.balance, account.transfers)
                        + NamedAccounts.checksum(number, account.name);
            }
        }
        return sum;
    }
}
