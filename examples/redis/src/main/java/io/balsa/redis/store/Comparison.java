package io.balsa.redis.store;

import org.jspecify.annotations.Nullable;

/** On what a command depends that a request compares with the present value. */
final class Comparison {
    static final int NONE = 0;
    /** The value is this one. */
    static final int EQUAL = 1;
    /** The value is another one, or there is none. */
    static final int NOT_EQUAL = 2;

    /** The {@link Entry#digest} of the value is this one. */
    static final int SAME_DIGEST = 3;
    /** The {@link Entry#digest} of the value is another one, or there is no value. */
    static final int OTHER_DIGEST = 4;

    private final RequestReader request;
    private int kind;
    private int offset;
    private int length;

    Comparison(RequestReader request) {
        this.request = request;
    }

    /** Reads u8 kind, blob to compare with. */
    void read() {
        kind = request.readByte();
        request.readBlob();
        offset = request.blobOffset();
        length = request.blobLength();
    }

    boolean isKnown() {
        return kind >= NONE && kind <= OTHER_DIGEST;
    }

    boolean isNone() {
        return kind == NONE;
    }

    /** Whether the command may go on. */
    boolean holds(@Nullable Entry entry) {
        return switch (kind) {
            case EQUAL -> entry != null && entry.hasValue(request.buffer(), offset, length);
            case NOT_EQUAL -> entry == null || !entry.hasValue(request.buffer(), offset, length);
            case SAME_DIGEST -> entry != null && hasDigest(entry);
            case OTHER_DIGEST -> entry == null || !hasDigest(entry);
            default -> true;
        };
    }

    private boolean hasDigest(Entry entry) {
        byte[] digest = entry.digest();
        boolean isSame = length == digest.length;
        for (int i = 0; i < digest.length && isSame; i++) {
            isSame = Character.toLowerCase(request.buffer().getByte(offset + i)) == digest[i];
        }
        return isSame;
    }
}
