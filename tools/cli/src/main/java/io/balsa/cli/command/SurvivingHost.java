package io.balsa.cli.command;

import io.balsa.cli.console.StillBusy;
import io.balsa.cli.survey.HostsStatus;
import io.balsa.internal.host.restore.HostRecovery;
import io.balsa.internal.host.restore.HostSalvage;
import io.balsa.internal.host.restore.StoppedHost;
import io.balsa.internal.host.restore.SurvivorReport;
import io.balsa.internal.host.server.Shard;
import io.balsa.internal.membership.Intent;
import io.balsa.internal.membership.SurvivingLog;
import io.balsa.internal.membership.Survivors;
import io.balsa.internal.membership.Timeline;
import io.balsa.internal.security.PrivateFiles;
import io.balsa.journal.ChronicleJournal;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.JournalDump;
import io.balsa.journal.JournalHistory;
import io.balsa.journal.snapshot.SnapshotFiles;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import org.agrona.concurrent.SystemEpochClock;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** What {@code balsa recover} does for a host. */
final class SurvivingHost {
    /** A million groups fit. A longer file was named by mistake. */
    private static final long MAX_REPORT_BYTES = 1 << 30;

    private final StoppedNode files;
    private final StoppedHost host;
    private final SurvivorReport report;
    private final CommandLine command;
    private final RecoveryResult result;

    private SurvivingHost(
            StoppedNode files, StoppedHost host, SurvivorReport report, CommandLine command, RecoveryResult result) {
        this.result = result;
        this.files = files;
        this.host = host;
        this.report = report;
        this.command = command;
    }

    /** Checks and describes the directory. @return null if it is damaged */
    static @Nullable SurvivingHost read(StoppedNode files, CommandLine command, RecoveryResult result)
            throws IOException {
        Path directory = files.directory();
        try (StillBusy busy = new StillBusy(command.getErr(), "reading the journal")) {
            if (!JournalDump.summarize(directory, command.getOut(), new JournalCommand.Groups())) {
                return null;
            }
            Map<Integer, SnapshotHead> heads = SnapshotFiles.checkGroups(directory, line -> {});
            StoppedHost host = new StoppedHost(files.config(), heads);
            NodeIdentity owner = JournalDump.read(directory, new JournalHistory.Listener() {
                @Override
                public void onEntry(EntryFrame entry) {
                    host.add(entry);
                }
            });
            if (!owner.equals(Shard.identity(files.config()))) {
                throw new UserError(directory + " belongs to host " + owner.nodeId() + " of " + owner.clusterName()
                        + "; name the file of that host");
            }
            List<String> unrepaired = host.unrepaired();
            if (!unrepaired.isEmpty()) {
                result.warn(
                        command.getOut(),
                        "INCOMPLETE",
                        "a recovery gives up the entries that this host has still to repair in "
                                + String.join(", ", unrepaired));
            }
            SurvivorReport report =
                    host.report(id -> SnapshotFiles.openOfGroup(directory, id, Objects.requireNonNull(heads.get(id))));
            return new SurvivingHost(files, host, report, command, result);
        }
    }

    /** Removes the damage from the journal, after copying the directory. */
    static void salvage(StoppedNode files, @Nullable Path copyTo, CommandLine command, RecoveryResult result)
            throws IOException {
        Path directory = files.directory();
        RecoveryCopy copy = new RecoveryCopy(directory, copyTo, "-damaged");
        try (StillBusy busy = new StillBusy(command.getErr(), "copying and salvaging " + directory)) {
            if (JournalDump.summarize(directory, command.getOut(), null)) {
                throw new UserError("the journal in " + directory + " is not damaged; leave out --salvage");
            }
            copy.make();
            Map<Integer, SnapshotHead> heads = SnapshotFiles.checkGroups(directory, line -> {});
            HostSalvage.run(
                    ChronicleJournal.open(Shard.identity(files.config()), files.config()), files.config(), heads);
        }
        command.getOut().println("the journal is salvaged; now run balsa recover without --salvage");
        command.getOut().println("a copy of its previous data is in " + copy.path());
        result.changed(RecoveryResult.Outcome.SALVAGED, copy);
    }

    void writeReport(Path file) throws IOException {
        if (Files.exists(file)) {
            throw new UserError(file + " exists already; name a new file");
        }
        PrivateFiles.write(file, report.encode());
        result.report(file);
        command.getOut()
                .println("nothing was changed; copy " + file
                        + " to all survivors, and give each of them all reports with --survivors");
    }

    /**
     * @param reports of all survivors; empty if this host is the only one
     * @param intents gets the catalogue's log and survivors before anything is changed
     */
    void recover(
            List<Path> reports,
            boolean isMeant,
            @Nullable Path copyTo,
            BiFunction<SurvivingLog, Survivors, Intent> intents)
            throws IOException {
        boolean isAlone = reports.isEmpty();
        HostRecovery recovery = new HostRecovery(isAlone ? List.of(report) : readReports(reports));
        recovery.check(host);
        PrintWriter out = command.getOut();
        describe(recovery, out);
        result.groups(recovery.hostIds(), recovery.recovered(), recovery.lost());
        result.recovery(recovery.name());
        if (!isMeant) {
            out.println("nothing was changed; add --yes to recover"
                    + (isAlone ? ". If other hosts survived too, begin with --report on each instead" : ""));
            return;
        }
        Intent intent = intents.apply(host.catalogueLog(), recovery.hosts());
        Timeline history;
        // A copy with the recovery's name is of an attempt with the same reports, and so of the same logs.
        RecoveryCopy copy = new RecoveryCopy(files.directory(), copyTo, isAlone ? "" : "-" + recovery.name());
        try (StillBusy busy = new StillBusy(command.getErr(), "copying and recovering " + files.directory())) {
            ChronicleJournal.check(files.config());
            if (isAlone || !Files.exists(copy.path())) {
                copy.make();
            }
            Journal journal = ChronicleJournal.open(
                    Shard.identity(files.config()), files.config().section(JournalConfig.class));
            history = recovery.writeTo(journal, host, SystemEpochClock.INSTANCE, intent);
        }
        out.println("host " + files.config().cluster().nodeId()
                + (isAlone
                        ? " is a cluster of its own"
                        : " is ready for recovery " + recovery.name()
                                + "; start the survivors once each of them has reported the same recovery"));
        result.history(out, history);
        out.println("a copy of its previous data is in " + copy.path());
        result.changed(RecoveryResult.Outcome.RECOVERED, copy);
    }

    private static List<SurvivorReport> readReports(List<Path> files) throws IOException {
        List<SurvivorReport> reports = new ArrayList<>();
        for (Path file : files) {
            if (!Files.isRegularFile(file) || Files.size(file) > MAX_REPORT_BYTES) {
                throw new UserError(
                        file + " is not a report; for hosts, --survivors takes the files that --report wrote");
            }
            reports.add(SurvivorReport.decode(Files.readAllBytes(file), file.toString()));
        }
        return reports;
    }

    private static void describe(HostRecovery recovery, PrintWriter out) {
        out.println("the catalogue and "
                + HostsStatus.count(recovery.recovered().size(), "group") + " continue on the hosts "
                + recovery.hostIds() + ", each from its most up-to-date log; everything in that counts as committed");
        out.println("entries that it lacks are lost, also if they were acknowledged");
        List<String> lost = recovery.lost();
        if (!lost.isEmpty()) {
            out.println("no survivor has the data of these groups; they stay unavailable until you delete them:");
            lost.forEach(name -> out.println("  " + name));
        }
    }
}
