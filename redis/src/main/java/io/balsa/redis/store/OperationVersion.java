package io.balsa.redis.store;

import java.util.Arrays;

/** Which version of {@link Operation} brought each of them: before all members know it, every replica refuses it. */
public final class OperationVersion {
    /** Of a code that this release does not know: later than any. */
    public static final int UNKNOWN = Integer.MAX_VALUE;

    private static final int[] VERSIONS = new int[Byte.MAX_VALUE + 1];

    static {
        Arrays.fill(VERSIONS, UNKNOWN);
        set(1, Operation.SET, Operation.TIME);
        set(2, Operation.SET_MANY_IF_ABSENT, Operation.RENAME);
        set(Operation.COLLECTIONS_VERSION, Operation.HASH_SET, Operation.SORTED_REMOVE_RANGE);
        set(Operation.EXPIRY_VERSION, Operation.SET_IF, Operation.NOTIFY);
        set(Operation.WHOLE_VERSION, Operation.EXECUTE_WHOLE, Operation.EXECUTE_WHOLE);
        set(NewerOperation.VERSION, NewerOperation.FIRST_WRITE, NewerOperation.LAST_WRITE);
        set(1, Operation.ROOM, Operation.GET_RANGE);
        set(Operation.TYPES_VERSION, Operation.TYPE, Operation.TYPE);
        set(Operation.COLLECTIONS_VERSION, Operation.SCAN_TYPE, Operation.SORTED_RANGE);
        set(Operation.EXPIRY_VERSION, Operation.EXPIRY, Operation.DIGEST);
        set(NewerOperation.VERSION, NewerOperation.FIRST_READ, NewerOperation.LAST_READ);
    }

    private OperationVersion() {}

    private static void set(int version, byte first, byte last) {
        Arrays.fill(VERSIONS, first, last + 1, version);
    }

    /** The version that brought the operation of that code. */
    public static int of(byte operation) {
        return operation < 0 ? UNKNOWN : VERSIONS[operation];
    }
}
