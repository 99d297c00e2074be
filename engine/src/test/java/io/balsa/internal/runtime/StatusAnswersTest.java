package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Identity;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.core.Obstacle;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.security.CertificateName;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.StatusFrames;
import io.balsa.node.Counter;
import io.balsa.node.DropReason;
import io.balsa.spi.NodeIdentity;
import io.balsa.testing.MemoryClientTransport;
import io.balsa.testing.MemoryNetwork;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a node reports on its Raft port. */
class StatusAnswersTest {
    private static final long NONCE = 42;
    private static final Envelope NAMELESS = new Envelope(new NodeIdentity("", 0, 0), 0);

    private TurnedCluster cluster = new TurnedCluster(3);

    @Test
    void aClientThatKnowsOnlyAnAddressLearnsTheClusterAndEveryCounter() {
        Node leader = cluster.leader();
        List<String> values = ask(leader, null);
        assertThat(values)
                .contains(
                        "kind:node",
                        "cluster_name:test",
                        "node_id:" + leader.id,
                        "role:leader",
                        "members:1@memory:1,2@memory:2,3@memory:3",
                        "refused_by_members:no",
                        "leaderships:1")
                .anyMatch(line -> line.startsWith("member" + cluster.follower().id + ":answers=yes,silent_ms="));
        for (Counter counter : Counter.values()) {
            assertThat(values).anyMatch(line -> line.startsWith(StatusValues.word(counter) + ":"));
        }
        assertThat(leader.loop.counters().get(DropReason.CLUSTER)).isZero();
    }

    @Test
    void anOverloadShowsWhileItLastsAndFailsNoReadiness() {
        cluster = new TurnedCluster(1);
        Node leader = cluster.leader();
        cluster.openSession(leader);
        leader.adder.labour = () -> cluster.clock.advanceNs(5_000_000);
        long endNs = cluster.clock.nowNs() + 2_500_000_000L;
        while (cluster.clock.nowNs() - endNs < 0) {
            for (int i = 0; i < 20; i++) {
                var _ = leader.add(1);
                var _ = leader.sum();
            }
            cluster.turn();
        }

        Map<String, String> values = StatusFrames.parse(String.join("\r\n", ask(leader, null)));
        assertThat(Long.parseLong(values.getOrDefault(RecentLoad.UTILIZATION, "")))
                .isBetween(80L, 100L);
        assertThat(Long.parseLong(values.getOrDefault(RecentLoad.REFUSALS, ""))).isPositive();
        StatusDetails details = StatusDetails.of(leader.loop);
        assertThat(details.load().metrics())
                .filteredOn(metric -> !metric.tags().containsValue("timers"))
                .hasSize(4)
                .allMatch(metric -> metric.value() > 0);
        assertThat(details.isCatchingUp()).isFalse();
        assertThat(details.obstacle()).isEqualTo(Obstacle.NONE);

        leader.adder.labour = () -> {};
        cluster.until("the last call", leader.loop::isQuiet);
        cluster.turns(2_100);
        assertThat(ask(leader, null)).contains("utilization_percent:0", "refusals_per_second:0");
    }

    @Test
    void theCommitLatencyIsThatOfTheLastTenToTwentySeconds() {
        cluster = new TurnedCluster(1);
        Node leader = cluster.leader();
        cluster.openSession(leader);
        commit(leader, 1, 90);
        cluster.turns(20_000);
        assertThat(ask(leader, null)).noneMatch(line -> line.startsWith("commit_latency"));

        commit(leader, 120, 2);
        commit(leader, 2, 8);
        commit(leader, 1, 40);
        cluster.turns(9_000);

        Map<String, String> values = StatusFrames.parse(String.join("\r\n", ask(leader, null)));
        assertThat(values).containsEntry("commit_latency_samples", "123");
        assertThat(Stream.of("p50", "p99", "max")
                        .map(name -> Long.parseLong(values.getOrDefault("commit_latency_" + name + "_us", "")) / 1000))
                .containsExactly(2L, 8L, 40L);
    }

    /** Commands that take so long to apply, one after the other. */
    private void commit(Node leader, int commands, long applyMs) {
        leader.adder.labour = () -> cluster.clock.advanceNs(applyMs * 1_000_000);
        for (int i = 0; i < commands; i++) {
            var _ = cluster.outcome(leader.add(1));
        }
    }

    @Test
    void aNodeWithoutALeaderAnswers() {
        cluster.network.isolate(1);
        cluster.turns(3000);
        assertThat(ask(Objects.requireNonNull(cluster.nodes.get(1)), null)).contains("node_id:1", "leader_id:0");
    }

    @Test
    void freeSpaceAndLostDataAreReported() {
        cluster.keepSnapshots(
                TestConfigs.snapshotsBuilder(4096).minFreeBytes(1000).build());
        cluster.keepNotes();
        cluster.turns(3000);
        Node leader = cluster.leader();
        int lost = cluster.follower().id;
        cluster.store(leader.id).leaveFree(999);
        cluster.kill(cluster.follower());
        cluster.empty(lost);
        Node empty = cluster.start(lost);
        cluster.turns(3000);

        assertThat(ask(empty, null)).contains("refused_by_members:other_data");
        assertThat(ask(leader, null))
                .contains("member" + lost + "_refused:other_data", "disk_free:999", "disk_free_limit:1000");
    }

    @Test
    void theRoleReadIsEnoughButARemovedMemberLearnsNothing() {
        SecuredCluster secured = new SecuredCluster(Mode.REQUIRE);
        cluster = secured.nodes;
        Node leader = cluster.leader();
        int removed = cluster.follower().id;
        assertThat(secured.remove(removed).isDone()).isTrue();

        assertThat(ask(leader, new CertificateName.Client("test", new Identity("reader", Identity.Role.READ))))
                .contains("role:leader");
        assertThat(ask(leader, new CertificateName.Member("test", removed)))
                .containsExactly("status_refused:removed_member");
    }

    @Test
    void aRepeatedRequestForASnapshotTakesOnlyOne() {
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        cluster.turns(3000);
        int id = cluster.follower().id;
        cluster.kill(cluster.follower());
        Node follower = cluster.start(id);
        cluster.until("the log", () -> follower.loop.appliedIndex() > 0);
        Asker asker = new Asker(follower, null);

        String first = asker.takeSnapshot(1);

        long index = follower.loop.snapshotIndex();
        assertThat(index).as(first).isPositive();
        assertThat(first).isEqualTo("snapshot_taken:" + index);
        cluster.network.isolate(cluster.leader().id);
        cluster.until("another entry", () -> follower.loop.appliedIndex() > index);
        assertThat(asker.takeSnapshot(1)).isEqualTo(first);
        assertThat(follower.loop.snapshotIndex()).isEqualTo(index);
        assertThat(asker.takeSnapshot(2))
                .isNotEqualTo(first)
                .isEqualTo("snapshot_taken:" + follower.loop.snapshotIndex());
    }

    @Test
    void aNodeThatKeepsNoSnapshotsSaysSo() {
        assertThat(new Asker(cluster.leader(), null).takeSnapshot(1))
                .isEqualTo("snapshot_failure:the journal keeps no snapshots");
    }

    @Test
    void aFloodGetsOneReplyInATurn() {
        Asker asker = new Asker(cluster.leader(), null);
        for (int i = 0; i < 10; i++) {
            asker.send();
        }
        cluster.turn();
        asker.poll();
        assertThat(asker.replies).hasSize(1);
    }

    @Test
    void framesThatAreCutOffOrAnswerAnotherRequestAreIgnored() {
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        int length = StatusFrames.writeReply(frame, NAMELESS, NONCE, Map.of("why", "two\r\nlines"));
        assertThat(StatusFrames.readReply(frame, 0, length, NONCE)).isEqualTo("why:two  lines\r\n");
        assertThat(StatusFrames.readReply(frame, 0, length, NONCE + 1)).isNull();
        for (int cut = 0; cut < length; cut++) {
            assertThat(StatusFrames.readReply(new UnsafeBuffer(Arrays.copyOf(frame.byteArray(), cut)), 0, cut, NONCE))
                    .isNull();
        }
        StatusFrames.writeRequest(frame, NAMELESS, NONCE);
        assertThat(StatusFrames.isRequest(frame, 0, StatusFrames.REQUEST_LENGTH))
                .isTrue();
        assertThat(StatusFrames.isRequest(frame, 0, StatusFrames.REQUEST_LENGTH - 1))
                .isFalse();
    }

    @Test
    void aRequestNamesItsGroupAndIsOfASupportedRelease() {
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        StatusFrames.writeRequest(frame, NAMELESS, NONCE, 7);
        assertThat(StatusFrames.isRequest(frame, 0, StatusFrames.REQUEST_LENGTH))
                .isTrue();
        assertThat(StatusFrames.groupOf(frame, 0)).isEqualTo(7);

        new MessageHeaderEncoder().wrap(frame, 0).version(Envelope.OLDEST_VERSION - 1);
        assertThat(StatusFrames.isRequest(frame, 0, StatusFrames.REQUEST_LENGTH))
                .isFalse();
    }

    private List<String> ask(Node node, @Nullable CertificateName certificate) {
        Asker asker = new Asker(node, certificate);
        cluster.until("a reply", () -> {
            asker.send();
            asker.poll();
            return !asker.replies.isEmpty();
        });
        return asker.replies.getFirst().lines().toList();
    }

    private final class Asker {
        private final MemoryClientTransport transport = cluster.network.client();
        private final List<String> replies = new ArrayList<>();

        Asker(Node node, @Nullable CertificateName certificate) {
            transport.present(certificate);
            transport.connect(MemoryNetwork.address(node.id));
            cluster.until("a link", () -> {
                poll();
                return transport.isConnected();
            });
        }

        void send() {
            UnsafeBuffer request = new UnsafeBuffer(new byte[StatusFrames.REQUEST_LENGTH]);
            StatusFrames.writeRequest(request, NAMELESS, NONCE);
            transport.send(request, 0, request.capacity());
            transport.flush();
        }

        /** @return the first reply that has a result */
        String takeSnapshot(long requestId) {
            UnsafeBuffer request = new UnsafeBuffer(new byte[StatusFrames.TAKE_SNAPSHOT_LENGTH]);
            Envelope own = cluster.nodes.values().iterator().next().loop.raft().envelope();
            Envelope ofClient = new Envelope(new NodeIdentity(own.clusterName(), own.groupId(), 0), 0);
            StatusFrames.writeTakeSnapshot(request, ofClient, NONCE, requestId);
            cluster.turns(10);
            poll();
            replies.clear();
            cluster.until("the result", () -> {
                transport.send(request, 0, request.capacity());
                transport.flush();
                poll();
                return !replies.isEmpty() && !replies.getLast().strip().endsWith(":");
            });
            return replies.getLast().strip();
        }

        void poll() {
            transport.poll(
                    (frame, offset, length) ->
                            replies.add(String.valueOf(StatusFrames.readReply(frame, offset, length, NONCE))),
                    100);
        }
    }
}
