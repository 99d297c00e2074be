package io.balsa.internal.host.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.client.CallForms;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.server.TurnedHosts.Host;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.StatusFrames;
import io.balsa.metrics.NodeMetrics;
import io.balsa.spi.NodeIdentity;
import io.balsa.testing.MemoryClientTransport;
import io.balsa.testing.MemoryNetwork;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What a host reports on its Raft port. */
class HostStatusAnswersTest {
    private static final long NONCE = 42;

    @Test
    void theFirstAnswerHasTheFreeSpace() {
        TurnedHosts hosts = new TurnedHosts(3, "balsa.snapshots.min-free-space = 1000", true);
        hosts.pass(3_000);
        hosts.store(1).ofGroup(Catalogue.GROUP_ID).leaveFree(999);

        assertThat(statusOf(hosts, 1)).contains("kind:host", "disk_free:999", "disk_free_limit:1000");
    }

    @Test
    void theMostRefusedGroupIsNamedAndItsTotalsOutliveIt() {
        TurnedHosts hosts = new TurnedHosts(1, "");
        Host host = hosts.host(1);
        for (String name : List.of("g1", "g2", "g3")) {
            hosts.await(host.catalogue().create(name, "count", 1_000_000, 1, host.shard.hosts.ids()));
        }
        hosts.pass(100);
        Replica led = host.shard.replicas().stream()
                .filter(replica -> replica.spec.name().equals("g2"))
                .findFirst()
                .orElseThrow();
        overload(hosts, host, led.spec.id());

        assertThat(statusOf(hosts, 1))
                .contains("most_refused_group:g2")
                .anyMatch(line -> line.matches("utilization_percent:([5-9][0-9]|100)"))
                .anyMatch(line -> line.matches("refusals_per_second:[1-9][0-9]*"));
        NodeMetrics before = metricsOf(host);
        assertThat(before.value("balsa.state.machine.busy")).isGreaterThan(1);
        assertThat(before.value("balsa.admission.refused")).isPositive();

        host.beforeApply = () -> {};
        hosts.await(host.catalogue().delete(led.spec.name()));
        hosts.until("the replica is gone", () -> host.shard.find(led.spec.id()) == null);
        hosts.pass(2_100);

        for (String name : List.of("balsa.state.machine.busy", "balsa.admission.refused")) {
            assertThat(metricsOf(host).value(name)).isGreaterThanOrEqualTo(before.value(name));
        }
        assertThat(statusOf(hosts, 1))
                .contains("utilization_percent:0", "refusals_per_second:0")
                .noneMatch(line -> line.startsWith("most_refused_group"));
    }

    @Test
    void theCommitLatencyCoversEveryGroup() {
        TurnedHosts hosts = new TurnedHosts(1, "");
        Host host = hosts.host(1);
        for (String name : List.of("g1", "g2")) {
            hosts.await(host.catalogue().create(name, "count", 1_000_000, 1, host.shard.hosts.ids()));
        }
        hosts.pass(20_100);
        assertThat(statusOf(hosts, 1)).noneMatch(line -> line.startsWith("commit_latency"));

        host.beforeApply = () -> hosts.pause(30);
        for (Replica replica : List.copyOf(host.shard.replicas())) {
            if (!replica.isCatalogue()) {
                hosts.await(host.submit(replica.spec.id(), TurnedHosts.ADD));
            }
        }

        assertThat(statusOf(hosts, 1))
                .contains("commit_latency_samples:2")
                .anyMatch(line -> line.matches("commit_latency_p50_us:3\\d{4}"));
    }

    private static void overload(TurnedHosts hosts, Host host, int groupId) {
        CallForms calls = hosts.await(host.shard.handle(groupId)).calls();
        hosts.await(host.submit(groupId, TurnedHosts.ADD));
        host.beforeApply = () -> hosts.pause(5);
        for (long endMs = hosts.nowMs() + 2_500; hosts.nowMs() < endMs; hosts.pass(1)) {
            for (int i = 0; i < 20; i++) {
                var _ = calls.call(CallForms.SUBMIT, new UnsafeBuffer(new byte[] {TurnedHosts.ADD}), 0, 1);
            }
        }
    }

    private static NodeMetrics metricsOf(Host host) {
        return HostMetrics.of(host.summary(), new NodeMetrics(List.of(), List.of()), false);
    }

    static List<String> statusOf(TurnedHosts hosts, int host) {
        MemoryClientTransport client = hosts.network.client();
        client.connect(MemoryNetwork.address(host));
        UnsafeBuffer request = new UnsafeBuffer(new byte[StatusFrames.REQUEST_LENGTH]);
        StatusFrames.writeRequest(request, new Envelope(new NodeIdentity("", 0, 0), 0), NONCE);
        List<String> replies = new ArrayList<>();

        for (int attempt = 0; attempt < 10 && replies.isEmpty(); attempt++) {
            client.send(request, 0, request.capacity());
            hosts.pass(10);
            client.poll(
                    (frame, offset, length) -> replies.add(StatusFrames.readReply(frame, offset, length, NONCE)), 1);
        }

        return replies.getFirst().lines().toList();
    }
}
