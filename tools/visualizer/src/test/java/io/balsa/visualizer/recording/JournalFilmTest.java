package io.balsa.visualizer.recording;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.EntryType;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.journal.ChronicleJournal;
import io.balsa.journal.JournalConfig;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.NodeIdentity;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the journals of nodes say, and nothing that they do not say. */
class JournalFilmTest {
    private final Map<Integer, Writing> journals = new TreeMap<>();
    private final Map<Integer, Author> authors = new TreeMap<>();

    /** The journal of a node, written by hand. */
    private final class Author {
        private final Writing writing = new Writing();
        private final EntryFrame.Writer writer = new EntryFrame.Writer();
        private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();

        Author(int node) {
            journals.put(node, writing);
        }

        Author starts(long incarnation, long term, int votedFor, long nextIndex) {
            writing.onLife(incarnation, term, votedFor, nextIndex);
            return this;
        }

        /** When the file was written that each start writes. */
        Author startedAt(long timeMs) {
            writing.onLastStart(timeMs);
            return this;
        }

        Author votes(long term, int votedFor) {
            writing.onVote(term, votedFor);
            return this;
        }

        /** Who the members are is the first entry of a log. */
        Author begins(int members) {
            Membership all = Membership.of(IntStream.rangeClosed(1, members)
                    .mapToObj((int id) -> new Member(id, "127.0.0.1:" + id, 0))
                    .toList());
            return appends(EntryType.CONFIGURATION, 1, 1, 0, MembershipCodec.encode(all));
        }

        /** Commands, each in a batch of its own, a millisecond after each other. */
        Author appends(long from, long to, long term, long timeMs) {
            for (long index = from; index <= to; index++) {
                byte[] words = ("e" + index).getBytes(StandardCharsets.US_ASCII);
                appends(EntryType.COMMAND, index, term, timeMs + index - from, words);
            }
            return this;
        }

        private Author appends(EntryType type, long index, long term, long timeMs, byte[] payload) {
            writer.origin(0, 0, timeMs).write(frame, 0, type, index, term, new UnsafeBuffer(payload));
            writing.onEntry(new EntryFrame().wrap(frame, 0));
            writing.onBatch();
            return this;
        }
    }

    /** Whose journal goes on where it ended. */
    private Author node(int id) {
        return authors.computeIfAbsent(id, Author::new);
    }

    /** What the film says last of a field of a node; another one before it may be an object. */
    private String atTheEnd(int node, String field) {
        Pattern said = Pattern.compile("\"" + node + "\":\\{(?:[^{}]|\\{[^}]*})*?\"" + field + "\":([^,}]+)");
        return said.matcher(JournalFilm.ofWritings(journals))
                .results()
                .map((MatchResult found) -> found.group(1))
                .reduce("", (before, last) -> last);
    }

    /** Entries 11 to 15 of term 1 are nowhere else, and others are committed at their indexes. */
    @Test
    void entriesThatOnlyALeaderThatWasCutOffHasAreNotCommitted() {
        node(1).starts(1, 0, 0, 1).votes(1, 1).begins(3).appends(2, 15, 1, 1000);
        for (int other = 2; other <= 3; other++) {
            node(other).starts(1, 0, 0, 1).votes(1, 1).begins(3).appends(2, 10, 1, 1000);
            node(other).votes(2, 2).appends(11, 30, 2, 3000);
        }
        assertThat(atTheEnd(2, "commit")).isEqualTo("30");
        assertThat(atTheEnd(1, "last")).isEqualTo("15");
        assertThat(atTheEnd(1, "commit")).isEqualTo("10");
        assertThat(atTheEnd(1, "applied")).isEqualTo("10");
    }

    /** What two of three have is on one of the disks, and nobody knows of the others. */
    @Test
    void aMajorityIsThatOfTheMembersAndNotOfTheJournals() {
        node(1).starts(1, 0, 0, 1).votes(1, 1).begins(3).appends(2, 9, 1, 1000);
        assertThat(atTheEnd(1, "commit")).isEqualTo("0");
        node(2).starts(1, 0, 0, 1).votes(1, 1).begins(3).appends(2, 7, 1, 1000);
        assertThat(atTheEnd(1, "commit")).isEqualTo("7");
    }

    @Test
    void aFollowerKnowsItsLeader() {
        node(1).starts(1, 0, 0, 1).votes(1, 1).begins(3).appends(2, 9, 1, 1000);
        node(2).starts(1, 0, 0, 1).votes(1, 1).begins(3).appends(2, 9, 1, 1000);
        assertThat(atTheEnd(2, "role")).isEqualTo("\"FOLLOWER\"");
        assertThat(atTheEnd(2, "leader")).isEqualTo("1");
    }

    /** When node 1 fell silent, when node 2 began to lead, and when node 1 was there again. */
    private List<Double> failover() {
        return Stream.of("wrote nothing more", "node 2 is LEADER", "node 1 starts, life 2")
                .map(said -> Pattern.compile("\"t\":([\\d.]+),.*" + said).matcher(JournalFilm.ofWritings(journals)))
                .map(found -> found.find() ? Double.parseDouble(found.group(1)) : -1)
                .toList();
    }

    /** Node 1 led until 1.008 s, and came back at 9 s. The first command that it lacked is of 3 s. */
    private void aLeaderIsKilledAndComesBack(long copiedAtMs) {
        node(1).starts(1, 0, 0, 1).votes(1, 1).begins(3).appends(2, 10, 1, 1000);
        node(1).startedAt(Math.max(9000, copiedAtMs)).starts(2, 1, 1, 11).votes(2, 0);
        node(1).appends(11, 30, 2, 3000).appends(31, 40, 2, 9500);
        for (int other = 2; other <= 3; other++) {
            node(other).startedAt(Math.max(500, copiedAtMs)).starts(1, 0, 0, 1);
            node(other).votes(1, 1).begins(3).appends(2, 10, 1, 1000).votes(2, 2);
            node(other).appends(11, 30, 2, 3000).appends(31, 40, 2, 9500);
        }
    }

    @Test
    void aNodeThatWasKilledIsAwayUntilItsNextStart() {
        aLeaderIsKilledAndComesBack(0);
        assertThat(failover()).containsExactly(0.008, 2.0, 8.0);
    }

    /** All began long after whatever happened: that says when they were copied. */
    @Test
    void copiesOfJournalsTellTheSameWithoutTheTimeOfTheStart() {
        aLeaderIsKilledAndComesBack(1_000_000);
        assertThat(failover()).containsExactly(0.008, 2.0, 2.0);
    }

    /** The first segments of node 2 are gone, and its votes with them. */
    @Test
    void aNodeWhoseVotesWerePurgedIsNotTakenForDead() {
        node(1).starts(1, 0, 0, 1).votes(4, 1).begins(3).appends(2, 40, 4, 1000);
        node(2).starts(1, 4, 1, 30).appends(30, 40, 4, 1028);
        assertThat(JournalFilm.ofWritings(journals)).doesNotContain("wrote nothing more");
        assertThat(atTheEnd(2, "up")).isEqualTo("true");
        assertThat(atTheEnd(2, "commit")).isEqualTo("40");
        assertThat(atTheEnd(2, "members")).isEqualTo("null");
    }

    @Test
    void theDirectoryOfAHostIsRefused(@TempDir Path directory) {
        ChronicleJournal.open(new NodeIdentity("hosts", Catalogue.GROUP_ID, 1), JournalConfig.of(directory))
                .close();
        assertThatThrownBy(() -> JournalFilm.of(List.of(directory))).hasMessageContaining("is the directory of a host");
    }
}
