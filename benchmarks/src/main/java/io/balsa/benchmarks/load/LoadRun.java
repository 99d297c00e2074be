package io.balsa.benchmarks.load;

import io.balsa.benchmarks.command.ReportFiles;
import io.balsa.benchmarks.load.LoadReport.PaceReport;
import io.balsa.benchmarks.machine.AtExit;
import io.balsa.benchmarks.machine.Directories;
import io.balsa.benchmarks.peer.Cluster;
import io.balsa.benchmarks.peer.ManyClients;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.process.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One cluster of one peer under one client, for as many paces as are asked for, one after the other. */
final class LoadRun {
    private static final long SECOND_NS = 1_000_000_000;
    /** Before each measurement, at its own pace. */
    private static final long SETTLE_NS = SECOND_NS / 4;

    /** At a time, until what was written before lies on the disk. */
    private static final long MEANWHILE_NS = SECOND_NS / 50;

    /** Waits until everything in the page cache is on a disk. */
    private static final Path SYNC = Path.of("/bin/sync");

    private final LoadOptions options;
    private final Consumer<Measured> onMeasured;
    private final Consumer<LoadReport.Idle> onIdle;
    private boolean isWarm;
    private boolean hasLostCommands;
    private long sent;

    /** The listeners get each result as soon as it is known. */
    LoadRun(LoadOptions options, Consumer<Measured> onMeasured, Consumer<LoadReport.Idle> onIdle) {
        this.options = options;
        this.onMeasured = onMeasured;
        this.onIdle = onIdle;
    }

    /**
     * Runs, and writes the report where the options say.
     *
     * @throws IllegalStateException when a command was lost, or applied by no majority
     */
    void run() throws Exception {
        withCluster(options, (cluster, spec) -> {
            LoadReport report = measureAll(cluster, spec);
            Path file = options.report();
            if (file != null) {
                ReportFiles.write(file, report);
            }
        });
    }

    /** What is done with a cluster. */
    @FunctionalInterface
    interface Use {
        void of(Cluster cluster, Spec spec) throws Exception;
    }

    /** Starts a cluster as the options say, uses it, and leaves nothing of it. */
    static void withCluster(LoadOptions options, Use use) throws Exception {
        Path directory = Directories.temporary(options.peer().name());
        try {
            Spec spec = options.prepare(directory);
            try (Cluster cluster = start(options, spec)) {
                AtExit atExit = AtExit.add("close the nodes", cluster::close);
                try {
                    use.of(cluster, spec);
                } finally {
                    atExit.forget();
                }
            }
        } finally {
            Directories.delete(directory);
        }
    }

    private static Cluster start(LoadOptions options, Spec spec) throws Exception {
        if (options.isSingle()) {
            return options.peer().startSingle(spec);
        }
        return options.processes()
                ? ProcessCluster.start(
                        ProcessCluster.distributed(options.peer()),
                        spec,
                        options.machines().ground(spec.directory()))
                : options.peer().start(spec);
    }

    private LoadReport measureAll(Cluster cluster, Spec spec) throws Exception {
        String place = options.place().word();
        List<PaceReport> paces;
        PaceReport cold;
        try (LoadClient client = connect(cluster, spec)) {
            cold = options.coldS() == 0 ? null : measureCold(client);
            warmUp(cluster, client);
            paces = measurePaces(cluster, client, "");
        }
        if (options.idleClients() == 0) {
            return new LoadReport(options.subject(), place, paces, null, List.of(), cold);
        }
        try (IdleClients clients = new IdleClients(cluster)) {
            clients.connect(options.idleClients());
            // The compilers are still at work on the code that connects.
            Thread.sleep(Duration.ofSeconds(Math.min(options.warmupS(), options.seconds())));
            LoadReport.Idle idle = clients.measure(Duration.ofSeconds(options.seconds()));
            onIdle.accept(idle);
            try (LoadClient client = connect(cluster, spec)) {
                client.run(options.paces().getFirst(), options.seconds() * SECOND_NS);
                return new LoadReport(
                        options.subject(), place, paces, idle, measurePaces(cluster, client, "-idle"), cold);
            }
        }
    }

    private PaceReport measureCold(LoadClient client) throws IOException, InterruptedException {
        Measured measured =
                client.run(options.largestWindow(), options.coldS() * SECOND_NS).cold();
        onMeasured.accept(measured);
        return PaceReport.of(measured);
    }

    /** {@code suffix}: for the names of the raw histograms. */
    private List<PaceReport> measurePaces(Cluster cluster, LoadClient client, String suffix)
            throws IOException, InterruptedException {
        List<PaceReport> reports = new ArrayList<>();
        Path file = options.report();
        for (Pace pace : options.paces()) {
            boolean mayFail = pace.isOpen() && !reports.isEmpty();
            Measured measured = mayFail ? climb(cluster, client, pace) : measure(cluster, client, pace);
            onMeasured.accept(measured);
            reports.add(PaceReport.of(measured));
            if (file != null) {
                ReportFiles.write(file, pace.word() + suffix, measured.latencies());
            }
            hasLostCommands |= measured.isLost();
            if (measured.isOverloaded()) {
                break;
            }
        }
        sent += client.sent() - client.reads();
        if (hasLostCommands) {
            requireAlike(cluster);
        } else {
            requireApplied(cluster, sent);
        }
        return reports;
    }

    private LoadClient connect(Cluster cluster, Spec spec) throws Exception {
        if (options.readsPercent() > 0) {
            Connector one = replies -> cluster.connect(options.place(), replies);
            return new LoadClient(
                    cluster, spec.payload(), replies -> new ReadMix(options.readsPercent(), one, replies));
        }
        return options.clients() == 1
                ? LoadClient.connect(cluster, options.place(), options.payload())
                : new LoadClient(
                        cluster,
                        spec.payload(),
                        replies -> ManyClients.connect(cluster, spec, options.clients(), replies));
    }

    private Measured measure(Cluster cluster, LoadClient client, Pace pace) throws IOException, InterruptedException {
        // Without a warm-up, a closed loop is measured from its first command.
        if (client.sent() > 0 || pace.isOpen()) {
            settle(cluster, client, pace);
        }
        DiskWrites before = diskWrites();
        Measured measured = client.run(pace, options.seconds() * SECOND_NS);
        DiskWrites after = diskWrites();
        if (before != null && after != null) {
            measured = measured.with(after.since(before));
        }
        return isWarm ? measured : measured.cold();
    }

    private void settle(Cluster cluster, LoadClient client, Pace pace) throws IOException, InterruptedException {
        // A large window would write faster than the disk takes it.
        awaitWriteBack(client, pace.isOpen() ? pace : Pace.closed(1));
        cluster.onWriteBack();
        if (options.paces().getFirst().isOpen() && !pace.equals(options.paces().getFirst())) {
            isWarm = WarmUp.run(cluster, client, List.of(pace), options.warmupS());
        }
        client.run(pace, SETTLE_NS);
    }

    private @Nullable DiskWrites diskWrites() throws IOException {
        return options.machines().areGiven() ? null : DiskWrites.under(Path.of(System.getProperty("java.io.tmpdir")));
    }

    /**
     * What earlier paces left in the page cache the kernel's threads would write while this one is measured, for seconds where windows
     * are large. Commands go on meanwhile, so that nobody takes anybody for dead.
     */
    private static void awaitWriteBack(LoadClient client, Pace pace) throws IOException, InterruptedException {
        if (!Files.isExecutable(SYNC)) {
            return;
        }
        Process sync = new ProcessBuilder(SYNC.toString()).start();
        while (sync.isAlive()) {
            client.run(pace, MEANWHILE_NS);
        }
    }

    /**
     * One rung after another. Where a command is refused or lost, it is beyond what can be kept, and so is every later one; on
     * the first nothing may be lost.
     */
    private Measured climb(Cluster cluster, LoadClient client, Pace pace) throws IOException, InterruptedException {
        try {
            return measure(cluster, client, pace);
        } catch (CommandsLostException e) {
            System.getLogger(LoadRun.class.getName())
                    .log(System.Logger.Level.WARNING, pace.word() + ": " + e.getMessage());
            return Measured.lost(pace);
        }
    }

    /**
     * At every window, for each takes ways through the code that are compiled anew for it; and at the first rate. Rates without windows are
     * warmed up one by one.
     */
    private void warmUp(Cluster cluster, LoadClient client) throws IOException, InterruptedException {
        long windows = options.paces().stream().filter(pace -> !pace.isOpen()).count();
        List<Pace> paces = options.paces().stream().limit(windows + 1).toList();
        isWarm = WarmUp.run(cluster, client, paces, options.warmupS());
    }

    /** Every answered command was applied once by every node, at the latest now that it is quiet, and in the same order. */
    private static void requireApplied(Cluster cluster, long sent) throws IOException, InterruptedException {
        ProcessCluster.await(
                "every node applying " + sent + " commands",
                () -> Arrays.stream(cluster.applied()).allMatch(applied -> applied == sent));
        requireAlike(cluster);
    }

    /** Whatever the nodes applied, it is the same, at the latest now that it is quiet. */
    private static void requireAlike(Cluster cluster) throws IOException, InterruptedException {
        ProcessCluster.await(
                "every node applying the same commands",
                () -> Arrays.stream(cluster.hashes()).distinct().count() == 1);
    }
}
