package io.balsa.simulator.machine;

import io.balsa.api.Membership;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.host.restore.HostRecovery;
import io.balsa.internal.host.restore.StoppedHost;
import io.balsa.internal.host.restore.SurvivorReport;
import io.balsa.internal.membership.History;
import io.balsa.internal.membership.Intent;
import io.balsa.internal.membership.OfflineLog;
import io.balsa.internal.membership.OwnIncarnation;
import io.balsa.internal.membership.StopNote;
import io.balsa.internal.membership.SurvivingLog;
import io.balsa.internal.membership.Survivors;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.JournalSource;
import io.balsa.journal.RecordJournal;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.LogSource;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The steps of {@code balsa recover} on the simulated disk of a stopped node or host, by the code that it runs. They take no simulated time. */
public final class OfflineRecovery {
    private final Hardware hardware;
    private final NodeIdentity identity;
    private final JournalConfig config;

    public OfflineRecovery(Hardware hardware, NodeIdentity identity, JournalConfig config) {
        this.hardware = hardware;
        this.identity = identity;
        this.config = config;
        hardware.snapshots.open();
    }

    /** @param file the members as the node's file names them */
    public SurvivingLog readNode(Membership file) {
        List<SnapshotHead> heads = hardware.snapshots.list();
        try (RecordJournal copy = open(hardware.store.copy())) {
            return new SurvivingLog(
                    identity.nodeId(),
                    file,
                    copy.recovered(),
                    heads.isEmpty() ? null : heads.getFirst(),
                    copy.note(OwnIncarnation.NOTE),
                    copy.note(History.NOTE));
        }
    }

    public void recoverNode(Survivors survivors, Membership file) throws IOException {
        try (RecordJournal journal = open(hardware.store)) {
            OfflineLog log = new OfflineLog(journal, hardware.clock::wallMs);
            if (survivors.ids().size() == 1) {
                log.goOnAlone(identity.nodeId(), file);
            } else {
                log.goOnWith(survivors, identity.nodeId(), file);
            }
        }
    }

    /** With {@code --standby}, which treats a single learner as it does several. */
    public void promote(Survivors survivors, Membership file) throws IOException {
        try (RecordJournal journal = open(hardware.store)) {
            new OfflineLog(journal, hardware.clock::wallMs).goOnWith(survivors, identity.nodeId(), file);
        }
    }

    /** @param isPromotion whether it is done as with {@code --standby} */
    public void recoverAlone(Membership file, Intent intent, boolean isPromotion) throws IOException {
        Survivors alone = new Survivors(List.of(readNode(file).survivor()));
        try (RecordJournal journal = open(hardware.store)) {
            OfflineLog log = new OfflineLog(journal, hardware.clock::wallMs).intending(intent);
            if (isPromotion) {
                log.goOnWith(alone, identity.nodeId(), file);
            } else {
                log.goOnAlone(identity.nodeId(), file);
            }
        }
    }

    /** With {@code --resume}. */
    public void resume() {
        try (RecordJournal journal = open(hardware.store)) {
            StopNote.of(journal.note(StopNote.NOTE)).resumed(false).keepIn(journal);
            journal.awaitNotes();
        }
    }

    public StoppedHost readHost(BalsaConfig file) throws IOException {
        Map<Integer, SnapshotHead> heads = new TreeMap<>();
        for (int groupId : hardware.snapshots.openGroups()) {
            hardware.snapshots.ofGroup(groupId).list().stream().findFirst().ifPresent(head -> heads.put(groupId, head));
        }
        StoppedHost host = new StoppedHost(file, heads);
        LogSource none = new CopiedSnapshots(hardware.snapshots);
        try (LogSource journal = JournalSource.of(hardware.store.copy(), none, groupId -> none);
                LogSource.Entries blocks = journal.read(journal.firstIndex())) {
            for (EntryFrame block = blocks.next(); block != null; block = blocks.next()) {
                host.add(block);
            }
        }
        return host;
    }

    /** As another host reads it from the file. */
    public SurvivorReport report(BalsaConfig file) throws IOException {
        SurvivorReport report = readHost(file).report(groupId -> {
            SimSnapshots ofGroup = hardware.snapshots.ofGroup(groupId);
            SnapshotStore.Content content = ofGroup.open(ofGroup.list().getFirst());
            // ObservedStateMachine puts the index before the catalogue's state.
            content.state().skipNBytes(Long.BYTES);
            return content;
        });
        return SurvivorReport.decode(report.encode(), "the report of host " + identity.nodeId());
    }

    public void recoverHost(HostRecovery recovery, BalsaConfig file) throws IOException {
        StoppedHost host = readHost(file);
        recovery.check(host);
        recovery.writeTo(open(hardware.store), host, hardware.clock::wallMs, Intent.REPLACE);
    }

    private RecordJournal open(SimStore store) {
        store.onOpenedOffline();
        return new RecordJournal(store, identity, config, new OfflineRestore.AtOnce(store), () -> hardware.snapshots);
    }
}
