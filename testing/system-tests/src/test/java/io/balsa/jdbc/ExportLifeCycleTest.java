package io.balsa.jdbc;

import static io.balsa.jdbc.ExportedTable.TIMEOUT;
import static io.balsa.jdbc.ExportedTable.await;
import static io.balsa.jdbc.ExportedTable.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.RoleName;
import io.balsa.cli.command.Operator;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.CleanUp;
import io.balsa.harness.Database;
import io.balsa.harness.Program;
import io.balsa.journal.ChronicleJournal;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An export through changes of the leader, compactions and restores. */
@Tag("thorough")
@Timeout(300)
class ExportLifeCycleTest {
    private static final int MILLION = 1_000_000;
    private static final String SETTINGS = """
        balsa.raft.bootstrap-wait = 0s
        balsa.journal { segment-size = 1MiB, max-record-length = 256KiB }
        balsa.limits.max-command-length = 64KiB
        """;

    private final ExportedTable table = ExportedTable.inH2();
    private final Path directory;

    ExportLifeCycleTest(@TempDir Path directory) throws SQLException {
        this.directory = directory;
    }

    /** A node and its exporter. The arguments are the node's file, and the table's name and URL. */
    static final class Sweep {
        public static void main(String[] args) throws InterruptedException {
            ExportedTable table = new ExportedTable(args[1], args[2]);
            RaftNode node = Numbers.start(Path.of(args[0]));
            table.exporter(node).start(ExportedTable::insert);
            Numbers.submit(node, new Numbers.Range(table.name(), 1, MILLION, "x".repeat(200)));
            node.awaitStop();
        }
    }

    private static LocalCluster files(int size) throws IOException {
        return CleanUp.later(LocalCluster.create("app", size, SETTINGS, List.of()));
    }

    private static RaftNode start(LocalCluster files, int id) {
        return CleanUp.later(Numbers.start(Path.of(Operator.file(files, id))));
    }

    @Test
    void ofAnExporterInEveryServerExactlyOneRunsAndAnotherTakesOver() throws Exception {
        LocalCluster files = files(3);
        List<RaftNode> nodes = new ArrayList<>(List.of(start(files, 1), start(files, 2), start(files, 3)));
        Set<RaftNode> exporting = ConcurrentHashMap.newKeySet();
        List<JdbcExporter> exporters = new ArrayList<>();
        for (RaftNode node : nodes) {
            exporters.add(CleanUp.later(table.exporter(node).start((sql, item) -> {
                exporting.add(node);
                ExportedTable.insert(sql, item);
            })));
        }

        int last = 0;
        for (int round = 0; round < 2; round++) {
            RaftNode leader = awaitLeader(nodes);
            exporting.clear();
            for (int i = 0; i < 10; i++, last += 10) {
                table.publish(nodes.get(i % nodes.size()), last + 1, last + 10);
                table.awaitNumbers(last + 10);
            }
            assertThat(exporting).containsExactly(leader);
            assertThat(exporters).allMatch(exporter -> exporter.failure().isEmpty());
            leader.close();
            nodes.remove(leader);
        }
    }

    private static RaftNode awaitLeader(List<RaftNode> nodes) {
        return await().until(
                        () -> nodes.stream()
                                .filter(node -> node.status().role() == RoleName.LEADER)
                                .toList(),
                        leaders -> leaders.size() == 1)
                .getFirst();
    }

    @Test
    void aGroupOfAHostExportsAndAnotherGroupCannotUseItsRow() throws Exception {
        LocalCluster files = CleanUp.later(LocalCluster.ofHosts("app", 1, "", List.of()));
        BalsaConfig config = BalsaConfig.load(Path.of(Operator.file(files, 1)));
        RaftHost host = CleanUp.later(RaftHost.builder(config.with("balsa.limits.submit-timeout = 1m"))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(_ -> new Numbers())
                .start());
        List<RaftNode> groups = new ArrayList<>();
        for (String name : List.of("a", "b")) {
            host.createGroup(name, "numbers").join();
            groups.add(host.node(name).join());
            table.publish(groups.getLast(), 1, 5);
        }
        table.export(groups.getFirst());
        table.awaitNumbers(5);

        awaitFailure(table.export(groups.getLast()), "not from this cluster's log");
        table.publish(groups.getFirst(), 6, 9);
        table.awaitNumbers(9);
    }

    @Test
    void aQuietTopicReleasesTheLogAndAGapStopsTheExport() throws Exception {
        RaftNode node = start(files(1), 1);
        long first = table.publish(node, 1, 3);
        try (JdbcExporter _ = table.export(node)) {
            table.awaitNumbers(3);
            compactBeyond(node, first + 100);
        }
        table.publish(node, 4, 6);
        try (JdbcExporter _ = table.export(node)) {
            table.awaitNumbers(6);
        }

        node.deleteCursor(table.name(), TIMEOUT).join();
        compactBeyond(node, table.publish(node, 7, 9) + 100);
        table.publish(node, 10, 12);
        Throwable gap = awaitFailure(table.export(node), "events are lost");
        table.awaitNumbers(6);

        table.resumeAsAdvisedBy(gap);
        table.awaitNumbers(IntStream.of(1, 2, 3, 4, 5, 6, 10, 11, 12));
    }

    private static void compactBeyond(RaftNode node, long index) {
        await().until(() -> {
            for (int i = 0; i < 24; i++) {
                Numbers.submit(node, new Numbers.Range("others", 1, 1, "x".repeat(60_000)));
            }
            node.takeSnapshot(TIMEOUT).join();
            return node.status().firstIndex() > index;
        });
    }

    @Test
    void afterARestoreItStopsOnlyIfItHasStoredLostEvents() throws Exception {
        LocalCluster files = files(1);
        RaftNode node = start(files, 1);
        JdbcExporter exporter = table.export(node);
        table.publish(node, 1, 3);
        table.awaitNumbers(3);
        backUp(files, "level");
        long quiet = Numbers.submit(node, new Numbers.Range("others", 1, 1, ""));
        await().until(() -> storedIndex() > quiet);
        exporter.close();

        node = restore(files, node, "level");
        exporter = table.export(node);
        table.publish(node, 4, 6);
        table.awaitNumbers(6);
        backUp(files, "ahead");
        table.publish(node, 7, 9);
        table.awaitNumbers(9);
        exporter.close();

        node = restore(files, node, "ahead");
        table.publish(node, 10, 12);
        try (JdbcExporter withoutUndo = table.export(node)) {
            awaitFailure(withoutUndo, "the cluster has lost events that are stored");
            table.awaitNumbers(9);
        }
        CleanUp.later(table.exporter(node)
                .onRestore((sql, index) -> sql.update("delete from items where log_index >= ?", index))
                .start(ExportedTable::insert));
        table.awaitNumbers(IntStream.of(1, 2, 3, 4, 5, 6, 10, 11, 12));
    }

    private long storedIndex() throws SQLException {
        return Checkpoint.parse(table.sql("select resume_at from balsa_exports").getFirst())
                .index();
    }

    private void backUp(LocalCluster files, String name) {
        balsa(
                "backup",
                files.directory(files.node(1)).toString(),
                directory.resolve(name + ".backup").toString());
    }

    private RaftNode restore(LocalCluster files, RaftNode old, String name) throws IOException {
        old.close();
        Files.move(files.directory(files.node(1)), files.folder().resolve(name));
        balsa("restore", directory.resolve(name + ".backup").toString(), "--config", Operator.file(files, 1));
        return start(files, 1);
    }

    private static void balsa(String... arguments) {
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(out, arguments)).as(out::toString).isZero();
    }

    @Test
    void oneCommandsEventsMayExceedTheHeap() throws Exception {
        ExportedTable large = ExportedTable.in(Database.start(Database.Kind.POSTGRES, directory));
        Program sweep = Program.java(
                        List.of("-Xmx160m"), Sweep.class, Operator.file(files(1), 1), large.name(), large.url())
                .started();

        List<String> all = List.of(Integer.toString(MILLION));
        await().atMost(TIMEOUT.multipliedBy(4))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> sweep.hasDied()
                        || large.sql("select last_value from items_id_seq").equals(all));
        assertThat(sweep.hasDied()).as(sweep::logTail).isFalse();
        await().until(() ->
                large.sql("select count(*) from items where id = number").equals(all));
        assertThat(sweep.output()).doesNotContain("has failed");
    }
}
