package io.balsa.internal.platform;

import io.balsa.spi.HelperThreads;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Frees the threads that a pinned one starts. On Linux a thread begins with the processors of the one that creates it. So those that write
 * snapshots, and those that carry virtual threads, would share the processor that a loop was to have for itself. This looks at new
 * threads until the pinned one has ended.
 */
final class InheritedPins implements Runnable {
    private static final Path TASKS = Path.of("/proc/self/task");
    private static final long PAUSE_NS = 250_000_000;

    private final String pinned;
    private final String processor;
    private final Set<String> known = new HashSet<>();

    private InheritedPins(String pinned, int cpu) {
        this.pinned = pinned;
        this.processor = "Cpus_allowed_list:\t" + cpu;
        known.addAll(threads());
    }

    /** The present thread is about to be pinned. */
    static void expect(int cpu) {
        try {
            String self =
                    Path.of("/proc/thread-self").toRealPath().getFileName().toString();
            HelperThreads.create("balsa-unpin-" + cpu, HelperThreads.restarting(new InheritedPins(self, cpu)))
                    .start();
        } catch (IOException e) {
            // Without /proc the threads stay where they begin, which costs speed and nothing else.
        }
    }

    @Override
    public void run() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment before = CpuPin.newMask(arena);
            CpuPin.read(before);
            while (Files.exists(TASKS.resolve(pinned))) {
                List<String> present = threads();
                known.retainAll(present);
                present.stream()
                        .filter(known::add)
                        .filter(this::hasInherited)
                        .forEach(thread -> CpuPin.give(Integer.parseInt(thread), before));
                LockSupport.parkNanos(this, PAUSE_NS);
            }
        }
    }

    private static List<String> threads() {
        try (Stream<Path> tasks = Files.list(TASKS)) {
            return tasks.map(task -> task.getFileName().toString()).toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    private boolean hasInherited(String thread) {
        try {
            return Files.readAllLines(TASKS.resolve(thread).resolve("status")).contains(processor);
        } catch (IOException e) {
            return false;
        }
    }
}
