package io.balsa.redis;

import io.balsa.redis.CommandSpec.Action;
import io.balsa.redis.CommandSpec.Doc;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.ValueType;
import java.util.List;
import java.util.Map;

/** Commands on the fields of a hash. */
final class HashCommands {
    private static final String READ = "readonly fast";
    private static final String WRITE = "write denyoom fast";
    private static final Map<String, String> LATER =
            Map.of("hstrlen", "3.2.0", "hscan", "2.8.0", "hincrbyfloat", "2.6.0");

    static final List<CommandSpec> ALL = List.of(
            spec("hset", -4, WRITE, "Sets fields.", call -> set(call, Shape.PLAIN)),
            spec("hmset", -4, WRITE, "Sets fields.", call -> set(call, Shape.OK)),
            spec("hsetnx", 4, WRITE, "Sets a field that does not exist.", HashCommands::setIfAbsent),
            spec("hget", 3, READ, "Returns the value of a field.", HashCommands::get),
            spec("hmget", -3, READ, "Returns the values of fields.", HashCommands::getMany),
            spec(
                    "hgetall",
                    2,
                    "readonly",
                    "Returns all fields and values.",
                    call -> getAll(call, Operation.NAMES | Operation.VALUES, Shape.MAP)),
            spec("hkeys", 2, "readonly", "Returns all fields.", call -> getAll(call, Operation.NAMES, Shape.PLAIN)),
            spec("hvals", 2, "readonly", "Returns all values.", call -> getAll(call, Operation.VALUES, Shape.PLAIN)),
            spec("hdel", -3, "write fast", "Deletes fields.", HashCommands::delete),
            spec("hexists", 3, READ, "Returns whether a field exists.", HashCommands::exists),
            spec("hlen", 2, READ, "Returns the number of fields.", call -> MemberCommands.count(call, ValueType.HASH)),
            spec("hincrby", 4, WRITE, "Adds to the number in a field.", HashCommands::add),
            spec("hincrbyfloat", 4, WRITE, "Adds to the number with a fraction in a field.", HashCommands::addFraction),
            spec("hstrlen", 3, READ, "Returns the length of a field's value.", HashCommands::length),
            spec(
                    "hscan",
                    -3,
                    "readonly",
                    "Returns fields incrementally.",
                    call -> MemberCommands.scan(call, ValueType.HASH)));

    private HashCommands() {}

    private static CommandSpec spec(String name, int arity, String flags, String summary, Action action) {
        String since = LATER.getOrDefault(name, "2.0.0");
        return CommandSpec.ofOneKey(name, arity, flags, new Doc("hash", since, summary), action);
    }

    private static void set(Call call, Shape shape) {
        if (call.arguments.count() % 2 != 0) {
            call.error(ErrorText.arity(shape == Shape.OK ? "hmset" : "hset"));
            return;
        }
        call.request(Operation.HASH_SET).putByte(0);
        call.with(1).withList(2, 2).write(shape);
    }

    private static void setIfAbsent(Call call) {
        call.request(Operation.HASH_SET).putByte(Operation.IF_ABSENT);
        call.with(1).withList(2, 2).write(Shape.PLAIN);
    }

    private static void get(Call call) {
        call.request(Operation.HASH_GET);
        call.with(1).with(2).read(Shape.PLAIN);
    }

    private static void getMany(Call call) {
        call.request(Operation.HASH_GET_MANY);
        call.with(1).withList(2, 1).read(Shape.PLAIN);
    }

    private static void getAll(Call call, int parts, Shape shape) {
        call.request(Operation.HASH_GET_ALL).putByte(parts);
        call.with(1).readApart(shape);
    }

    private static void delete(Call call) {
        call.request(Operation.HASH_DELETE);
        call.with(1).withList(2, 1).write(Shape.PLAIN);
    }

    private static void exists(Call call) {
        MemberCommands.has(call, ValueType.HASH, Shape.NUMBER);
    }

    private static void length(Call call) {
        call.request(Operation.HASH_LENGTH);
        call.with(1).with(2).read(Shape.PLAIN);
    }

    /** HINCRBYFLOAT key field increment. */
    private static void addFraction(Call call) {
        if (CounterCommands.isFraction(call, 3, "ERR value is NaN or Infinity")) {
            call.request(Operation.HASH_ADD_FRACTION);
            call.with(3).with(1).with(2).write(Shape.PLAIN);
        }
    }

    /** HINCRBY key field increment. */
    private static void add(Call call) {
        Long delta = call.integer(3);
        if (delta == null) {
            call.error(ErrorText.NOT_AN_INTEGER);
            return;
        }
        call.request(Operation.HASH_ADD).putLong(delta);
        call.with(1).with(2).write(Shape.PLAIN);
    }
}
