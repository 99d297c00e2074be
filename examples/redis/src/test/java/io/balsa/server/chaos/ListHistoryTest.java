package io.balsa.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ListHistoryTest {
    private final ListHistory list = new ListHistory(0);

    private @Nullable String read(Integer... elements) {
        return list.endRead(list.beginRead(), List.of(elements));
    }

    @Test
    void concurrentAppendsHaveAnyOrderButOnlyOne() {
        list.beginAppend();
        list.beginAppend();
        list.onAcknowledged(1);
        list.onAcknowledged(2);
        assertThat(read(2, 1)).isNull();
        assertThat(read(1, 2)).contains("contradicts another read");
    }

    @Test
    void consecutiveAppendsKeepTheirOrder() {
        list.onAcknowledged(list.beginAppend());
        list.beginAppend();
        assertThat(read(2, 1)).contains("has 2 ahead of an append");
        assertThat(read(1, 2)).isNull();
    }

    @Test
    void onlyAReadThatBeganEarlierMayMissAnAcknowledgedAppend() {
        ListHistory.Read early = list.beginRead();
        list.onAcknowledged(list.beginAppend());
        assertThat(read()).contains("has lost the acknowledged append of 1");
        assertThat(read(1)).isNull();
        assertThat(list.endRead(early, List.of())).isNull();
    }

    @Test
    void anAppendWithAnUnknownOutcomeMayAppearLateButNotDisappear() {
        list.beginAppend();
        list.onAcknowledged(list.beginAppend());
        assertThat(read(2)).isNull();
        assertThat(read(2, 1)).isNull();
        assertThat(read(2)).contains("contradicts another read");
    }

    @Test
    void refusedInventedAndRepeatedElementsAreReported() {
        list.onRefused(list.beginAppend());
        list.beginAppend();
        assertThat(read(1)).contains("has 1, which was refused or never sent");
        assertThat(read(3)).contains("has 3, which was refused or never sent");
        assertThat(read(2, 2)).contains("has 2 twice");
    }
}
