package io.balsa.internal.client.remote;

import io.balsa.spi.CarrierSafeLogger;

/** Logs once why a client refuses nodes that would serve it, because its calls only end with {@code NO_LEADER}. Loop thread. */
final class RefusedHistories {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.client");

    private long reportedTerm;
    private boolean hasReportedDrill;

    void onOlderHistory(int node, long term, long seenTerm) {
        if (reportedTerm != seenTerm) {
            reportedTerm = seenTerm;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "node " + node + " and its leader have a history from before a recovery that this client has seen"
                            + " (term " + term + ", not " + seenTerm + "), so the client refuses them. If that recovery"
                            + " was undone, restart this client; see \"Two histories\" in docs/recovery.md");
        }
    }

    void onDrill(int node, String address) {
        if (!hasReportedDrill) {
            hasReportedDrill = true;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "node " + node + " at " + address + " belongs to a drill, so this client of the original cluster"
                            + " refuses it");
        }
    }
}
