package io.balsa.archives;

import io.balsa.Replay;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.Program;
import io.balsa.journal.replay.StoredLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The data of one cluster in an archive: how its application is started, asked and written to, and what it must answer. */
abstract class Dataset {
    enum Kind {
        NODE,
        HOST;

        /** The start of the names of its configuration files and data directories. */
        String prefix() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A backup in the archive, the file with its answers, and the options of {@code balsa restore}. */
    record Backup(String source, String answers, List<String> options) {
        Backup(String source, String answers) {
            this(source, answers, List.of());
        }
    }

    /** A directory of {@code backup --follow}, and whether it has commands that the cluster has lost in a recovery. */
    record ContinuousBackup(String source, boolean isOfLostHistory) {
        static ContinuousBackup of(String source) {
            return new ContinuousBackup(source, false);
        }

        static ContinuousBackup ofLostHistory(String source) {
            return new ContinuousBackup(source, true);
        }
    }

    final Archive archive;
    final Path folder;
    final Kind kind;

    Dataset(Archive archive, String folder, Kind kind) {
        this.archive = archive;
        this.folder = archive.root().resolve(folder);
        this.kind = kind;
    }

    /** Unique in the archive. */
    String name() {
        return kind.prefix() + "s";
    }

    List<Integer> ids() {
        return Cluster.IDS;
    }

    /** The voters that a promotion has given up. */
    List<Integer> lostVoters() {
        return List.of();
    }

    /** The name of the member's configuration file in the archive. */
    String configuration(int member) {
        return kind.prefix() + member + ".conf";
    }

    /** What an operator does to the archive's data directories before their first start. */
    void prepare(Cluster cluster) throws Exception {}

    abstract AutoCloseable start(BalsaConfig config) throws IOException;

    /** The file with the answers of the started cluster. */
    abstract String answers();

    /** Asks one member's replicas the questions to which that file has the answers. */
    abstract List<String> ask(Cluster cluster, int member, String answers) throws Exception;

    /** Changes the state so that the answers show it. */
    abstract void write(Cluster cluster) throws Exception;

    abstract List<Backup> backups() throws IOException;

    /** The one that has followed this cluster; null if the archive has none. */
    @Nullable
    ContinuousBackup continuousBackup() {
        return null;
    }

    /** Checks what the archive records beside the state, such as sessions, command ids and the feed. It also runs after the write. */
    void checkHistory(Cluster cluster, boolean isWritten) throws Exception {}

    /** Checks that the running cluster rejects a voter that it has given up. @return whether the archive has one */
    boolean checkLostVoter(Cluster cluster) throws Exception {
        return false;
    }

    /** Checks the recorded replays, before any member has started. @return whether there are any */
    boolean checkReplays() throws IOException {
        return false;
    }

    /** The clients of {@code balsa cert}; empty without TLS. */
    List<String> tlsClients() throws IOException {
        return List.of();
    }

    /** Replays each member's log, and the backups of the application's two releases. */
    final <M extends StateMachine> void checkReplaysOfTwoReleases(Supplier<M> machines, Function<M, List<String>> ask)
            throws IOException {
        for (String source : List.of("node-1", "node-2", "node-3", "release1.backup", "release2.backup")) {
            String answers = source.startsWith("node") ? "log.answers" : source.replace(".backup", ".answers");
            checkReplay(source, answers, machines.get(), ask);
        }
    }

    final <M extends StateMachine> void checkReplay(
            String source, String answers, M machine, Function<M, List<String>> ask) throws IOException {
        try (var log = StoredLog.open(file(source))) {
            Replay.of(log).committedUpTo(Long.MAX_VALUE).run(machine);
        }
        Expect.lines(answers + " of " + source, lines(answers), ask.apply(machine));
    }

    final Path file(String name) {
        return archive.use(folder.resolve(name));
    }

    /** Copies a directory of the archive, for a check that changes it or needs it unchanged. */
    final Path copy(String source, String target) {
        Program.of("cp", "-R", file(source), folder.resolve(target)).run(0);
        return folder.resolve(target);
    }

    final List<String> lines(String name) throws IOException {
        return Files.readAllLines(file(name));
    }

    /** The member's data directory, as the archive has it. */
    Path directory(int member) {
        return file(kind.prefix() + "-" + member);
    }

    /** @param source the name of the backup from which that cluster was restored */
    void checkRestored(Cluster cluster, String source) throws IOException {}
}
