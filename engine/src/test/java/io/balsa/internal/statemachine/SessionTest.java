package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.wire.ResultBlock;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SessionTest {
    private final Session session = new Session(5, 1000, 100, new BlockPool());

    private static Sessions open(long... ids) {
        Sessions sessions = new Sessions();
        for (long id : ids) {
            sessions.open(id, 1000, 100);
        }
        return sessions;
    }

    private static Session find(@Nullable Sessions sessions, long id) {
        return Objects.requireNonNull(Objects.requireNonNull(sessions).find(id));
    }

    /** An earlier release reads them as long as nothing was sent. */
    @Test
    void asBytesSessionsHoldHowManyMessagesWereSentAndNothingWhereNoneWas() {
        Sessions sessions = open(2, 3, 4);
        byte[] withoutMessages = Sections.bytesOf(sessions::write);
        find(sessions, 2).messages(1);
        find(sessions, 4).messages(7);
        byte[] bytes = Sections.bytesOf(sessions::write);
        assertThat(bytes).hasSize(withoutMessages.length + 5 * Long.BYTES).startsWith(withoutMessages);
        assertThat(LongStream.of(2, 3, 4)
                        .map(id -> find(Sections.sessionsIn(bytes), id).messages()))
                .containsExactly(1L, 0L, 7L);
        assertThat(find(Sections.sessionsIn(withoutMessages), 4).messages()).isZero();
        for (int length = withoutMessages.length + 1; length < bytes.length; length++) {
            boolean isWhole = (length - withoutMessages.length) % (2 * Long.BYTES) == Long.BYTES;
            assertThat(Sections.sessionsIn(Arrays.copyOf(bytes, length)) != null)
                    .isEqualTo(isWhole);
        }
    }

    @Test
    void asBytesSessionsEndWithAMarkOnceABatchWasApplied() {
        Sessions withMessages = open(2, 3);
        find(withMessages, 3).messages(7);
        for (Sessions sessions : List.of(open(), open(2), withMessages)) {
            byte[] before = Sections.bytesOf(sessions::write);
            sessions.onBatch();
            byte[] after = Sections.bytesOf(sessions::write);

            assertThat(Arrays.copyOf(after, after.length - Long.BYTES)).isEqualTo(before);
            assertThat(Objects.requireNonNull(Sections.sessionsIn(before)).hasBatches())
                    .isFalse();
            assertThat(Objects.requireNonNull(Sections.sessionsIn(after)).hasBatches())
                    .isTrue();
            assertThat(Sections.bytesOf(Objects.requireNonNull(Sections.sessionsIn(after))::write))
                    .isEqualTo(after);
        }
    }

    /** Of a snapshot that was damaged, or written by something else. */
    @Test
    void bytesThatNameACommandTwiceAreNoSession() {
        Sessions sessions = open(2);
        UnsafeBuffer result = new UnsafeBuffer(new byte[3]);
        find(sessions, 2).results.keep(5, new ResultBlock().single(result, 0, 3).at(50, 3, false));
        byte[] once = Sections.bytesOf(sessions::write);
        int head = 5 * Long.BYTES;
        ByteBuffer twice =
                ByteBuffer.allocate(2 * once.length - head - Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        twice.put(once)
                .put(once, head + Integer.BYTES, once.length - head - Integer.BYTES)
                .putInt(head, 2);
        assertThat(Sections.sessionsIn(once)).isNotNull();
        assertThat(Sections.sessionsIn(twice.array())).isNull();
    }

    @Test
    void itEndsSomeTimeAfterItsLastCommand() {
        assertThat(session.endsAtMs()).isEqualTo(1100);
        session.touch(500);
        session.touch(300);
        assertThat(session.endsAtMs()).isEqualTo(1500);
    }
}
