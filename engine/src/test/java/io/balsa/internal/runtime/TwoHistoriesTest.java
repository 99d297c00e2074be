package io.balsa.internal.runtime;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.CapturedLog;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandId;
import io.balsa.api.Freshness;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.RaftListener;
import io.balsa.api.Reason;
import io.balsa.api.Refusal;
import io.balsa.config.SecurityConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.Heard;
import io.balsa.internal.client.SessionCalls;
import io.balsa.internal.membership.History;
import io.balsa.internal.membership.Intent;
import io.balsa.internal.membership.OfflineLog;
import io.balsa.internal.membership.OwnIncarnation;
import io.balsa.internal.membership.StopNote;
import io.balsa.internal.membership.SurvivingLog;
import io.balsa.internal.membership.Survivor;
import io.balsa.internal.membership.Survivors;
import io.balsa.internal.membership.Timeline;
import io.balsa.internal.restore.KeptLog;
import io.balsa.internal.runtime.SessionCluster.Remote;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.StatusFrames;
import io.balsa.node.Counter;
import io.balsa.spi.TransportHandler;
import io.balsa.testing.ForwardingTransport;
import io.balsa.testing.MemoryJournal;
import io.balsa.testing.MemoryNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules 83 to 85: one history serves after a recovery, and only a deliberate one stops another. */
class TwoHistoriesTest {
    private static final int[] FIRST_SITE = {1, 2, 3};
    private static final int LEARNER = 4;
    private static final int LONG_MS = 3_000;
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private final SessionCluster cluster = new SessionCluster();
    private final TurnedCluster nodes = cluster.nodes;
    private long wallMs = 1_800_000_000_000L;

    @BeforeEach
    void foundTheCluster() {
        nodes.keepNotes();
        assertServes(nodes.leader().id);
    }

    private Node node(int id) {
        return Objects.requireNonNull(nodes.nodes.get(id), () -> "node " + id + " has stopped");
    }

    private void assertServes(int id) {
        assertThat(cluster.await(node(id).add(1)).isApplied()).isTrue();
        cluster.pass(100);
    }

    private void change(int through, UnaryOperator<MembershipChange> change) {
        var from = MembershipChange.from(node(through).loop.raft().members().configurationIndex());
        var done = cluster.await(node(through).cluster.change(change.apply(from), Duration.ofSeconds(5)));
        assertThat(done.isDone()).isTrue();
        cluster.pass(100);
    }

    private void addLearners(int... ids) {
        for (int id : ids) {
            nodes.join(id);
            change(1, change -> change.putLearner(TurnedCluster.member(id)));
        }
    }

    private void stop(int... ids) {
        Arrays.stream(ids).forEach(id -> nodes.kill(node(id)));
    }

    private List<Node> start(int... ids) {
        return Arrays.stream(ids).mapToObj(id -> nodes.start(id, fileOf(id))).toList();
    }

    private static Membership fileOf(int id) {
        return id <= FIRST_SITE.length
                ? MemoryNetwork.membership(FIRST_SITE.length)
                : new Membership(List.of(), List.of(), List.of(TurnedCluster.member(id)));
    }

    private Survivor token(int id) {
        try (MemoryJournal journal = nodes.open(id)) {
            byte[] directory = journal.note(OwnIncarnation.NOTE);
            var newest = nodes.store(id).list().stream().findFirst().orElse(null);
            return new SurvivingLog(id, fileOf(id), journal.recovered(), newest, directory, journal.note(History.NOTE))
                    .survivor();
        }
    }

    /** Ten seconds apart. */
    private void promote(int... ids) throws IOException {
        Survivors survivors =
                new Survivors(Arrays.stream(ids).mapToObj(this::token).toList());
        for (int id : ids) {
            wallMs += 10_000;
            try (MemoryJournal journal = nodes.open(id)) {
                new OfflineLog(journal, () -> wallMs).goOnWith(survivors, id, fileOf(id));
            }
        }
    }

    private void recoverAlone(int id, Intent intent) throws IOException {
        wallMs += 60_000;
        try (MemoryJournal journal = nodes.open(id)) {
            new OfflineLog(journal, () -> wallMs).intending(intent).goOnAlone(id, fileOf(id));
        }
    }

    /** It records no history. */
    private void recoverWithEarlierRelease(int id) throws IOException {
        try (MemoryJournal journal = nodes.open(id)) {
            new OfflineLog(journal, () -> wallMs).appendMembers(Membership.of(List.of(TurnedCluster.member(id))));
        }
    }

    private void resume(boolean isForced, int... ids) {
        for (int id : ids) {
            try (MemoryJournal journal = nodes.open(id)) {
                StopNote.of(journal.note(StopNote.NOTE)).resumed(isForced).keepIn(journal);
                journal.awaitNotes();
            }
        }
    }

    private Timeline reported(int id, String name) {
        return Timeline.decode(String.valueOf(node(id).loop.statusValues().get(name)));
    }

    /** The first site removes its unreachable learner, which is promoted. Both serve, and the link between them is down. */
    private List<Node> letTwoSitesServe() throws IOException {
        addLearners(LEARNER);
        stop(LEARNER);
        assertServes(1);
        change(1, change -> change.remove(LEARNER));
        stop(FIRST_SITE);
        promote(LEARNER);
        start(LEARNER);
        List<Node> old = start(FIRST_SITE);
        nodes.network.isolate(LEARNER);
        cluster.pass(2 * LONG_MS);
        assertServes(1);
        assertServes(LEARNER);
        return old;
    }

    private void awaitStopOf(List<Node> old) {
        cluster.until("the old site stops", () -> old.stream().allMatch(node -> node.removal != null));
    }

    @ParameterizedTest
    @EnumSource(names = {"OFF", "REQUIRE"})
    void theOldSiteStopsAlthoughItHasRemovedThePromotedLearner(SecurityConfig.Mode tls) throws IOException {
        nodes.network.security(tls);
        List<Node> old = letTwoSitesServe();
        Node leader = old.stream().filter(Node::isLeader).findFirst().orElseThrow();
        long lastIndex = leader.loop.raft().lastIndex();

        nodes.network.heal();
        cluster.until("the notice", leader.loop::isReplaced);

        assertThat(cluster.await(leader.add(1)).isApplied()).isFalse();
        awaitStopOf(old);
        assertThat(leader.removal).hasMessageContainingAll("node 4", "balsa replay", "balsa recover --resume");
        assertThat(token(leader.id).last().index()).isEqualTo(lastIndex);
        assertServes(LEARNER);
        assertThat(reported(LEARNER, StatusFrames.OTHER_HISTORY).compare(reported(LEARNER, StatusFrames.HISTORY)))
                .isEqualTo(Timeline.Order.OLDER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOldSiteThatReturnsReportsOnlyThePromotion(boolean hasRemovedOne) throws IOException {
        addLearners(4, 5);
        stop(4, 5);
        if (hasRemovedOne) {
            change(1, change -> change.remove(5));
        }
        stop(FIRST_SITE);
        promote(4, 5);
        start(4, 5);
        assertServes(4);
        List<String> refusals = new ArrayList<>();
        nodes.listeners = _ -> new RaftListener() {
            @Override
            public void onRefused(int sender, Refusal why) {
                refusals.add("rejects " + sender + ": " + why);
            }

            @Override
            public void onRefusedBy(int member, Refusal why) {
                refusals.add("is rejected by " + member + ": " + why);
            }
        };

        awaitStopOf(start(FIRST_SITE));

        assertThat(refusals).isEmpty();
    }

    @Test
    void oneMemberThatHearsOfItStopsTheOthers() throws IOException {
        List<Node> old = letTwoSitesServe();
        int follower = old.stream().filter(node -> !node.isLeader()).findFirst().orElseThrow().id;

        nodes.network.link(LEARNER, follower).heal();

        awaitStopOf(old);
        assertServes(LEARNER);
    }

    @Test
    void aForcedRecoveryStopsAClusterThatStillSendsToTheSurvivor() throws IOException {
        int survivor = nodes.follower().id;
        stop(survivor);
        List<Node> old = List.copyOf(nodes.nodes.values());
        recoverAlone(survivor, Intent.REPLACE);

        start(survivor);

        awaitStopOf(old);
        assertServes(survivor);
    }

    @Test
    void aStoppedSiteStaysStoppedUntilItIsResumed() throws IOException {
        List<Node> old = letTwoSitesServe();
        nodes.network.heal();
        awaitStopOf(old);
        stop(LEARNER);

        List<Node> restarted = start(FIRST_SITE);
        cluster.pass(1);
        assertThat(restarted).allMatch(node -> node.removal != null);

        resume(false, FIRST_SITE);
        List<Node> resumed = start(FIRST_SITE);
        assertServes(1);
        assertThat(node(1).adder.sum()).isEqualTo(4);
        start(LEARNER);
        awaitStopOf(resumed);

        resume(true, FIRST_SITE);
        start(FIRST_SITE);
        cluster.pass(LONG_MS);
        assertServes(1);
    }

    @Test
    void aStoppedMemberCanBeRecovered() throws IOException {
        List<Node> old = letTwoSitesServe();
        nodes.network.heal();
        awaitStopOf(old);
        stop(LEARNER);

        recoverAlone(1, Intent.REPLACE);
        start(1);

        assertServes(1);
    }

    @Test
    void aPromotionThatNeverHasALeaderStopsNothing() throws IOException {
        addLearners(4, 5);
        stop(4, 5);
        promote(4, 5);

        start(4);
        cluster.pass(LONG_MS);

        assertThat(nodes.nodes).containsKeys(1, 2, 3);
        assertServes(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"DRILL", "UNCONFIRMED"})
    void aRehearsalContactsNoMemberOfTheOriginal(Intent intent) throws IOException {
        stop(3);
        recoverAlone(3, intent);
        Set<Member> contacted = new HashSet<>();
        nodes.aroundTransports = transport -> new ForwardingTransport(transport) {
            @Override
            public int poll(TransportHandler handler, int limit) {
                return inner.poll(handler, limit);
            }

            @Override
            public void connect(Membership membership) {
                contacted.addAll(membership.all());
                super.connect(membership);
            }
        };

        start(3);
        cluster.pass(LONG_MS);

        assertThat(contacted).map(Member::id).containsExactly(3);
        assertServes(3);
        assertServes(1);
        assertServes(2);
    }

    @Test
    void aRehearsalOfAnEarlierReleaseStopsNoClusterThatServes() throws IOException {
        addLearners(LEARNER);
        stop(LEARNER);
        recoverWithEarlierRelease(LEARNER);
        // The copy has another address.
        Arrays.stream(FIRST_SITE).forEach(id -> nodes.network.link(id, LEARNER).cut());

        start(LEARNER);
        cluster.pass(LONG_MS);

        assertThat(nodes.nodes).containsKeys(1, 2, 3);
        assertServes(1);
    }

    @Test
    void aLostMemberStillEndsAfterARecoveryOfAnEarlierRelease() throws IOException {
        stop(FIRST_SITE);
        recoverWithEarlierRelease(1);
        start(1);
        assertServes(1);

        awaitStopOf(start(2));

        assertServes(1);
    }

    @Test
    void aClientOfTheOriginalRefusesADrill() throws IOException {
        Remote client = cluster.client();
        assertThat(client.submit(Adder.add(1)).asLong()).isEqualTo(2);
        stop(FIRST_SITE);
        recoverAlone(3, Intent.DRILL);
        start(3);

        var waiting = client.calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(10)), 0, Long.BYTES);
        assertThat(cluster.client().submit(Adder.add(100)).isApplied()).isTrue();
        cluster.pass(500);
        assertThat(waiting).isNotDone();

        start(1, 2);
        assertThat(cluster.await(waiting).asLong()).isEqualTo(12);
        assertThat(client.losses).isEmpty();
    }

    @Test
    void twoSurvivorsThatWereEachRecoveredAloneReportEachOtherAndNeitherStops() throws IOException {
        stop(1);
        assertServes(2);
        stop(2, 3);
        recoverAlone(1, Intent.REPLACE);
        recoverAlone(2, Intent.REPLACE);

        start(1, 2);
        cluster.pass(LONG_MS);

        assertServes(1);
        assertServes(2);
        assertThat(reported(1, StatusFrames.OTHER_HISTORY).name())
                .isEqualTo(reported(2, StatusFrames.HISTORY).name());
        assertThat(reported(2, StatusFrames.OTHER_HISTORY).compare(reported(2, StatusFrames.HISTORY)))
                .isEqualTo(Timeline.Order.UNRELATED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewMemberLearnsTheHistoryAndIsStoppedByItsSuccessor(boolean isOfEarlierRelease) throws IOException {
        stop(FIRST_SITE);
        if (isOfEarlierRelease) {
            recoverWithEarlierRelease(1);
        } else {
            recoverAlone(1, Intent.REPLACE);
        }
        start(1);
        assertServes(1);
        addLearners(4, 5);
        cluster.pass(LONG_MS);
        assertThat(reported(4, StatusFrames.HISTORY)).isEqualTo(reported(1, StatusFrames.HISTORY));
        assertThat(node(4).loop.statusValues()).doesNotContainKey(StatusFrames.OTHER_HISTORY);

        List<Node> old = List.of(node(1), node(4));
        stop(5);
        promote(5);
        start(5);

        awaitStopOf(old);
        assertServes(5);
    }

    @Test
    void aClientIsServedAfterItHasMetTheSurvivorWithTheHighestTerm() throws IOException {
        addLearners(4, 5, 6);
        Remote client = cluster.client();
        assertThat(client.submit(Adder.add(1)).asLong()).isEqualTo(2);
        cluster.pass(100);
        stop(1, 2, 3, 4, 5, 6);
        promote(4, 5, 6);
        Node last = start(6).getFirst();
        cluster.until("its answer", () -> last.count(Counter.CLIENTS) > 0);
        cluster.pass(20);
        stop(6);

        start(4, 5);

        assertThat(client.submit(Adder.add(1)).asLong()).isEqualTo(3);
        start(6);
        cluster.pass(LONG_MS);
        assertThat(client.submit(Adder.add(1)).asLong()).isEqualTo(4);
        assertThat(client.losses).isEmpty();
    }

    private Remote clientOf(int id, int commands, long number) {
        Remote client = cluster.client(id);
        for (int i = 0; i < commands; i++) {
            assertThat(client.submit(Adder.add(number)).isApplied()).isTrue();
        }
        return client;
    }

    private void recoverTwins(long msApart) throws IOException {
        stop(FIRST_SITE);
        recoverAlone(1, Intent.REPLACE);
        wallMs += msApart - 60_000;
        recoverAlone(2, Intent.REPLACE);
        start(1, 2);
        cluster.pass(LONG_MS);
    }

    /** Both clients have the same session id. */
    @ParameterizedTest
    @ValueSource(longs = {10, 3_000, 60_000})
    void aClientThatMovesToATwinRecoveryIsToldAndGetsANewSession(long msApart) throws IOException {
        recoverTwins(msApart);
        Remote moving = clientOf(1, 2, 10);
        var lost = (Outcome.Applied) moving.submit(Adder.add(10));
        clientOf(2, 4, 100);

        stop(1);
        cluster.pass(LONG_MS);

        assertThat(moving.submit(Adder.add(10)).asLong()).isEqualTo(411);
        assertThat(moving.losses).singleElement().matches(notice -> notice.includes(lost) && notice.lastTerm() == 1);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 3_000})
    void aClientRefusesATwinRecoveryThatIsNotLater(long msApart) throws IOException {
        recoverTwins(msApart);
        clientOf(1, 4, 100);
        Remote reader = cluster.reader(node(2));
        assertThat(reader.read(Freshness.since(1)).asLong()).isOne();

        stop(2);
        cluster.pass(LONG_MS);

        assertThat(reader.read(Freshness.since(1)).isApplied()).isFalse();
        start(2);
        assertThat(reader.submit(Adder.add(1)).asLong()).isEqualTo(2);
        assertThat(reader.losses).isEmpty();
    }

    /** The client could not say later in which history it has seen that state, and would move to the twin without a notice. */
    @Test
    void aNewClientReadsNothingFromASurvivorThatNamesNoHistoryYet() throws IOException {
        stop(3);
        cluster.pass(LONG_MS);
        assertServes(1);
        cluster.snapshotAll();
        stop(1, 2);
        promote(1, 2);
        wallMs -= 60_000;
        recoverAlone(3, Intent.REPLACE);
        start(1);
        Remote reader = cluster.reader(node(1));

        assertThat(reader.read(Freshness.since(1))).isInstanceOf(Outcome.NotAppended.class);

        stop(1);
        start(3);
        assertThat(reader.submit(Adder.add(10)).asLong()).isEqualTo(11);
        assertThat(reader.losses).isEmpty();
    }

    /** That survivor does not have the cursor, and would end the feed. */
    @Test
    void aFeedTakesNoAnswerFromASurvivorThatNamesNoHistoryYet() throws IOException {
        stop(3);
        cluster.pass(LONG_MS);
        for (int i = 0; i < 10; i++) {
            assertServes(1);
        }
        cluster.snapshotAll();
        stop(1, 2);
        promote(1, 2);
        recoverAlone(3, Intent.REPLACE);
        start(3);
        Remote reader = cluster.client(3);
        List<Long> read = new ArrayList<>();
        try (CommandFeed feed = reader.calls.feeds().tail("reader")) {
            cluster.pass(LONG_MS);

            stop(3);
            start(1);
            readFor(LONG_MS, feed, read);
            stop(1);
            start(3);
            reader.submit(Adder.add(1_000));
            readFor(LONG_MS, feed, read);
        }

        assertThat(read).endsWith(1_000L).containsOnlyOnce(1_000L);
    }

    private void readFor(int ms, CommandFeed feed, List<Long> numbers) {
        for (int i = 0; i < ms; i++) {
            feed.poll(command -> numbers.add(command.buffer().getLong(command.offset(), LITTLE_ENDIAN)), Duration.ZERO);
            cluster.pass(1);
        }
    }

    /** One of the two has the higher numbers. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aSessionThatIsResumedOnATwinRecoveryHasAGap(int first) throws IOException {
        cluster.sessionMs = 60_000;
        Remote original = cluster.keptAlive();
        SessionCalls.Name session = original.session();
        cluster.pass(100);
        original.crash();
        recoverTwins(0);
        stop(3 - first);
        Remote before = cluster.resume(session, 0);
        before.submit(Adder.addAndTell(10, session.id(), 3));
        cluster.pass(100);
        before.crash();
        stop(first);
        cluster.await(start(3 - first).getFirst().submit(Adder.addAndTell(100, session.id(), 5)));

        Remote after = cluster.resume(session, before.heard.lastMessage);
        after.submit(Adder.addAndTell(1_000, session.id(), 1));
        cluster.pass(100);

        assertThat(after.session()).isEqualTo(session);
        assertThat(after.heard.numbers).startsWith(Heard.MISSED).endsWith(1_101L);
    }

    @Test
    void theRecoveryOfAnAbsentSurvivorStopsTheOthersAndReportsExactlyWhatIsLost() throws IOException {
        addLearners(4, 5, 6);
        Remote client = cluster.client();
        var kept = (Outcome.Applied) client.submit(Adder.add(1));
        cluster.pass(100);
        stop(6);
        var lost = (Outcome.Applied) client.submit(Adder.add(10));
        cluster.pass(100);
        stop(1, 2, 3, 4, 5);
        promote(4, 5, 6);
        start(4, 5);
        assertThat(client.submit(Adder.add(100)).asLong()).isEqualTo(112);
        stop(4, 5);

        recoverAlone(6, Intent.REPLACE);
        start(6);
        cluster.until("the notice", () -> !client.losses.isEmpty());
        List<Node> old = start(1, 2, 3, 4, 5);

        awaitStopOf(old);
        old.forEach(node -> assertThat(node.removal).hasMessageContaining("up to index " + kept.index() + " "));
        assertThat(client.submit(Adder.add(1)).asLong()).isEqualTo(3);
        assertThat(client.losses).singleElement().matches(notice -> notice.includes(lost) && !notice.includes(kept));
    }

    /** Node 6 joins and leads while node 5 is down, so neither knows the other's directory. */
    private void promoteWithALaggingSurvivor() throws IOException {
        addLearners(4, 5);
        stop(5);
        nodes.join(6);
        change(1, change -> change.put(TurnedCluster.member(6)));
        for (int i = 0; i < 20; i++) {
            assertServes(1);
        }
        stop(1, 2, 3, 4, 6);
        promote(4, 5);
        nodes.raft =
                nodes.raft.toBuilder().maxAppendBytes(256).windowMessages(1).build();
        start(4, 5);
    }

    private void awaitTheOldConfigurationOnNode5() {
        cluster.until("it names node 6", () -> node(5).loop.raft().membership().find(6) != null);
    }

    private void assertTheOldSiteNeitherLeadsNode5NorTakesItsTerm() {
        long term = node(5).loop.raft().term();
        long lastIndex = node(5).loop.raft().lastIndex();
        start(1, 2, 3, 6);
        cluster.pass(LONG_MS);
        assertThat(cluster.await(node(1).cluster.transfer(6, Duration.ofSeconds(5)))
                        .isDone())
                .isTrue();
        cluster.pass(LONG_MS);

        assertServes(6);
        assertThat(node(6).loop.raft().term()).isLessThan(term);
        assertThat(node(5).loop.raft().lastIndex()).isEqualTo(lastIndex);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSurvivorThatFetchesTheBestLogIgnoresALostMemberThatItNeverKnew(boolean restarts) throws IOException {
        promoteWithALaggingSurvivor();
        awaitTheOldConfigurationOnNode5();
        stop(4);
        cluster.pass(10);
        if (restarts) {
            stop(5);
            start(5);
        }

        assertTheOldSiteNeitherLeadsNode5NorTakesItsTerm();

        List<Node> old = List.of(node(1), node(6));
        start(4);
        awaitStopOf(old);
        assertServes(5);
    }

    @Test
    void aSurvivorDoesNotListenToALostMemberAsToALeaver() throws IOException {
        promoteWithALaggingSurvivor();
        awaitTheOldConfigurationOnNode5();
        cluster.until("the recovery", () -> node(5).loop.raft().membership().find(6) == null);
        stop(4);
        cluster.pass(10);

        assertTheOldSiteNeitherLeadsNode5NorTakesItsTerm();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadmittedSurvivorThatReplaysTheLogIgnoresTheLostMembers(boolean restarts) throws IOException {
        promoteWithALaggingSurvivor();
        assertServes(5);
        nodes.join(7);
        change(4, change -> change.put(TurnedCluster.member(7)));
        stop(5);
        nodes.empty(5);
        start(5);
        cluster.pass(LONG_MS);
        node(4).cluster.readmit(5, Duration.ofSeconds(5));
        awaitTheOldConfigurationOnNode5();
        stop(4, 7);
        cluster.pass(10);
        if (restarts) {
            stop(5);
            start(5);
        }

        assertTheOldSiteNeitherLeadsNode5NorTakesItsTerm();
    }

    /** Both sites add the same machine under the same id. It has no note of the recovery yet. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewMemberThatReplaysTheLogGivesTheOldSiteNoTerm(boolean restarts) throws IOException {
        promoteWithALaggingSurvivor();
        assertServes(5);
        nodes.join(7);
        addNode7Through(4);
        cluster.until("it names node 6", () -> node(7).loop.raft().membership().find(6) != null);
        stop(4, 5);
        cluster.pass(10);
        if (restarts) {
            stop(7);
            start(7);
        }
        long term = node(7).loop.raft().term();
        long lastIndex = node(7).loop.raft().lastIndex();

        start(1, 2, 3, 6);
        assertServes(1);
        addNode7Through(1);
        cluster.pass(LONG_MS);

        assertServes(1);
        assertThat(node(1).loop.raft().term()).isLessThan(term);
        assertThat(node(7).loop.raft().lastIndex()).isEqualTo(lastIndex);
    }

    private void addNode7Through(int id) {
        var from = MembershipChange.from(node(id).loop.raft().members().configurationIndex());
        node(id).cluster.change(from.putLearner(TurnedCluster.member(7)), Duration.ofSeconds(5));
    }

    /** Node 3 is still their member, and a wrong clock has put them beyond the first term of its second recovery. */
    @Test
    void survivorsDoNotTakeTheNameOfAMemberThatWasRecoveredAgain() throws IOException {
        stop(FIRST_SITE);
        Survivors survivors = new Survivors(List.of(token(1), token(2), token(3)));
        for (int id : FIRST_SITE) {
            try (MemoryJournal journal = nodes.open(id)) {
                new OfflineLog(journal, () -> id == 3 ? wallMs : wallMs + DAY_MS).goOnWith(survivors, id, fileOf(id));
            }
        }
        List<Node> old = start(1, 2);
        assertServes(1);
        long name = reported(1, StatusFrames.HISTORY).name();
        recoverAlone(3, Intent.REPLACE);
        start(3);
        awaitStopOf(old);

        resume(true, 1, 2);
        start(1, 2);
        cluster.pass(LONG_MS);

        assertThat(reported(1, StatusFrames.HISTORY).name()).isEqualTo(name);
        assertThat(reported(2, StatusFrames.HISTORY).name()).isEqualTo(name);
        assertThat(reported(1, StatusFrames.OTHER_HISTORY).name())
                .isEqualTo(reported(3, StatusFrames.HISTORY).name());
    }

    /** Node 3 is not started, and its clock is so far ahead of the others'. */
    private List<Node> restoreAndStartTwo(long aheadMs) throws IOException {
        cluster.snapshotAll();
        var backup = TurnedCluster.newestIn(nodes.store(1));
        stop(FIRST_SITE);
        for (int id : FIRST_SITE) {
            nodes.empty(id);
            try (MemoryJournal journal = nodes.open(id)) {
                new KeptLog(backup, journal, fileOf(id))
                        .write(0, Integer.MAX_VALUE, () -> id == 3 ? wallMs + aheadMs : wallMs);
            }
        }
        List<Node> started = start(1, 2);
        assertServes(1);
        return started;
    }

    private void assertRecoveryStops(int survivor, List<Node> old) throws IOException {
        recoverAlone(survivor, Intent.REPLACE);
        start(survivor);

        awaitStopOf(old);
        old.forEach(node -> assertThat(node.removal).hasMessageContaining("a recovery has replaced its history"));
        assertServes(survivor);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1})
    void aRestoredClusterStopsForTheRecoveryOfAMemberThatNeverStarted(int daysAhead) throws IOException {
        List<Node> old = restoreAndStartTwo(daysAhead * DAY_MS);
        wallMs += daysAhead * DAY_MS;

        assertRecoveryStops(3, old);
    }

    /** It also has the later configuration, which the survivor must not believe. */
    @Test
    void aRestoredClusterStopsAlthoughAClockHasRaisedItsTermBeyondTheRecovery() throws IOException {
        restoreAndStartTwo(DAY_MS);
        stop(2);
        start(3);
        clientOf(1, 20, 1);
        addLearners(LEARNER);

        assertRecoveryStops(2, List.of(node(1), node(3)));
    }

    private CommandId addWithId(Remote client, long number) {
        CommandId id = client.answer(client.calls.session().reserveId(SessionCluster.TIMEOUT_NS));
        var call = client.calls.commands(CallForms.SUBMIT).submit(id, Adder.add(number), SessionCluster.TIMEOUT_NS);
        assertThat(cluster.await(call).isApplied()).isTrue();
        return id;
    }

    private Outcome lookUp(CommandId id) {
        return cluster.await(cluster.client().calls.session().whatBecameOf(id, SessionCluster.TIMEOUT_NS));
    }

    @Test
    void aSessionThatIsResumedAtTheIndexOfALostResumptionHasOtherCommandIds() throws IOException {
        cluster.sessionMs = 60_000;
        Remote original = cluster.keptAlive();
        SessionCalls.Name session = original.session();
        cluster.pass(100);
        original.crash();
        stop(1);
        // More entries than the recovery writes.
        clientOf(2, 30, 0).crash();
        Remote before = cluster.resume(session, 0);
        CommandId lost = addWithId(before, 10);
        before.isPaused = true;
        stop(2, 3);
        recoverAlone(1, Intent.REPLACE);
        Node survivor = start(1).getFirst();
        assertServes(1);
        cluster.pass(LONG_MS);
        while (survivor.loop.raft().lastIndex() < lost.session() - 1) {
            cluster.await(survivor.add(0));
        }

        Remote after = cluster.resume(session, 0);
        CommandId applied = addWithId(after, 100);
        cluster.snapshotAll();
        cluster.restartAll();
        before.isPaused = false;
        cluster.pass(LONG_MS);

        assertThat(applied.session()).isEqualTo(lost.session());
        assertThat(lookUp(lost)).isEqualTo(new Outcome.Unknown(Reason.FORGOTTEN));
        assertThat(lookUp(applied).asLong()).isEqualTo(102);
        assertThat(before.losses).hasSize(1);
        assertThat(after.submit(Adder.add(1)).asLong()).isEqualTo(103);
        assertThat(after.session()).isEqualTo(session);
    }

    @Test
    void anUnconfirmedAttemptDoesNotKeepAForcedRecoveryFromStoppingTheOriginal() throws IOException {
        stop(3);
        recoverAlone(3, Intent.UNCONFIRMED);
        recoverAlone(3, Intent.REPLACE);
        start(3);

        awaitStopOf(List.of(node(1), node(2)));
        assertServes(3);
    }

    /** Another thread writes the log, so only the timeout ends the wait for a line that never comes. */
    @Test
    @Timeout(60)
    void aClientOfAPromotionThatIsUndoneSaysThatItNeedsARestart() throws IOException {
        stop(FIRST_SITE);
        recoverAlone(3, Intent.REPLACE);
        Remote client = cluster.reader(start(3).getFirst());
        assertThat(client.read(Freshness.since(2)).isApplied()).isTrue();
        stop(3);

        try (CapturedLog log = new CapturedLog("io.balsa.client")) {
            start(1, 2);
            cluster.pass(LONG_MS);

            assertThat(client.read(Freshness.since(2)).isApplied()).isFalse();
            while (log.containing("restart this client").isEmpty()
                    && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(1_000_000);
            }
            assertThat(log.containing("from before a recovery that this client has seen"))
                    .isNotEmpty();
        }
    }
}
