package io.balsa.redis;

import io.balsa.redis.resp.Arguments;
import io.balsa.redis.resp.Real;
import io.balsa.redis.store.Decimal;
import io.balsa.redis.store.Fraction;
import io.balsa.redis.store.Operation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands that add to a number. */
final class CounterCommands {
    static final List<CommandSpec> ALL = List.of(
            spec("incr", 2, "Adds one to a number.", call -> add(call, 1)),
            spec("decr", 2, "Subtracts one from a number.", call -> add(call, -1)),
            spec("incrby", 3, "Adds to a number.", CounterCommands::increase),
            spec("decrby", 3, "Subtracts from a number.", CounterCommands::decrease),
            spec("incrbyfloat", 3, "Adds to a number with a fraction.", CounterCommands::addFraction));

    private CounterCommands() {}

    private static CommandSpec spec(String name, int arity, String summary, CommandSpec.Action action) {
        List<String> flags = List.of("write", "denyoom", "fast");
        String since = name.equals("incrbyfloat") ? "2.6.0" : "1.0.0";
        CommandSpec.Doc doc = new CommandSpec.Doc("string", since, summary);
        return new CommandSpec(name, arity, flags, CommandSpec.Keys.ONE, doc, action);
    }

    private static void increase(Call call) {
        Long delta = delta(call);
        if (delta == null) {
            call.error(ErrorText.NOT_AN_INTEGER);
        } else {
            add(call, delta);
        }
    }

    private static void decrease(Call call) {
        Long delta = delta(call);
        if (delta == null) {
            call.error(ErrorText.NOT_AN_INTEGER);
        } else if (delta == Long.MIN_VALUE) {
            call.error("ERR decrement would overflow");
        } else {
            add(call, -delta);
        }
    }

    private static @Nullable Long delta(Call call) {
        Arguments words = call.arguments;
        return Decimal.parseOrNull(words.bytes(), words.offset(2), words.length(2));
    }

    private static void addFraction(Call call) {
        if (isFraction(call, 2, ErrorText.NOT_FINITE)) {
            call.request(Operation.ADD_FRACTION);
            call.with(2).with(1).write(Shape.PLAIN);
        }
    }

    /** @param ifInfinite the error then. @return false after an error was answered */
    static boolean isFraction(Call call, int word, String ifInfinite) {
        Arguments words = call.arguments;
        if (Fraction.parse(words.bytes(), words.offset(word), words.length(word)) != null) {
            return true;
        }
        Double real = Real.parse(words.text(word));
        call.error(real != null && real.isInfinite() ? ifInfinite : ErrorText.NOT_A_FLOAT);
        return false;
    }

    private static void add(Call call, long delta) {
        call.request(Operation.ADD).putLong(delta);
        call.with(1).write(Shape.PLAIN);
    }
}
