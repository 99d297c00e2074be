package io.balsa.internal.core;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.membership.Notes;
import io.balsa.spi.Journal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ids of all who ever were members. An id is never given away again: its old data directory may still be there, and two nodes would vote as
 * one. Every configuration in the log names them. Those of earlier releases do not, so they are also noted beside the log, and members tell
 * each other. Loop thread.
 */
final class TakenIds {
    private static final String NOTE = "taken-ids";
    private static final String IDS = "ids";
    private static final String INDEX = "index";
    /** Nobody calls there: the id is what counts. */
    private static final String NOWHERE = "gone:1";

    private final @Nullable Journal journal;
    /** Ascending. A host has thousands of these, and a set would be several times as large. */
    private int[] ids = {};
    /** Of the latest configuration that named them. */
    private long latestIndex;

    TakenIds(Journal journal) {
        byte[] note = journal.note(NOTE);
        this.journal = note == null ? null : journal;
        if (note != null && note.length > 0) {
            Map<String, String> lines = Notes.read(NOTE, note);
            latestIndex = Long.parseLong(lines.getOrDefault(INDEX, "0"));
            addAll(Stream.of(lines.getOrDefault(IDS, "").split(" "))
                    .filter(id -> !id.isEmpty())
                    .map(Integer::valueOf)
                    .collect(Collectors.toSet()));
        }
    }

    /** A configuration was committed, here or by what another member tells. */
    void add(long index, Membership committed) {
        Set<Integer> named = new TreeSet<>();
        committed.voters().forEach(voter -> named.add(voter.id()));
        committed.outgoing().forEach(voter -> named.add(voter.id()));
        add(index, named);
    }

    /** As {@link #add(long, Membership)}, with the ids that a committed configuration names. */
    void add(long index, Set<Integer> named) {
        latestIndex = Math.max(latestIndex, index);
        boolean isNew = addAll(named);
        if (isNew && journal != null) {
            Map<String, String> lines = new TreeMap<>();
            lines.put(INDEX, Long.toString(latestIndex));
            lines.put(IDS, Arrays.stream(ids).mapToObj(String::valueOf).collect(Collectors.joining(" ")));
            journal.keepNote(NOTE, Notes.write(lines));
        }
    }

    /** Returns whether one of them is new. */
    private boolean addAll(Set<Integer> named) {
        int before = ids.length;
        ids = with(named).stream().mapToInt(Integer::intValue).toArray();
        return ids.length > before;
    }

    /** These, and those that the log names. */
    Set<Integer> with(Set<Integer> logged) {
        Set<Integer> all = new TreeSet<>(logged);
        Arrays.stream(ids).forEach(all::add);
        return all;
    }

    boolean has(int id) {
        return Arrays.binarySearch(ids, id) >= 0;
    }

    /**
     * What others learn the ids from: a joint configuration, as if the present one had just replaced all who were removed.
     *
     * @param index of the present configuration, which is committed
     * @return null when nobody was, and while this node knows of a later configuration: whom it lacks may be a member by that one
     */
    @Nullable
    Membership told(long index, Membership present) {
        if (index < latestIndex || !present.outgoing().isEmpty()) {
            return null;
        }
        List<Member> removed = new ArrayList<>();
        for (int id : ids) {
            if (present.find(id) == null) {
                removed.add(new Member(id, NOWHERE, Member.DEFAULT_PRIORITY));
            }
        }
        return removed.isEmpty() ? null : new Membership(present.voters(), removed, present.learners());
    }
}
