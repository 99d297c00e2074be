package io.balsa.internal.host.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.CapturedLog;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.config.LimitsConfig;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.client.ClientShard;
import io.balsa.internal.runtime.EarlierRelease;
import io.balsa.testing.MemoryNetwork;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Hosts and their clients before wire version 19 are refused. */
class TooOldHostsTest {
    private static final String VERSION = ": it has wire version 18, and this release has ";

    private final TurnedHosts hosts = new TurnedHosts(3, "");

    private ClientShard client(int version) {
        ClientSettings settings = new ClientSettings(
                "hosts",
                Catalogue.GROUP_ID,
                List.of(MemoryNetwork.address(1)),
                LimitsConfig.builder().build(),
                LoopConfig.builder().build(),
                ClientSettings.Times.DEFAULT);
        ClientShard client = new ClientShard(
                settings,
                () -> EarlierRelease.asking(version, hosts.network.client()),
                () -> hosts.nowMs() * 1_000_000);
        hosts.afterRound = client::turn;
        return client;
    }

    private Outcome query(ClientShard client) {
        return hosts.await(
                client.catalogue().pendingCalls().forms().call(CallForms.QUERY, new UnsafeBuffer(new byte[1]), 0, 1));
    }

    @Test
    void aHostIsLoggedOnceForAllItsGroups() {
        hosts.create(5);
        hosts.kill(3);
        hosts.aroundTransports = EarlierRelease.speaking(18);
        try (CapturedLog log = new CapturedLog("io.balsa.node")) {
            hosts.start(3);
            hosts.pass(3_000);
            assertThat(log.containing(VERSION)).hasSize(2);
            assertThat(log.containing("host 1 refuses host 3" + VERSION)).hasSize(1);
        }
        assertThat(hosts.host(1).shard.hosts.isUp(3)).isFalse();
    }

    @Test
    void aClientIsNotServed() {
        try (CapturedLog log = new CapturedLog("io.balsa.node")) {
            assertThat(query(client(18))).isEqualTo(new Outcome.NotAppended(Reason.NO_LEADER));
            assertThat(log.containing("host 1 refuses a client" + VERSION)).hasSize(1);
        }
    }

    @Test
    void aClientThatFindsOnlySuchHostsSaysSo() {
        hosts.aroundTransports = EarlierRelease.answering(18);
        IntStream.rangeClosed(1, 3).forEach(hosts::kill);
        IntStream.rangeClosed(1, 3).forEach(hosts::start);
        ClientShard client = client(19);
        try (CapturedLog log = new CapturedLog("io.balsa.client")) {
            assertThat(query(client)).isEqualTo(new Outcome.NotAppended(Reason.NODE_TOO_OLD));
            assertThat(log.containing(VERSION)).hasSize(1);
        }
        assertThatThrownBy(() -> hosts.await(client.report(MemoryNetwork.address(1))))
                .hasMessageContaining("this client refuses member 1" + VERSION);
    }
}
