package io.balsa.config;

/**
 * {@code balsa.raft}: the protocol's times and windows.
 *
 * @param electionTimeoutNs   without word from a leader a node campaigns after this, and up to a sixteenth of it more
 * @param heartbeatIntervalNs how often an idle leader speaks
 * @param commitNoticeDelayNs so long a commit index waits for an append that takes it along
 * @param journalStallNs      a leader whose journal makes no progress for so long gives up leadership
 * @param maxAppendBytes      most bytes of entries in one AppendEntries; a single longer entry still travels alone
 * @param windowMessages      most unacknowledged AppendEntries per peer
 * @param windowBytes         most unacknowledged bytes of entries per peer; a single longer entry travels when none is
 * @param maxUncommittedBytes a leader refuses commands while so many bytes wait for commit
 * @param tailBytes           newest part of the log that is kept in memory; a power of two
 * @param tailEntries         most entries in it, and most writes whose durability is awaited apart; a power of two
 * @param changes             times of changes of members and leaders
 * @param leaseClockDriftNs   by how much the clocks of two members drift apart in a second at most; 0: no leases
 * @param maxClockSkewNs      a wall clock that is further from the majority's is not written to the log; 0: any is
 */
public record RaftConfig(
        long electionTimeoutNs,
        long heartbeatIntervalNs,
        long commitNoticeDelayNs,
        long journalStallNs,
        int maxAppendBytes,
        int windowMessages,
        int windowBytes,
        int maxUncommittedBytes,
        int tailBytes,
        int tailEntries,
        Changes changes,
        long leaseClockDriftNs,
        long maxClockSkewNs) {
    private static final long MS = 1_000_000;
    private static final long USUAL_CLOCK_SKEW_NS = 5_000 * MS;
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;

    /** @throws IllegalArgumentException when the values do not fit together; the message has a line for each reason */
    public RaftConfig {
        new Rules("balsa.raft")
                .require(electionTimeoutNs > 0, "must be longer than nothing", "election-timeout")
                .require(heartbeatIntervalNs > 0, "must be longer than nothing", "heartbeat-interval")
                .require(
                        heartbeatIntervalNs < electionTimeoutNs / 2,
                        "must be less than half of election-timeout, or one lost heartbeat starts an election; use"
                                + " less than "
                                + Quantities.formatNs(electionTimeoutNs / 2),
                        "heartbeat-interval",
                        "election-timeout")
                .require(commitNoticeDelayNs >= 0, "must not be negative", "commit-notice-delay")
                .require(
                        journalStallNs > heartbeatIntervalNs,
                        "must be longer than heartbeat-interval, " + Quantities.formatNs(heartbeatIntervalNs)
                                + "; raise it",
                        "journal-stall-limit",
                        "heartbeat-interval")
                .require(maxAppendBytes > 0, "must be positive", "max-append-bytes")
                .require(windowMessages > 0, "must be positive", "window-messages")
                .require(
                        windowBytes >= maxAppendBytes,
                        "must hold one append; use at least max-append-bytes, "
                                + Quantities.formatBytes(maxAppendBytes),
                        "window-bytes",
                        "max-append-bytes")
                .require(maxUncommittedBytes > 0, "must be positive", "max-uncommitted-bytes")
                .require(Integer.bitCount(tailBytes) == 1, "must be a power of two", "tail-bytes")
                .require(Integer.bitCount(tailEntries) == 1, "must be a power of two", "tail-entries")
                .require(changes.learnerTimeoutNs() > 0, "must be longer than nothing", "learner-timeout")
                .require(changes.learnerSilenceNs() > 0, "must be longer than nothing", "learner-silence-limit")
                .require(changes.priorityDelayNs() >= 0, "must not be negative", "priority-transfer-delay")
                .require(changes.learnerStartNs() > 0, "must be longer than nothing", "learner-start-limit")
                .require(changes.slowDiskNs() >= 0, "must not be negative", "slow-disk-transfer-delay")
                .require(changes.bootstrapWaitNs() >= 0, "must not be negative", "bootstrap-wait")
                .require(leaseClockDriftNs >= 0, "must not be negative", "lease-clock-drift")
                .require(isSkewLimit(maxClockSkewNs), "must be at least 1s, or 0s for no limit", "max-clock-skew")
                .enforce();
    }

    /** With the usual limit of clock skew. */
    public RaftConfig(
            long electionTimeoutNs,
            long heartbeatIntervalNs,
            long commitNoticeDelayNs,
            long journalStallNs,
            int maxAppendBytes,
            int windowMessages,
            int windowBytes,
            int maxUncommittedBytes,
            int tailBytes,
            int tailEntries,
            Changes changes,
            long leaseClockDriftNs) {
        this(
                electionTimeoutNs,
                heartbeatIntervalNs,
                commitNoticeDelayNs,
                journalStallNs,
                maxAppendBytes,
                windowMessages,
                windowBytes,
                maxUncommittedBytes,
                tailBytes,
                tailEntries,
                changes,
                leaseClockDriftNs,
                USUAL_CLOCK_SKEW_NS);
    }

    /** Without leases. */
    public RaftConfig(
            long electionTimeoutNs,
            long heartbeatIntervalNs,
            long commitNoticeDelayNs,
            long journalStallNs,
            int maxAppendBytes,
            int windowMessages,
            int windowBytes,
            int maxUncommittedBytes,
            int tailBytes,
            int tailEntries,
            Changes changes) {
        this(
                electionTimeoutNs,
                heartbeatIntervalNs,
                commitNoticeDelayNs,
                journalStallNs,
                maxAppendBytes,
                windowMessages,
                windowBytes,
                maxUncommittedBytes,
                tailBytes,
                tailEntries,
                changes,
                0);
    }

    /** With the usual times of changes, and without leases. */
    public RaftConfig(
            long electionTimeoutNs,
            long heartbeatIntervalNs,
            long commitNoticeDelayNs,
            long journalStallNs,
            int maxAppendBytes,
            int windowMessages,
            int windowBytes,
            int maxUncommittedBytes,
            int tailBytes,
            int tailEntries) {
        this(
                electionTimeoutNs,
                heartbeatIntervalNs,
                commitNoticeDelayNs,
                journalStallNs,
                maxAppendBytes,
                windowMessages,
                windowBytes,
                maxUncommittedBytes,
                tailBytes,
                tailEntries,
                Changes.USUAL);
    }

    /**
     * How patient a leader is while members or leaders change.
     *
     * @param learnerTimeoutNs a change is refused when a new member has not caught up after so long
     * @param learnerSilenceNs and when one has not answered for so long
     * @param priorityDelayNs  so long a member of higher priority has kept up before a leader hands over to it; 0 for never
     * @param learnerStartNs   a change is refused when a new member has not answered at all after so long
     * @param slowDiskNs       a leader whose disk takes so long for a write that the others have committed hands over; 0 for never
     * @param bootstrapWaitNs  so long an empty node waits for all members of its file before it founds a cluster with a majority of them
     */
    public record Changes(
            long learnerTimeoutNs,
            long learnerSilenceNs,
            long priorityDelayNs,
            long learnerStartNs,
            long slowDiskNs,
            long bootstrapWaitNs) {
        private static final long BOOTSTRAP_WAIT_NS = 5_000 * MS;

        /** The defaults of {@code reference.conf}. */
        public static final Changes USUAL =
                new Changes(1_800_000 * MS, 10_000 * MS, 10_000 * MS, 30_000 * MS, 500 * MS);

        /** With the usual wait before a cluster is founded. */
        public Changes(
                long learnerTimeoutNs,
                long learnerSilenceNs,
                long priorityDelayNs,
                long learnerStartNs,
                long slowDiskNs) {
            this(learnerTimeoutNs, learnerSilenceNs, priorityDelayNs, learnerStartNs, slowDiskNs, BOOTSTRAP_WAIT_NS);
        }

        /** The same with another wait before a cluster is founded. */
        public Changes bootstrapWaitNs(long value) {
            return new Changes(learnerTimeoutNs, learnerSilenceNs, priorityDelayNs, learnerStartNs, slowDiskNs, value);
        }

        /** New members answer as soon as later, and no leader hands over because of its disk. */
        public Changes(long learnerTimeoutNs, long learnerSilenceNs, long priorityDelayNs) {
            this(learnerTimeoutNs, learnerSilenceNs, priorityDelayNs, learnerSilenceNs, 0);
        }
    }

    /** A clock is reported with the delay of the network, so a short limit would take right clocks for wrong ones. */
    private static boolean isSkewLimit(long ns) {
        return ns == 0 || ns >= 1_000 * MS;
    }

    /** Begins with the defaults of {@code reference.conf}. */
    public static Builder builder() {
        return new Builder();
    }

    /** The same, to say what differs. */
    public Builder toBuilder() {
        return new Builder()
                .electionTimeoutNs(electionTimeoutNs)
                .heartbeatIntervalNs(heartbeatIntervalNs)
                .commitNoticeDelayNs(commitNoticeDelayNs)
                .journalStallNs(journalStallNs)
                .maxAppendBytes(maxAppendBytes)
                .windowMessages(windowMessages)
                .windowBytes(windowBytes)
                .maxUncommittedBytes(maxUncommittedBytes)
                .tailBytes(tailBytes)
                .tailEntries(tailEntries)
                .changes(changes)
                .leaseClockDriftNs(leaseClockDriftNs)
                .maxClockSkewNs(maxClockSkewNs);
    }

    /** What differs from the defaults, or from a RaftConfig that is there. Each method sets the value of its name. */
    public static final class Builder {
        private long electionTimeoutNs = 500 * MS;
        private long heartbeatIntervalNs = 50 * MS;
        private long commitNoticeDelayNs = MS / 10;
        private long journalStallNs = 2_000 * MS;
        private int maxAppendBytes = 31 * KIB;
        private int windowMessages = 288;
        private int windowBytes = 8 * MIB;
        private int maxUncommittedBytes = 64 * MIB;
        private int tailBytes = 64 * MIB;
        private int tailEntries = 256 * KIB;
        private Changes changes = Changes.USUAL;
        private long leaseClockDriftNs;
        private long maxClockSkewNs = USUAL_CLOCK_SKEW_NS;

        private Builder() {}

        public Builder electionTimeoutNs(long value) {
            electionTimeoutNs = value;
            return this;
        }

        public Builder heartbeatIntervalNs(long value) {
            heartbeatIntervalNs = value;
            return this;
        }

        public Builder commitNoticeDelayNs(long value) {
            commitNoticeDelayNs = value;
            return this;
        }

        public Builder journalStallNs(long value) {
            journalStallNs = value;
            return this;
        }

        public Builder maxAppendBytes(int value) {
            maxAppendBytes = value;
            return this;
        }

        public Builder windowMessages(int value) {
            windowMessages = value;
            return this;
        }

        public Builder windowBytes(int value) {
            windowBytes = value;
            return this;
        }

        public Builder maxUncommittedBytes(int value) {
            maxUncommittedBytes = value;
            return this;
        }

        public Builder tailBytes(int value) {
            tailBytes = value;
            return this;
        }

        public Builder tailEntries(int value) {
            tailEntries = value;
            return this;
        }

        public Builder changes(Changes value) {
            changes = value;
            return this;
        }

        public Builder leaseClockDriftNs(long value) {
            leaseClockDriftNs = value;
            return this;
        }

        public Builder maxClockSkewNs(long value) {
            maxClockSkewNs = value;
            return this;
        }

        /** @throws IllegalArgumentException when the values do not fit together; the message has a line for each reason */
        public RaftConfig build() {
            return new RaftConfig(
                    electionTimeoutNs,
                    heartbeatIntervalNs,
                    commitNoticeDelayNs,
                    journalStallNs,
                    maxAppendBytes,
                    windowMessages,
                    windowBytes,
                    maxUncommittedBytes,
                    tailBytes,
                    tailEntries,
                    changes,
                    leaseClockDriftNs,
                    maxClockSkewNs);
        }
    }
}
