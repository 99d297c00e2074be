package io.balsa.benchmarks.load;

import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.load.SweepReport.Calls;
import io.balsa.benchmarks.load.SweepReport.Capacity;
import io.balsa.benchmarks.load.SweepReport.Rate;
import io.balsa.benchmarks.peer.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Measures the capacity, and then offers shares of it. A cluster is used for as long as it recovers. */
final class SweepRun {
    private static final double RECOVERY_SHARE = 0.5;
    private static final double SECOND_NS = 1e9;

    /** The share of its calls that a generator must have sent. */
    private static final double ENOUGH = 0.98;

    private final LoadOptions options;
    private final SweepTable table;
    private final List<Rate> rates = new ArrayList<>();
    private @Nullable Capacity measuredCapacity;

    SweepRun(LoadOptions options, SweepTable table) {
        this.options = options;
        this.table = table;
    }

    /** Runs, and writes the report anew after each rate. */
    void run() throws Exception {
        while (hasRatesLeft()) {
            LoadRun.withCluster(options, (cluster, _) -> {
                try (SweepClients clients = new SweepClients(cluster, options)) {
                    measureWhileItRecovers(cluster, clients);
                }
            });
        }
    }

    private boolean hasRatesLeft() {
        return rates.size() < options.sweep().shares().size();
    }

    private void measureWhileItRecovers(Cluster cluster, SweepClients clients)
            throws IOException, InterruptedException {
        boolean isWarm = clients.warmUp();
        if (measuredCapacity == null) {
            measuredCapacity = measureCapacity(clients, isWarm);
        }
        Capacity capacity = measuredCapacity;
        for (boolean isNew = true; ; isNew = false) {
            Rate rate = measure(cluster, clients, capacity, isNew);
            if (!hasRatesLeft() || rate.recoveryS() == null || rate.elections() == null) {
                return;
            }
            if (!clients.awaitSameState()) {
                warn("the nodes did not reach the same state within --recovery, so the next rate gets a new cluster");
                return;
            }
        }
    }

    private Capacity measureCapacity(SweepClients clients, boolean isWarm) throws IOException, InterruptedException {
        Calls calls = clients.saturate();
        if (calls.answeredPerSec() == 0) {
            throw new IllegalStateException("the closed loop got no answer in time (refused " + calls.refused()
                    + ", unknown " + calls.unknown() + "); lower --window or --cost, or raise --timeout");
        }
        Capacity capacity =
                new Capacity(calls.answeredPerSec(), options.capacityPace().window(), calls.failed(), isWarm);
        table.printHead(capacity);
        return capacity;
    }

    private Rate measure(Cluster cluster, SweepClients clients, Capacity capacity, boolean isNewCluster)
            throws IOException, InterruptedException {
        double share = options.sweep().shares().get(rates.size());
        Pace pace = paceAt(share, capacity);
        long termBefore = cluster.term();
        SweepClients.Offered offered = clients.offer(pace, paceAt(RECOVERY_SHARE, capacity));
        Calls load = offered.load().report();
        boolean hasRecovered = offered.hasRecoveredWithin(options.sweep().recoveryLimit());
        Rate rate = new Rate(
                share,
                pace.ratePerSec(),
                load.sent() >= ENOUGH * pace.ratePerSec() * options.seconds(),
                load.answeredPerSec() / capacity.perSec(),
                load,
                offered.bystander().report(),
                electionsSince(termBefore, cluster),
                hasRecovered ? offered.failingAfterwardsNs() / SECOND_NS : null,
                isNewCluster);
        rates.add(rate);
        table.print(rate);
        Path file = options.report();
        if (file != null) {
            ReportFiles.write(file, "share-" + share, offered.load().latencies());
            ReportFiles.write(file, new SweepReport(options.subject(), options.workload(), capacity, rates));
        }
        return rate;
    }

    private static Pace paceAt(double share, Capacity capacity) {
        return Pace.open(Math.max(1, Math.round(share * capacity.perSec())));
    }

    /** Null if a node did not survive the rate. */
    private static @Nullable Long electionsSince(long term, Cluster cluster) throws InterruptedException {
        try {
            return cluster.term() - term;
        } catch (IOException e) {
            warn(String.valueOf(e.getMessage()));
            return null;
        }
    }

    private static void warn(String message) {
        System.getLogger(SweepRun.class.getName()).log(System.Logger.Level.WARNING, message);
    }
}
