package io.balsa.internal.request;

import org.jspecify.annotations.Nullable;

/**
 * What a member's state machine can apply.
 *
 * @param version its highest version
 * @param schemaHash 0 without a schema
 * @param schema empty without one, or if it was too long to send
 */
record MemberCode(int version, long schemaHash, String schema) {
    static MemberCode of(int version, @Nullable String schema) {
        return new MemberCode(version, hashOf(schema), schema == null ? "" : schema);
    }

    /** FNV-1a, because loading a cryptographic provider would hold up the event loop. */
    static long hashOf(@Nullable String schema) {
        if (schema == null) {
            return 0;
        }
        long hash = 0xCBF29CE484222325L;
        for (int i = 0; i < schema.length(); i++) {
            hash = (hash ^ schema.charAt(i)) * 0x100000001B3L;
        }
        return hash;
    }

    boolean covers(MemberCode other) {
        return version >= other.version && schemaHash == other.schemaHash;
    }
}
