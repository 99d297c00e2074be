package io.balsa.redis;

import io.balsa.redis.CommandSpec.Action;
import io.balsa.redis.CommandSpec.Doc;
import io.balsa.redis.CommandSpec.Keys;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.ValueType;
import java.util.List;
import java.util.Map;

/** Commands on lists. */
final class ListCommands {
    private static final String GROWS = "write denyoom fast";
    private static final int FRONT = Operation.AT_FRONT;
    private static final Map<String, String> LATER =
            Map.of("lpushx", "2.2.0", "rpushx", "2.2.0", "linsert", "2.2.0", "rpoplpush", "1.2.0", "lmove", "6.2.0");

    static final List<CommandSpec> ALL = List.of(
            spec("lpush", -3, GROWS, "Adds elements at the beginning.", call -> push(call, FRONT)),
            spec("rpush", -3, GROWS, "Adds elements at the end.", call -> push(call, 0)),
            spec(
                    "lpushx",
                    -3,
                    GROWS,
                    "Adds elements at the beginning of a list that exists.",
                    call -> push(call, FRONT | Operation.IF_PRESENT)),
            spec(
                    "rpushx",
                    -3,
                    GROWS,
                    "Adds elements at the end of a list that exists.",
                    call -> push(call, Operation.IF_PRESENT)),
            spec("lpop", -2, "write fast", "Removes and returns the first elements.", call -> pop(call, FRONT)),
            spec("rpop", -2, "write fast", "Removes and returns the last elements.", call -> pop(call, 0)),
            spec(
                    "llen",
                    2,
                    "readonly fast",
                    "Returns the number of elements.",
                    call -> MemberCommands.count(call, ValueType.LIST)),
            spec("lrange", 4, "readonly", "Returns elements by position.", ListCommands::range),
            spec("lindex", 3, "readonly", "Returns the element at a position.", ListCommands::get),
            spec("lset", 4, "write denyoom", "Replaces the element at a position.", ListCommands::set),
            spec("lrem", 4, "write", "Removes equal elements.", ListCommands::remove),
            spec("ltrim", 4, "write", "Removes all elements but a range.", ListCommands::trim),
            spec("linsert", 5, "write denyoom", "Inserts an element before or after another.", ListCommands::insert),
            spec("lmove", 5, "write denyoom", "Moves an element to another list.", ListCommands::move)
                    .with(Keys.TWO),
            spec(
                            "rpoplpush",
                            3,
                            "write denyoom",
                            "Moves the last element to the beginning of another list.",
                            call -> move(call, Operation.TO_FRONT))
                    .with(Keys.TWO));

    private ListCommands() {}

    private static CommandSpec spec(String name, int arity, String flags, String summary, Action action) {
        Doc doc = new Doc("list", LATER.getOrDefault(name, "1.0.0"), summary);
        return CommandSpec.ofOneKey(name, arity, flags, doc, action);
    }

    private static void push(Call call, int flags) {
        call.request(Operation.LIST_PUSH).putByte(flags);
        call.with(1).withList(2, 1).write(Shape.PLAIN);
    }

    /** LPOP key [count]. */
    private static void pop(Call call, int flags) {
        if (call.arguments.count() > 3) {
            call.error(ErrorText.arity((flags & FRONT) != 0 ? "lpop" : "rpop"));
            return;
        }
        int count = MemberCommands.count(call, 2);
        if (count < 0) {
            return;
        }
        boolean isSingle = call.arguments.count() == 2;
        call.request(Operation.LIST_POP)
                .putByte(isSingle ? flags | Operation.SINGLE : flags)
                .putVarint(count)
                .putVarint(MemberCommands.longestAnswer(call));
        call.with(1).write(isSingle ? Shape.PLAIN : Shape.LIST);
    }

    private static void range(Call call) {
        if (positions(call, Operation.LIST_RANGE)) {
            call.with(1).readApart(Shape.PLAIN);
        }
    }

    private static void trim(Call call) {
        if (positions(call, Operation.LIST_TRIM)) {
            call.with(1).write(Shape.PLAIN);
        }
    }

    /** Begins a request with the first and the last position. @return false after an error was answered */
    private static boolean positions(Call call, byte operation) {
        Long first = call.integer(2);
        Long last = call.integer(3);
        if (first == null || last == null) {
            call.error(ErrorText.NOT_AN_INTEGER);
            return false;
        }
        call.request(operation).putLong(first).putLong(last);
        return true;
    }

    private static void get(Call call) {
        if (number(call, Operation.LIST_GET)) {
            call.with(1).read(Shape.PLAIN);
        }
    }

    private static void set(Call call) {
        if (number(call, Operation.LIST_SET)) {
            call.with(1).with(3).write(Shape.PLAIN);
        }
    }

    private static void remove(Call call) {
        if (number(call, Operation.LIST_REMOVE)) {
            call.with(1).with(3).write(Shape.PLAIN);
        }
    }

    /** Begins a request with the number behind the key. @return false after an error was answered */
    private static boolean number(Call call, byte operation) {
        Long number = call.integer(2);
        if (number == null) {
            call.error(ErrorText.NOT_AN_INTEGER);
            return false;
        }
        // The store takes the absolute value, and the lowest number has none.
        call.request(operation).putLong(Math.max(number, -Long.MAX_VALUE));
        return true;
    }

    /** LINSERT key BEFORE|AFTER pivot element. */
    private static void insert(Call call) {
        boolean isBefore = call.arguments.is(2, "BEFORE");
        if (!isBefore && !call.arguments.is(2, "AFTER")) {
            call.error(ErrorText.SYNTAX);
            return;
        }
        call.request(Operation.LIST_INSERT).putByte(isBefore ? FRONT : 0);
        call.with(1).with(3).with(4).write(Shape.PLAIN);
    }

    /** LMOVE key other LEFT|RIGHT LEFT|RIGHT. */
    private static void move(Call call) {
        int from = side(call, 3, FRONT);
        int to = side(call, 4, Operation.TO_FRONT);
        if (from < 0 || to < 0) {
            call.error(ErrorText.SYNTAX);
        } else {
            move(call, from | to);
        }
    }

    private static int side(Call call, int word, int ifLeft) {
        if (call.arguments.is(word, "LEFT")) {
            return ifLeft;
        }
        return call.arguments.is(word, "RIGHT") ? 0 : -1;
    }

    private static void move(Call call, int flags) {
        call.request(Operation.LIST_MOVE).putByte(flags).putVarint(MemberCommands.longestAnswer(call));
        call.with(1).with(2).write(Shape.PLAIN);
    }
}
