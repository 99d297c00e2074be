package io.balsa.internal.host.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient.LostResults;
import io.balsa.api.Outcome;
import io.balsa.config.LimitsConfig;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.client.ClientShard;
import io.balsa.internal.host.restore.HostRecovery;
import io.balsa.internal.host.restore.StoppedHost;
import io.balsa.internal.membership.Intent;
import io.balsa.internal.runtime.LoopView;
import io.balsa.spi.EntryFrame;
import io.balsa.testing.MemoryClientTransport;
import io.balsa.testing.MemoryJournal;
import io.balsa.testing.MemoryNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Rules 82 and 83 for the client of a group. */
class HostLostResultsTest {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final long WALL_MS = 1_800_000_000_000L;

    private final TurnedHosts hosts = new TurnedHosts(3, "balsa.host.move-rate = 0", true);
    private final Catalogue.Entry group = hosts.await(hosts.host(1).catalogue().create("g", "count", 100, 0, IDS));
    private final List<LostResults> losses = new ArrayList<>();
    private final List<MemoryClientTransport> links = new ArrayList<>();

    /** From now on only this client runs. */
    private CallForms client() {
        ClientSettings settings = new ClientSettings(
                "hosts",
                group.spec().id(),
                IDS.stream().map(MemoryNetwork::address).toList(),
                LimitsConfig.builder().build(),
                LoopConfig.builder().build(),
                ClientSettings.Times.DEFAULT,
                null,
                null,
                false,
                false,
                (seen, seenTerm, last, lastTerm) -> losses.add(new LostResults(seen, seenTerm, last, lastTerm)),
                true);
        ClientShard client = new ClientShard(settings, this::link, () -> hosts.nowMs() * 1_000_000);
        hosts.afterRound = client::turn;
        hosts.await(new ClusterCalls(client.catalogue().pendingCalls().forms()).members(Duration.ofSeconds(5)));
        return hosts.await(client.group(group, settings)).pendingCalls().forms();
    }

    private MemoryClientTransport link() {
        links.add(hosts.network.client());
        return links.getLast();
    }

    private Outcome add(CallForms client) {
        return hosts.await(client.call(CallForms.SUBMIT, new UnsafeBuffer(new byte[] {TurnedHosts.ADD}), 0, 1));
    }

    private LoopView loop(int host) {
        return requireNonNull(
                requireNonNull(hosts.host(host).shard.find(group.spec().id())).loop());
    }

    @Test
    void manyElectionsAreNoRecovery() {
        CallForms client = client();
        var first = (Outcome.Applied) add(client);
        Runnable turn = hosts.afterRound;
        hosts.afterRound = () -> links.forEach(link -> link.poll((frame, offset, length) -> {}, 100));
        CallForms local =
                hosts.await(hosts.host(1).shard.handle(group.spec().id())).calls();
        for (int i = 0; i < 650; i++) {
            hosts.await(new ClusterCalls(local).transfer(1 + i % 3, Duration.ofSeconds(5)));
        }
        for (int i = 0; i < 3; i++) {
            add(local);
            IDS.forEach(id -> loop(id).wantSnapshot());
            hosts.pass(500);
        }
        assertThat(IDS).allMatch(id -> loop(id).snapshotIndex() > first.index() + 600);
        hosts.afterRound = turn;

        assertThat(add(client).asLong()).isEqualTo(5);
        assertThat(losses).isEmpty();
    }

    @Test
    void aClientThatMovesToATwinRecoveryIsToldAndGetsANewSession() throws IOException {
        hosts.pass(2_000);
        IDS.forEach(hosts::kill);
        recoverAlone(2, WALL_MS + 10);
        CallForms other = client();
        IntStream.range(0, 4).forEach(_ -> add(other));
        hosts.kill(2);
        recoverAlone(1, WALL_MS);
        CallForms moving = client();
        List<Outcome> lost = List.of(add(moving), add(moving), add(moving));

        hosts.kill(1);
        hosts.start(2);
        hosts.pass(3_000);

        assertThat(add(moving).asLong()).isEqualTo(5);
        assertThat(losses).hasSize(1);
        assertThat(lost).allMatch(result -> losses.getFirst().includes((Outcome.Applied) result));
    }

    private void recoverAlone(int id, long wallMs) throws IOException {
        StoppedHost host = new StoppedHost(hosts.config(id), Map.of());
        try (MemoryJournal journal = hosts.openJournal(id)) {
            journal.disk().entries().forEach(block -> host.add(new EntryFrame().wrap(new UnsafeBuffer(block), 0)));
        }
        HostRecovery recovery = new HostRecovery(List.of(host.report(_ -> {
            throw new IOException("there are no snapshots");
        })));
        recovery.writeTo(hosts.openJournal(id), host, () -> wallMs, Intent.REPLACE);
        hosts.start(id);
        hosts.pass(2_000);
    }
}
