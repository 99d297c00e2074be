package io.balsa.internal.host.server;

import static io.balsa.api.Identity.Role.OPERATE;
import static io.balsa.api.Identity.Role.READ;
import static io.balsa.api.Identity.Role.WRITE;
import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static io.balsa.testing.CertifiedClient.client;
import static io.balsa.testing.CertifiedClient.member;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.CatalogueCalls;
import io.balsa.internal.security.CertificateName;
import io.balsa.testing.CertifiedClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rules 40 and 41 on a host. The transport here knows a client's identity only while it delivers a frame, as the SPI allows. */
class HostAuthorizationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int GROUP = 1;

    private final TurnedHosts hosts = new TurnedHosts(3, "");

    @BeforeEach
    void createGroup() {
        hosts.network.security(Mode.REQUIRE);
        hosts.create(1);
    }

    @Test
    void aGroupAppliesTheRoles() {
        CertifiedClient client = connect(GROUP, client("rita", READ));
        assertThat(await(client, client.call(CallForms.SUBMIT, ADD)))
                .isEqualTo(new Outcome.NotAppended(Reason.WRITE_ROLE_NEEDED));

        client.as(client("walter", WRITE));
        assertThat(await(client, client.call(CallForms.SUBMIT, ADD)).asLong()).isEqualTo(1);

        client.as(client("rita", READ));
        assertThat(await(client, client.call(CallForms.QUERY)).asLong()).isEqualTo(1);
    }

    @Test
    void theCatalogueIsReadByReadersAndChangedByOperators() {
        CertifiedClient client = connect(Catalogue.GROUP_ID, client("rita", READ));
        CatalogueCalls catalogue = new CatalogueCalls(
                bytes -> client.call(CallForms.SUBMIT, bytes), bytes -> client.call(CallForms.QUERY, bytes));
        assertThat(await(client, catalogue.list())).hasSize(1);

        client.as(client("walter", WRITE));
        assertThatThrownBy(() -> await(client, catalogue.delete("g1"))).hasMessageContaining("OPERATE_ROLE_NEEDED");

        client.as(client("olga", OPERATE));
        assertThat(await(client, catalogue.delete("g1"))).isTrue();
    }

    @Test
    void aRemovedHostIsOutOfAGroupThatStillListsIt() {
        int leader = requireNonNull(
                        requireNonNull(hosts.host(1).shard.find(GROUP)).loop())
                .raft()
                .leaderId();
        TurnedHosts.Host stayer = hosts.host(leader);
        int leaver = hosts.up.keySet().stream()
                .filter(id -> id != leader && id != members(stayer).leaderId())
                .findFirst()
                .orElseThrow();
        assertThat(hosts.await(hosts.host(leaver).submit(GROUP, ADD)).asLong()).isEqualTo(1);
        hosts.up.keySet().forEach(id -> hosts.network.link(id, leaver).cut());
        MembershipChange removal =
                MembershipChange.from(members(stayer).index()).remove(leaver);
        assertThat(hosts.await(stayer.hosts().change(removal, TIMEOUT)).isDone())
                .isTrue();
        hosts.pass(5);

        hosts.host(leaver).submit(GROUP, ADD);
        hosts.pass(50);

        assertThat(stayer.read(GROUP)).isEqualTo(1);
        assertThat(requireNonNull(stayer.shard.find(GROUP)).transport.isOpenTo(leaver))
                .isFalse();
        hosts.kill(leaver);
        CertifiedClient client = connect(GROUP, member(leaver));
        assertThat(await(client, client.call(CallForms.QUERY)))
                .isEqualTo(new Outcome.NotAppended(Reason.REMOVED_MEMBER));
        client.as(member(leader));
        assertThat(await(client, client.call(CallForms.QUERY)).asLong()).isEqualTo(1);
    }

    @Test
    void anOperatorDemotesAHostInTheCatalogueButNoReplicaOfAGroup() {
        CertifiedClient group = connect(GROUP, client("olga", OPERATE));
        var replicas = (ClusterOutcome.Done) await(group, group.cluster.members(TIMEOUT));
        assertThat(await(
                        group,
                        group.cluster.change(
                                MembershipChange.from(replicas.index()).demote(1), TIMEOUT)))
                .isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.PLACED_BY_CATALOGUE));

        ClusterOutcome.Done before = members(hosts.host(1));
        TurnedHosts.Host demoted = hosts.host(before.leaderId());
        CertifiedClient catalogue = connect(Catalogue.GROUP_ID, client("olga", OPERATE));
        MembershipChange demotion = MembershipChange.from(before.index()).demote(before.leaderId());
        assertThat(await(catalogue, catalogue.cluster.change(demotion, TIMEOUT)).isDone())
                .isTrue();
        hosts.pass(2_000);

        assertThat(members(demoted).leaderId()).isNotEqualTo(before.leaderId());
        assertThat(members(demoted).membership().learners())
                .containsExactly(before.membership().find(before.leaderId()));
        assertThat(requireNonNull(requireNonNull(demoted.shard.find(GROUP)).loop())
                        .raft()
                        .membership())
                .isEqualTo(replicas.membership());
        assertThat(hosts.await(demoted.submit(GROUP, ADD)).asLong()).isEqualTo(1);
    }

    private ClusterOutcome.Done members(TurnedHosts.Host host) {
        return (ClusterOutcome.Done) hosts.await(host.hosts().members(TIMEOUT));
    }

    private CertifiedClient connect(int groupId, CertificateName certificate) {
        return new CertifiedClient(hosts.network, "hosts", groupId, () -> hosts.nowMs() * 1_000_000, Long.MAX_VALUE)
                .as(certificate);
    }

    private <T> T await(CertifiedClient client, CompletableFuture<T> call) {
        hosts.until("a call ends", () -> {
            client.turn();
            return call.isDone();
        });
        return call.join();
    }
}
