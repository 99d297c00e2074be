package io.balsa.examples.orderbook;

import io.balsa.examples.orderbook.Report.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Open orders and price-time matching. This is plain single-threaded code that knows nothing about replication. */
final class Book {
    private static final Comparator<Order> BY_PRICE = Comparator.comparingInt(Order::price);

    // Best price first, and the earliest order first within a price.
    private final NavigableSet<Order> bids = new TreeSet<>(BY_PRICE.reversed().thenComparingLong(Order::id));
    private final NavigableSet<Order> asks = new TreeSet<>(BY_PRICE.thenComparingLong(Order::id));

    // For lookups only. The iteration order of a HashMap is not guaranteed to be the same on all replicas.
    private final Map<Long, Order> byId = new HashMap<>();

    /** Trades the order against the other side, at the prices of the resting orders, and adds any remainder to the book. */
    Report place(Order order) {
        NavigableSet<Order> opposite = orders(order.side().opposite());
        int filled = 0;
        long value = 0;
        while (filled < order.quantity()
                && !opposite.isEmpty()
                && order.accepts(opposite.first().price())) {
            Order resting = opposite.first();
            int traded = Math.min(order.quantity() - filled, resting.quantity());
            filled += traded;
            value += (long) traded * resting.price();
            remove(resting);
            if (traded < resting.quantity()) {
                add(resting.reducedBy(traded)); // same id, so it keeps its priority
            }
        }
        if (filled == order.quantity()) {
            return new Report(Status.FILLED, order.id(), filled, value);
        }
        add(order.reducedBy(filled));
        return new Report(Status.RESTING, order.id(), filled, value);
    }

    Report cancel(long orderId) {
        Order order = byId.get(orderId);
        if (order == null) {
            return new Report(Status.NOT_FOUND, orderId, 0, 0);
        }
        remove(order);
        return new Report(Status.CANCELLED, orderId, 0, 0);
    }

    /** A copy of the bids followed by the asks, each in priority order. */
    List<Order> best(int maxPerSide) {
        List<Order> best = new ArrayList<>();
        bids.stream().limit(maxPerSide).forEach(best::add);
        asks.stream().limit(maxPerSide).forEach(best::add);
        return best;
    }

    List<Order> all() {
        return best(Integer.MAX_VALUE);
    }

    /** Adds an order without matching it. */
    void add(Order order) {
        orders(order.side()).add(order);
        byId.put(order.id(), order);
    }

    private void remove(Order order) {
        orders(order.side()).remove(order);
        byId.remove(order.id());
    }

    private NavigableSet<Order> orders(Side side) {
        return side == Side.BUY ? bids : asks;
    }
}
