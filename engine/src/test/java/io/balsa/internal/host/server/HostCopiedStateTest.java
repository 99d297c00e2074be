package io.balsa.internal.host.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.divergence.Resolution;
import io.balsa.internal.divergence.ResolveReply;
import io.balsa.internal.runtime.LoopView;
import io.balsa.node.Counter;
import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules 53 and 70 in a group that sleeps after each command. Host 1 leads it. */
@Timeout(60)
class HostCopiedStateTest {
    private final TurnedHosts hosts = new TurnedHosts(3, "balsa.host.sleep-after = 20ms", true);
    private long commands;

    @BeforeEach
    void stopTheThirdHost() {
        hosts.create(1);
        add();
        hosts.kill(3);
    }

    @Test
    void aCopyDoesNotDecideADisputeWhichLastsUntilTheWrongSnapshotsAreDeleted() throws IOException {
        count(1).value += 100;
        copyToTheThirdHost();
        assertThat(count(3).value).isEqualTo(commands + 100);
        assertThat(count(2).value).isEqualTo(commands);

        restartAll();
        add();
        add();
        assertThat(count(2).value).isEqualTo(commands);
        assertThat(hosts.up.values()).allMatch(host -> host.summary().disputed() == 1);
        hosts.untilAsleep();

        for (int id : new int[] {1, 3}) {
            hosts.kill(id);
            for (SnapshotHead head : hosts.store(id).ofGroup(1).list()) {
                hosts.store(id).ofGroup(1).reject(head);
            }
        }
        List.of(1, 3).forEach(hosts::start);
        add();
        add();
        assertThat(hosts.up.values())
                .allMatch(host -> host.summary().disputed() == 0 && count(host.id).value == commands);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDecisionReachesASleepingReplicaWhoseHostReturns(boolean restarts) {
        count(1).value += 100;
        copyToTheThirdHost();
        hosts.untilAsleep();
        if (restarts) {
            hosts.kill(3);
        } else {
            hosts.network.isolate(3);
        }

        Resolution resolution = loop(2).divergence().resolution;
        long token = resolution.onRequest(ResolveReply.QUERY).token();
        hosts.until("the decision", () -> {
            hosts.host(2).shard.queue.add(requireNonNull(hosts.host(2).shard.find(1)));
            return resolution.onRequest(token).step() == ResolveReply.Step.DONE;
        });
        hosts.pass(5_000);
        assertThat(count(1).value).isEqualTo(commands);
        hosts.network.heal();
        if (restarts) {
            hosts.start(3);
        }
        hosts.pass(5_000);

        assertThat(hosts.up.values())
                .allMatch(host ->
                        host.summary().disputed() + host.summary().fenced() == 0 && count(host.id).value == commands);
        assertThat(hosts.store(3).ofGroup(1).evidence()).isNotEmpty();
        hosts.untilAsleep();
    }

    @Test
    void aFullDiskDoesNotEndADispute() {
        count(1).value += 100;
        copyToTheThirdHost();
        restartAll();
        add();
        hosts.kill(2);
        for (int i = 0; i < 3; i++) {
            assertThat(hosts.await(hosts.host(1).submit(1, TurnedHosts.ADD)).isApplied())
                    .isTrue();
            commands++;
            hosts.up.keySet().forEach(id -> loop(id).wantSnapshot());
            hosts.pass(1_500);
        }

        hosts.up.values().forEach(host -> host.journal.spareBytes(4_096));
        hosts.pass(1_000);
        hosts.up.keySet().forEach(id -> hosts.await(hosts.host(id).submit(1, TurnedHosts.ADD)));
        hosts.pass(5_000);
        hosts.up.values().forEach(host -> host.journal.spareBytes(Journal.UNLIMITED));
        hosts.start(2);
        hosts.pass(5_000);
        add();

        assertThat(count(2).value).isEqualTo(commands);
        assertThat(hosts.up.values()).allMatch(host -> host.summary().disputed() == 1);
    }

    @Test
    void aDisputedReplicaSendsItsStateToNoHost() {
        count(1).value += 100;
        for (int i = 0; i < 3; i++) {
            hosts.up.keySet().forEach(id -> loop(id).wantSnapshot());
            add();
        }

        hosts.start(3);
        hosts.pass(10_000);

        assertThat(loop(3).counters().get(Counter.SNAPSHOTS_INSTALLED)).isZero();
    }

    @Test
    void theStatusNamesTheGroupInWhichAMemberWaitsForAWitness() {
        hosts.pass(5_000);
        for (int i = 0; i < 3; i++) {
            hosts.up.keySet().forEach(id -> loop(id).wantSnapshot());
            add();
        }
        // Both snapshots follow the last check.
        for (int i = 0; i < 2; i++) {
            hosts.await(hosts.host(1).submit(1, TurnedHosts.ADD));
            loop(1).wantSnapshot();
            hosts.pass(5);
        }
        hosts.kill(2);

        hosts.start(3);
        hosts.pass(10_000);
        assertThat(HostStatusAnswersTest.statusOf(hosts, 1)).contains("awaiting_witness_groups_0:g1");

        hosts.start(2);
        hosts.pass(10_000);
        assertThat(count(3).value).isEqualTo(commands + 2);
        assertThat(HostStatusAnswersTest.statusOf(hosts, 1)).contains("awaiting_witness_groups:0");
    }

    @Test
    void aConfirmedCopyVotesAlsoAfterARestart() {
        copyToTheThirdHost();
        restartAll();

        count(2).value += 100;
        add();
        add();

        assertThat(loop(2).counters().get(Counter.DIVERGENCE_REPAIRS)).isOne();
        assertThat(count(2).value).isEqualTo(commands);
    }

    /** A disputed replica offers no snapshot, so then its file is copied. */
    private void copyToTheThirdHost() {
        for (int i = 0; i < 3; i++) {
            hosts.up.keySet().forEach(id -> loop(id).wantSnapshot());
            add();
        }
        boolean isDisputed = loop(1).divergence().isUndecided();
        if (isDisputed) {
            hosts.store(1).ofGroup(1).copyNewestTo(hosts.store(3).ofGroup(1));
        }
        hosts.start(3);
        add();
        add();
        add();
        assertThat(loop(3).counters().get(Counter.SNAPSHOTS_INSTALLED)).isEqualTo(isDisputed ? 0 : 1);
    }

    private void restartAll() {
        List.of(1, 2, 3).forEach(hosts::kill);
        List.of(1, 2, 3).forEach(hosts::start);
        hosts.pass(3_000);
    }

    private void add() {
        assertThat(hosts.await(hosts.host(2).submit(1, TurnedHosts.ADD)).isApplied())
                .isTrue();
        commands++;
        hosts.pass(1_500);
    }

    private TurnedHosts.Count count(int id) {
        return requireNonNull(hosts.host(id).counts.get("g1"));
    }

    private LoopView loop(int id) {
        return requireNonNull(requireNonNull(hosts.host(id).shard.find(1)).loop());
    }
}
