package io.balsa.examples.orderbook;

/** What the order book publishes. It is sealed, so that a later release can add another kind. */
sealed interface MarketEvent {
    /** Two orders trade with each other at most once, so their ids identify the trade. */
    record Trade(long buyOrder, long sellOrder, int price, int quantity) implements MarketEvent {}
}
