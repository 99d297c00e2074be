package io.balsa.journal.snapshot;

import io.balsa.codec.EventFileDecoder;
import io.balsa.codec.EventFileEncoder;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.errors.SystemError;
import io.balsa.journal.scrub.DirectFile;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.DiskWork;
import io.balsa.spi.EventStore;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The files {@code FIRST-LAST-LENGTH.events} in a folder of snapshots, or {@code FROM.EVENTS-TO.EVENTS-LENGTH.events} where one divides an index. Each is
 * the template {@code EventFile} and its events. Any thread.
 */
final class EventFiles implements EventStore {
    private static final String ENDING = ".events";
    private static final Pattern NAME = Pattern.compile("0(\\d{18})-(\\d{1,18})-(\\d{1,10})\\.events");
    private static final Pattern DIVIDED_NAME =
            Pattern.compile("0(\\d{18})\\.(\\d{1,9})-(\\d{1,18})\\.(\\d{1,9})-(\\d{1,10})\\.events");
    private static final int HEADER = EventFileDecoder.BLOCK_LENGTH;

    /** The JDK copies each read and write through native memory of its length, which it keeps. */
    private static final int PIECE = 256 * 1024;

    private final Set<Span> files = ConcurrentHashMap.newKeySet(0);
    private final Set<Span> unsynced = ConcurrentHashMap.newKeySet(0);
    /** Those of the long files, which are listed in their place. */
    private final Map<Span, EventFilePart> parts = new ConcurrentHashMap<>(0);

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
        for (Path cut : find()) {
            folder.delete(cut);
        }
        // The last process may have ended before it synced them. Syncing a clean file costs no write.
        unsynced.addAll(files);
        areNamesUnsynced = !files.isEmpty();
    }

    /** Of a stopped member, whose directory stays as it is. */
    static EventFiles toRead(Folder folder) throws IOException {
        EventFiles stored = new EventFiles(folder);
        stored.find();
        stored.close();
        return stored;
    }

    /** @return the files that are not whole */
    private List<Path> find() throws IOException {
        List<Path> cut = new ArrayList<>();
        for (Path file : folder.files(ENDING)) {
            Span span = spanOf(String.valueOf(file.getFileName()));
            if (span != null && Files.size(file) == (long) HEADER + span.length() && divideIfLong(span)) {
                files.add(span);
            } else if (span != null) {
                cut.add(file);
            }
        }
        return cut;
    }

    /** @return null for the name of another program's file */
    private static @Nullable Span spanOf(String name) {
        try {
            Matcher whole = NAME.matcher(name);
            if (whole.matches()) {
                return new Span(
                        Long.parseLong(whole.group(1)),
                        Long.parseLong(whole.group(2)),
                        Integer.parseInt(whole.group(3)));
            }
            Matcher divided = DIVIDED_NAME.matcher(name);
            return divided.matches()
                    ? new Span(placeOf(divided, 1), placeOf(divided, 3), Integer.parseInt(divided.group(5)))
                    : null;
        } catch (NumberFormatException tooLong) {
            return null;
        }
    }

    private static Place placeOf(Matcher name, int group) {
        return new Place(Long.parseLong(name.group(group)), Integer.parseInt(name.group(group + 1)));
    }

    private static boolean isDivided(Span span) {
        return span.from().events() > 0 || span.to().events() > 0;
    }

    private Path fileOf(Span span) {
        Place from = span.from();
        Place to = span.to();
        String rest =
                isDivided(span) ? "." + from.events() + "-" + to.index() + "." + to.events() : "-" + span.lastIndex();
        return folder.file(String.format(Locale.ROOT, "%019d%s-%d", from.index(), rest, span.length()) + ENDING);
    }

    /** Release 0.10.0 put all events of an index into one file, which may not fit into the heap. @return false if the file is damaged */
    private boolean divideIfLong(Span span) throws IOException {
        if (span.length() <= 2 * EventFilePart.LENGTH) {
            return true;
        }
        CRC32C checksum = checksumOfHeader(span);
        try (InputStream file = new BufferedInputStream(Files.newInputStream(fileOf(span)), PIECE)) {
            byte[] header = file.readNBytes(HEADER);
            List<EventFilePart> found = EventFilePart.divide(span, new CheckedInputStream(file, checksum));
            if (!Arrays.equals(header, header(span, checksum.getValue()))) {
                return false;
            }
            found.forEach(part -> parts.put(part.span(), part));
            return true;
        } catch (EOFException damaged) {
            return false;
        } catch (IOException cause) {
            if (failureOfRead(fileOf(span), cause) instanceof DamagedSnapshotException) {
                return false;
            }
            throw cause;
        }
    }

    @Override
    public List<Span> list() {
        return files.stream().flatMap(this::listed).toList();
    }

    private Stream<Span> listed(Span file) {
        List<Span> own = parts.values().stream()
                .filter(part -> part.file().equals(file))
                .map(EventFilePart::span)
                .toList();
        return own.isEmpty() ? Stream.of(file) : own.stream();
    }

    private void reportDamage(Span file, IOException damage) {
        listed(file).forEach(span -> damageListener.accept(span, damage));
    }

    @Override
    public synchronized void write(Span span, byte[] events) throws IOException {
        if (isClosed) {
            throw new IOException("the events are closed, as is their node");
        }
        Path path = fileOf(span);
        byte[] header = headerOf(span, events);
        folder.create();
        for (boolean isWritten = false; !isWritten; ) {
            try {
                writeFile(path, header, events, span.length());
                isWritten = true;
            } catch (IOException cause) {
                folder.delete(path);
                // Not in the journal's spare room, which a snapshot needs to free the disk.
                if (!folder.journal().releaseForEvents(cause)) {
                    throw Failures.writing(path, cause);
                }
            }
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
        if (isDivided(span)) {
            checksum.update(ByteBuffer.allocate(2 * Integer.BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putInt(span.from().events())
                    .putInt(span.to().events())
                    .flip());
        }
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
            reportDamage(span, gone);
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
        EventFilePart part = parts.get(span);
        Path path = fileOf(part == null ? span : part.file());
        byte[] events = new byte[span.length()];
        byte[] header;
        try (InputStream file = Files.newInputStream(path)) {
            header = file.readNBytes(HEADER);
            file.skip(part == null ? 0 : part.offset());
            for (long at = 0; at < events.length; at += PIECE) {
                file.readNBytes(events, (int) at, (int) Math.min(PIECE, events.length - at));
            }
        } catch (IOException cause) {
            throw failureOfRead(path, cause);
        }
        if (part == null ? !Arrays.equals(header, headerOf(span, events)) : !part.matches(events)) {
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
    public void delete(Span listed) throws IOException {
        EventFilePart part = parts.get(listed);
        if (part != null && !part.isLast()) {
            parts.remove(listed);
            return;
        }
        // With its last part, a long file is either purged or no longer trusted.
        Span span = part == null ? listed : part.file();
        if (files.contains(span)) {
            unsynced.remove(span);
            folder.disk().delete(fileOf(span));
            files.remove(span);
            parts.values().removeIf(other -> other.file().equals(span));
            areNamesUnsynced = true;
        }
    }

    @Override
    public void onDamage(BiConsumer<Span, IOException> listener) {
        damageListener = listener;
    }

    /** As {@link SnapshotFiles#scrub}. */
    void scrub(IntConsumer pace) {
        for (Span span : List.copyOf(files)) {
            try {
                scrub(span, pace);
            } catch (IOException failure) {
                if (failureOfRead(fileOf(span), failure) instanceof DamagedSnapshotException damage) {
                    reportDamage(span, damage);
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
