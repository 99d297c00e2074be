package io.balsa.internal.request;

import io.balsa.config.BalsaConfig;
import io.balsa.config.SlowCommitConfig;
import io.balsa.metrics.FlightEvents;
import io.balsa.metrics.Stage;
import io.balsa.metrics.Timing;
import io.balsa.spi.Journal;
import java.util.Arrays;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** The latency histograms of a node, or of all groups of a host: they are far larger than an idle replica. Any thread may read them. */
public final class Latencies {
    private static final long SAMPLE_INTERVAL_NS = 1_000_000;

    private final Timing[] stages = new Timing[Stage.values().length];
    private final Timing syncs = new Timing();
    private boolean hasSample;
    private long sampledAtNs;

    /** Until {@link Stage#ANSWERED}. Loop thread. */
    final RecentLatency recent = new RecentLatency();

    /** Null if they are not reported, as in the simulator, whose runs must not depend on the real JVM. Loop thread. */
    @Nullable
    SlowCommits slowCommits;

    public Latencies() {
        Arrays.setAll(stages, _ -> new Timing());
    }

    /** From the caller's call until its command reached a stage. */
    public Timing of(Stage stage) {
        return stages[stage.ordinal()];
    }

    /** How long the journal's syncs take. */
    public Timing syncs() {
        return syncs;
    }

    /** Records the syncs of a journal, here and for the flight recorder, and reports slow commits. Before the first turn. */
    public void observe(BalsaConfig config, Journal journal, NanoClock clock, boolean isHost) {
        FlightEvents events = new FlightEvents(config.cluster().nodeId());
        SlowCommits slow = config.section(SlowCommitConfig.class).thresholdNs() == 0
                ? null
                : SlowCommits.of(config, journal, clock, isHost);
        reportTo(slow);
        journal.onSync(tookNs -> {
            if (slow != null) {
                slow.onSync(tookNs);
            }
            syncs.record(tookNs);
            events.sync(tookNs);
        });
    }

    /** Between turns. */
    public void reportTo(@Nullable SlowCommits slow) {
        slowCommits = slow;
    }

    /** A turn of a node, or a round of a host, begins. @param wasBusy whether commands moved shortly before the previous one */
    public void beforeTurn(long nowNs, boolean wasBusy) {
        if (slowCommits != null) {
            slowCommits.beforeTurn(nowNs, wasBusy);
        }
    }

    /** A turn or a round that had work ends. */
    public void afterTurn(long beganNs, long tookNs) {
        if (slowCommits != null) {
            slowCommits.afterTurn(beganNs, beganNs + tookNs);
        }
    }

    /** The same, but reads the clock only if slow commits are reported. */
    public void afterTurn(long beganNs, NanoClock clock) {
        if (slowCommits != null) {
            slowCommits.afterTurn(beganNs, clock.nanoTime());
        }
    }

    boolean isSampleDue(long nowNs) {
        return !hasSample || nowNs - sampledAtNs >= SAMPLE_INTERVAL_NS;
    }

    void onSample(long nowNs) {
        hasSample = true;
        sampledAtNs = nowNs;
    }
}
