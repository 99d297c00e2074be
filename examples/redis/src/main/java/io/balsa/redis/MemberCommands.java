package io.balsa.redis;

import io.balsa.redis.store.Operation;
import io.balsa.redis.store.ValueType;

/** What commands on several types of collections do alike. */
final class MemberCommands {
    /** A member takes less than so many times on the heap what it takes in an answer. */
    private static final long HEAP_OF_ANSWER = 8;

    private MemberCommands() {}

    static void count(Call call, ValueType type) {
        call.request(Operation.COUNT_MEMBERS).putByte(type.code());
        call.with(1).read(Shape.PLAIN);
    }

    /** Whether each of the words from the third on is a member. */
    static void has(Call call, ValueType type, Shape shape) {
        call.request(Operation.HAS_MEMBERS).putByte(type.code());
        call.with(1).withList(2, 1).read(shape);
    }

    /** HSCAN, SSCAN and ZSCAN key cursor [MATCH pattern] [COUNT count], and for hashes [NOVALUES]. */
    static void scan(Call call, ValueType type) {
        ScanWords words = new ScanWords(call, 2);
        if (!words.areRead(type)) {
            return;
        }
        call.request(Operation.SCAN_MEMBERS)
                .putByte(type.code())
                .putByte(words.hasValues ? Operation.VALUES : 0)
                .putLong(words.cursor)
                .putVarint(words.count);
        call.with(1);
        words.putPattern();
        call.readApart(type == ValueType.SORTED_SET ? Shape.SCORED_SCAN : Shape.PLAIN);
    }

    /** Bytes that the elements of an answer may take which the store gives once. */
    static int longestAnswer(Call call) {
        return call.node.store().longestAnswer() - Long.BYTES - 1;
    }

    /** The command may store what so many collections have, so far as this node knows their size, and what fits into an answer. */
    static void mayStore(Call call, int collections) {
        long most = HEAP_OF_ANSWER * call.node.store().longestAnswer();
        call.mayAdd(Math.min(call.node.store().largestCollection() * collections, most));
    }

    /** How many members a command asks for, of which the default is one. @return -1 after an error was answered */
    static int count(Call call, int word) {
        if (call.arguments.count() <= word) {
            return 1;
        }
        if (call.arguments.count() > word + 1) {
            call.error(ErrorText.SYNTAX);
            return -1;
        }
        Long count = call.integer(word);
        if (count == null || count < 0) {
            call.error(ErrorText.NOT_POSITIVE);
            return -1;
        }
        return (int) Math.min(count, Integer.MAX_VALUE);
    }
}
