package io.balsa.server.parity;

import static io.balsa.server.parity.EmbeddedCluster.TIMEOUT;
import static io.balsa.server.parity.EmbeddedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.Replay;
import io.balsa.api.Command;
import io.balsa.api.StateMachine;
import io.balsa.cli.command.Operator;
import io.balsa.journal.replay.StoredLog;
import io.balsa.metrics.Metric;
import io.balsa.server.parity.EmbeddedCluster.Kind;
import io.balsa.typed.Protocol;
import io.balsa.typed.StateType;
import io.balsa.typed.TypedStateMachine;
import io.balsa.typed.annotation.Removed;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** What the operator's commands say during a release of a typed state machine. */
@ParameterizedClass
@EnumSource(Kind.class)
@Timeout(180)
@Tag("thorough")
class UpgradeCommandsTest {
    private final EmbeddedCluster cluster;
    private final Path folder;
    private final String file;
    private final String target;

    sealed interface OldRequest {}

    @Removed("Reset")
    sealed interface NewRequest {}

    record Add(long amount) implements OldRequest, NewRequest {}

    record Reset() implements OldRequest {}

    record Total(long sum) {}

    private static final class Old extends TypedStateMachine<OldRequest, String, Long, Long> {
        static final Protocol<OldRequest, String, Long> PROTOCOL =
                Protocol.binary(OldRequest.class, String.class, Long.class);

        Old() {
            super(PROTOCOL, Long.class, 0L);
        }

        @Override
        protected Long apply(OldRequest request, Command entry) {
            return state = request instanceof Add(long amount) ? state + amount : 0L;
        }

        @Override
        protected Long query(String query) {
            return state;
        }
    }

    /** Has a version, another type of state, and one command less. */
    private static final class New extends TypedStateMachine<NewRequest, String, Long, Total> {
        New() {
            super(
                    Protocol.binary(NewRequest.class, String.class, Long.class),
                    StateType.of(Long.class).convertedTo(Total.class, Total::new),
                    new Total(0));
        }

        @Override
        public int highestVersion() {
            return 1;
        }

        @Override
        protected Long apply(NewRequest request, Command entry) {
            state = new Total(state.sum + ((Add) request).amount);
            return state.sum;
        }

        @Override
        protected Long query(String query) {
            return state.sum;
        }
    }

    UpgradeCommandsTest(Kind kind, @TempDir Path folder) throws IOException {
        this.folder = folder;
        cluster = new EmbeddedCluster(kind, folder, 3, "");
        file = " --config " + cluster.file(1);
        target = file + cluster.groupOption();
        cluster.startAll(Old::new);
        add();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aLateHoldNamesTheVersionInForce() {
        restart(New::new, 1, 2, 3);
        eventually(() -> assertThat(balsa(0, "status" + file)).containsPattern("(?m)^3 .* 1 +1 +(\\w{8}) +\\1 "));

        assertThat(balsa(0, "upgrade hold" + target))
                .startsWith("upgrades are held\n")
                .containsPattern("version 1 and schema \\w{8} are in force; a rollback past that version is impossible")
                .contains("no member is known to run a newer release");
        assertThat(balsa(0, "upgrade hold" + target)).contains("held already", "nothing was changed");
        eventually(() -> assertThat(balsa(0, "upgrade hold" + file)).contains("held already", "version 1"));
    }

    @Test
    void aReleaseSaysWhatItWaitsFor() {
        assertThat(balsa(0, "upgrade release" + target)).contains("there was no hold", "nothing was changed");
        eventually(() -> assertThat(balsa(0, "upgrade release" + file)).contains("there was no hold"));
        balsa(0, "upgrade hold" + target);
        restart(New::new, 1, 2);

        assertThat(balsa(0, "upgrade release" + target))
                .contains("upgrades are released", "version 0", "waits for member 3");
        assertThat(balsa(0, "upgrade hold" + file)).contains("upgrades are held", "waits for member 3");
        restart(New::new, 3);

        assertThat(balsa(0, "upgrade release" + file))
                .contains("upgrades are released", "version 1 and schema")
                .doesNotContain("waits");
    }

    @Test
    void statusNamesAForgottenHoldAndExplainsTheInterimSchema() throws IOException {
        balsa(0, "upgrade hold" + target);
        Files.writeString(cluster.file(1), "balsa.snapshots.min-free-space = 1000TiB\n", StandardOpenOption.APPEND);
        restart(New::new, 1, 2, 3);

        assertThat(balsa(1, "status" + file))
                .containsPattern("(?m)^1 .*a hold keeps its log from being compacted: run balsa upgrade release")
                .containsPattern("schema \\w{8} is an interim schema: .* without the commands");
        assertThat(deferredOn(2)).isOne();

        balsa(0, "upgrade release" + target);

        eventually(() -> assertThat(balsa(1, "status" + file)).doesNotContain("hold", "interim", "compacted"));
        eventually(() -> assertThat(deferredOn(2)).isZero());
    }

    @Test
    void theAdviceForABackupDuringAHoldWorks() throws IOException {
        balsa(0, "upgrade hold" + target);
        restart(New::new, 1);
        String backup = "backup " + cluster.directory(1) + " " + folder.resolve("backup");

        assertThat(balsa(1, backup)).contains("balsa backup --follow");
        assertThat(balsa(1, "snapshot" + target)).contains("balsa upgrade release", "balsa backup --follow");
        if (cluster.kind == Kind.HOSTS) {
            assertThat(balsa(1, "group snapshot --timeout 2" + file)).contains("a hold", "balsa backup --follow");
            assertThat(balsa(0, backup + " --allow-stale")).contains("0 of its 1 groups", "balsa backup --follow");
        }

        Path log = folder.resolve("log");
        try (RunningBackup following = new RunningBackup(log, file.strip())) {
            following.awaitComplete();
        }
        Old restored = new Old();
        try (var stored = StoredLog.open(log)) {
            Replay replay = Replay.of(stored);
            (cluster.kind == Kind.HOSTS ? replay.group("tally") : replay).run(restored);
        }
        assertThat(restored.query("")).isEqualTo(2);
    }

    @Test
    void eachGroupOfHostsReportsItsOwnHold() {
        assumeTrue(cluster.kind == Kind.HOSTS);
        cluster.replica(1).host().createGroup("other", "tally", cluster.ids()).join();
        balsa(0, "upgrade hold" + target);

        assertThat(balsa(0, "upgrade release --group other" + file)).contains("there was no hold");
        assertThat(balsa(0, "upgrade hold" + target)).contains("held already");
        assertThat(balsa(0, "upgrade hold" + file)).startsWith("upgrades are held in 2 groups");
    }

    private double deferredOn(int id) {
        return cluster.replica(id).metrics().values().stream()
                .filter(metric -> metric.name().equals("balsa.upgrade.snapshots.deferred"))
                .mapToDouble(Metric::value)
                .sum();
    }

    private void restart(Supplier<StateMachine> release, int... ids) {
        for (int id : ids) {
            cluster.replica(id).close();
            cluster.start(id, release);
            cluster.replica(id)
                    .node()
                    .queryAndWait(Old.PROTOCOL.encodeQuery(""), TIMEOUT)
                    .asBytes();
        }
        add();
    }

    private void add() {
        Old.PROTOCOL
                .client(cluster.replica(1).node())
                .submitAndWait(new Add(1), TIMEOUT)
                .result();
    }

    private static String balsa(int exitCode, String command) {
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(out, command.split(" ", -1)))
                .as("%s%n%s", command, out)
                .isEqualTo(exitCode);
        return out.toString();
    }
}
