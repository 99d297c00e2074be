package io.balsa.cli.command;

import io.balsa.config.BalsaConfig;
import io.balsa.config.ClusterConfig;
import io.balsa.internal.membership.History;
import io.balsa.internal.membership.OwnIncarnation;
import io.balsa.internal.membership.SurvivingLog;
import io.balsa.journal.ChronicleJournal;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.JournalDump;
import io.balsa.journal.snapshot.SnapshotFiles;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import java.io.IOException;
import java.nio.file.Path;

/** A node that does not run, by its configuration. */
record StoppedNode(BalsaConfig config) {
    static StoppedNode of(Path configuration) {
        return new StoppedNode(NodeFile.load(configuration));
    }

    Path directory() {
        return config.section(JournalConfig.class).directory();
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
}
