package io.balsa.journal.chronicle;

import io.balsa.spi.HelperThreads;
import java.lang.reflect.Field;
import java.nio.file.Path;
import net.openhft.chronicle.bytes.SyncMode;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import net.openhft.chronicle.core.time.TimeProvider;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import org.jspecify.annotations.Nullable;

/** Loads Chronicle Queue and opens queues with the journal's settings. Any thread. */
final class ChronicleQueues {
    /** Classes that take long to initialize, with all that they load. */
    private static final String[] SLOW_CLASSES = {
        "net.openhft.chronicle.core.Jvm",
        "net.openhft.chronicle.core.OS",
        "net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder",
        "net.openhft.chronicle.wire.Wires",
        "net.openhft.chronicle.wire.BinaryWire",
        "net.openhft.chronicle.bytes.PageUtil",
        "net.openhft.chronicle.bytes.internal.ChunkedMappedBytes",
        "net.openhft.chronicle.bytes.internal.ChunkedMappedFile",
        "net.openhft.chronicle.queue.impl.table.SingleTableBuilder",
        "net.openhft.chronicle.queue.impl.single.SingleChronicleQueue",
        "net.openhft.chronicle.queue.impl.single.StoreAppender",
    };

    private static volatile boolean isLoaded;

    private ChronicleQueues() {}

    /** Starts to load Chronicle Queue on another thread, unless it is loaded. */
    static void loadInBackground() {
        if (!isLoaded) {
            HelperThreads.create("balsa-journal-preload", ChronicleQueues::tryToLoad)
                    .start();
        }
    }

    private static void tryToLoad() {
        try {
            load();
        } catch (LinkageError reportedByOpen) {
            // open() fails in the same way, and its caller can handle that.
        }
    }

    /** One thread at a time: Chronicle's class initializers depend on each other, so two threads could deadlock in them. */
    static synchronized void load() {
        if (isLoaded) {
            return;
        }
        // Read when the classes load: no usage reports, no banner, no thread that watches the disk.
        System.setProperty("chronicle.analytics.disable", "true");
        System.setProperty("chronicle.announcer.disable", "true");
        System.setProperty("chronicle.disk.monitor.disable", "true");
        if (System.getProperty("slf4j.internal.verbosity") == null) {
            System.setProperty("slf4j.internal.verbosity", "ERROR");
        }
        for (String name : SLOW_CLASSES) {
            try {
                Class.forName(name);
            } catch (ClassNotFoundException otherVersion) {
                // Whatever replaces it is loaded on first use.
            }
        }
        isLoaded = true;
    }

    /** Creates a queue in a folder that has no cycle file yet. */
    static SingleChronicleQueue open(Path folder, int segmentSize, Clock clock) {
        load();
        return SingleChronicleQueueBuilder.binary(folder)
                .rollCycle(SegmentRollCycle.INSTANCE)
                .timeProvider(clock)
                .blockSize(CycleWriter.blockSize(segmentSize))
                .syncMode(SyncMode.NONE)
                .checkInterrupts(false)
                .forceDirectoryListingRefreshIntervalMs(Long.MAX_VALUE)
                .build();
    }

    /** Returns once the files that were released are closed and unmapped. Chronicle does that on a thread of its own. */
    static void awaitReleases() {
        if (isLoaded) {
            BackgroundResourceReleaser.releasePendingResources();
        }
    }

    /** An interrupt ends Chronicle's thread for good. Up to 128 files would then stay mapped, and keep their disk space. Not on the loop. */
    static void releaseIfThreadDied() {
        if (isLoaded && Releaser.THREAD != null && !Releaser.THREAD.isAlive()) {
            awaitReleases();
        }
    }

    private static final class Releaser {
        static final @Nullable Thread THREAD = find();

        private static @Nullable Thread find() {
            try {
                Field field = BackgroundResourceReleaser.class.getDeclaredField("RELEASER");
                field.setAccessible(true);
                return (Thread) field.get(null);
            } catch (ReflectiveOperationException otherVersion) {
                return null;
            }
        }
    }

    /** Stands still in the cycle of one segment, so that the queue rolls when the journal says so. */
    static final class Clock implements TimeProvider {
        private long segment;

        void advanceTo(long next) {
            segment = next;
        }

        @Override
        public long currentTimeMillis() {
            return segment * SegmentRollCycle.LENGTH_MS;
        }
    }
}
