package io.balsa.internal.runtime;

import static io.balsa.internal.client.CallForms.PLAIN;
import static io.balsa.internal.client.CallForms.SUBMIT;
import static io.balsa.internal.runtime.BatchCaller.TIMEOUT_NS;
import static io.balsa.internal.runtime.BatchCaller.sumUpTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandClaim;
import io.balsa.api.Reason;
import io.balsa.codec.EntryType;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RequestsDecoder;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.runtime.BatchCaller.Place;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import io.balsa.spi.EntryFrame;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches from a leader, a follower and a client through whole nodes. */
@Timeout(60)
class BatchCallsTest {
    private TurnedCluster cluster = new TurnedCluster(3).withoutSlowStart();

    private List<EntryFrame> log() {
        return cluster.leader().journal.disk().entries().stream()
                .map(bytes -> new EntryFrame().wrap(new UnsafeBuffer(bytes), 0))
                .toList();
    }

    private void useLimits(LimitsConfig.Builder limits) {
        cluster = new TurnedCluster(3, TestConfigs.raft(), limits.build()).withoutSlowStart();
    }

    private void restartAll() {
        List<Node> all = List.copyOf(cluster.nodes.values());
        all.forEach(cluster::kill);
        all.forEach(node -> cluster.start(node.id));
    }

    private void padResults(int length) {
        cluster.nodes.values().forEach(node -> node.adder.resultPadding = length - Long.BYTES);
    }

    @ParameterizedTest
    @CsvSource({"LEADER,true", "LEADER,false", "FOLLOWER,true", "FOLLOWER,false", "CLIENT,true", "CLIENT,false"})
    void submitAllAndClaimsOfOneTurnAreOneEntryInTheirOrder(Place place, boolean hasSession) {
        int kind = hasSession ? SUBMIT : PLAIN;
        BatchCaller caller = BatchCaller.at(cluster, place);
        CommandClaim claim = new CommandClaim();
        caller.submitAll(kind, 3);
        caller.forms.commands(kind).tryClaim(Long.BYTES, TIMEOUT_NS, -1, caller, claim);
        claim.buffer().putBytes(0, Adder.add(Adder.POISON));
        claim.abort();
        caller.forms.commands(kind).tryClaim(Long.BYTES, TIMEOUT_NS, caller.next(), caller, claim);
        claim.buffer().putBytes(0, Adder.add(4));
        claim.commit();
        caller.submitAll(kind, 2);

        caller.assertAllApplied();
        EntryFrame entry = log().getLast();
        assertThat(entry.type()).isEqualTo(hasSession ? EntryType.ONCE_BATCH : EntryType.COMMAND_BATCH);
        assertThat(entry.indexCount()).isEqualTo(6);
        caller.applied.forEach((number, result) -> assertThat(result.index()).isEqualTo(entry.index() + number - 1));
    }

    @ParameterizedTest
    @EnumSource
    void moreCommandsThanABatchHoldsKeepTheirOrder(Place place) {
        BatchCaller caller = BatchCaller.at(cluster, place);
        caller.submitAll(SUBMIT, 1000);

        caller.assertAllApplied();
        assertThat(log()).filteredOn(EntryFrame::isBatch).hasSize(3);
    }

    @ParameterizedTest
    @EnumSource
    void aClaimThatIsNeverCommittedEndsAndLaterCommandsGoOn(Place place) {
        BatchCaller caller = BatchCaller.at(cluster, place);
        Recorder recorder = new Recorder();
        CommandClaim claim = new CommandClaim();
        caller.forms.commands(SUBMIT).tryClaim(Long.BYTES, 50_000_000, 7, recorder, claim);
        claim.buffer().putBytes(0, Adder.add(Adder.POISON));
        caller.submitAll(SUBMIT, 3);

        caller.assertAllApplied();
        assertThat(recorder.said).containsExactly("not appended 7 DEADLINE");
    }

    /** The client makes its batches before it knows the leader. */
    @Test
    void batchesAreSplitForALeaderThatTakesShorterOnes() {
        useLimits(TestConfigs.limitsBuilder().maxCommandLength(100));
        BatchCaller caller = BatchCaller.client(cluster);
        caller.submitAll(SUBMIT, 50);
        caller.assertAllApplied();
        assertThat(log()).noneMatch(EntryFrame::isBatch);

        caller.submitAll(SUBMIT, 50);

        caller.assertAllApplied();
        assertThat(log()).anyMatch(EntryFrame::isBatch).allMatch(entry -> entry.length() <= 100);
    }

    @Test
    void aLostBatchIsSentAgainAndTakesEffectBeforeThoseBehindIt() {
        useLimits(TestConfigs.limitsBuilder().commandsPerTurn(2));
        BatchCaller caller = BatchCaller.at(cluster, Place.FOLLOWER);
        dropFrame(cluster.follower(), cluster.leader(), RequestsDecoder.TEMPLATE_ID, 1);
        caller.submitAll(SUBMIT, 6);
        caller.awaitOutcomes();

        assertThat(caller.applied).hasSize(6);
        assertThat(cluster.leader().adder.added).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
    }

    @Test
    void aBatchWhoseAnswerIsLostIsAnsweredByALeaderThatKnowsItFromASnapshot() {
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        restartAll();
        BatchCaller caller = BatchCaller.at(cluster, Place.CLIENT);
        Node old = cluster.leader();
        long firstIndex = old.loop.raft().lastIndex() + 1;
        caller.submitAll(SUBMIT, 20);
        caller.until("the batch in the log", () -> old.loop.raft().lastIndex() >= firstIndex);
        cluster.turns(20);
        cluster.nodes.values().forEach(node -> node.loop.wantSnapshot());
        cluster.turns(20);
        assertThat(cluster.nodes.values()).allMatch(node -> node.loop.snapshotIndex() == firstIndex + 19);
        restartAll();
        int next = old.id % 3 + 1;
        cluster.outcome(cluster.leader().cluster.transfer(next, Duration.ofSeconds(5)));
        assertThat(caller.applied).isEmpty();

        caller.assertAllApplied();
        assertThat(caller.applied.firstEntry().getValue().index()).isEqualTo(firstIndex);
        assertThat(log().getLast().indexCount()).isEqualTo(20);
        assertThat(cluster.nodes.values()).allMatch(node -> node.adder.added.isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {SUBMIT, PLAIN})
    void theBatchOfADeposedLeaderIsAppliedOnceOrNotAtAll(int kind) {
        BatchCaller caller = BatchCaller.at(cluster, Place.LEADER);
        Node old = cluster.leader();
        cluster.network.isolate(old.id);
        caller.submitAll(kind, 20);
        cluster.until(
                "another leader",
                () -> cluster.nodes.values().stream().anyMatch(node -> node != old && node.isLeader()));
        cluster.network.heal();

        if (kind == SUBMIT) {
            caller.assertAllApplied();
        } else {
            caller.awaitOutcomes();
            assertThat(caller.notAppended.values()).hasSize(20).containsOnly(Reason.SUPERSEDED);
            assertThat(old.adder.sum()).isZero();
        }
    }

    /** Together they are six times as long as the replies that may wait for one receiver. */
    @ParameterizedTest
    @EnumSource
    void everyResultOfABatchMayBeAsLongAsTheLimit(Place place) {
        BatchCaller caller = BatchCaller.at(cluster, place);
        padResults(TestConfigs.limits().maxResultLength());
        caller.submitAll(SUBMIT, 100);

        caller.assertAllApplied();
        assertThat(caller.applied.values()).allMatch(result -> result.length() == 4096);
    }

    @Test
    void resultsThatFoundNoRoomOnTheLinkAreAskedForAgain() {
        BatchCaller caller = BatchCaller.at(cluster, Place.FOLLOWER);
        padResults(4096);
        cluster.network.link(cluster.leader().id, cluster.follower().id).limitTo(2);
        caller.submitAll(SUBMIT, 100);

        caller.assertAllApplied();
        assertThat(cluster.leader().count(Counter.REPLIES_DROPPED)).isPositive();
    }

    private void dropReplyFrame(int position) {
        dropFrame(cluster.leader(), cluster.follower(), RepliesDecoder.TEMPLATE_ID, position);
    }

    private void dropFrame(Node from, Node to, int template, int position) {
        AtomicInteger frames = new AtomicInteger();
        cluster.network
                .link(from.id, to.id)
                .dropWhere(frame -> new MessageHeaderDecoder().wrap(frame, 0).templateId() == template
                        && frames.incrementAndGet() == position);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aLostBlockOfResultsIsAskedForAgain(int position) {
        BatchCaller caller = BatchCaller.at(cluster, Place.FOLLOWER);
        padResults(1020);
        dropReplyFrame(position);
        caller.submitAll(SUBMIT, 72);

        caller.assertAllApplied();
        int answered = (position - 1) * 24;
        assertThat(cluster.leader().count(Counter.COMMANDS)).isEqualTo(1 + 72 + (72 - answered));
    }

    @Test
    void withoutASessionTheCommandsFromALostBlockOnAreUnknown() {
        BatchCaller caller = BatchCaller.at(cluster, Place.FOLLOWER);
        padResults(1020);
        dropReplyFrame(2);
        caller.submitAll(PLAIN, 72);
        caller.awaitOutcomes();

        assertThat(caller.applied.keySet())
                .containsExactlyElementsOf(caller.numbers().subList(0, 24));
        assertThat(caller.unknown).hasSize(48);
        assertThat(cluster.leader().adder.sum()).isEqualTo(sumUpTo(72));
    }

    @Test
    void aLeaderThatDiesWithinABatchLeavesTheRestOfTheAnswerToTheNext() {
        useLimits(TestConfigs.limitsBuilder().appliesPerTurn(2));
        BatchCaller caller = BatchCaller.at(cluster, Place.CLIENT);
        caller.submitAll(SUBMIT, 50);
        caller.until("the first results", () -> !caller.applied.isEmpty());
        cluster.kill(cluster.leader());
        assertThat(caller.applied).hasSizeLessThan(10);

        caller.assertAllApplied();
    }
}
