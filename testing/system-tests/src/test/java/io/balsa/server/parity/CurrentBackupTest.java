package io.balsa.server.parity;

import static io.balsa.server.parity.EmbeddedCluster.TIMEOUT;
import static io.balsa.server.parity.Tally.ADD;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.cli.command.Operator;
import io.balsa.internal.security.TestCertificates;
import io.balsa.server.parity.EmbeddedCluster.Kind;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A backup that exits with 0 has every command that was acknowledged before it began. */
@Tag("thorough")
class CurrentBackupTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    void aBackupHasTheWritesAfterTheLastSnapshot(Kind kind) throws IOException {
        try (EmbeddedCluster cluster = cluster(kind, 3)) {
            cluster.startAll();
            int follower = cluster.follower().id;
            add(cluster, follower);
            cluster.takeSnapshots(follower);
            long count = add(cluster, cluster.leader().id);

            run(0, backUp(cluster, follower));

            assertThat(restoredCount(kind)).isEqualTo(count);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aMemberWithTlsNeedsNoOptionAndNoEarlierSnapshot(Kind kind) throws IOException {
        try (EmbeddedCluster cluster = clusterWithTls(kind, 1)) {
            cluster.startAll();
            long count = add(cluster, 1);

            run(0, backUp(cluster, 1));

            assertThat(restoredCount(kind)).isEqualTo(count);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aDirectoryThatDoesNotNameTheCertificateNeedsTheConfiguration(Kind kind) throws IOException {
        try (EmbeddedCluster cluster = clusterWithTls(kind, 1)) {
            cluster.startAll();
            cluster.takeSnapshots(1);
            long count = add(cluster, 1);
            Files.deleteIfExists(cluster.directory(1).resolve("contact.properties"));

            assertThat(run(1, backUp(cluster, 1))).contains("--config");
            run(0, backUp(cluster, 1) + " --config " + cluster.file(1));

            assertThat(restoredCount(kind)).isEqualTo(count);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aMemberWithoutAMajorityOrAStoppedOneNeedsTheFlag(Kind kind) throws IOException {
        try (EmbeddedCluster cluster = cluster(kind, 2)) {
            cluster.startAll();
            long count = add(cluster, 1);
            cluster.takeSnapshots(1);
            cluster.replica(2).close();

            assertThat(run(1, backUp(cluster, 1) + " --timeout 2")).contains("--allow-stale");
            cluster.replica(1).close();
            assertThat(run(1, backUp(cluster, 1))).contains("does not run", "--allow-stale");
            assertThat(backup()).doesNotExist();

            assertThat(run(0, backUp(cluster, 1) + " --allow-stale"))
                    .contains("may lack acknowledged commands", "up to index");
            assertThat(restoredCount(kind)).isEqualTo(count);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aMemberThatIsCutOffIsNotBackedUp(Kind kind) throws IOException {
        try (EmbeddedCluster cluster = clusterWithTls(kind, 3)) {
            cluster.startAll();
            add(cluster, 3);
            cluster.takeSnapshots(3);
            cluster.replica(3).close();
            Files.writeString(
                    cluster.file(3), "\nbalsa.security.denied = [member-1, member-2]", StandardOpenOption.APPEND);
            cluster.start(3);
            add(cluster, 1);

            run(1, backUp(cluster, 3) + " --timeout 3");
            assertThat(run(1, backUp(cluster, 3) + " --timeout 5 --address " + cluster.address(1)))
                    .contains("lacks acknowledged commands", "back up another member");
            assertThat(backup()).doesNotExist();
        }
    }

    @Test
    void theBackupOfAHostHasANewGroup() throws IOException {
        try (EmbeddedCluster cluster = cluster(Kind.HOSTS, 1)) {
            cluster.startAll(() -> new Tally(1));
            cluster.takeSnapshots(1);
            cluster.replica(1).host().createGroup("new", "tally").join();

            assertThat(run(0, backUp(cluster, 1))).contains("2 of its 2 groups");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aStateMachineWithoutSnapshotsIsReferredToTheContinuousBackup(Kind kind) throws IOException {
        StateMachine forgetful = new StateMachine() {
            @Override
            public void apply(Command command, ResultWriter result) {}

            @Override
            public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
        };
        try (EmbeddedCluster cluster = cluster(kind, 1)) {
            cluster.startAll(() -> forgetful);
            cluster.replica(1).node().submitAndWait(ADD, TIMEOUT);

            assertThat(run(1, backUp(cluster, 1))).contains("has no snapshots", "balsa backup --follow");
            assertThat(backup()).doesNotExist();
        }
    }

    @ParameterizedTest
    @EnumSource
    void theConfigurationOfAnotherClusterProvesNothing(Kind kind) throws IOException {
        try (EmbeddedCluster cluster = cluster(kind, 1);
                EmbeddedCluster other = new EmbeddedCluster(kind, folder.resolve("other"), 1, "")) {
            cluster.startAll();
            other.startAll();
            add(other, 1);
            for (int i = 0; i < 10; i++) {
                add(cluster, 1);
            }
            cluster.takeSnapshots(1);
            add(cluster, 1);

            assertThat(run(1, backUp(cluster, 1) + " --config " + other.file(1)))
                    .contains("another cluster");
            assertThat(backup()).doesNotExist();
        }
    }

    @Test
    void aContinuousBackupThatIsStoppedBeforeItIsCompleteFails() throws IOException {
        try (EmbeddedCluster cluster = cluster(Kind.HOSTS, 3)) {
            cluster.startAll();
            cluster.replica(1).host().createGroup("lost", "tally", List.of(3)).join();
            cluster.replica(3).close();
            add(cluster, 1);
            RunningBackup running = new RunningBackup(backup(), "--config " + cluster.file(1));
            try (running) {
                EmbeddedCluster.eventually(() -> assertThat(running.output()).contains("entries behind"));
            }

            assertThat(running.awaitExit()).as("%s", running).isOne();
            assertThat(running.output()).contains("was stopped before");
        }
    }

    private EmbeddedCluster cluster(Kind kind, int size) throws IOException {
        return new EmbeddedCluster(kind, folder.resolve("old"), size, "");
    }

    private EmbeddedCluster clusterWithTls(Kind kind, int size) throws IOException {
        EmbeddedCluster cluster = cluster(kind, size);
        TestCertificates authority = new TestCertificates(folder, "parity");
        for (int id : cluster.ids()) {
            Files.writeString(cluster.file(id), authority.member(id).hocon("require"), StandardOpenOption.APPEND);
        }
        return cluster;
    }

    private static long add(EmbeddedCluster cluster, int member) {
        return cluster.replica(member).node().submitAndWait(ADD, TIMEOUT).asLong();
    }

    private Path backup() {
        return folder.resolve("backup");
    }

    private String backUp(EmbeddedCluster cluster, int member) {
        return "backup " + cluster.directory(member) + " " + backup();
    }

    private long restoredCount(Kind kind) throws IOException {
        try (EmbeddedCluster restored = new EmbeddedCluster(kind, folder.resolve("new"), 1, "")) {
            run(0, "restore " + backup() + " --config " + restored.file(1));
            restored.start(1);
            return restored.count();
        }
    }

    private static String run(int exitCode, String command) {
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(out, command.split(" ", -1))).as("%s", out).isEqualTo(exitCode);
        return out.toString();
    }
}
