package io.balsa.examples.http;

import io.balsa.typed.Table;
import java.util.function.Supplier;

/**
 * The newest keys, each with its command and reply. Keep it in the state.
 *
 * @param capacity is in the state too, so that all replicas forget a key at the same command
 */
record IdempotencyKeys<C, R>(int capacity, Table<String, Use<C, R>> byKey, Table<Long, String> byIndex) {
    record Use<C, R>(C command, R reply) {}

    static <C, R> IdempotencyKeys<C, R> ofCapacity(int capacity) {
        return new IdempotencyKeys<>(capacity, new Table<>(), new Table<>());
    }

    /** Whether the key belongs to a different command. */
    boolean conflicts(String key, C command) {
        return byKey.get(key) instanceof Use<C, R> use && !use.command().equals(command);
    }

    /** Applies the command at that log index, unless its key is known. Returns the first reply. */
    R once(String key, C command, long index, Supplier<R> apply) {
        if (byKey.get(key) instanceof Use<C, R> use) {
            return use.reply();
        }
        R reply = apply.get();
        byKey.put(key, new Use<>(command, reply));
        byIndex.put(index, key);
        if (byIndex.size() > capacity && byIndex.remove(byIndex.firstKey()) instanceof String oldest) {
            byKey.remove(oldest);
        }
        return reply;
    }
}
