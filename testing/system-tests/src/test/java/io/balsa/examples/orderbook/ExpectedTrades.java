package io.balsa.examples.orderbook;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.examples.orderbook.MarketEvent.Trade;
import io.balsa.examples.orderbook.Reply.Placed;
import io.balsa.examples.orderbook.Request.Place;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/** Derives the trades from the callers' results. A result has only their sums, so this matches the orders again, without the book's code. */
final class ExpectedTrades {
    final List<Trade> trades = new ArrayList<>();

    private final Queue<Open> bids =
            new PriorityQueue<>(Comparator.comparingInt(Open::price).reversed().thenComparingLong(Open::id));
    private final Queue<Open> asks =
            new PriorityQueue<>(Comparator.comparingInt(Open::price).thenComparingLong(Open::id));

    private record Open(long id, int price, int quantity) {}

    /** In the order of the ids. */
    void add(Place order, Placed result) {
        boolean buys = order.side() == Side.BUY;
        Queue<Open> opposite = buys ? asks : bids;
        int open = order.quantity();
        long value = 0;
        while (open > 0
                && opposite.peek() instanceof Open best
                && (buys ? best.price <= order.price() : best.price >= order.price())) {
            int quantity = Math.min(open, best.quantity);
            opposite.remove();
            if (quantity < best.quantity) {
                opposite.add(new Open(best.id, best.price, best.quantity - quantity));
            }
            open -= quantity;
            value += (long) quantity * best.price;
            trades.add(
                    buys
                            ? new Trade(result.orderId(), best.id, best.price, quantity)
                            : new Trade(best.id, result.orderId(), best.price, quantity));
        }
        if (open > 0) {
            (buys ? bids : asks).add(new Open(result.orderId(), order.price(), open));
        }
        assertThat(result).isEqualTo(new Placed(result.orderId(), order.quantity() - open, value, open));
    }

    int offeredQuantity() {
        return asks.stream().mapToInt(Open::quantity).sum();
    }
}
