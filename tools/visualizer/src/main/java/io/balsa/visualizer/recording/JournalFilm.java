package io.balsa.visualizer.recording;

import io.balsa.api.Membership;
import io.balsa.journal.JournalDump;
import io.balsa.spi.JournalException;
import io.balsa.spi.NodeIdentity;
import io.balsa.visualizer.recording.Writing.Note;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What really happened to a cluster, out of the journals of its nodes: who voted for whom, who led, which entries were written, replaced and
 * committed. Messages and timers are in no journal.
 */
public final class JournalFilm {
    private static final long MS = 1_000_000;
    /** Enough for some minutes around a failover; of longer journals the end is shown. */
    private static final int MOST_NOTES = 150_000;

    private final List<String> events = new ArrayList<>();
    private final Map<Integer, Written> nodes = new TreeMap<>();
    private final Standings standings = new Standings();
    private final Elections elections;
    private final long beganMs;
    private long endNs;

    private JournalFilm(Iterable<Integer> ids, Elections elections, long beganMs) {
        ids.forEach(id -> nodes.put(id, new Written(id)));
        this.elections = elections;
        this.beganMs = beganMs;
    }

    /**
     * The film as a JSON object like that of {@link Film}, with the time of day at its beginning.
     *
     * @param directories of nodes of one cluster, which no node uses
     * @throws JournalException when one holds no journal, or they are not of one cluster
     */
    public static String of(List<Path> directories) {
        Map<Integer, Writing> writings = new TreeMap<>();
        NodeIdentity first = null;
        for (Path directory : directories) {
            if (JournalDump.isOfHost(directory)) {
                throw new JournalException(
                        directory + " is the directory of a host; only the journals of single nodes can be shown");
            }
            Writing writing = new Writing();
            NodeIdentity identity = JournalDump.read(directory, writing);
            if (first != null && !first.clusterName().equals(identity.clusterName())) {
                throw new JournalException(
                        directory + " is of the cluster " + identity.clusterName() + ", not of " + first.clusterName());
            }
            if (writings.put(identity.nodeId(), writing) != null) {
                throw new JournalException(directory + " is a second journal of node " + identity.nodeId());
            }
            first = identity;
        }
        return ofWritings(writings);
    }

    /** By the ids of the nodes. */
    static String ofWritings(Map<Integer, Writing> writings) {
        long newestTerm =
                writings.values().stream().mapToLong(Writing::newestTerm).max().orElse(0);
        // Where journals begin at different times, because some were purged further: where all of them have begun.
        long begins = writings.values().stream()
                .mapToLong(Writing::oldestTimeMs)
                .max()
                .orElse(0);
        boolean knowsStarts = knowsStarts(writings.values());
        Map<Integer, List<Note>> written = new TreeMap<>();
        writings.forEach((id, writing) -> {
            writing.endBefore(newestTerm);
            written.put(id, writing.notes(id, knowsStarts));
        });
        return of(written, begins);
    }

    /** Files that were copied are younger than all that they tell. Of those that were not, some node was there for the last command. */
    private static boolean knowsStarts(Collection<Writing> writings) {
        long newestMs = writings.stream().mapToLong(Writing::newestTimeMs).max().orElse(0);
        return writings.stream().anyMatch(writing -> writing.lastStartMs() <= newestMs);
    }

    private static String of(Map<Integer, List<Note>> written, long begins) {
        Elections elections = new Elections(written);
        List<Note> notes = merge(written.values(), elections);
        int first = Math.max(0, notes.size() - MOST_NOTES);
        JournalFilm film = new JournalFilm(
                written.keySet(),
                elections,
                first == 0 ? begins : Math.max(begins, notes.get(first).timeMs()));
        film.play(notes, first);
        return film.toJson();
    }

    /** By time, and within a millisecond as it must have been: votes, then the leader's log, then those of the others. */
    private static List<Note> merge(Collection<List<Note>> written, Elections elections) {
        List<ArrayDeque<Note>> left = new ArrayList<>();
        written.stream().filter(notes -> !notes.isEmpty()).forEach(notes -> left.add(new ArrayDeque<>(notes)));
        Comparator<Note> order = Comparator.comparingLong(Note::timeMs).thenComparingInt(elections::rankOf);
        List<Note> merged = new ArrayList<>();
        while (!left.isEmpty()) {
            ArrayDeque<Note> next = Collections.min(left, Comparator.comparing(ArrayDeque::getFirst, order));
            merged.add(next.removeFirst());
            if (next.isEmpty()) {
                left.remove(next);
            }
        }
        return merged;
    }

    /** Whatever was written before note {@code first} is how the film begins. */
    private void play(List<Note> notes, int first) {
        notes.subList(0, first).forEach(note -> take(new Moment(), note));
        Moment beginning = new Moment();
        beginning.begins();
        nodes.values().forEach(node -> node.show(beginning));
        standings.tellAll(beginning);
        events.add(beginning.end(0));
        for (Note note : notes.subList(first, notes.size())) {
            Moment moment = new Moment();
            take(moment, note);
            if (!moment.isEmpty()) {
                endNs = Math.max(0, note.timeMs() - beganMs) * MS;
                events.add(moment.end(endNs));
            }
        }
    }

    private void take(Moment moment, Note note) {
        Written writer = nodes.get(note.node());
        if (writer != null) {
            writer.take(moment, note, elections);
            Written newest = newest();
            long committed = committed(newest);
            nodes.values().forEach(node -> node.commit(moment, newest, committed));
            Membership members = newest.members();
            if (members != null) {
                standings.look(moment, nodes.keySet(), members, _ -> newest.areMembersCommitted());
            }
        }
    }

    /** Whose log would win any election. */
    private Written newest() {
        return Collections.max(
                nodes.values(), Comparator.comparingLong(Written::lastTerm).thenComparingLong(Written::last));
    }

    /** The last entry of the newest leader's term that a majority of its members has, and so all before it. */
    private long committed(Written newest) {
        Membership members = newest.members();
        if (members == null) {
            Set<Integer> known = elections.known(nodes.keySet());
            // One alone may be one of many.
            return known.size() == 1 ? 0 : heldByMajority(known, newest.lastTerm());
        }
        long committed = heldByMajority(Voters.ids(members.voters()), newest.lastTerm());
        return members.isJoint()
                ? Math.min(committed, heldByMajority(Voters.ids(members.outgoing()), newest.lastTerm()))
                : committed;
    }

    /** Whose journal nobody gave may have nothing. */
    private long heldByMajority(Collection<Integer> voters, long term) {
        long[] held = voters.stream()
                .map(nodes::get)
                .mapToLong(node -> node != null && node.lastTerm() == term ? node.last() : 0)
                .sorted()
                .toArray();
        return held.length == 0 ? 0 : held[(held.length - 1) / 2];
    }

    private String toJson() {
        return Json.object()
                .set("lines", Json.array())
                .putRawValue("events", Json.lines(events))
                .put("end", Json.seconds(endNs))
                .put("clock", beganMs)
                .put("error", "")
                .toString();
    }
}
