package io.balsa.internal.host.restore;

import io.balsa.config.BalsaConfig;
import io.balsa.config.HostConfig;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.host.server.Shard;
import io.balsa.internal.repair.OfflineRebuild;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import io.balsa.spi.LogEnd;
import io.balsa.spi.SnapshotHead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Makes the damaged journal of a stopped host readable for a recovery. Each group keeps its log up to the first lost entry, and its vote and
 * floor, so the host may also rejoin its cluster. The damaged segments are purged, with the entries after a lost one.
 */
public final class HostSalvage {
    private HostSalvage() {}

    /**
     * Returns once that is durable, and closes the journal.
     *
     * @param snapshots the newest intact one of each group, by its id
     */
    public static void run(Journal underlying, BalsaConfig config, Map<Integer, SnapshotHead> snapshots) {
        SharedJournal.Settings settings = Shard.journalSettings(config.section(HostConfig.class));
        try (underlying;
                SharedJournal journal = SharedJournal.open(underlying, settings)) {
            long found = journal.damageFound();
            await(journal, found, () -> !journal.isSyncing());
            List<OfflineRebuild> rebuilds = new ArrayList<>();
            for (int groupId : journal.groups()) {
                Journal view = journal.open(groupId);
                LogEnd floor = view.recovered().floor();
                if (floor != null) {
                    rebuilds.add(new OfflineRebuild(view, floor, snapshots.get(groupId)));
                }
            }
            await(journal, found, () -> {
                rebuilds.removeIf(OfflineRebuild::poll);
                return rebuilds.isEmpty();
            });
            journal.abandonDamagedLogs();
            await(journal, found, () -> journal.damageRepaired() == found);
            // The files are deleted once a write after the purge is durable.
            journal.probe();
            OfflineSync.await(journal);
        }
    }

    private static void await(SharedJournal journal, long found, BooleanSupplier isDone) {
        while (!isDone.getAsBoolean()) {
            if (journal.isDiskFull()) {
                throw new JournalException("the disk is full; free some space, and run this command again");
            }
            if (journal.damageFound() > found) {
                throw new JournalException(
                        "more of the journal has been damaged; check the disk, and run this command again");
            }
            OfflineSync.pauseAndStep(journal);
        }
    }
}
