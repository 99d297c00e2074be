package io.balsa.internal.host.restore;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.config.BalsaConfig;
import io.balsa.config.HostConfig;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.host.server.Shard;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.internal.membership.NameSource;
import io.balsa.internal.membership.OfflineLog;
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

/**
 * Makes the journal of a host of a new cluster from the backups of one or more old hosts. The newest catalogue among them says which groups
 * exist, and each group begins with its newest snapshot in any of them.
 *
 * <p>Every host computes the same new cluster from the same backups, in whatever order. All of that goes into the history id of every group
 * (Rule 34), so a restored replica never listens to an old one, or to one that was restored from something else.
 */
public final class HostRestore {
    private static final Comparator<SnapshotHead> BY_AGE = Comparator.comparingLong(SnapshotHead::index)
            .thenComparingLong(SnapshotHead::term)
            .thenComparingLong(SnapshotHead::id);

    /** The backup that has the newest snapshot, by group id. */
    private final SortedMap<Integer, Backup> sources = new TreeMap<>();

    private final Catalogue old;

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
        old = catalogueOf(source(Catalogue.GROUP_ID));
    }

    private static Catalogue catalogueOf(Backup backup) throws IOException {
        try (SnapshotStore.Content content = backup.snapshots().open(Catalogue.GROUP_ID)) {
            Catalogue catalogue = new Catalogue();
            catalogue.restore(content.state()).run();
            return catalogue;
        }
    }

    private Backup source(int groupId) {
        return Objects.requireNonNull(sources.get(groupId));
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
        for (Catalogue.Entry group : old.groups()) {
            if (sources.containsKey(group.spec().id()) == hasSnapshot) {
                groups.add(group);
            }
        }
        return groups;
    }

    /** The ids of the groups that have a snapshot, but were created after that of the catalogue. The new cluster does not have them. */
    public List<Integer> newerThanCatalogue() {
        return sources.keySet().stream()
                .filter(groupId ->
                        groupId != Catalogue.GROUP_ID && old.find(groupId) == null && !old.isDeleted(groupId))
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
            List<Catalogue.Entry> groups = present();
            Catalogue catalogue = old.forNewCluster(groups, idsOf(hosts), idsOf(oldHosts()), limits.replicas());
            long fingerprint = fingerprint(catalogue);
            catalogue.setOrigin(fingerprint);
            ByteArrayOutputStream state = new ByteArrayOutputStream();
            catalogue.snapshot().writeTo(state);
            new OfflineLog(journal.open(Catalogue.GROUP_ID), wall)
                    .writeBeginning(
                            headOf(Catalogue.GROUP_ID, fingerprint),
                            OfflineLog.onlyState(new ByteArrayInputStream(state.toByteArray())),
                            hosts);
            int replicas = 0;
            for (Catalogue.Entry group : catalogue.groups()) {
                if (group.hosts().contains(self)) {
                    writeReplica(journal, group.spec(), self, fingerprint, wall);
                    replicas++;
                }
            }
            OfflineSync.await(journal);
            return replicas;
        }
    }

    private void writeReplica(SharedJournal journal, GroupSpec spec, int self, long fingerprint, EpochClock wall)
            throws IOException {
        Journal view = journal.open(spec.id());
        spec.keepIn(view);
        try (SnapshotStore.Content content = source(spec.id()).snapshots().open(spec.id())) {
            new OfflineLog(view, wall)
                    .writeBeginning(headOf(spec.id(), fingerprint), content, spec.initialMembers(self));
        }
        OfflineSync.step(journal);
    }

    private Membership oldHosts() {
        byte[] members = source(Catalogue.GROUP_ID).head(Catalogue.GROUP_ID).configuration();
        return MembershipCodec.decode(new UnsafeBuffer(members), 0);
    }

    private static List<Integer> idsOf(Membership members) {
        return members.all().stream().map(Member::id).toList();
    }

    /** Of every snapshot that is used, and of where each group is placed. */
    private long fingerprint(Catalogue catalogue) {
        long hash = mix(0, source(Catalogue.GROUP_ID).head(Catalogue.GROUP_ID).id());
        for (Catalogue.Entry group : catalogue.groups()) {
            int groupId = group.spec().id();
            hash = mix(mix(hash, groupId), source(groupId).head(groupId).id());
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
    private SnapshotHead headOf(int groupId, long fingerprint) {
        SnapshotHead head = source(groupId).head(groupId);
        return new SnapshotHead(
                head.index(),
                head.term(),
                head.clusterTimeMs(),
                head.configurationIndex(),
                head.configuration(),
                mix(fingerprint, head.id()));
    }
}
