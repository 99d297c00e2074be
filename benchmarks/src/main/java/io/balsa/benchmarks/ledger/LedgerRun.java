package io.balsa.benchmarks.ledger;

import io.balsa.benchmarks.command.Findings;
import io.balsa.benchmarks.command.Spread;
import io.balsa.benchmarks.load.Connector;
import io.balsa.benchmarks.load.LatencyTimeline;
import io.balsa.benchmarks.load.LoadClient;
import io.balsa.benchmarks.load.Measured;
import io.balsa.benchmarks.load.Pace;
import io.balsa.benchmarks.load.ProcessorTime;
import io.balsa.benchmarks.load.Sender;
import io.balsa.benchmarks.load.SteadyLoad;
import io.balsa.benchmarks.load.WarmUp;
import io.balsa.benchmarks.peer.Accounts;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.peer.balsa.TypedPeer;
import io.balsa.benchmarks.process.BenchNode;
import io.balsa.benchmarks.process.LedgerRequest;
import io.balsa.benchmarks.process.ProcessCluster;
import java.io.IOException;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** One cluster of one peer: its peak rate, then a snapshot and a restart or some {@link Disruptions}, and the check of its balances. */
final class LedgerRun {
    private static final long SECOND_NS = 1_000_000_000;
    private static final long INTERVAL_NS = SECOND_NS / 10;
    private static final Pace PEAK = Pace.closed(4096);
    private static final int OPEN_WINDOW = 16;
    private static final int OPENS_BEFORE_SNAPSHOT = 1000;
    private static final Pace KEEP_ALIVE = Pace.open(20);
    private static final int RESTART_RATE = 100;
    private static final int RESTART_POLL_MS = 20;
    private static final List<String> PERCENTILES = List.of("50", "99", "99.9");

    private final LedgerOptions options;
    private final ProcessCluster cluster;
    private final Findings findings;
    private final Transfers transfers;
    private final Connector connector;
    /** Those that were requested, or that a warm-up or {@code --sustain} caused. */
    private long expectedSnapshots;

    LedgerRun(LedgerOptions options, ProcessCluster cluster, Findings findings) {
        this.options = options;
        this.cluster = cluster;
        this.findings = findings;
        this.transfers = new Transfers(options.accounts, options.hasNames());
        this.connector = transfers.over(replies -> cluster.connect(Place.REMOTE, replies));
    }

    void run(boolean hasFutures) throws Exception {
        long firstTerm;
        try (LoadClient client = new LoadClient(cluster, Accounts.COMMAND_BYTES, connector)) {
            openAccounts(client.sender());
            firstTerm = max(LedgerRequest.TERM);
            if (options.scenario().disrupts()) {
                client.run(PEAK, options.warmupS() * SECOND_NS);
            } else {
                findings.find(WarmUp.STILL_COMPILING, warmUp(client, options.warmupS()) ? 0 : 1);
                if (options.sustainS > 0) {
                    measureSustained(client);
                }
                beginAfterSnapshot(client, expectedSnapshots);
            }
            measurePeak(client);
        }
        if (options.scenario().disrupts()) {
            measureDisruptions();
        } else {
            if (hasFutures && options.scenario() == LedgerOptions.Scenario.PEAK) {
                measureFutures();
            }
            measureFigures();
        }
        findings.find("elections", max(LedgerRequest.TERM) - firstTerm);
        findings.find("failed commands", transfers.failed());
        verify();
        // Last, because a full collection can cause an election.
        findings.find("heap, MiB", leader().memory().heap() / (double) (1 << 20));
    }

    /** Takes a first snapshot on the way, while that is cheap, so that the measured one runs compiled code. */
    private void openAccounts(Sender sender) throws IOException, InterruptedException {
        openUpTo(Math.min(transfers.opens(), OPENS_BEFORE_SNAPSHOT), sender);
        takeSnapshot(sender, KEEP_ALIVE);
        openUpTo(transfers.opens(), sender);
        expectedSnapshots = max(LedgerRequest.SNAPSHOTS);
    }

    private boolean warmUp(LoadClient client, int warmupS) throws IOException, InterruptedException {
        return WarmUp.run(cluster, client, List.of(PEAK), warmupS);
    }

    /** The figures begin after a snapshot, so that the log of a long warm-up causes none while they are measured. */
    private void beginAfterSnapshot(LoadClient client, long snapshotsBeforeWarmUp)
            throws IOException, InterruptedException {
        takeSnapshot(client.sender(), Pace.open(options.ratePerSec));
        client.run(PEAK, Math.ceilDiv(options.seconds(), 2) * SECOND_NS);
        expectedSnapshots += max(LedgerRequest.SNAPSHOTS) - snapshotsBeforeWarmUp;
    }

    /** Begins wherever the warm-up has left the log, because a start just after a snapshot would include too few. */
    private void measureSustained(LoadClient client) throws IOException, InterruptedException {
        long snapshotsBefore = snapshotsOfAllNodes();
        long succeededBefore = transfers.sent() - transfers.failed();
        List<Double> rates = new ArrayList<>();
        long cpuNs = 0;
        long beganNs = System.nanoTime();
        do {
            long failedBefore = transfers.failed();
            Measured second = client.run(PEAK, SECOND_NS);
            rates.add(succeededPerSec(second, failedBefore));
            cpuNs += second.cpuNs();
        } while (System.nanoTime() - beganNs < options.sustainS * SECOND_NS);
        long tookNs = System.nanoTime() - beganNs;
        long succeeded = transfers.sent() - transfers.failed() - succeededBefore;
        Spread spread = Spread.of(rates);
        findings.find("sustained, commands/s", succeeded * 1e9 / tookNs);
        findings.find("sustained, median second", spread.median());
        findings.find("sustained, slowest second", spread.least());
        findings.find("sustained, cpu us/command", cpuNs / 1e3 / Math.max(1, succeeded));
        findings.find("sustained, snapshots/node", (snapshotsOfAllNodes() - snapshotsBefore) / (double) Spec.NODES);
        findings.keep("sustained, commands/s", rates);
    }

    private long snapshotsOfAllNodes() throws IOException, InterruptedException {
        return LedgerRequest.SNAPSHOTS.askAll(cluster).stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    private void takeSnapshot(Sender sender, Pace meanwhile) throws IOException {
        FutureTask<Long> snapshot = new FutureTask<>(() -> max(LedgerRequest.AWAIT_SNAPSHOT));
        Thread.startVirtualThread(snapshot);
        while (!snapshot.isDone()) {
            sender.run(meanwhile, INTERVAL_NS);
        }
        if (snapshot.state() == Future.State.FAILED) {
            throw new IOException("the snapshot failed", snapshot.exceptionNow());
        }
    }

    private void openUpTo(int commands, Sender sender) {
        while (transfers.sent() < commands) {
            sender.sendOne(OPEN_WINDOW);
        }
        sender.awaitAll();
        if (transfers.failed() > 0) {
            throw new IllegalStateException("the accounts could not be opened: " + transfers.lastFailure());
        }
    }

    private void measurePeak(LoadClient client) throws IOException, InterruptedException {
        long failedBefore = transfers.failed();
        Measured peak = client.run(PEAK, options.seconds() * SECOND_NS);
        double perSec = succeededPerSec(peak, failedBefore);
        findings.find("commands/s", perSec);
        ProcessorTime time = peak.byProcess();
        if (time != null) {
            findIfKnown("leader, cpu us/command", time.leaderUs());
            findIfKnown("follower, cpu us/command", time.followerUs());
            findings.find("client, cpu us/command", time.clientUs());
        }
        if (perSec < options.ratePerSec) {
            findings.remark("CAUTION: --rate is above this, so the latencies measure a growing queue");
        }
    }

    private double succeededPerSec(Measured peak, long failedBefore) {
        return (peak.commands() - (transfers.failed() - failedBefore)) * 1e9 / peak.ns();
    }

    /** After the callbacks, whose compiled code would otherwise serve both forms. Only the client still has to warm up. */
    private void measureFutures() throws Exception {
        Connector futures = transfers.over(replies ->
                TypedPeer.connectWithFutures(cluster.spec(), cluster.ground().members(), replies));
        try (LoadClient client = new LoadClient(cluster, Accounts.COMMAND_BYTES, futures)) {
            long snapshots = max(LedgerRequest.SNAPSHOTS);
            boolean isWarm = warmUp(client, Math.ceilDiv(options.warmupS(), 2));
            beginAfterSnapshot(client, snapshots);
            findings.find("with futures, " + WarmUp.STILL_COMPILING, isWarm ? 0 : 1);
            long failedBefore = transfers.failed();
            Measured peak = client.run(PEAK, options.seconds() * SECOND_NS);
            findings.find("with futures, commands/s", succeededPerSec(peak, failedBefore));
            if (peak.byProcess() instanceof ProcessorTime time) {
                findings.find("with futures, client, cpu us/command", time.clientUs());
            }
        }
    }

    private void measureFigures() throws IOException, InterruptedException {
        if (options.scenario().measuresSnapshots()) {
            measureSnapshots();
            expectedSnapshots += options.snapshots;
        }
        long snapshots = max(LedgerRequest.SNAPSHOTS);
        findings.find("snapshots", snapshots);
        findings.find("automatic snapshots", snapshots - expectedSnapshots);
        if (options.scenario() == LedgerOptions.Scenario.FIGURES) {
            measureRestart();
        }
    }

    private void findIfKnown(String what, @Nullable Double value) {
        if (value == null) {
            findings.remark("CAUTION: " + what + " is unknown, because the leader changed or a node stood still");
        } else {
            findings.find(what, value);
        }
    }

    /** One snapshot and the quiet time before it, in nanoseconds since the load began. */
    private record SnapshotTimes(
            long quietFromNs, long quietUntilNs, long requestedNs, long writtenNs, long recoveredNs) {
        Histogram before(LatencyTimeline timeline) {
            return timeline.between(quietFromNs, quietUntilNs);
        }

        Histogram through(LatencyTimeline timeline) {
            return timeline.between(quietUntilNs, recoveredNs);
        }

        double tookS() {
            return (writtenNs - requestedNs) / 1e9;
        }
    }

    private void measureSnapshots() throws IOException, InterruptedException {
        LatencyTimeline timeline = new LatencyTimeline(INTERVAL_NS);
        List<SnapshotTimes> all = new ArrayList<>();
        LocalTime began;
        try (SteadyLoad load =
                new SteadyLoad(Pace.open(options.ratePerSec), Accounts.COMMAND_BYTES, connector, timeline::record)) {
            long quietFromNs = Math.ceilDiv(options.warmupS(), 3) * SECOND_NS;
            while (all.size() < options.snapshots) {
                all.add(snapshotUnder(load, quietFromNs));
                quietFromNs = all.getLast().recoveredNs;
            }
            began = LocalTime.now(ZoneId.systemDefault()).minusNanos(load.elapsedNs());
            load.drain();
        }
        for (int i = 0; all.size() > 1 && i < all.size(); i++) {
            findOne("snapshot " + (i + 1), all.get(i), timeline, began);
        }
        find("no snapshot", all.stream().map(one -> one.before(timeline)).toList());
        find(
                "through a snapshot",
                all.stream().map(one -> one.through(timeline)).toList());
        findings.find("snapshot at, s", all.getFirst().requestedNs / 1e9);
        findings.find("snapshot took, s", median(all, SnapshotTimes::tookS));
        keep(timeline);
    }

    private SnapshotTimes snapshotUnder(SteadyLoad load, long quietFromNs) throws IOException, InterruptedException {
        long quietUntilNs = quietFromNs + options.seconds() * SECOND_NS;
        load.awaitDueBy(quietFromNs);
        List<Long> before = LedgerRequest.SNAPSHOTS.askAll(cluster);
        load.awaitDueBy(quietUntilNs);
        long requestedNs = load.elapsedNs();
        List<Long> after = LedgerRequest.AWAIT_SNAPSHOT.askAll(cluster);
        long writtenNs = load.elapsedNs();
        // The backlog of a pause belongs to the snapshot.
        load.awaitDueBy(writtenNs);
        long recoveredNs = load.elapsedNs() + SECOND_NS;
        load.awaitDueBy(recoveredNs);
        if (IntStream.range(0, after.size()).anyMatch(node -> after.get(node) > before.get(node) + 1)) {
            findings.remark("CAUTION: an automatic snapshot also ran at the fixed rate");
        }
        return new SnapshotTimes(quietFromNs, quietUntilNs, requestedNs, writtenNs, recoveredNs);
    }

    /** Also prints times of day, by which the nodes' logs can be searched. */
    private void findOne(String name, SnapshotTimes times, LatencyTimeline timeline, LocalTime began) {
        findings.remark("%s was requested at %tT.%<tL, and its slowest command was due at about %tT.%<tL"
                .formatted(
                        name,
                        began.plusNanos(times.requestedNs),
                        began.plusNanos(timeline.slowestNs(times.quietUntilNs, times.recoveredNs))));
        findings.find(name + ", p99 before it, ms", times.before(timeline).getValueAtPercentile(99) / 1e6);
        findings.find(name + ", p99 ms", times.through(timeline).getValueAtPercentile(99) / 1e6);
        findings.find(name + ", max ms", times.through(timeline).getMaxValue() / 1e6);
        findings.find(name + ", took s", times.tookS());
    }

    private void measureDisruptions() throws IOException, InterruptedException {
        LatencyTimeline timeline = new LatencyTimeline(INTERVAL_NS);
        long settledNs = Math.ceilDiv(options.warmupS(), 3) * SECOND_NS;
        findings.find("failed commands at the peak", transfers.failed());
        try (SteadyLoad load =
                new SteadyLoad(Pace.open(options.ratePerSec), Accounts.COMMAND_BYTES, connector, timeline::record)) {
            load.awaitDueBy(settledNs);
            Disruptions disruptions = new Disruptions(cluster, load, findings);
            if (options.scenario() == LedgerOptions.Scenario.FAULTS) {
                disruptions.snapshotKillAndReplace();
            } else {
                disruptions.restartInTurn(options.hasPriority);
            }
            cluster.settle();
            load.awaitDueBy(load.elapsedNs() + options.seconds() * SECOND_NS);
            load.drain();
        }
        find("waits", List.of(timeline.between(settledNs, Long.MAX_VALUE)));
        keep(timeline);
    }

    private void keep(LatencyTimeline timeline) {
        findings.keep("s", timeline.seconds());
        findings.keep("p50 us", timeline.us(50));
        findings.keep("p99 us", timeline.us(99));
        findings.keep("max us", timeline.us(100));
    }

    /** Reports the medians over the repetitions of a phase, and keeps all their latencies. */
    private void find(String phase, List<Histogram> repetitions) {
        if (repetitions.stream().anyMatch(latencies -> latencies.getTotalCount() == 0)) {
            throw new IllegalStateException(phase + ": every command failed; give a lower --rate");
        }
        Histogram sum = new Histogram(repetitions.getFirst().getNumberOfSignificantValueDigits());
        repetitions.forEach(sum::add);
        findings.keep(phase, sum);
        for (String percentile : PERCENTILES) {
            findings.find(
                    phase + ", p" + percentile + " ms",
                    median(repetitions, one -> one.getValueAtPercentile(Double.parseDouble(percentile)) / 1e6));
        }
        findings.find(phase + ", max ms", median(repetitions, one -> one.getMaxValue() / 1e6));
    }

    private static <T> double median(List<T> all, Function<T, Double> value) {
        return Spread.of(all.stream().map(value).toList()).median();
    }

    /** Closes a follower instead of killing it, after which Aeron would wait ten seconds for its mark files. */
    private void measureRestart() throws IOException, InterruptedException {
        try (SteadyLoad load = SteadyLoad.start(RESTART_RATE, Accounts.COMMAND_BYTES, connector)) {
            load.awaitAnswers(1);
            BenchNode leader = leader();
            BenchNode follower = cluster.nodes().get((leader.node() + 1) % Spec.NODES);
            follower.close();
            follower.awaitEnd();
            long missed = leader.facts().applied() + 1;
            follower.start();
            ProcessCluster.await("the restarted node", () -> {
                Thread.sleep(RESTART_POLL_MS);
                return follower.facts().applied() >= missed;
            });
            long levelNs = System.nanoTime();
            findings.find("restart, s", (levelNs - follower.facts().beganNs()) / 1e9);
            follower.startTimeline().forEach((step, value) -> findings.find("restart: " + step, value));
            findings.find("restart: catch-up, ms", (levelNs - follower.facts().openedNs()) / 1e6);
            load.drain();
        }
    }

    private void verify() throws IOException, InterruptedException {
        cluster.awaitApplied(transfers.sent() - transfers.failed());
        ProcessCluster.await(
                "every node applying the same commands",
                () -> Arrays.stream(cluster.applied()).distinct().count() == 1);
        List<Long> checksums = LedgerRequest.CHECKSUM.askAll(cluster);
        transfers.verify(checksums);
        findings.find("replicas verified", checksums.size());
        if (transfers.failed() > 0) {
            findings.remark("CAUTION: verified only against each other, because " + transfers.lastFailure());
        }
    }

    private BenchNode leader() throws IOException, InterruptedException {
        cluster.settle();
        return cluster.leader().orElseThrow(() -> new IllegalStateException("there is no leader"));
    }

    private long max(LedgerRequest request) throws IOException, InterruptedException {
        return Collections.max(request.askAll(cluster));
    }
}
