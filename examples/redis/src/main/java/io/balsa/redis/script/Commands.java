package io.balsa.redis.script;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What {@code redis.call} reaches. */
@FunctionalInterface
public interface Commands {
    /**
     * Carries a command out.
     *
     * @param words   of the command, its name first
     * @param version of the protocol in which it is answered, 2 or 3
     * @return the reply as the protocol writes it, errors too
     */
    byte[] call(List<byte[]> words, int version);

    /** Whether the script's user may run a command; null if there is no such command, or it takes another number of words. */
    default @Nullable Boolean isPermitted(List<byte[]> words) {
        return true;
    }
}
