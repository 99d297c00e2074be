package io.balsa.internal.runtime;

import static io.balsa.testing.MemoryDisk.Kind.SHIPPED;
import static io.balsa.testing.MemoryDisk.Kind.WITHOUT_BATCHES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Outcome;
import io.balsa.internal.client.CallMethods;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalException;
import io.balsa.testing.MemoryDisk.Kind;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 37: once all members have agreed to batches, a later leader does not wait for one that is down. */
class BatchAgreementTest {
    private static final int BURST = 25;

    private SessionCluster cluster = new SessionCluster();
    private TurnedCluster nodes = cluster.nodes;

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void burstsAreBatchedAfterTheLeaderDies(int loneCommands) {
        submitOneByOne(loneCommands);
        nodes.kill(nodes.leader());

        assertThat(entriesOfABurst()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void burstsAreBatchedAfterARestartWithoutAMember(boolean fromSnapshots) {
        submitOneByOne(3);
        if (fromSnapshots) {
            cluster.snapshotAll();
        }
        restartWithoutNodeThree();

        assertThat(entriesOfABurst()).isOne();
    }

    @Test
    void burstsAreBatchedAlthoughAFounderHasNeverRun() {
        nodes.useJournals(SHIPPED, SHIPPED, SHIPPED);
        nodes.kill(node(3));

        assertThat(IntStream.range(0, 20).mapToLong(_ -> entriesOfABurst()).sum())
                .isEqualTo(20);
    }

    @Test
    void theFirstEntryRecordsTheAgreement() {
        nodes.useJournals(SHIPPED, SHIPPED, SHIPPED);
        submitOneByOne(0);
        EntryFrame first = new EntryFrame();
        assertThat(nodes.leader().loop.raft().entryAt(1, first)).isTrue();
        assertThat(first.enablesBatches()).isTrue();
        restartWithoutNodeThree();

        assertThat(entriesOfABurst()).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aFounderThatRunsWithoutSupportKeepsBatchesOff(int id) {
        Kind[] kinds = {SHIPPED, SHIPPED, SHIPPED};
        kinds[id - 1] = WITHOUT_BATCHES;
        nodes.useJournals(kinds);

        assertThat(entriesOfABurst()).isEqualTo(BURST);
    }

    @Test
    void aLateFounderWithoutSupportStopsAndTheClusterGoesOn() {
        nodes.useJournals(SHIPPED, SHIPPED, WITHOUT_BATCHES);
        nodes.kill(node(3));
        submitOneByOne(1);
        nodes.start(3);

        assertThatThrownBy(() -> cluster.pass(2_000))
                .isInstanceOf(JournalException.class)
                .hasMessageContaining("storesBatches()")
                .hasMessageContaining("balsa.raft.mixed-journals");
        assertThat(node(3).loop.raft().lastIndex()).isZero();
        nodes.kill(node(3));
        assertThat(entriesOfABurst()).isOne();
    }

    @Test
    void aClusterOfMixedJournalsWaitsForEveryFounder() {
        cluster = new SessionCluster(
                TestConfigs.raft().toBuilder().mixedJournals(true).build());
        nodes = cluster.nodes;
        nodes.useJournals(SHIPPED, SHIPPED, WITHOUT_BATCHES);
        nodes.kill(node(3));
        assertThat(entriesOfABurst()).isEqualTo(BURST);

        nodes.start(3);
        cluster.pass(500);
        assertThat(entriesOfABurst()).isEqualTo(BURST);
        assertThat(node(3).loop.raft().lastIndex()).isGreaterThan(BURST);
    }

    /** Its journal may be one that stores no batches. */
    @Test
    void withCustomJournalsAFounderThatHasNeverAnsweredKeepsBatchesOff() {
        restartWithoutNodeThree();
        submitOneByOne(3);
        restartWithoutNodeThree();
        assertThat(entriesOfABurst()).isEqualTo(BURST);

        nodes.start(3);
        cluster.pass(500);
        assertThat(entriesOfABurst()).isOne();
    }

    private TurnedCluster.Node node(int id) {
        return Objects.requireNonNull(nodes.nodes.get(id));
    }

    private void restartWithoutNodeThree() {
        cluster.restartAll();
        if (nodes.nodes.containsKey(3)) {
            nodes.kill(Objects.requireNonNull(nodes.nodes.get(3)));
        }
    }

    private void submitOneByOne(int commands) {
        nodes.leader();
        cluster.pass(200);
        for (int i = 0; i < commands; i++) {
            cluster.await(new CallMethods(nodes.leader().calls).submit(Adder.add(1), OrderFixture.LONG))
                    .asLong();
        }
        cluster.pass(20);
    }

    private long entriesOfABurst() {
        submitOneByOne(1);
        var raft = nodes.leader().loop.raft();
        var caller = new CallMethods(nodes.leader().calls);
        long before = raft.lastIndex();
        var calls = IntStream.range(0, BURST)
                .mapToObj(i -> caller.submit(Adder.add(1), OrderFixture.LONG))
                .toList();
        List<Outcome> outcomes = calls.stream().map(cluster::await).toList();
        assertThat(outcomes).allMatch(Outcome::isApplied);
        EntryFrame entry = new EntryFrame();
        return LongStream.rangeClosed(before + 1, raft.lastIndex())
                .filter(index -> raft.entryAt(index, entry) && entry.index() == index && entry.isOnce())
                .count();
    }
}
