package io.balsa.simulator;

import io.balsa.simulator.machine.DiskFaults;
import io.balsa.simulator.machine.DiskPace;
import io.balsa.simulator.machine.EventQueue;
import io.balsa.simulator.machine.FailedSync;
import io.balsa.simulator.machine.SimEventFiles;
import io.balsa.simulator.machine.SimReserve;
import io.balsa.simulator.machine.SimSnapshots;
import io.balsa.simulator.machine.SimStore;
import io.balsa.spi.Journal;
import java.time.Duration;
import java.util.List;

/** Injects faults into a node's disk, whether the node is up or down. */
public final class Storage {
    private final EventQueue time;
    private final Host host;
    private final SimStore store;
    private final SimSnapshots snapshots;
    private final DiskFaults faults;
    private final DiskPace pace;

    Storage(EventQueue time, Host host) {
        this.time = time;
        this.host = host;
        this.store = host.store;
        this.snapshots = host.snapshots;
        this.faults = host.faults;
        this.pace = host.pace;
    }

    // How it is used.

    /** Files that begin from now on are that long; at least twice the longest record. */
    public void segmentBytes(int bytes) {
        store.segmentSize(bytes);
    }

    /**
     * What its journal answers to {@link io.balsa.spi.Journal#storesBatches}; true unless set. While one member says false, as a node of an
     * earlier release does, the cluster writes one entry for each command.
     *
     * @throws IllegalStateException when its node is up
     */
    public void storesBatches(boolean stores) {
        if (host.isUp()) {
            throw new IllegalStateException("node " + host.nodeId() + " is up; stop it before you change its journal");
        }
        host.storesBatches = stores;
    }

    /**
     * Sets {@code balsa.journal.max-sync-delay} from the next start of its node on. It is 0 unless set, so that a leader holds no entries.
     *
     * @hidden Internal, not part of the API.
     */
    public void maxSyncDelayNs(long ns) {
        host.maxSyncDelayNs = ns;
    }

    /** @hidden Internal, not part of the API. */
    public long maxSyncDelayNs() {
        return host.maxSyncDelayNs;
    }

    /** Whether its journal takes batch entries. */
    public boolean storesBatches() {
        return host.storesBatches;
    }

    /** Whether nothing is on it: its node has not written yet, or was wiped. */
    public boolean isEmpty() {
        return store.segments().isEmpty();
    }

    /** What is on it now. */
    public Backup backup() {
        return new Backup(store.copy());
    }

    /** Replaces the disk's content with a backup of any disk. Its node must be down. */
    public void restore(Backup backup) {
        store.replaceBy(backup.content);
    }

    /** What was on a disk at some time; may be put on any disk of any simulation. */
    public static final class Backup {
        private final SimStore content;

        private Backup(SimStore content) {
            this.content = content;
        }
    }

    // How fast it is.

    /** How long a sync takes from now on. */
    public void syncDelay(Range delay) {
        pace.sync(delay.minNs(), delay.maxNs());
    }

    /** @hidden Internal, not part of the API. */
    public long longestSyncNs() {
        return pace.longestSyncNs();
    }

    /**
     * Until {@link #heal}, a sync also takes the time that its bytes need at that rate.
     *
     * @hidden Internal, not part of the API.
     */
    public void bandwidth(long bytesPerSecond) {
        pace.bandwidth(bytesPerSecond);
    }

    /** How long a cold read or a deletion takes from now on; they end in any order. */
    public void readDelay(Range delay) {
        pace.read(delay.minNs(), delay.maxNs());
    }

    /** How long each piece of work with a snapshot takes from now on: writing one, reading one, a part of one that comes. */
    public void snapshotDelay(Range delay) {
        pace.snapshot(delay.minNs(), delay.maxNs());
    }

    /** Stalls the disk for the given time: no sync or read completes until then. */
    public void stall(Duration duration) {
        pace.stallUntil(time.nowNs() + duration.toNanos());
    }

    /** Ends a stall: what it held up ends soon. */
    public void goOn() {
        pace.stallUntil(0);
    }

    /** Whether what is begun now has to wait for the end of a stall. */
    public boolean isStalled() {
        return pace.isStalledAt(time.nowNs());
    }

    // What goes wrong.

    /** The next operation of that kind fails, once. {@code DiskFaults.Operation} lists the kinds. */
    public void failNext(DiskFaults.Operation operation) {
        faults.fail(operation, 0);
    }

    /** One operation of that kind fails, after so many that succeed. */
    public void failAfter(DiskFaults.Operation operation, int successes) {
        faults.fail(operation, successes);
    }

    /** Each operation of that kind fails with that probability. */
    public void failOften(DiskFaults.Operation operation, double probability) {
        faults.failOften(operation, probability);
    }

    /** What becomes of the pages of a sync that fails, from now on; by chance unless told otherwise. */
    public void failedSync(FailedSync fate) {
        faults.failedSync(fate);
    }

    /**
     * The disk becomes full until {@link #freeSpace}. Its node keeps running on the journal's reserve.
     *
     * @param reserveBytes what the reserve holds of commands
     */
    public void runOutOfSpace(long reserveBytes) {
        store.reserve().fill(reserveBytes);
    }

    /** Ends {@link #runOutOfSpace}. */
    public void freeSpace() {
        store.reserve().free();
    }

    /** Whether the disk is full since {@link #runOutOfSpace}. */
    public boolean isOutOfSpace() {
        return store.reserve().spareBytes() != Journal.UNLIMITED;
    }

    /** @hidden Internal, not part of the API. */
    public SimReserve reserve() {
        return store.reserve();
    }

    /** Fills a disk on which the journal has no usable reserve: every write fails until {@link #empty}, and stops the node. */
    public void fill() {
        faults.full(true);
    }

    /**
     * Whether the disk is full since {@link #fill}.
     *
     * @hidden Internal, not part of the API.
     */
    public boolean isFilled() {
        return faults.isFull();
    }

    /** There is room again. */
    public void empty() {
        faults.full(false);
    }

    /** The next sync that has something to write leaves out one sector and reports success; the next power cut shows it. */
    public void loseSector() {
        faults.loseSector();
    }

    /** One sector that the next sync writes also lands where another one lies. */
    public void misdirectSector() {
        faults.misdirectSector();
    }

    /**
     * Flips one random bit of the written data.
     *
     * @return a readable description of where
     */
    public String corrupt() {
        return store.corrupt();
    }

    /**
     * Changes the bits of {@code mask} in one byte of a segment.
     *
     * @throws IllegalArgumentException when there is no such segment
     */
    public void corrupt(long segment, int offset, int mask) {
        store.corrupt(segment, offset, mask);
    }

    /**
     * Deletes the file of a segment.
     *
     * @throws IllegalArgumentException when there is no such segment
     */
    public void deleteSegment(long segment) {
        store.deleteSegment(segment);
    }

    /** Deletes the file of a random segment. @return false when there is none */
    public boolean deleteSegment() {
        return store.deleteSegment();
    }

    /** Deletes a file that the engine keeps beside the log, such as {@code members}. Its node must be down. */
    public void deleteNote(String name) {
        store.deleteNote(name);
    }

    /** Whether the file {@code members} records an incarnation of that member. */
    public boolean remembers(int member) {
        return host.admitting().hasNoted("members", "member " + member + "=");
    }

    /** Whether a node could begin from another snapshot than the newest, with a log that is gone up to that index. */
    public boolean hasSpareSnapshot(long purged) {
        return snapshots.hasSpare(purged);
    }

    /** Whether its node, or the catalogue of its host, keeps no more snapshots before it starts again: a sync of their names failed. */
    public boolean needsRestart() {
        if (!snapshots.isStuck() && host.admitting().snapshots.isStuck()) {
            host.simulation.judgements.reach("only the catalogue keeps no more snapshots");
        }
        return snapshots.isStuck() || host.admitting().snapshots.isStuck();
    }

    /** Changes one bit of the newest snapshot. @return false when there is none */
    public boolean damageSnapshot() {
        return snapshots.damageNewest();
    }

    /** Deletes the file of the newest snapshot. A node that runs still lists it. @return false when there is none */
    public boolean deleteSnapshot() {
        return snapshots.deleteNewest();
    }

    /** Changes one bit in each snapshot. @return false when there is none */
    public boolean damageAllSnapshots() {
        return snapshots.loseAll(false);
    }

    /** Deletes the files of all snapshots. A node that runs still lists them. @return false when there is none */
    public boolean deleteAllSnapshots() {
        return snapshots.loseAll(true);
    }

    /** @hidden Internal, not part of the API. */
    public SimEventFiles eventFiles() {
        return snapshots.eventFiles();
    }

    /**
     * From the next start of its node on, the feed's events are stored beside the snapshots.
     *
     * @hidden Internal, not part of the API.
     */
    public void storeEvents() {
        snapshots.storeEvents();
    }

    /** @hidden Internal, not part of the API. */
    public boolean storesEvents() {
        return snapshots.events() != null;
    }

    /** @hidden Internal, not part of the API. */
    public void loseSpareSnapshot() {
        snapshots.loseSpare();
    }

    /** @hidden Internal, not part of the API. */
    public boolean hasLostSnapshots() {
        return snapshots.hasLostAll();
    }

    /** @hidden Internal, not part of the API. */
    public boolean wasSnapshotHarmed() {
        return snapshots.wasHarmed();
    }

    /**
     * Whether its host may have fallen back to the older generation of a bundle.
     *
     * @hidden Internal, not part of the API.
     */
    public boolean wasBundleHarmed() {
        return host.groupDisk != null && host.groupDisk.wasBundleHarmed();
    }

    /** @hidden Internal, not part of the API. */
    public int harmedSnapshotCount() {
        return snapshots.harmedCount();
    }

    /**
     * The highest index among its snapshots, including those that this run has found damaged; 0 for none.
     *
     * @hidden Internal, not part of the API.
     */
    public long highestSnapshotIndex() {
        long listed =
                snapshots.list().isEmpty() ? 0 : snapshots.list().getFirst().index();
        return snapshots.rejectedIndexes().stream().reduce(listed, Math::max);
    }

    /** Nothing fails from now on, and nothing stalls; what is damaged stays so. */
    public void heal() {
        faults.heal();
        freeSpace();
        pace.bandwidth(Long.MAX_VALUE);
        goOn();
    }

    // What is there.

    /** Numbers of the segments, lowest first. */
    public List<Long> segments() {
        return store.segments();
    }

    /**
     * What was ever written to a segment, as a process would read it now; a copy.
     *
     * @throws IllegalArgumentException when there is no such segment
     */
    public byte[] content(long segment) {
        return store.content(segment);
    }

    /** Whether the disk was ever silently corrupted: bits changed, or a successful sync lost data. */
    public boolean isDamaged() {
        return store.isDamaged() || snapshots.isDamaged();
    }

    /** The same for the journal alone. */
    public boolean isJournalDamaged() {
        return store.isDamaged();
    }

    /** Whether operations fail or are set to fail, or the disk is stalled. */
    public boolean isInTrouble() {
        return isStalled() || faults.isAny();
    }

    /** How many writes, syncs and marks failed so far. */
    public long failedWrites() {
        return faults.failedWrites();
    }

    /** How many faults hit so far. */
    public long faultsInjected() {
        return faults.injected();
    }
}
