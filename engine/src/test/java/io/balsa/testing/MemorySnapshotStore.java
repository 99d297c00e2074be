package io.balsa.testing;

import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Snapshots in memory: the bytes of one are its state and a checksum. Outlives the lives of its node. Any thread. */
public final class MemorySnapshotStore implements SnapshotStore {
    private static final int KEPT = 2;

    private final List<Stored> newestFirst = new ArrayList<>();
    private final List<SnapshotHead> evidence = new ArrayList<>();
    private final MemoryEventStore events = new MemoryEventStore();
    private @Nullable Written written;
    private @Nullable Received received;
    private volatile @Nullable RuntimeException writeFailure;
    private volatile boolean wasHurried;
    private volatile boolean wasAskedToShare;
    private volatile long freeBytes = Long.MAX_VALUE;
    /** What opening a snapshot throws, by its id. */
    private final Map<Long, IOException> failures = new ConcurrentHashMap<>();

    private final Map<Integer, MemorySnapshotStore> groups = new ConcurrentHashMap<>();

    private record Stored(SnapshotHead head, byte[] bytes) {
        boolean isIntact() {
            int length = bytes.length - Integer.BYTES;
            return length >= 0 && ByteBuffer.wrap(bytes).getInt(length) == checksum(bytes, length);
        }
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    /** Whether a snapshot was ever allowed to share its write. None does here. */
    public boolean wasAskedToShare() {
        return wasAskedToShare;
    }

    @Override
    public Writing writeShared(SnapshotHead head) throws IOException {
        wasAskedToShare = true;
        return write(head);
    }

    @Override
    public MemoryEventStore events() {
        return events;
    }

    @Override
    public int[] openGroups() {
        return groups.keySet().stream().mapToInt(Integer::intValue).sorted().toArray();
    }

    @Override
    public MemorySnapshotStore ofGroup(int groupId) {
        return groups.computeIfAbsent(groupId, id -> new MemorySnapshotStore());
    }

    @Override
    public void deleteGroup(int groupId) {
        groups.remove(groupId);
    }

    /** Changes a snapshot, so that reading it fails. */
    public synchronized void damage(SnapshotHead head) throws IOException {
        find(head).bytes[0]++;
    }

    /** A snapshot stays on the list, and opening it throws that; null to make it readable again. */
    public void failToOpen(SnapshotHead head, @Nullable IOException failure) {
        failures.compute(head.id(), (id, before) -> failure);
    }

    /** Cuts a snapshot to so many bytes. */
    public synchronized void cut(SnapshotHead head, int length) throws IOException {
        Stored whole = find(head);
        newestFirst.set(newestFirst.indexOf(whole), new Stored(head, Arrays.copyOf(whole.bytes, length)));
    }

    private Stored opened(SnapshotHead head) throws IOException {
        IOException failure = failures.get(head.id());
        if (failure != null) {
            throw failure;
        }
        return find(head);
    }

    /** Whether any snapshot was to be written at full speed. */
    public boolean wasHurried() {
        return wasHurried;
    }

    /** Something else takes the room, or gives it back. */
    public void leaveFree(long bytes) {
        freeBytes = bytes;
    }

    @Override
    public long freeBytes() {
        return freeBytes;
    }

    @Override
    public synchronized List<SnapshotHead> list() {
        return newestFirst.stream().map(Stored::head).toList();
    }

    private synchronized void add(SnapshotHead head, byte[] bytes) throws IOException {
        Stored stored = new Stored(head, bytes);
        if (!stored.isIntact()) {
            throw new DamagedSnapshotException("the snapshot at " + head.index() + " is damaged");
        }
        newestFirst.removeIf(other -> other.head.isSame(head));
        int place = (int) newestFirst.stream()
                .filter(other -> other.head.index() > head.index())
                .count();
        newestFirst.add(place, stored);
        newestFirst
                .subList(Math.min(KEPT, newestFirst.size()), newestFirst.size())
                .clear();
    }

    private synchronized Stored find(SnapshotHead head) throws IOException {
        return newestFirst.stream()
                .filter(stored -> stored.head.isSame(head))
                .findFirst()
                .orElseThrow(() -> new IOException("the snapshot at " + head.index() + " is gone"));
    }

    /** The node's own snapshots fail with this; null ends that. */
    public void failToWrite(@Nullable RuntimeException failure) {
        writeFailure = failure;
    }

    @Override
    public synchronized Writing write(SnapshotHead head) {
        RuntimeException failure = writeFailure;
        if (failure != null) {
            throw failure;
        }
        written = new Written(head);
        return written;
    }

    @Override
    public InputStream read(SnapshotHead head) throws IOException {
        return open(head).state();
    }

    @Override
    public Content open(SnapshotHead head) throws IOException {
        Stored stored = opened(head);
        if (!stored.isIntact()) {
            throw new DamagedSnapshotException("the snapshot at " + head.index() + " is damaged");
        }
        return new Read(stored.bytes);
    }

    /** Bytes: the state, the sessions, the timers, the lengths of both, the checksum. */
    private static final class Read implements Content {
        private final byte[] sessions;
        private final byte[] timers;
        private final ByteArrayInputStream state;

        private Read(byte[] bytes) {
            int end = bytes.length - 3 * Integer.BYTES;
            int timersAt = end - ByteBuffer.wrap(bytes).getInt(end + Integer.BYTES);
            int sessionsAt = timersAt - ByteBuffer.wrap(bytes).getInt(end);
            sessions = Arrays.copyOfRange(bytes, sessionsAt, timersAt);
            timers = Arrays.copyOfRange(bytes, timersAt, end);
            state = new ByteArrayInputStream(bytes, 0, sessionsAt);
        }

        @Override
        public byte[] sessions() {
            return sessions;
        }

        @Override
        public InputStream state() {
            return state;
        }

        @Override
        public byte[] timers() {
            return timers;
        }

        @Override
        public boolean rewind() {
            state.reset();
            return true;
        }

        @Override
        public void close() {}
    }

    @Override
    public synchronized void reject(SnapshotHead head) throws IOException {
        newestFirst.remove(find(head));
    }

    @Override
    public synchronized void keepAsEvidence(SnapshotHead head) throws IOException {
        reject(head);
        evidence.add(head);
    }

    /** As an operator copies a file. */
    public void copyNewestTo(MemorySnapshotStore other) {
        SnapshotHead head = list().getFirst();
        try {
            byte[] bytes = opened(head).bytes;
            Receiving copy = other.receive(head, bytes.length);
            copy.write(bytes, 0, bytes.length);
            copy.finish();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The snapshots that were set aside as evidence. */
    public synchronized List<SnapshotHead> evidence() {
        return List.copyOf(evidence);
    }

    @Override
    public Sending send(SnapshotHead head) throws IOException {
        return new Sent(opened(head).bytes);
    }

    @Override
    public synchronized Receiving receive(SnapshotHead head, long length) {
        if (received == null || !received.head.isSame(head) || received.bytes.length != length) {
            received = new Received(head, new byte[(int) length]);
        }
        return received;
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
        public void hurry() {
            wasHurried = true;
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
            synchronized (MemorySnapshotStore.this) {
                if (written != this) {
                    throw new IOException("the snapshot at " + head.index() + " was given up");
                }
                state.write(sessions);
                state.write(timers);
                state.write(ByteBuffer.allocate(2 * Integer.BYTES)
                        .putInt(sessions.length)
                        .putInt(timers.length)
                        .array());
                byte[] bytes = Arrays.copyOf(state.toByteArray(), state.size() + Integer.BYTES);
                ByteBuffer.wrap(bytes).putInt(state.size(), checksum(bytes, state.size()));
                add(head, bytes);
                written = null;
            }
        }

        @Override
        public void close() {
            synchronized (MemorySnapshotStore.this) {
                written = written == this ? null : written;
            }
        }
    }

    /** Whether a snapshot has arrived whole, and is not finished yet. */
    public synchronized boolean hasReceivedAll() {
        return received != null && received.position == received.bytes.length;
    }

    private record Sent(byte[] bytes) implements Sending {
        @Override
        public long length() {
            return bytes.length;
        }

        @Override
        public int read(long position, byte[] buffer, int offset, int count) {
            int read = Math.clamp(bytes.length - position, 0, count);
            System.arraycopy(bytes, (int) Math.min(position, bytes.length), buffer, offset, read);
            return read;
        }

        @Override
        public void close() {}
    }

    private final class Received implements Receiving {
        private final SnapshotHead head;
        private final byte[] bytes;
        private int position;

        private Received(SnapshotHead head, byte[] bytes) {
            this.head = head;
            this.bytes = bytes;
        }

        @Override
        public long position() {
            return position;
        }

        @Override
        public void write(byte[] from, int offset, int count) throws IOException {
            if (count > bytes.length - position) {
                throw new IOException("more bytes than were announced");
            }
            System.arraycopy(from, offset, bytes, position, count);
            position += count;
        }

        @Override
        public void finish() throws IOException {
            synchronized (MemorySnapshotStore.this) {
                received = null;
                add(head, bytes);
            }
        }

        @Override
        public void close() {}
    }
}
