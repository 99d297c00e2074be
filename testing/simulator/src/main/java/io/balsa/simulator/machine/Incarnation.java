package io.balsa.simulator.machine;

import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.Recovered;

/** One run of a replica, as a node or on a host. */
public interface Incarnation {
    NodeLoop loop();

    default CallForms calls() {
        return loop().pendingCalls().forms();
    }

    /** What it found on its disk when it started. */
    Recovered recovered();

    JournalRepair repair();

    /** One pass of the scrub, which takes no time. */
    void scrub();
}
