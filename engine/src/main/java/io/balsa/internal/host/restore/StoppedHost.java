package io.balsa.internal.host.restore;

import io.balsa.api.Membership;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.journal.OfflineReplay;
import io.balsa.internal.membership.History;
import io.balsa.internal.membership.OwnIncarnation;
import io.balsa.internal.membership.SurvivingLog;
import io.balsa.internal.statemachine.OfflineApplier;
import io.balsa.internal.statemachine.Service;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/** What the journal and the snapshots of a stopped host hold. Reads them without changing anything. One thread. */
public final class StoppedHost {
    private static final GroupSpec CATALOGUE = new GroupSpec(Catalogue.GROUP_ID, "catalogue", "catalogue", List.of());

    final BalsaConfig config;

    private final OfflineReplay replay = new OfflineReplay();
    private final Map<Integer, SnapshotHead> snapshots;

    /** The entry that was written last at each index. */
    private final Map<Long, byte[]> catalogueEntries = new HashMap<>();

    /** @param snapshots the newest intact one of each group, by its id */
    public StoppedHost(BalsaConfig config, Map<Integer, SnapshotHead> snapshots) {
        this.config = config;
        this.snapshots = snapshots;
    }

    /** The next entry of the underlying journal. All of them come before any other call. */
    public void add(EntryFrame block) {
        replay.add(block);
        OfflineReplay.forEachEntry(block, (entry, groupId) -> {
            if (groupId == Catalogue.GROUP_ID) {
                byte[] bytes = new byte[entry.frameLength()];
                entry.buffer().getBytes(entry.frameOffset(), bytes);
                catalogueEntries.put(entry.index(), bytes);
            }
        });
    }

    /** The index at which the log of each replica begins, by group id. */
    SortedMap<Integer, Long> firstIndexes() {
        return replay.firstIndexes();
    }

    /** The names of the groups whose repair is unfinished. A recovery gives up what it would have fetched. */
    public List<String> unrepaired() {
        return specs().stream()
                .filter(spec -> replay.recovered(spec.id()).floor() != null)
                .map(GroupSpec::name)
                .toList();
    }

    public SurvivorReport report(HostRestore.Snapshots contents) throws IOException {
        SortedMap<Integer, SurvivorReport.Log> logs = new TreeMap<>();
        for (GroupSpec spec : specs()) {
            SurvivingLog log = log(spec);
            SortedMap<Integer, Integer> generations = new TreeMap<>();
            log.members().all().forEach(member -> generations.put(member.id(), log.generationOf(member.id())));
            logs.put(spec.id(), new SurvivorReport.Log(spec, log.survivor(), generations, List.copyOf(log.taken())));
        }
        SortedMap<Integer, String> names = new TreeMap<>();
        Catalogue catalogue = replayCatalogue(contents);
        catalogue
                .groups()
                .forEach(group -> names.put(group.spec().id(), group.spec().name()));
        SortedMap<Integer, List<Integer>> movedOff = new TreeMap<>();
        names.keySet()
                .forEach(groupId -> movedOff.put(groupId, catalogue.moves().sourcesOf(groupId)));
        return new SurvivorReport(config.cluster().name(), logs, replay.deleted(), names, movedOff, catalogue.nextId());
    }

    int id() {
        return config.cluster().nodeId();
    }

    /** Of its replicas, the catalogue's last. */
    List<GroupSpec> specs() {
        Stream<GroupSpec> groups = firstIndexes().keySet().stream()
                .filter(groupId -> groupId != Catalogue.GROUP_ID)
                .map(groupId -> GroupSpec.ofNote(replay.note(groupId, GroupSpec.NOTE), groupId));
        return Stream.concat(groups, Stream.of(CATALOGUE)).toList();
    }

    /** Its members are the hosts. */
    public SurvivingLog catalogueLog() {
        return log(CATALOGUE);
    }

    /** Empty if this host has no replica. */
    SurvivingLog log(GroupSpec spec) {
        int groupId = spec.id();
        return new SurvivingLog(
                id(),
                initialMembers(spec),
                replay.recovered(groupId),
                replay.isVacant(groupId) ? null : snapshots.get(groupId),
                replay.note(groupId, OwnIncarnation.NOTE),
                replay.note(groupId, History.NOTE));
    }

    Membership initialMembers(GroupSpec spec) {
        return spec.id() == Catalogue.GROUP_ID ? config.cluster().initialMembers() : spec.initialMembers(id());
    }

    /** The catalogue if its whole log is committed. */
    private Catalogue replayCatalogue(HostRestore.Snapshots contents) throws IOException {
        Catalogue catalogue = new Catalogue();
        var applier = new OfflineApplier(Service.of(catalogue, config.sessions()), Integer.MAX_VALUE);
        SnapshotHead head = snapshots.get(Catalogue.GROUP_ID);
        if (head != null) {
            try (SnapshotStore.Content content = contents.open(Catalogue.GROUP_ID)) {
                applier.restore(head, content);
            }
        }
        long lastIndex = log(CATALOGUE).survivor().last().index();
        EntryFrame entry = new EntryFrame();
        for (long index = applier.index() + 1; index <= lastIndex; index = entry.lastIndex() + 1) {
            byte[] bytes = catalogueEntries.get(index);
            if (bytes == null) {
                throw new JournalException("the journal lacks entry " + index + " of the catalogue");
            }
            applier.apply(entry.wrap(new UnsafeBuffer(bytes), 0), lastIndex);
        }
        return catalogue;
    }
}
