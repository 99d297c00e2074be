package io.balsa.examples.orderbook;

import io.balsa.examples.orderbook.Reply.Depth;
import io.balsa.examples.orderbook.Reply.Placed;
import io.balsa.examples.orderbook.Reply.Quote;
import io.balsa.typed.Table;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Open orders and price-time matching. This is the replicated state: plain single-threaded code that knows nothing about replication.
 *
 * @param bids the best price first, and the earliest order first within a price; likewise the asks
 * @param bySession the orders that end with their session
 */
record Book(
        Table<Long, Order> orders, Table<Key, Boolean> bids, Table<Key, Boolean> asks, Table<Key, Boolean> bySession) {
    /** The key of an index, which is sorted by rank and then by id. The values of an index are not used. */
    record Key(long rank, long orderId) {}

    interface TradeListener {
        /** @param resting the order in the book, with the quantity that is open after the trade */
        void onTrade(Order resting, int quantity);
    }

    static Book empty() {
        return new Book(new Table<>(), new Table<>(), new Table<>(), new Table<>());
    }

    /** Trades the order against the other side, at the prices of the resting orders, and adds any remainder to the book. */
    Placed place(Order order, TradeListener trades) {
        Table<Key, Boolean> opposite = order.side() == Side.BUY ? asks : bids;
        int filled = 0;
        long value = 0;
        while (filled < order.quantity()
                && !opposite.isEmpty()
                && order.accepts(orderAt(opposite.firstKey()).price())) {
            Order resting = orderAt(opposite.firstKey());
            int traded = Math.min(order.quantity() - filled, resting.quantity());
            filled += traded;
            value += (long) traded * resting.price();
            remove(resting.id());
            Order rest = resting.reducedBy(traded); // same id, so it keeps its priority
            addIfOpen(rest);
            trades.onTrade(rest, traded);
        }
        addIfOpen(order.reducedBy(filled));
        return new Placed(order.id(), filled, value, order.quantity() - filled);
    }

    /** @return the order, or null if it is not in the book */
    @Nullable
    Order remove(long orderId) {
        Order order = orders.remove(orderId);
        if (order != null) {
            sideOf(order.side()).remove(priorityOf(order));
            bySession.remove(new Key(order.session(), orderId));
        }
        return order;
    }

    /** The ids of the orders that end with a session. */
    List<Long> endingWith(long session) {
        return bySession.prefixMap(session).keySet().stream().map(Key::orderId).toList();
    }

    /** The id of a session's newest order at a price. */
    Optional<Long> newestOf(long session, Side side, int price) {
        return sideOf(side).prefixMap(rankOf(side, price)).descendingKeySet().stream()
                .filter(key -> orderAt(key).session() == session)
                .map(Key::orderId)
                .findFirst();
    }

    Depth best(int maxPerSide) {
        return new Depth(quotes(bids, maxPerSide), quotes(asks, maxPerSide));
    }

    private List<Quote> quotes(Table<Key, Boolean> side, int max) {
        return side.keySet().stream()
                .limit(max)
                .map(this::orderAt)
                .map(order -> new Quote(order.id(), order.price(), order.quantity()))
                .toList();
    }

    void addIfOpen(Order order) {
        if (order.quantity() > 0) {
            orders.put(order.id(), order);
            sideOf(order.side()).put(priorityOf(order), true);
            if (order.cancelOnDisconnect()) {
                bySession.put(new Key(order.session(), order.id()), true);
            }
        }
    }

    private Order orderAt(Key key) {
        return Objects.requireNonNull(orders.get(key.orderId()));
    }

    private Table<Key, Boolean> sideOf(Side side) {
        return side == Side.BUY ? bids : asks;
    }

    private static Key priorityOf(Order order) {
        return new Key(rankOf(order.side(), order.price()), order.id());
    }

    private static long rankOf(Side side, long price) {
        return side == Side.BUY ? -price : price;
    }
}
