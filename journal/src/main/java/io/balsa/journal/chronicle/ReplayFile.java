package io.balsa.journal.chronicle;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.balsa.internal.security.PrivateFiles;
import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain Journal#replayRecord replay records} of a node, or of all groups of a host, in one mapped file. A store into it survives the
 * end of the process without a system call. It is synced only when it closes. Each slot begins with its group's id plus one, or 0 if it is free.
 */
final class ReplayFile implements AutoCloseable {
    static final String NAME = "replay";

    private static final System.Logger LOG = new CarrierSafeLogger(ReplayFile.class.getName());
    private static final int SLOT_LENGTH = Long.BYTES + Journal.REPLAY_RECORD_LENGTH;
    private static final int PAGE = 4096;
    private static final int MAX_GROWTH = 1 << 20;

    private final Path file;
    private final List<MappedByteBuffer> mappings = new CopyOnWriteArrayList<>();
    private final Map<Long, UnsafeBuffer> slots = new ConcurrentHashMap<>();
    private final Queue<UnsafeBuffer> free = new ConcurrentLinkedQueue<>();
    private long mappedLength;
    private boolean hasWarned;
    private volatile boolean isClosed;

    ReplayFile(Path directory) {
        file = directory.resolve(NAME);
    }

    /** Null if the file cannot be mapped or grow. A full disk must not keep a replica from starting. */
    synchronized @Nullable MutableDirectBuffer record(int groupId) {
        long owner = groupId + 1L;
        try {
            while (!isClosed && !slots.containsKey(owner) && free.isEmpty()) {
                mapMore();
            }
        } catch (IOException failure) {
            if (!hasWarned) {
                hasWarned = true;
                LOG.log(
                        System.Logger.Level.WARNING,
                        "{0} cannot be written, so the next start may not notice a changed replay: {1}",
                        file,
                        FileErrors.describe(failure));
            }
        }
        UnsafeBuffer slot = isClosed ? null : slots.computeIfAbsent(owner, this::takeFree);
        return slot == null ? null : new UnsafeBuffer(slot, Long.BYTES, Journal.REPLAY_RECORD_LENGTH);
    }

    private @Nullable UnsafeBuffer takeFree(long owner) {
        UnsafeBuffer slot = free.poll();
        if (slot != null) {
            slot.setMemory(0, SLOT_LENGTH, (byte) 0);
            slot.putLong(0, owner, LITTLE_ENDIAN);
        }
        return slot;
    }

    /** Maps the rest of the file, which first grows if there is none. */
    private void mapMore() throws IOException {
        try (FileChannel channel = PrivateFiles.open(file, CREATE, READ, WRITE)) {
            long length = channel.size() / PAGE * PAGE - mappedLength;
            if (length <= 0) {
                length = Math.clamp(mappedLength, PAGE, MAX_GROWTH);
                // Really written, so that a store into the mapping never meets a full disk.
                ByteBuffer zeros = ByteBuffer.allocate((int) length);
                while (zeros.hasRemaining()) {
                    channel.write(zeros, mappedLength + zeros.position());
                }
            }
            // Unmapped when no replica holds it any more: a blocked one may outlive the journal.
            MappedByteBuffer mapping = channel.map(FileChannel.MapMode.READ_WRITE, mappedLength, length);
            mappings.add(mapping);
            mappedLength += length;
            for (int offset = 0; offset < length; offset += SLOT_LENGTH) {
                UnsafeBuffer slot = new UnsafeBuffer(mapping, offset, SLOT_LENGTH);
                long owner = slot.getLong(0, LITTLE_ENDIAN);
                if (owner == 0 || slots.putIfAbsent(owner, slot) != null) {
                    free.add(slot);
                }
            }
        }
    }

    /** Does not wait for a thread that grows the file. */
    void drop(int groupId) {
        UnsafeBuffer slot = slots.remove(groupId + 1L);
        if (slot != null) {
            slot.putLong(0, 0);
            free.add(slot);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        mappings.forEach(MappedByteBuffer::force);
        mappings.clear();
        slots.clear();
        free.clear();
    }
}
