package io.balsa.internal.host.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Member;
import io.balsa.api.StateSnapshot;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The catalogue of a cluster that begins with backups. */
class RestoredCatalogueTest {
    private static final List<Integer> THREE = List.of(1, 2, 3);
    private static final List<Integer> SIX = List.of(1, 2, 3, 4, 5, 6);

    private final TurnedHosts hosts = new TurnedHosts(3, "");

    @Test
    void groupsStayWhereTheyWereOnlyAmongTheSameHosts() {
        hosts.create(12);
        Catalogue old = hosts.host(1).shard.catalogue;

        assertThat(old.forNewCluster(groupsOf(old), THREE, THREE, 1).groups()).containsExactlyElementsOf(old.groups());

        List<Catalogue.Entry> spread = groupsOf(old.forNewCluster(groupsOf(old), SIX, THREE, 3));
        assertThat(SIX)
                .extracting(host -> spread.stream()
                        .filter(group -> group.hosts().contains(host))
                        .count())
                .containsOnly(6L);
    }

    /** Else two hosts that were not restored would elect a leader with an empty log. */
    @Test
    void anEmptyReplicaOfARestoredGroupIsNoVoter() throws IOException {
        hosts.create(1);
        hosts.await(hosts.host(1).catalogue().create("alone", "count", 10, 0, List.of(2)));
        hosts.pass(100);
        Catalogue old = hosts.host(1).shard.catalogue;
        Catalogue restored = throughSnapshot(old.forNewCluster(groupsOf(old), THREE, THREE, 3));

        assertThat(votersOfEmptyReplica(old)).containsExactly(1, 2, 3);
        assertThat(votersOfEmptyReplica(restored)).containsExactly(1, 3);
        assertThat(restored.specOfEmptyReplica(requireNonNull(restored.find(2)), 2))
                .isNull();
    }

    private static List<Integer> votersOfEmptyReplica(Catalogue catalogue) {
        GroupSpec spec = requireNonNull(catalogue.specOfEmptyReplica(requireNonNull(catalogue.find(1)), 2));
        return spec.initialMembers(2).voters().stream().map(Member::id).toList();
    }

    private static Catalogue throughSnapshot(Catalogue catalogue) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateSnapshot snapshot = catalogue.snapshot()) {
            snapshot.writeTo(bytes);
        }
        Catalogue read = new Catalogue();
        read.restore(new ByteArrayInputStream(bytes.toByteArray())).run();
        return read;
    }

    private static List<Catalogue.Entry> groupsOf(Catalogue catalogue) {
        return IntStream.rangeClosed(1, 12)
                .filter(id -> catalogue.find(id) != null)
                .mapToObj(id -> requireNonNull(catalogue.find(id)))
                .toList();
    }
}
