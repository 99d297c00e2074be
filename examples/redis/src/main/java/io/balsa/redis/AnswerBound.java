package io.balsa.redis;

import io.balsa.redis.store.Occupancy;
import io.balsa.redis.store.Operation;

/** How long an answer may be, so that a connection takes no more memory for it than it needs. */
final class AnswerBound {
    /** Of an answer and of each of its elements: a tag or a length, and a number. */
    private static final int NUMBER = 2 + Long.BYTES;

    private AnswerBound() {}

    /** @param words of the command; the store as this node knows it bounds what most answers take */
    static int of(byte operation, int words, Occupancy store) {
        if (Operation.isShortlyAnswered(operation)) {
            return 1 + Long.BYTES;
        }
        long ofValue = store.longestValue() + (long) NUMBER;
        long bytes = switch (operation) {
            case Operation.HAS_MEMBERS, Operation.SORTED_SCORES -> (long) NUMBER * words;
            case Operation.GET_MANY, Operation.HASH_GET_MANY -> ofValue * words;
            case Operation.GET, Operation.GET_RANGE, Operation.HASH_GET, Operation.LIST_GET -> ofValue;
            case Operation.HASH_GET_ALL, Operation.LIST_RANGE, Operation.SET_GET_ALL, Operation.SORTED_RANGE ->
                store.largestCollection() + NUMBER;
            case Operation.LIST_POP, Operation.SET_POP, Operation.SORTED_POP ->
                words == 2 ? ofValue + NUMBER : store.largestCollection() + NUMBER;
            default -> operation < Operation.FIRST_READ ? ofValue : store.longestAnswer();
        };
        return (int) Math.min(bytes, store.longestAnswer());
    }
}
