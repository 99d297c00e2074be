package io.balsa.internal.client;

import static io.balsa.internal.client.Heard.EVICTED;
import static io.balsa.internal.client.Heard.MISSED;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteOrder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Each message is heard once and in order, and a gap is told wherever it is. */
class OwnMessagesTest {
    private static final long SESSION = 7;

    private final Heard heard = new Heard();
    private final OwnMessages messages = new OwnMessages();

    OwnMessagesTest() {
        messages.deliverTo(heard);
        messages.follow(SESSION);
    }

    private void message(long session, long... numbers) {
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[2 * Long.BYTES]);
        for (long number : numbers) {
            buffer.putLong(Long.BYTES, number, ByteOrder.LITTLE_ENDIAN);
            messages.onMessage(
                    new SessionMessage().to(session, number).at(100 + number).payload(buffer, Long.BYTES, Long.BYTES));
        }
    }

    @Test
    void whatComesAgainOrLateIsHeardOnce() {
        message(SESSION, 1, 2, 2, 1, 3);
        assertThat(heard.numbers).containsExactly(1L, 2L, 3L);
        assertThat(heard.indexes).containsExactly(101L, 102L, 103L);
    }

    @Test
    void aGapIsToldBeforeWhatComesBehindIt() {
        message(SESSION, 2, 3, 5);
        assertThat(heard.numbers).containsExactly(MISSED, 2L, 3L, MISSED, 5L);
    }

    @Test
    void aGapAtTheEndIsToldByTheNewestNumber() {
        message(SESSION, 1);
        messages.onNewest(SESSION, 1);
        messages.onNewest(SESSION, 3);
        messages.onNewest(SESSION, 3);
        message(SESSION, 2, 3, 4);
        assertThat(heard.numbers).containsExactly(1L, MISSED, 4L);
    }

    @Test
    void whatFindsNoRoomAndIsNotRepeatedIsToldAsMissed() {
        message(SESSION, 1);
        heard.hasRoom = false;
        message(SESSION, 2, 3);
        messages.follow(SESSION);
        heard.hasRoom = true;
        message(SESSION, 4);
        assertThat(heard.numbers).containsExactly(1L, MISSED, 4L);
    }

    @Test
    void aLostFrameIsAskedForOnceInEachRound() {
        message(SESSION, 1);
        assertThat(messages.takesFrame(SESSION, 2, 0)).isFalse();
        assertThat(messages.takesFrame(SESSION, 3, 0)).isFalse();
        assertThat(messages.round()).isEqualTo(2);
        assertThat(messages.takesFrame(SESSION, 2, 2)).isFalse();
        assertThat(messages.round()).isEqualTo(4);
        assertThat(messages.takesFrame(SESSION, 1, 0)).isTrue();
    }

    @Test
    void theEndOfASessionIsAGap() {
        message(SESSION, 1);
        messages.follow(0);
        messages.follow(9);
        message(SESSION, 2);
        message(9, 1);
        assertThat(heard.numbers).containsExactly(1L, MISSED, 1L);
    }

    @Test
    void anEvictionIsToldOnceAndBeforeItsGapWhenThereIsRoom() {
        heard.hasRoom = false;
        messages.onEvicted(SESSION);
        heard.hasRoom = true;
        messages.follow(0);
        messages.onEvicted(SESSION);
        assertThat(heard.numbers).containsExactly(EVICTED, MISSED);
    }

    @Test
    void anEvictionIsToldAlsoIfTheEndWasKnownBefore() {
        messages.follow(0);
        messages.follow(9);
        messages.onEvicted(SESSION);
        message(9, 1);
        assertThat(heard.numbers).containsExactly(MISSED, EVICTED, MISSED, 1L);
    }

    @Test
    void messagesToOthersAreNotHeard() {
        message(8, 1, 2);
        messages.onEvicted(8);
        messages.onNewest(8, 5);
        assertThat(heard.numbers).isEmpty();
    }
}
