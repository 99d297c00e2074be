package io.balsa.typed;

import io.balsa.api.Command;
import io.balsa.typed.annotation.Default;
import io.balsa.typed.annotation.Removed;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;

/** Sums up amounts, and publishes events for each. Its releases differ only in those. */
class Till<E> extends TypedStateMachine<Long, String, Long, Long> {
    static final String TOPIC = "till";
    static final Protocol<Long, String, Long> BINARY = Protocol.binary(Long.class, String.class, Long.class);
    static final Protocol<Long, String, Long> JSON = Protocol.of(Long.class, String.class, Long.class);

    final transient EventType<E> type;
    private final LongFunction<List<E>> events;

    sealed interface First {
        enum Coin {
            CENT
        }

        record Item(String name) {}

        record Paid(long amount, Set<Item> items, NavigableSet<Long> notes) implements First {}

        record Changed(Coin coin) implements First {}
    }

    /** Has more components, another case and another constant. */
    sealed interface Second {
        enum Coin {
            CENT,
            EURO
        }

        record Item(@Default("0") int aisle, String name) {}

        record Paid(long amount, Optional<NavigableSet<Long>> fees, Set<Item> items, NavigableSet<Long> notes)
                implements Second {}

        record Changed(Coin coin) implements Second {}

        record Total(long sum) implements Second {}
    }

    @Removed("Changed")
    sealed interface WithoutChange {
        record Paid(long amount, Set<First.Item> items, NavigableSet<Long> notes) implements WithoutChange {}
    }

    Till(Protocol<Long, String, Long> protocol, Class<E> type, LongFunction<List<E>> events) {
        this(protocol.withEvents(type).events(type), protocol.withEvents(type), events);
    }

    private Till(EventType<E> type, Protocol<Long, String, Long> protocol, LongFunction<List<E>> events) {
        super(protocol, Long.class, 0L);
        this.type = type;
        this.events = events;
    }

    static TypedStateMachine<Long, String, Long, Long> withoutEvents(Protocol<Long, String, Long> protocol) {
        return new TypedStateMachine<>(protocol, Long.class, 0L) {
            @Override
            protected Long apply(Long amount, Command entry) {
                return state += amount;
            }

            @Override
            protected Long query(String query) {
                return state;
            }
        };
    }

    static Till<First> first(Protocol<Long, String, Long> protocol) {
        return new Till<>(protocol, First.class, Till::firstEvents);
    }

    static List<First> firstEvents(long amount) {
        Set<First.Item> items = Set.of(new First.Item("a"), new First.Item("b"));
        return List.of(new First.Paid(amount, items, descending(5, 10)), new First.Changed(First.Coin.CENT));
    }

    static Till<Second> second(Protocol<Long, String, Long> protocol) {
        return new Till<>(protocol, Second.class, Till::secondEvents);
    }

    /** Its items sort differently by their new component. */
    static List<Second> secondEvents(long amount) {
        Set<Second.Item> items = Set.of(new Second.Item(2, "a"), new Second.Item(1, "b"));
        return List.of(
                new Second.Total(amount),
                new Second.Paid(amount, Optional.of(descending(1, 2)), items, descending(5, 10)),
                new Second.Changed(Second.Coin.EURO),
                new Second.Changed(Second.Coin.CENT));
    }

    static NavigableSet<Long> descending(long first, long second) {
        NavigableSet<Long> values = new TreeSet<>(Comparator.reverseOrder());
        values.addAll(List.of(first, second));
        return values;
    }

    @Override
    protected Long apply(Long amount, Command entry) {
        publishAll(amount);
        return state += amount;
    }

    final void publishAll(long amount) {
        events.apply(amount).forEach(event -> publish(type, TOPIC, event));
    }

    @Override
    protected Long query(String query) {
        return state;
    }
}
