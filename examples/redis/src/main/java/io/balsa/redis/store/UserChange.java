package io.balsa.redis.store;

import org.jspecify.annotations.Nullable;

/**
 * One step of {@link Operation#SET_USER}. The node that receives ACL SETUSER validates its rules, hashes their passwords and translates
 * them into these steps, so that applying them depends neither on a release's command set nor on its hash function.
 *
 * @param operand one character per byte; empty if the kind has none
 */
public record UserChange(Kind kind, String operand) {
    /** The codes are stored in the log and never change. */
    public enum Kind {
        ENABLE(1),
        DISABLE(2),
        /** Removes all passwords and accepts any. */
        ACCEPT_ANY_PASSWORD(3),
        /** Removes all passwords and accepts none. */
        CLEAR_PASSWORDS(4),
        /** The operand is a hash. */
        ADD_PASSWORD(5),
        /** The operand is a hash. */
        REMOVE_PASSWORD(6),
        /** The operand is a command, {@code command|subcommand} or {@code @category}. */
        ALLOW(7),
        /** The operand is as for {@link #ALLOW}. */
        DENY(8),
        CLEAR_KEYS(9),
        /** The operand is a pattern. */
        READ_KEYS(10),
        /** The operand is a pattern. */
        WRITE_KEYS(11),
        CLEAR_CHANNELS(12),
        /** The operand is a pattern. */
        ADD_CHANNELS(13);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        static @Nullable Kind of(int code) {
            for (Kind kind : values()) {
                if (kind.code == code) {
                    return kind;
                }
            }
            return null;
        }
    }
}
