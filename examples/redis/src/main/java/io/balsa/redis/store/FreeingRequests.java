package io.balsa.redis.store;

import org.agrona.DirectBuffer;

/**
 * Recognizes the requests that are still accepted while the cluster is read-only because disks are full: those that only remove data, reads
 * that go through the log, and what a node or an operator needs to keep the cluster usable. Loop thread.
 */
final class FreeingRequests {
    private final RequestReader reader = new RequestReader();

    /** A transaction qualifies if all its requests do. */
    boolean includes(DirectBuffer request, int offset, int length) {
        reader.wrap(request, offset, length);
        byte operation = reader.readByte();
        if (operation == Operation.EXECUTE_WHOLE) {
            reader.readLong();
            reader.readVarint();
        } else if (operation != Operation.EXECUTE) {
            return includes(operation);
        }
        for (int watched = reader.readVarint(); watched > 0 && !reader.isMalformed(); watched--) {
            reader.readLong();
            reader.readBlob();
        }
        for (int parts = reader.readVarint(); parts > 0; parts--) {
            reader.readBlob();
            if (reader.blobLength() == 0 || !includes(request.getByte(reader.blobOffset()))) {
                return false;
            }
        }
        return reader.isComplete();
    }

    private static boolean includes(byte operation) {
        return switch (operation) {
            case Operation.DELETE, Operation.GET_AND_DELETE, Operation.DELETE_IF, Operation.CLEAR -> true;
            case Operation.EXPIRE, Operation.GET_AND_EXPIRE, Operation.HASH_DELETE -> true;
            case Operation.LIST_POP, Operation.LIST_REMOVE, Operation.LIST_TRIM -> true;
            case Operation.SET_REMOVE, Operation.SET_POP -> true;
            case Operation.SORTED_REMOVE, Operation.SORTED_POP, Operation.SORTED_REMOVE_RANGE -> true;
            case Operation.TIME, Operation.TIME_LEFT, Operation.INTRODUCE, Operation.ROOM -> true;
            // Access can always be revoked.
            case Operation.SET_USER, Operation.DELETE_USERS -> true;
            default -> operation >= Operation.FIRST_READ;
        };
    }
}
