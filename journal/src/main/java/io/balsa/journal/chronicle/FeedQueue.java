package io.balsa.journal.chronicle;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.Identity;
import io.balsa.internal.security.PrivateFiles;
import io.balsa.spi.JournalException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.RollCycle;
import net.openhft.chronicle.queue.RollCycles;
import net.openhft.chronicle.queue.TailerDirection;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.queue.impl.single.TableStoreWriteLock;
import net.openhft.chronicle.threads.Pauser;
import net.openhft.chronicle.wire.DocumentContext;
import net.openhft.chronicle.wire.ValueIn;
import net.openhft.chronicle.wire.Wire;
import org.jspecify.annotations.Nullable;

/**
 * A plain Chronicle Queue with one excerpt for each command of a feed. An excerpt appears atomically and names its log index, so the queue is
 * its own checkpoint: after a crash the writer continues behind the last excerpt. One writer, on one thread.
 */
public final class FeedQueue implements AutoCloseable {
    /** Chronicle takes excerpts of up to a quarter of its block size. */
    private static final long BLOCKS_PER_COMMAND = 4;

    private static final int EXCERPT_OVERHEAD = 4096;

    /** Free space is checked after so many bytes. As many stay free, for Chronicle's indexes. */
    private static final long SPACE_STEP_BYTES = 1 << 20;

    /** Holds the checkpoint at which the queue begins, which counts until there is an excerpt. In 0.2.0 it held a plain index. */
    private static final String START_FILE = "first-index";

    private final Path directory;
    private final DirectoryLock lock;
    private final SingleChronicleQueue queue;
    private final ExcerptAppender appender;
    private final @Nullable Mark last;
    private final List<File> unsynced = new ArrayList<>();
    private byte[] bytes = {};
    private int cycle = -1;
    private final LongSupplier freeBytes;
    private long checkedBytes;

    /** Identifies a command in the log of one cluster. */
    public record Mark(long index, long term, long timeMs) {
        public static Mark of(Command command) {
            return new Mark(command.index(), command.term(), command.clusterTimeMs());
        }
    }

    private FeedQueue(Path directory, DirectoryLock lock, SingleChronicleQueue queue, LongSupplier freeBytes) {
        this.directory = directory;
        this.freeBytes = freeBytes;
        this.lock = lock;
        this.queue = queue;
        this.last = findLast();
        this.appender = queue.createAppender();
    }

    /**
     * Opens or creates a queue.
     *
     * @param rollCycle the name of one of Chronicle's roll cycles; an existing queue keeps its own
     * @throws IllegalArgumentException if the directory cannot be used; the message says why
     */
    public static FeedQueue open(Path directory, String rollCycle, int maxCommandLength) {
        File folder = directory.toFile();
        // Some file systems report no size.
        LongSupplier freeBytes = () -> folder.getTotalSpace() == 0 ? Long.MAX_VALUE : folder.getUsableSpace();
        return open(directory, rollCycle, maxCommandLength, freeBytes);
    }

    static FeedQueue open(Path directory, String rollCycle, int maxCommandLength, LongSupplier freeBytes) {
        ChronicleQueues.load();
        SingleChronicleQueueBuilder builder =
                SingleChronicleQueueBuilder.binary(directory).rollCycle(rollCycle(rollCycle));
        long neededBlock = Long.highestOneBit(BLOCKS_PER_COMMAND * (maxCommandLength + EXCERPT_OVERHEAD)) * 2;
        builder.blockSize(Math.max(builder.blockSize(), neededBlock));
        DirectoryLock lock = lock(directory);
        SingleChronicleQueue queue = null;
        try {
            // Chronicle creates its files by the umask, so the directory decides who reads them.
            if (!PrivateFiles.restrictToGroup(directory, FeedQueue::isOfQueue)) {
                throw new IllegalArgumentException("every user could read the queue in " + directory
                        + "; name a new directory inside it, or run chmod o= " + directory);
            }
            queue = builder.build();
            releaseWriteLock(queue);
            return new FeedQueue(directory, lock, queue, freeBytes);
        } catch (RuntimeException e) {
            if (queue != null) {
                queue.close();
            }
            lock.close();
            throw e;
        }
    }

    /**
     * The directory's lock shows that no other writer runs. Chronicle goes by the process id instead, which in a container is the same at every
     * start, so it would wait for a writer that was killed.
     */
    private static void releaseWriteLock(SingleChronicleQueue queue) {
        try (TableStoreWriteLock writeLock = new TableStoreWriteLock(queue.metaStore(), Pauser::balanced, 0L)) {
            writeLock.forceUnlock();
        }
    }

    private static RollCycle rollCycle(String name) {
        List<String> names = new ArrayList<>();
        for (RollCycle cycle : RollCycles.all()) {
            if (cycle.toString().equalsIgnoreCase(name)) {
                return cycle;
            }
            names.add(cycle.toString());
        }
        throw new IllegalArgumentException("there is no roll cycle " + name + "; use one of " + names);
    }

    private static DirectoryLock lock(Path directory) {
        if (Files.exists(directory.resolve("identity"))) {
            throw new IllegalArgumentException(directory + " is a node's data directory; give the queue its own");
        }
        try {
            return DirectoryLock.acquire(directory, 0);
        } catch (JournalException e) {
            String why = e.getCause() == null
                    ? "another process writes to it"
                    : e.getCause().toString();
            throw new IllegalArgumentException("the queue " + directory + " cannot be used: " + why, e);
        }
    }

    /** A writer that was killed may have completed an excerpt without recording it as the end, so this also reads on from there. */
    private @Nullable Mark findLast() {
        try (ExcerptTailer backward = queue.createTailer();
                ExcerptTailer forward = queue.createTailer()) {
            try (DocumentContext excerpt =
                    backward.direction(TailerDirection.BACKWARD).toEnd().readingDocument()) {
                if (excerpt.isPresent() && !forward.moveToIndex(excerpt.index())) {
                    forward.toStart();
                }
            }
            Mark found = null;
            for (Mark mark = read(forward); mark != null; mark = read(forward)) {
                found = mark;
            }
            return found;
        }
    }

    private @Nullable Mark read(ExcerptTailer tailer) {
        try (DocumentContext excerpt = tailer.readingDocument()) {
            Wire wire = excerpt.isPresent() ? excerpt.wire() : null;
            return wire == null ? null : new Mark(number(wire, "index"), number(wire, "term"), number(wire, "time"));
        }
    }

    private long number(Wire wire, String name) {
        StringBuilder found = new StringBuilder();
        try {
            ValueIn value = wire.readEventName(found);
            if (name.contentEquals(found)) {
                return value.int64();
            }
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(foreign(), e);
        }
        throw new IllegalArgumentException(foreign());
    }

    private String foreign() {
        return "the last excerpt of the queue " + directory + " is not a command of a feed; use an empty directory";
    }

    /** The last command that the queue held when it was opened; null for none. */
    public @Nullable Mark last() {
        return last;
    }

    /**
     * What was {@linkplain #storeStart stored} as the beginning; null for nothing.
     *
     * @throws IllegalArgumentException if its file is damaged
     */
    public @Nullable Checkpoint start() throws IOException {
        Path file = directory.resolve(START_FILE);
        if (Files.notExists(file)) {
            return null;
        }
        try {
            return Checkpoint.parse(
                    Files.readString(file, StandardCharsets.ISO_8859_1).strip());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + " holds no log index; give the index to begin at with --from", e);
        }
    }

    private static boolean isOfQueue(String name) {
        return name.equals(DirectoryLock.NAME) || name.startsWith(START_FILE) || name.contains(SegmentFiles.SUFFIX);
    }

    /** Stores where the queue begins, atomically and durably. */
    public void storeStart(Checkpoint start) throws IOException {
        Path unfinished = PrivateFiles.write(
                directory.resolve(START_FILE + ".new"), (start + "\n").getBytes(StandardCharsets.UTF_8));
        force(unfinished);
        Files.move(unfinished, directory.resolve(START_FILE), StandardCopyOption.ATOMIC_MOVE);
        force(directory);
    }

    /**
     * @param isAfterGap whether commands before this one are missing
     * @throws UncheckedIOException if the disk is full
     */
    public void append(Command command, boolean isAfterGap) {
        requireSpace((long) command.length() + EXCERPT_OVERHEAD);
        if (bytes.length != command.length()) {
            bytes = new byte[command.length()];
        }
        command.buffer().getBytes(command.offset(), bytes);
        Identity caller = command.caller();
        try (DocumentContext excerpt = appender.writingDocument()) {
            try {
                Wire wire = excerpt.wire();
                wire.write("index").int64(command.index());
                wire.write("term").int64(command.term());
                wire.write("time").int64(command.clusterTimeMs());
                wire.write("session").int64(command.session());
                wire.write("sequence").int64(command.sequence());
                wire.write("caller").text(caller == null ? "" : caller.name());
                wire.write("afterGap").bool(isAfterGap);
                wire.write("command").bytes(bytes);
            } catch (RuntimeException | Error e) {
                excerpt.rollbackOnClose();
                throw e;
            }
        }
        if (appender.cycle() != cycle) {
            cycle = appender.cycle();
            unsynced.add(appender.currentFile());
        }
    }

    /** On a full disk a write to the mapping is lost, and the JVM may report that only after the excerpt was completed. */
    private void requireSpace(long length) {
        if (checkedBytes < length) {
            if (freeBytes.getAsLong() < length + 2 * SPACE_STEP_BYTES) {
                throw new UncheckedIOException(new IOException(
                        "the disk of the queue " + directory + " is full; free space, and start again"));
            }
            checkedBytes = length + SPACE_STEP_BYTES;
        }
        checkedBytes -= length;
    }

    /** Before the first append: makes durable what an earlier writer appended before it was killed. */
    public void syncExisting() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + SingleChronicleQueue.SUFFIX)) {
            files.forEach(file -> unsynced.add(file.toFile()));
        }
        sync();
    }

    /** Makes what was appended durable. Chronicle's own sync is asynchronous, and hides errors. */
    public void sync() throws IOException {
        for (File file : unsynced) {
            try {
                force(file.toPath());
            } catch (NoSuchFileException deleted) {
                // Its readers are done with it.
            }
        }
        force(directory);
        if (unsynced.size() > 1) {
            unsynced.subList(0, unsynced.size() - 1).clear();
        }
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public void close() {
        try (lock;
                queue) {
            appender.close();
        }
    }
}
