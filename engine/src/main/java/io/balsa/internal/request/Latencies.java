package io.balsa.internal.request;

import io.balsa.metrics.FlightEvents;
import io.balsa.metrics.Stage;
import io.balsa.metrics.Timing;
import io.balsa.spi.Journal;
import java.util.Arrays;

/** The latency histograms of a node, or of all groups of a host: they are far larger than an idle replica. Any thread may read them. */
public final class Latencies {
    private static final long SAMPLE_INTERVAL_NS = 1_000_000;

    private final Timing[] stages = new Timing[Stage.values().length];
    private final Timing syncs = new Timing();
    private boolean hasSample;
    private long sampledAtNs;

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

    /** Records the syncs of a journal, here and for the flight recorder. */
    public void timeSyncs(Journal journal, int nodeId) {
        FlightEvents events = new FlightEvents(nodeId);
        journal.onSync(tookNs -> {
            syncs.record(tookNs);
            events.sync(tookNs);
        });
    }

    boolean isSampleDue(long nowNs) {
        return !hasSample || nowNs - sampledAtNs >= SAMPLE_INTERVAL_NS;
    }

    void onSample(long nowNs) {
        hasSample = true;
        sampledAtNs = nowNs;
    }
}
