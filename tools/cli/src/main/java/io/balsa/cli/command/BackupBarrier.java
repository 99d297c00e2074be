package io.balsa.cli.command;

import io.balsa.RaftClient;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.Member;
import io.balsa.cli.backup.EndQuestion;
import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.cli.console.StillBusy;
import io.balsa.cli.survey.StatusProbe;
import io.balsa.cli.survey.StoredHistory;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.CatalogueCalls;
import io.balsa.internal.membership.HistoryId;
import io.balsa.journal.ContactFile;
import io.balsa.journal.JournalDump;
import io.balsa.journal.chronicle.DirectoryLock;
import io.balsa.spi.Backoff;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Proves that a backup file has every command that was acknowledged before it began. The leader of each log confirms with a majority where that
 * ends, the member of the data directory takes a snapshot up to there, and the copy is compared with those ends. One thread.
 */
final class BackupBarrier {
    static final String ALLOW_STALE = "--allow-stale";

    private static final int GROUPS_AT_ONCE = 64;
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Path directory;
    private final NodeIdentity member;
    private final Map<Integer, Log> logs = new HashMap<>();
    private final Map<Integer, Catalogue.Entry> groups = new HashMap<>();

    private BackupBarrier(Path directory) throws IOException {
        this.directory = directory;
        member = JournalDump.identity(directory);
    }

    /** Returns once the member of the directory has a snapshot of each of its logs that reaches the barrier. */
    static BackupBarrier pass(Path directory, ConnectionOptions options) throws Failure, IOException {
        BackupBarrier barrier = new BackupBarrier(directory);
        if (!DirectoryLock.isHeld(directory)) {
            throw unproven("the member of " + directory + " does not run. Start it, or back up another member. To keep"
                    + " all that a stopped member has, copy its directory, from which balsa restore can restore");
        }
        boolean isGiven = options.hasFile() || options.hasAddress();
        if (!options.hasFile()) {
            barrier.findMember(options);
        }
        try (ClusterConnection connection = connect(options, isGiven)) {
            barrier.takeSnapshots(connection, options.config().cluster().name());
        } catch (Failure | FeedException failure) {
            throw unproven(String.valueOf(failure.getMessage()));
        }
        return barrier;
    }

    private static Failure unproven(String reason) {
        return new Failure("no backup was written, because it might lack acknowledged commands: " + reason
                + "\nTo copy the newest snapshot as it is, add " + ALLOW_STALE);
    }

    private static ClusterConnection connect(ConnectionOptions options, boolean isGiven) throws Failure {
        try {
            return options.connect();
        } catch (Failure | UserError failure) {
            if (isGiven) {
                throw failure;
            }
            throw new Failure(failure.getMessage() + "\nTo call the member with its present settings, add --config"
                    + " and its configuration file");
        }
    }

    private void findMember(ConnectionOptions options) throws IOException, Failure {
        if (ContactFile.read(directory) instanceof ContactFile contact) {
            options.defaultTo(contact.address(), contact.security());
        } else if (!options.hasAddress()) {
            throw unproven(directory + " does not name its member's address; add --config and its configuration file");
        }
    }

    private void takeSnapshots(ClusterConnection connection, String cluster) throws Failure {
        Member self = connection.requireMembers().membership().find(member.nodeId());
        boolean isHost = member.groupId() == Catalogue.GROUP_ID;
        if (!cluster.equals(member.clusterName()) || isHost != connection.areHosts() || self == null) {
            throw otherCluster();
        }
        try (StatusProbe probe = connection.probe(self.address(), member.groupId());
                StillBusy busy = connection.busy("waiting for the snapshot")) {
            Round round = new Round(connection, probe, self.address());
            // The catalogue goes first, so that each group in its snapshot gets one.
            round.await(List.of(new Log(member.groupId(), isHost ? "the catalogue" : "the log", connection.cluster())));
            if (isHost) {
                round.awaitGroups();
            }
        }
    }

    private Failure otherCluster() {
        return new Failure("another cluster answers than that of " + directory + ", or one that has removed its member;"
                + " check --config and --address");
    }

    /** Whether the member has a replica of that group, which the backup must then have. */
    boolean covers(int groupId) {
        return logs.containsKey(groupId);
    }

    /** Null for the log of nodes, and for the catalogue. */
    Catalogue.@Nullable Entry group(int groupId) {
        return groups.get(groupId);
    }

    /** As {@link #require(Map)}, for a node. */
    void require(SnapshotHead copied) throws Failure {
        require(Map.of(member.groupId(), copied));
    }

    /** @throws Failure unless the snapshots, by group id, reach the barrier */
    void require(Map<Integer, SnapshotHead> copied) throws Failure {
        for (Log log : logs.values()) {
            SnapshotHead head = copied.get(log.groupId);
            Checkpoint end = log.end;
            // After a recovery, a member of the earlier history may have higher indexes, but has lower terms.
            if (head == null || end == null || head.index() < end.index() - 1 || head.term() < end.term()) {
                throw unproven(directory + " has no intact snapshot that reaches the end of " + log.name
                        + "; try again, or back up another member");
            }
        }
    }

    private static final class Log {
        final int groupId;
        final String name;
        final RaftClient client;
        /** Between two snapshots of a member that is behind. */
        final Backoff pause = new Backoff(20 * MS, 2000 * MS);

        @Nullable
        EndQuestion question;

        @Nullable
        Checkpoint end;

        @Nullable
        SnapshotCall call;
        /** Of the last snapshot, which did not reach the end; negative before. */
        long takenIndex = -1;

        Log(int groupId, String name, RaftClient client) {
            this.groupId = groupId;
            this.name = name;
            this.client = client;
        }
    }

    /** The calls to the cluster. */
    private final class Round {
        private final ClusterConnection connection;
        private final StatusProbe probe;
        private final String address;

        Round(ClusterConnection connection, StatusProbe probe, String address) {
            this.connection = connection;
            this.probe = probe;
            this.address = address;
        }

        void awaitGroups() throws Failure {
            for (List<Catalogue.Entry> some : ownGroups().stream()
                    .gather(Gatherers.windowFixed(GROUPS_AT_ONCE))
                    .toList()) {
                List<Log> batch = new ArrayList<>();
                try {
                    for (Catalogue.Entry group : some) {
                        groups.put(group.spec().id(), group);
                        RaftClient client = connection.await(connection.client().clientOf(group));
                        batch.add(new Log(
                                group.spec().id(), "group " + group.spec().name(), client));
                    }
                    await(batch);
                } finally {
                    batch.forEach(log -> log.client.close());
                }
            }
        }

        private List<Catalogue.Entry> ownGroups() throws Failure {
            RaftClient catalogue = connection.cluster();
            return connection.await(new CatalogueCalls(catalogue::submit, catalogue::query).list()).stream()
                    .filter(group -> group.hosts().contains(member.nodeId()))
                    .toList();
        }

        void await(List<Log> batch) throws Failure {
            List<Log> pending = new ArrayList<>(batch);
            long deadlineNs = System.nanoTime() + connection.timeout.toNanos();
            Backoff idle = new Backoff(MS, 50 * MS);
            while (!pending.isEmpty()) {
                LockSupport.parkNanos(idle.nextNs());
                for (Log log : List.copyOf(pending)) {
                    if (isSettled(log, System.nanoTime() - deadlineNs >= 0)) {
                        pending.remove(log);
                        deadlineNs = System.nanoTime() + connection.timeout.toNanos();
                    }
                }
            }
        }

        /** @return whether its snapshot is taken, or its group has been deleted or has moved to other hosts */
        private boolean isSettled(Log log, boolean isLate) throws Failure {
            try {
                if (advance(log)) {
                    logs.put(log.groupId, log);
                    return true;
                }
                if (isLate) {
                    throw timedOut(log);
                }
                return log.call != null && !log.call.isWriting() && hasLeft(log);
            } catch (Failure | FeedException failure) {
                if (hasLeft(log)) {
                    return true;
                }
                throw new Failure((log.groupId == member.groupId() ? "" : log.name + ": ") + failure.getMessage());
            }
        }

        private boolean hasLeft(Log log) throws Failure {
            return log.groupId != member.groupId()
                    && ownGroups().stream().noneMatch(group -> group.spec().id() == log.groupId);
        }

        private boolean advance(Log log) throws Failure {
            Checkpoint end = log.end != null ? log.end : askEnd(log);
            if (end == null || (log.takenIndex >= 0 && !log.pause.isDue(System.nanoTime()))) {
                return false;
            }
            log.call = log.call != null ? log.call : new SnapshotCall(probe, address, log.groupId);
            OptionalLong taken = log.call.poll();
            if (taken.isPresent()) {
                log.call = null;
                log.takenIndex = taken.getAsLong();
                log.pause.failed(System.nanoTime());
            }
            return log.takenIndex >= end.index() - 1;
        }

        private @Nullable Checkpoint askEnd(Log log) throws Failure {
            log.question = log.question != null ? log.question : new EndQuestion(log.client, connection.timeout, true);
            Checkpoint end = log.question.poll();
            if (end != null
                    && log.groupId == member.groupId()
                    && HistoryId.differ(StoredHistory.read(directory).origin(), end.history())) {
                throw otherCluster();
            }
            log.end = end;
            return end;
        }

        private Failure timedOut(Log log) {
            if (log.end == null) {
                return new Failure("no leader has confirmed where the log ends; check that a majority is running");
            }
            if (log.takenIndex < 0 && log.call != null) {
                return log.call.timedOut();
            }
            return new Failure(address + " lacks acknowledged commands: it has reached index " + log.takenIndex + " of "
                    + (log.end.index() - 1) + ". It is cut off or far behind, so back up another member");
        }
    }
}
