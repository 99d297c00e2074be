package io.balsa.redis.store;

/**
 * The operations of version 6, with operands and answers as {@link Operation} describes them. A seed draws: the same one draws the same
 * members on every node.
 */
public final class NewerOperation {
    /** blob number, blob key: adds in decimal, and answers with the sum as text. */
    public static final byte ADD_FRACTION = 0x30;
    /** blob number, blob key, blob field. */
    public static final byte HASH_ADD_FRACTION = 0x31;
    /** i64 offset, varint longest value allowed, blob key, blob bytes to put there. Answers with the length. */
    public static final byte OVERWRITE = 0x32;
    /** i64 offset in bits, u8 bit, varint longest value allowed, blob key. Answers with the old bit. */
    public static final byte SET_BIT = 0x33;
    /**
     * u8 operation ({@link Operation#SET_UNION}, {@link Operation#SET_INTERSECTION} or {@link Operation#SET_DIFFERENCE}), varint most bytes
     * of members, blob destination, list(blob key). Answers with the number of members.
     */
    public static final byte SET_STORE = 0x34;
    /** varint most bytes of members, blob destination, then as {@link #SORTED_COMBINE}. Answers with the number of members. */
    public static final byte SORTED_STORE = 0x35;
    /** varint most bytes of members, blob destination, then a range as {@link Operation#SORTED_RANGE} has it. Answers as {@link #SORTED_STORE}. */
    public static final byte SORTED_STORE_RANGE = 0x36;

    /** i64 rank of the first match that counts, i64 matches (all when 0), i64 elements to look at (all when 0), blob key, blob element. */
    public static final byte LIST_FIND = 0x68;
    /**
     * u8 code of a {@link ValueType}, u8 flags (0 or {@link Operation#VALUES}), i64 seed, i64 count, blob key: so many different members; when
     * negative, so many that may be equal.
     */
    public static final byte DRAW_MEMBERS = 0x69;
    /** i64 seed. Answers with a key or nil. */
    public static final byte DRAW_KEY = 0x6a;
    /** u8 code of a {@link ValueType}, i64 most (all when 0), list(blob key). Answers with how many members all have. */
    public static final byte COUNT_COMMON = 0x6b;
    /**
     * u8 operation as of {@link #SET_STORE}, u8 flags ({@link #LEAST}, {@link #GREATEST}, {@link Operation#WITH_SCORES}), list(blob weight, blob
     * key). A set's members have the score 1.
     */
    public static final byte SORTED_COMBINE = 0x6c;
    /** u8 flags (0 or {@link Operation#REVERSED}), blob key, blob member. Answers with a list of the i64 rank and the score, or nil. */
    public static final byte SORTED_PLACE = 0x6d;
    /** i64 offset in bits, blob key. */
    public static final byte GET_BIT = 0x6e;
    /** u8 flags (0 or {@link #IN_BITS}), i64 first, i64 last, blob key: how many bits of that range are set. */
    public static final byte COUNT_BITS = 0x6f;

    /** The least score counts, not the sum. */
    public static final int LEAST = 1;
    /** The greatest score counts, not the sum. */
    public static final int GREATEST = 2;
    /** The range is one of bits, not of bytes. */
    public static final int IN_BITS = 1;

    static final int VERSION = 6;

    static final byte FIRST_WRITE = ADD_FRACTION;
    static final byte LAST_WRITE = SORTED_STORE_RANGE;
    static final byte FIRST_READ = LIST_FIND;
    static final byte LAST_READ = COUNT_BITS;

    private NewerOperation() {}

    /** Whether the answer is a number, whatever the store holds. */
    static boolean isShortlyAnswered(byte operation) {
        return switch (operation) {
            case OVERWRITE, SET_BIT, SET_STORE, SORTED_STORE, SORTED_STORE_RANGE, COUNT_COMMON, GET_BIT, COUNT_BITS ->
                true;
            default -> false;
        };
    }

    static boolean isWrite(byte operation) {
        return operation >= FIRST_WRITE && operation <= LAST_WRITE;
    }
}
