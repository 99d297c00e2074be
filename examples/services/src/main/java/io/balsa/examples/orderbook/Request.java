package io.balsa.examples.orderbook;

import java.time.Duration;
import java.util.Optional;

/** The commands of the order book. */
sealed interface Request {
    /**
     * Places a limit order.
     *
     * @param price the limit, in ticks
     * @param timeToLive after which the order expires; empty if it does not
     * @param cancelOnDisconnect whether the order is cancelled when the client's session ends
     */
    record Place(Side side, int price, int quantity, Optional<Duration> timeToLive, boolean cancelOnDisconnect)
            implements Request {
        /** An order that stays until it is filled or cancelled. */
        static Place of(Side side, int price, int quantity) {
            return new Place(side, price, quantity, Optional.empty(), false);
        }

        Place expiringAfter(Duration time) {
            return new Place(side, price, quantity, Optional.of(time), cancelOnDisconnect);
        }

        Place cancelledOnDisconnect() {
            return new Place(side, price, quantity, timeToLive, true);
        }
    }

    record Cancel(long orderId) implements Request {}

    /** Cancels this session's newest order at a price. It needs no id, so it can follow the order without waiting for the reply. */
    record Withdraw(Side side, int price) implements Request {}
}
