package io.balsa.benchmarks.load;

import com.sun.management.OperatingSystemMXBean;
import io.balsa.benchmarks.peer.Cluster;
import io.balsa.benchmarks.peer.NodeWork;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.peer.Session;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;

/** A client that sends at paces and measures. One thread. */
public final class LoadClient implements AutoCloseable {
    /** From this window on, two clock reads and a histogram update for each command would be a large part of what is measured. */
    private static final int SAMPLED_FROM_WINDOW = 128;

    private final OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private final Recording recording = new Recording();
    private final Cluster cluster;
    private final Session session;
    private final Sender sender;

    /** Connects. The processor time of {@code cluster} counts beside that of this process. */
    public LoadClient(Cluster cluster, int payload, Connector connector) throws Exception {
        this.cluster = cluster;
        this.session = connector.connect(recording);
        this.sender = new Sender(session, recording, payload);
    }

    /** Connects. {@code payload}: bytes of a command. */
    public static LoadClient connect(Cluster cluster, Place place, int payload) throws Exception {
        return new LoadClient(cluster, payload, replies -> cluster.connect(place, replies));
    }

    /** For commands that are not measured here. */
    public Sender sender() {
        return sender;
    }

    /**
     * Sends for that long, and waits for the last answer.
     *
     * @throws IllegalStateException when a command was lost or refused
     */
    public Measured run(Pace pace, long ns) throws IOException, InterruptedException {
        long firstToken = sent();
        long readsBefore = reads();
        recording.measureFrom(firstToken, !pace.isOpen() && pace.window() >= SAMPLED_FROM_WINDOW);
        long allocatedBefore = cluster.allocatedBytes().orElse(0);
        BusiestThread busiest = new BusiestThread();
        List<NodeWork> before = cluster.work();
        long ownBeforeNs = system.getProcessCpuTime();
        long beginNs = System.nanoTime();
        sender.run(pace, ns);
        long tookNs = System.nanoTime() - beginNs;
        long ownNs = system.getProcessCpuTime() - ownBeforeNs;
        List<NodeWork> after = cluster.work();
        long cpuNs = ownNs + cpuNsOf(after) - cpuNsOf(before);
        long commands = sent() - firstToken;
        ProcessorTime byProcess = ProcessorTime.between(before, after, ownNs, commands, reads() - readsBefore);
        OptionalLong busiestNs = after.isEmpty() ? busiest.usedNs() : OptionalLong.empty();
        recording.measureTo(sent());
        OptionalLong allocated = cluster.allocatedBytes().stream()
                .map(bytes -> bytes - allocatedBefore)
                .findAny();
        return new Measured(
                pace, commands, tookNs, cpuNs, byProcess, busiestNs, allocated, recording.latencies(), true, null);
    }

    private static long cpuNsOf(List<NodeWork> nodes) {
        return nodes.stream().mapToLong(NodeWork::cpuNs).sum();
    }

    /**
     * The same with an open loop that goes on while it tells its latencies.
     *
     * @param onStretch gets those of each stretch of that length; the last ones are in what is returned
     */
    public Measured run(Pace pace, long ns, long stretchNs, Consumer<Histogram> onStretch)
            throws IOException, InterruptedException {
        sender.tellEvery(stretchNs, onStretch);
        return run(pace, ns);
    }

    /** Commands sent, ever. */
    public long sent() {
        return sender.sent();
    }

    /** How many of those were sent as reads. */
    long reads() {
        return session instanceof ReadMix mix ? mix.reads() : 0;
    }

    @Override
    public void close() throws Exception {
        session.close();
    }
}
