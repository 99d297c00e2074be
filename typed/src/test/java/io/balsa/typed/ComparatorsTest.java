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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.SortedSet;
import java.util.TreeMap;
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
