package io.balsa.internal.request;

import io.balsa.internal.membership.Notes;
import io.balsa.spi.Journal;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The releases that other members have announced, in a note of the journal. A rolling upgrade restarts this node too, and a member that is
 * down by then cannot repeat its report. Loop thread.
 */
final class AnnouncedCode {
    private static final String NOTE = "announced-code";

    private final Map<Integer, Announcement> byMember = new TreeMap<>();
    private final @Nullable Journal journal;

    private record Announcement(long incarnation, MemberCode code) {}

    /** @param journal null if it stores no notes */
    AnnouncedCode(@Nullable Journal journal) {
        this.journal = journal;
        byte[] note = journal == null ? null : journal.note(NOTE);
        if (note != null && note.length > 0) {
            Notes.read(NOTE, note).forEach((member, line) -> byMember.put(Integer.valueOf(member), parse(line)));
        }
    }

    private static Announcement parse(String line) {
        String[] fields = line.split(" ", -1);
        return new Announcement(
                Long.parseLong(fields[0]), new MemberCode(Integer.parseInt(fields[1]), Long.parseLong(fields[2]), ""));
    }

    /** What that incarnation of a member announced, without the text of its schema; null for nothing. */
    @Nullable
    MemberCode of(int member, long incarnation) {
        Announcement known = byMember.get(member);
        return known != null && known.incarnation == incarnation ? known.code : null;
    }

    /** Also forgets former members. */
    void put(int member, long incarnation, MemberCode code, IntPredicate isMember) {
        Announcement next = new Announcement(incarnation, new MemberCode(code.version(), code.schemaHash(), ""));
        if (next.equals(byMember.put(member, next)) || journal == null) {
            return;
        }
        byMember.keySet().removeIf(id -> id != member && !isMember.test(id));
        Map<String, String> lines = new TreeMap<>();
        byMember.forEach((id, known) -> lines.put(
                id.toString(), known.incarnation + " " + known.code.version() + " " + known.code.schemaHash()));
        journal.keepNote(NOTE, Notes.write(lines));
    }
}
