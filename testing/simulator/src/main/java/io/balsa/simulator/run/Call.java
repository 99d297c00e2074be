package io.balsa.simulator.run;

import io.balsa.simulator.Operation;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimClient;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a client wants, over all its attempts. Another attempt is made only when the one before certainly had no effect: then it
 * is the same write, with the same value. After an unknown outcome there is none, for the engine has sent it again
 * as far as its session allows: who wants it still makes another call, with a value of its own.
 */
final class Call {
    /** A value that nothing depends on. */
    static final long ANYTHING = -1;

    private static final String NIL = "nil";

    /** Ways to write and to read. */
    enum Kind {
        WRITE,
        COMPARE_AND_SET,
        /** A query. */
        READ,
        /** A command that changes nothing. */
        READ_BY_LOG;

        boolean isRead() {
            return this == READ || this == READ_BY_LOG;
        }
    }

    /**
     * What is wanted.
     *
     * @param length bytes of the command or query; more when it takes more
     * @param timeoutMs of a command; 0 for the configured one
     */
    record Wish(Kind kind, int key, int length, long timeoutMs) {
        Wish(Kind kind, int key, int length) {
            this(kind, key, length, 0);
        }
    }

    private final SimClient client;
    private final Wish wish;
    private final long serial;
    private final byte[] payload;
    private final long expected;

    private @Nullable Operation operation;

    /** {@code serial}: what it writes, 0 when it only reads; {@code expected}: of a compare-and-set, else {@link #ANYTHING}. */
    Call(SimClient client, Wish wish, long serial, long expected) {
        this.client = client;
        this.wish = wish;
        this.serial = serial;
        this.expected = expected;
        this.payload = encode();
    }

    private byte[] encode() {
        int key = wish.key();
        return switch (wish.kind()) {
            case WRITE -> Registers.write(key, serial, Math.max(wish.length(), lengthWith(serial)));
            case COMPARE_AND_SET ->
                Registers.compareAndSet(key, expected, serial, Math.max(wish.length(), Registers.LONG_LENGTH));
            case READ -> Registers.read(key, wish.length());
            case READ_BY_LOG -> Registers.readByLog(key);
        };
    }

    private static int lengthWith(long serial) {
        return 1 + (Long.SIZE - Long.numberOfLeadingZeros(serial) + Byte.SIZE - 1) / Byte.SIZE;
    }

    Operation attempt() {
        Operation earlier = operation;
        if (earlier != null) {
            operation = client.retry(earlier);
        } else if (wish.kind() == Kind.READ) {
            operation = client.query(payload);
        } else if (wish.timeoutMs() > 0) {
            operation = client.propose(payload, Duration.ofMillis(wish.timeoutMs()));
        } else {
            operation = client.propose(payload);
        }
        return operation;
    }

    /** The last attempt. */
    Operation operation() {
        Operation last = operation;
        if (last == null) {
            throw new IllegalStateException("nothing was attempted");
        }
        return last;
    }

    SimClient client() {
        return client;
    }

    Wish wish() {
        return wish;
    }

    int length() {
        return payload.length;
    }

    /** What it writes; 0 if it only reads. */
    long serial() {
        return serial;
    }

    /** Whether it takes effect where that value is. */
    boolean expects(long value) {
        return expected == ANYTHING || expected == value;
    }

    /** In the words of the model. */
    String inWords() {
        return switch (wish.kind()) {
            case WRITE -> "write " + serial;
            case COMPARE_AND_SET -> "cas " + word(expected) + " " + serial;
            case READ, READ_BY_LOG -> "read";
        };
    }

    /** What the model says when the register held that value. */
    String answer(long value) {
        return switch (wish.kind()) {
            case WRITE -> "ok";
            case COMPARE_AND_SET -> Boolean.toString(value == expected);
            case READ, READ_BY_LOG -> word(value);
        };
    }

    private static String word(long value) {
        return value == 0 ? NIL : Long.toString(value);
    }
}
