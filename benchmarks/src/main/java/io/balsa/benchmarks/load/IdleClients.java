package io.balsa.benchmarks.load;

import com.sun.management.OperatingSystemMXBean;
import io.balsa.benchmarks.peer.Cluster;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;

/** Clients in this process that are connected to the leader and make no calls. */
final class IdleClients implements AutoCloseable {
    private final OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    private final List<AutoCloseable> clients = new ArrayList<>();
    private final Cluster cluster;

    IdleClients(Cluster cluster) {
        this.cluster = cluster;
    }

    void connect(int count) {
        while (clients.size() < count) {
            clients.add(cluster.connectIdle());
        }
    }

    /** Sleeps, and measures the processor time that is used meanwhile. */
    LoadReport.Idle measure(Duration duration) throws IOException, InterruptedException {
        long nodesNs = cluster.cpuNs();
        long ownNs = system.getProcessCpuTime();
        long beganNs = System.nanoTime();
        Thread.sleep(duration);
        double percentNs = (System.nanoTime() - beganNs) / 100.0;
        double ownPercent = (system.getProcessCpuTime() - ownNs) / percentNs;
        return new LoadReport.Idle(clients.size(), (cluster.cpuNs() - nodesNs) / percentNs, ownPercent);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(clients);
    }
}
