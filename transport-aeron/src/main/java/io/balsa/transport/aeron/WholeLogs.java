package io.balsa.transport.aeron;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.buffer.FileStoreLogFactory;
import io.aeron.driver.buffer.LogFactory;
import io.aeron.driver.buffer.RawLog;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.exceptions.StorageSpaceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Buffers of links, in files that have room for all their bytes. A store into a hole of a file in a full
 * {@code /dev/shm} is a SIGBUS, which may end the JVM; a reservation that finds no room is an error, and costs one link. Aeron's own way
 * to the same end touches every page through the mapping, and does nothing against the signal. The loop would wait meanwhile; see
 * {@link Reservations}.
 */
final class WholeLogs implements LogFactory {
    private static final int CHUNK_BYTES = 256 * 1024;

    private final MediaDriver.Context context;
    private final DriverDirectory directory;
    private final Reservations reservations;
    private final ErrorLog errors;
    private final int longestTerm;
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(CHUNK_BYTES);
    private @Nullable LogFactory files;

    private WholeLogs(
            MediaDriver.Context context,
            DriverDirectory directory,
            Reservations reservations,
            ErrorLog errors,
            int longestTerm) {
        this.context = context;
        this.reservations = reservations;
        this.directory = directory;
        this.errors = errors;
        this.longestTerm = longestTerm;
    }

    /**
     * Has the driver use them, or Aeron's own where the flags of the JVM do not let us.
     *
     * @param longestTerm buffers with longer ones have holes: a stranger must not fill the memory with a word. 0 for holes in all
     */
    static void install(
            MediaDriver.Context context,
            DriverDirectory directory,
            Reservations reservations,
            ErrorLog errors,
            int longestTerm) {
        try {
            DriverInternals.setLogFactory(
                    context.termBufferSparseFile(true),
                    new WholeLogs(context, directory, reservations, errors, longestTerm));
        } catch (RuntimeException e) {
            context.termBufferSparseFile(longestTerm == 0);
            errors.caution("room for the buffers of links cannot be reserved (" + e
                    + "), so the JVM may end when memory runs out");
        }
    }

    @Override
    public RawLog newPublication(long correlationId, int termLength, boolean sparse) {
        Supplier<RawLog> maker = () -> files().newPublication(correlationId, termLength, true);
        return termLength > longestTerm ? maker.get() : whole("publications", correlationId, termLength, maker);
    }

    @Override
    public RawLog newImage(long correlationId, int termLength, boolean sparse) {
        Supplier<RawLog> maker = () -> files().newImage(correlationId, termLength, true);
        return termLength > longestTerm ? maker.get() : whole("images", correlationId, termLength, maker);
    }

    /** The driver has what they need only when it is made. */
    private LogFactory files() {
        restoreDirectory();
        LogFactory present = files;
        if (present == null) {
            present = new FileStoreLogFactory(
                    context.aeronDirectoryName(),
                    context.filePageSize(),
                    context.performStorageChecks(),
                    context.lowStorageWarningThreshold(),
                    context.errorHandler(),
                    context.systemCounters().get(SystemCounterDescriptor.BYTES_CURRENTLY_MAPPED));
            files = present;
        }
        return present;
    }

    private void restoreDirectory() {
        try {
            if (directory.restore()) {
                errors.warn(context.aeronDirectoryName() + " was deleted, and is made again for new links."
                        + " systemd deletes it when this user logs out, unless logind.conf has RemoveIPC=no");
            }
        } catch (IOException e) {
            errors.warn("cannot make " + context.aeronDirectoryName() + " again for new links: " + e);
        }
    }

    private RawLog whole(String kind, long correlationId, int termLength, Supplier<RawLog> maker) {
        if (!directory.mayTake(DriverSpace.streamBytes(termLength))) {
            throw noRoom();
        }
        RawLog log = null;
        try {
            log = maker.get();
            allocate(Path.of(context.aeronDirectoryName(), kind, correlationId + ".logbuffer"));
            return log;
        } catch (StorageSpaceException | IOException e) {
            if (log != null) {
                log.close();
            }
            throw noRoom();
        }
    }

    private StorageSpaceException noRoom() {
        return new StorageSpaceException("no room for the buffers of one more link in " + context.aeronDirectoryName()
                + ", so it has to wait: " + DriverSpace.remedy(context.aeronDirectoryName()));
    }

    /** Where space cannot be reserved, zeros are written over the zeros of a file that nobody uses yet. */
    private void allocate(Path file) throws IOException {
        if (reservations.reserve(file)) {
            return;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            long left = channel.size();
            while (left > 0) {
                left -= channel.write(zeros.clear().limit((int) Math.min(left, CHUNK_BYTES)));
            }
        }
    }

    @Override
    public void close() {
        if (files != null) {
            files.close();
        }
    }
}
