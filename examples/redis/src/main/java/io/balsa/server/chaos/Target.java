package io.balsa.server.chaos;

import io.balsa.server.cluster.NodeProcess;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What differs between a cluster of nodes and a cluster of hosts under {@link Chaos}. Its thread, except for the workers' connections. */
interface Target extends KeyClient.Connector, AutoCloseable {
    /** "node" or "host". */
    String kind();

    /** The first rounds take them in this order. */
    List<Fault> faults();

    /** Waits until the processes that were just started serve, and starts the clients. */
    void start() throws IOException;

    List<Counting.Counter> counters();

    /** Ends what {@link #start} began to do beside the workers. */
    void stop() throws InterruptedException;

    /** The process that leads, or leads the most groups; null for none. */
    @Nullable
    NodeProcess leader();

    /** The same, once all follow their leaders. */
    NodeProcess awaitLeader() throws IOException;

    /** Whether others lead in the place of a process that is out. */
    boolean isReplaced(NodeProcess old);

    boolean answers(NodeProcess process);

    /** Whether it has caught up after a fault. */
    boolean follows(NodeProcess process);

    boolean hasSnapshots(NodeProcess process);

    /** Checks every replica against all that was acknowledged. @return a line for the report */
    String checkReplicas(Workload workload) throws IOException;

    @Override
    void close();
}
