package io.balsa.journal.chronicle;

import io.balsa.journal.Joining;
import io.balsa.spi.HelperThreads;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import net.openhft.chronicle.bytes.SyncMode;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import net.openhft.chronicle.core.shutdown.PriorityHook;
import net.openhft.chronicle.core.time.TimeProvider;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import org.jspecify.annotations.Nullable;

/** Loads Chronicle Queue and opens queues with the journal's settings. Any thread. */
final class ChronicleQueues {
    /** Classes that take long to initialize, with all that they load, or that read the properties below. */
    private static final String[] SLOW_CLASSES = {
        "net.openhft.chronicle.core.Jvm",
        "net.openhft.chronicle.core.OS",
        "net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder",
        "net.openhft.chronicle.threads.DiskSpaceMonitor",
        "net.openhft.chronicle.wire.Wires",
        "net.openhft.chronicle.wire.BinaryWire",
        "net.openhft.chronicle.bytes.PageUtil",
        "net.openhft.chronicle.bytes.internal.ChunkedMappedBytes",
        "net.openhft.chronicle.bytes.internal.ChunkedMappedFile",
        "net.openhft.chronicle.queue.impl.table.SingleTableBuilder",
        "net.openhft.chronicle.queue.impl.single.SingleChronicleQueue",
        "net.openhft.chronicle.queue.impl.single.StoreAppender",
    };

    /** No usage reports, no banner, no thread that watches the disk, and no warning from SLF4J that it has no provider. */
    private static final Map<String, String> PROPERTIES = Map.of(
            "chronicle.analytics.disable", "true",
            "chronicle.announcer.disable", "true",
            "chronicle.disk.monitor.disable", "true",
            "slf4j.internal.verbosity", "ERROR");

    /** Those that were not set before. */
    private static final Set<String> SET_HERE = new HashSet<>();

    private static final AtomicInteger USERS = new AtomicInteger();

    private static volatile boolean isLoaded;

    /** False if the application has used Chronicle before, which then keeps its thread and its shutdown hook. */
    private static boolean isOwn;

    private ChronicleQueues() {}

    /** Starts to load Chronicle Queue on another thread, unless it is loaded. */
    static void loadInBackground() {
        if (!isLoaded) {
            boolean isForStore = USERS.get() > 0;
            HelperThreads.create("balsa-journal-preload", () -> tryToLoad(isForStore))
                    .start();
        }
    }

    private static void tryToLoad(boolean isForStore) {
        try {
            load();
            if (isForStore) {
                unloadIfUnused();
            }
        } catch (LinkageError reportedByOpen) {
            // open() fails in the same way, and its caller can handle that.
        }
    }

    /** One thread at a time: Chronicle's class initializers depend on each other, so two threads could deadlock in them. */
    static synchronized void load() {
        PROPERTIES.forEach((key, value) -> {
            if (System.getProperties().putIfAbsent(key, value) == null) {
                SET_HERE.add(key);
            }
        });
        if (isLoaded) {
            Releaser.resume();
            return;
        }
        isOwn = PriorityHook.getRegisteredHook() == null;
        for (String name : SLOW_CLASSES) {
            try {
                Class.forName(name);
            } catch (ClassNotFoundException otherVersion) {
                // Whatever replaces it is loaded on first use.
            }
        }
        isLoaded = true;
    }

    /** A store opens. */
    static void addUser() {
        USERS.incrementAndGet();
    }

    /** After the last store, nothing stays in the JVM: Chronicle's thread and shutdown hook would keep a stopped deployment in memory. */
    static void removeUser() {
        if (USERS.decrementAndGet() == 0) {
            unloadIfUnused();
        }
    }

    private static synchronized void unloadIfUnused() {
        if (USERS.get() > 0 || !isLoaded) {
            return;
        }
        SET_HERE.forEach(System::clearProperty);
        SET_HERE.clear();
        try {
            if (isOwn) {
                Releaser.stop();
                PriorityHook.clear();
            }
        } catch (IllegalStateException shuttingDown) {
            // The hook runs already.
        }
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
        if (isLoaded && Releaser.thread instanceof Thread thread && !thread.isAlive()) {
            awaitReleases();
        }
    }

    /** Chronicle's thread. Once it is stopped, each thread releases its own files, which a loop has no time for. So a later store starts another. */
    private static final class Releaser {
        private static final long STOP_NS = 1_000_000_000;

        static volatile @Nullable Thread thread = find();
        private static boolean isStopped;

        static void stop() {
            if (!isStopped && thread instanceof Thread running) {
                isStopped = true;
                BackgroundResourceReleaser.stop();
                Joining.within(running, STOP_NS);
            }
        }

        static void resume() {
            if (!isStopped) {
                return;
            }
            isStopped = false;
            try {
                Lookup lookup = MethodHandles.privateLookupIn(BackgroundResourceReleaser.class, MethodHandles.lookup());
                MethodHandle body = lookup.findStatic(
                        lookup.lookupClass(), "runReleaseResources", MethodType.methodType(void.class));
                lookup.findStaticVarHandle(lookup.lookupClass(), "stopping", boolean.class)
                        .setVolatile(false);
                awaitReleases(); // drops a request to stop that no thread has taken
                Thread next = HelperThreads.create(
                        "balsa-journal-release", MethodHandleProxies.asInterfaceInstance(Runnable.class, body));
                next.start();
                thread = next;
            } catch (ReflectiveOperationException otherVersion) {
                // Files are still released, only not in the background.
            }
        }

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
