package io.balsa.journal;

import io.balsa.config.BalsaConfig;
import io.balsa.config.ClusterConfig;
import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.journal.chronicle.NewDirectory;
import io.balsa.journal.scrub.ScrubConfig;
import io.balsa.journal.snapshot.BundledSnapshots;
import io.balsa.journal.snapshot.SnapshotFiles;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.SnapshotStore;
import java.nio.file.Path;
import java.util.Properties;

/**
 * Opens a node's write-ahead log on disk, built on Chronicle Queue. Pass {@code ChronicleJournal::open} to
 * {@code RaftNode.Builder.journal}.
 */
public final class ChronicleJournal {
    /** The group in the identity of a host's journal, which holds the logs of all its groups. */
    static final int HOST_GROUP_ID = Integer.MAX_VALUE;
    /** A host wraps an entry in a record with a header of 24 bytes, and that in an entry of its own. */
    private static final int HOST_OVERHEAD = EntryFrame.HEADER_LENGTH + 24;

    private ChronicleJournal() {}

    /**
     * Opens the journal that the configuration describes; see {@link #open(NodeIdentity, JournalConfig)}. Unlike that method, it
     * opens the damaged journal of a node or a host, which then repairs it.
     *
     * @throws JournalException also when the longest command would not fit into a record
     */
    public static Journal open(NodeIdentity identity, BalsaConfig config) {
        check(config, overheadOf(identity));
        ScrubConfig scrub = config.section(ScrubConfig.class);
        Properties contact = ContactFile.valuesOf(config);
        RecordJournal journal = open(identity, config.section(JournalConfig.class), true);
        ContactFile.write(config.section(JournalConfig.class).directory(), contact);
        journal.scrubber().start(identity.nodeId(), scrub);
        return journal;
    }

    /**
     * Starts to load Chronicle Queue's classes on another thread, and returns at once. Optional: a program that calls this first thing has them
     * loaded while it reads its configuration, and its node starts sooner.
     */
    public static void preload() {
        ChronicleRecordStore.preload();
    }

    /**
     * Validates the configuration without opening anything.
     *
     * @throws JournalException as {@link #open} does
     */
    public static void check(BalsaConfig config) {
        check(config, 0);
    }

    /**
     * As {@link #check(BalsaConfig)}, and also compares the configuration with the owner of its data directory, if that exists.
     *
     * @hidden Internal, not part of the API.
     */
    public static void checkStart(BalsaConfig config) {
        Path directory = config.section(JournalConfig.class).directory();
        ClusterConfig cluster = config.cluster();
        int groupId = IdentityNote.isOfHost(directory) ? HOST_GROUP_ID : cluster.groupId();
        NodeIdentity identity = new NodeIdentity(cluster.name(), groupId, cluster.nodeId());
        check(config, overheadOf(identity));
        try {
            IdentityNote.checkOwner(directory, identity);
        } catch (JournalException failure) {
            throw named(directory.toString(), failure);
        }
    }

    private static int overheadOf(NodeIdentity identity) {
        return identity.groupId() == HOST_GROUP_ID ? HOST_OVERHEAD : 0;
    }

    private static void check(BalsaConfig config, int overhead) {
        JournalConfig journal = config.section(JournalConfig.class);
        int longest = EntryFrame.frameLength(config.limits().maxCommandLength()) + overhead;
        if (longest > RecordJournal.maxEntryLength(journal)) {
            throw new JournalException("a command of balsa.limits.max-command-length does not fit into a record of"
                    + " balsa.journal.max-record-length; raise that above "
                    + (longest + journal.maxRecordLength() - RecordJournal.maxEntryLength(journal))
                    + " bytes, or lower the other");
        }
    }

    /**
     * Opens the journal in a directory, recovers its content, and starts a new incarnation. Any thread may call this; afterwards only the
     * node's event loop uses the journal.
     *
     * @throws JournalException when the directory is in use, belongs to another node, is damaged, was not restored to its end, or has no
     *     room; the message names the directory
     */
    public static Journal open(NodeIdentity identity, JournalConfig config) {
        RecordJournal journal = open(identity, config, false);
        journal.scrubber().start(identity.nodeId(), ScrubConfig.DEFAULT);
        return journal;
    }

    static RecordJournal open(NodeIdentity identity, JournalConfig config, boolean isRepaired) {
        NewDirectory.requireNoneBegun(config.directory());
        ChronicleRecordStore store = ChronicleRecordStore.open(config, identity.nodeId());
        try {
            preload();
            return new RecordJournal(
                    store,
                    identity,
                    config,
                    new OwnThreads(identity.nodeId()),
                    () -> openSnapshots(identity, config, store),
                    isRepaired);
        } catch (JournalException failure) {
            store.close();
            throw named(config.directory().toString(), failure);
        } catch (RuntimeException | Error failure) {
            store.close();
            throw failure;
        }
    }

    private static SnapshotStore openSnapshots(
            NodeIdentity identity, JournalConfig config, ChronicleRecordStore store) {
        SnapshotFiles files = SnapshotFiles.open(config.directory(), store.spareRoom(), store.deleter());
        return identity.groupId() == HOST_GROUP_ID ? new BundledSnapshots(files) : files;
    }

    /** The log over a store knows nothing of directories. */
    private static JournalException named(String directory, JournalException failure) {
        String message = String.valueOf(failure.getMessage());
        return message.contains(directory) ? failure : new JournalException(directory + ": " + message, failure);
    }
}
