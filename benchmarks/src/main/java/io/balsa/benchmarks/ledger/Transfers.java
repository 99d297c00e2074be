package io.balsa.benchmarks.ledger;

import io.balsa.benchmarks.load.Connector;
import io.balsa.benchmarks.peer.Accounts;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Turns the generator's tokens into the ledger's commands, and predicts the checksum of the balances. The first commands open the accounts
 * in ranges. All others are transfers between random accounts, the same for every peer. One session at a time.
 */
final class Transfers {
    private static final int ACCOUNTS_PER_OPEN = 1000;
    private static final int MAX_AMOUNT = 100;

    private final UnsafeBuffer command = new UnsafeBuffer(new byte[Accounts.COMMAND_BYTES]);
    private final AtomicLong failed = new AtomicLong();
    private final int accounts;
    private volatile String lastFailure = "";
    private long sent;
    private long checksum;

    Transfers(int accounts) {
        this.accounts = accounts;
        this.checksum = LongStream.range(0, accounts)
                .map(id -> Accounts.checksum(id, Accounts.OPENING_BALANCE, 0))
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
                return send(opened, Math.min(opened + ACCOUNTS_PER_OPEN, accounts), Accounts.OPEN);
            }
            long from = Math.floorMod(Accounts.mix(2 * sent), accounts);
            long to = Math.floorMod(Accounts.mix(2 * sent + 1), accounts);
            long amount = 1 + sent % MAX_AMOUNT;
            if (!send(from, to, amount)) {
                return false;
            }
            checksum += Accounts.checksum(from, -amount, 1) + Accounts.checksum(to, amount, 1);
            return true;
        }

        private boolean send(long from, long to, long amount) {
            command.putLong(Accounts.FROM, from);
            command.putLong(Accounts.TO, to);
            command.putLong(Accounts.AMOUNT, amount);
            boolean isTaken = session.offer(command, Accounts.COMMAND_BYTES);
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
