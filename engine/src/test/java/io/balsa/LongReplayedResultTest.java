package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.internal.runtime.RingNetwork;
import io.balsa.testing.MemoryJournal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A result that is too long even for a replay. */
@Timeout(120)
class LongReplayedResultTest {
    private static final int LENGTH = (16 << 20) + 1;

    private static final class Verbose implements StateMachine {
        @Override
        public void apply(Command command, ResultWriter result) {
            result.putBytes(new byte[LENGTH]);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
    }

    @Test
    void aListenerIsToldItsLength() throws IOException {
        List<Long> lengths = new ArrayList<>();

        replay(new Replay.Listener() {
            @Override
            public void onResultTooLong(Command command, long length) {
                lengths.add(length);
            }
        });

        assertThat(lengths).containsExactly((long) LENGTH);
    }

    @Test
    void aListenerThatReadsItFails() {
        Replay.Listener reading = new Replay.Listener() {
            @Override
            public void onResult(Command command, DirectBuffer result) {
                result.getLong(0);
            }
        };

        assertThatThrownBy(() -> replay(reading))
                .isExactlyInstanceOf(IllegalStateException.class)
                .hasMessageContaining("the command was applied");
    }

    private static void replay(Replay.Listener listener) throws IOException {
        try (RaftNode node = RaftNode.builder(new ThreadedCluster("").config(1, 1))
                        .journal((_, _) -> new MemoryJournal())
                        .transport((_, _) -> new RingNetwork().open(1))
                        .stateMachine(new EmbeddingTest.Counter())
                        .start();
                var feed = node.tail(1)) {
            assertThat(node.submitAndWait(new byte[] {1}, Duration.ofSeconds(60))
                            .isApplied())
                    .isTrue();
            Replay.of(feed).listener(listener).run(new Verbose());
        }
    }
}
