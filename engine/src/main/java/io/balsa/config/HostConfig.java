package io.balsa.config;

/**
 * {@code balsa.host}: a host with many groups. {@code reference.conf} explains the keys.
 *
 * @hidden Internal, not part of the API.
 */
public record HostConfig(
        int replicas,
        int maxGroups,
        long sleepAfterNs,
        int wakeRate,
        int maxInboxBytes,
        long maxIdleBufferBytes,
        int backgroundThreads,
        long maxTurnDelayNs,
        int maxUnappliedBytes,
        Placement placement,
        Journal journal) {
    /**
     * Where replicas go, and how fast.
     *
     * @hidden Internal, not part of the API.
     */
    public record Placement(String zone, int moveRate, int maxMoves, long moveDelayNs) {}

    /**
     * The limits of the journal that all groups share.
     *
     * @hidden Internal, not part of the API.
     */
    public record Journal(int groupRoundBytes, int roundBytes, int readBytes, long retainedBytes, long snapshotBytes) {
        public Journal {
            new Rules("balsa.host")
                    .require(
                            roundBytes >= groupRoundBytes,
                            "must be at least group-round-bytes; raise it",
                            "round-bytes",
                            "group-round-bytes")
                    .enforce();
        }
    }
}
