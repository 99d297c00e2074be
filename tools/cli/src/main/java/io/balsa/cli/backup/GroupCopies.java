package io.balsa.cli.backup;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.CatalogueCalls;
import io.balsa.internal.replay.GroupNames;
import io.balsa.journal.backup.BackupDirectory;
import io.balsa.journal.backup.BackupWriter;
import io.balsa.journal.backup.GroupWriter;
import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.LogSource;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link LogCopy} for each group of a cluster of hosts. It lists the groups whenever the copy of the catalogue has changed. The catalogue
 * counts as complete only once its groups are in the backup, so the backup's time holds for new groups too. The follower's thread.
 */
final class GroupCopies {
    private final RaftHostClient hosts;
    private final CatalogueCalls calls;
    private final LogCopy catalogue;
    private final BackupWriter writer;
    private final CopyContext context;
    /** The follower's, which this class adds to and removes from. */
    private final Collection<LogCopy> copies;

    private final Map<Integer, Followed> followed = new HashMap<>();
    private final HostLogs hostLogs;

    /** The groups that the cluster no longer lists, until the copy of the catalogue has their deletion. */
    private final Set<GroupWriter> missing = new LinkedHashSet<>();

    /** Where the copy of the catalogue ended when it was last searched for them. */
    private long searchedIndex;

    private @Nullable Listing listing;
    private long listedChanges = -1;
    /** No group that the backup lacks existed at this time. */
    private long listedAtMs;

    private record Followed(RaftClient client, LogCopy copy) {}

    /** With the state of the catalogue's copy when it began. */
    private record Listing(CompletableFuture<List<Catalogue.Entry>> groups, long changes, long completeAtMs) {}

    GroupCopies(
            RaftHostClient hosts,
            LogCopy catalogue,
            BackupWriter writer,
            CopyContext context,
            Collection<LogCopy> copies) {
        this.hosts = hosts;
        this.calls = new CatalogueCalls(hosts.catalogueClient()::submit, hosts.catalogueClient()::query);
        this.catalogue = catalogue;
        this.writer = writer;
        this.context = context;
        this.copies = copies;
        hostLogs = new HostLogs(hosts);
        listedAtMs = catalogue.writer().durable().currentAtMs();
    }

    /** @return whether a copy may have begun, ended, paused or resumed */
    boolean poll() throws IOException {
        boolean hasChanged = false;
        if (listing != null && listing.groups().isDone()) {
            hasChanged = true;
            onListed(listing);
            listing = null;
        }
        long completeAtMs = catalogue.lag().completeAtMs();
        if (listing == null && catalogue.changes() == listedChanges) {
            listedAtMs = Math.max(listedAtMs, completeAtMs);
        } else if (listing == null && catalogue.isConfirmed()) {
            listing = new Listing(calls.list(), catalogue.changes(), completeAtMs);
        }
        catalogue.writer().currentAt(listedAtMs);
        if (hostLogs.poll()) {
            followed.forEach((groupId, group) -> group.copy().onVoters(hostLogs.of(groupId)));
            hasChanged = true;
        }
        return hasChanged;
    }

    void afterSync() {
        hostLogs.ask(catalogue.changes());
        long index = catalogue.writer().durable().next().index() - 1;
        if (!missing.isEmpty() && index != searchedIndex) {
            try {
                markDeleted(index);
                searchedIndex = index;
            } catch (IOException e) {
                context.warnings().accept("cannot read the copy of the catalogue: " + FileErrors.describe(e));
            }
        }
    }

    /** The mark lets retention delete a group, so its proof is the committed log in the backup, and not a member's answer. */
    private void markDeleted(long index) throws IOException {
        try (LogSource backup = BackupDirectory.read(writer.directory())) {
            Catalogue copied = backup.ofGroup(Catalogue.GROUP_ID) instanceof LogSource log
                    ? GroupNames.newest(log)
                    : new Catalogue();
            for (GroupWriter group : List.copyOf(missing)) {
                if (copied.isDeleted(group.durable().id())) {
                    group.deletedBy(index);
                    missing.remove(group);
                }
            }
        }
    }

    private void onListed(Listing done) throws IOException {
        if (done.groups().isCompletedExceptionally()) {
            context.warnings()
                    .accept("cannot list the groups: "
                            + done.groups().exceptionNow().getMessage());
            return;
        }
        List<Catalogue.Entry> groups = done.groups().resultNow();
        Set<Integer> ids = groups.stream().map(group -> group.spec().id()).collect(Collectors.toSet());
        for (GroupWriter known : writer.groups()) {
            if (known != catalogue.writer()
                    && !known.isDeleted()
                    && !ids.contains(known.durable().id())) {
                end(known);
            }
        }
        for (Catalogue.Entry group : groups) {
            if (!followed.containsKey(group.spec().id())) {
                begin(group);
            }
        }
        listedChanges = done.changes();
        listedAtMs = Math.max(listedAtMs, done.completeAtMs());
    }

    private void begin(Catalogue.Entry group) throws IOException {
        boolean isNew = !writer.has(group.spec().id());
        GroupWriter files = writer.group(group.spec().id(), group.spec().name());
        if (isNew) {
            files.currentAt(listedAtMs);
        }
        RaftClient client = hosts.clientOf(group).join();
        LogCopy copy = new LogCopy("group " + group.spec().name(), client, files, context);
        followed.put(group.spec().id(), new Followed(client, copy));
        copies.add(copy);
    }

    private void end(GroupWriter group) {
        if (!missing.add(group)) {
            return;
        }
        searchedIndex = 0;
        Followed ended = followed.remove(group.durable().id());
        if (ended != null) {
            copies.remove(ended.copy());
            ended.copy().close();
            context.background().execute(ended.client()::close);
        } else {
            context.warnings().accept("while the backup was away, " + BackupText.deleted(group.durable()));
        }
    }
}
