package io.balsa.redis.store;

/**
 * How an answer of the store is encoded: one byte that says what it is, then
 *
 * <pre>
 * NIL, OK          nothing
 * INTEGER          i64, little endian
 * BYTES            the bytes, to the end
 * LIST             per element varint length + 1 (0 for nil) and the bytes, to the end
 * MANY             per request of a transaction the i32 length of its answer, and that answer
 * SCAN             as LIST, then in the last eight bytes the i64 next cursor, 0 at the end
 * errors           nothing
 * </pre>
 */
public final class Result {
    public static final byte NIL = 0;
    public static final byte OK = 1;
    public static final byte INTEGER = 2;
    public static final byte BYTES = 3;
    public static final byte LIST = 4;
    public static final byte SCAN = 5;
    public static final byte MANY = 6;

    /** The value, or the argument, is not a decimal 64-bit integer. */
    public static final byte NOT_AN_INTEGER = 0x10;
    /** The sum does not fit in 64 bits; the value is unchanged. */
    public static final byte OVERFLOW = 0x11;
    /** The value would become longer than the command allows; it is unchanged. */
    public static final byte TOO_LONG = 0x12;
    /**
     * What was asked for does not fit in one answer. A write took effect nevertheless, on a node whose limit is lower than the
     * one that came with the command.
     */
    public static final byte ANSWER_TOO_LARGE = 0x13;
    /** The request is not one of {@link Operation}, or not every member knows it yet; nothing was done. */
    public static final byte MALFORMED = 0x14;

    /** The old value is longer than the command allows to answer with; nothing was changed. */
    public static final byte OLD_TOO_LONG = 0x15;

    /** There is no key to rename. */
    public static final byte NO_SUCH_KEY = 0x16;

    /** The key has a value of another type; nothing was changed. */
    public static final byte WRONG_TYPE = 0x17;

    /** The answer would be longer than the command allows; nothing was changed. */
    public static final byte TOO_MANY = 0x18;

    /** The field's value is not a decimal 64-bit integer. */
    public static final byte FIELD_NOT_AN_INTEGER = 0x19;

    /** There is no element of that index. */
    public static final byte OUT_OF_RANGE = 0x1a;

    /** The sum of two infinite scores is none. */
    public static final byte NOT_A_NUMBER = 0x1b;

    /** The value, or the number to add, is none with a fraction. */
    public static final byte NOT_A_FRACTION = 0x1c;

    /** The field's value is no number with a fraction. */
    public static final byte FIELD_NOT_A_FRACTION = 0x1d;

    /** The sum has too many digits; the value is unchanged. */
    public static final byte NOT_FINITE = 0x1e;

    /** The key has a value of another type than string, which alone can be compared; nothing was changed. */
    public static final byte NOT_COMPARABLE = 0x20;

    /** The caller's certificate lacks the role {@code operate}; nothing was changed. */
    public static final byte NOT_PERMITTED = 0x21;

    private Result() {}
}
