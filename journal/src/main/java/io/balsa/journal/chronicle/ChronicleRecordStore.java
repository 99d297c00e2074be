package io.balsa.journal.chronicle;

import io.balsa.internal.security.PrivateFiles;
import io.balsa.journal.Durability;
import io.balsa.journal.Joining;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.RecordStore;
import io.balsa.journal.SegmentBytes;
import io.balsa.journal.WriteMode;
import io.balsa.journal.disk.DiskScheduler;
import io.balsa.journal.disk.GradualDeleter;
import io.balsa.journal.errors.DiskShortage;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.snapshot.SpareRoom;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.HelperThreads;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/** Records in Chronicle Queue cycle files, in a directory that this store has locked. */
public final class ChronicleRecordStore implements RecordStore {
    private static final System.Logger LOG = new CarrierSafeLogger(ChronicleRecordStore.class.getName());

    /** Chronicle writes its end mark after the last record. */
    private static final int END_SLACK = 64;

    /** Kept free for votes and truncations, which must not wait, while the next file is not ready. */
    private static final int RESERVE = 16 * 1024;

    private static final int METADATA_LENGTH = 128 * 1024;

    private final JournalConfig config;
    private final DiskScheduler scheduler = new DiskScheduler(this::isShortOfSpace);
    private final GradualDeleter deleter;
    private final Syncs syncs;
    private final DirectoryLock lock;
    private final FilePool pool;
    private final DiskReserve reserve;
    private final SegmentFiles files;
    private final MarkFile mark;
    private final ReplayFile replays;
    private final Map<Long, PreparedFile> unforced = new ConcurrentHashMap<>();
    private final RewrittenFiles rewritten;
    private volatile long currentSegment;
    private volatile @Nullable Listener listener;
    private volatile boolean isAwaited;
    private final boolean isOfNode;
    private final int firstLength;
    private long firstSegment;
    private long notReadySinceNs;
    private @Nullable FilesAhead filesAhead;
    private @Nullable SpaceAhead space;
    private @Nullable CycleWriter writer;
    private @Nullable PreparedFile file;
    private boolean closed;

    /**
     * Locks and opens the directory, which is created when missing.
     *
     * @throws JournalException when it is in use or cannot be used
     */
    public static ChronicleRecordStore open(JournalConfig config) {
        return open(config, installedForceFile());
    }

    /** As {@link #open(JournalConfig)}, with another way to make files durable. */
    public static ChronicleRecordStore open(JournalConfig config, ForceFile forceFile) {
        return open(config, forceFile, 0);
    }

    /**
     * The same for a node of a cluster, all of which write the same at the same time.
     *
     * @param nodeId decides how long the first segment is, so that they come to their next files one after the other
     */
    public static ChronicleRecordStore open(JournalConfig config, int nodeId) {
        return open(config, installedForceFile(), nodeId);
    }

    private static ChronicleRecordStore open(JournalConfig config, ForceFile forceFile, int nodeId) {
        return open(config, forceFile, nodeId, DirectoryLock.acquire(config.directory(), config.lockNs()));
    }

    /** Opens a directory that will only be read, and may be on a read-only file system. */
    public static ChronicleRecordStore openToRead(Path directory) throws IOException {
        return open(JournalConfig.of(directory), ForceFile.DATA, 0, DirectoryLock.share(directory));
    }

    private static ChronicleRecordStore open(
            JournalConfig config, ForceFile forceFile, int nodeId, DirectoryLock lock) {
        try {
            // A tool that only reads has no node id.
            if (nodeId != 0) {
                SegmentFiles.restrict(
                        config.directory(),
                        DirectoryLock.NAME,
                        MarkFile.NAME,
                        ReplayFile.NAME,
                        DiskReserve.LOG_FILE,
                        DiskReserve.SNAPSHOT_FILE);
            }
            ChronicleRecordStore store = new ChronicleRecordStore(config, new Syncs(forceFile), lock, nodeId);
            ChronicleQueues.addUser();
            return store;
        } catch (IOException | RuntimeException failure) {
            lock.close();
            throw new JournalException(
                    "the journal directory " + config.directory() + " cannot be used (" + FileErrors.describe(failure)
                            + ")",
                    failure);
        }
    }

    /** Tests of whole processes provide a failing one as a service. */
    private static ForceFile installedForceFile() {
        return ServiceLoader.load(ForceFile.class, ForceFile.class.getClassLoader())
                .findFirst()
                .orElse(ForceFile.DATA);
    }

    /** Starts to load Chronicle Queue's classes on another thread. */
    public static void preload() {
        ChronicleQueues.loadInBackground();
    }

    /** Disk space of purged files and of the reserve, which a snapshot gets when it needs it. */
    public SpareRoom spareRoom() {
        return reserve.forSnapshots();
    }

    /** Deletes the large files of this directory, also for its snapshots. */
    public GradualDeleter deleter() {
        return deleter;
    }

    @Override
    public DiskScheduler scheduler() {
        return scheduler;
    }

    private boolean isShortOfSpace() {
        return reserve.isShort() || !reserve.hasFree(config.pacingMinFreeSpace());
    }

    private ChronicleRecordStore(JournalConfig config, Syncs syncs, DirectoryLock lock, int nodeId) throws IOException {
        this.config = config;
        this.syncs = syncs;
        this.rewritten = new RewrittenFiles(syncs);
        this.lock = lock;
        this.deleter = new GradualDeleter(config.directory(), scheduler, config.maxPendingDeletions());
        this.pool = new FilePool(
                config.directory(), config.poolSize(), CycleWriter.blockSize(config.segmentSize()), deleter);
        this.reserve = new DiskReserve(config, pool, syncs);
        this.files = new SegmentFiles(config.directory(), syncs, pool);
        this.mark = new MarkFile(config.directory(), syncs);
        this.replays = new ReplayFile(config.directory());
        this.isOfNode = nodeId != 0;
        this.firstLength = CycleWriter.firstLength(config.segmentSize(), nodeId);
    }

    @Override
    public void listen(Listener newListener) {
        listener = newListener;
        syncs.listen(newListener);
    }

    /** Wakes the loop if it was told that it would have to wait. */
    private void onReady() {
        Listener told = listener;
        if (isAwaited && told != null) {
            isAwaited = false;
            told.onReady();
        }
    }

    @Override
    public List<Long> segments() {
        return files.segments();
    }

    @Override
    public String nameOf(long segment) {
        Path path = files.find(segment);
        return path == null ? "segment " + segment + " in " + config.directory() : path.toString();
    }

    @Override
    public SegmentBytes read(long segment) throws IOException {
        return new CycleFile(pathOf(segment));
    }

    @Override
    public SegmentBytes readDirect(long segment, IntConsumer pace) throws IOException {
        return new DirectSegment(pathOf(segment), pace, scheduler);
    }

    private Path pathOf(long segment) throws NoSuchFileException {
        Path path = files.find(segment);
        if (path == null) {
            throw new NoSuchFileException(nameOf(segment));
        }
        return path;
    }

    @Override
    public boolean canBegin() {
        return filesAhead().next() != null;
    }

    @Override
    public void begin(long segment) {
        boolean interrupted = Thread.interrupted();
        try {
            beginUninterrupted(segment);
        } finally {
            restore(interrupted);
        }
    }

    /** A channel closes under a thread that was interrupted, as a state machine may do to the loop: it is told afterwards. */
    private static void restore(boolean interrupted) {
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void beginUninterrupted(long segment) {
        if (writer == null) {
            beginLife(segment);
        }
        PreparedFile before = file;
        PreparedFile begun = filesAhead().take(segment);
        unforced.put(segment, begun);
        file = begun;
        space().begin(begun, segment == firstSegment ? firstLength : CycleWriter.blockSize(config.segmentSize()));
        writer().roll(begun);
        currentSegment = segment;
        if (before != null && before.isMapped()) {
            pool.remember(before);
        }
        if (before != null && config.durability() == Durability.PAGE_CACHE) {
            // Nobody syncs it before the journal closes, which opens it again.
            unforced.remove(before.segment());
            filesAhead().leave(before);
        }
    }

    private void beginLife(long segment) {
        Path life = files.lifeOf(segment);
        CycleWriter opened;
        try {
            pool.trim();
            // Chronicle writes the metadata through a mapping; where that is really allocated, it meets no full disk.
            reserve.retrying(() -> {
                files.beginLife(life, new byte[METADATA_LENGTH]);
                return life;
            });
            opened = config.writeMode() == WriteMode.CHANNEL
                    ? new ChannelWriter(life, config.segmentSize(), reserve::release)
                    : new MappedWriter(life, config.segmentSize(), config.durability());
        } catch (IOException failure) {
            throw cannotBegin(life, failure);
        } catch (RuntimeException | InternalError ofChronicle) {
            throw cannotBegin(life, new IOException(ofChronicle));
        }
        FilesAhead made = new FilesAhead(files, pool, reserve, life, config, this::onReady);
        SpaceAhead ahead = new SpaceAhead(files.directoryName(), made, syncs, reserve, config, this::onReady);
        firstSegment = segment;
        writer = opened;
        filesAhead = made;
        space = ahead;
        made.start(segment);
        ahead.start();
        reserve.start(this::onReady);
    }

    private static JournalException cannotBegin(Path life, IOException failure) {
        return new JournalException(
                "the journal cannot be created in " + life + " (" + FileErrors.describe(failure) + "); "
                        + DiskAdvice.on(failure, life),
                failure);
    }

    @Override
    public boolean fits(int length) {
        CycleWriter present = writer;
        return present != null && endOf(present, length) <= length();
    }

    private static long endOf(CycleWriter present, int length) {
        return (long) present.end() + CycleFile.GAP + length + END_SLACK;
    }

    /** What is used of the current segment at most. */
    private int length() {
        return currentSegment == firstSegment ? firstLength : CycleWriter.blockSize(config.segmentSize());
    }

    @Override
    public boolean isReady(int length) {
        if (writer == null || isReadyNow(length)) {
            notReadySinceNs = 0;
            return true;
        }
        isAwaited = true;
        long nowNs = System.nanoTime();
        // A full disk does answer, so it may last for any time.
        notReadySinceNs = notReadySinceNs == 0 || reserve.isShort() ? nowNs : notReadySinceNs;
        // What became ready before the loop was known to wait is seen here. A disk that never answers is told of by the
        // write.
        return isReadyNow(length) || nowNs - notReadySinceNs > config.stallNs();
    }

    @Override
    public long spareBytes() {
        return reserve.spareBytes();
    }

    private boolean isReadyNow(int length) {
        if (!reserve.admits(length)) {
            return false;
        }
        PreparedFile present = file;
        long end = endOf(writer(), length);
        if (present != null && end + RESERVE <= length()) {
            return space().isReady(present, end);
        }
        PreparedFile next = filesAhead().next();
        return next == null
                ? filesAhead().isReady()
                : space().isReady(next, Math.min(length + RESERVE, CycleWriter.blockSize(config.segmentSize())));
    }

    @Override
    public int claim(int length) {
        PreparedFile present = file;
        if (present == null) {
            throw new IllegalStateException("no segment was begun");
        }
        int end = (int) endOf(writer(), length);
        space().require(present, end);
        filesAhead().used(end);
        return writer().claim(length);
    }

    @Override
    public int offset() {
        return writer().offset();
    }

    @Override
    public MutableDirectBuffer buffer() {
        return writer().buffer();
    }

    @Override
    public void commit(int length) {
        boolean interrupted = Thread.interrupted();
        try {
            writer().commit(length);
            scheduler.onLogWritten(length);
        } finally {
            restore(interrupted);
        }
    }

    @Override
    public void force(long segment) throws IOException {
        PreparedFile written = unforced.get(segment);
        if (written != null) {
            if (segment == currentSegment) {
                space().syncs();
            }
            long beganNs = scheduler.onSyncBegins();
            written.forceRecords(syncs);
            scheduler.onSyncEnded(beganNs);
            if (segment != currentSegment) {
                unforced.remove(segment);
                filesAhead().leave(written);
            }
            return;
        }
        Path path = files.find(segment);
        if (path != null) {
            // Before a life begins nothing is purged beside this.
            rewritten.force(segment, path, currentSegment != 0);
        }
    }

    @Override
    public void rewrite(long segment, int offset, DirectBuffer bytes, int length) throws IOException {
        Path path = files.find(segment);
        if (path == null) {
            throw new NoSuchFileException(nameOf(segment));
        }
        // Overwriting needs space if a copy shares the file's blocks, as after cp on XFS.
        reserve.retrying(() -> {
            rewritten.write(segment, path, offset, bytes, length);
            return path;
        });
    }

    @Override
    public void delete(long segment) throws IOException {
        rewritten.forget(segment);
        files.delete(segment);
    }

    @Override
    public byte @Nullable [] note(String name) throws IOException {
        byte[] note = files.note(name);
        if (note != null && isOfNode) {
            PrivateFiles.restrictToOwner(config.directory().resolve(name));
        }
        return note;
    }

    @Override
    public void note(String name, byte[] content) throws IOException {
        try {
            reserve.retrying(() -> {
                files.note(name, content);
                return name;
            });
        } catch (IOException failure) {
            DiskShortage shortage = DiskShortage.of(failure, config.directory());
            throw shortage == null
                    ? failure
                    : new IOException(failure.getMessage() + "; " + shortage.advice(), failure);
        }
    }

    @Override
    public long mark() throws IOException {
        return mark.read();
    }

    @Override
    public void mark(long position) throws IOException {
        writableMark().write(position);
    }

    private MarkFile writableMark() throws IOException {
        if (!mark.isMapped()) {
            reserve.retrying(mark::mapped);
        }
        return mark;
    }

    @Override
    public byte[] voteCopy() throws IOException {
        return mark.readVoteCopy();
    }

    @Override
    public void voteCopy(byte[] content, boolean force) throws IOException {
        writableMark().writeVoteCopy(content, force);
    }

    @Override
    public @Nullable MutableDirectBuffer replayRecord(int groupId) {
        return replays.record(groupId);
    }

    @Override
    public void dropReplayRecord(int groupId) {
        replays.drop(groupId);
    }

    @Override
    public long bootId() {
        return MarkFile.bootId();
    }

    private SpaceAhead space() {
        if (space == null) {
            throw new IllegalStateException("no segment was begun");
        }
        return space;
    }

    private FilesAhead filesAhead() {
        if (filesAhead == null) {
            throw new IllegalStateException("no segment was begun");
        }
        return filesAhead;
    }

    private CycleWriter writer() {
        if (writer == null) {
            throw new IllegalStateException("no segment was begun");
        }
        return writer;
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        scheduler.stop();
        Thread closing = HelperThreads.create("balsa-journal-close-" + files.directoryName(), this::closeAll);
        closing.start();
        if (!Joining.within(closing, config.closeNs())) {
            LOG.log(System.Logger.Level.ERROR, "{0} stays locked until its disk responds", config.directory());
        }
    }

    /** Takes as long as the disk does. */
    private void closeAll() {
        try (lock;
                mark;
                replays;
                rewritten) {
            deleter.close();
            closeFiles();
        } catch (IOException | RuntimeException failure) {
            LOG.log(System.Logger.Level.WARNING, "closing " + config.directory() + ": " + FileErrors.describe(failure));
        } finally {
            ChronicleQueues.removeUser();
        }
    }

    private void closeFiles() throws IOException {
        if (writer == null) {
            return;
        }
        reserve.stop();
        space().stop();
        writer().close();
        try {
            filesAhead().stop();
            for (PreparedFile left : unforced.values()) {
                left.close(left == file ? writer().end() : -1);
            }
        } finally {
            unforced.values().forEach(PreparedFile::unmap);
            pool.forgetAll();
            ChronicleQueues.awaitReleases();
        }
    }
}
