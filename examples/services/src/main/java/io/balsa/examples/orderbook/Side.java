package io.balsa.examples.orderbook;

/** The side of an order. */
enum Side {
    BUY,
    SELL
}
