package io.balsa.internal.request;

import io.balsa.metrics.Stage;
import io.balsa.metrics.Timing;
import java.util.stream.Stream;

/** How long things take on one node. Any thread. */
public final class Timings {
    private final Timing[] stages =
            Stream.of(Stage.values()).map(stage -> new Timing()).toArray(Timing[]::new);
    private final Timing syncs = new Timing();

    /** From the caller's call until its command reached a stage. */
    public Timing of(Stage stage) {
        return stages[stage.ordinal()];
    }

    /** Of the journal. */
    public Timing syncs() {
        return syncs;
    }
}
