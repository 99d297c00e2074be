package io.balsa.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadMixTest {
    private static final int CALLS = 10_000;

    private long applied;

    @ParameterizedTest
    @CsvSource({"1, 50, 150", "50, 4800, 5200", "100, 10000, 10000"})
    void theShareOfReadsHoldsUnderBackPressure(int percent, long least, long most) throws Exception {
        assertThat(send(percent, 0)).isBetween(least, most).isEqualTo(CALLS - applied);
    }

    @Test
    void aStaleReadFailsTheRun() {
        assertThatIllegalStateException().isThrownBy(() -> send(50, 1)).withMessageContaining("is stale");
    }

    /** Returns the number of reads. */
    private long send(int percent, int lag) throws Exception {
        Recording recording = new Recording();
        ReadMix mix = new ReadMix(percent, replies -> new Counter(replies, lag), recording);
        Sender sender = new Sender(mix, recording, Long.BYTES);
        for (int i = 0; i < CALLS; i++) {
            sender.sendOne(1);
        }
        sender.awaitAll();
        return mix.reads();
    }

    /** Refuses every second read. */
    private final class Counter implements Session {
        private final Replies replies;
        private final int lag;
        private boolean isBusy;

        Counter(Replies replies, int lag) {
            this.replies = replies;
            this.lag = lag;
        }

        @Override
        public boolean offer(DirectBuffer command, int length) {
            applied++;
            replies.onReply(command.getLong(0, ByteOrder.LITTLE_ENDIAN));
            return true;
        }

        @Override
        public boolean offerRead(DirectBuffer query, int length) {
            isBusy = !isBusy;
            if (!isBusy) {
                replies.onRead(query.getLong(0, ByteOrder.LITTLE_ENDIAN), Math.max(0, applied - lag));
            }
            return !isBusy;
        }

        @Override
        public void poll() {}

        @Override
        public void rest() {}

        @Override
        public boolean bringsAnswers() {
            return false;
        }

        @Override
        public void close() {}
    }
}
