package io.balsa.redis;

import io.balsa.redis.CommandSpec.Keys;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import io.balsa.redis.store.ValueType;
import java.util.List;
import java.util.Set;

/** Commands on keys, whatever their values. */
final class KeyCommands {
    private static final Set<String> WRITES = Set.of("del", "unlink", "rename", "renamenx", "flushall", "flushdb");
    private static final Set<String> SERVERS = Set.of("dbsize", "flushall", "flushdb");

    static final List<CommandSpec> ALL = List.of(
            spec("del", -2, Keys.ALL, "Deletes keys.", KeyCommands::delete),
            spec("unlink", -2, Keys.ALL, "Deletes keys.", KeyCommands::delete),
            spec("exists", -2, Keys.ALL, "Counts the keys that exist.", KeyCommands::countExisting),
            spec("touch", -2, Keys.ALL, "Counts the keys that exist.", KeyCommands::countExisting),
            spec("rename", 3, Keys.TWO, "Renames a key.", KeyCommands::rename),
            spec("renamenx", 3, Keys.TWO, "Renames a key, unless the new one exists.", KeyCommands::renameIfAbsent),
            spec("type", 2, Keys.ONE, "Returns the type of a value.", KeyCommands::type),
            spec("keys", 2, Keys.NONE, "Returns the keys that match a pattern.", KeysCommand::keys),
            spec("scan", -2, Keys.NONE, "Returns keys incrementally.", KeyCommands::scan),
            spec("dbsize", 1, Keys.NONE, "Returns the number of keys.", KeyCommands::size),
            spec("flushall", -1, Keys.NONE, "Deletes all keys.", KeyCommands::clear),
            spec("flushdb", -1, Keys.NONE, "Deletes all keys.", KeyCommands::clear));

    private static final int UNKNOWN_TYPE = 0x7f;

    private KeyCommands() {}

    private static CommandSpec spec(String name, int arity, Keys keys, String summary, CommandSpec.Action action) {
        String flag = WRITES.contains(name) ? "write" : "readonly";
        CommandSpec.Doc doc = new CommandSpec.Doc(SERVERS.contains(name) ? "server" : "generic", "1.0.0", summary);
        return new CommandSpec(name, arity, List.of(flag), keys, doc, action);
    }

    private static void delete(Call call) {
        call.request(Operation.DELETE);
        call.withList(1, 1).write(Shape.PLAIN);
    }

    private static void countExisting(Call call) {
        call.request(Operation.COUNT_EXISTING);
        call.withList(1, 1).read(Shape.PLAIN);
    }

    private static void rename(Call call) {
        call.request(Operation.RENAME).putByte(0);
        call.with(1).with(2).write(Shape.PLAIN);
    }

    private static void renameIfAbsent(Call call) {
        call.request(Operation.RENAME).putByte(Operation.IF_ABSENT);
        call.with(1).with(2).write(Shape.YES_OR_NO);
    }

    private static void type(Call call) {
        call.request(Operation.TYPE);
        call.with(1).read(Shape.TYPE);
    }

    private static void size(Call call) {
        call.request(Operation.SIZE);
        call.read(Shape.PLAIN);
    }

    private static void clear(Call call) {
        Arguments words = call.arguments;
        boolean plain = words.count() == 1;
        if (plain || words.count() == 2 && (words.is(1, "SYNC") || words.is(1, "ASYNC"))) {
            call.request(Operation.CLEAR);
            call.write(Shape.PLAIN);
        } else {
            call.error(ErrorText.SYNTAX);
        }
    }

    /** SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]. */
    private static void scan(Call call) {
        ScanWords words = new ScanWords(call, 1);
        if (!words.areRead(null)) {
            return;
        }
        RequestEncoder request = call.request(words.type == null ? Operation.SCAN : Operation.SCAN_TYPE);
        if (words.type != null) {
            request.putByte(code(words.type));
        }
        request.putLong(words.cursor).putVarint(words.count);
        words.putPattern();
        call.readApart(Shape.PLAIN);
    }

    /** Of a type that no key has, an iteration finds nothing and still goes through the keys. */
    private static int code(String typeName) {
        for (ValueType type : ValueType.values()) {
            if (type.redisName().equals(typeName)) {
                return type.code();
            }
        }
        return UNKNOWN_TYPE;
    }
}
