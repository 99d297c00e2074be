package io.balsa.simulator.machine;

import io.balsa.journal.snapshot.BundleFormat;
import io.balsa.journal.snapshot.GroupSnapshots;
import io.balsa.journal.snapshot.SmallSnapshot;
import io.balsa.journal.snapshot.SnapshotSource;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.IntStream;

/** What the disk of a host has of one group's snapshots, in their own files and in bundles. It asks no process. */
public final class GroupDisk {
    private final SimSnapshots host;
    private final SimSnapshots own;
    private final int groupId;

    // What was last read, and what it had.
    private List<SnapshotHead> ownHeads = List.of();
    private List<SnapshotHead> generationHeads = List.of();
    private List<List<SmallSnapshot>> generations = List.of();
    private List<SnapshotHead> heads = List.of();

    public GroupDisk(SimSnapshots host, int groupId) {
        this.host = host;
        this.own = host.ofGroup(groupId);
        this.groupId = groupId;
    }

    /** The snapshots that the group has, including damaged ones that no process has set aside. The same list for as long as they stay. */
    @SuppressWarnings("ReferenceEquality")
    public List<SnapshotHead> list() {
        SimSnapshots bundle = host.findGroup(BundleFormat.idOf(groupId));
        if (bundle == null) {
            return own.list();
        }
        if (bundle.list() != generationHeads || own.list() != ownHeads) {
            ownHeads = own.list();
            generationHeads = bundle.list();
            generations = bundle.stored().stream().map(this::read).toList();
            List<SnapshotHead> found =
                    GroupSnapshots.merge(ownHeads, generations.isEmpty() ? List.of() : generations.getFirst());
            boolean isSame = found.size() == heads.size()
                    && IntStream.range(0, found.size())
                            .allMatch(i -> found.get(i).isSame(heads.get(i)));
            heads = isSame ? heads : found;
        }
        return heads;
    }

    private List<SmallSnapshot> read(StoredSnapshot generation) {
        try {
            return BundleFormat.read(generation.writtenState()).getOrDefault(groupId, List.of());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** For each generation of its bundle, the snapshots that the group would have with that one alone. */
    public List<List<SnapshotHead>> byGeneration() {
        list();
        return generations.stream()
                .map(bundled -> GroupSnapshots.merge(own.list(), bundled))
                .toList();
    }

    /** Whether a generation of its bundle was ever damaged. */
    public boolean wasBundleHarmed() {
        return host.findGroup(BundleFormat.idOf(groupId)) instanceof SimSnapshots bundle && bundle.wasHarmed();
    }

    /** Whether any generation of its bundle has a snapshot of the group. */
    public boolean isBundled() {
        list();
        return generations.stream().anyMatch(bundled -> !bundled.isEmpty());
    }

    /** As {@link SimSnapshots#asSource}. */
    public LogSource asSource(String name, int skipped) throws IOException {
        LogSource files = own.asSource(name, skipped);
        SimSnapshots bundle = host.findGroup(BundleFormat.idOf(groupId));
        List<SmallSnapshot> bundled = (bundle == null ? List.<StoredSnapshot>of() : bundle.stored())
                .stream()
                        .filter(StoredSnapshot::isIntact)
                        .findFirst()
                        .map(this::read)
                        .orElse(List.of());
        return SnapshotSource.withBundled(files, bundled, small -> {
            SnapshotStore.Content content = small.content();
            content.state().skipNBytes(skipped);
            return content;
        });
    }
}
