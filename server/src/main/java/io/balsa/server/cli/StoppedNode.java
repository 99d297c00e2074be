package io.balsa.server.cli;

import io.balsa.config.BalsaConfig;
import io.balsa.config.ClusterConfig;
import io.balsa.incarnation.History;
import io.balsa.incarnation.OwnIncarnation;
import io.balsa.journal.ChronicleJournal;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.JournalDump;
import io.balsa.journal.chronicle.NewDirectory;
import io.balsa.journal.snapshot.SnapshotFiles;
import io.balsa.offline.SurvivingLog;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A node that does not run, by its configuration. */
record StoppedNode(BalsaConfig config) {
    static StoppedNode of(Path configuration) {
        return new StoppedNode(NodeFile.load(configuration));
    }

    Path directory() {
        return config.section(JournalConfig.class).directory();
    }

    void requireNew() {
        if (Files.exists(directory())) {
            throw new UserError(
                    directory() + " exists already; a node that is restored begins without one: move it away,"
                            + " or name another in balsa.journal.directory");
        }
    }

    /** @throws io.balsa.spi.JournalException when the node runs, or its journal is damaged */
    Journal open() {
        return openIn(directory());
    }

    /** The same in another directory than its own. */
    Journal openIn(Path other) {
        ClusterConfig cluster = config.cluster();
        ChronicleJournal.check(config);
        return ChronicleJournal.open(
                new NodeIdentity(cluster.name(), cluster.groupId(), cluster.nodeId()),
                config.section(JournalConfig.class).in(other));
    }

    /** How far its log reaches. Changes nothing. */
    SurvivingLog log() throws IOException {
        ClusterConfig cluster = config.cluster();
        return new SurvivingLog(
                cluster.nodeId(),
                cluster.initialMembers(),
                JournalDump.held(directory()),
                SnapshotFiles.newest(directory()),
                JournalDump.note(directory(), OwnIncarnation.NOTE),
                JournalDump.note(directory(), History.NOTE));
    }

    /** Where {@link #copy} puts it. */
    Path beside(String suffix) {
        Path own = directory().toAbsolutePath();
        return own.resolveSibling(own.getFileName() + suffix);
    }

    /** Copies the whole data directory beside itself, also what it only links to. The copy appears as a whole, and is durable then. */
    Path copy(String suffix) throws IOException {
        Path from = directory().toAbsolutePath();
        Path to = beside(suffix);
        if (Files.exists(to)) {
            throw new UserError(to + " exists already; it is the copy of an earlier attempt: move it away first");
        }
        try (NewDirectory copy = NewDirectory.begin(to);
                Stream<Path> files = Files.walk(from, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                Files.copy(file, copy.path().resolve(from.relativize(file)));
            }
            copy.finish();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return to;
    }
}
