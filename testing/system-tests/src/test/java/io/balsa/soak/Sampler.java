package io.balsa.soak;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs in each process, and appends a line to a file in its working directory at intervals: the time, and each {@link Resource}. */
final class Sampler {
    static final String FILE = "samples.txt";
    static final String DISK = "disk";
    static final String INTERVAL_PROPERTY = "soak.sample-ms";

    private static final int KIB = 1024;
    private static final Path SHARED = Path.of("/dev/shm");
    private static final File DESCRIPTORS = new File("/proc/self/fd");

    private final List<Object> leaked = new ArrayList<>();

    private Sampler() {}

    static void start() {
        Thread.ofPlatform().name("sampler").daemon().start(new Sampler()::run);
    }

    private void run() {
        try {
            while (true) {
                Waits.pause(Duration.ofMillis(Long.getLong(INTERVAL_PROPERTY)));
                StringBuilder line = new StringBuilder(Instant.now().toString());
                for (Resource resource : Resource.values()) {
                    if (Plant.LEAK.isPlanted()) {
                        leak(resource, Math.ceilDiv(resource.allowance, 3));
                    }
                    line.append(' ').append(measure(resource));
                }
                Files.write(Path.of(FILE), List.of(line), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long measure(Resource resource) throws IOException {
        return switch (resource) {
            case HEAP -> liveHeap() / KIB;
            // The heap has a fixed size, and all of it is resident.
            case NATIVE_MEMORY ->
                status("RssAnon:") + status("VmSwap:") - Runtime.getRuntime().totalMemory() / KIB;
            case SHARED_MEMORY ->
                (SHARED.toFile().getTotalSpace() - SHARED.toFile().getFreeSpace()) / KIB;
            case DESCRIPTORS -> children(DESCRIPTORS).count();
            case THREADS -> status("Threads:");
            case DISK -> (size(new File(DISK)) + deletedButHeld()) / KIB;
        };
    }

    private static long liveHeap() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .map(MemoryPoolMXBean::getCollectionUsage)
                .filter(Objects::nonNull)
                .mapToLong(MemoryUsage::getUsed)
                .sum();
    }

    private static long status(String key) throws IOException {
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith(key))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow();
    }

    /** A file that is deleted meanwhile counts as empty. */
    private static long size(File file) {
        return file.length() + children(file).mapToLong(Sampler::size).sum();
    }

    /** A deleted file keeps its blocks while it is open or mapped. */
    private static long deletedButHeld() {
        String disk = new File(DISK).getAbsolutePath();
        return Stream.concat(children(DESCRIPTORS), children(new File("/proc/self/map_files")))
                .filter(link ->
                        target(link) instanceof String name && name.startsWith(disk) && name.endsWith(" (deleted)"))
                .mapToLong(File::length)
                .sum();
    }

    /** Null if it was closed meanwhile. */
    private static @Nullable String target(File link) {
        try {
            return Files.readSymbolicLink(link.toPath()).toString();
        } catch (IOException _) {
            return null;
        }
    }

    private static Stream<File> children(File directory) {
        return Stream.ofNullable(directory.listFiles()).flatMap(Stream::of);
    }

    /** Takes the real resource, so that the plant tests the measurement too. */
    private void leak(Resource resource, int amount) throws IOException {
        boolean isCount = resource == Resource.DESCRIPTORS || resource == Resource.THREADS;
        for (int i = 0; i < (isCount ? amount : 1); i++) {
            leaked.add(
                    switch (resource) {
                        case HEAP -> new byte[amount * KIB];
                        case NATIVE_MEMORY -> ByteBuffer.allocateDirect(amount * KIB);
                        case SHARED_MEMORY ->
                            Files.write(Files.createTempFile(SHARED, "leak", ""), new byte[amount * KIB]);
                        case DESCRIPTORS -> FileChannel.open(Path.of("/dev/null"));
                        case THREADS -> Thread.ofPlatform().daemon().start(() -> Waits.pause(Duration.ofDays(365)));
                        case DISK -> Files.write(Files.createTempFile("leak", ""), new byte[amount * KIB]);
                    });
        }
    }
}
