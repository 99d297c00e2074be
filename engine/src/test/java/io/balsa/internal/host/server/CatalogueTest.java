package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.StateSnapshot;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.CatalogueCalls;
import io.balsa.testing.MemoryNetwork;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups are created, placed, moved and deleted. */
class CatalogueTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private TurnedHosts hosts = new TurnedHosts(3, "");

    @Test
    void replicasAndLeadersAreSpreadEvenly() {
        hosts = new TurnedHosts(5, "");
        hosts.create(50);
        assertThat(hosts.up.values())
                .extracting(host -> host.summary().replicas())
                .containsOnly(30);
        assertThat(hosts.leaders()).allMatch(led -> led >= 9 && led <= 11);
    }

    @Test
    void creationIsIdempotentAndBadRequestsAreRefusedWithAdvice() {
        CatalogueCalls catalogue = hosts.host(2).catalogue();
        Catalogue.Entry first = hosts.await(catalogue.create("a", "count", 2, 3, ALL));
        assertThat(hosts.await(catalogue.create("a", "count", 2, 3, ALL))).isEqualTo(first);

        assertRefused(catalogue.create("a", "other", 2, 3, ALL), "delete it first");
        assertRefused(catalogue.create("b", "count", 1, 3, ALL), "raise balsa.host.max-groups");
        assertRefused(catalogue.create("b", "count", 2, 0, List.of(1, 1)), "each named once");
        assertRefused(catalogue.find("b"), "create it first");
        assertRefused(catalogue.replace(1, 2), "has a replica of group a already");
        assertThatThrownBy(() -> catalogue.delete("a b")).hasMessageContaining("use 1 to 255 letters");
        assertThat(hosts.await(catalogue.list())).containsExactly(first);
    }

    private void assertRefused(CompletableFuture<?> call, String advice) {
        assertThatThrownBy(() -> hosts.await(call))
                .cause()
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(advice);
    }

    @Test
    void aLongListComesInPages() {
        hosts = new TurnedHosts(1, "");
        hosts.create(300);
        assertThat(hosts.await(hosts.host(1).catalogue().list()))
                .extracting(entry -> entry.spec().id())
                .hasSize(300)
                .isSorted();
    }

    @Test
    void aDeletedGroupStaysGoneAndItsNameBeginsAnew() {
        hosts.create(2);
        hosts.await(hosts.host(1).submit(1, ADD));
        hosts.kill(3);
        CompletableFuture<Outcome> racing = hosts.host(2).submit(1, ADD);
        assertThat(hosts.await(hosts.host(1).catalogue().delete("g1"))).isTrue();
        hosts.await(racing);
        assertThat(hosts.await(hosts.host(1).catalogue().delete("g1"))).isFalse();
        int id = hosts.await(hosts.host(1).catalogue().create("g1", "count", 10, 3, ALL))
                .spec()
                .id();
        hosts.kill(2);
        hosts.start(2);
        hosts.start(3);
        hosts.pass(2_000);
        hosts.untilAsleep();

        assertThat(id).isEqualTo(3);
        assertThat(hosts.up.values()).allSatisfy(host -> {
            assertThat(host.shard.find(1)).isNull();
            assertThat(hosts.await(host.shard.idOf("g1"))).isEqualTo(id);
            assertThat(host.read(id)).isZero();
        });
    }

    @Test
    void groupsStartFromTheJournalWhileTheCatalogueHasNoMajority() {
        hosts.await(hosts.host(1).catalogue().create("alone", "count", 10, 0, List.of(1)));
        hosts.await(hosts.host(1).catalogue().find("alone"));
        hosts.await(hosts.host(1).submit(1, ADD));
        ALL.forEach(hosts::kill);
        assertThat(hosts.start(1).read(1)).isEqualTo(1);
    }

    @Test
    void aDrainedHostLeadsNothingAlsoAfterARestartUntilItIsBackInService() {
        hosts.create(60);
        hosts.await(hosts.host(2).catalogue().drain(1, true));
        hosts.pass(500);
        hosts.untilAsleep();
        assertThat(hosts.leaders().getFirst()).isZero();
        assertThat(hosts.leaders().get(1)).isBetween(25, 35);

        hosts.kill(1);
        hosts.start(1);
        hosts.pass(4_000);
        assertThat(hosts.leaders().getFirst()).isZero();

        hosts.await(hosts.host(2).catalogue().drain(1, false));
        hosts.until("leaders are even", () -> hosts.leaders().equals(List.of(20, 20, 20)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHostIsReplacedInAllItsGroups(boolean isDead) throws IOException {
        hosts.create(12);
        for (int group = 1; group <= 12; group++) {
            hosts.await(hosts.host(2).submit(group, ADD));
        }
        if (isDead) {
            hosts.kill(1);
        }
        hosts.start(4);
        var known = (ClusterOutcome.Done) hosts.await(hosts.host(2).hosts().members(TIMEOUT));
        var change = MembershipChange.from(known.index()).put(new Member(4, MemoryNetwork.address(4), 1));
        assertThat(hosts.await(hosts.host(2).hosts().change(change, TIMEOUT))).isInstanceOf(ClusterOutcome.Done.class);

        hosts.await(hosts.host(2).catalogue().replace(1, 4));
        hosts.until(
                "all have moved",
                () -> hosts.host(4).summary().replicas() == 12
                        && hosts.host(4).summary().moving() == 0);
        hosts.until(
                "host 4 leads what host 1 did", () -> hosts.host(4).summary().leaders() == 4);
        if (!isDead) {
            hosts.until(
                    "host 1 has deleted its replicas",
                    () -> hosts.host(1).summary().replicas() == 0);
        }
        hosts.untilAsleep();
        assertThat(hosts.host(4).counts.values())
                .hasSize(12)
                .extracting("value")
                .containsOnly(1L);
        assertRefused(hosts.host(2).catalogue().create("late", "count", 100, 0, ALL), "was replaced by host 4");
        assertSnapshotKeepsAll(hosts.host(2).shard.catalogue);
    }

    private static void assertSnapshotKeepsAll(Catalogue catalogue) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateSnapshot snapshot = catalogue.snapshot()) {
            snapshot.writeTo(bytes);
        }
        Catalogue restored = new Catalogue();
        restored.restore(new ByteArrayInputStream(bytes.toByteArray())).run();
        assertThat(restored.groups()).containsExactlyElementsOf(catalogue.groups());
        assertThat(restored.successorOf(1)).isEqualTo(4);
        assertThat(restored.isDeleted(13)).isFalse();
    }
}
