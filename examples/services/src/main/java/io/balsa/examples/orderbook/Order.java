package io.balsa.examples.orderbook;

/**
 * A limit order.
 *
 * @param id the log index of the command that placed it; a lower id is an earlier order
 * @param price the limit, in ticks
 * @param quantity the quantity that is still open
 * @param session of the client that placed it
 */
record Order(long id, Side side, int price, int quantity, long session, boolean cancelOnDisconnect) {
    Order reducedBy(int filled) {
        return new Order(id, side, price, quantity - filled, session, cancelOnDisconnect);
    }

    /** Whether this order can trade at the given price. */
    boolean accepts(int tradePrice) {
        return side == Side.BUY ? tradePrice <= price : tradePrice >= price;
    }
}
