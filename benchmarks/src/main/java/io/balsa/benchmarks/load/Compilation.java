package io.balsa.benchmarks.load;

import io.balsa.benchmarks.peer.Cluster;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import org.jspecify.annotations.Nullable;

/** How much of the time the compilers of this JVM and of the nodes are at work. */
final class Compilation {
    private static final double BUSY = 0.05;
    private static final double NS_PER_MS = 1e6;

    private final @Nullable CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
    private final Cluster cluster;
    private long compiledMs;
    private long lookedAtNs = System.nanoTime();

    Compilation(Cluster cluster) throws IOException, InterruptedException {
        this.cluster = cluster;
        this.compiledMs = compiledMs() + cluster.compiledMs();
    }

    private long compiledMs() {
        return compilers != null && compilers.isCompilationTimeMonitoringSupported()
                ? compilers.getTotalCompilationTime()
                : 0;
    }

    /** Whether more than a twentieth of a processor went to compilation since this was asked, or made, before. */
    boolean isBusy() throws IOException, InterruptedException {
        long beforeMs = compiledMs;
        long beforeNs = lookedAtNs;
        compiledMs = compiledMs() + cluster.compiledMs();
        lookedAtNs = System.nanoTime();
        return (compiledMs - beforeMs) * NS_PER_MS > BUSY * (lookedAtNs - beforeNs);
    }
}
