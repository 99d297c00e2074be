package io.balsa.cli.command;

import io.balsa.RaftClient;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.cli.backup.HeldCopy;
import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.replay.Groups;
import io.balsa.internal.restore.HeldFeed;
import io.balsa.internal.statemachine.FeedState;
import io.balsa.journal.replay.StoredLog;
import io.balsa.journal.snapshot.HeldSection;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/** Adds to each snapshot of a backup file what its cursors hold: from the cluster, or for a stale copy from the stopped member's directory. */
final class HeldFeeds implements HeldSection.Source, AutoCloseable {
    private final Path directory;
    private final @Nullable BackupBarrier barrier;
    private final ConnectionOptions options;
    private final Consumer<String> warnings;

    // Opened for the first snapshot that needs them.
    private @Nullable ClusterConnection connection;
    private @Nullable LogSource stored;

    /** @param barrier null if the copy may be stale */
    HeldFeeds(Path directory, @Nullable BackupBarrier barrier, ConnectionOptions options, Consumer<String> warnings) {
        this.directory = directory;
        this.barrier = barrier;
        this.options = options;
        this.warnings = warnings;
    }

    @Override
    public void write(int groupId, SnapshotHead head, SnapshotStore.Content snapshot, OutputStream section)
            throws IOException {
        FeedState state = FeedState.cursorsOf(snapshot);
        if (groupId == Catalogue.GROUP_ID || HeldFeed.neededFrom(state) > head.index()) {
            return;
        }
        if (barrier == null) {
            copyStored(groupId, head, state, section);
            return;
        }
        try {
            if (barrier.group(groupId) instanceof Catalogue.Entry group) {
                try (RaftClient client =
                        connection().await(connection().client().clientOf(group))) {
                    fetch(
                            client,
                            head,
                            state,
                            section,
                            " of group " + group.spec().name());
                }
            } else {
                fetch(connection().cluster(), head, state, section, "");
            }
        } catch (Failure | FeedException failure) {
            throw new IOException("cannot copy what the cursors hold: " + failure.getMessage(), failure);
        }
    }

    private ClusterConnection connection() throws Failure {
        if (connection == null) {
            connection = options.connect();
            connection.requireMembers();
        }
        return connection;
    }

    /** A cursor at a gap has lost that part in the cluster too, unless it has moved on since the snapshot. */
    private void fetch(RaftClient client, SnapshotHead head, FeedState state, OutputStream section, String ofGroup)
            throws IOException, Failure {
        ClusterConnection via = connection();
        long wholeFrom;
        try (CommandFeed feed = client.tail(CommandFeed.END)) {
            wholeFrom =
                    new HeldCopy(feed, head, via.timeout).write(HeldFeed.neededFrom(state), section, Long.MAX_VALUE);
        }
        Map<String, Long> behind = HeldFeed.cursorsIn(state);
        behind.values().removeIf(index -> index >= wholeFrom);
        Map<String, Long> present = behind.isEmpty() ? Map.of() : via.await(client.cursors(via.timeout));
        for (String name : behind.keySet()) {
            if (present.getOrDefault(name, 0L) >= wholeFrom) {
                throw new Failure("the cursor " + name + ofGroup + " has moved on during the copy, and the members have"
                        + " compacted what it held at the snapshot; try again");
            }
            warnings.accept(
                    "the cursor " + name + ofGroup + " is at a gap: the cluster has all commands and events only"
                            + " from index " + wholeFrom + " on, and so has the backup");
        }
    }

    private void copyStored(int groupId, SnapshotHead head, FeedState state, OutputStream section) {
        try {
            if (stored == null) {
                stored = StoredLog.open(directory);
                stored = Groups.resolve(stored);
            }
            if ((stored.isOfHosts() ? stored.ofGroup(groupId) : stored) instanceof LogSource log) {
                HeldFeed.read(log, head, HeldFeed.neededFrom(state), HeldFeed.writingTo(section, head.index()));
            }
        } catch (IOException failure) {
            warnings.accept("the backup lacks the commands and events that the cursors "
                    + HeldFeed.cursorsIn(state).keySet() + " hold: " + failure.getMessage());
        }
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(connection, stored);
    }
}
