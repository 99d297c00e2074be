package io.balsa.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.codec.EntryType;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What every {@link Journal} does. A subclass says how one is opened, and opened again on what the last one left. */
public abstract class JournalContract extends ShortenedLogContract {
    @Test
    void anEmptyJournalRecoversNothing() {
        Recovered recovered = journal.recovered();

        assertThat(recovered.incarnation()).isEqualTo(1);
        assertThat(recovered.term()).isZero();
        assertThat(recovered.votedFor()).isZero();
        assertThat(recovered.firstIndex()).isEqualTo(1);
        assertThat(recovered.lastIndex()).isZero();
        assertThat(recovered.runs()).isEmpty();
        assertThat(recovered.configurations()).isEmpty();
    }

    @Test
    void positionsRiseWithEveryWrite() {
        long first = EntryBatch.from(1).commands(1, "a").appendTo(journal);
        long second = journal.storeVote(2, 3);
        long third = journal.truncateFrom(1);

        assertThat(first).isGreaterThan(journal.recovered().position());
        assertThat(second).isGreaterThan(first);
        assertThat(third).isGreaterThan(second);
    }

    @Test
    void aFlushedWriteIsReportedDurable() {
        long position = EntryBatch.from(1).commands(1, "a", "b").appendTo(journal);
        journal.flush();

        awaitDurable(position);
        assertThat(seen.durable).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void nothingIsReportedDurableBeyondWhatWasWritten() {
        long position = journal.storeVote(1, 1);
        journal.flush();
        awaitDurable(position);

        assertThat(seen.durable).allMatch(reported -> reported <= position);
        assertThat(journal.poll(seen)).isZero();
    }

    @Test
    void entriesComeBackInTheNextLife() {
        EntryBatch.from(1).commands(1, "a", "b").appendTo(journal);
        EntryBatch.from(3).commands(2, "c").appendTo(journal);
        reopen();

        Recovered recovered = journal.recovered();
        assertThat(recovered.incarnation()).isEqualTo(2);
        assertThat(recovered.lastIndex()).isEqualTo(3);
        assertThat(recovered.clusterTimeMs()).isEqualTo(EntryBatch.timeMsOf(3));
        assertThat(recovered.runs()).containsExactly(new Recovered.TermRun(1, 1), new Recovered.TermRun(3, 2));
        assertThat(payloads(1, 3)).containsExactly("a", "b", "c");
    }

    @Test
    void termAndVoteComeBackTogether() {
        journal.storeVote(4, 2);
        journal.storeVote(5, 0);
        journal.storeVote(5, 3);
        reopen();

        assertThat(journal.recovered().term()).isEqualTo(5);
        assertThat(journal.recovered().votedFor()).isEqualTo(3);
    }

    @Test
    void everyOpenIsANewIncarnation() {
        for (int life = 2; life < 5; life++) {
            reopen();
            assertThat(journal.recovered().incarnation()).isEqualTo(life);
        }
    }

    @Test
    void theStreamOfPositionsGoesOnInTheNextLife() {
        long position = EntryBatch.from(1).commands(1, "a").appendTo(journal);
        reopen();

        assertThat(journal.recovered().position()).isGreaterThanOrEqualTo(position);
        assertThat(journal.storeVote(2, 1)).isGreaterThan(journal.recovered().position());
    }

    @Test
    void truncatedEntriesNeverComeBack() {
        EntryBatch.from(1).commands(1, "a", "b", "c", "d").appendTo(journal);
        journal.truncateFrom(3);
        reopen();
        assertThat(journal.recovered().lastIndex()).isEqualTo(2);

        EntryBatch.from(3).commands(2, "x").appendTo(journal);
        reopen();
        assertThat(journal.recovered().lastIndex()).isEqualTo(3);
        assertThat(journal.recovered().runs())
                .containsExactly(new Recovered.TermRun(1, 1), new Recovered.TermRun(3, 2));
        assertThat(payloads(1, 3)).containsExactly("a", "b", "x");
    }

    @Test
    void aTruncationInsideABatchKeepsItsBeginning() {
        EntryBatch.from(1).commands(1, "a").appendTo(journal);
        EntryBatch.from(2).commands(1, "b", "c", "d").appendTo(journal);
        journal.truncateFrom(3);
        EntryBatch.from(3).commands(3, "y", "z").appendTo(journal);

        assertThat(payloads(1, 4)).containsExactly("a", "b", "y", "z");
        reopen();
        assertThat(payloads(1, 4)).containsExactly("a", "b", "y", "z");
    }

    @Test
    void everyOneOfManyTruncationsIsHonoured() {
        EntryBatch.from(1).commands(1, "1", "2", "3", "4", "5", "6").appendTo(journal);
        for (int term = 2; term < 40; term++) {
            long from = 2 + term % 5;
            journal.truncateFrom(from);
            EntryBatch batch = EntryBatch.from(from);
            for (long index = from; index <= 6; index++) {
                batch.commands(term, index + "@" + term);
            }
            batch.appendTo(journal);
        }
        List<String> before = payloads(1, 6);
        reopen();

        assertThat(payloads(1, 6)).isEqualTo(before);
        assertThat(before).containsExactly("1", "2@35", "3@36", "4@37", "5@38", "6@39");
    }

    @Test
    void truncationBeyondTheEndRemovesNothing() {
        EntryBatch.from(1).commands(1, "a").appendTo(journal);
        journal.truncateFrom(2);

        assertThat(payloads(1, 1)).containsExactly("a");
    }

    @Test
    void truncationFromTheFirstEntryLeavesTheVote() {
        journal.storeVote(3, 2);
        EntryBatch.from(1).commands(3, "a").appendTo(journal);
        journal.truncateFrom(1);
        reopen();

        assertThat(journal.recovered().lastIndex()).isZero();
        assertThat(journal.recovered().runs()).isEmpty();
        assertThat(journal.recovered().term()).isEqualTo(3);
    }

    @Test
    void configurationsAreReportedUnlessTruncated() {
        byte[] kept = {1, 2, 3};
        byte[] cut = {4, 5};
        EntryBatch.from(1)
                .add(EntryType.CONFIGURATION, 1, kept)
                .commands(1, "a")
                .appendTo(journal);
        EntryBatch.from(3).add(EntryType.CONFIGURATION, 1, cut).appendTo(journal);
        journal.truncateFrom(3);
        reopen();

        assertThat(journal.recovered().configurations()).hasSize(1);
        assertThat(journal.recovered().configurations().getFirst().index()).isEqualTo(1);
        assertThat(journal.recovered().configurations().getFirst().payload()).isEqualTo(kept);
    }

    @Test
    void aReadIsLimitedInBytesButGivesAtLeastOneEntry() {
        EntryBatch.from(1).commands(1, "a".repeat(500), "b".repeat(500), "c").appendTo(journal);

        assertThat(read(1, 3, 1)).containsExactly("a".repeat(500));
        assertThat(read(2, 3, EntryFrame.frameLength(500) + EntryFrame.frameLength(1)))
                .containsExactly("b".repeat(500), "c");
    }

    @Test
    void aReadStartsInTheMiddleOfABatch() {
        EntryBatch.from(1).commands(1, "a", "b", "c", "d").appendTo(journal);

        assertThat(payloads(2, 3)).containsExactly("b", "c");
    }

    @Test
    void framesComeBackByteForByte() {
        EntryBatch batch = EntryBatch.from(1).commands(1, "a", "", "a longer payload");
        batch.appendTo(journal);

        read(1, 3, Integer.MAX_VALUE);
        assertThat(seen.bytes).isEqualTo(batch.bytes());
    }

    private void assumeBatches() {
        assumeTrue(journal.storesBatches(), "this journal is never given a batch entry");
    }

    @Test
    void batchEntriesComeBackInTheNextLife() {
        assumeBatches();
        EntryBatch run = EntryBatch.from(1)
                .batch(1, "a", "", "c".repeat(900))
                .add(EntryType.CONFIGURATION, 1, new byte[] {'d'})
                .batch(2, "e", "f");
        run.appendTo(journal);
        reopen();

        Recovered recovered = journal.recovered();
        assertThat(recovered.lastIndex()).isEqualTo(6);
        assertThat(recovered.runs()).containsExactly(new Recovered.TermRun(1, 1), new Recovered.TermRun(5, 2));
        assertThat(recovered.configurations())
                .extracting(Recovered.ConfigurationEntry::index)
                .containsExactly(4L);
        assertThat(read(1, 6, Integer.MAX_VALUE)).containsExactly("a", "", "c".repeat(900), "d", "e", "f");
        assertThat(seen.bytes).isEqualTo(run.bytes());
    }

    @Test
    void aReadNeverCutsABatchEntry() {
        assumeBatches();
        EntryBatch.from(1)
                .commands(1, "a")
                .batch(1, "b", "c", "d")
                .batch(1, "e", "f")
                .commands(1, "g")
                .appendTo(journal);

        assertThat(readCovering(3, 3, Integer.MAX_VALUE)).containsExactly("b", "c", "d");
        assertThat(seen.firstIndex).isEqualTo(2);
        assertThat(readCovering(4, 5, Integer.MAX_VALUE)).containsExactly("b", "c", "d", "e", "f");
        assertThat(readCovering(6, 7, 1)).containsExactly("e", "f");
        assertThat(seen.firstIndex).isEqualTo(5);
    }

    @Test
    void batchEntriesAreTruncatedWholeAndReplacedByOthers() {
        assumeBatches();
        EntryBatch.from(1).batch(1, "a", "b").batch(1, "c", "d", "e").appendTo(journal);
        journal.truncateFrom(3);
        EntryBatch.from(3).commands(2, "x").batch(2, "y", "z", "!").appendTo(journal);

        assertThat(payloads(1, 6)).containsExactly("a", "b", "x", "y", "z", "!");
        reopen();
        assertThat(payloads(1, 6)).containsExactly("a", "b", "x", "y", "z", "!");
        assertThat(readCovering(5, 6, 1)).containsExactly("y", "z", "!");
    }

    @Test
    void aPurgeNeverCutsABatchEntry() {
        assumeBatches();
        EntryBatch.from(1).batch(1, "a", "b").batch(1, "c", "d", "e").appendTo(journal);
        reopen();
        EntryBatch.from(6).batch(1, "f", "g", "h").appendTo(journal);
        journal.purgeBefore(7);

        assertThat(journal.firstIndex()).isIn(1L, 3L, 6L);
        assertThat(payloads(journal.firstIndex(), 8)).endsWith("f", "g", "h");
    }

    @Test
    void entriesThatBeginInsideTheLastBatchAreRefused() {
        assumeBatches();
        EntryBatch.from(1).batch(1, "a", "b").appendTo(journal);

        assertThatThrownBy(() -> EntryBatch.from(2).commands(1, "b").appendTo(journal))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void entriesThatLeaveAGapAreRefused() {
        assertThatThrownBy(() -> EntryBatch.from(2).commands(1, "b").appendTo(journal))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void closeMakesWhatWasWrittenDurableAndMayBeRepeated() {
        EntryBatch.from(1).commands(1, "a").appendTo(journal);
        journal.close();
        journal.close();
        journal = open();

        assertThat(journal.recovered().lastIndex()).isEqualTo(1);
    }

    @Test
    void aClosedJournalRefusesWrites() {
        journal.close();

        assertThatThrownBy(() -> journal.storeVote(1, 1)).isInstanceOf(JournalException.class);
        assertThatThrownBy(() -> journal.poll(seen)).isInstanceOf(JournalException.class);
    }
}
