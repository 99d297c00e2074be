package io.balsa.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PendingEntriesTest {
    private final PendingEntries pending = new PendingEntries(4);
    private final Requester requester = new Requester();

    @Test
    void whoWaitsIsFoundByIndexWithTheTermItWasAppendedIn() {
        for (long index = 10; index < 200; index++) {
            pending.add(index, 3, requester.set(Requester.CLIENT, 77, index * 2));
        }
        for (long index = 10; index < 200; index++) {
            assertThat(pending.isAt(index)).isTrue();
            assertThat(pending.take(index, requester)).isEqualTo(3);
            pending.passed(index);
            assertThat(requester.kind).isEqualTo(Requester.CLIENT);
            assertThat(requester.source).isEqualTo(77);
            assertThat(requester.correlationId).isEqualTo(index * 2);
            assertThat(pending.isAt(index)).isFalse();
        }
        assertThat(pending.size()).isZero();
    }

    @Test
    void nobodyWaitsOutsideTheRun() {
        pending.add(5, 1, requester.local(9));

        assertThat(pending.isAt(4)).isFalse();
        assertThat(pending.isAt(6)).isFalse();
        assertThat(pending.isAt(5 + 4)).isFalse();
        assertThat(pending.isAt(5 + 1024)).isFalse();
    }

    @Test
    void lowerIndicesMayComeBackAfterATruncation() {
        pending.add(100, 1, requester.local(1));
        pending.add(40, 2, requester.local(2));

        assertThat(pending.isAt(100)).isTrue();
        assertThat(pending.take(40, requester)).isEqualTo(2);
        assertThat(pending.take(100, requester)).isEqualTo(1);
    }

    @Test
    void aSourceThatIsGoneIsForgotten() {
        pending.add(1, 1, requester.set(Requester.CLIENT, 7, 1));
        pending.add(2, 1, requester.set(Requester.MEMBER, 7, 2));
        pending.add(3, 1, requester.set(Requester.CLIENT, 8, 3));

        pending.removeSource(Requester.CLIENT, 7);

        assertThat(pending.isAt(1)).isFalse();
        assertThat(pending.isAt(2)).isTrue();
        assertThat(pending.isAt(3)).isTrue();
    }

    @Test
    void capacityFollowsWhatWaitsAndNotTheIndices() {
        for (long index = 1; index < 1_000_000; index++) {
            pending.add(index, 1, requester.local(index));
            if (index > 3) {
                pending.take(index - 3, requester);
                pending.passed(index - 3);
            }
        }
        assertThat(pending.high() - pending.low()).isLessThan(4);
    }
}
