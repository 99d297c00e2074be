package io.balsa.simulator.machine;

import io.balsa.journal.Durability;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.RecordJournal;
import io.balsa.spi.NodeIdentity;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A value that a client may store: the last record of another directory's journal, which is longer than those of most runs. A recovery that
 * took it for a record of its own would conclude that acknowledged entries are missing.
 */
final class LookAlike {
    private static final int LENGTH = 1 << 20;
    private static final byte[] RECORD = lastRecord();

    private LookAlike() {}

    /** Puts it into the content of a file, within the sector that begins at that offset. Both ends of the sector stay as they are. */
    static void putInto(byte[] content, int sector) {
        System.arraycopy(RECORD, 0, content, sector + StoredSegment.SECTOR / 2, RECORD.length);
    }

    private static byte[] lastRecord() {
        Chance chance = new Chance(-1);
        SimStore store = new SimStore(chance, new DiskFaults(chance), 2 * LENGTH);
        JournalConfig config = JournalConfig.of(Path.of("simulated")).withDurability(Durability.PAGE_CACHE);
        try (RecordJournal journal =
                new RecordJournal(store, new NodeIdentity("another", 0, 1), config, Rehearsal.NO_THREADS)) {
            for (long position = 0; position < LENGTH; ) {
                position = journal.storeVote(1, 1);
            }
            byte[] content = store.content(store.segments().getLast());
            return Arrays.copyOfRange(content, store.offset(), content.length);
        }
    }
}
