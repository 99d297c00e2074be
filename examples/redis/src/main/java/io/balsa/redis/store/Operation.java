package io.balsa.redis.store;

import java.util.Arrays;

/**
 * What a request asks for, and how it is encoded.
 *
 * <p>A request is one byte, the operation's code, followed by its operands without padding:
 *
 * <pre>
 * operand   encoding
 * varint    unsigned LEB128, at most five bytes, at most 2^31 - 1
 * i64       eight bytes, little endian
 * u8        one byte
 * blob      varint length, then that many bytes; keys, values and patterns are binary safe
 * list(x)   varint count, then count times x
 * </pre>
 *
 * <p>A limit that decides whether a command changes anything travels with it: replicas must agree on it, whatever their files
 * say. A request that is not exactly its operands is answered with {@link Result#MALFORMED} and changes nothing, on every
 * replica alike. Codes are part of the journal and never reused. Codes below {@link #FIRST_READ} travel through the log only; the
 * others may be commands or queries. {@link RequestEncoder} writes requests.
 *
 * <p>A node refuses a code that it does not know, and changes nothing. So an operation that changes state and came after the
 * first release has a version ({@link #versionOf}): all replicas refuse it until each member has said, with
 * {@link #INTRODUCE}, that it knows it.
 */
public final class Operation {
    /**
     * u8 flags ({@link #IF_ABSENT}, {@link #IF_PRESENT}, {@link #RETURN_OLD}), with the last of them varint longest old value
     * to answer with, blob key, blob value.
     */
    public static final byte SET = 0x01;
    /** list(blob key, blob value): all or nothing. */
    public static final byte SET_MANY = 0x02;
    /** varint longest value to answer with, blob key. */
    public static final byte GET_AND_DELETE = 0x03;
    /** list(blob key). */
    public static final byte DELETE = 0x04;
    /** i64 delta, blob key. */
    public static final byte ADD = 0x05;
    /** varint longest value allowed, blob key, blob suffix. */
    public static final byte APPEND = 0x06;
    /** No operands. */
    public static final byte CLEAR = 0x07;
    /**
     * varint node id, varint {@link #VERSION} that it knows, varint port and blob host at which it speaks to clients (empty for
     * all addresses), list(varint member id): see {@link Roster}.
     */
    public static final byte INTRODUCE = 0x08;
    /** No operands. Answers the cluster's time in milliseconds since the epoch, and changes nothing. */
    public static final byte TIME = 0x09;
    /** Version 2. list(blob key, blob value): all when no key is present, else nothing. */
    public static final byte SET_MANY_IF_ABSENT = 0x0a;
    /** Version 2. u8 flags (0 or {@link #IF_ABSENT}: only when the new key is absent), blob key, blob new key. */
    public static final byte RENAME = 0x0b;

    // Version 5: collections. A key without members is removed.

    /** u8 flags (0 or {@link #IF_ABSENT}), blob key, list(blob field, blob value). Answers with the number of new fields. */
    public static final byte HASH_SET = 0x0c;
    /** blob key, list(blob field). */
    public static final byte HASH_DELETE = 0x0d;
    /** i64 delta, blob key, blob field. */
    public static final byte HASH_ADD = 0x0e;
    /** u8 flags ({@link #AT_FRONT}, {@link #IF_PRESENT}), blob key, list(blob element): one after the other. */
    public static final byte LIST_PUSH = 0x0f;
    /** u8 flags ({@link #AT_FRONT}, {@link #SINGLE}), varint count, varint longest answer allowed, blob key. */
    public static final byte LIST_POP = 0x10;
    /** i64 index, blob key, blob element. */
    public static final byte LIST_SET = 0x11;
    /** i64 count, blob key, blob element: the first ones, the last ones when negative, all when 0. */
    public static final byte LIST_REMOVE = 0x12;
    /** i64 first, i64 last, blob key: the elements that stay. */
    public static final byte LIST_TRIM = 0x13;
    /** u8 flags (0 or {@link #AT_FRONT}: before the pivot), blob key, blob pivot, blob element. */
    public static final byte LIST_INSERT = 0x14;
    /** u8 flags ({@link #AT_FRONT}, {@link #TO_FRONT}), varint longest answer allowed, blob key, blob other key. */
    public static final byte LIST_MOVE = 0x15;
    /** blob key, list(blob member). */
    public static final byte SET_ADD = 0x16;
    /** blob key, list(blob member). */
    public static final byte SET_REMOVE = 0x17;
    /** u8 flags (0 or {@link #SINGLE}), varint count, varint longest answer allowed, blob key. The index in the log draws. */
    public static final byte SET_POP = 0x18;
    /** blob key, blob other key, blob member. */
    public static final byte SET_MOVE = 0x19;
    /**
     * u8 flags ({@link #IF_ABSENT}, {@link #IF_PRESENT}, {@link #IF_GREATER}, {@link #IF_LESS}, {@link #COUNT_CHANGED}, {@link #INCREMENT}),
     * blob key, list(blob score, blob member). A score is eight bytes, a little endian double, here and in answers.
     */
    public static final byte SORTED_ADD = 0x1a;
    /** blob key, list(blob member). */
    public static final byte SORTED_REMOVE = 0x1b;
    /** u8 flags (0 or {@link #REVERSED}: the highest), varint count, varint longest answer allowed, blob key. */
    public static final byte SORTED_POP = 0x1c;
    /** A range as {@link #SORTED_RANGE} has it. */
    public static final byte SORTED_REMOVE_RANGE = 0x1d;

    /**
     * Version 5. u8 flags as of {@link #SET}, expiry, comparison, varint longest old value to answer with, blob key, blob value. An expiry is
     * u8 kind, i64 milliseconds: {@link #KEEP_EXPIRY}, {@link #NEVER}, {@link #AFTER} or {@link #AT}. A comparison is u8 kind, blob to compare
     * the present value with: {@link #ALWAYS} or one that follows it.
     */
    public static final byte SET_IF = 0x20;
    /** Version 5. comparison, blob key. Answers 1 when it deleted, else 0. */
    public static final byte DELETE_IF = 0x21;
    /**
     * Version 5. u8 conditions ({@link #IF_STAYS}, {@link #IF_EXPIRES}, {@link #IF_LATER}, {@link #IF_EARLIER}), expiry, blob key. Answers 1 when
     * that changed something, else 0.
     */
    public static final byte EXPIRE = 0x22;
    /** Version 5. expiry, varint longest value to answer with, blob key. */
    public static final byte GET_AND_EXPIRE = 0x23;
    /** Version 5. blob key. Answers the milliseconds until it expires, or as {@link #EXPIRY}. Changes nothing, and needs the time of the log. */
    public static final byte TIME_LEFT = 0x24;
    /**
     * Version 5. list(i64 {@link #CHANGED}, blob key), list(blob request): carries the requests out one after the other and answers with
     * {@link Result#MANY}, or does nothing and answers nil when one of the keys has changed. Both lists may be empty.
     */
    public static final byte EXECUTE = 0x25;
    /** Version 5. varint number to answer with, blob channel, blob message: told to subscribers on every node. Changes no key. */
    public static final byte PUBLISH = 0x26;
    /** Version 5. varint {@link EventClasses} that subscribers are told from now on. */
    public static final byte NOTIFY = 0x27;
    /**
     * Version 7. i64 milliseconds since the epoch, varint longest answer allowed, then as {@link #EXECUTE}. Does nothing either when the cluster's
     * time has come so far (and answers nil), when the answers are longer together ({@link Result#TOO_MANY}), or when not every member knows
     * one of the requests. An answer of length 0 is OK alone, whatever the requests answer.
     */
    public static final byte EXECUTE_WHOLE = 0x28;

    /** Version 9. blob name, list(u8 code of a {@link UserChange.Kind}, blob operand). Creates the user if there is none. */
    public static final byte SET_USER = 0x29;

    /** Version 9. list(blob name). Answers with the number of deleted users. The default user stays. */
    public static final byte DELETE_USERS = 0x2a;

    // Version 6: fractions, bits and stored combinations.

    /** blob number, blob key: adds in decimal, and answers with the sum as text. */
    public static final byte ADD_FRACTION = 0x30;
    /** blob number, blob key, blob field. */
    public static final byte HASH_ADD_FRACTION = 0x31;
    /** i64 offset, varint longest value allowed, blob key, blob bytes to put there. Answers with the length. */
    public static final byte OVERWRITE = 0x32;
    /** i64 offset in bits, u8 bit, varint longest value allowed, blob key. Answers with the old bit. */
    public static final byte SET_BIT = 0x33;
    /**
     * u8 operation ({@link #SET_UNION}, {@link #SET_INTERSECTION} or {@link #SET_DIFFERENCE}), varint most bytes
     * of members, blob destination, list(blob key). Answers with the number of members.
     */
    public static final byte SET_STORE = 0x34;
    /** varint most bytes of members, blob destination, then as {@link #SORTED_COMBINE}. Answers with the number of members. */
    public static final byte SORTED_STORE = 0x35;
    /** varint most bytes of members, blob destination, then a range as {@link #SORTED_RANGE} has it. Answers as {@link #SORTED_STORE}. */
    public static final byte SORTED_STORE_RANGE = 0x36;

    /**
     * varint node id, i64 bytes: so much that node can hold from now on. Answered with the bytes that are in use. Changes no key,
     * and nodes that do not know it refuse it without harm.
     */
    public static final byte ROOM = 0x3f;

    /** blob key. */
    public static final byte GET = 0x40;
    /** list(blob key). */
    public static final byte GET_MANY = 0x41;
    /** list(blob key). */
    public static final byte COUNT_EXISTING = 0x42;
    /** blob key. */
    public static final byte LENGTH = 0x43;
    /** No operands. */
    public static final byte SIZE = 0x44;
    /** blob pattern. */
    public static final byte KEYS = 0x45;
    /** i64 cursor, varint count, blob pattern. */
    public static final byte SCAN = 0x46;
    /**
     * i64 first, i64 last, blob key: part of a value, as GETRANGE counts. Came after the first release, so it is sent as a query: an
     * older leader could not answer it.
     */
    public static final byte GET_RANGE = 0x47;
    /** blob key. Answers with the code of the {@link ValueType}, or nil. Sent as a query, as {@link #GET_RANGE} is. */
    public static final byte TYPE = 0x48;
    /** Version 5. blob key. Answers when it expires, in milliseconds since the epoch; -1 for never, -2 when there is no key. */
    public static final byte EXPIRY = 0x60;
    /** Version 5. list(blob key). Answers for each with the i64 index in the log at which it changed last; -1 when there is no key. */
    public static final byte CHANGED = 0x61;
    /** Version 5. No operands. Answers with what {@link #NOTIFY} chose. */
    public static final byte NOTIFIED = 0x62;
    /** Version 5. blob key. Answers with the hash of its value, 16 hexadecimal characters, or nil. */
    public static final byte DIGEST = 0x63;

    /** u8 code of the {@link ValueType} that the keys must have, then as {@link #SCAN}. */
    public static final byte SCAN_TYPE = 0x49;

    /** u8 code of a {@link ValueType}, blob key. Answers with the number of members. */
    public static final byte COUNT_MEMBERS = 0x4a;
    /** u8 code of a {@link ValueType}, blob key, list(blob member). Answers with a list of one byte each, 0 or 1. */
    public static final byte HAS_MEMBERS = 0x4b;
    /**
     * u8 code of a {@link ValueType}, u8 flags (0 or {@link #VALUES}), i64 cursor, varint count, blob key, blob pattern. Answers with
     * names, each followed by its value or score.
     */
    public static final byte SCAN_MEMBERS = 0x4c;
    /** blob key, blob field. */
    public static final byte HASH_GET = 0x4d;
    /** blob key, list(blob field). */
    public static final byte HASH_GET_MANY = 0x4e;
    /** u8 flags ({@link #NAMES}, {@link #VALUES}), blob key. */
    public static final byte HASH_GET_ALL = 0x4f;
    /** blob key, blob field. */
    public static final byte HASH_LENGTH = 0x50;
    /** i64 first, i64 last, blob key. */
    public static final byte LIST_RANGE = 0x51;
    /** i64 index, blob key. */
    public static final byte LIST_GET = 0x52;
    /** blob key. */
    public static final byte SET_GET_ALL = 0x53;
    /** i64 seed, i64 count, blob key: so many different members; when negative, so many that may be equal. */
    public static final byte SET_DRAW = 0x54;
    /** list(blob key). */
    public static final byte SET_UNION = 0x55;
    /** list(blob key). */
    public static final byte SET_INTERSECTION = 0x56;
    /** list(blob key): the first without the others. */
    public static final byte SET_DIFFERENCE = 0x57;
    /** blob key, list(blob member). Answers with a list of scores or nil. */
    public static final byte SORTED_SCORES = 0x58;
    /** u8 flags (0 or {@link #REVERSED}), blob key, blob member. Answers with the rank or nil. */
    public static final byte SORTED_RANK = 0x59;
    /** A range as {@link #SORTED_RANGE} has it. Answers with the number of members. */
    public static final byte SORTED_COUNT = 0x5a;
    /**
     * u8 flags ({@link #BY_SCORE}, {@link #BY_NAME}, {@link #REVERSED}, {@link #WITH_SCORES}), i64 first, i64 last, i64 offset, i64 count
     * (all when negative), blob key, blob least, blob greatest.
     *
     * <p>First and last are ranks, or by score the bounds that {@link ScoreBound} makes. By name the two blobs are names after a bracket, as
     * in ZRANGEBYLEX, or - and +.
     */
    public static final byte SORTED_RANGE = 0x5b;

    // Version 6: reads. The same seed draws the same members on every node.

    /** i64 rank of the first match that counts, i64 matches (all when 0), i64 elements to look at (all when 0), blob key, blob element. */
    public static final byte LIST_FIND = 0x68;
    /**
     * u8 code of a {@link ValueType}, u8 flags (0 or {@link #VALUES}), i64 seed, i64 count, blob key: so many different members; when
     * negative, so many that may be equal.
     */
    public static final byte DRAW_MEMBERS = 0x69;
    /** i64 seed. Answers with a key or nil. */
    public static final byte DRAW_KEY = 0x6a;
    /** u8 code of a {@link ValueType}, i64 most (all when 0), list(blob key). Answers with how many members all have. */
    public static final byte COUNT_COMMON = 0x6b;
    /**
     * u8 operation as of {@link #SET_STORE}, u8 flags ({@link #LEAST}, {@link #GREATEST}, {@link #WITH_SCORES}), list(blob weight, blob
     * key). A set's members have the score 1.
     */
    public static final byte SORTED_COMBINE = 0x6c;
    /** u8 flags (0 or {@link #REVERSED}), blob key, blob member. Answers with a list of the i64 rank and the score, or nil. */
    public static final byte SORTED_PLACE = 0x6d;
    /** i64 offset in bits, blob key. */
    public static final byte GET_BIT = 0x6e;
    /** u8 flags (0 or {@link #IN_BITS}), i64 first, i64 last, blob key: how many bits of that range are set. */
    public static final byte COUNT_BITS = 0x6f;

    /** Of the operations that this program knows. */
    public static final int VERSION = 9;

    /** The version of a code that this release does not know: later than any. */
    public static final int UNKNOWN_VERSION = Integer.MAX_VALUE;

    /** From this version on a transaction is refused as a whole when its answers do not fit. */
    static final int WHOLE_VERSION = 7;

    /** From this version on long strings enter the state hash by {@link Hash64#ofWords}. It brought no operation. */
    static final int WORD_HASH_VERSION = 8;

    /** From this version on values have types, may expire, and tell when they changed last. */
    static final int TYPES_VERSION = 3;

    /** From this version on keys can be made to expire. */
    static final int EXPIRY_VERSION = 5;

    /** From this version on there are collections. */
    static final int COLLECTIONS_VERSION = 5;

    /** The least code of an operation that only reads. */
    public static final byte FIRST_READ = GET;

    /** {@link #SET} only when the key is absent. */
    public static final int IF_ABSENT = 1;
    /** {@link #SET} only when the key is present. */
    public static final int IF_PRESENT = 2;
    /** {@link #SET} answers with the old value or nil. */
    public static final int RETURN_OLD = 4;

    /** {@link #EXPIRE} only what does not expire. */
    public static final int IF_STAYS = 1;
    /** {@link #EXPIRE} only what expires. */
    public static final int IF_EXPIRES = 2;
    /** {@link #EXPIRE} only at a later time than before. */
    public static final int IF_LATER = 4;
    /** {@link #EXPIRE} only at an earlier time than before. */
    public static final int IF_EARLIER = 8;

    /** The expiry stays as it is. */
    public static final int KEEP_EXPIRY = Expiry.KEPT;
    /** The key does not expire. */
    public static final int NEVER = Expiry.NEVER;
    /** The key expires so long after the command, by the time of the log. */
    public static final int AFTER = Expiry.AFTER;
    /** The key expires at that time. */
    public static final int AT = Expiry.AT;

    /** Whatever the value is. */
    public static final int ALWAYS = Comparison.NONE;
    /** When the value is this one. */
    public static final int IF_EQUAL = Comparison.EQUAL;
    /** When the value is another one, or there is none. */
    public static final int IF_NOT_EQUAL = Comparison.NOT_EQUAL;
    /** When the value has this {@link #DIGEST}. */
    public static final int IF_SAME_DIGEST = Comparison.SAME_DIGEST;
    /** When the value has another {@link #DIGEST}, or there is none. */
    public static final int IF_OTHER_DIGEST = Comparison.OTHER_DIGEST;
    /** At the beginning of a list, not at its end. */
    public static final int AT_FRONT = 8;
    /** The other list gets it at its beginning. */
    public static final int TO_FRONT = 16;
    /** Answered with the one element, or nil, not with a list. */
    public static final int SINGLE = 32;

    /** Only when the score becomes greater. */
    public static final int IF_GREATER = 4;
    /** Only when the score becomes less. */
    public static final int IF_LESS = 8;
    /** Answered with the number of members that are new or have another score, not of the new ones alone. */
    public static final int COUNT_CHANGED = 16;
    /** The score is added to the present one, and the sum is the answer, or nil when a condition refused it. */
    public static final int INCREMENT = 32;

    /** Names of fields are part of the answer. */
    public static final int NAMES = 1;
    /** Values of fields are part of the answer. */
    public static final int VALUES = 2;

    public static final int BY_SCORE = 1;
    public static final int BY_NAME = 2;
    /** From the highest to the lowest; ranks and offsets count so too. */
    public static final int REVERSED = 4;
    /** Each member is followed by its score. */
    public static final int WITH_SCORES = 8;

    /** The least score counts, not the sum. */
    public static final int LEAST = 1;
    /** The greatest score counts, not the sum. */
    public static final int GREATEST = 2;
    /** The range is one of bits, not of bytes. */
    public static final int IN_BITS = 1;

    private static final int[] VERSION_BY_CODE = new int[Byte.MAX_VALUE + 1];

    static {
        Arrays.fill(VERSION_BY_CODE, UNKNOWN_VERSION);
        addedIn(1, SET, TIME);
        addedIn(2, SET_MANY_IF_ABSENT, RENAME);
        addedIn(COLLECTIONS_VERSION, HASH_SET, SORTED_REMOVE_RANGE);
        addedIn(EXPIRY_VERSION, SET_IF, NOTIFY);
        addedIn(WHOLE_VERSION, EXECUTE_WHOLE, EXECUTE_WHOLE);
        addedIn(9, SET_USER, DELETE_USERS);
        addedIn(6, ADD_FRACTION, SORTED_STORE_RANGE);
        addedIn(1, ROOM, GET_RANGE);
        addedIn(TYPES_VERSION, TYPE, TYPE);
        addedIn(COLLECTIONS_VERSION, SCAN_TYPE, SORTED_RANGE);
        addedIn(EXPIRY_VERSION, EXPIRY, DIGEST);
        addedIn(6, LIST_FIND, COUNT_BITS);
    }

    private Operation() {}

    private static void addedIn(int version, byte first, byte last) {
        Arrays.fill(VERSION_BY_CODE, first, last + 1, version);
    }

    /** The version that added an operation, or {@link #UNKNOWN_VERSION}. */
    public static int versionOf(byte operation) {
        return operation < 0 ? UNKNOWN_VERSION : VERSION_BY_CODE[operation];
    }

    /** Whether an operation changes a collection, and perhaps makes a new one. */
    public static boolean changesCollection(byte operation) {
        return operation >= HASH_SET && operation <= SORTED_REMOVE_RANGE;
    }

    /** Whether an operation may be part of {@link #EXECUTE}. */
    static boolean isPartOfMany(byte operation) {
        return operation != EXECUTE && operation != EXECUTE_WHOLE && operation != INTRODUCE && operation != ROOM;
    }

    /** Whether replicas may answer differently: holes in the table, the capacity of arrays and the limits of a node have a say. */
    static boolean isAnsweredDifferently(byte operation) {
        return operation == SCAN
                || operation == SCAN_TYPE
                || operation == SCAN_MEMBERS
                || operation == DRAW_KEY
                || operation == ROOM;
    }

    /** Whether all that an operation reads and changes are the keys that it names, so that a {@link Draft} can carry it out. */
    public static boolean concernsKeys(byte operation) {
        return switch (operation) {
            case CLEAR, INTRODUCE, ROOM, EXECUTE, EXECUTE_WHOLE, NOTIFY, NOTIFIED, SIZE, KEYS, SCAN, SCAN_TYPE -> false;
            case SET_USER, DELETE_USERS -> false;
            default -> true;
        };
    }

    /** Whether the answer of an operation is the time, or depends on it to the millisecond. */
    public static boolean tellsTime(byte operation) {
        return operation == TIME || operation == TIME_LEFT;
    }

    /** Whether an operation may leave more in the store than there was. */
    public static boolean mayGrow(byte operation) {
        return switch (operation) {
            case DELETE,
                    GET_AND_DELETE,
                    CLEAR,
                    RENAME,
                    INTRODUCE,
                    TIME,
                    ROOM,
                    DELETE_IF,
                    EXPIRE,
                    GET_AND_EXPIRE,
                    TIME_LEFT,
                    PUBLISH,
                    NOTIFY -> false;
            case HASH_DELETE, LIST_POP, LIST_REMOVE, LIST_TRIM, SET_REMOVE, SET_POP, SET_MOVE -> false;
            case SORTED_REMOVE, SORTED_POP, SORTED_REMOVE_RANGE -> false;
            // Users are not counted, so that access can be changed while the store is full.
            case SET_USER, DELETE_USERS -> false;
            default -> operation < FIRST_READ;
        };
    }

    /** Whether the answer to an operation is a number or a single word, whatever the store holds. */
    public static boolean isShortlyAnswered(byte operation) {
        return switch (operation) {
            case SET_MANY,
                    SET_MANY_IF_ABSENT,
                    DELETE,
                    ADD,
                    APPEND,
                    CLEAR,
                    RENAME,
                    INTRODUCE,
                    TIME,
                    ROOM,
                    COUNT_EXISTING,
                    LENGTH,
                    SIZE,
                    TYPE,
                    DELETE_IF,
                    EXPIRE,
                    TIME_LEFT,
                    PUBLISH,
                    NOTIFY,
                    NOTIFIED,
                    EXPIRY -> true;
            case HASH_SET, HASH_DELETE, HASH_ADD, HASH_LENGTH, COUNT_MEMBERS -> true;
            case LIST_PUSH, LIST_SET, LIST_REMOVE, LIST_TRIM, LIST_INSERT, SET_ADD, SET_REMOVE, SET_MOVE -> true;
            case SORTED_ADD, SORTED_REMOVE, SORTED_REMOVE_RANGE, SORTED_RANK, SORTED_COUNT -> true;
            case OVERWRITE, SET_BIT, GET_BIT, COUNT_BITS, SET_USER, DELETE_USERS -> true;
            case SET_STORE, SORTED_STORE, SORTED_STORE_RANGE, COUNT_COMMON -> true;
            default -> false;
        };
    }

    /** Whether it changes users or the settings of the cluster, which a caller with only the role {@code write} must not. */
    static boolean needsOperator(byte operation) {
        return switch (operation) {
            case SET_USER, DELETE_USERS, INTRODUCE, ROOM, NOTIFY -> true;
            default -> false;
        };
    }
}
