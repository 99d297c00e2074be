package io.balsa.benchmarks.peer.balsa;

import io.balsa.api.Command;
import io.balsa.benchmarks.peer.Accounts;
import io.balsa.benchmarks.peer.NamedAccounts;
import io.balsa.benchmarks.peer.Tape;
import io.balsa.benchmarks.peer.balsa.TypedLedger.Checksum;
import io.balsa.typed.Protocol;
import io.balsa.typed.Table;
import io.balsa.typed.TypedStateMachine;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.UUID;
import org.agrona.DirectBuffer;

/** The ledger of {@link NamedAccounts} as a user of the typed layer writes it. Each command is answered with its token. */
final class NamedLedger extends TypedStateMachine<NamedLedger.Operation, Checksum, Long, NamedLedger.Book> {
    static final Protocol<Operation, Checksum, Long> PROTOCOL =
            Protocol.binary(Operation.class, Checksum.class, Long.class);

    private final transient Tape tape;

    sealed interface Operation {
        long token();
    }

    record Open(long token, long from, long to) implements Operation {}

    record Transfer(long token, UUID from, UUID to, long amount) implements Operation {}

    record Rename(long token, UUID account, String name) implements Operation {}

    record Account(String name, long balance, long transfers) {
        Account plus(long amount) {
            return new Account(name, balance + amount, transfers + 1);
        }
    }

    record Book(Table<UUID, Account> accounts, Table<String, UUID> byName, long commands) {}

    /** @param tape shows the number of commands to other threads */
    NamedLedger(Tape tape) {
        super(PROTOCOL, Book.class, new Book(new Table<>(), new Table<>(), 0));
        this.tape = tape;
    }

    @Override
    protected void prefetch(Operation operation) {
        if (operation instanceof Transfer transfer) {
            state.accounts.prefetch(transfer.from);
            state.accounts.prefetch(transfer.to);
        } else if (operation instanceof Rename rename) {
            state.accounts.prefetch(rename.account);
            state.byName.prefetch(rename.name);
        }
    }

    @Override
    protected Long apply(Operation operation, Command entry) {
        switch (operation) {
            case Open open -> {
                for (long number = open.from; number < open.to; number++) {
                    UUID key = NamedAccounts.key(number);
                    String name = NamedAccounts.name(number);
                    state.accounts.put(key, new Account(name, Accounts.OPENING_BALANCE, 0));
                    state.byName.put(name, key);
                }
            }
            case Transfer transfer -> {
                state.accounts.computeIfPresent(transfer.from, (_, account) -> account.plus(-transfer.amount));
                state.accounts.computeIfPresent(transfer.to, (_, account) -> account.plus(transfer.amount));
            }
            case Rename rename -> {
                Account old = Objects.requireNonNull(state.accounts.get(rename.account));
                state.accounts.put(rename.account, new Account(rename.name, old.balance, old.transfers));
                state.byName.remove(old.name);
                state.byName.put(rename.name, rename.account);
            }
        }
        state = new Book(state.accounts, state.byName, state.commands + 1);
        tape.rewind(state.commands, 0);
        return operation.token();
    }

    /** The first range also counts the names that no account has. */
    @Override
    protected Long query(Checksum range) {
        long sum = range.from() == 0 ? state.byName.size() - state.accounts.size() : 0;
        for (long number = range.from(); number < range.to(); number++) {
            UUID key = NamedAccounts.key(number);
            if (state.accounts.get(key) instanceof Account account && key.equals(state.byName.get(account.name))) {
                sum += Accounts.checksum(number, account.balance, account.transfers)
                        + NamedAccounts.checksum(number, account.name);
            }
        }
        return sum;
    }

    /** Converts the generator's bytes. */
    static Operation command(DirectBuffer bytes) {
        long token = bytes.getLong(0, ByteOrder.LITTLE_ENDIAN);
        long amount = bytes.getLong(Accounts.AMOUNT);
        if (amount == Accounts.OPEN) {
            return new Open(token, bytes.getLong(Accounts.FROM), bytes.getLong(Accounts.TO));
        }
        return amount == NamedAccounts.RENAME
                ? new Rename(token, NamedAccounts.from(bytes, 0), bytes.getStringAscii(NamedAccounts.NAME))
                : new Transfer(token, NamedAccounts.from(bytes, 0), NamedAccounts.to(bytes, 0), amount);
    }
}
