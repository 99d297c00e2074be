package io.balsa.benchmarks.peer.balsa;

import java.lang.management.ClassLoadingMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.LinkedHashMap;
import java.util.Map;

/** The consecutive steps of a node's start: their duration, the starting thread's processor time, and the classes that all threads loaded. */
final class StartTimeline {
    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final ClassLoadingMXBean loading = ManagementFactory.getClassLoadingMXBean();
    private final Map<String, Double> values = new LinkedHashMap<>();
    private Reading last = read();

    private record Reading(long ns, long cpuNs, long classes) {}

    /** Ends a step or a part of one, and passes its result on. */
    <T> T after(String step, T result) {
        Reading now = read();
        values.merge(step + ", ms", (now.ns - last.ns) / 1e6, Double::sum);
        values.merge(step + ", cpu ms", (now.cpuNs - last.cpuNs) / 1e6, Double::sum);
        values.merge(step + ", classes", (double) (now.classes - last.classes), Double::sum);
        last = now;
        return result;
    }

    Map<String, Double> values() {
        return values;
    }

    private Reading read() {
        return new Reading(System.nanoTime(), threads.getCurrentThreadCpuTime(), loading.getTotalLoadedClassCount());
    }
}
