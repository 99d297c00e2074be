package io.balsa.journal.chronicle;

import io.balsa.internal.security.PrivateFiles;
import io.balsa.journal.RecordStore;
import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.CarrierSafeLogger;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * How far the stream is known to be durable, one mapped word: the low 48 bits of the position, and a check of all of it in the high 16,
 * stored at once. The second word has the rest of the position, which changes once in 256 TiB. It is evidence against damage at the very
 * end of the stream and nothing depends on its being there. The next sector holds the second copy of term and vote.
 */
final class MarkFile implements AutoCloseable {
    static final String NAME = "mark";

    private static final System.Logger LOG = new CarrierSafeLogger(MarkFile.class.getName());
    private static final int LENGTH = 4096;
    private static final int VOTE_COPY = 512;
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final int LOW_BITS = 48;
    private static final long LOW_MASK = (1L << LOW_BITS) - 1;
    private static final VarHandle WORD = ValueLayout.JAVA_LONG.varHandle();

    private final Path file;
    private final Syncs syncs;
    private @Nullable FileChannel channel;
    private @Nullable MemorySegment words;
    /** What the second word has; -1 when that is not known. */
    private long high = -1;

    private boolean isKnownDamaged;

    MarkFile(Path directory, Syncs syncs) {
        this.syncs = syncs;
        file = directory.resolve(NAME);
    }

    /** The mark; 0 when there is none that can be trusted. */
    long read() throws IOException {
        if (!FileErrors.exists(file)) {
            return 0;
        }
        byte[] bytes = bytes();
        if (bytes.length < 2 * Long.BYTES) {
            return 0;
        }
        ByteBuffer words = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
        long value = words.getLong();
        long rest = words.getLong();
        long position = rest << LOW_BITS | value & LOW_MASK;
        if (value == sealed(position)) {
            return position;
        }
        // The process may have ended between the two stores.
        long before = position - (1L << LOW_BITS);
        if (rest > 0 && value == sealed(before)) {
            return before;
        }
        if (value != 0 && !isKnownDamaged) {
            isKnownDamaged = true;
            LOG.log(System.Logger.Level.WARNING, "{0} is damaged and is ignored; check its disk", file);
        }
        return 0;
    }

    private byte[] bytes() throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (IOException failure) {
            throw new IOException(file + " at offset 0: " + FileErrors.describe(failure), failure);
        }
    }

    byte[] readVoteCopy() throws IOException {
        byte[] bytes = FileErrors.exists(file) ? bytes() : new byte[0];
        int end = VOTE_COPY + RecordStore.VOTE_COPY_LENGTH;
        return bytes.length < end ? new byte[0] : Arrays.copyOfRange(bytes, VOTE_COPY, end);
    }

    void writeVoteCopy(byte[] content, boolean force) throws IOException {
        MemorySegment.copy(content, 0, mapped(), ValueLayout.JAVA_BYTE, VOTE_COPY, content.length);
        FileChannel opened = channel;
        if (force && opened != null) {
            syncs.note(file, opened);
        }
    }

    /** See {@link RecordStore#bootId}. */
    static long bootId() {
        try {
            UUID id = UUID.fromString(Files.readString(BOOT_ID).strip());
            return (id.getMostSignificantBits() ^ id.getLeastSignificantBits()) >>> 1;
        } catch (IOException | IllegalArgumentException notLinux) {
            return 0;
        }
    }

    boolean isMapped() {
        return words != null;
    }

    /** Creates the file if it is missing, which needs disk space. May be called again after it failed. */
    MemorySegment mapped() throws IOException {
        MemorySegment mapped = words;
        if (mapped == null) {
            mapped = map();
            words = mapped;
        }
        return mapped;
    }

    void write(long position) throws IOException {
        MemorySegment mapped = mapped();
        long rest = position >>> LOW_BITS;
        if (rest != high) {
            WORD.setRelease(mapped, (long) Long.BYTES, rest);
            high = rest;
        }
        WORD.setRelease(mapped, 0L, sealed(position));
    }

    private MemorySegment map() throws IOException {
        FileChannel opened = channel;
        if (opened == null) {
            opened = PrivateFiles.open(
                    file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            channel = opened;
        }
        if (opened.size() < LENGTH) {
            // Really written, so that a store into the mapping never meets a full disk.
            opened.write(ByteBuffer.allocate(LENGTH), 0);
        }
        // Unmapped when nobody holds it any more: a helper may still store into it while the journal closes.
        return opened.map(FileChannel.MapMode.READ_WRITE, 0, LENGTH, Arena.ofAuto());
    }

    private static long sealed(long position) {
        long mixed = (position ^ 0x9E37_79B9_7F4A_7C15L) * 0xC2B2_AE3D_27D4_EB4FL;
        return position & LOW_MASK | mixed >>> LOW_BITS << LOW_BITS;
    }

    /** Makes what was written durable as far as possible. */
    @Override
    public void close() throws IOException {
        FileChannel opened = channel;
        channel = null;
        if (opened != null) {
            try (opened) {
                syncs.note(file, opened);
            }
        }
    }
}
