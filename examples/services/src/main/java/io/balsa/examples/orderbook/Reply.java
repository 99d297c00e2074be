package io.balsa.examples.orderbook;

import java.util.List;

/** What the order book answers and sends. Each has a bounded size, because an oversized one would not reach its client. */
sealed interface Reply {
    /**
     * The result of placing an order.
     *
     * @param filled the quantity that traded at once
     * @param value the sum of price times quantity over those trades
     * @param open the quantity that is now in the book
     */
    record Placed(long orderId, int filled, long value, int open) implements Reply {}

    record Cancelled(long orderId) implements Reply {}

    /** The order to cancel is not in the book. */
    record NotFound(long orderId) implements Reply {}

    /** The session has no open order at the price to withdraw from. */
    record NoOrderAt(Side side, int price) implements Reply {}

    record Invalid(String reason) implements Reply {}

    /** The answer to a query: the best orders of each side, in priority order. */
    record Depth(List<Quote> bids, List<Quote> asks) implements Reply {}

    /** An order as every client may see it. */
    record Quote(long orderId, int price, int quantity) {}

    /** A message to the owner of an order in the book, when it trades. */
    record Traded(long orderId, int price, int quantity, int open) implements Reply {}

    /** A message to the owner of an order whose time to live has passed. */
    record Expired(long orderId) implements Reply {}
}
