package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.internal.wire.FeedEvent;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FeedStateTest {
    /** As 0.9.0 wrote them: every event from index 5 on, which are timers at the indexes 7, 7 and 9. */
    private static ByteBuffer eventsInASnapshot(int kind) {
        ByteBuffer bytes = ByteBuffer.allocate(12 + 3 * (8 + FeedEvent.LENGTH)).order(ByteOrder.LITTLE_ENDIAN);
        bytes.putLong(5).putInt(3);
        int timer = 0;
        for (long index : new long[] {7, 7, 9}) {
            bytes.putLong(index).putInt(kind).putInt(0).putLong(++timer).putLong(1000 * index);
        }
        return bytes.flip();
    }

    @Test
    void theEventsInASnapshotOfAnEarlierReleaseGoToTheStore() {
        FeedEvents events = new FeedEvents();
        events.read(eventsInASnapshot(0));
        events.onRestored(20);
        assertThat(events.quietFrom()).isEqualTo(5);
        List<String> stored = new ArrayList<>();

        events.recordTo(new ListedEvents(
                stored, event -> event.kind + " " + event.subject + " at " + event.index + ", " + event.timeMs));

        assertThat(stored).containsExactly("TIMER 1 at 7, 7000", "TIMER 2 at 7, 7000", "TIMER 3 at 9, 9000");
        assertThat(events.quietFrom()).isEqualTo(10);
    }

    @Test
    void anUnknownKindInASnapshotIsRefused() {
        assertThatThrownBy(() -> new FeedEvents().read(eventsInASnapshot(FeedEvent.Kind.values().length)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void rejectionsAreFoundFromAnyIndexUntilTheLogIsPurged() {
        long[] rejected = {1, 63, 64, 65, 127, 1000, 1001};
        FeedState state = new FeedState();
        LongStream.of(rejected).forEach(state::onRejected);

        for (long first : new long[] {1, 65, 128}) {
            state.onPurged(first);
            LongStream.rangeClosed(first, 1100)
                    .forEach(from -> assertThat(state.nextRejected(from))
                            .isEqualTo(LongStream.of(rejected)
                                    .filter(index -> index >= from)
                                    .min()
                                    .orElse(Long.MAX_VALUE)));
        }
        assertThat(state.nextRejected(1)).isEqualTo(1000);
    }

    @Test
    void aStateThatWasSavedInsideABatchSkipsNothingAfterIt() {
        FeedState saved = new FeedState();
        saved.skip(2, 3);
        saved.skip(5, 9);
        saved.skip(12, 13);

        saved.onRestored(6);

        assertThat(LongStream.rangeClosed(1, 13).filter(saved::isSkipped)).containsExactly(2L, 3L, 5L, 6L);
    }
}
