package io.balsa.internal.platform;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The time for which garbage collections have stopped this JVM. Reading it allocates nothing. Any thread. */
public final class GcPauses {
    private GcPauses() {}

    /** The total in nanoseconds, in steps of a millisecond. Always 0 in a runtime without the module {@code java.management}. */
    public static LongSupplier totalNs() {
        try {
            return new Collectors();
        } catch (NoClassDefFoundError withoutManagement) {
            return () -> 0;
        }
    }

    private static final class Collectors implements LongSupplier {
        // ZGC and Shenandoah also report their concurrent cycles, which stop no thread.
        private final GarbageCollectorMXBean[] pausing = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().endsWith("Cycles"))
                .toArray(GarbageCollectorMXBean[]::new);

        @Override
        public long getAsLong() {
            long totalMs = 0;
            for (GarbageCollectorMXBean collector : pausing) {
                totalMs += Math.max(0, collector.getCollectionTime());
            }
            return TimeUnit.MILLISECONDS.toNanos(totalMs);
        }
    }
}
