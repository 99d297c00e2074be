package io.balsa.benchmarks.load;

import io.balsa.benchmarks.peer.Cluster;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.peer.Replies;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/** The load and the bystander of a sweep, on one cluster. One thread, and another for the bystander. */
final class SweepClients implements AutoCloseable {
    private static final Pace BYSTANDER = Pace.open(10);
    private static final long SECOND_NS = 1_000_000_000;
    private static final long PAUSE_NS = 5_000_000;

    private final Cluster cluster;
    private final LoadOptions options;
    private final long timeoutNs;
    private final long periodNs;
    private final LoadClient client;
    private final SteadyLoad bystander;
    private @Nullable TimedCalls loadCalls;
    private volatile @Nullable TimedCalls bystanderCalls;

    /** The outcomes of one rate. */
    record Offered(CallTally load, CallTally bystander) {
        long failingAfterwardsNs() {
            return Math.max(load.failingAfterwardsNs(), bystander.failingAfterwardsNs());
        }

        boolean hasRecoveredWithin(Duration limit) {
            return failingAfterwardsNs() <= limit.toNanos();
        }
    }

    /** Connects them all. */
    SweepClients(Cluster cluster, LoadOptions options) throws Exception {
        this.cluster = cluster;
        this.options = options;
        this.timeoutNs = options.sweep().timeout().toNanos();
        this.periodNs = options.seconds() * SECOND_NS;
        this.client = new LoadClient(cluster, options.payload(), replies -> {
            TimedCalls calls = connect(options.place(), options.clients(), replies);
            loadCalls = calls;
            return calls;
        });
        this.bystander = SteadyLoad.start(BYSTANDER.ratePerSec(), options.payload(), replies -> {
            TimedCalls calls = connect(Place.REMOTE, 1, replies);
            calls.follow(BYSTANDER);
            bystanderCalls = calls;
            return calls;
        });
    }

    private TimedCalls connect(Place place, int count, Replies replies) throws Exception {
        Connector one = own -> cluster.connect(place, own);
        Connector all = count == 1 ? one : own -> IndependentClients.connect(count, one, own);
        int reads = options.readsPercent();
        return new TimedCalls(
                timeoutNs, System::nanoTime, reads == 0 ? all : own -> new ReadMix(reads, all, own), replies);
    }

    /** Comes first. @return whether the warm-up came to an end */
    boolean warmUp() throws IOException, InterruptedException {
        // Meanwhile the load's clients, which may have no threads of their own, must keep their sessions alive.
        while (bystanderCalls == null || bystander.answered() + bystander.lost() == 0) {
            bystander.requireAlive();
            pause();
        }
        return WarmUp.run(cluster, client, List.of(options.capacityPace()), options.warmupS());
    }

    /** Runs the closed loop. */
    SweepReport.Calls saturate() throws IOException, InterruptedException {
        CallTally tally = new CallTally(System.nanoTime(), periodNs);
        loadCalls().countIn(tally);
        client.run(options.capacityPace(), periodNs);
        return tally.report();
    }

    /** Offers {@code pace} for {@code --seconds}, and then {@code afterwards} until failures have ended, or outlasted the limit. */
    Offered offer(Pace pace, Pace afterwards) {
        long beginNs = System.nanoTime();
        Offered offered = new Offered(new CallTally(beginNs, periodNs), new CallTally(beginNs, periodNs));
        loadCalls().countIn(offered.load());
        Objects.requireNonNull(bystanderCalls).countIn(offered.bystander());

        send(pace, () -> System.nanoTime() - offered.load().endNs() >= 0);
        send(afterwards, () -> isDecided(offered));
        if (offered.hasRecoveredWithin(options.sweep().recoveryLimit())) {
            client.sender().awaitAll();
        }
        return offered;
    }

    /** A time without failures proves nothing while calls are in flight: the calls of a whole timeout must have been answered. */
    private boolean isDecided(Offered offered) {
        bystander.requireAlive();
        long endNs = offered.load().endNs();
        if (!hasOutcomesBefore(endNs)) {
            return false;
        }
        boolean hasFailures =
                offered.load().hasFailures() || offered.bystander().hasFailures();
        if (!hasFailures || !offered.hasRecoveredWithin(options.sweep().recoveryLimit())) {
            return true;
        }
        long failingNs = offered.failingAfterwardsNs();
        return hasOutcomesBefore(endNs + failingNs + timeoutNs) && offered.failingAfterwardsNs() == failingNs;
    }

    private boolean hasOutcomesBefore(long ns) {
        return loadCalls().hasOutcomesBefore(ns)
                && Objects.requireNonNull(bystanderCalls).hasOutcomesBefore(ns);
    }

    private void send(Pace pace, BooleanSupplier isStopped) {
        loadCalls().follow(pace);
        client.sender().runUntil(isStopped, pace, System.nanoTime());
    }

    /** Waits until no follower has a backlog that the next rate would inherit. @return false if that exceeds the limit of a recovery */
    boolean awaitSameState() throws IOException, InterruptedException {
        long limitNs = System.nanoTime() + options.sweep().recoveryLimit().toNanos();
        while (Arrays.stream(cluster.hashes()).distinct().count() > 1) {
            if (System.nanoTime() - limitNs >= 0) {
                return false;
            }
            pause();
        }
        return true;
    }

    private void pause() {
        loadCalls().poll();
        LockSupport.parkNanos(PAUSE_NS);
    }

    private TimedCalls loadCalls() {
        return Objects.requireNonNull(loadCalls);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(client, bystander);
    }
}
