package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.api.RaftListener;
import io.balsa.api.Refusal;
import io.balsa.api.RemovedException;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.core.Raft;
import io.balsa.internal.core.RaftView;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.host.restore.HostRecovery;
import io.balsa.internal.host.restore.StoppedHost;
import io.balsa.internal.host.restore.SurvivorReport;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.Intent;
import io.balsa.internal.membership.StopNote;
import io.balsa.spi.EntryFrame;
import io.balsa.testing.MemoryJournal;
import io.balsa.testing.MemoryNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hosts continue from their journals after a majority was lost. */
class HostRecoveryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final TurnedHosts hosts = new TurnedHosts(5, "balsa.host.move-delay = 1s");

    @Test
    void oneSurvivorKeepsItsGroupsAndNeverUsesAnIdOfTheLostHosts() throws IOException {
        int kept = create("kept", 1, 3, 4);
        create("lost", 3, 4, 5);
        add(1, kept);
        hosts.kill(1);
        int unknown = create("unknown", 3, 4, 5);
        killAll();

        HostRecovery recovery = recover(1);

        assertThat(recovery.recovered()).containsExactly("kept");
        assertThat(recovery.lost()).containsExactly("lost");
        assertThat(add(1, kept)).isEqualTo(2);
        int later = create("later", 1);
        assertThat(later).isGreaterThan(unknown);
        assertThat(add(1, later)).isOne();
    }

    @Test
    void eachGroupContinuesFromItsOwnBestLog() throws IOException {
        int first = create("first", 3, 1, 2);
        int second = create("second", 3, 1, 2);
        hosts.network.isolate(2);
        add(3, first);
        int unstarted = create("unstarted", 3, 1, 2);
        add(3, unstarted);
        hosts.kill(1);
        List.of(4, 5).forEach(hosts::kill);
        // Host 2 gets nothing more of the catalogue or of the first group.
        List.of(first, Catalogue.GROUP_ID)
                .forEach(id ->
                        Objects.requireNonNull(hosts.host(3).shard.find(id)).suspend(true));
        hosts.network.heal();
        add(3, second);
        assertThat(hosts.host(2).shard.find(unstarted)).isNull();
        killAll();

        recover(1, 2);

        for (int group : List.of(first, second, unstarted)) {
            assertThat(add(2, group)).isEqualTo(2);
            assertThat(hosts.host(1).read(group)).isEqualTo(2);
        }
    }

    @Test
    void anAttemptThatNoLeaderFollowedMakesNoLogTheBest() throws IOException {
        int group = create("group", 3, 1, 2);
        hosts.kill(1);
        add(3, group);
        create("newer", 3, 2, 4);
        killAll();
        write(plan(1), 1);

        assertThat(recover(1, 2).recovered()).containsExactly("group", "newer");

        assertThat(add(1, group)).isEqualTo(2);
        assertThat(hosts.await(hosts.host(1).catalogue().list())).hasSize(2);
    }

    @Test
    void aSurvivorThatWasSkippedIsRefusedUntilItRecoversToo() throws IOException {
        int group = create("group", 3, 1, 2);
        add(3, group);
        killAll();
        HostRecovery recovery = plan(1, 2);
        write(recovery, 1);
        List.of(1, 2).forEach(hosts::start);
        hosts.pass(2_000);
        assertThat(hosts.leaders()).containsOnly(0);
        killAll();

        for (int id : List.of(1, 2)) {
            write(recovery, id);
            hosts.start(id);
        }

        assertThat(add(2, group)).isEqualTo(2);
        killAll();
        assertThatThrownBy(() -> write(recovery, 1)).hasMessageContaining("has changed since its report");
    }

    @Test
    void aLostHostThatReturnsIsToldOfItsRemoval() throws IOException {
        int group = create("group", 3, 1, 2);
        killAll();
        recover(1);
        add(1, group);

        List<String> refusals = new ArrayList<>();
        hosts.catalogueListener = new RaftListener() {
            @Override
            public void onRefused(int sender, Refusal why) {
                refusals.add("rejects " + sender + ": " + why);
            }

            @Override
            public void onRefusedBy(int member, Refusal why) {
                refusals.add("is rejected by " + member + ": " + why);
            }
        };
        hosts.start(2);
        assertThatThrownBy(() -> hosts.pass(5_000)).isInstanceOf(RemovedException.class);
        assertThat(refusals).isEmpty();
        hosts.kill(2);

        assertThat(add(1, group)).isEqualTo(2);
    }

    @Test
    void aLostMajorityThatServesStopsUntilItIsResumed() throws IOException {
        int group = create("group", 3, 1, 2);
        killAll();
        recover(1);
        List.of(2, 3, 4).forEach(hosts::start);
        hosts.network.isolate(1);
        hosts.pass(5_000);
        assertThat(add(2, group)).isOne();

        hosts.network.heal();
        hosts.until("the notice", () -> hosts.host(2).shard.hosts.isReplaced);
        var late = hosts.host(2).submit(group, ADD);
        assertThatThrownBy(() -> hosts.pass(5_000)).hasMessageContaining("balsa recover --resume");
        assertThat(late.isDone() && late.join().isApplied()).isFalse();
        killAll();
        hosts.start(2);
        assertThatThrownBy(() -> hosts.pass(100)).isInstanceOf(RemovedException.class);
        hosts.kill(2);

        for (int id : List.of(2, 3, 4)) {
            HostRecovery.keep(StopNote.NONE, hosts.openJournal(id), hosts.config(id));
            hosts.start(id);
        }
        hosts.pass(5_000);
        assertThat(add(2, group)).isEqualTo(2);
    }

    @Test
    void groupsKeepTheConfiguredContactWithLostMembers() {
        hosts.kill(1);
        Shard shard = hosts.start(1, "balsa.raft.lost-member-contact = 7s").shard;

        assertThat(shard.groupConfig.changes().lostMemberContactNs())
                .isEqualTo(Duration.ofSeconds(7).toNanos());
    }

    @Test
    void lostHostsDoNotCountAsDown() throws IOException {
        create("group", 3, 1, 2);
        killAll();
        recover(1);
        hosts.pass(20_000);

        assertThat(hosts.host(1).shard.summarize().hostsDown()).isEmpty();
    }

    @Test
    void aDrillLeavesTheOriginalAlone() throws IOException {
        int group = create("group", 3, 1, 2);
        add(1, group);
        hosts.kill(1);

        StoppedHost copy = read(1);
        plan(1).writeTo(hosts.openJournal(1), copy, () -> 0, Intent.DRILL);
        hosts.start(1);
        hosts.pass(5_000);

        assertThat(add(1, group)).isEqualTo(2);
        assertThat(add(2, group)).isEqualTo(2);
        assertThat(hosts.host(1).shard.replicas())
                .hasSize(2)
                .allMatch(replica -> HistoryId.isDrill(Objects.requireNonNull(replica.loop())
                        .raft()
                        .envelope()
                        .history()
                        .id()));
    }

    @Test
    void groupsGetTheirReplicasBackOnAddedHostsAlsoFromAReadmittedSurvivor() throws IOException {
        int group = create("group", 3, 1, 2);
        add(3, group);
        hosts.wipe(1);
        hosts.start(1);
        hosts.pass(1_000);
        hosts.await(hosts.host(3).hosts().readmit(1, TIMEOUT));
        hosts.pass(2_000);
        killAll();
        recover(1);

        for (int id : List.of(6, 7)) {
            hosts.start(id);
            ClusterCalls calls = hosts.host(1).hosts();
            var now = (ClusterOutcome.Done) hosts.await(calls.members(TIMEOUT));
            var change = MembershipChange.from(now.index()).put(new Member(id, MemoryNetwork.address(id), 1));
            assertThat(hosts.await(calls.change(change, TIMEOUT)).isDone()).isTrue();
        }
        hosts.pass(6_000);
        hosts.kill(1);

        assertThat(add(7, group)).isEqualTo(2);
    }

    /** A salvage ends the catalogue's log at its first lost entry, however intact the groups are. */
    @Test
    void groupsWhoseCreationTheCatalogueHasLostKeepTheirData() throws IOException {
        create("reused", 1, 2, 3);
        long lastKept = hosts.host(1).shard.catalogue.index();
        int newer = create("newer", 1, 2, 3);
        hosts.await(hosts.host(1).catalogue().delete("reused"));
        int reused = create("reused", 1, 2, 3);
        add(1, newer);
        add(1, reused);
        killAll();
        try (SharedJournal journal = SharedJournal.open(hosts.openJournal(1), SharedJournal.Settings.DEFAULT)) {
            journal.open(Catalogue.GROUP_ID).truncateFrom(lastKept + 1);
        }

        HostRecovery recovery = recover(1);
        hosts.pass(2_000);

        assertThat(hosts.host(1).shard.find(newer)).isNotNull();
        assertThat(add(1, newer)).isEqualTo(2);
        assertThat(add(1, reused)).isEqualTo(2);
        assertThat(hosts.host(1).shard.catalogue.groups())
                .extracting(group -> group.spec().id())
                .containsExactly(newer, reused);
        assertThat(recovery.recovered()).containsExactly("newer", "reused");
        assertThat(recovery.lost()).isEmpty();
    }

    @Test
    void aWipedSurvivorDoesNotStartItsLostGroupEmpty() throws IOException {
        int lost = create("lost", 2);
        int kept = create("kept", 1, 2, 3);
        add(2, lost);
        add(1, kept);
        hosts.wipe(2);
        hosts.start(2);
        hosts.pass(1_000);
        killAll();

        assertThat(recover(1, 2).lost()).containsExactly("lost");
        hosts.pass(2_000);

        assertThat(add(2, kept)).isEqualTo(2);
        assertThat(hosts.host(2).shard.find(lost)).isNull();
        assertThat(add(2, create("later", 2))).isOne();
    }

    @Test
    void aReplicaThatMissedItsMoveToALostHostStays() throws IOException {
        int group = create("group", 3, 1, 4);
        add(3, group);
        hosts.kill(1);
        move(group, 1, 5);
        hosts.until("the move ends", () -> hosts.host(2).shard.catalogue.moves().hasLeft(group, 1));
        killAll();

        assertThat(recover(1, 2).recovered()).containsExactly("group");

        assertContinuesOn(1, group);
        killAll();
        List.of(1, 2).forEach(hosts::start);
        hosts.pass(2_000);
        assertThat(add(1, group)).isEqualTo(3);
    }

    @Test
    void aReplicaThatMissedItsMoveToAWipedSurvivorMovesAgain() throws IOException {
        int group = create("group", 3, 1, 4);
        add(3, group);
        hosts.kill(1);
        move(group, 1, 5);
        hosts.until("the move ends", () -> hosts.host(2).shard.catalogue.moves().hasLeft(group, 1));
        hosts.wipe(5);
        hosts.start(5);
        hosts.pass(1_000);
        killAll();

        recover(1, 2, 5);

        assertContinuesOn(5, group);
        // It then returns, in place of a lost one.
        assertThat(Objects.requireNonNull(hosts.host(1).shard.catalogue.find(group))
                        .hosts())
                .containsExactly(2, 5, 1);
    }

    @Test
    void theSourceOfAnUnfinishedMoveToALostHostStays() throws IOException {
        int group = create("group", 3, 1, 4);
        add(3, group);
        hosts.kill(5);
        move(group, 1, 5);
        hosts.pass(100);
        killAll();

        recover(1);

        assertContinuesOn(1, group);
    }

    @Test
    void aSourceWhoseLogEndsInTheJointConfigurationStays() throws IOException {
        int group = create("group", 3, 1, 4);
        add(3, group);
        Raft source = (Raft) Objects.requireNonNull(
                        Objects.requireNonNull(hosts.host(1).shard.find(group)).loop())
                .raft();
        move(group, 1, 5);
        hosts.until(
                "the joint configuration is durable",
                () -> source.membership().isJoint() && source.durableIndex() == source.lastIndex());
        killAll();

        recover(1);

        assertContinuesOn(1, group);
    }

    @Test
    void theTargetOfAnUnfinishedMoveStays() throws IOException {
        int group = create("group", 3, 1, 4);
        add(3, group);
        move(group, 1, 5);
        Map<String, TurnedHosts.Count> counts = hosts.host(5).counts;
        hosts.until("the target has the data", () -> counts.values().stream().anyMatch(count -> count.value == 1));
        hosts.pass(2);
        assertThat(hosts.host(5).shard.catalogue.moves().inProgress()).contains(group);
        killAll();

        recover(5);

        assertContinuesOn(5, group);
    }

    @Test
    void aLostHostThatReturnsKeepsItsReplicas() throws IOException {
        int kept = create("kept", 3, 1, 2);
        int lost = create("lost", 3, 2, 4);
        hosts.kill(1);
        int unknown = create("unknown", 3, 2, 4);
        List.of(kept, lost, unknown).forEach(group -> add(3, group));
        killAll();
        assertThat(recover(1).lost()).containsExactly("lost");
        hosts.await(hosts.host(1).catalogue().delete("lost"));

        // Its groups run before its catalogue learns of the recovery.
        hosts.network.isolate(2);
        Replica catalogue = Objects.requireNonNull(hosts.start(2).shard.find(Catalogue.GROUP_ID));
        hosts.await(catalogue.started);
        catalogue.suspend(true);
        hosts.network.heal();
        Replica removed = Objects.requireNonNull(hosts.host(2).shard.find(kept));
        hosts.pass(5_000);
        assertThat(hosts.host(2).shard.find(kept)).isSameAs(removed);
        catalogue.suspend(false);
        assertThatThrownBy(() -> hosts.pass(5_000)).isInstanceOf(RemovedException.class);
        killAll();

        assertThat(plan(2).recovered()).containsExactly("kept", "lost", "unknown");
        hosts.network.isolate(2);
        recover(2);
        List.of(kept, lost, unknown).forEach(group -> assertThat(add(2, group)).isEqualTo(2));
    }

    /** The replica on host 4 joins while host 1 is down, so neither knows the other's directory. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaThatFetchesTheBestLogIgnoresALostHost(boolean catalogueLags) throws IOException {
        int group = create("group", 3, 1, 2);
        hosts.kill(1);
        move(group, 3, 4);
        hosts.until("the move ends", () -> hosts.host(2).shard.catalogue.moves().hasLeft(group, 3));
        for (int i = 0; i < 50; i++) {
            add(2, group);
            hosts.await(hosts.host(2).catalogue().drain(5, i % 2 == 0));
        }
        killAll();
        HostRecovery recovery = plan(1, 2);
        for (int id : List.of(1, 2)) {
            StoppedHost stopped = read(id);
            recovery.writeTo(hosts.openJournal(id), stopped, () -> hosts.wallMs, Intent.REPLACE);
            hosts.start(id, "balsa.raft { max-append-bytes = 1KiB, window-messages = 1 }");
        }
        hosts.await(Objects.requireNonNull(hosts.host(1).shard.find(group)).started);
        List<Integer> lagging = catalogueLags ? List.of(group, Catalogue.GROUP_ID) : List.of(group);
        hosts.afterRound = () -> lagging.stream()
                .filter(id -> raftOf(1, id).membership().find(4) != null)
                .forEach(id ->
                        Objects.requireNonNull(hosts.host(2).shard.find(id)).suspend(true));
        hosts.pass(5_000);
        hosts.afterRound = () -> {};
        lagging.forEach(id -> assertThat(raftOf(1, id).membership().find(4)).isNotNull());
        // After a restart, its catalogue does not demand that the lost host stops.
        killAll();
        List.of(1, 3, 4, 5).forEach(hosts::start);
        hosts.pass(3_000);

        hosts.host(4).submit(group, ADD);
        hosts.pass(3_000);

        assertThat(raftOf(4, group).term()).isLessThan(raftOf(1, group).term());
        List.of(3, 4, 5).forEach(hosts::kill);
        hosts.start(2);
        assertThat(add(1, group)).isEqualTo(51);
    }

    private RaftView raftOf(int host, int group) {
        Replica replica = Objects.requireNonNull(hosts.host(host).shard.find(group));
        return Objects.requireNonNull(replica.loop()).raft();
    }

    @Test
    void aReplicaReturnsToASurvivorThatItHadLeft() throws IOException {
        int group = create("group", 3, 1, 2);
        add(3, group);
        move(group, 1, 5);
        hosts.until("it is erased", () -> hosts.host(1).shard.find(group) == null);
        hosts.pass(100);
        killAll();

        recover(1, 2);
        hosts.pass(5_000);

        assertContinuesOn(1, group);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplacementWhoseSuccessorIsLostIsUndone(boolean hasEnded) throws IOException {
        int group = create("group", 3, 1, 2);
        add(3, group);
        if (!hasEnded) {
            hosts.kill(5);
        }
        hosts.await(hosts.host(3).catalogue().drain(1, true));
        hosts.await(hosts.host(3).catalogue().replace(1, 5));
        hosts.pass(3_000);
        assertThat(hosts.host(1).shard.find(group) == null).isEqualTo(hasEnded);
        killAll();

        recover(1, 2);

        assertContinuesOn(1, group);
        assertThat(hosts.host(1).shard.catalogue.successors()).isEmpty();
        assertThat(hosts.host(1).shard.catalogue.drained()).isEmpty();
        assertThat(add(1, create("later", 1))).isOne();
    }

    private void move(int group, int source, int target) {
        hosts.await(hosts.host(3).catalogue().move(group, source, target));
    }

    private void assertContinuesOn(int host, int group) {
        hosts.pass(5_000);
        assertThat(add(host, group)).isEqualTo(2);
        Catalogue catalogue = hosts.host(host).shard.catalogue;
        assertThat(Objects.requireNonNull(catalogue.find(group)).hosts()).contains(host);
        assertThat(catalogue.moves().inProgress()).isEmpty();
    }

    private HostRecovery recover(int... ids) throws IOException {
        HostRecovery recovery = plan(ids);
        for (int id : ids) {
            write(recovery, id);
            hosts.start(id);
        }
        return recovery;
    }

    private HostRecovery plan(int... ids) throws IOException {
        List<SurvivorReport> reports = new ArrayList<>();
        for (int id : ids) {
            SurvivorReport report = read(id).report(_ -> {
                throw new IOException("there are no snapshots");
            });
            reports.add(SurvivorReport.decode(report.encode(), "report"));
        }
        return new HostRecovery(reports);
    }

    private void write(HostRecovery recovery, int id) throws IOException {
        StoppedHost host = read(id);
        recovery.check(host);
        recovery.writeTo(hosts.openJournal(id), host, () -> 0, Intent.REPLACE);
    }

    private StoppedHost read(int id) {
        StoppedHost host = new StoppedHost(hosts.config(id), Map.of());
        try (MemoryJournal journal = hosts.openJournal(id)) {
            journal.disk().entries().forEach(block -> host.add(new EntryFrame().wrap(new UnsafeBuffer(block), 0)));
        }
        return host;
    }

    private int create(String name, Integer... on) {
        int id = hosts.await(hosts.host(on[0]).catalogue().create(name, "count", 100, 0, List.of(on)))
                .spec()
                .id();
        hosts.pass(1_000);
        return id;
    }

    private long add(int host, int group) {
        long count = hosts.await(hosts.host(host).submit(group, ADD)).asLong();
        hosts.pass(10);
        return count;
    }

    private void killAll() {
        List.copyOf(hosts.up.keySet()).forEach(hosts::kill);
    }
}
