package io.balsa.api;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;

/**
 * An authenticated caller, as its TLS certificate names it.
 *
 * @param name 1 to 255 bytes of UTF-8, without control characters. A member's certificate has the name {@code member-ID}
 * @param role what the caller may do
 */
public record Identity(String name, Role role) {
    /** The longest name, in bytes of UTF-8. */
    public static final int MAX_NAME_BYTES = 255;

    /** @throws IllegalArgumentException if the name is empty, too long or has a control character */
    public Identity {
        Objects.requireNonNull(role, "role");
        if (name.isEmpty()
                || name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES
                || name.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "the name of a client must have 1 to " + MAX_NAME_BYTES + " bytes and no control characters");
        }
    }

    /** What a caller may do. Each role includes those before it. */
    public enum Role {
        /** Queries, and reading the status and the membership. */
        READ,
        /** Also commands. */
        WRITE,
        /** Also changes to the cluster, such as its membership and its leader. */
        OPERATE;

        /** Whether this role may do everything that the other may. */
        public boolean includes(Role other) {
            return compareTo(other) >= 0;
        }

        /** The name in lower case, as in a certificate. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
