package io.balsa.benchmarks.engine;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** What the engine's platform threads in this process have used. A loop counts by its carrier; other virtual threads are left out. */
public final class EngineThreads {
    private static final String LOOPS = "balsa-loop-";
    private static final String JOURNALS = "balsa-journal-";

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final List<Thread> own;

    private EngineThreads(Predicate<String> isMeant) {
        own = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> isMeant.test(thread.getName()))
                .sorted(Comparator.comparing(Thread::getName))
                .toList();
    }

    /** Loops and the threads of the journals. */
    public static EngineThreads all() {
        return new EngineThreads(name -> name.startsWith(LOOPS) || name.startsWith(JOURNALS));
    }

    /** Bytes since each began. */
    public long[] allocatedBytes() {
        return own.stream()
                .mapToLong(thread -> threads.getThreadAllocatedBytes(thread.threadId()))
                .toArray();
    }
}
