package io.balsa.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.codec.EntryType;
import org.junit.jupiter.api.Test;

/** What a {@link Journal} keeps when the beginning of its log goes: by a purge, or because the log begins anew behind a snapshot. */
abstract class ShortenedLogContract extends ReopenedJournal {
    private static final byte[] OLD_MEMBERS = {1, 2, 3};
    private static final byte[] MEMBERS = {4, 5};

    /** Of term 4, with a configuration that came 10 entries before. */
    private static SnapshotHead snapshotAt(long index) {
        return new SnapshotHead(index, 4, EntryBatch.timeMsOf(index), Math.max(1, index - 10), MEMBERS, 99);
    }

    @Test
    void purgedEntriesAreNotNeededAfterwards() {
        EntryBatch.from(1).commands(1, "a", "b", "c").appendTo(journal);
        journal.purgeBefore(3);
        EntryBatch.from(4).commands(1, "d").appendTo(journal);
        assertThat(payloads(3, 4)).containsExactly("c", "d");
        reopen();

        assertThat(journal.recovered().firstIndex()).isLessThanOrEqualTo(3);
        assertThat(journal.recovered().clusterTimeMs()).isEqualTo(EntryBatch.timeMsOf(4));
        assertThat(payloads(3, 4)).containsExactly("c", "d");
    }

    @Test
    void theTimeOfReplacedEntriesIsForgotten() {
        EntryBatch.from(1).commands(1, "a", "b", "c", "d").appendTo(journal);
        journal.truncateFrom(2);
        EntryBatch.from(2).commands(2, "e").appendTo(journal);
        reopen();

        assertThat(journal.recovered().clusterTimeMs()).isEqualTo(EntryBatch.timeMsOf(2));
    }

    @Test
    void theTermBeforeWhatWasPurgedIsRemembered() {
        for (int index = 1; index <= 40; index++) {
            EntryBatch.from(index).commands(index, "x".repeat(200)).appendTo(journal);
        }
        journal.purgeBefore(30);
        reopen();
        assertThat(termBeforeFirst()).isEqualTo(journal.recovered().firstIndex() - 1);

        awaitPurgeBefore(41);
        reopen();
        // What remains may begin lower: files go behind the loop's back.
        assertThat(journal.recovered().lastIndex()).isEqualTo(40);
        assertThat(termBeforeFirst()).isEqualTo(journal.recovered().firstIndex() - 1);
    }

    @Test
    void theTermBeforeWhatWasPurgedIsThatOfWhatATruncationLeft() {
        for (int index = 1; index <= 10; index++) {
            EntryBatch.from(index).commands(index, "x").appendTo(journal);
        }
        reopen();
        journal.truncateFrom(6);
        EntryBatch.from(6).commands(20, "y", "z").appendTo(journal);
        awaitPurgeBefore(6);
        reopen();

        // What remains may begin lower: files go behind the loop's back.
        assertThat(journal.recovered().firstIndex()).isIn(1L, 6L);
        assertThat(termBeforeFirst()).isEqualTo(journal.recovered().firstIndex() - 1);
        assertThat(payloads(6, 7)).containsExactly("y", "z");
    }

    @Test
    void theLogCanGoOnFromASnapshotAtAnyIndexThatWasNotPurged() {
        EntryBatch.from(1).add(EntryType.CONFIGURATION, 1, OLD_MEMBERS).appendTo(journal);
        for (int index = 2; index <= 40; index++) {
            EntryBatch.from(index).commands(index, "x".repeat(200)).appendTo(journal);
        }
        EntryBatch.from(41).add(EntryType.CONFIGURATION, 41, MEMBERS).appendTo(journal);
        awaitPurgeBefore(31);
        reopen();

        Recovered recovered = journal.recovered();
        assertThat(recovered.firstIndex()).isLessThanOrEqualTo(31);
        assertThat(recovered.configurations())
                .extracting(Recovered.ConfigurationEntry::index)
                .containsExactly(1L, 41L);
        assertThat(recovered.runs())
                .extracting(Recovered.TermRun::term)
                .endsWith(30L, 31L, 32L, 33L, 34L, 35L, 36L, 37L, 38L, 39L, 40L, 41L);
    }

    @Test
    void aLogBeginsAnewBehindASnapshot() {
        journal.storeVote(5, 2);
        EntryBatch.from(1)
                .add(EntryType.CONFIGURATION, 1, OLD_MEMBERS)
                .commands(2, "a", "b")
                .appendTo(journal);
        long before = journal.storeVote(6, 3);
        long position = journal.beginAfter(snapshotAt(100));
        assertThat(position).isGreaterThan(before);
        journal.flush();
        awaitDurable(position);
        reopen();

        Recovered recovered = journal.recovered();
        assertThat(recovered.term()).isEqualTo(6);
        assertThat(recovered.votedFor()).isEqualTo(3);
        assertThat(recovered.firstIndex()).isEqualTo(101);
        assertThat(recovered.lastIndex()).isEqualTo(100);
        assertThat(recovered.clusterTimeMs()).isEqualTo(EntryBatch.timeMsOf(100));
        assertThat(recovered.runs()).containsExactly(new Recovered.TermRun(100, 4));
        assertThat(recovered.configurations()).hasSize(1);
        assertThat(recovered.configurations().getFirst().index()).isEqualTo(90);
        assertThat(recovered.configurations().getFirst().payload()).isEqualTo(MEMBERS);
    }

    @Test
    void entriesFollowTheSnapshot() {
        EntryBatch.from(1).commands(1, "a", "b").appendTo(journal);
        journal.beginAfter(snapshotAt(100));
        assertThatThrownBy(() -> EntryBatch.from(3).commands(4, "c").appendTo(journal))
                .isInstanceOf(IllegalArgumentException.class);
        reopen();
        assertThatThrownBy(() -> EntryBatch.from(102).commands(4, "c").appendTo(journal))
                .isInstanceOf(IllegalArgumentException.class);
        reopen();

        EntryBatch.from(101).commands(4, "x", "y").appendTo(journal);
        EntryBatch.from(103).commands(7, "z").appendTo(journal);
        assertThat(payloads(101, 103)).containsExactly("x", "y", "z");
        reopen();
        assertThat(payloads(101, 103)).containsExactly("x", "y", "z");
        assertThat(journal.recovered().runs())
                .containsExactly(new Recovered.TermRun(100, 4), new Recovered.TermRun(103, 7));
    }

    @Test
    void entriesThatContradictTheSnapshotNeverComeBack() {
        for (int index = 1; index <= 20; index++) {
            EntryBatch.from(index).commands(1, "old " + "x".repeat(200)).appendTo(journal);
        }
        journal.beginAfter(snapshotAt(12));
        EntryBatch.from(13).commands(4, "new").appendTo(journal);
        assertThat(payloads(13, 13)).containsExactly("new");
        assertThatThrownBy(() -> journal.read(1, 12, 13, 100)).isInstanceOf(IllegalArgumentException.class);
        reopen();

        assertThat(journal.recovered().firstIndex()).isEqualTo(13);
        assertThat(journal.recovered().lastIndex()).isEqualTo(13);
        assertThat(payloads(13, 13)).containsExactly("new");
    }

    @Test
    void entriesThatFollowTheSnapshotAreNotLost() {
        EntryBatch.from(1).commands(4, "a", "b", "c").appendTo(journal);

        assertThatThrownBy(() -> journal.beginAfter(snapshotAt(2))).isInstanceOf(IllegalArgumentException.class);
        assertThat(payloads(1, 3)).containsExactly("a", "b", "c");
        journal.beginAfter(snapshotAt(30));
        assertThatThrownBy(() -> journal.beginAfter(snapshotAt(29))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theSnapshotsTermOutlastsATruncationOfAllThatFollowedIt() {
        journal.beginAfter(snapshotAt(50));
        EntryBatch.from(51).commands(4, "a").commands(5, "b").appendTo(journal);
        assertThatThrownBy(() -> journal.truncateFrom(50)).isInstanceOf(IllegalArgumentException.class);
        reopen();
        journal.truncateFrom(51);
        reopen();

        assertThat(journal.recovered().lastIndex()).isEqualTo(50);
        assertThat(journal.recovered().runs()).containsExactly(new Recovered.TermRun(50, 4));
        assertThat(journal.recovered().configurations()).hasSize(1);
    }

    @Test
    void theLogBeginsAnewAsOftenAsNeeded() {
        for (int snapshot = 1; snapshot <= 5; snapshot++) {
            journal.beginAfter(snapshotAt(snapshot * 100));
            EntryBatch.from(snapshot * 100 + 1).commands(4, "after " + snapshot).appendTo(journal);
            if (snapshot % 2 == 0) {
                reopen();
            }
        }
        awaitPurgeBefore(502);
        reopen();

        assertThat(journal.recovered().lastIndex()).isEqualTo(501);
        assertThat(journal.recovered().firstIndex()).isIn(501L, 502L);
        assertThat(termBeforeFirst()).isEqualTo(4);
    }

    /** A read may have begun where files go now. */
    @Test
    void aReadThatWasUnderWayIsReportedOnce() {
        EntryBatch.from(1).commands(1, "a", "b").appendTo(journal);
        journal.read(1, 1, 2, 1000);
        journal.beginAfter(snapshotAt(100));
        EntryBatch.from(101).commands(4, "x").appendTo(journal);
        journal.flush();

        awaitRead(1);
        assertThat(payloads(101, 101)).containsExactly("x");
        assertThat(seen.tokens).containsExactly(1L, 101L);
    }

    /** Term of the entry before the first; 0 for none. */
    private long termBeforeFirst() {
        Recovered recovered = journal.recovered();
        return recovered.runs().stream()
                .filter(run -> run.firstIndex() < recovered.firstIndex())
                .mapToLong(Recovered.TermRun::term)
                .max()
                .orElse(0);
    }

    private void awaitPurgeBefore(long index) {
        journal.purgeBefore(index);
        long position = journal.storeVote(1_000, 0);
        journal.flush();
        awaitDurable(position);
    }
}
