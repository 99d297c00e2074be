package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.api.Freshness;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.Heard;
import io.balsa.internal.client.SessionCalls.Name;
import io.balsa.internal.client.TermHandler;
import io.balsa.internal.runtime.SessionCluster.Remote;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 82: after a recovery, a client learns whether what it has seen is lost, and keeps its session as far as the log allows. */
class LostResultsTest {
    private static final int LEARNER = 4;

    private final SessionCluster cluster = new SessionCluster();
    private final TurnedCluster nodes = cluster.nodes;

    /** @return its id. It has everything so far, and gets no more */
    private int stopSurvivor() {
        cluster.pass(50);
        Node survivor = nodes.follower();
        nodes.kill(survivor);
        return survivor.id;
    }

    @Test
    void aCommandInFlightIsAppliedOnceInTheSameSession() throws IOException {
        Remote client = cluster.client();
        client.submit(Adder.add(1));
        Name session = client.session();
        var inFlight = client.calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(10)), 0, Long.BYTES);
        Node survivor = nodes.follower();
        long before = survivor.loop.raft().lastIndex();
        cluster.pass(1);
        client.isPaused = true;
        cluster.until("the entry", () -> survivor.loop.raft().durableIndex() > before);

        client.transport.poll((frame, offset, length) -> {}, 100);
        client.isPaused = false;

        nodes.recover(survivor.id);

        cluster.pass(1);
        assertThat(inFlight).isNotDone();
        assertThat(cluster.await(inFlight).asLong()).isEqualTo(11);
        assertThat(client.submit(Adder.add(0)).asLong()).isEqualTo(11);
        assertThat(client.session()).isEqualTo(session);
        assertThat(client.losses).isEmpty();
    }

    @Test
    void aLostResultIsReportedOnceAlthoughItsIndexIsUsedAgain() throws IOException {
        Remote client = cluster.client();
        var kept = (Outcome.Applied) client.submit(Adder.add(1));
        int survivor = stopSurvivor();
        var lost = (Outcome.Applied) client.submit(Adder.add(10));

        nodes.recover(survivor);

        assertThat(client.submit(Adder.add(2)).asLong()).isEqualTo(3);
        nodes.recover(survivor);
        assertThat(client.submit(Adder.add(2)).asLong()).isEqualTo(5);
        assertThat(client.losses).singleElement().satisfies(notice -> {
            assertThat(notice.seenIndex()).isEqualTo(lost.index());
            assertThat(notice.includes(lost)).isTrue();
            assertThat(notice.includes(kept)).isFalse();
        });
    }

    /** Raft, Figure 8: the survivor has led between the term of a command and the term that has committed it. */
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void aResultIsLostIfTheSurvivorHasAnEntryOfALaterTermInItsPlace(boolean isReplicated, boolean isCompacted)
            throws IOException {
        Remote client = cluster.client();
        var kept = (Outcome.Applied) client.submit(Adder.add(1));
        cluster.pass(100);
        Node old = nodes.leader();
        if (!isReplicated) {
            nodes.network.isolate(old.id);
        }
        long before = old.loop.raft().lastIndex();
        var call = client.calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(10)), 0, Long.BYTES);
        cluster.until("the entry", () -> old.loop.raft().lastIndex() > before);
        client.isPaused = true;
        cluster.pass(10);
        client.transport.poll((frame, offset, length) -> {}, 100);
        nodes.kill(old);
        Node survivor = electWithoutReplicating();
        long lastIndex = survivor.loop.raft().lastIndex();
        nodes.kill(survivor);
        nodes.network.heal();
        nodes.start(old.id);
        nodes.leader();
        client.isPaused = false;
        var delayed = (Outcome.Applied) cluster.await(call);
        var later = (Outcome.Applied) client.submit(Adder.add(100));
        assertThat(delayed.term()).isEqualTo(kept.term());
        assertThat(later.term()).isGreaterThan(kept.term() + 1);

        recoverUnseenBy(client, survivor.id, isCompacted);

        assertThat(client.submit(Adder.add(0)).asLong()).isEqualTo(isReplicated ? 11 : 1);
        assertThat(client.losses).singleElement().satisfies(notice -> {
            assertThat(notice.includes(kept)).isFalse();
            assertThat(notice.includes(delayed)).isEqualTo(!isReplicated);
            assertThat(notice.includes(later)).isTrue();
            assertThat(notice.lastIndex()).isEqualTo(isReplicated ? lastIndex : before);
        });
    }

    private void recoverUnseenBy(Remote client, int survivor, boolean compacts) throws IOException {
        client.isPaused = true;
        nodes.recover(survivor);
        if (compacts) {
            compact();
        }
        client.isPaused = false;
    }

    /** @return a leader whose first entry is durable only in its own log */
    private Node electWithoutReplicating() {
        cluster.until("a leader", () -> nodes.nodes.values().stream().anyMatch(Node::isLeader));
        Node leader =
                nodes.nodes.values().stream().filter(Node::isLeader).findFirst().orElseThrow();
        Node voter = nodes.nodes.values().stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElseThrow();
        nodes.network.isolate(leader.id);
        nodes.kill(voter);
        nodes.start(voter.id);
        cluster.pass(10);
        return leader;
    }

    @Test
    void aNoticeIncludesNoResultFromAfterIt() throws IOException {
        Remote client = cluster.client();
        client.submit(Adder.add(1));
        int survivor = stopSurvivor();
        List<Outcome> lost =
                Stream.generate(() -> client.submit(Adder.add(10))).limit(10).toList();

        nodes.recover(survivor);

        List<Outcome> later =
                Stream.generate(() -> client.submit(Adder.add(2))).limit(20).toList();
        RaftClient.LostResults notice = client.losses.getFirst();
        assertThat(lost).allMatch(result -> notice.includes((Outcome.Applied) result));
        assertThat(later).noneMatch(result -> notice.includes((Outcome.Applied) result));
    }

    /** As the callbacks of a typed client do. */
    @Test
    void aHandlerCanGetTheTermOfItsResult() {
        Remote client = cluster.client();
        List<Long> terms = new ArrayList<>();
        TermHandler handler = new TermHandler() {
            @Override
            public void onApplied(long id, long index, long term, DirectBuffer result, int offset, int length) {
                terms.add(term);
            }

            @Override
            public void onResultTooLong(long id, long index, long term, long length) {}

            @Override
            public void onNotAppended(long id, Reason reason) {}

            @Override
            public void onUnknown(long id, Reason reason) {}
        };

        client.calls.call(
                CallForms.SUBMIT, new UnsafeBuffer(Adder.add(1)), 0, Long.BYTES, SessionCluster.TIMEOUT_NS, 0, handler);

        var next = (Outcome.Applied) client.submit(Adder.add(1));
        assertThat(terms).containsExactly(next.term());
    }

    @Test
    void aReaderOfLostStateIsTold() throws IOException {
        nodes.leader();
        int survivor = stopSurvivor();
        long index = ((Outcome.Applied) cluster.client().submit(Adder.add(10))).index();
        Remote reader = cluster.reader(nodes.follower());
        assertThat(reader.read(Freshness.since(index)).asLong()).isEqualTo(10);

        nodes.recover(survivor);

        cluster.until("the notice", () -> !reader.losses.isEmpty());
        assertThat(reader.losses.getFirst().lastIndex()).isBetween(1L, index - 1);
        assertThat(reader.read(Freshness.since(1)).asLong()).isZero();
    }

    @Test
    void lostKeepAlivesAreNoLoss() throws IOException {
        Remote client = cluster.keptAlive();
        Name session = client.session();
        int survivor = stopSurvivor();
        cluster.pass(SessionCluster.SESSION_MS);

        nodes.recover(survivor);

        assertThat(client.submit(Adder.add(2)).asLong()).isEqualTo(2);
        assertThat(client.session()).isEqualTo(session);
        assertThat(client.losses).isEmpty();
        assertThat(client.heard.numbers).as("the step in the numbers").containsOnlyOnce(Heard.MISSED);
    }

    @Test
    void aKeptSessionOutlastsLostMessagesAndReceivesNewOnes() throws IOException {
        Remote client = cluster.keptAlive();
        Name session = client.session();
        int survivor = stopSurvivor();
        cluster.await(nodes.leader().submit(Adder.addAndTell(10, session.id(), 3)));
        cluster.pass(50);
        client.heard.numbers.clear();

        nodes.recover(survivor);

        assertThat(client.submit(Adder.addAndTell(2, session.id(), 1)).asLong()).isEqualTo(2);
        cluster.pass(2 * SessionCluster.SESSION_MS);
        assertThat(client.losses).hasSize(1);
        assertThat(client.heard.numbers).hasSize(2).startsWith(Heard.MISSED).doesNotHaveDuplicates();
        assertThat(client.session()).isEqualTo(session);
        assertThat(nodes.leader().sessions.of(session.id())).containsExactly(SessionRecorder.OPENED);
    }

    @Test
    void aMessageThatIsRepeatedAfterAnElectionAndACompactionIsNotReportedAsLost() throws IOException {
        cluster.sessionMs = 60_000;
        Remote client = cluster.keptAlive();
        long session = client.session().id();
        client.isPaused = true;
        var sent = (Outcome.Applied) cluster.await(nodes.leader().submit(Adder.addAndTell(10, session, 1)));
        cluster.pass(50);
        client.transport.poll((frame, offset, length) -> {}, 100);
        int survivor = stopSurvivor();
        Node old = nodes.leader();
        Node successor = nodes.follower();
        cluster.await(old.cluster.transfer(successor.id, Duration.ofSeconds(5)));
        nodes.kill(old);
        nodes.start(old.id);
        for (int i = 0; i < 3; i++) {
            cluster.await(successor.add(0));
            cluster.snapshotAll();
        }
        assertThat(successor.loop.raft().firstIndex()).isGreaterThan(sent.index() + 1);
        client.isPaused = false;
        cluster.until("the message", () -> client.heard.numbers.contains(10L));

        nodes.recover(survivor);

        assertThat(client.submit(Adder.add(1)).asLong()).isEqualTo(11);
        assertThat(client.losses).isEmpty();
    }

    @Test
    void theNumbersOfMissedMessagesThatAreLostHideNoNewOnes() throws IOException {
        Remote client = cluster.keptAlive();
        long session = client.session().id();
        int survivor = stopSurvivor();
        client.heard.numbers.clear();
        client.isPaused = true;
        cluster.await(nodes.leader().submit(Adder.addAndTell(10, session, 3)));
        cluster.snapshotAll();
        cluster.restartAll();
        client.transport.poll((frame, offset, length) -> {}, 100);
        client.isPaused = false;
        cluster.until("the gap", () -> !client.heard.numbers.isEmpty());
        assertThat(client.heard.numbers).containsExactly(Heard.MISSED);

        nodes.recover(survivor);

        assertThat(client.submit(Adder.addAndTell(2, session, 1)).asLong()).isEqualTo(2);
        cluster.pass(100);
        assertThat(client.heard.numbers).endsWith(2L);
    }

    @Test
    void aNodeOfTheLostSiteDeliversNoMessagesAndServesNoReads() throws IOException {
        Remote client = cluster.keptAlive();
        long session = client.session().id();
        Remote reader = cluster.reader(nodes.follower());
        int survivor = stopSurvivor();
        client.heard.numbers.clear();
        client.isPaused = true;
        // More than a frame, so that their replay begins before the welcome.
        cluster.await(nodes.leader().submit(Adder.addAndTell(10, session, 2_000)));
        cluster.pass(10);
        client.transport.poll((frame, offset, length) -> {}, 100);
        client.isPaused = false;
        List<Integer> lost = List.copyOf(nodes.nodes.keySet());
        nodes.recover(survivor);
        assertThat(client.submit(Adder.add(2)).asLong()).isEqualTo(2);
        cluster.pass(1_000);
        assertThat(reader.read(Freshness.since(1)).asLong()).isEqualTo(2);

        nodes.kill(nodes.leader());
        lost.forEach(nodes::start);
        cluster.pass(3_000);

        assertThat(reader.read(Freshness.since(1)).isApplied()).isFalse();
        assertThat(client.heard.numbers).containsExactly(Heard.MISSED);
        nodes.start(survivor);
        nodes.network.isolate(survivor);
        assertThat(client.submit(Adder.add(2)).asLong()).isEqualTo(4);
    }

    /** The client is paused, and has yet to read the refusal. Only the learner, which is stopped, has the entry. */
    private CompletableFuture<Outcome> supersedeCommandOf(Remote client, Runnable earlierCall, int messages)
            throws IOException {
        Node old = nodes.leader();
        Node next = nodes.follower();
        Node learner = nodes.join(LEARNER);
        var change = MembershipChange.from(old.loop.raft().members().told().index());
        cluster.await(old.cluster.change(change.putLearner(TurnedCluster.member(LEARNER)), Duration.ofSeconds(5)));
        client.submit(Adder.add(1));
        long session = client.session().id();
        cluster.pass(100);
        nodes.network.isolate(old.id);
        nodes.network.link(old.id, learner.id).heal();
        earlierCall.run();
        var superseded = client.calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(10)), 0, Long.BYTES);
        cluster.pass(10);
        client.isPaused = true;
        nodes.kill(learner);
        cluster.await(next.submit(Adder.addAndTell(100, session, messages)));
        nodes.network.heal();
        cluster.until("the other entry", () -> old.adder.sum() == 101);
        return superseded;
    }

    /** The command before it times out, which ends their chain. The site is lost at any step of the retry. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void aSupersededCommandIsNotAppliedAgainUnderAnotherNumber(int ms) throws IOException {
        Remote client = cluster.client();
        Runnable timesOut = () -> {
            var unused =
                    client.calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(0)), 0, Long.BYTES, 50_000_000L);
        };
        var superseded = supersedeCommandOf(client, timesOut, 0);
        client.isPaused = false;
        cluster.pass(ms);

        nodes.recover(LEARNER);

        assertThat(cluster.await(superseded)).isNotInstanceOf(Outcome.NotAppended.class);
        cluster.pass(SessionCluster.SESSION_MS);
        assertThat(client.submit(Adder.add(0)).asLong()).isEqualTo(11);
    }

    @Test
    void aSupersededCommandThatTheSurvivorHoldsIsNotAppliedTwice() throws IOException {
        Remote client = cluster.client();
        var superseded = supersedeCommandOf(client, () -> {}, 1);
        client.isPaused = false;
        cluster.pass(1);

        nodes.recover(LEARNER);

        Outcome outcome = cluster.await(superseded);
        assertThat(client.losses).hasSize(1);
        assertThat(client.submit(Adder.add(0)).asLong()).isEqualTo(11);
        assertThat(outcome).isEqualTo(new Outcome.Unknown(Reason.FORGOTTEN));
    }

    @Test
    void aSessionWhoseOpeningIsLostIsReplaced() throws IOException {
        nodes.leader();
        int survivor = stopSurvivor();
        Remote client = cluster.keptAlive();
        Name session = client.session();

        nodes.recover(survivor);

        assertThat(client.submit(Adder.add(2)).asLong()).isEqualTo(2);
        assertThat(client.session()).isNotEqualTo(session);
        assertThat(client.losses).hasSize(1);
    }

    @Test
    void lostResultsAreReportedBeforeTheGapInTheMessages() throws IOException {
        Remote client = cluster.keptAlive();
        int survivor = stopSurvivor();
        client.submit(Adder.addAndTell(10, client.session().id(), 1));
        cluster.pass(50);
        client.heard.numbers.clear();

        nodes.recover(survivor);
        client.submit(Adder.add(1));
        cluster.pass(100);

        assertThat(client.losses).hasSize(1);
        assertThat(client.heardAtLastLoss).isEmpty();
        assertThat(client.heard.numbers).startsWith(Heard.MISSED);
    }

    @Test
    void aClosingClientHearsNothingOfTheSessionThatTakesTheIndexOfItsOwn() throws IOException {
        nodes.leader();
        int survivor = stopSurvivor();
        for (int i = 0; i < 10; i++) {
            cluster.await(nodes.leader().add(0));
        }
        Remote closing = cluster.keptAlive();
        long session = closing.session().id();
        cluster.pass(50);
        closing.heard.numbers.clear();
        closing.isPaused = true;
        var inFlight = closing.calls.call(CallForms.QUERY, new UnsafeBuffer(new byte[0]), 0, 0);
        closing.beginToClose();

        nodes.recover(survivor);
        do {
            cluster.await(nodes.leader().add(0));
        } while (nodes.leader().loop.raft().lastIndex() < session - 1);
        Remote other = cluster.keptAlive();
        assertThat(other.session().id()).isEqualTo(session);
        other.submit(Adder.addAndTell(1, session, 3));
        closing.isPaused = false;
        cluster.await(inFlight);
        cluster.pass(100);

        assertThat(other.heard.numbers).endsWith(1L, 1L, 1L);
        assertThat(closing.losses).hasSize(1);
        assertThat(closing.heard.numbers).containsExactly(Heard.MISSED);
    }

    /** Below cluster version 18 a recovery uses the numbers of lost messages again. */
    @Test
    void aClosingClientIsToldOfLostMessagesInAClusterThatRecordsNoForks() throws IOException {
        nodes.beginAnewWith(17);
        Remote closing = cluster.keptAlive();
        long session = closing.session().id();
        int survivor = stopSurvivor();
        closing.submit(Adder.addAndTell(10, session, 2));
        cluster.pass(50);
        closing.heard.numbers.clear();
        closing.isPaused = true;
        var inFlight = closing.calls.call(CallForms.QUERY, new UnsafeBuffer(new byte[0]), 0, 0);
        closing.beginToClose();

        nodes.recover(survivor);
        cluster.await(nodes.leader().submit(Adder.addAndTell(100, session, 3)));
        closing.isPaused = false;
        cluster.await(inFlight);
        cluster.pass(100);

        assertThat(closing.heard.numbers).containsExactly(Heard.MISSED);
    }

    @Test
    void aRestoreMayHaveLostAnyResult() throws Exception {
        Remote client = cluster.client();
        client.submit(Adder.add(1));
        cluster.snapshotAll();
        var lost = (Outcome.Applied) client.submit(Adder.add(10));

        nodes.restore(nodes.store(nodes.leader().id));

        var later = (Outcome.Applied) client.submit(Adder.add(2));
        assertThat(later.asLong()).isEqualTo(3);
        long seenTerm = client.losses.getFirst().seenTerm();
        assertThat(seenTerm).isBetween(lost.term(), later.term() - 1);
        assertThat(client.losses).containsExactly(new RaftClient.LostResults(lost.index(), seenTerm, 0, 0));
        assertThat(client.losses.getFirst().includes(lost)).isTrue();
        assertThat(client.losses.getFirst().includes(later)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {19, 20})
    void aGatewayThatResumesAfterLostMessagesIsToldAndGetsAllNewOnes(int clientVersion) throws IOException {
        cluster.clientVersion = clientVersion;
        Remote before = cluster.keptAlive();
        Name session = before.session();
        before.submit(Adder.addAndTell(1, session.id(), 5));
        int survivor = stopSurvivor();
        before.submit(Adder.addAndTell(10, session.id(), 5));
        cluster.pass(50);
        before.crash();
        nodes.recover(survivor);
        cluster.await(nodes.leader().submit(Adder.addAndTell(100, session.id(), 8)));

        Remote after = cluster.resume(session, before.heard.lastMessage);
        assertThat(after.session()).isEqualTo(session);
        cluster.pass(100);

        assertThat(after.heard.numbers).hasSize(9).startsWith(Heard.MISSED).containsOnlyOnce(Heard.MISSED);
    }

    /** Also restarts the nodes, so that only a snapshot has the forks. */
    private void compact() {
        long lastIndex = nodes.leader().loop.raft().lastIndex();
        for (int i = 0; i < 3; i++) {
            cluster.await(nodes.leader().add(0));
            cluster.snapshotAll();
        }
        cluster.restartAll();
        assertThat(nodes.leader().loop.raft().firstIndex()).isGreaterThan(lastIndex + 1);
    }

    @Test
    void manyElectionsAreNoRecovery() {
        Remote client = cluster.client();
        long term = ((Outcome.Applied) client.submit(Adder.add(1))).term();
        Name session = client.session();
        client.isPaused = true;
        while (nodes.leader().loop.raft().term() < term + 650) {
            cluster.await(nodes.leader().cluster.transfer(nodes.follower().id, Duration.ofSeconds(5)));
            client.transport.poll((frame, offset, length) -> {}, 100);
        }
        compact();
        client.isPaused = false;

        assertThat(client.submit(Adder.add(1)).asLong()).isEqualTo(2);
        assertThat(client.losses).isEmpty();
        assertThat(client.session()).isEqualTo(session);
    }

    @Test
    void noticesAreExactAfterTheLogIsCompactedBeyondTheRecovery() throws IOException {
        Remote lucky = cluster.client();
        Remote unlucky = cluster.client();
        lucky.submit(Adder.add(1));
        var kept = (Outcome.Applied) unlucky.submit(Adder.add(1));
        int survivor = stopSurvivor();
        var lost = (Outcome.Applied) unlucky.submit(Adder.add(10));
        lucky.isPaused = true;
        unlucky.isPaused = true;

        nodes.recover(survivor);
        compact();
        lucky.isPaused = false;
        unlucky.isPaused = false;

        assertThat(lucky.submit(Adder.add(1)).asLong()).isEqualTo(3);
        assertThat(unlucky.submit(Adder.add(1)).asLong()).isEqualTo(4);
        assertThat(lucky.losses).isEmpty();
        long seenTerm = unlucky.losses.getFirst().seenTerm();
        assertThat(seenTerm).isGreaterThanOrEqualTo(lost.term());
        assertThat(unlucky.losses)
                .containsExactly(new RaftClient.LostResults(lost.index(), seenTerm, kept.index(), kept.term()));
    }

    /** The second leader has compacted the entry, and cannot tell whether the term of the first is of its own history. */
    @Test
    void aResultThatOneRecoveryHasDeliveredIsNotLostInTheNext() throws IOException {
        Remote client = cluster.client();
        client.submit(Adder.add(1));
        var inFlight = client.calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(10)), 0, Long.BYTES);
        cluster.pass(1);
        client.isPaused = true;
        cluster.pass(50);
        Node survivor = nodes.follower();
        cluster.await(nodes.leader().cluster.transfer(survivor.id, Duration.ofSeconds(5)));
        cluster.pass(50);
        client.transport.poll((frame, offset, length) -> {}, 100);
        nodes.recover(survivor.id);
        client.isPaused = false;
        assertThat(cluster.await(inFlight).asLong()).isEqualTo(11);
        client.isPaused = true;

        nodes.recover(survivor.id);
        compact();
        client.isPaused = false;

        assertThat(client.submit(Adder.add(1)).asLong()).isEqualTo(12);
        assertThat(client.losses).isEmpty();
    }

    @Test
    void aReadFromALaterTermThanItsEntryIsNoLoss() throws IOException {
        var written = (Outcome.Applied) cluster.client().submit(Adder.add(1));
        cluster.pass(100);
        Node survivor = nodes.follower();
        Node leader = nodes.leader();
        var unused = leader.cluster.transfer(6 - leader.id - survivor.id, Duration.ofSeconds(5));
        cluster.until(
                "the next term",
                () -> survivor.loop.raft().term() > written.term()
                        && survivor.loop.raft().leaderId() != 0);
        nodes.nodes.values().stream()
                .filter(node -> node.id != survivor.id)
                .toList()
                .forEach(nodes::kill);
        Remote reader = cluster.reader(survivor);
        var read = (Outcome.Applied) reader.read(Freshness.since(1));
        assertThat(read.index()).isEqualTo(written.index());
        assertThat(read.term()).isGreaterThan(written.term());

        nodes.recover(survivor.id);

        assertThat(reader.submit(Adder.add(1)).asLong()).isEqualTo(2);
        assertThat(reader.losses).isEmpty();
    }

    /** The cluster's version stays that of 0.7.0, whose members would not advance the numbers of messages. */
    @Test
    void aClusterThatRecordsNoForksIsJudgedByItsTerms() throws IOException {
        nodes.beginAnewWith(17);
        Remote lucky = cluster.keptAlive();
        Remote unlucky = cluster.client();
        lucky.submit(Adder.add(1));
        var kept = (Outcome.Applied) unlucky.submit(Adder.add(1));
        int survivor = stopSurvivor();
        var lost = (Outcome.Applied) unlucky.submit(Adder.add(10));

        nodes.recover(survivor);

        assertThat(lucky.submit(Adder.add(1)).asLong()).isEqualTo(3);
        var later = (Outcome.Applied) unlucky.submit(Adder.add(1));
        assertThat(lucky.losses).isEmpty();
        assertThat(lucky.heard.numbers).doesNotContain(Heard.MISSED);
        assertThat(unlucky.losses).hasSize(1);
        assertThat(List.of(kept, lost, later))
                .filteredOn(unlucky.losses.getFirst()::includes)
                .containsExactly(lost);
    }
}
