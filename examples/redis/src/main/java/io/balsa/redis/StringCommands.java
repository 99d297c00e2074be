package io.balsa.redis;

import static io.balsa.redis.CommandSpec.Keys.ONE;
import static io.balsa.redis.CommandSpec.Keys.PAIRS;

import io.balsa.redis.CommandSpec.Action;
import io.balsa.redis.CommandSpec.Doc;
import io.balsa.redis.CommandSpec.Keys;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.Decimal;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import java.util.List;

/** Commands on the values themselves. */
final class StringCommands {
    static final List<CommandSpec> ALL = List.of(
            read("get", 2, ONE, doc("1.0.0", "Returns the value of a key."), StringCommands::get),
            write("set", -3, ONE, doc("1.0.0", "Sets the value of a key."), SetCommand::set),
            write(
                    "setnx",
                    3,
                    ONE,
                    doc("1.0.0", "Sets the value of a key that does not exist."),
                    StringCommands::setIfAbsent),
            write(
                    "getset",
                    3,
                    ONE,
                    doc("1.0.0", "Sets the value of a key and returns the old one."),
                    StringCommands::getAndSet),
            write(
                    "getdel",
                    2,
                    ONE,
                    doc("6.2.0", "Returns the value of a key and deletes it."),
                    StringCommands::getAndDelete),
            read("mget", -2, Keys.ALL, doc("1.0.0", "Returns the values of keys."), StringCommands::getMany),
            write("mset", -3, PAIRS, doc("1.0.1", "Sets the values of keys, all at once."), StringCommands::setMany),
            write(
                    "msetnx",
                    -3,
                    PAIRS,
                    doc("1.0.1", "Sets the values of keys, all at once, when none exists."),
                    StringCommands::setManyIfAbsent),
            write("append", 3, ONE, doc("2.0.0", "Appends to the value of a key."), StringCommands::append),
            read("strlen", 2, ONE, doc("2.2.0", "Returns the length of a value."), StringCommands::length),
            read("getrange", 4, ONE, doc("2.4.0", "Returns a part of a value."), StringCommands::range),
            read("substr", 4, ONE, doc("1.0.0", "Returns a part of a value."), StringCommands::range));

    private StringCommands() {}

    private static CommandSpec read(String name, int arity, Keys keys, Doc doc, Action action) {
        return new CommandSpec(name, arity, List.of("readonly", "fast"), keys, doc, action);
    }

    private static CommandSpec write(String name, int arity, Keys keys, Doc doc, Action action) {
        return new CommandSpec(name, arity, List.of("write", "denyoom"), keys, doc, action);
    }

    private static Doc doc(String since, String summary) {
        return new Doc("string", since, summary);
    }

    private static void get(Call call) {
        call.request(Operation.GET);
        call.with(1).read(Shape.PLAIN);
    }

    private static void setIfAbsent(Call call) {
        set(call, Operation.IF_ABSENT, Shape.YES_OR_NO);
    }

    private static void getAndSet(Call call) {
        set(call, Operation.RETURN_OLD, Shape.PLAIN);
    }

    static void set(Call call, int flags, Shape shape) {
        RequestEncoder request = call.request(Operation.SET).putByte(flags);
        if ((flags & Operation.RETURN_OLD) != 0) {
            request.putVarint(call.node.config().maxValueLength());
        }
        call.with(1).with(2).write(shape);
    }

    private static void getAndDelete(Call call) {
        call.request(Operation.GET_AND_DELETE).putVarint(call.node.config().maxValueLength());
        call.with(1).write(Shape.PLAIN);
    }

    private static void getMany(Call call) {
        call.request(Operation.GET_MANY);
        call.withList(1, 1).read(Shape.PLAIN);
    }

    private static void setMany(Call call) {
        if (call.arguments.count() % 2 == 0) {
            call.error(ErrorText.arity("mset"));
            return;
        }
        call.request(Operation.SET_MANY);
        call.withList(1, 2).write(Shape.PLAIN);
    }

    private static void setManyIfAbsent(Call call) {
        if (call.arguments.count() % 2 == 0) {
            call.error(ErrorText.arity("msetnx"));
            return;
        }
        call.request(Operation.SET_MANY_IF_ABSENT);
        call.withList(1, 2).write(Shape.YES_OR_NO);
    }

    private static void append(Call call) {
        call.request(Operation.APPEND).putVarint(call.node.config().maxValueLength());
        call.with(1).with(2).write(Shape.PLAIN);
    }

    /** GETRANGE key first last. */
    private static void range(Call call) {
        Arguments words = call.arguments;
        Long first = Decimal.parseOrNull(words.bytes(), words.offset(2), words.length(2));
        Long last = Decimal.parseOrNull(words.bytes(), words.offset(3), words.length(3));
        if (first == null || last == null) {
            call.error(ErrorText.NOT_AN_INTEGER);
            return;
        }
        call.request(Operation.GET_RANGE).putLong(first).putLong(last);
        call.with(1).readApart(Shape.PLAIN);
    }

    private static void length(Call call) {
        call.request(Operation.LENGTH);
        call.with(1).read(Shape.PLAIN);
    }
}
