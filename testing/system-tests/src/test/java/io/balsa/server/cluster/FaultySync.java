package io.balsa.server.cluster;

import io.balsa.journal.chronicle.ForceFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.AtomicLong;

/**
 * With {@code -Dbalsa.journal-fault-sync-after=N}, the N-th sync of a journal's records fails and later ones succeed, as on a real disk. Without
 * the property it changes nothing. The journal finds this class through {@code META-INF/services} of the tests.
 */
public final class FaultySync implements ForceFile {
    private static final String PROPERTY = "balsa.journal-fault-sync-after";

    private final AtomicLong left = new AtomicLong(Long.getLong(PROPERTY, 0));

    @Override
    public void force(FileChannel channel) throws IOException {
        failIfDue();
        DATA.force(channel);
    }

    @Override
    public void forceRange(FileChannel channel, MemorySegment range) throws IOException {
        failIfDue();
        DATA.forceRange(channel, range);
    }

    private void failIfDue() throws IOException {
        if (left.decrementAndGet() == 0) {
            throw new IOException("injected by -D" + PROPERTY);
        }
    }
}
