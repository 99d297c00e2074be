package io.balsa.benchmarks.peer.balsa;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.Freshness;
import io.balsa.benchmarks.peer.Accounts;
import io.balsa.benchmarks.peer.Tape;
import io.balsa.typed.Protocol;
import io.balsa.typed.Table;
import io.balsa.typed.TypedOutcome;
import io.balsa.typed.TypedStateMachine;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Map;
import org.agrona.DirectBuffer;

/** The ledger as a user of the typed layer writes it. Each command is answered with its token. */
final class TypedLedger extends TypedStateMachine<TypedLedger.Operation, TypedLedger.Checksum, Long, TypedLedger.Book> {
    static final Protocol<Operation, Checksum, Long> PROTOCOL =
            Protocol.binary(Operation.class, Checksum.class, Long.class);

    /** One query over millions of accounts would block the loop for an election timeout. */
    private static final int ACCOUNTS_PER_QUERY = 10_000;

    private static final Duration QUERY_TIMEOUT = Duration.ofMinutes(1);

    private final transient Tape tape;

    sealed interface Operation {
        long token();
    }

    record Open(long token, long from, long to) implements Operation {}

    record Transfer(long token, long from, long to, long amount) implements Operation {}

    record Checksum(long from, long to) {}

    record Account(long balance, long transfers) {
        Account plus(Account change) {
            return new Account(balance + change.balance, transfers + change.transfers);
        }
    }

    record Book(Table<Long, Account> accounts, long commands) {}

    /** @param tape shows the number of commands to other threads */
    TypedLedger(Tape tape) {
        super(PROTOCOL, Book.class, new Book(new Table<>(), 0));
        this.tape = tape;
    }

    @Override
    protected void prefetch(Operation operation) {
        if (operation instanceof Transfer transfer) {
            state.accounts.prefetch(transfer.from);
            state.accounts.prefetch(transfer.to);
        }
    }

    @Override
    protected Long apply(Operation operation, Command entry) {
        switch (operation) {
            case Open open -> {
                for (long id = open.from; id < open.to; id++) {
                    state.accounts.put(id, new Account(Accounts.OPENING_BALANCE, 0));
                }
            }
            case Transfer transfer -> {
                state.accounts.merge(transfer.from, new Account(-transfer.amount, 1), Account::plus);
                state.accounts.merge(transfer.to, new Account(transfer.amount, 1), Account::plus);
            }
        }
        state = new Book(state.accounts, state.commands + 1);
        tape.rewind(state.commands, 0);
        return operation.token();
    }

    @Override
    protected Long query(Checksum range) {
        long sum = 0;
        for (Map.Entry<Long, Account> row :
                state.accounts.subMap(range.from, range.to).entrySet()) {
            sum += Accounts.checksum(row.getKey(), row.getValue().balance, row.getValue().transfers);
        }
        return sum;
    }

    /** Converts the generator's bytes. */
    static Operation command(DirectBuffer bytes) {
        long token = bytes.getLong(0, ByteOrder.LITTLE_ENDIAN);
        long from = bytes.getLong(Accounts.FROM);
        long to = bytes.getLong(Accounts.TO);
        long amount = bytes.getLong(Accounts.AMOUNT);
        return amount == Accounts.OPEN ? new Open(token, from, to) : new Transfer(token, from, to, amount);
    }

    /** Reads the node's own replica of either ledger, which have the same queries. */
    static long checksum(RaftNode node, int accounts) {
        var client = PROTOCOL.client(node);
        Freshness local = Freshness.since(node.status().appliedIndex());
        long sum = 0;
        for (long from = 0; from < accounts; from += ACCOUNTS_PER_QUERY) {
            TypedOutcome<Long> outcome =
                    client.queryAndWait(new Checksum(from, from + ACCOUNTS_PER_QUERY), local, QUERY_TIMEOUT);
            if (!(outcome instanceof TypedOutcome.Applied<Long> applied)) {
                throw new IllegalStateException("the balances could not be read: " + outcome);
            }
            sum += applied.result();
        }
        return sum;
    }
}
