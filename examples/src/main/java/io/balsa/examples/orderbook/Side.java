package io.balsa.examples.orderbook;

/** The side of an order. The ordinal is part of the command and snapshot formats, so do not reorder the constants. */
enum Side {
    BUY,
    SELL;

    Side opposite() {
        return this == BUY ? SELL : BUY;
    }
}
