package io.balsa.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class PendingEntriesTest {
    private final PendingEntries pending = new PendingEntries();
    private final Requester requester = new Requester();

    @Test
    void requestersComeInTheOrderOfTheLogWithTheTermOfTheirEntry() {
        for (long index = 10; index < 2000; index += 10) {
            pending.add(index, index / 100, requester.set(Requester.CLIENT, 77, index * 2));
        }
        for (long index = 10; index < 2000; index += 10) {
            assertThat(pending.firstIndex()).isEqualTo(index);
            assertThat(pending.firstTerm()).isEqualTo(index / 100);
            assertThat(pending.first(new Requester()).correlationId).isEqualTo(index * 2);
            assertThat(pending.removeFirst(requester).correlationId).isEqualTo(index * 2);
            assertThat(requester.kind).isEqualTo(Requester.CLIENT);
            assertThat(requester.source).isEqualTo(77);
        }
        assertThat(pending.size()).isZero();
    }

    @Test
    void withoutRequestersNoIndexIsAwaited() {
        pending.add(5, 1, requester.local(9));
        pending.removeFirst(requester);

        assertThat(pending.firstIndex()).isEqualTo(Long.MAX_VALUE);
        assertThat(pending.lastIndex()).isZero();
    }

    @Test
    void lowerIndexesMayComeBackAfterATruncation() {
        pending.add(30, 1, requester.local(1));
        pending.add(100, 1, requester.local(2));

        assertThat(pending.removeLast(requester).correlationId).isEqualTo(2);
        assertThat(pending.lastIndex()).isEqualTo(30);
        pending.add(40, 2, requester.local(3));

        assertThat(pending.removeFirst(requester).correlationId).isEqualTo(1);
        assertThat(pending.firstIndex()).isEqualTo(40);
        assertThat(pending.firstTerm()).isEqualTo(2);
    }

    @Test
    void aSourceThatIsGoneIsForgotten() {
        pending.add(1, 1, requester.set(Requester.CLIENT, 7, 1));
        pending.add(2, 1, requester.set(Requester.MEMBER, 7, 2));
        pending.add(3, 1, requester.set(Requester.CLIENT, 8, 3));
        pending.add(4, 1, requester.set(Requester.CLIENT, 7, 4));

        pending.removeSource(Requester.CLIENT, 7);

        assertThat(pending.size()).isEqualTo(2);
        assertThat(pending.firstIndex()).isEqualTo(2);
        assertThat(pending.lastIndex()).isEqualTo(3);
    }

    @Test
    void memoryFollowsWhatWaitsAndNotTheIndexes() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        long outOfOrder = 0;
        for (long entry = 1; entry < 200_000; entry++) {
            pending.add(100 * entry, 1, requester.local(entry));
            if (entry > 3 && pending.removeFirst(requester).correlationId != entry - 3) {
                outOfOrder++;
            }
        }

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(100_000);
        assertThat(outOfOrder).isZero();
    }
}
