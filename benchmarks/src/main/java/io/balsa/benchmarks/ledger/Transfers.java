package io.balsa.benchmarks.ledger;

import io.balsa.benchmarks.load.Connector;
import io.balsa.benchmarks.peer.Accounts;
import io.balsa.benchmarks.peer.NamedAccounts;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Turns the generator's tokens into the ledger's commands, and predicts the checksum of the balances. The first commands open the accounts
 * in ranges. All others are transfers between random accounts, the same for every peer, except that every tenth renames an
 * account if they have names. One session at a time.
 */
final class Transfers {
    private static final int ACCOUNTS_PER_OPEN = 1000;
    private static final int MAX_AMOUNT = 100;
    private static final int RENAME_EVERY = 10;

    /** A prime above any number of accounts, so its multiples visit each account once in a round. */
    private static final long RENAME_STRIDE = 1_000_000_007;

    private final UnsafeBuffer command = new UnsafeBuffer(new byte[NamedAccounts.RENAME_BYTES]);
    private final AtomicLong failed = new AtomicLong();
    private final int accounts;
    private final boolean hasNames;
    private volatile String lastFailure = "";
    private long sent;
    private long renamed;
    private long checksum;

    Transfers(int accounts, boolean hasNames) {
        this.hasNames = hasNames;
        this.accounts = accounts;
        this.checksum = LongStream.range(0, accounts)
                .map(id -> Accounts.checksum(id, Accounts.OPENING_BALANCE, 0)
                        + (hasNames ? NamedAccounts.checksum(id, NamedAccounts.name(id)) : 0))
                .sum();
    }

    /** The number of commands that open all accounts. */
    int opens() {
        return Math.ceilDiv(accounts, ACCOUNTS_PER_OPEN);
    }

    long sent() {
        return sent;
    }

    long failed() {
        return failed.get();
    }

    String lastFailure() {
        return lastFailure;
    }

    /**
     * Checks the replicas against each other, and against the prediction unless a failed command has made that uncertain.
     *
     * @throws IllegalStateException if they differ
     */
    void verify(List<Long> checksums) {
        long expected = failed() == 0 ? checksum : checksums.getFirst();
        if (checksums.stream().anyMatch(found -> found != expected)) {
            throw new IllegalStateException(
                    "wrong balances: the replicas have the checksums " + checksums + ", expected " + expected);
        }
    }

    /** Opens sessions of {@code peer} that send these commands, and count failures without ending the load. */
    Connector over(Connector peer) {
        return replies -> new LedgerSession(peer, replies);
    }

    private final class LedgerSession implements Session, Replies {
        private final Replies replies;
        private final Session session;

        LedgerSession(Connector peer, Replies replies) throws Exception {
            this.replies = replies;
            this.session = peer.connect(this);
        }

        @Override
        public boolean offer(DirectBuffer numbered, int length) {
            command.putLong(0, numbered.getLong(0));
            long opened = sent * ACCOUNTS_PER_OPEN;
            if (opened < accounts) {
                return send(
                        opened, Math.min(opened + ACCOUNTS_PER_OPEN, accounts), Accounts.OPEN, Accounts.COMMAND_BYTES);
            }
            if (hasNames && sent % RENAME_EVERY == 0) {
                return rename();
            }
            long from = Math.floorMod(Accounts.mix(2 * sent), accounts);
            long to = Math.floorMod(Accounts.mix(2 * sent + 1), accounts);
            long amount = 1 + sent % MAX_AMOUNT;
            if (!transfer(from, to, amount)) {
                return false;
            }
            checksum += Accounts.checksum(from, -amount, 1) + Accounts.checksum(to, amount, 1);
            return true;
        }

        private boolean transfer(long from, long to, long amount) {
            if (!hasNames) {
                return send(from, to, amount, Accounts.COMMAND_BYTES);
            }
            UUID payer = NamedAccounts.key(from);
            UUID payee = NamedAccounts.key(to);
            command.putLong(NamedAccounts.FROM_LOW, payer.getLeastSignificantBits());
            command.putLong(NamedAccounts.TO_LOW, payee.getLeastSignificantBits());
            return send(
                    payer.getMostSignificantBits(),
                    payee.getMostSignificantBits(),
                    amount,
                    NamedAccounts.TRANSFER_BYTES);
        }

        /** Each round renames every account once, so an account's earlier name follows from the count. */
        private boolean rename() {
            long account = renamed % accounts * RENAME_STRIDE % accounts;
            long oldName = renamed / accounts * accounts + account;
            String name = NamedAccounts.name(oldName + accounts);
            UUID key = NamedAccounts.key(account);
            command.putLong(NamedAccounts.FROM_LOW, key.getLeastSignificantBits());
            command.putStringAscii(NamedAccounts.NAME, name);
            if (!send(key.getMostSignificantBits(), 0, NamedAccounts.RENAME, NamedAccounts.RENAME_BYTES)) {
                return false;
            }
            renamed++;
            checksum += NamedAccounts.checksum(account, name)
                    - NamedAccounts.checksum(account, NamedAccounts.name(oldName));
            return true;
        }

        private boolean send(long from, long to, long amount, int length) {
            command.putLong(Accounts.FROM, from);
            command.putLong(Accounts.TO, to);
            command.putLong(Accounts.AMOUNT, amount);
            boolean isTaken = session.offer(command, length);
            sent += isTaken ? 1 : 0;
            return isTaken;
        }

        @Override
        public void onReply(long token) {
            replies.onReply(token);
        }

        @Override
        public void onFailure(String why) {
            lastFailure = why;
            failed.incrementAndGet();
            replies.onToleratedFailure(why);
        }

        @Override
        public void onWrongAnswer(String what) {
            replies.onWrongAnswer(what);
        }

        @Override
        public void poll() {
            session.poll();
        }

        @Override
        public boolean bringsAnswers() {
            return session.bringsAnswers();
        }

        @Override
        public void rest() {
            session.rest();
        }

        @Override
        public void close() throws Exception {
            session.close();
        }
    }
}
