package io.balsa.redis.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RemoveIfTest {
    private static final byte[] NAME = {};

    private static List<Long> ordersOf(CountedTree<byte[]> tree) {
        List<Long> orders = new ArrayList<>();
        tree.forEach(0, tree.size(), (element, order) -> orders.add(order));
        return orders;
    }

    /** 40,000 elements take three levels. */
    @Test
    void visitsOnlyTheRangeAndLeavesASearchableTreeAndAnEarlierCopyAsItWas() {
        Random random = new Random(1);
        for (int round = 0; round < 12; round++) {
            CountedTree<byte[]> original = new CountedTree<>(true);
            for (int i = 0; i < 40_000; i++) {
                original.add(i, NAME, i);
            }
            List<Long> all = ordersOf(original);
            List<Long> model = new ArrayList<>(all);
            CountedTree<byte[]> tree = original.copy();
            for (int step = 0; step < 5; step++) {
                int to = step == 4 ? model.size() : random.nextInt(model.size() + 1);
                int from = step == 4 ? 0 : random.nextInt(to + 1);
                int percent = step == 4 || random.nextBoolean() ? 100 : random.nextInt(100);
                List<Long> range = model.subList(from, to);
                List<Long> visited = new ArrayList<>();

                tree.removeIf(from, to, (element, order) -> visited.add(order) && order % 100 < percent);

                assertThat(visited).isEqualTo(range);
                range.removeIf(order -> order % 100 < percent);
                tree.add(tree.size(), NAME, 50_000 + step);
                model.add(50_000L + step);
                assertThat(ordersOf(tree)).isEqualTo(model);
                for (int at = 0; at < model.size(); at += 37) {
                    assertThat(tree.search(model.get(at), NAME, 0)).isEqualTo(at);
                }
            }
            assertThat(ordersOf(original)).isEqualTo(all);
        }
    }
}
