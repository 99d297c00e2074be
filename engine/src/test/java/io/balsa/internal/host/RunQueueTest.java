package io.balsa.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RunQueueTest {
    private static final long MS = 1_000_000;

    private final RunQueue<RunQueue.Item> queue = new RunQueue<>(1_000, 100 * MS, 0);
    private final List<RunQueue.Item> items =
            Stream.generate(RunQueue.Item::new).limit(200).toList();

    @Test
    void timersFireAsAMapOfDeadlinesSays() {
        SplittableRandom random = new SplittableRandom(1);
        Map<RunQueue.Item, Long> due = new HashMap<>();
        for (long nowNs = 0; nowNs < 20_000; nowNs++) {
            RunQueue.Item item = items.get(random.nextInt(items.size()));
            if (random.nextInt(4) == 0) {
                queue.cancelTimer(item);
                due.remove(item);
            } else {
                long dueNs = nowNs + random.nextInt(300);
                queue.addAt(item, dueNs);
                due.put(item, dueNs);
            }
            long atNs = nowNs;
            List<RunQueue.Item> expected =
                    items.stream().filter(each -> due.remove(each, atNs)).toList();
            assertThat(round(nowNs)).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    @Test
    void pacedGroupsComeAtTheRateAndASignalOvertakesThem() {
        items.forEach(queue::addPaced);
        assertThat(round(10 * MS)).containsExactlyElementsOf(items.subList(0, 11));
        assertThat(queue.signal(items.getLast())).isTrue();
        assertThat(queue.signal(items.getLast())).isFalse();
        assertThat(round(10 * MS)).containsExactly(items.getLast());
    }

    @Test
    void aGroupThatIsAlwaysReadyDoesNotStopThePacedOnes() {
        RunQueue.Item busy = new RunQueue.Item();
        items.forEach(queue::addPaced);
        List<RunQueue.Item> turned = new ArrayList<>();
        for (long nowNs = 0; nowNs < 1_000 * MS; nowNs += MS) {
            queue.add(busy);
            turned.addAll(round(nowNs));
        }
        assertThat(turned).containsAll(items);
    }

    @Test
    void onlyAFewPacedGroupsAreReadyAtATimeAndOneAfterALongWait() {
        items.forEach(queue::addPaced);
        for (long nowNs = 0; nowNs < 150 * MS; nowNs += MS) {
            queue.collect(nowNs);
        }
        assertThat(round(150 * MS)).hasSize(16);
        assertThat(round(250 * MS)).hasSize(1);
        assertThat(round(300 * MS)).hasSize(16);
    }

    @Test
    void aPacedTimerOvertakesOtherPacedGroupsAndOneThatHadItsTurnIsSkipped() {
        items.forEach(queue::addPaced);
        queue.add(items.get(1));
        assertThat(round(0)).containsExactly(items.get(1), items.get(0));
        queue.addPacedAt(items.get(0), MS);
        assertThat(round(3 * MS)).containsExactlyInAnyOrder(items.get(0), items.get(2), items.get(3));
    }

    @Test
    void pacedTimersThatAreDueTogetherComeAtTheRate() {
        items.forEach(item -> queue.addPacedAt(item, 10 * MS));
        queue.addAt(items.getLast(), 10 * MS);
        assertThat(round(10 * MS)).hasSize(12).startsWith(items.getLast());
    }

    @Test
    void onlyAReadyGroupMovesToTheFront() {
        items.subList(0, 3).forEach(queue::add);
        queue.moveToFront(items.get(1));
        queue.moveToFront(items.get(3));
        assertThat(round(0)).containsExactly(items.get(1), items.get(0), items.get(2));
    }

    private List<RunQueue.Item> round(long nowNs) {
        queue.collect(nowNs);
        List<RunQueue.Item> turned = new ArrayList<>();
        while (queue.size() > 0) {
            turned.add(queue.next());
        }
        return turned;
    }
}
