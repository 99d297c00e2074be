package io.balsa.internal.membership;

import io.balsa.api.Member;
import io.balsa.spi.JournalException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The content of a {@code HistoryNotice}. It has a checksum, because one such frame can stop a node.
 *
 * @param author   the node whose history this is; a node that stops passes the notice on unchanged
 * @param origin   its {@link HistoryId}
 * @param term     its term
 * @param demandsStop whether the history has had a leader, and the receiver is not its member
 */
public record Announcement(Member author, long origin, long term, Ancestry ancestry, boolean demandsStop) {
    private static final String AUTHOR = "author";
    private static final String ORIGIN = "origin";
    private static final String TERM = "term";
    private static final String DEMANDS_STOP = "demands-stop";

    public Timeline timeline() {
        return new Timeline(origin, ancestry.forks(), term);
    }

    public byte[] encode() {
        Map<String, String> lines = ancestry.lines();
        lines.put(AUTHOR, Ancestry.wordOf(author));
        lines.put(ORIGIN, Long.toString(origin));
        lines.put(TERM, Long.toString(term));
        lines.put(DEMANDS_STOP, Boolean.toString(demandsStop));
        return Notes.write(lines);
    }

    /** @return null if the bytes are damaged */
    public static @Nullable Announcement decode(byte[] bytes) {
        try {
            Map<String, String> lines = Notes.read("notice", bytes);
            return new Announcement(
                    Ancestry.memberOf(lines.getOrDefault(AUTHOR, "")),
                    Long.parseLong(lines.getOrDefault(ORIGIN, "")),
                    Long.parseLong(lines.getOrDefault(TERM, "")),
                    Ancestry.of(lines),
                    Boolean.parseBoolean(lines.get(DEMANDS_STOP)));
        } catch (JournalException | IllegalArgumentException | IndexOutOfBoundsException damaged) {
            return null;
        }
    }
}
