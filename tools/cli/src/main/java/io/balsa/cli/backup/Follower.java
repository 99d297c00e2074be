package io.balsa.cli.backup;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.CatalogueCalls;
import io.balsa.journal.backup.BackupWriter;
import io.balsa.journal.backup.GroupWriter;
import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.Backoff;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The loop of a continuous backup: it copies each log, syncs, applies the retention limits and reports. One thread, except for {@link #stop}. */
public final class Follower {
    private static final int BACKGROUND_THREADS = 4;
    private static final long SHORTEST_PARK_NS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long LONGEST_PARK_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** A move of a cursor appends to the log, so it is rarer than a sync. */
    private static final int SYNCS_PER_CURSOR_MOVE = 10;
    /** Only a newer snapshot lets retention free anything, so one is sought this many times while the log fills the size limit. */
    private static final int SNAPSHOTS_PER_SIZE_LIMIT = 4;

    /** A report names the group that is furthest behind, if by more than this. */
    private static final int SYNCS_UNTIL_LATE = 10;

    /** The files are also checked before each report. */
    private static final int SYNCS_PER_FILE_CHECK = 60;

    private final BackupWriter writer;
    private final FollowSettings settings;
    private final Consumer<String> reports;
    private final Warnings warnings;
    private final Retention retention;
    private final Set<LogCopy> copies = new LinkedHashSet<>();

    /** Those of the copies that are polled. */
    private List<LogCopy> active = List.of();

    private final long startedAtMs = System.currentTimeMillis();
    private long syncs;
    private long unsyncedBytes;
    private long reportAtNs = System.nanoTime();
    private boolean wasComplete;
    /** Whether the cluster has served this process once, so that a failure of the feed is an outage and not a refusal. */
    private boolean wasConfirmed;

    private volatile boolean isStopped;

    /** Copies from the durable position on. */
    @FunctionalInterface
    private interface Run {
        void with(CopyContext context) throws IOException;
    }

    public Follower(BackupWriter writer, FollowSettings settings, Consumer<String> reports, Consumer<String> warnings) {
        this.writer = writer;
        this.settings = settings;
        this.reports = reports;
        this.warnings = new Warnings(warnings, settings.timeout());
        retention = new Retention(writer, settings, this.warnings);
    }

    /**
     * Follows a cluster of nodes until {@link #stop}.
     *
     * @throws IOException if the directory cannot be written, the cluster has another log, or the copy has not been complete since the start
     * @throws FeedException if the cluster does not serve its feed from the start
     */
    public void follow(ReplicatedStateMachine nodes, int groupId) throws IOException {
        keepRunning(
                _ -> nodes,
                context -> run(new LogCopy("the cluster", nodes, writer.group(groupId, ""), context), null));
    }

    /** The same for the catalogue and all groups of hosts. */
    public void follow(RaftHostClient hosts) throws IOException {
        keepRunning(groupId -> clientOf(hosts, groupId), context -> {
            LogCopy catalogue = new LogCopy(
                    "the catalogue", hosts.catalogueClient(), writer.group(Catalogue.GROUP_ID, ""), context);
            run(catalogue, new GroupCopies(hosts, catalogue, writer, context, copies));
        });
    }

    private @Nullable ReplicatedStateMachine clientOf(RaftHostClient hosts, int groupId) {
        RaftClient catalogue = hosts.catalogueClient();
        if (groupId == Catalogue.GROUP_ID) {
            return catalogue;
        }
        String name = writer.durable().groups().stream()
                .filter(group -> group.id() == groupId)
                .findFirst()
                .orElseThrow()
                .name();
        Catalogue.Entry found = new CatalogueCalls(catalogue::submit, catalogue::query)
                .find(name)
                .exceptionally(_ -> null)
                .join();
        return found != null && found.spec().id() == groupId
                ? hosts.clientOf(found).join()
                : null;
    }

    /** After a lost file or a full disk it begins again at the manifest, as a new process would. */
    private void keepRunning(IntFunction<@Nullable ReplicatedStateMachine> clients, Run run) throws IOException {
        long fullAtBytes = -1;
        while (true) {
            try {
                runOnce(run);
                return;
            } catch (IOException failure) {
                Path lost = writer.lostFile();
                if (isStopped
                        || failure instanceof OtherLogException
                        || (lost == null && !writer.isDiskFull(failure))) {
                    throw failure;
                }
                writer.reopen();
                if (lost != null) {
                    warnings.accept(lost + " is missing or damaged");
                } else if (retention.freeSpace(clients)) {
                    warnings.accept("the disk of " + writer.directory()
                            + " was full; the points beyond --retain or --max-size were dropped");
                    fullAtBytes = -1;
                } else if (writer.bytes() > fullAtBytes) {
                    // A snapshot that was being copied may have taken the space.
                    fullAtBytes = writer.bytes();
                } else {
                    throw new IOException(
                            "the disk of " + writer.directory() + " is full (" + FileErrors.describe(failure)
                                    + "), and nothing can be dropped; make room there, or run balsa snapshot and start"
                                    + " again with a lower --max-size or --retain",
                            failure);
                }
            }
        }
    }

    private void runOnce(Run run) throws IOException {
        writer.groups().stream()
                .filter(GroupWriter::hasLostPoints)
                .forEach(group -> warnings.accept(BackupText.loss(writer.durable(), group)));
        retention.atStart();
        ExecutorService background = Executors.newFixedThreadPool(
                BACKGROUND_THREADS,
                Thread.ofPlatform().name("balsa-backup-", 0).daemon().factory());
        try {
            run.with(new CopyContext(settings, writer.durable().cursor(), background, warnings, writer::isDiskFull));
        } finally {
            copies.forEach(LogCopy::close);
            copies.clear();
            background.close();
        }
    }

    private void run(LogCopy first, @Nullable GroupCopies groups) throws IOException {
        copies.add(first);
        findActive();
        long syncAtNs = System.nanoTime() + settings.syncInterval().toNanos();
        Backoff idle = new Backoff(SHORTEST_PARK_NS, LONGEST_PARK_NS);
        while (!isStopped) {
            boolean hasWorked = poll(first, groups);
            if (System.nanoTime() - syncAtNs >= 0 || unsyncedBytes >= settings.bytesPerSync()) {
                sync();
                syncAtNs = System.nanoTime() + settings.syncInterval().toNanos();
                maintain(first);
                if (groups != null) {
                    groups.afterSync();
                }
                findActive();
            }
            if (hasWorked) {
                idle.reset();
            } else {
                LockSupport.parkNanos(idle.nextNs());
            }
        }
        writer.sync();
        report();
        if (writer.durable().currentAtMs() < startedAtMs) {
            throw new IOException("the backup was stopped before it had all that the cluster had acknowledged at its"
                    + " start; run it again until it reports that it is complete");
        }
    }

    private boolean poll(LogCopy first, @Nullable GroupCopies groups) throws IOException {
        boolean hasWorked = false;
        wasConfirmed |= first.isConfirmed();
        for (LogCopy copy : active) {
            try {
                hasWorked |= copy.poll();
                unsyncedBytes += copy.takeAppendedBytes();
            } catch (FeedException e) {
                if (!wasConfirmed) {
                    throw e;
                }
                warnings.accept("cannot read the log of " + copy.name() + ": " + e.getMessage());
            }
            if (copy.lag().completeAtMs() != 0 && (groups == null || copy != first)) {
                copy.writer().currentAt(copy.lag().completeAtMs());
            }
        }
        if (groups != null && groups.poll()) {
            findActive();
        }
        return hasWorked;
    }

    private void findActive() {
        active = copies.stream().filter(LogCopy::isActive).toList();
    }

    private void sync() throws IOException {
        retention.sync();
        unsyncedBytes = 0;
        boolean isComplete = writer.durable().currentAtMs() != 0;
        if (System.nanoTime() - reportAtNs >= 0 || isComplete != wasComplete) {
            wasComplete = isComplete;
            report();
        } else if (syncs % SYNCS_PER_FILE_CHECK == 0) {
            requireFiles();
        }
    }

    private void requireFiles() throws IOException {
        if (writer.lostFile() instanceof Path lost) {
            throw new IOException(lost + " is missing or damaged");
        }
    }

    private void maintain(LogCopy first) {
        long logBytes = settings.maxBytes() / SNAPSHOTS_PER_SIZE_LIMIT / copies.size();
        boolean movesCursors = first.isConfirmed() && syncs++ % SYNCS_PER_CURSOR_MOVE == 0;
        for (LogCopy copy : copies) {
            copy.measureLag();
            copy.refreshSnapshot(logBytes);
            if (movesCursors || !copy.hasTriedCursor()) {
                copy.moveCursor();
            }
        }
    }

    private void report() throws IOException {
        requireFiles();
        List<String> damaged = writer.groups().stream()
                .filter(group -> group.isDeleted() && group.isBroken())
                .map(group -> group.durable().name())
                .toList();
        reportAtNs = System.nanoTime() + settings.reportInterval().toNanos();
        long entries = copies.stream().mapToLong(copy -> copy.lag().entries()).sum();
        reports.accept(BackupText.progress(
                        writer.durable(),
                        entries,
                        System.currentTimeMillis(),
                        SYNCS_UNTIL_LATE * settings.syncInterval().toMillis())
                + (damaged.isEmpty() ? "" : "; except the deleted groups " + damaged + ", which have lost files"));
    }

    /** Has the loop sync, report and return. Any thread. */
    public void stop() {
        isStopped = true;
    }
}
