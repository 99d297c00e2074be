package io.balsa.server.parity;

import static io.balsa.server.parity.EmbeddedCluster.TIMEOUT;
import static io.balsa.server.parity.EmbeddedCluster.eventually;
import static io.balsa.server.parity.Tally.ADD;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.internal.security.TestCertificates;
import io.balsa.journal.backup.Manifest;
import io.balsa.server.parity.EmbeddedCluster.Kind;
import io.balsa.server.parity.EmbeddedCluster.Replica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A continuous backup sends nothing to an idle group. Every request would give one of its replicas a turn. */
@Tag("thorough")
@Timeout(180)
class IdleGroupBackupTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anIdleGroupGetsNoTurnsAndItsNextWriteIsCopied(boolean usesTls, @TempDir Path folder) throws IOException {
        Path backup = folder.resolve("backup");
        try (EmbeddedCluster cluster = new EmbeddedCluster(Kind.HOSTS, folder, 3, "")) {
            if (usesTls) {
                TestCertificates authority = new TestCertificates(folder, "parity");
                for (int id : cluster.ids()) {
                    Files.writeString(
                            cluster.file(id), authority.member(id).hocon("require"), StandardOpenOption.APPEND);
                }
            }
            cluster.startAll();
            List<Replica> up = new ArrayList<>(cluster.replicas());
            try (RunningBackup running =
                    new RunningBackup(backup, "--snapshot-interval 20ms --config " + cluster.file(1))) {
                awaitSyncsWithoutTurns(running, up);
                Replica leader = cluster.leader();
                up.remove(leader);
                leader.close();
                long index = ((Outcome.Applied) up.getFirst().node().submitAndWait(ADD, TIMEOUT)).index();
                running.awaitComplete();
                assertThat(Manifest.read(backup).groups().getFirst().next().index())
                        .isGreaterThan(index);

                awaitSyncsWithoutTurns(running, up);
                up.forEach(replica -> replica.node().takeSnapshot(TIMEOUT).join());
                eventually(() -> assertThat(backup.resolve("group-1")).isDirectoryContaining("glob:**.snapshot"));
            }
        }
    }

    private static void awaitSyncsWithoutTurns(RunningBackup running, List<Replica> hosts) {
        eventually(() -> {
            long before = turns(hosts);
            for (int i = 0; i < 20; i++) {
                running.awaitComplete();
            }
            assertThat(turns(hosts) - before).as("turns in 20 syncs").isZero();
        });
    }

    private static long turns(List<Replica> hosts) {
        return hosts.stream()
                .mapToLong(replica -> replica.host().status().turns())
                .sum();
    }
}
