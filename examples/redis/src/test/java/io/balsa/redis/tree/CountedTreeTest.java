package io.balsa.redis.tree;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CountedTreeTest {
    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    private static <E> List<E> all(CountedTree<E> tree) {
        return part(tree, 0, tree.size());
    }

    private static <E> List<E> part(CountedTree<E> tree, int from, int to) {
        List<E> elements = new ArrayList<>();
        tree.forEach(from, to, (element, order) -> elements.add(element));
        List<E> backwards = new ArrayList<>();
        tree.forEachBackwards(from, to, (element, order) -> backwards.add(element));
        Collections.reverse(backwards);
        assertThat(backwards).isEqualTo(elements);
        return elements;
    }

    /** Chances in a hundred to add, and where: at the front, at the end, or anywhere. */
    @ParameterizedTest
    @CsvSource({"60, 0, 100", "55, 100, 0", "70, 0, 0", "50, 40, 40", "45, 5, 5"})
    void aListIsWhatAnArrayWouldBeAndCopiesStay(int adding, int atFront, int atEnd) {
        Random random = new Random(adding);
        CountedTree<Integer> tree = new CountedTree<>(false);
        List<Integer> model = new ArrayList<>();
        List<CountedTree<Integer>> copies = new ArrayList<>();
        List<List<Integer>> models = new ArrayList<>();
        for (int i = 0; i < 60_000; i++) {
            int chance = random.nextInt(100);
            boolean adds = model.size() < 20 || random.nextInt(100) < (i / 20_000 == 1 ? 100 - adding : adding);
            int places = model.size() + (adds ? 1 : 0);
            int at = chance < atFront ? 0 : chance < atFront + atEnd ? places - 1 : random.nextInt(places);
            if (adds) {
                tree.add(at, i, 0);
                model.add(at, i);
            } else if (random.nextInt(4) == 0) {
                tree.replace(at, i);
                model.set(at, i);
            } else {
                assertThat(tree.remove(at)).isEqualTo(model.remove(at));
            }
            if (i % 9_000 == 8_999) {
                copies.add(tree);
                models.add(List.copyOf(model));
                tree = tree.copy();
            }
        }
        assertThat(all(tree)).isEqualTo(model);
        for (int i = 0; i < copies.size(); i++) {
            assertThat(all(copies.get(i))).isEqualTo(models.get(i));
        }
        for (int i = 0; i < 200; i++) {
            int from = random.nextInt(model.size());
            int to = from + random.nextInt(model.size() - from + 1);
            assertThat(part(tree, from, to)).isEqualTo(model.subList(from, to));
            assertThat(tree.get(from)).isEqualTo(model.get(from));
        }
    }

    @Test
    void aSortedTreeFindsEachNameAndWhereAnotherBelongs() {
        Random random = new Random(5);
        CountedTree<byte[]> tree = new CountedTree<>(true);
        TreeSet<String> model = new TreeSet<>();
        for (int i = 0; i < 80_000; i++) {
            String name = Integer.toString(random.nextInt(9_000));
            // Few orders, so that names decide too.
            byte[] bytes = bytes(name);
            int at = tree.search(name.length(), bytes, bytes.length);
            String key = name.length() + name;
            assertThat(at >= 0).isEqualTo(model.contains(key));
            if (at < 0 && random.nextInt(9) != 0) {
                tree.add(-at - 1, bytes, name.length());
                model.add(key);
            } else if (at >= 0 && random.nextInt(3) == 0) {
                tree.remove(at);
                model.remove(key);
            }
        }
        assertThat(all(tree))
                .map(name -> name.length + new String(name, ISO_8859_1))
                .containsExactlyElementsOf(model);
    }

    @Test
    void descendingNamesInTheMiddleFillTheirNodes() {
        CountedTree<byte[]> tree = new CountedTree<>(true);
        for (int i = 0; i < 1000; i++) {
            tree.add(tree.size(), bytes("x"), i < 500 ? 0 : Long.MAX_VALUE);
        }
        for (int i = 100_000; i > 0; i--) {
            byte[] name = bytes("x");
            tree.add(-tree.search(i, name, 1) - 1, name, i);
        }
        List<Long> orders = new ArrayList<>();
        tree.forEach(0, tree.size(), (element, order) -> orders.add(order));
        assertThat(orders).hasSize(101_000).isSorted();
    }
}
