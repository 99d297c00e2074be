package io.balsa.redis;

import io.balsa.redis.CommandSpec.Doc;
import io.balsa.redis.CommandSpec.Keys;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.Operation;
import java.util.List;

/** Commands that look at the present value first, beside {@link SetCommand}. */
final class ComparingCommands {
    static final List<CommandSpec> ALL = List.of(
            new CommandSpec(
                    "delex",
                    -2,
                    List.of("write", "fast"),
                    Keys.ONE,
                    new Doc("string", "8.4.0", "Deletes a key if its value is as expected."),
                    ComparingCommands::delete),
            new CommandSpec(
                    "digest",
                    2,
                    List.of("readonly", "fast"),
                    Keys.ONE,
                    new Doc("string", "8.4.0", "Returns a hash of a value."),
                    ComparingCommands::digest));

    static final String NO_DIGEST = "ERR must be exactly 16 hexadecimal characters";
    private static final int DIGEST_LENGTH = 16;

    private ComparingCommands() {}

    /** The comparison that word {@code i} asks for; {@link Operation#ALWAYS} for none. */
    static int comparison(Arguments words, int i) {
        if (words.is(i, "IFEQ")) {
            return Operation.IF_EQUAL;
        }
        if (words.is(i, "IFNE")) {
            return Operation.IF_NOT_EQUAL;
        }
        if (words.is(i, "IFDEQ")) {
            return Operation.IF_SAME_DIGEST;
        }
        return words.is(i, "IFDNE") ? Operation.IF_OTHER_DIGEST : Operation.ALWAYS;
    }

    /** Whether the comparison needs a digest, and the word at {@code compared} is none. */
    static boolean isNoDigest(Arguments words, int comparison, int compared) {
        return comparison >= Operation.IF_SAME_DIGEST && words.length(compared) != DIGEST_LENGTH;
    }

    /** DELEX key [IFEQ value | IFNE value | IFDEQ digest | IFDNE digest]. */
    private static void delete(Call call) {
        Arguments words = call.arguments;
        if (words.count() == 2) {
            call.request(Operation.DELETE);
            call.withList(1, 1).write(Shape.PLAIN);
            return;
        }
        int comparison = comparison(words, 2);
        if (words.count() != 4) {
            call.error(ErrorText.arity("delex"));
        } else if (comparison == Operation.ALWAYS) {
            call.error("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
        } else if (isNoDigest(words, comparison, 3)) {
            call.error(NO_DIGEST);
        } else {
            call.request(Operation.DELETE_IF).putByte(comparison);
            call.with(3).with(1).write(Shape.PLAIN);
        }
    }

    private static void digest(Call call) {
        call.request(Operation.DIGEST);
        call.with(1).read(Shape.PLAIN);
    }
}
