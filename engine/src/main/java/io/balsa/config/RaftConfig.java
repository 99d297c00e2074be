package io.balsa.config;

import static io.balsa.config.Units.DAY;
import static io.balsa.config.Units.GIB;
import static io.balsa.config.Units.KIB;
import static io.balsa.config.Units.MIB;
import static io.balsa.config.Units.MINUTE;
import static io.balsa.config.Units.MS;
import static io.balsa.config.Units.YEAR;

/**
 * {@code balsa.raft}: the timeouts and flow-control windows of the protocol.
 *
 * @param electionTimeoutNs a node that has not heard from a leader starts an election after this time, plus up to a sixteenth of it
 * @param heartbeatIntervalNs the time between the heartbeats of an idle leader
 * @param commitNoticeDelayNs how long a new commit index waits to be piggybacked on an append
 * @param journalStallNs a leader steps down if its journal makes no progress for this long, unless the disks of the others are as slow
 * @param maxAppendBytes maximum bytes of entries in one AppendEntries; a longer entry is sent alone
 * @param windowMessages maximum unacknowledged AppendEntries per peer
 * @param windowBytes maximum unacknowledged bytes of entries per peer; a longer entry is sent when nothing else is in flight
 * @param maxUncommittedBytes a leader rejects commands while this many bytes are uncommitted
 * @param tailBytes size of the newest part of the log, which is kept in memory; a power of two
 * @param tailEntries maximum entries in it, and maximum writes whose durability is tracked separately; a power of two
 * @param changes the timeouts of membership changes and leadership transfers
 * @param leaseClockDriftNs maximum drift per second between the clocks of two members; 0 disables leader leases
 * @param maxClockSkewNs a wall clock further than this from the majority's is not written to the log; 0 for no limit
 * @param maxApplyLagNs a member that takes longer than this to apply what is committed is not ready
 * @param mixedJournals whether a new cluster waits to hear of every member's journal before it writes batches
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
        long maxClockSkewNs,
        long maxApplyLagNs,
        boolean mixedJournals) {

    /** @throws IllegalArgumentException if the values are invalid; the message has a line for each error */
    public RaftConfig {
        Rules rules = new Rules("balsa.raft")
                .require(electionTimeoutNs > 0, "must be positive", "election-timeout")
                .require(heartbeatIntervalNs > 0, "must be positive", "heartbeat-interval")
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
                .require(Integer.bitCount(tailEntries) == 1, "must be a power of two", "tail-entries");
        requireValid(changes, rules)
                .require(leaseClockDriftNs >= 0, "must not be negative", "lease-clock-drift")
                .require(isSkewLimit(maxClockSkewNs), "must be at least 1s, or 0s for no limit", "max-clock-skew")
                .require(maxApplyLagNs > 0, "must be positive", "max-apply-lag")
                .enforce();
    }

    private static Rules requireValid(Changes changes, Rules rules) {
        return rules.require(changes.learnerTimeoutNs() > 0, "must be positive", "learner-timeout")
                .require(changes.learnerSilenceNs() > 0, "must be positive", "learner-silence-limit")
                .require(changes.priorityDelayNs() >= 0, "must not be negative", "priority-transfer-delay")
                .require(changes.learnerStartNs() > 0, "must be positive", "learner-start-limit")
                .require(changes.slowDiskNs() >= 0, "must not be negative", "slow-disk-transfer-delay")
                .require(changes.bootstrapWaitNs() >= 0, "must not be negative", "bootstrap-wait")
                .require(changes.upgradeWaitNs() >= 0, "must not be negative", "upgrade-wait")
                .require(changes.lostMemberContactNs() >= 0, "must not be negative", "lost-member-contact");
    }

    /**
     * The timeouts of membership changes, leadership transfers, bootstrap and upgrades.
     *
     * @param learnerTimeoutNs a change is refused if a new member has not caught up after this long
     * @param learnerSilenceNs a change is refused if a new member stops responding for this long
     * @param priorityDelayNs how long a member of higher priority must keep up before leadership is transferred to it; 0 for never
     * @param learnerStartNs a change is refused if a new member has never responded after this long
     * @param slowDiskNs a leader transfers leadership if its disk takes this long for a write that the others have committed; 0 for never
     * @param bootstrapWaitNs how long an empty node waits for all initial members before it bootstraps a cluster with a majority of them;
     *     {@link Long#MAX_VALUE} for no limit
     * @param upgradeWaitNs how long a new version or schema waits for a member that is down and has not announced it
     * @param lostMemberContactNs how long after a recovery the members that it gave up are contacted, in order to stop them
     */
    public record Changes(
            long learnerTimeoutNs,
            long learnerSilenceNs,
            long priorityDelayNs,
            long learnerStartNs,
            long slowDiskNs,
            long bootstrapWaitNs,
            long upgradeWaitNs,
            long lostMemberContactNs) {
        /** The defaults of {@code reference.conf}. */
        public static final Changes USUAL = read(SectionReader.ofDefaults("engine", "balsa.raft"));

        private static Changes read(SectionReader in) {
            return new Changes(
                    in.durationNs("learner-timeout", 10 * MS, YEAR),
                    in.durationNs("learner-silence-limit", 10 * MS, DAY),
                    in.durationNs("priority-transfer-delay", 0, DAY),
                    in.durationNs("learner-start-limit", 10 * MS, DAY),
                    in.durationNs("slow-disk-transfer-delay", 0, 10 * MINUTE),
                    in.durationOrForeverNs("bootstrap-wait", YEAR),
                    in.durationNs("upgrade-wait", 0, DAY),
                    in.durationNs("lost-member-contact", 0, YEAR));
        }

        /** A copy with another bootstrap wait. */
        public Changes bootstrapWaitNs(long value) {
            return new Changes(
                    learnerTimeoutNs,
                    learnerSilenceNs,
                    priorityDelayNs,
                    learnerStartNs,
                    slowDiskNs,
                    value,
                    upgradeWaitNs,
                    lostMemberContactNs);
        }

        /** A copy with another upgrade wait. */
        public Changes upgradeWaitNs(long value) {
            return new Changes(
                    learnerTimeoutNs,
                    learnerSilenceNs,
                    priorityDelayNs,
                    learnerStartNs,
                    slowDiskNs,
                    bootstrapWaitNs,
                    value,
                    lostMemberContactNs);
        }
    }

    /** A clock is reported with the delay of the network, so a short limit would take right clocks for wrong ones. */
    private static boolean isSkewLimit(long ns) {
        return ns == 0 || ns >= 1_000 * MS;
    }

    static RaftConfig read(SectionReader in) {
        return new RaftConfig(
                in.durationNs("election-timeout", 10 * MS, MINUTE),
                in.durationNs("heartbeat-interval", MS, MINUTE),
                in.durationNs("commit-notice-delay", 0, MINUTE),
                in.durationNs("journal-stall-limit", 10 * MS, 10 * MINUTE),
                (int) in.bytes("max-append-bytes", KIB, 64 * MIB),
                in.integer("window-messages", 1, 65536),
                (int) in.bytes("window-bytes", KIB, GIB),
                (int) in.bytes("max-uncommitted-bytes", KIB, GIB),
                (int) in.powerOfTwoBytes("tail-bytes", 64 * KIB, GIB),
                in.powerOfTwo("tail-entries", 64, 1 << 26),
                Changes.read(in),
                in.durationNs("lease-clock-drift", 0, 500 * MS),
                in.durationNs("max-clock-skew", 0, DAY),
                in.durationNs("max-apply-lag", 10 * MS, DAY),
                in.flag("mixed-journals"));
    }

    /** A builder with the defaults of {@code reference.conf}. */
    public static Builder builder() {
        return Builder.DEFAULTS.toBuilder();
    }

    /** A builder with these values. */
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
                .maxClockSkewNs(maxClockSkewNs)
                .maxApplyLagNs(maxApplyLagNs)
                .mixedJournals(mixedJournals);
    }

    /** Builds a {@link RaftConfig}. Each method sets the component of the same name. */
    public static final class Builder {
        private static final RaftConfig DEFAULTS = read(SectionReader.ofDefaults("engine", "balsa.raft"));

        private long electionTimeoutNs;
        private long heartbeatIntervalNs;
        private long commitNoticeDelayNs;
        private long journalStallNs;
        private long maxApplyLagNs;
        private int maxAppendBytes;
        private int windowMessages;
        private int windowBytes;
        private int maxUncommittedBytes;
        private int tailBytes;
        private int tailEntries;
        private Changes changes = Changes.USUAL;
        private long leaseClockDriftNs;
        private long maxClockSkewNs;
        private boolean mixedJournals;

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

        public Builder maxApplyLagNs(long value) {
            maxApplyLagNs = value;
            return this;
        }

        public Builder mixedJournals(boolean value) {
            mixedJournals = value;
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

        /** @throws IllegalArgumentException if the values are invalid; the message has a line for each error */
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
                    maxClockSkewNs,
                    maxApplyLagNs,
                    mixedJournals);
        }
    }
}
