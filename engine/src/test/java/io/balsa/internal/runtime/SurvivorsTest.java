package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.membership.History;
import io.balsa.internal.membership.OfflineLog;
import io.balsa.internal.membership.OwnIncarnation;
import io.balsa.internal.membership.SurvivingLog;
import io.balsa.internal.membership.Survivor;
import io.balsa.internal.membership.Survivors;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.Journal;
import io.balsa.testing.MemoryJournal;
import io.balsa.testing.MemoryNetwork;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Several survivors of a lost majority go on with the best of their logs, or not at all. */
class SurvivorsTest {
    private static final int SIZE = 7;
    private static final Membership FILE = MemoryNetwork.membership(SIZE);
    private static final int WORST = 1;
    private static final int MIDDLE = 2;
    private static final int BEST = 3;
    private static final int ALL = 420;
    private static final int LONG = 3000;
    private static final Set<String> WRITES = Set.of("keepNote", "storeVote", "append");

    private final TurnedCluster cluster = new TurnedCluster(SIZE);
    private long wallMs = 1_800_000_000_000L;

    /** The best log begins after the others end. */
    @BeforeEach
    void loseTheMajority() {
        cluster.keepSnapshots(TestConfigs.snapshots(4096));
        cluster.keepNotes();
        cluster.turns(LONG);
        add(10, WORST);
        cluster.kill(node(WORST));
        add(10, MIDDLE);
        cluster.kill(node(MIDDLE));
        add(400, BEST);
        stopAll();
    }

    private void add(int times, int through) {
        cluster.leader();
        for (int i = 0; i < times; i++) {
            assertThat(cluster.outcome(node(through).add(1)).isApplied()).isTrue();
        }
        cluster.turns(100);
    }

    private Node node(int id) {
        return cluster.nodes.values().stream()
                .filter(node -> node.id == id)
                .findFirst()
                .orElseThrow();
    }

    private void stopAll() {
        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
    }

    private Survivor survivor(int id) {
        try (MemoryJournal journal = cluster.open(id)) {
            var newest = cluster.store(id).list().stream().findFirst().orElse(null);
            return new SurvivingLog(
                            id,
                            FILE,
                            journal.recovered(),
                            newest,
                            journal.note(OwnIncarnation.NOTE),
                            journal.note(History.NOTE))
                    .survivor();
        }
    }

    private Survivors survivors(int... ids) {
        return new Survivors(Arrays.stream(ids).mapToObj(this::survivor).toList());
    }

    /** Who is recovered later has the higher term. */
    private void recover(Survivors survivors, int... ids) throws IOException {
        for (int id : ids) {
            try (MemoryJournal journal = cluster.open(id)) {
                new OfflineLog(journal, () -> wallMs += 60_000).goOnWith(survivors, id, FILE);
            }
        }
    }

    private void start(int... ids) {
        Arrays.stream(ids).forEach(cluster::start);
    }

    private void assertGoOn(long sum, Integer... ids) {
        Node leader = cluster.leader();
        assertThat(cluster.outcome(leader.add(1)).isApplied()).isTrue();
        for (int id : ids) {
            cluster.until("the sum", () -> node(id).adder.sum() == sum + 1);
            Membership members = node(id).loop.raft().membership();
            assertThat(members.isJoint()).isFalse();
            assertThat(members.all()).map(Member::id).containsExactly(ids);
        }
    }

    private void assertNobodyLeads() {
        for (int turn = 0; turn < LONG; turn++) {
            cluster.turn();
            assertThat(cluster.nodes.values().stream().anyMatch(Node::isLeader)).isFalse();
        }
    }

    @Test
    void twoGoOnWithTheBetterLogAndEitherMayLead() throws IOException {
        recover(survivors(WORST, BEST), BEST, WORST);
        start(WORST, BEST);
        assertGoOn(ALL, WORST, BEST);
        cluster.outcome(node(BEST).cluster.transfer(WORST, Duration.ofMinutes(1)));
        assertThat(cluster.leader().id).isEqualTo(WORST);
        stopAll();
        start(WORST, BEST);
        assertGoOn(ALL + 1, WORST, BEST);
    }

    @Test
    void aMajorityOfTheSurvivorsWaitsForTheBest() throws IOException {
        recover(survivors(WORST, MIDDLE, BEST), BEST, MIDDLE, WORST);
        start(WORST, MIDDLE);
        assertNobodyLeads();
        start(BEST);
        assertGoOn(ALL, WORST, MIDDLE, BEST);
        cluster.kill(node(BEST));
        add(1, WORST);
    }

    @ParameterizedTest
    @CsvSource({"1,0", "1,1", "1,2", "1,3", "3,0", "3,1", "3,2", "3,3"})
    void whoWasInterruptedElectsNobodyUntilTheCommandIsRepeated(int id, int writes) throws IOException {
        Survivors both = survivors(WORST, BEST);
        try (MemoryJournal journal = cluster.open(id)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> new OfflineLog(endingAfter(writes, journal)).goOnWith(both, id, FILE));
        }
        start(WORST, BEST);
        assertNobodyLeads();
        stopAll();
        recover(both, id == BEST ? WORST : BEST);
        start(WORST, BEST);
        assertNobodyLeads();
        stopAll();
        recover(both, WORST, BEST);
        start(WORST, BEST);
        assertGoOn(ALL, WORST, BEST);
    }

    private static Journal endingAfter(int writes, Journal journal) {
        int[] left = {writes};
        return (Journal) Proxy.newProxyInstance(
                Journal.class.getClassLoader(), new Class<?>[] {Journal.class}, (proxy, method, arguments) -> {
                    if (WRITES.contains(method.getName()) && left[0]-- == 0) {
                        throw new IllegalStateException("killed");
                    }
                    return method.invoke(journal, arguments);
                });
    }

    @Test
    void whoWereGivenDifferentSurvivorsElectNobodyAndCanBeginAnew() throws IOException {
        Survivors withBest = survivors(MIDDLE, BEST);
        Survivors withoutBest = survivors(WORST, MIDDLE);
        recover(withoutBest, MIDDLE);
        recover(withBest, BEST);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> recover(withBest, MIDDLE))
                .withMessageContaining("has changed");
        start(WORST, MIDDLE, BEST);
        assertNobodyLeads();
        stopAll();
        Survivors all = survivors(WORST, MIDDLE, BEST);
        assertThat(all.best().id()).isEqualTo(BEST);
        recover(all, WORST, MIDDLE, BEST);
        start(WORST, MIDDLE, BEST);
        assertGoOn(ALL, WORST, MIDDLE, BEST);
    }

    @Test
    void theEntryOfAnAttemptDoesNotMakeALogTheBest() throws IOException {
        recover(survivors(WORST, BEST), WORST);
        assertThat(survivors(WORST, BEST).best().id()).isEqualTo(BEST);
    }

    @Test
    void aClusterThatRunsIsNotDisturbedByOtherRecoveriesOrByWhoWasLeftOut() throws IOException {
        Survivors withBest = survivors(MIDDLE, BEST);
        recover(survivors(WORST, MIDDLE), WORST, MIDDLE);
        recover(withBest, BEST);
        start(4, WORST, MIDDLE);
        assertGoOnAmongStrangers(21);
        start(BEST);
        cluster.turns(LONG);
        cluster.kill(node(MIDDLE));
        start(MIDDLE);
        assertGoOnAmongStrangers(22);
        assertThat(cluster.nodes.values()).noneMatch(node -> node.id >= BEST && node.isLeader());
    }

    private void assertGoOnAmongStrangers(long sum) {
        cluster.turns(LONG);
        assertThat(cluster.outcome(node(WORST).add(1)).isApplied()).isTrue();
        cluster.until("the sum", () -> node(MIDDLE).adder.sum() == sum);
    }

    @Test
    void aWordOfBeforeTheClusterWentOnIsRefused() throws IOException {
        Survivors both = survivors(WORST, BEST);
        recover(both, WORST, BEST);
        start(WORST, BEST);
        assertGoOn(ALL, WORST, BEST);
        stopAll();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> recover(both, BEST))
                .withMessageContaining("has changed");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> recover(survivors(MIDDLE, BEST), BEST))
                .withMessageContaining("node 2 is not a member according to the log of node 3");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> recover(both, MIDDLE))
                .withMessageContaining("not among the survivors");
    }

    @Test
    void aSnapshotOfWhatTheBestLogLacksIsRefused() {
        Survivor best = survivor(BEST);
        Survivor.Entry other =
                new Survivor.Entry(best.last().term() - 1, best.last().index());
        Survivor apart =
                new Survivor(WORST, MemoryNetwork.address(WORST), other, other, best.term(), 0, best.history());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> recover(new Survivors(List.of(best, apart)), BEST))
                .withMessageContaining("node 1 has a snapshot of entries that node 3 lacks");
    }

    @Test
    void whoWasReadmittedSurvivesWithItsNewDataOnly() throws IOException {
        Runnable oldData = cluster.takeDirectory(MIDDLE);
        cluster.empty(MIDDLE);
        start(WORST, MIDDLE, BEST, 4, 5, 6, 7);
        cluster.turns(LONG);
        assertThat(cluster.outcome(node(BEST).cluster.readmit(MIDDLE, Duration.ofMinutes(1)))
                        .isDone())
                .isTrue();
        add(1, BEST);
        stopAll();
        Runnable newData = cluster.takeDirectory(MIDDLE);
        oldData.run();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> recover(survivors(MIDDLE, BEST), BEST))
                .withMessageContaining("node 2 has data from before its readmission");
        newData.run();
        recover(survivors(MIDDLE, BEST), MIDDLE, BEST);
        start(MIDDLE, BEST);
        assertGoOn(ALL + 1, MIDDLE, BEST);
    }

    @Test
    void aWordIsReadAsItWasPrintedAndOnlySo() {
        Survivor best = survivor(BEST);
        String word = best.word("test");
        assertThat(Survivor.parse(word, "test")).isEqualTo(best);
        for (String wrong : List.of("4" + word.substring(1), word.substring(1), "3", best.word("other"))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Survivor.parse(wrong, "test"))
                    .withMessageContaining("names no survivor of test");
        }
        assertThatIllegalArgumentException().isThrownBy(() -> survivors(BEST, BEST));
        assertThat(survivors(WORST, BEST).name())
                .isEqualTo(survivors(BEST, WORST).name());
    }
}
