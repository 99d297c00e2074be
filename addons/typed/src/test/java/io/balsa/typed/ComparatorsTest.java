package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.api.Command;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.typed.annotation.Default;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** A sorted collection with a comparator arrives in its order, or the call fails. */
@ParameterizedClass(name = "binary: {0}")
@ValueSource(booleans = {false, true})
class ComparatorsTest {
    sealed interface Book {}

    record Bids(@Default NavigableMap<Long, Long> levels) implements Book {}

    record Prices(List<SortedSet<Long>> sides) implements Book {}

    record Persistent(TreePMap<Long, Long> levels) implements Book {}

    record PersistentPrices(TreePSet<Long> prices) implements Book {}

    record Sequenced(SequencedMap<Long, Long> levels) implements Book {}

    record Keys(NavigableSet<Level> levels) implements Book {}

    record Nested(SequencedMap<Long, Bids> bids, Optional<SortedSet<Long>> best, Map<String, SortedSet<Long>> byName)
            implements Book {}

    /** Its own order is not that of a table. */
    record Level(long price) implements Comparable<Level> {
        @Override
        public int compareTo(Level other) {
            return Long.compare(other.price, price);
        }
    }

    private final Protocol<Book, Book, Book> protocol;

    ComparatorsTest(boolean isBinary) {
        protocol = isBinary
                ? Protocol.binary(Book.class, Book.class, Book.class)
                : Protocol.of(Book.class, Book.class, Book.class);
    }

    @Test
    void aRequestWithAComparatorFailsInTheCaller() {
        List<Book> books = new ArrayList<>(books(levels(Comparator.reverseOrder())));
        books.add(new Bids(new TreeMap<>(Comparator.reverseOrder())));
        for (Book book : books) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> protocol.encodeCommand(book))
                    .withMessageContainingAll("Comparator", "Sequenced");
            assertThatIllegalArgumentException().isThrownBy(() -> protocol.encodeQuery(book));
        }
    }

    @Test
    void aSequencedMapKeepsAnyOrder() {
        byte[] bytes = protocol.encodeCommand(new Sequenced(levels(Comparator.reverseOrder())));

        assertThat(protocol.commands.decode(bytes, 0, bytes.length).toString()).contains("{101=3, 100=2, 99=1}");
    }

    @Test
    void repliesKeepAnAscendingOrDescendingOrder() {
        NavigableMap<Long, Long> ascending = levels(Comparator.naturalOrder());
        for (var levels : List.of(ascending, ascending.descendingMap())) {
            for (Book book : books(levels)) {
                assertThat(replies(book)).hasSize(3).map(Book::toString).containsOnly(book.toString());
            }
        }
    }

    @Test
    void aReplyInAnotherOrderFailsInTheCaller() {
        for (Book book : books(levels(Comparator.comparing(Object::toString)))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> replies(book))
                    .withMessageContainingAll("was applied", "Comparator", "Sequenced");
        }
    }

    @Test
    void aDescendingOrderIsKeptWithOneRowOrNone() {
        for (NavigableMap<Long, Long> rows : List.<NavigableMap<Long, Long>>of(new TreeMap<>(), new Table<>())) {
            for (int size = 0; size < 2; rows.put(100L, 1L), size++) {
                for (Book book : books(rows.descendingMap())) {
                    assertThat(replies(book)).map(ComparatorsTest::orders).containsOnly(orders(book));
                }
            }
        }
    }

    @Test
    void eachCollectionOfAReplyKeepsItsOwnOrder() {
        TreeSet<Long> one = new TreeSet<>(Set.of(1L));
        TreeSet<Long> two = new TreeSet<>(Set.of(1L, 2L));
        SequencedMap<Long, Bids> bids = new LinkedHashMap<>();
        bids.put(1L, new Bids(new TreeMap<>(Comparator.reverseOrder())));
        bids.put(2L, new Bids(new TreeMap<>()));
        List<Book> books = List.of(
                new Prices(List.of(one, two.reversed(), one.reversed(), two, new TreeSet<>(), one.reversed())),
                new Nested(bids, Optional.of(one), Map.of("a", two, "b", one.reversed(), "c", two.reversed())),
                new Nested(bids, Optional.of(one.reversed()), Map.of("a", one, "b", two.reversed())));

        for (Book book : books) {
            assertThat(replies(book)).map(ComparatorsTest::orders).containsOnly(orders(book));
        }
    }

    @Test
    void theRecordKeysOfATableKeepTheirOrder() {
        Table<Level, Long> table = new Table<>();
        for (long price = 0; price < 3; table.put(new Level(price++), 1L)) {
            for (Book book : List.of(new Keys(table.navigableKeySet()), new Keys(table.descendingKeySet()))) {
                assertThat(replies(book)).map(ComparatorsTest::orders).containsOnly(orders(book));
            }
        }
    }

    @Test
    void anotherComparatorFailsInTheCallerThoughTheKeysAscend() {
        NavigableMap<Long, Long> levels = new TreeMap<>(Comparator.comparing(Object::toString));
        for (long key = 1; key < 4; levels.put(key++, 1L)) {
            for (Book book : books(levels)) {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> replies(book))
                        .withMessageContainingAll("was applied", "Comparator", "Sequenced");
            }
        }
    }

    @Test
    void shortCollectionsOfBothOrdersInAPlainMapFailInTheCaller() {
        TreeSet<Long> one = new TreeSet<>(Set.of(1L));
        Book book = new Nested(new LinkedHashMap<>(), Optional.empty(), Map.of("a", one, "b", one.reversed()));

        assertThatIllegalArgumentException().isThrownBy(() -> replies(book)).withMessageContaining("Sequenced");
    }

    /** The keys of every sorted collection, and how it would order two others. */
    @SuppressWarnings("unchecked")
    private static String orders(Object value) {
        return switch (value) {
            case Bids bids -> orders(bids.levels.navigableKeySet());
            case Prices prices -> orders(prices.sides);
            case Persistent persistent -> orders(new TreeMap<>(persistent.levels).navigableKeySet());
            case PersistentPrices persistent -> orders(persistent.prices);
            case Keys keys -> orders(keys.levels, new Level(-2), new Level(-1));
            case Nested nested ->
                orders(List.of(
                        nested.bids.values(), nested.best.stream().toList(), new TreeMap<>(nested.byName).values()));
            case SortedSet<?> set -> orders((SortedSet<Long>) set, -2L, -1L);
            default ->
                ((Collection<?>) value)
                        .stream().map(ComparatorsTest::orders).toList().toString();
        };
    }

    private static <T> String orders(SortedSet<T> set, T one, T other) {
        TreeSet<T> copy = new TreeSet<>(set);
        copy.addAll(List.of(one, other));
        return copy.toString();
    }

    private static NavigableMap<Long, Long> levels(Comparator<Long> order) {
        NavigableMap<Long, Long> levels = new TreeMap<>(order);
        levels.putAll(Map.of(99L, 1L, 100L, 2L, 101L, 3L));
        return levels;
    }

    private static List<Book> books(NavigableMap<Long, Long> levels) {
        return List.of(
                new Bids(levels),
                new Prices(List.of(levels.navigableKeySet())),
                new Persistent(TreePMap.fromSortedMap(levels)),
                new PersistentPrices(TreePSet.fromSortedSet(levels.navigableKeySet())));
    }

    /** The book as a client receives it in a result, an answer and a message. */
    private List<Book> replies(Book book) {
        SimulationOptions options = SimulationOptions.of(1)
                .stateMachine(() -> new TypedStateMachine<Book, Book, Book, Long>(protocol, Long.class, 0L) {
                    @Override
                    protected Book apply(Book command, Command entry) {
                        send(entry.session(), book);
                        return book;
                    }

                    @Override
                    protected Book query(Book query) {
                        return book;
                    }
                });
        try (Simulation simulation = new Simulation(1, options)) {
            SimClient client = simulation.remoteClient();
            byte[] request = protocol.encodeCommand(new Prices(List.of()));
            var result = simulation.await(client.propose(request)).requireOutcome();
            var answer = simulation.await(client.query(request)).requireOutcome();
            simulation.advance(Duration.ofMillis(100));
            return List.of(
                    protocol.decode(result).result(),
                    protocol.decode(answer).result(),
                    protocol.decodeMessage(client.messages().getFirst()));
        }
    }
}
