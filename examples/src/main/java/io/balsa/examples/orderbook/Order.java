package io.balsa.examples.orderbook;

/**
 * A limit order. It is immutable, so a snapshot can share it with the live book.
 *
 * @param id       the log index of the command that placed it; a lower id is an earlier order
 * @param price    the limit, in ticks
 * @param quantity the quantity that is still open
 */
record Order(long id, Side side, int price, int quantity) {
    Order reducedBy(int filled) {
        return new Order(id, side, price, quantity - filled);
    }

    /** Whether this order can trade at the given price. */
    boolean accepts(int tradePrice) {
        return side == Side.BUY ? tradePrice <= price : tradePrice >= price;
    }
}
