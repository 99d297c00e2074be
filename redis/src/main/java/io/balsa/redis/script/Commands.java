package io.balsa.redis.script;

import java.util.List;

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
}
