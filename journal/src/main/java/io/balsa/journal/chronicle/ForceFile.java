package io.balsa.journal.chronicle;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;

/** How files and folders are made durable; tests put a failing one in its place. Any thread. */
@FunctionalInterface
public interface ForceFile {
    /** {@link FileChannel#force}: the kernel writes dirty mapped pages with it. */
    ForceFile DATA = new ForceFile() {
        /** Elsewhere {@code msync} may leave the bytes in the disk's cache. */
        private static final boolean SYNCS_RANGES =
                System.getProperty("os.name").startsWith("Linux");

        @Override
        public void force(FileChannel channel) throws IOException {
            channel.force(false);
        }

        @Override
        public void forceRange(FileChannel channel, MemorySegment range) throws IOException {
            if (!SYNCS_RANGES) {
                force(channel);
                return;
            }
            try {
                range.force();
            } catch (UncheckedIOException failure) {
                throw failure.getCause();
            }
        }
    };

    /** Returns once the records in a file are durable. */
    void force(FileChannel channel) throws IOException;

    /** As {@link #force}, where all records that are not durable yet lie in a mapped range of that file. */
    default void forceRange(FileChannel channel, MemorySegment range) throws IOException {
        force(channel);
    }

    /** Returns once the space that was allocated ahead of the records is. */
    default void forceSpace(FileChannel channel) throws IOException {
        channel.force(false);
    }

    /** Returns once the names in a folder, or a small file as a whole, are durable. */
    default void forceNames(FileChannel channel) throws IOException {
        channel.force(true);
    }
}
