package io.balsa.examples.orderbook;

/**
 * The result of a command. It has totals instead of a list of trades, so that its size is fixed: a result that exceeds
 * {@code balsa.limits.max-result-length} would stop every replica.
 *
 * @param filled the quantity that this command traded
 * @param value  the sum of price times quantity over those trades
 */
record Report(Status status, long orderId, long filled, long value) {
    /** The ordinal is part of the result format, so do not reorder the constants. */
    enum Status {
        /** All or part of the order is now in the book. */
        RESTING,
        FILLED,
        CANCELLED,
        /** The order to cancel is not in the book. */
        NOT_FOUND,
        /** The command is malformed, or its price or quantity is not positive. */
        INVALID
    }

    static final Report INVALID = new Report(Status.INVALID, 0, 0, 0);
}
