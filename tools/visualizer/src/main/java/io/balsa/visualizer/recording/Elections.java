package io.balsa.visualizer.recording;

import io.balsa.visualizer.recording.Writing.Appended;
import io.balsa.visualizer.recording.Writing.Began;
import io.balsa.visualizer.recording.Writing.Ended;
import io.balsa.visualizer.recording.Writing.Note;
import io.balsa.visualizer.recording.Writing.Truncated;
import io.balsa.visualizer.recording.Writing.Voted;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Who led which term, as the votes on the disks say. */
final class Elections {
    /** By term, then by voter: for whom. */
    private final Map<Long, Map<Integer, Integer>> votes = new TreeMap<>();

    Elections(Map<Integer, List<Note>> written) {
        written.values().forEach(notes -> notes.forEach(this::count));
    }

    private void count(Note note) {
        switch (note.deed()) {
            case Voted voted -> count(note.node(), voted.term(), voted.votedFor());
            // The vote itself may have been purged.
            case Began began -> count(note.node(), began.term(), began.votedFor());
            default -> {}
        }
    }

    private void count(int voter, long term, int candidate) {
        if (candidate != 0) {
            votes.computeIfAbsent(term, any -> new TreeMap<>()).put(voter, candidate);
        }
    }

    /** These nodes, and whomever they voted for: the members, as far as votes tell. */
    Set<Integer> known(Set<Integer> nodes) {
        Set<Integer> known = new TreeSet<>(nodes);
        votes.values().forEach(cast -> known.addAll(cast.values()));
        return known;
    }

    /** Who led a term; 0 when no journal says so. */
    int leaderOf(long term) {
        Map<Integer, Integer> cast = votes.getOrDefault(term, Map.of());
        return cast.values().stream()
                .max(Comparator.comparingLong(candidate -> votesOfOthers(candidate, cast)))
                .orElse(0);
    }

    /** Its own says nothing: each candidate votes for itself. */
    private static long votesOfOthers(int candidate, Map<Integer, Integer> cast) {
        return cast.entrySet().stream()
                .filter(vote -> vote.getValue() == candidate && vote.getKey() != candidate)
                .count();
    }

    /** What must have come first among notes of equal time: the higher, the later. */
    int rankOf(Note note) {
        return switch (note.deed()) {
            case Ended ended -> 0;
            case Began began -> 1;
            case Voted voted -> voted.votedFor() == note.node() ? 2 : 3;
            case Truncated truncated -> 5;
            case Appended appended -> leaderOf(appended.entries().getLast().term()) == note.node() ? 4 : 5;
        };
    }
}
