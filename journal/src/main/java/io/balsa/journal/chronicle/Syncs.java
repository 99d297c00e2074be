package io.balsa.journal.chronicle;

import io.balsa.journal.RecordStore;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Every sync of one store. Linux tells an error of its write-back once for each open file, and some errors once for all: the next
 * sync succeeds although pages were lost. So whoever meets one, it is kept here, told to the journal, and thrown to everybody who
 * syncs after it. Any thread.
 */
final class Syncs {
    private final ForceFile forceFile;
    private volatile @Nullable Failure failure;
    private volatile RecordStore.@Nullable Listener listener;

    Syncs(ForceFile forceFile) {
        this.forceFile = forceFile;
    }

    private record Failure(Path path, IOException cause) {}

    /** Tells of a failure, also of one that was before. */
    void listen(RecordStore.Listener newListener) {
        listener = newListener;
        tell();
    }

    private void tell() {
        Failure known = failure;
        RecordStore.Listener told = listener;
        if (known != null && told != null) {
            told.onFailedSync(known.path().toString(), known.cause());
        }
    }

    /** Returns once the records in a file are durable. Of those who share a channel one at a time. */
    void records(Path path, FileChannel channel) throws IOException {
        run(path, channel, forceFile);
    }

    /** The same for the records in a mapped range of the file. */
    void records(Path path, FileChannel channel, MemorySegment range) throws IOException {
        run(path, channel, same -> forceFile.forceRange(same, range));
    }

    /** Returns once the space allocated in a file is durable. Of those who share a channel one at a time. */
    void space(Path path, FileChannel channel) throws IOException {
        run(path, channel, forceFile::forceSpace);
    }

    /** Returns once a small file is durable as a whole. */
    void note(Path path, FileChannel channel) throws IOException {
        run(path, channel, forceFile::forceNames);
    }

    /** Returns once the names in a folder are durable. One at a time: each opens the folder anew, and an error is told to one of them. */
    synchronized void folder(Path folder) throws IOException {
        try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
            run(folder, channel, forceFile::forceNames);
        }
    }

    private void run(Path path, FileChannel channel, ForceFile how) throws IOException {
        requireNoFailure();
        try {
            how.force(channel);
        } catch (ClosedChannelException notSynced) {
            throw notSynced;
        } catch (IOException cause) {
            failure = new Failure(path, cause);
            tell();
            throw cause;
        }
        // Another one may have failed meanwhile.
        requireNoFailure();
    }

    /** Whether a sync failed. Where a file or folder could not be opened none was begun, and it can be tried again. */
    boolean haveFailed() {
        return failure != null;
    }

    private void requireNoFailure() throws IOException {
        Failure known = failure;
        if (known != null) {
            throw new IOException(
                    "an earlier sync of " + known.path() + " failed: "
                            + known.cause().getMessage(),
                    known.cause());
        }
    }
}
