package io.balsa.internal.host.restore;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.config.BalsaConfig;
import io.balsa.config.HostConfig;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.host.server.Shard;
import io.balsa.internal.membership.History;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.internal.membership.NameSource;
import io.balsa.internal.membership.OfflineLog;
import io.balsa.internal.restore.KeptLog;
import io.balsa.internal.restore.RestorePoint;
import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the journal of a host of a new cluster from the backups of one or more old hosts. The newest catalogue among them says which groups
 * exist, and each group begins with its newest snapshot in any of them. From sources with logs, each begins at its {@link HostPoints point}.
 *
 * <p>Every host computes the same new cluster from the same backups, in whatever order. All of that goes into the history id of every group
 * (Rule 34), so a restored replica never listens to an old one, or to one that was restored from something else.
 */
public final class HostRestore {
    private static final Comparator<SnapshotHead> BY_AGE = Comparator.comparingLong(SnapshotHead::index)
            .thenComparingLong(SnapshotHead::term)
            .thenComparingLong(SnapshotHead::id);

    /** By group id, without the catalogue. */
    private final SortedMap<Integer, Beginning> beginnings = new TreeMap<>();

    private final Catalogue old;
    private final SnapshotHead catalogueHead;
    private final Iterable<Catalogue.Entry> oldGroups;
    private final List<String> gaps = new ArrayList<>();
    private boolean mayHaveTimers;
    /** Null unless the new cluster is a drill. */
    private @Nullable List<Member> avoidedByDrill;

    /** What a group begins with. */
    private sealed interface Beginning {
        long id();
    }

    private record FromSnapshot(SnapshotHead head, Snapshots snapshots) implements Beginning {
        @Override
        public long id() {
            return head.id();
        }
    }

    private record FromLog(RestorePoint point) implements Beginning {
        @Override
        public long id() {
            return point.id();
        }
    }

    /**
     * The backup of one host.
     *
     * @param name for messages
     * @param heads of its snapshots, by group id; the catalogue has one
     */
    public record Backup(String name, Map<Integer, SnapshotHead> heads, Snapshots snapshots) {
        SnapshotHead head(int groupId) {
            return Objects.requireNonNull(heads.get(groupId));
        }
    }

    /** Opens the snapshots of a backup. */
    @FunctionalInterface
    public interface Snapshots {
        SnapshotStore.Content open(int groupId) throws IOException;
    }

    /** @throws IllegalArgumentException when the backups are of different clusters */
    public HostRestore(List<Backup> backups) throws IOException {
        Map<Integer, Backup> sources = new HashMap<>();
        Map<Long, Backup> byOrigin = new HashMap<>();
        for (Backup backup : backups) {
            byOrigin.putIfAbsent(catalogueOf(backup).origin(), backup);
            if (byOrigin.size() > 1) {
                throw new IllegalArgumentException(backups.getFirst().name() + " and " + backup.name()
                        + " are backups of different clusters, or from before and after a restore; leave one out");
            }
            for (int groupId : backup.heads().keySet()) {
                sources.merge(
                        groupId,
                        backup,
                        (one, other) -> BY_AGE.compare(one.head(groupId), other.head(groupId)) >= 0 ? one : other);
            }
        }
        Backup newest = Objects.requireNonNull(sources.remove(Catalogue.GROUP_ID));
        old = catalogueOf(newest);
        oldGroups = old.groups();
        catalogueHead = newest.head(Catalogue.GROUP_ID);
        sources.forEach((groupId, backup) ->
                beginnings.put(groupId, new FromSnapshot(backup.head(groupId), backup.snapshots())));
    }

    public HostRestore(HostPoints points) {
        old = points.catalogue();
        oldGroups = points.groups();
        catalogueHead = points.ofCatalogue().head();
        points.ofGroups().forEach((groupId, point) -> beginnings.put(groupId, new FromLog(point)));
    }

    /**
     * A group begins with this snapshot, instead of what the backups have of it.
     *
     * @throws IllegalArgumentException if the catalogue has no such group
     */
    public void replace(String group, SnapshotHead head, Snapshots snapshot) {
        beginnings.put(HostPoints.idOf(oldGroups, group), new FromSnapshot(head, snapshot));
    }

    /** The new cluster is a drill, which must not run in place of these hosts. */
    public void markAsDrill(List<Member> original) {
        avoidedByDrill = List.copyOf(original);
    }

    /** Of the backup's catalogue, whose members are the hosts. */
    public SnapshotHead catalogueHead() {
        return catalogueHead;
    }

    private static Catalogue catalogueOf(Backup backup) throws IOException {
        try (SnapshotStore.Content content = backup.snapshots().open(Catalogue.GROUP_ID)) {
            Catalogue catalogue = new Catalogue();
            catalogue.restore(content.state()).run();
            return catalogue;
        }
    }

    private Beginning beginning(int groupId) {
        return Objects.requireNonNull(beginnings.get(groupId));
    }

    /** The groups of the catalogue that have a snapshot, by rising id. */
    public List<Catalogue.Entry> present() {
        return groups(true);
    }

    /** The groups of the catalogue that have none. The new cluster does not have them. */
    public List<Catalogue.Entry> missing() {
        return groups(false);
    }

    private List<Catalogue.Entry> groups(boolean hasSnapshot) {
        List<Catalogue.Entry> groups = new ArrayList<>();
        for (Catalogue.Entry group : oldGroups) {
            if (beginnings.containsKey(group.spec().id()) == hasSnapshot) {
                groups.add(group);
            }
        }
        return groups;
    }

    /** The ids of the groups that have a snapshot, but were created after that of the catalogue. The new cluster does not have them. */
    public List<Integer> newerThanCatalogue() {
        return beginnings.keySet().stream()
                .filter(groupId -> old.find(groupId) == null && !old.isDeleted(groupId))
                .toList();
    }

    /**
     * Writes the catalogue and this host's replicas. Returns once they are durable, and closes the journal.
     *
     * @param underlying of a host that never ran, in a directory that counts only when it is complete
     * @return the number of replicas
     */
    public int writeTo(Journal underlying, BalsaConfig config, EpochClock wall) throws IOException {
        HostConfig limits = config.section(HostConfig.class);
        try (underlying;
                SharedJournal journal = SharedJournal.open(underlying, Shard.journalSettings(limits))) {
            Membership hosts = config.cluster().initialMembers();
            int self = config.cluster().nodeId();
            Catalogue catalogue = newCatalogue(config);
            long fingerprint = catalogue.origin();
            ByteArrayOutputStream state = new ByteArrayOutputStream();
            catalogue.snapshot().writeTo(state);
            Journal view = journal.open(Catalogue.GROUP_ID);
            new OfflineLog(view, wall)
                    .writeBeginning(
                            headOf(catalogueHead, fingerprint), new ByteArrayInputStream(state.toByteArray()), hosts);
            markIfDrill(view);
            int replicas = 0;
            for (Catalogue.Entry group : catalogue.groups()) {
                if (group.hosts().contains(self)) {
                    writeReplica(journal, group.spec(), config, fingerprint, wall);
                    replicas++;
                }
            }
            OfflineSync.await(journal);
            return replicas;
        }
    }

    /** After {@link #writeTo}: whether timers may be pending in a replica that was written. */
    public boolean mayHaveTimers() {
        return mayHaveTimers;
    }

    /** After {@link #writeTo}: as {@link RestorePoint#describeGaps}, for the replicas that were written. */
    public List<String> describeGaps() {
        return List.copyOf(gaps);
    }

    /** Hosts listen to each other only if this is the same for them. */
    public long fingerprint(BalsaConfig config) {
        return newCatalogue(config).origin();
    }

    private Catalogue newCatalogue(BalsaConfig config) {
        List<Integer> hosts = idsOf(config.cluster().initialMembers());
        Catalogue catalogue = old.forNewCluster(
                present(),
                hosts,
                idsOf(oldHosts()),
                config.section(HostConfig.class).replicas());
        catalogue.setOrigin(fingerprint(catalogue));
        return catalogue;
    }

    private void writeReplica(
            SharedJournal journal, GroupSpec spec, BalsaConfig config, long fingerprint, EpochClock wall)
            throws IOException {
        Journal view = journal.open(spec.id());
        spec.keepIn(view);
        Membership members = spec.initialMembers(config.cluster().nodeId());
        RestorePoint point = switch (beginning(spec.id())) {
            case FromLog(RestorePoint found) -> found;
            case FromSnapshot(SnapshotHead head, Snapshots snapshots) ->
                RestorePoint.of("the backup", head, () -> snapshots.open(spec.id()));
        };
        new KeptLog(point, view, members, _ -> OfflineSync.await(journal))
                .write(fingerprint, config.limits().maxCommandLength(), wall);
        mayHaveTimers |= point.mayHaveTimers();
        point.describeGaps().forEach(gap -> gaps.add("in group " + spec.name() + ", " + gap));
        markIfDrill(view);
        OfflineSync.step(journal);
    }

    private void markIfDrill(Journal view) {
        if (avoidedByDrill != null) {
            History.markAsDrill(view, avoidedByDrill);
        }
    }

    private Membership oldHosts() {
        byte[] members = catalogueHead.configuration();
        return MembershipCodec.decode(new UnsafeBuffer(members), 0);
    }

    private static List<Integer> idsOf(Membership members) {
        return members.all().stream().map(Member::id).toList();
    }

    /** Of every snapshot that is used, and of where each group is placed. */
    private long fingerprint(Catalogue catalogue) {
        long hash = mix(0, catalogueHead.id());
        for (Catalogue.Entry group : catalogue.groups()) {
            int groupId = group.spec().id();
            hash = mix(mix(hash, groupId), beginning(groupId).id());
            for (int host : group.hosts()) {
                hash = mix(hash, host);
            }
        }
        return hash;
    }

    private static long mix(long hash, long value) {
        return new NameSource(hash ^ value).getAsLong();
    }

    /** The history id follows from the snapshot's id. */
    private static SnapshotHead headOf(SnapshotHead head, long fingerprint) {
        return new SnapshotHead(
                head.index(),
                head.term(),
                head.clusterTimeMs(),
                head.configurationIndex(),
                head.configuration(),
                mix(fingerprint, head.id()));
    }
}
