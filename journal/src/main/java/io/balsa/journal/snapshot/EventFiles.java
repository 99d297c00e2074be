package io.balsa.journal.snapshot;

import io.balsa.codec.EventFileDecoder;
import io.balsa.codec.EventFileEncoder;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.errors.SystemError;
import io.balsa.journal.scrub.DirectFile;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.DiskWork;
import io.balsa.spi.EventStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The files {@code FIRST-LAST-LENGTH.events} in a folder of snapshots. Each is the template {@code EventFile} and its events. Any thread. */
final class EventFiles implements EventStore {
    private static final String ENDING = ".events";
    private static final Pattern NAME = Pattern.compile("0(\\d{18})-(\\d{1,18})-(\\d{1,10})\\.events");
    private static final int HEADER = EventFileDecoder.BLOCK_LENGTH;

    /** The JDK copies each read and write through native memory of its length, which it keeps. */
    private static final int PIECE = 256 * 1024;

    private final Set<Span> files = ConcurrentHashMap.newKeySet(0);
    private final Set<Span> unsynced = ConcurrentHashMap.newKeySet(0);
    private final Object syncing = new Object();
    private final Folder folder;
    private volatile boolean areNamesUnsynced;
    private volatile BiConsumer<Span, IOException> damageListener = (_, _) -> {};
    private @Nullable IOException failedSync;
    private boolean isClosed;

    EventFiles(Folder folder) {
        this.folder = folder;
    }

    /** Finds the files, and deletes those that a crash has cut. */
    void load() throws IOException {
        for (Path file : folder.files(ENDING)) {
            Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
            long length = name.matches() ? Long.parseLong(name.group(3)) : -1;
            if (length >= 0 && length <= Integer.MAX_VALUE && Files.size(file) == HEADER + length) {
                files.add(new Span(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)), (int) length));
            } else if (length >= 0) {
                folder.delete(file);
            }
        }
        // The last process may have ended before it synced them. Syncing a clean file costs no write.
        unsynced.addAll(files);
        areNamesUnsynced = !files.isEmpty();
    }

    private Path fileOf(Span span) {
        return folder.file(
                String.format(Locale.ROOT, "%019d-%d-%d", span.firstIndex(), span.lastIndex(), span.length()) + ENDING);
    }

    @Override
    public List<Span> list() {
        return List.copyOf(files);
    }

    @Override
    public synchronized void write(Span span, byte[] events) throws IOException {
        if (isClosed) {
            throw new IOException("the events are closed, as is their node");
        }
        Path path = fileOf(span);
        byte[] header = headerOf(span, events);
        folder.create();
        try {
            // Not in the journal's spare room, which a snapshot needs to free the disk.
            writeFile(path, header, events, span.length());
        } catch (IOException cause) {
            folder.delete(path);
            throw Failures.writing(path, cause);
        }
        files.add(span);
        unsynced.add(span);
        areNamesUnsynced = true;
    }

    private void writeFile(Path path, byte[] header, byte[] events, int length) throws IOException {
        try (FileChannel file = folder.disk().open(path)) {
            folder.disk().write(file, ByteBuffer.wrap(header), 0);
            for (long at = 0; at < length; at += PIECE) {
                folder.disk()
                        .write(
                                file,
                                ByteBuffer.wrap(events, (int) at, (int) Math.min(PIECE, length - at)),
                                HEADER + at);
            }
        }
    }

    private static byte[] headerOf(Span span, byte[] events) {
        CRC32C checksum = checksumOfHeader(span);
        checksum.update(events, 0, span.length());
        return header(span, checksum.getValue());
    }

    private static CRC32C checksumOfHeader(Span span) {
        CRC32C checksum = new CRC32C();
        int from = EventFileEncoder.lengthEncodingOffset();
        checksum.update(header(span, 0), from, HEADER - from);
        return checksum;
    }

    private static byte[] header(Span span, long checksum) {
        byte[] header = new byte[HEADER];
        new EventFileEncoder()
                .wrap(new UnsafeBuffer(header), 0)
                .checksum((int) checksum)
                .length(span.length())
                .firstIndex(span.firstIndex())
                .lastIndex(span.lastIndex());
        return header;
    }

    @Override
    public void sync() throws IOException {
        synchronized (syncing) {
            if (failedSync != null) {
                throw new IOException(failedSync.getMessage(), failedSync);
            }
            for (Span span : List.copyOf(unsynced)) {
                sync(span);
            }
            if (areNamesUnsynced) {
                syncNames();
            }
        }
    }

    private void sync(Span span) throws IOException {
        Path path = fileOf(span);
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
            unsynced.remove(span);
            try {
                folder.disk()
                        .scheduler()
                        .runNow(DiskWork.SNAPSHOT_WRITE, () -> folder.disk().sync(file));
            } catch (IOException cause) {
                // Its pages may be lost although they read well. A replay computes them again.
                failedSync = new IOException(
                        path + " could not be made durable (" + FileErrors.describe(cause)
                                + "); check that disk and start the node again",
                        cause);
                throw failedSync;
            }
        } catch (NoSuchFileException gone) {
            unsynced.remove(span);
            damageListener.accept(span, gone);
        }
    }

    private void syncNames() throws IOException {
        areNamesUnsynced = false;
        try {
            folder.sync();
        } catch (IOException failure) {
            areNamesUnsynced = true;
            throw failure;
        }
    }

    @Override
    public byte[] read(Span span) throws IOException {
        Path path = fileOf(span);
        byte[] events = new byte[span.length()];
        byte[] header;
        try (InputStream file = Files.newInputStream(path)) {
            header = file.readNBytes(HEADER);
            for (long at = 0; at < events.length; at += PIECE) {
                file.readNBytes(events, (int) at, (int) Math.min(PIECE, events.length - at));
            }
        } catch (IOException cause) {
            throw failureOfRead(path, cause);
        }
        if (!Arrays.equals(header, headerOf(span, events))) {
            throw damaged(path);
        }
        return events;
    }

    /** A file that is gone, and a sector that the disk cannot return, count as damage. */
    private static IOException failureOfRead(Path path, IOException cause) {
        return cause instanceof NoSuchFileException || SystemError.EIO.isCauseOf(cause)
                ? new DamagedSnapshotException(path + " cannot be read: " + FileErrors.describe(cause))
                : cause;
    }

    private static DamagedSnapshotException damaged(Path path) {
        return new DamagedSnapshotException(path + " has a wrong checksum");
    }

    @Override
    public void delete(Span span) throws IOException {
        if (files.contains(span)) {
            unsynced.remove(span);
            folder.disk().delete(fileOf(span));
            files.remove(span);
            areNamesUnsynced = true;
        }
    }

    @Override
    public void onDamage(BiConsumer<Span, IOException> listener) {
        damageListener = listener;
    }

    /** As {@link SnapshotFiles#scrub}. */
    void scrub(IntConsumer pace) {
        for (Span span : list()) {
            try {
                scrub(span, pace);
            } catch (IOException failure) {
                if (failureOfRead(fileOf(span), failure) instanceof DamagedSnapshotException damage) {
                    damageListener.accept(span, damage);
                }
            }
        }
    }

    private void scrub(Span span, IntConsumer pace) throws IOException {
        Path path = fileOf(span);
        try (DirectFile file = DirectFile.open(path, pace, folder.disk().scheduler())) {
            if (file.size() != HEADER + (long) span.length()) {
                throw damaged(path);
            }
            byte[] header = new byte[HEADER];
            file.read(0, HEADER).get(header);
            CRC32C checksum = checksumOfHeader(span);
            for (long at = HEADER; at < file.size(); at += PIECE / 4) {
                checksum.update(file.read(at, (int) Math.min(PIECE / 4, file.size() - at)));
            }
            if (!Arrays.equals(header, header(span, checksum.getValue()))) {
                throw damaged(path);
            }
        }
    }

    /** Waits for a write in progress, and refuses further ones. */
    synchronized void close() {
        isClosed = true;
    }
}
