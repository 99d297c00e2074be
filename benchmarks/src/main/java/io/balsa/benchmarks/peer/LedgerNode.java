package io.balsa.benchmarks.peer;

import java.time.Duration;
import java.util.Map;

/** A node that runs the ledger. One thread. */
public interface LedgerNode extends Node {
    Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(10);

    /** Takes a snapshot and waits until it is complete. Must be called on every node. */
    void awaitSnapshot();

    /** Snapshots written since the start, automatic ones too. */
    long snapshots();

    long term();

    /** Measurements of the steps of its start, in order and by name. */
    default Map<String, Double> startTimeline() {
        return Map.of();
    }

    /** The port of {@code /readyz} on the loopback interface. The first call opens it. */
    default int adminPort() {
        throw new UnsupportedOperationException("this peer has no probes");
    }

    /** The sum of {@link Accounts#checksum} over this replica's accounts. No command may be in flight. */
    long checksum(int accounts);
}
