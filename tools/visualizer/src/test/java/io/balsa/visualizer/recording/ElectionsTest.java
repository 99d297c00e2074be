package io.balsa.visualizer.recording;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.visualizer.recording.Writing.Began;
import io.balsa.visualizer.recording.Writing.Deed;
import io.balsa.visualizer.recording.Writing.Note;
import io.balsa.visualizer.recording.Writing.Voted;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Node 1 and node 3 campaign in term 2, and node 3 gets the vote of node 2. */
class ElectionsTest {
    private static final List<Note> NODE_1 = notes(1, new Voted(2, 1));
    private static final List<Note> NODE_2 = notes(2, new Voted(2, 3));

    private static List<Note> notes(int node, Deed... deeds) {
        return List.of(deeds).stream().map(deed -> new Note(node, 0, deed)).toList();
    }

    /** What a journal begins with has the last vote before it; a node that starts again repeats it. */
    @Test
    void aVoteThatWasPurgedCountsOnce() {
        Began again = new Began(2, 2, 3, 90);
        List<Note> purged = notes(3, new Began(1, 2, 3, 80), again, again);
        assertThat(new Elections(Map.of(1, NODE_1, 2, NODE_2, 3, purged)).leaderOf(2))
                .isEqualTo(3);
        List<Note> loser = notes(1, new Voted(2, 1), new Began(2, 2, 1, 5), new Began(3, 2, 1, 5));
        assertThat(new Elections(Map.of(1, loser, 2, NODE_2, 3, purged)).leaderOf(2))
                .isEqualTo(3);
    }

    /** The leader's own. */
    @Test
    void theVoteOfAnotherDecidesWhenAJournalIsMissing() {
        assertThat(new Elections(Map.of(1, NODE_1, 2, NODE_2)).leaderOf(2)).isEqualTo(3);
        assertThat(new Elections(Map.of(1, NODE_1, 2, NODE_2)).leaderOf(1)).isZero();
    }
}
