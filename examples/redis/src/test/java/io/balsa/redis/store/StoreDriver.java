package io.balsa.redis.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Speaks to a store as the loop would, with strings of one byte a character. */
final class StoreDriver implements Effects {
    static final int MAX_SCAN = 100;
    private static final long NEVER = Long.MAX_VALUE;

    final KeyValueStore store;
    private final RequestEncoder encoder = new RequestEncoder();
    /** Of the last command. */
    long index;
    /** By how much the cluster's time is ahead of one millisecond a command. */
    long aheadMs;
    /** When the store's timer fires. */
    long timerAtMs = NEVER;

    int firings;
    /** Whether the result of the last command is not compared between replicas. */
    boolean isExcluded;

    /** Of the next commands. */
    @Nullable
    Identity caller;

    /** Gets what would be applied; null when it is. */
    @Nullable
    List<byte[]> gathered;

    StoreDriver(int maxResultLength) {
        store = new KeyValueStore(maxResultLength, MAX_SCAN);
        store.attach(this);
    }

    @Override
    public void schedule(long timer, long atMs) {
        timerAtMs = Math.max(atMs, nowMs() + 1);
    }

    @Override
    public boolean cancel(long timer) {
        boolean waited = timerAtMs != NEVER;
        timerAtMs = NEVER;
        return waited;
    }

    long nowMs() {
        return 1000 + index + aheadMs;
    }

    /** An entry of the log comes that is no command. */
    void pass(long ms) {
        aheadMs += ms - 1;
        index++;
        fire();
    }

    private void fire() {
        if (timerAtMs <= nowMs()) {
            timerAtMs = NEVER;
            firings++;
            store.onTimer(1, index, nowMs());
        }
    }

    static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    RequestEncoder begin(byte operation) {
        return encoder.begin(operation);
    }

    /** Applies what was encoded; the answer as text: "OK", "nil", "(5)", "[a, nil]" or the bytes. */
    String apply() {
        if (gathered != null) {
            gathered.add(encoder.toByteArray());
            return "gathered";
        }
        return describe(applied(encoder.toByteArray()));
    }

    String query() {
        return describe(queried(encoder.toByteArray()));
    }

    byte[] applied(byte[] request) {
        Gathered gathered = new Gathered();
        index++;
        fire();
        store.apply(new Bytes(index, nowMs(), request, caller), gathered);
        isExcluded = gathered.isExcluded;
        return gathered.toByteArray();
    }

    byte[] queried(byte[] request) {
        Gathered gathered = new Gathered();
        store.query(new UnsafeBuffer(request), 0, request.length, gathered);
        return gathered.toByteArray();
    }

    /** Applies a command: a Byte is an u8, an Integer a varint, a Long an i64, and a String a blob. */
    String apply(byte operation, Object... operands) {
        encode(operation, operands);
        return apply();
    }

    /** Asks, with the same operands. */
    String query(byte operation, Object... operands) {
        encode(operation, operands);
        return query();
    }

    private void encode(byte operation, Object... operands) {
        begin(operation);
        for (Object operand : operands) {
            switch (operand) {
                case Byte number -> encoder.putByte(number);
                case Integer number -> encoder.putVarint(number);
                case Long number -> encoder.putLong(number);
                case Double score -> encoder.putScore(score);
                default -> encoder.putBlob(bytes((String) operand));
            }
        }
    }

    String set(String key, String value) {
        return set(key, value, 0);
    }

    String set(String key, String value, int flags) {
        return set(key, value, flags, Integer.MAX_VALUE);
    }

    String set(String key, String value, int flags, int longestOld) {
        begin(Operation.SET).putByte(flags);
        if ((flags & Operation.RETURN_OLD) != 0) {
            encoder.putVarint(longestOld);
        }
        encoder.putBlob(bytes(key)).putBlob(bytes(value));
        return apply();
    }

    String getAndDelete(String key, int longest) {
        begin(Operation.GET_AND_DELETE).putVarint(longest).putBlob(bytes(key));
        return apply();
    }

    String get(String key) {
        begin(Operation.GET).putBlob(bytes(key));
        return query();
    }

    String delete(String... keys) {
        keys(Operation.DELETE, keys);
        return apply();
    }

    String add(String key, long delta) {
        begin(Operation.ADD).putLong(delta).putBlob(bytes(key));
        return apply();
    }

    String append(String key, String suffix, int limit) {
        begin(Operation.APPEND).putVarint(limit).putBlob(bytes(key)).putBlob(bytes(suffix));
        return apply();
    }

    /** One step of a scan; adds what it returns and gives the next cursor. */
    long scan(long cursor, int count, String pattern, List<String> into) {
        return scan(into, Operation.SCAN, cursor, count, pattern);
    }

    /** One step of an iteration with these operands. */
    long scan(List<String> into, byte operation, Object... operands) {
        encode(operation, operands);
        byte[] answer = queried(encoder.toByteArray());
        if (answer[0] != Result.SCAN) {
            throw new AssertionError("answer " + answer[0]);
        }
        into.addAll(elements(answer, answer.length - Long.BYTES));
        return ByteBuffer.wrap(answer).order(ByteOrder.LITTLE_ENDIAN).getLong(answer.length - Long.BYTES);
    }

    /** Node {@code id} of these members says what it knows. */
    String introduce(int id, int version, int... members) {
        begin(Operation.INTRODUCE).putVarint(id).putVarint(version).putVarint(7000 + id);
        encoder.putBlob(bytes("host")).putVarint(members.length);
        for (int member : members) {
            encoder.putVarint(member);
        }
        return apply();
    }

    String setManyIfAbsent(String... keysAndValues) {
        keys(Operation.SET_MANY_IF_ABSENT, keysAndValues.length / 2, keysAndValues);
        return apply();
    }

    String rename(String key, String newKey, int flags) {
        begin(Operation.RENAME).putByte(flags).putBlob(bytes(key)).putBlob(bytes(newKey));
        return apply();
    }

    /** Only when the present value compares so. */
    String setIf(String key, String value, int comparison, String compared) {
        begin(Operation.SET_IF).putByte(0).putByte(Operation.NEVER).putLong(0).putByte(comparison);
        encoder.putBlob(bytes(compared)).putVarint(0).putBlob(bytes(key)).putBlob(bytes(value));
        return apply();
    }

    String setFor(String key, String value, long ms) {
        return setTimed(key, value, Operation.AFTER, ms);
    }

    String setTimed(String key, String value, int expiry, long ms) {
        begin(Operation.SET_IF).putByte(0).putByte(expiry).putLong(ms);
        encoder.putByte(Operation.ALWAYS).putVarint(0).putVarint(0);
        encoder.putBlob(bytes(key)).putBlob(bytes(value));
        return apply();
    }

    String expire(String key, int conditions, int expiry, long ms) {
        begin(Operation.EXPIRE).putByte(conditions).putByte(expiry).putLong(ms).putBlob(bytes(key));
        return apply();
    }

    String timeLeft(String key) {
        begin(Operation.TIME_LEFT).putBlob(bytes(key));
        return apply();
    }

    String range(String key, long first, long last) {
        begin(Operation.GET_RANGE).putLong(first).putLong(last).putBlob(bytes(key));
        return query();
    }

    void keys(byte operation, String... keys) {
        keys(operation, keys.length, keys);
    }

    private void keys(byte operation, int count, String... keys) {
        begin(operation).putVarint(count);
        for (String key : keys) {
            encoder.putBlob(bytes(key));
        }
    }

    private static String describe(byte[] answer) {
        return switch (answer[0]) {
            case Result.NIL -> "nil";
            case Result.OK -> "OK";
            case Result.INTEGER ->
                "(" + ByteBuffer.wrap(answer).order(ByteOrder.LITTLE_ENDIAN).getLong(1) + ")";
            case Result.BYTES -> new String(answer, 1, answer.length - 1, ISO_8859_1);
            case Result.LIST -> elements(answer, answer.length).toString();
            case Result.MANY -> describeMany(answer);
            case Result.NOT_AN_INTEGER -> "not an integer";
            case Result.OVERFLOW -> "overflow";
            case Result.TOO_LONG -> "too long";
            case Result.ANSWER_TOO_LARGE -> "answer too large";
            case Result.OLD_TOO_LONG -> "old too long";
            case Result.MALFORMED -> "malformed";
            case Result.NOT_PERMITTED -> "not permitted";
            case Result.NO_SUCH_KEY -> "no such key";
            case Result.WRONG_TYPE -> "wrong type";
            case Result.TOO_MANY -> "too many";
            case Result.NOT_A_FRACTION -> "not a fraction";
            case Result.NOT_FINITE -> "not finite";
            default -> throw new AssertionError("answer " + answer[0]);
        };
    }

    private static String describeMany(byte[] answers) {
        ByteBuffer buffer = ByteBuffer.wrap(answers, 1, answers.length - 1).order(ByteOrder.LITTLE_ENDIAN);
        List<String> parts = new ArrayList<>();
        while (buffer.hasRemaining()) {
            byte[] part = new byte[buffer.getInt()];
            buffer.get(part);
            parts.add(describe(part));
        }
        return "{" + String.join(", ", parts) + "}";
    }

    private static List<String> elements(byte[] answer, int end) {
        RequestReader reader = new RequestReader();
        reader.wrap(new UnsafeBuffer(answer), 1, end - 1);
        List<String> elements = new ArrayList<>();
        while (reader.position() < end) {
            int length = reader.readVarint();
            elements.add(length == 0 ? "nil" : new String(answer, reader.position(), length - 1, ISO_8859_1));
            reader.position(reader.position() + Math.max(0, length - 1));
        }
        return elements;
    }

    private record Bytes(
            long index,
            long clusterTimeMs,
            byte[] bytes,
            @Nullable Identity caller) implements Command {
        @Override
        public long term() {
            return 1;
        }

        @Override
        public long session() {
            return 0;
        }

        @Override
        public long sequence() {
            return 0;
        }

        @Override
        public DirectBuffer buffer() {
            return new UnsafeBuffer(bytes);
        }

        @Override
        public int offset() {
            return 0;
        }

        @Override
        public int length() {
            return bytes.length;
        }
    }

    private static final class Gathered extends AnswerBytes {
        private boolean isExcluded;

        @Override
        public void excludeFromComparison() {
            isExcluded = true;
        }
    }
}
