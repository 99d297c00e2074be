package io.balsa.cli.command;

import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.cli.console.StillBusy;
import io.balsa.cli.survey.UpgradeNotes;
import io.balsa.config.ClusterConfig;
import io.balsa.internal.divergence.DivergenceMonitor;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.journal.GroupNotes;
import io.balsa.internal.host.restore.HostRestore;
import io.balsa.internal.host.server.Shard;
import io.balsa.internal.statemachine.SchemaHistory;
import io.balsa.journal.ChronicleJournal;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.chronicle.NewDirectory;
import io.balsa.journal.snapshot.HostBackupFile;
import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.agrona.concurrent.SystemEpochClock;
import org.jspecify.annotations.Nullable;

/** What {@code balsa backup} and {@code balsa restore} do for a host. */
final class HostBackups {
    private static final String TAKE_SNAPSHOTS = "run balsa group snapshot";

    private static final int SHOWN_GROUPS = 10;

    private final PrintWriter out;
    private final PrintWriter err;

    HostBackups(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.err = err;
    }

    /** @param barrier null if the copy may be stale */
    void backUp(
            Path directory,
            Path file,
            @Nullable BackupBarrier barrier,
            ConnectionOptions connection,
            boolean allowsDisputed)
            throws IOException, Failure {
        GroupNotes before = notesIn(directory);
        HostBackupFile backup;
        try (StillBusy busy = new StillBusy(err, "copying");
                HeldFeeds held = new HeldFeeds(directory, barrier, connection, this::warn)) {
            backup = HostBackupFile.copyNewest(
                    directory,
                    file,
                    new HostBackupFile.Selection(Catalogue.GROUP_ID, id -> barrier == null || barrier.covers(id)),
                    held,
                    this::warn);
        } catch (HostBackupFile.NoSnapshot none) {
            throw new UserError(
                    directory + " has no intact snapshot of the catalogue; " + TAKE_SNAPSHOTS + " and back up again. "
                            + UpgradeNotes.BACKUP_WITHOUT_SNAPSHOT,
                    none);
        }
        HostRestore content;
        try {
            content = new HostRestore(List.of(sourceOf(file, backup)));
            refuseDiverged(content, before, notesIn(directory), allowsDisputed);
            if (barrier != null) {
                barrier.require(backup.heads());
            }
        } catch (Failure | IOException | UserError refused) {
            Files.delete(file);
            throw refused;
        }
        warnOfNewerGroups(content);
        report(file, backup, content, before);
        if (barrier == null) {
            reportExtents(backup, content);
        }
    }

    private void reportExtents(HostBackupFile backup, HostRestore content) {
        Map<Integer, String> names = new HashMap<>(Map.of(Catalogue.GROUP_ID, "the catalogue"));
        content.present()
                .forEach(group -> names.put(group.spec().id(), group.spec().name()));
        backup.heads().forEach((groupId, head) -> {
            if (names.containsKey(groupId)) {
                out.println("  " + names.get(groupId) + ": " + BackupCommand.extentOf(head));
            }
        });
        out.flush();
        warn(BackupCommand.STALE);
    }

    private void report(Path file, HostBackupFile backup, HostRestore content, @Nullable GroupNotes notes) {
        LongSummaryStatistics times = backup.heads().values().stream()
                .mapToLong(SnapshotHead::clusterTimeMs)
                .map(TimeStamps::millis)
                // A log has no cluster time before its first command.
                .filter(timeMs -> timeMs != 0)
                .summaryStatistics();
        List<Catalogue.Entry> missing = content.missing();
        int count = content.present().size();
        String changed = times.getCount() == 0
                ? ""
                : ", last changed between " + Instant.ofEpochMilli(times.getMin()) + " and "
                        + Instant.ofEpochMilli(times.getMax());
        out.println(
                file + " has the catalogue and " + count + " of its " + (count + missing.size()) + " groups" + changed);
        if (!missing.isEmpty()) {
            out.println("the others have no snapshot here; a restore needs them from the backups of other hosts:");
            out.println(describe(missing.subList(0, Math.min(SHOWN_GROUPS, missing.size()))));
            if (missing.size() > SHOWN_GROUPS) {
                out.println("  and " + (missing.size() - SHOWN_GROUPS) + " more");
            }
            if (notes == null || missing.stream().anyMatch(group -> hasSchema(notes, group))) {
                out.println(UpgradeNotes.BACKUP_WITHOUT_SNAPSHOT);
            }
        }
    }

    private static boolean hasSchema(GroupNotes notes, Catalogue.Entry group) {
        return notes.note(group.spec().id(), SchemaHistory.NOTE).length > 0;
    }

    private static @Nullable GroupNotes notesIn(Path directory) {
        return GroupNotes.read(name -> {
            try {
                return Files.readAllBytes(directory.resolve(name));
            } catch (IOException unreadable) {
                return null;
            }
        });
    }

    /** A replica may be fenced or repaired during the copy. It writes its note before the snapshot of its wrong state. */
    private void refuseDiverged(
            HostRestore content, @Nullable GroupNotes before, @Nullable GroupNotes after, boolean allowsDisputed) {
        if (before == null || after == null) {
            warn("this directory does not show whether a replica has diverged; check the metric"
                    + " balsa_divergence_fenced");
            return;
        }
        Set<String> fenced = namesWith(DivergenceMonitor.NOTE, before, content);
        fenced.addAll(namesWith(DivergenceMonitor.NOTE, after, content));
        if (!fenced.isEmpty()) {
            throw new UserError("this host's replicas of " + fenced
                    + " have diverged from the other members, so their snapshots may hold a wrong state; back"
                    + " up another host, or wait until they are repaired");
        }
        Set<String> disputed = namesWith(DivergenceMonitor.DISPUTE_NOTE, after, content);
        disputed.addAll(namesWith(DivergenceMonitor.DISPUTE_NOTE, before, content));
        if (!disputed.isEmpty()) {
            String state = "this host's state of " + disputed;
            if (!allowsDisputed) {
                throw BackupCommand.disputed(state);
            }
            warn(state + BackupCommand.DISPUTED);
        }
    }

    private static Set<String> namesWith(String note, GroupNotes notes, HostRestore content) {
        Set<String> names = new TreeSet<>();
        if (DivergenceMonitor.isFenceNote(notes.note(Catalogue.GROUP_ID, note))) {
            names.add("the catalogue");
        }
        for (Catalogue.Entry group : content.present()) {
            if (DivergenceMonitor.isFenceNote(notes.note(group.spec().id(), note))) {
                names.add(group.spec().name());
            }
        }
        return names;
    }

    static HostRestore read(List<Path> files) throws IOException {
        List<HostRestore.Backup> backups = new ArrayList<>();
        for (Path file : files) {
            backups.add(sourceOf(file, HostBackupFile.read(file)));
        }
        return new HostRestore(backups);
    }

    static void requireMember(StoppedNode host) {
        ClusterConfig cluster = host.config().cluster();
        if (cluster.initialMembers().voters().stream().noneMatch(voter -> voter.id() == cluster.nodeId())) {
            throw new UserError("balsa.cluster.members does not name host " + cluster.nodeId()
                    + "; list the same hosts in the file of each host that is restored");
        }
    }

    /** @param isPartial whether groups without a snapshot are left out; else they are an error */
    void restore(HostRestore restore, StoppedNode host, boolean isPartial) throws IOException {
        ClusterConfig cluster = host.config().cluster();
        List<Catalogue.Entry> missing = restore.missing();
        if (!missing.isEmpty() && !isPartial) {
            throw new UserError("no backup has a snapshot of these groups:\n" + describe(missing)
                    + "\nadd a backup of one of their hosts, or pass --skip-missing to restore without them");
        }
        if (!missing.isEmpty()) {
            warn("these groups have no snapshot, and are left out:\n" + describe(missing));
        }
        warnOfNewerGroups(restore);
        int replicas = write(restore, host);
        restore.describeGaps().forEach(this::warn);
        if (restore.mayHaveTimers()) {
            warn(LogRestore.OVERDUE_TIMERS);
        }
        out.println("host " + cluster.nodeId() + " of " + cluster.name() + " begins with replicas of " + replicas
                + " of " + restore.present().size() + " groups in " + host.directory());
    }

    /** Whether the host of a data directory has a replica with a note of {@link DivergenceMonitor}. */
    static boolean hasNote(Path directory, HostRestore content, String note) {
        GroupNotes notes = notesIn(directory);
        return notes != null && !namesWith(note, notes, content).isEmpty();
    }

    static boolean hasNote(Path directory, int groupId, String note) {
        GroupNotes notes = notesIn(directory);
        return notes != null && DivergenceMonitor.isFenceNote(notes.note(groupId, note));
    }

    /** A note of a group on a stopped host. */
    static byte @Nullable [] noteOf(Path directory, int groupId, String note) {
        GroupNotes notes = notesIn(directory);
        if (notes == null) {
            throw new UserError(directory + " has no readable copy of its groups' notes; run balsa journal verify");
        }
        return notes.note(groupId, note);
    }

    /** Until the directory is whole the host does not start. */
    static int write(HostRestore restore, StoppedNode host) throws IOException {
        ChronicleJournal.check(host.config());
        try (NewDirectory made = NewDirectory.begin(host.directory())) {
            Journal journal = ChronicleJournal.open(
                    Shard.identity(host.config()),
                    host.config().section(JournalConfig.class).in(made.path()));
            int replicas = restore.writeTo(journal, host.config(), SystemEpochClock.INSTANCE);
            made.finish();
            return replicas;
        }
    }

    private static HostRestore.Backup sourceOf(Path file, HostBackupFile backup) {
        return new HostRestore.Backup(file.toString(), backup.heads(), backup::open);
    }

    private static String describe(List<Catalogue.Entry> groups) {
        return groups.stream()
                .map(group -> "  " + group.spec().name() + ", on the hosts " + group.hosts())
                .collect(Collectors.joining("\n"));
    }

    private void warnOfNewerGroups(HostRestore restore) {
        List<Integer> ids = restore.newerThanCatalogue();
        if (!ids.isEmpty()) {
            warn("the groups with the ids " + ids + " were created after the snapshot of the catalogue, and are not"
                    + " restored; to include them, back up the running host again");
        }
    }

    private void warn(String text) {
        err.println("balsa: warning: " + text);
        err.flush();
    }
}
