package io.balsa.simulator.machine;

import io.balsa.journal.snapshot.BundledSnapshots;
import io.balsa.journal.snapshot.SnapshotSource;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.EventStore;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of one node on a simulated disk, with the promises of the real ones. It outlives the processes that use it. A
 * process may end between any two steps of what it does here; each step may fail.
 */
public final class SimSnapshots implements SnapshotStore {
    private static final int KEPT = 2;
    /** Of what is received, so many bytes survive the end of the process together. */
    private static final int BLOCK = 64;

    private static final int UNLIMITED = -1;

    private final Chance chance;
    private final DiskFaults faults;
    private final LongSupplier freeBytes;
    private final SimEventFiles events;
    /** The stores of a host's groups. What happens to this disk happens to them. */
    private final SortedMap<Integer, SimSnapshots> groups = new TreeMap<>();

    private List<StoredSnapshot> newestFirst = List.of();
    private List<SnapshotHead> heads = List.of();
    /** It has its final name, and a power cut may take that back. */
    private @Nullable StoredSnapshot unsynced;

    /** Their files are gone, and the process that runs still lists them. */
    private final List<StoredSnapshot> deleted = new ArrayList<>();

    private @Nullable Written written;
    private @Nullable Received received;
    private int stepsLeft = UNLIMITED;
    private boolean storesEvents;
    private boolean usesBundles;
    private boolean hasFailedNames;
    private boolean isUnreadable;
    private boolean isDamaged;
    private boolean wasHarmed;
    private boolean hasLostAll;
    private final List<Long> rejected = new ArrayList<>();
    private BiConsumer<SnapshotHead, IOException> damageListener = (head, failure) -> {};

    public SimSnapshots(Chance chance, DiskFaults faults) {
        this(chance, faults, () -> Long.MAX_VALUE);
    }

    /** @param freeBytes the room for a file of events */
    SimSnapshots(Chance chance, DiskFaults faults, LongSupplier freeBytes) {
        this.chance = chance;
        this.faults = faults;
        this.freeBytes = freeBytes;
        events = new SimEventFiles(chance, this::step, freeBytes);
    }

    @Override
    public @Nullable EventStore events() {
        return storesEvents ? events : null;
    }

    /** From the next start on. Until then, events stay in memory, as beside a custom journal. */
    public void storeEvents() {
        storesEvents = true;
    }

    public SimEventFiles eventFiles() {
        return events;
    }

    @Override
    public int[] openGroups() {
        return groups.keySet().stream().mapToInt(Integer::intValue).toArray();
    }

    @Override
    public SimSnapshots ofGroup(int groupId) {
        return groups.computeIfAbsent(groupId, id -> new SimSnapshots(chance, faults, freeBytes));
    }

    /** As {@link #ofGroup}; null if nothing has asked for that store yet. */
    public @Nullable SimSnapshots findGroup(int groupId) {
        return groups.get(groupId);
    }

    /** The processes that start from now on let small snapshots of groups share their writes. */
    public void useBundles() {
        usesBundles = true;
    }

    /** The store that a host opens. */
    SnapshotStore ofHost() {
        return usesBundles
                ? new BundledSnapshots(
                        this,
                        small -> StoredSnapshot.seal(small.head(), small.state(), small.sessions(), small.timers()))
                : this;
    }

    @Override
    public void deleteGroup(int groupId) {
        ofGroup(groupId).wipe();
    }

    // What happens to a disk.

    /** A life begins. */
    void open() {
        groups.values().forEach(SimSnapshots::open);
        loseProcess();
        hasFailedNames = false;
        events.open();
        rejected.clear();
        StoredSnapshot renamed = unsynced;
        unsynced = null;
        if (renamed != null) {
            add(renamed);
        }
    }

    /** The process goes on for so many steps, and never learns what became of them. */
    void endAfter(int steps) {
        stepsLeft = steps;
        groups.values().forEach(group -> group.endAfter(steps));
    }

    /** The process ended: what it wrote is gone, and of what it received only whole blocks are there. */
    public void loseProcess() {
        groups.values().forEach(SimSnapshots::loseProcess);
        written = null;
        stepsLeft = UNLIMITED;
        if (!deleted.isEmpty()) {
            keep(newestFirst.stream()
                    .filter(stored -> !deleted.contains(stored))
                    .toList());
            deleted.clear();
        }
        if (received != null) {
            received.keep(received.position / BLOCK * BLOCK);
        }
    }

    /** The power failed. */
    public void losePower(PageCache fate) {
        groups.values().forEach(group -> group.losePower(fate));
        loseProcess();
        events.losePower(fate);
        if (fate == PageCache.KEPT) {
            return;
        }
        if (unsynced != null && (fate == PageCache.LOST || chance.below(2) == 0)) {
            unsynced = null;
        }
        if (received != null) {
            received.keep(fate == PageCache.LOST ? 0 : chance.below(received.position / BLOCK + 1) * BLOCK);
        }
    }

    /** Somebody emptied the directory. */
    public void wipe() {
        groups.values().forEach(SimSnapshots::wipe);
        events.wipe();
        newestFirst = List.of();
        heads = List.of();
        unsynced = null;
        written = null;
        received = null;
        isDamaged = false;
        rejected.clear();
    }

    /** Changes a bit of the newest snapshot. @return false when there is none */
    public boolean damageNewest() {
        if (newestFirst.isEmpty()) {
            return false;
        }
        isDamaged |= !hasSpare(0);
        wasHarmed = true;
        newestFirst.getFirst().damage(chance);
        return true;
    }

    /** Deletes the file of the newest snapshot. @return false when there is none */
    public boolean deleteNewest() {
        if (newestFirst.isEmpty() || deleted.contains(newestFirst.getFirst())) {
            return false;
        }
        isDamaged |= !hasSpare(0);
        wasHarmed = true;
        return deleted.add(newestFirst.getFirst());
    }

    /** Damages or deletes every snapshot. The disk does not count as damaged: its node must recover. @return false when there is none */
    public boolean loseAll(boolean deletes) {
        for (StoredSnapshot stored : newestFirst) {
            if (!deletes) {
                stored.damage(chance);
            } else if (!deleted.contains(stored)) {
                deleted.add(stored);
            }
            wasHarmed = true;
            hasLostAll = true;
        }
        return !newestFirst.isEmpty();
    }

    /** The log is about to begin anew behind the newest snapshot, which is damaged, and then no other one reaches it. */
    public void loseSpare() {
        hasLostAll = true;
    }

    /** Whether {@link #loseAll} ever took any, or {@link #loseSpare} the last. */
    public boolean hasLostAll() {
        return hasLostAll;
    }

    /** Whether a snapshot was ever damaged or deleted. */
    public boolean wasHarmed() {
        return wasHarmed;
    }

    /** How many of the listed snapshots are damaged or deleted. */
    public int harmedCount() {
        return (int) newestFirst.stream()
                .filter(stored -> deleted.contains(stored) || !stored.isIntact())
                .count();
    }

    /** Whether one behind the newest is intact and reaches as far. */
    public boolean hasSpare(long index) {
        return newestFirst.stream()
                .skip(1)
                .filter(stored -> !deleted.contains(stored))
                .anyMatch(stored -> stored.isIntact() && stored.head().index() >= index);
    }

    /** Whether a snapshot was damaged when there was no other one to fall back to. */
    public boolean isDamaged() {
        return isDamaged;
    }

    /** Whether nothing more can be kept until the next life, because the name of one, or a file of events, may not be durable. */
    public boolean isStuck() {
        return hasFailedNames || events.isStuck();
    }

    private void step() throws IOException {
        if (stepsLeft == 0) {
            throw new IOException("the process has ended");
        }
        if (stepsLeft > 0) {
            stepsLeft--;
        }
        faults.check(DiskFaults.Operation.SNAPSHOT);
    }

    private void add(StoredSnapshot added) {
        List<StoredSnapshot> kept = new ArrayList<>(newestFirst);
        kept.removeIf(other -> other.head().isSame(added.head()));
        int place = 0;
        while (place < kept.size()
                && kept.get(place).head().index() > added.head().index()) {
            place++;
        }
        kept.add(place, added);
        keep(kept.subList(0, Math.min(KEPT, kept.size())));
    }

    private void keep(List<StoredSnapshot> kept) {
        newestFirst = List.copyOf(kept);
        heads = newestFirst.stream().map(StoredSnapshot::head).toList();
    }

    /** Gives a file that is whole its name, and makes that durable. */
    private void name(StoredSnapshot whole) throws IOException {
        step();
        unsynced = whole;
        try {
            step();
        } catch (IOException failure) {
            hasFailedNames = true;
            throw failure;
        }
        unsynced = null;
        add(whole);
    }

    private void begin() throws IOException {
        if (hasFailedNames) {
            throw new IOException("names do not become durable any more");
        }
        step();
    }

    /** The files as another process finds them. @param skipped bytes at the start of each state that a reader does not get */
    public LogSource asSource(String name, int skipped) {
        List<SnapshotHead> present = newestFirst.stream()
                .filter(stored -> !deleted.contains(stored))
                .map(StoredSnapshot::head)
                .toList();
        return new SnapshotSource(name, present, head -> {
            Content content = find(head).content();
            content.state().skipNBytes(skipped);
            return content;
        });
    }

    /** Those that are listed, damaged ones too. */
    List<StoredSnapshot> stored() {
        return newestFirst;
    }

    // The port.

    @Override
    public List<SnapshotHead> list() {
        return heads;
    }

    private StoredSnapshot find(SnapshotHead head) throws IOException {
        for (StoredSnapshot stored : newestFirst) {
            if (stored.head().isSame(head)) {
                return stored;
            }
        }
        throw new IOException("the snapshot at " + head.index() + " is gone");
    }

    /** Whether opening a snapshot fails, although its file is intact. */
    public void unreadable(boolean isSo) {
        isUnreadable = isSo;
    }

    private StoredSnapshot opened(SnapshotHead head) throws IOException {
        if (isUnreadable) {
            throw new IOException("too many open files");
        }
        StoredSnapshot stored = find(head);
        if (deleted.contains(stored)) {
            throw new NoSuchFileException(head.index() + ".snapshot");
        }
        return stored;
    }

    @Override
    public Writing write(SnapshotHead head) throws IOException {
        begin();
        Written begun = new Written(head);
        written = begun;
        return begun;
    }

    @Override
    public InputStream read(SnapshotHead head) throws IOException {
        return opened(head).state();
    }

    @Override
    public Content open(SnapshotHead head) throws IOException {
        return opened(head).content();
    }

    @Override
    public void reject(SnapshotHead head) throws IOException {
        remove(head);
        rejected.add(head.index());
    }

    @Override
    public void keepAsEvidence(SnapshotHead head) throws IOException {
        remove(head);
    }

    private void remove(SnapshotHead head) throws IOException {
        StoredSnapshot removed = find(head);
        keep(newestFirst.stream().filter(stored -> stored != removed).toList());
    }

    @Override
    public List<Long> rejectedIndexes() {
        return List.copyOf(rejected);
    }

    @Override
    public void onDamage(BiConsumer<SnapshotHead, IOException> listener) {
        damageListener = listener;
    }

    @Override
    public void scrub(IntConsumer pace) {
        for (SnapshotHead head : heads) {
            try (InputStream state = read(head)) {
                pace.accept(state.readAllBytes().length);
            } catch (IOException failure) {
                damageListener.accept(head, failure);
            }
        }
        events.scrub(pace);
        groups.values().forEach(group -> group.scrub(pace));
    }

    @Override
    public Sending send(SnapshotHead head) throws IOException {
        return new BundledSnapshots.Sent(opened(head).bytes());
    }

    @Override
    public Receiving receive(SnapshotHead head, long length) throws IOException {
        begin();
        Received begun = new Received(head, new byte[Math.toIntExact(length)]);
        Received before = received;
        if (before != null && before.head.isSame(head) && before.bytes.length == length) {
            System.arraycopy(before.bytes, 0, begun.bytes, 0, before.position);
            begun.position = before.position;
        }
        received = begun;
        return begun;
    }

    private final class Written implements Writing {
        private final SnapshotHead head;
        private final ByteArrayOutputStream state = new ByteArrayOutputStream();
        private byte[] sessions = new byte[0];
        private byte[] timers = new byte[0];

        private Written(SnapshotHead head) {
            this.head = head;
        }

        @Override
        public OutputStream state() {
            return state;
        }

        @Override
        public void keepSessions(byte[] content) {
            sessions = content;
        }

        @Override
        public void keepTimers(byte[] content) {
            timers = content;
        }

        @Override
        public void finish() throws IOException {
            step();
            if (written != this) {
                throw new IOException("the snapshot at " + head.index() + " was given up");
            }
            name(new StoredSnapshot(head, StoredSnapshot.seal(head, state.toByteArray(), sessions, timers)));
        }

        @Override
        public void close() {
            written = written == this ? null : written;
        }
    }

    private final class Received implements Receiving {
        private final SnapshotHead head;
        private final byte[] bytes;
        private int position;

        private Received(SnapshotHead head, byte[] bytes) {
            this.head = head;
            this.bytes = bytes;
        }

        private void keep(int count) {
            position = count;
            Arrays.fill(bytes, count, bytes.length, (byte) 0);
        }

        private void requireOpen() throws IOException {
            if (received != this) {
                throw new IOException("the snapshot at " + head.index() + " was given up");
            }
        }

        @Override
        public long position() {
            return position;
        }

        @Override
        public void write(byte[] from, int offset, int count) throws IOException {
            step();
            requireOpen();
            if (count > bytes.length - position) {
                throw new IOException("more bytes than were announced");
            }
            System.arraycopy(from, offset, bytes, position, count);
            position += count;
        }

        @Override
        public void finish() throws IOException {
            step();
            requireOpen();
            received = null;
            StoredSnapshot whole = new StoredSnapshot(head, bytes);
            if (!whole.isIntact()) {
                throw new DamagedSnapshotException("the snapshot at " + head.index() + " came damaged");
            }
            name(whole);
        }

        /** Keeps what was received. */
        @Override
        public void close() {}
    }
}
