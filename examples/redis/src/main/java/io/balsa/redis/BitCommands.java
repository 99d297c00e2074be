package io.balsa.redis;

import io.balsa.redis.CommandSpec.Doc;
import io.balsa.redis.store.Operation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands on bytes and bits within a value. */
final class BitCommands {
    private static final String WRITE = "write denyoom";
    private static final int BITS_OF_OFFSET = 3;
    /** Bytes of the longest value that Redis has by default. */
    private static final int LONGEST_OF_REDIS = 512 << 20;

    static final List<CommandSpec> ALL = List.of(
            CommandSpec.ofOneKey(
                    "setrange",
                    4,
                    WRITE,
                    new Doc("string", "2.2.0", "Overwrites a part of a value."),
                    BitCommands::overwrite),
            CommandSpec.ofOneKey(
                    "setbit", 4, WRITE, doc("2.2.0", "Sets or clears a bit of a value."), BitCommands::set),
            CommandSpec.ofOneKey(
                    "getbit", 3, "readonly fast", doc("2.2.0", "Returns a bit of a value."), BitCommands::get),
            CommandSpec.ofOneKey(
                    "bitcount", -2, "readonly", doc("2.6.0", "Counts the bits that are set."), BitCommands::count));

    private BitCommands() {}

    private static Doc doc(String since, String summary) {
        return new Doc("bitmap", since, summary);
    }

    /** SETRANGE key offset value. */
    private static void overwrite(Call call) {
        Long offset = call.integer(2);
        if (offset == null) {
            call.error(ErrorText.NOT_AN_INTEGER);
        } else if (offset < 0) {
            call.error("ERR offset is out of range");
        } else {
            int longest = call.node.config().maxValueLength();
            call.request(Operation.OVERWRITE).putLong(offset).putVarint(longest);
            // What the store refuses needs no room.
            call.mayAdd(offset <= longest - call.arguments.length(3) ? offset : 0);
            call.with(1).with(3).write(Shape.PLAIN);
        }
    }

    /** SETBIT key offset 0|1. */
    private static void set(Call call) {
        int longest = call.node.config().maxValueLength();
        Long bit = call.integer(3);
        Long offset = offset(call, longest);
        if (offset == null) {
            return;
        }
        if (bit == null || bit < 0 || bit > 1) {
            call.error("ERR bit is not an integer or out of range");
            return;
        }
        call.request(Operation.SET_BIT).putLong(offset).putByte(bit.intValue()).putVarint(longest);
        call.mayAdd(offset >> BITS_OF_OFFSET);
        call.with(1).write(Shape.PLAIN);
    }

    private static void get(Call call) {
        Long offset = offset(call, LONGEST_OF_REDIS);
        if (offset != null) {
            call.request(Operation.GET_BIT).putLong(offset);
            call.with(1).read(Shape.PLAIN);
        }
    }

    /** The offset behind the key, within a value so long; null after an error was answered. */
    private static @Nullable Long offset(Call call, int longest) {
        Long offset = call.integer(2);
        boolean isOne = offset != null && offset >= 0 && offset >> BITS_OF_OFFSET < longest;
        if (!isOne) {
            call.error("ERR bit offset is not an integer or out of range");
        }
        return isOne ? offset : null;
    }

    /** BITCOUNT key [first last [BYTE|BIT]]. */
    private static void count(Call call) {
        int words = call.arguments.count();
        boolean inBits = words == 5 && call.arguments.is(4, "BIT");
        if (words == 3 || words > 5 || words == 5 && !inBits && !call.arguments.is(4, "BYTE")) {
            call.error(ErrorText.SYNTAX);
            return;
        }
        Long first = words == 2 ? (Long) 0L : call.integer(2);
        Long last = words == 2 ? (Long) (-1L) : call.integer(3);
        if (first == null || last == null) {
            call.error(ErrorText.NOT_AN_INTEGER);
            return;
        }
        call.request(Operation.COUNT_BITS)
                .putByte(inBits ? Operation.IN_BITS : 0)
                .putLong(first)
                .putLong(last);
        call.with(1).readApart(Shape.PLAIN);
    }
}
