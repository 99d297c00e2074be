package io.balsa.benchmarks.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.benchmarks.load.SteadyLoad;
import io.balsa.benchmarks.peer.Accounts;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

class TransfersTest {
    private static final int ACCOUNTS = 2500;
    private static final long SECOND_NS = 1_000_000_000;

    private final Transfers transfers = new Transfers(ACCOUNTS, false);
    private final long[] balances = new long[ACCOUNTS];
    private final long[] counts = new long[ACCOUNTS];

    @Test
    void balancesThatAreWrongOnAllReplicasAreDetectedThoughTheirTotalIsRight() throws Exception {
        send(-1);
        transfers.verify(List.of(checksum(), checksum()));

        balances[1]++;
        balances[2]--;

        assertThatIllegalStateException().isThrownBy(() -> transfers.verify(List.of(checksum(), checksum())));
    }

    @Test
    void afterAFailedCommandTheReplicasMustStillAgree() throws Exception {
        send(50);

        assertThat(transfers.failed()).isOne();
        transfers.verify(List.of(checksum(), checksum()));
        assertThatIllegalStateException().isThrownBy(() -> transfers.verify(List.of(checksum(), checksum() + 1)));
    }

    private void send(long failingToken) throws Exception {
        try (SteadyLoad load = SteadyLoad.start(
                10_000, Accounts.COMMAND_BYTES, transfers.over(replies -> new ArrayLedger(replies, failingToken)))) {
            load.awaitDueBy(SECOND_NS / 50);
            load.drain();
        }
    }

    private long checksum() {
        return IntStream.range(0, ACCOUNTS)
                .mapToLong(id -> Accounts.checksum(id, balances[id], counts[id]))
                .sum();
    }

    /** Refuses every third offer. */
    private final class ArrayLedger implements Session {
        private final Replies replies;
        private final long failingToken;
        private int offers;

        ArrayLedger(Replies replies, long failingToken) {
            this.replies = replies;
            this.failingToken = failingToken;
        }

        @Override
        public boolean offer(DirectBuffer command, int length) {
            if (++offers % 3 == 0) {
                return false;
            }
            long token = command.getLong(0, ByteOrder.LITTLE_ENDIAN);
            if (token == failingToken) {
                replies.onFailure("lost");
            } else {
                apply(
                        (int) command.getLong(Accounts.FROM),
                        (int) command.getLong(Accounts.TO),
                        command.getLong(Accounts.AMOUNT));
                replies.onReply(token);
            }
            return true;
        }

        private void apply(int from, int to, long amount) {
            if (amount == Accounts.OPEN) {
                Arrays.fill(balances, from, to, Accounts.OPENING_BALANCE);
            } else {
                balances[from] -= amount;
                balances[to] += amount;
                counts[from]++;
                counts[to]++;
            }
        }

        @Override
        public boolean bringsAnswers() {
            return false;
        }

        @Override
        public void poll() {}

        @Override
        public void close() {}
    }
}
