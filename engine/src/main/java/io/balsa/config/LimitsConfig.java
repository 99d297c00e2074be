package io.balsa.config;

import static io.balsa.config.Units.DAY;
import static io.balsa.config.Units.GIB;
import static io.balsa.config.Units.HOUR;
import static io.balsa.config.Units.KIB;
import static io.balsa.config.Units.MIB;
import static io.balsa.config.Units.MS;

/**
 * {@code balsa.limits}: the size and queue limits of one node.
 *
 * @param maxCommandLength bytes of one command or query
 * @param maxResultLength bytes of one result
 * @param submitRingBytes bytes of commands that callers in this process may have queued for the loop; a power of two
 * @param maxPendingCalls calls of this process that wait for their outcome
 * @param maxPendingReads linearizable reads that wait for confirmation or apply
 * @param maxClients connected remote clients
 * @param framesPerTurn frames received in one iteration of the event loop; a multiple after one that the state machine held up
 * @param commandsPerTurn calls taken from the queue in one iteration
 * @param appliesPerTurn entries applied, and reads answered, in one iteration
 * @param submitTimeoutNs the default timeout of a call
 * @param closeTimeoutNs how long {@code close} waits for each of its steps
 * @param backlogs the limits of the internal queues
 * @param feedLeaderTimeoutNs how long a feed waits without a leader before it fails
 * @param maxFeedEventBytes bytes of the feed's events that may wait for the disk
 * @param maxClientBufferBytes heap for the buffers of all remote clients; 0 for a quarter of the heap
 * @param feedWindowBytes bytes of pages that a remote reader of the feed is sent before it asks for them
 * @param maxFeedAheadBytes bytes of such pages that a member holds for each reader that it relays
 */
public record LimitsConfig(
        int maxCommandLength,
        int maxResultLength,
        int submitRingBytes,
        int maxPendingCalls,
        int maxPendingReads,
        int maxClients,
        int framesPerTurn,
        int commandsPerTurn,
        int appliesPerTurn,
        long submitTimeoutNs,
        long closeTimeoutNs,
        Backlogs backlogs,
        long feedLeaderTimeoutNs,
        int maxFeedEventBytes,
        long maxClientBufferBytes,
        int feedWindowBytes,
        long maxFeedAheadBytes) {
    /**
     * The limits of the node's internal queues.
     *
     * @param maxHeldBytes bytes of commands that wait for a leader or its reply; beyond this, callers get back-pressure
     * @param maxPendingReadBytes bytes of the reads that wait for confirmation or apply
     * @param maxReplyBacklogBytes bytes of replies queued for one slow member or client
     * @param maxReadRounds leadership confirmation rounds that pending reads wait for, of this node or of each other member; a power of two
     * @param maxListenerEvents events that wait for the listener
     * @param maxCompleterThreads threads that complete futures while dependent stages block other such threads. It is exceeded, with a
     *     warning, if no stage returns for a second
     */
    public record Backlogs(
            int maxHeldBytes,
            int maxPendingReadBytes,
            int maxReplyBacklogBytes,
            int maxReadRounds,
            int maxListenerEvents,
            int maxCompleterThreads) {
        /** Limits in proportion to the size of the submit queue, for use without a configuration file. */
        public static Backlogs behind(int ringBytes) {
            return new Backlogs(ringBytes, ringBytes, ringBytes, 1024, 1024, 256);
        }
    }

    private static final int MAX_PER_TURN = 1 << 20;
    /** The queue holds at least so many of the longest commands. */
    private static final int RING_MESSAGES = 8;
    /** What the queue, and whatever else it waits in, adds to a command or result. */
    private static final int OVERHEAD = 128;

    /** @throws IllegalArgumentException if the values are invalid; the message has a line for each error */
    public LimitsConfig {
        long ring = RING_MESSAGES * ((long) maxCommandLength + OVERHEAD);
        new Rules("balsa.limits")
                .require(maxCommandLength > 0, "must be positive", "max-command-length")
                .require(maxResultLength > 0, "must be positive", "max-result-length")
                .require(Integer.bitCount(submitRingBytes) == 1, "must be a power of two", "submit-ring-bytes")
                .require(submitRingBytes >= ring, ringAdvice(ring), "submit-ring-bytes", "max-command-length")
                .require(maxPendingCalls > 0, "must be positive", "max-pending-calls")
                .require(maxPendingReads > 0, "must be positive", "max-pending-reads")
                .require(maxClients > 0, "must be positive", "max-clients")
                .require(framesPerTurn > 0, "must be positive", "frames-per-turn")
                .require(commandsPerTurn > 0, "must be positive", "commands-per-turn")
                .require(appliesPerTurn > 0, "must be positive", "applies-per-turn")
                .require(submitTimeoutNs > 0, "must be positive", "submit-timeout")
                .require(closeTimeoutNs > 0, "must be positive", "close-timeout")
                .require(feedLeaderTimeoutNs > 0, "must be positive", "feed-leader-timeout")
                .require(maxFeedEventBytes >= 0, "must not be negative", "max-feed-event-bytes")
                .require(maxClientBufferBytes >= 0, "must not be negative", "max-client-buffer-bytes")
                .require(feedWindowBytes >= 0, "must not be negative", "feed-window-bytes")
                .require(maxFeedAheadBytes >= 0, "must not be negative", "max-feed-ahead-bytes")
                .require(backlogs.maxHeldBytes() > 0, "must be positive", "max-held-bytes")
                .require(
                        backlogs.maxPendingReadBytes() >= maxCommandLength + (long) OVERHEAD,
                        "must hold a query of max-command-length plus its header; raise it",
                        "max-pending-read-bytes",
                        "max-command-length")
                .require(
                        backlogs.maxReplyBacklogBytes() >= maxResultLength + (long) OVERHEAD,
                        "must hold a result of max-result-length plus its header; raise it",
                        "max-reply-backlog-bytes",
                        "max-result-length")
                .require(Integer.bitCount(backlogs.maxReadRounds()) == 1, "must be a power of two", "max-read-rounds")
                .require(backlogs.maxListenerEvents() > 0, "must be positive", "max-listener-events")
                .require(backlogs.maxCompleterThreads() >= 0, "must not be negative", "max-completer-threads")
                .enforce();
    }

    private static String ringAdvice(long neededBytes) {
        return "must hold " + RING_MESSAGES + " commands of max-command-length; use at least "
                + Quantities.formatBytes(Quantities.powerOfTwoFrom(neededBytes)) + " or shorter commands";
    }

    /**
     * The half of {@link #maxClientBufferBytes} that the event loop and the transport each get.
     *
     * @hidden Internal, not part of the API.
     */
    public long clientBufferShare() {
        return (maxClientBufferBytes == 0 ? Runtime.getRuntime().maxMemory() / 4 : maxClientBufferBytes) / 2;
    }

    static LimitsConfig read(SectionReader in) {
        return new LimitsConfig(
                (int) in.bytes("max-command-length", 64, 64 * MIB),
                (int) in.bytes("max-result-length", 64, 64 * MIB),
                (int) in.powerOfTwoBytes("submit-ring-bytes", 64 * KIB, GIB),
                in.integer("max-pending-calls", 1, 1 << 26),
                in.integer("max-pending-reads", 1, 1 << 24),
                in.integer("max-clients", 1, 1 << 16),
                in.integer("frames-per-turn", 1, MAX_PER_TURN),
                in.integer("commands-per-turn", 1, MAX_PER_TURN),
                in.integer("applies-per-turn", 1, MAX_PER_TURN),
                in.durationNs("submit-timeout", MS, HOUR),
                in.durationNs("close-timeout", MS, HOUR),
                backlogs(in),
                in.durationNs("feed-leader-timeout", MS, 365 * DAY),
                (int) in.bytes("max-feed-event-bytes", 0, 256L << 20),
                in.bytes("max-client-buffer-bytes", 0, 1024L * GIB),
                (int) in.bytes("feed-window-bytes", 0, 32 * MIB),
                in.bytes("max-feed-ahead-bytes", 0, 1024L * GIB));
    }

    private static Backlogs backlogs(SectionReader in) {
        return new Backlogs(
                (int) in.bytes("max-held-bytes", 64 * KIB, GIB),
                (int) in.bytes("max-pending-read-bytes", 64 * KIB, GIB),
                (int) in.bytes("max-reply-backlog-bytes", 64 * KIB, GIB),
                in.powerOfTwo("max-read-rounds", 1, 1 << 16),
                in.integer("max-listener-events", 1, 1 << 20),
                in.integer("max-completer-threads", 0, 1 << 16));
    }

    /** A builder with the defaults of {@code reference.conf}. */
    public static Builder builder() {
        return Builder.DEFAULTS.toBuilder();
    }

    /** A builder with these values. */
    public Builder toBuilder() {
        return new Builder()
                .maxCommandLength(maxCommandLength)
                .maxResultLength(maxResultLength)
                .submitRingBytes(submitRingBytes)
                .maxPendingCalls(maxPendingCalls)
                .maxPendingReads(maxPendingReads)
                .maxClients(maxClients)
                .framesPerTurn(framesPerTurn)
                .commandsPerTurn(commandsPerTurn)
                .appliesPerTurn(appliesPerTurn)
                .submitTimeoutNs(submitTimeoutNs)
                .closeTimeoutNs(closeTimeoutNs)
                .feedLeaderTimeoutNs(feedLeaderTimeoutNs)
                .maxFeedEventBytes(maxFeedEventBytes)
                .maxClientBufferBytes(maxClientBufferBytes)
                .feedWindowBytes(feedWindowBytes)
                .maxFeedAheadBytes(maxFeedAheadBytes)
                .backlogs(backlogs);
    }

    /** Builds a {@link LimitsConfig}. Each method sets the component of the same name. */
    public static final class Builder {
        private static final LimitsConfig DEFAULTS = read(SectionReader.ofDefaults("engine", "balsa.limits"));

        private int maxCommandLength;
        private int maxResultLength;
        private int submitRingBytes;
        private int maxPendingCalls;
        private int maxPendingReads;
        private int maxClients;
        private int framesPerTurn;
        private int commandsPerTurn;
        private int appliesPerTurn;
        private long submitTimeoutNs;
        private long closeTimeoutNs;
        private long feedLeaderTimeoutNs;
        private int maxFeedEventBytes;
        private long maxClientBufferBytes;
        private int feedWindowBytes;
        private long maxFeedAheadBytes;
        private int maxHeldBytes;
        private int maxPendingReadBytes;
        private int maxReplyBacklogBytes;
        private int maxReadRounds;
        private int maxListenerEvents;
        private int maxCompleterThreads;

        private Builder() {}

        public Builder maxCommandLength(int value) {
            maxCommandLength = value;
            return this;
        }

        public Builder maxResultLength(int value) {
            maxResultLength = value;
            return this;
        }

        public Builder submitRingBytes(int value) {
            submitRingBytes = value;
            return this;
        }

        public Builder maxPendingCalls(int value) {
            maxPendingCalls = value;
            return this;
        }

        public Builder maxPendingReads(int value) {
            maxPendingReads = value;
            return this;
        }

        public Builder maxClients(int value) {
            maxClients = value;
            return this;
        }

        public Builder framesPerTurn(int value) {
            framesPerTurn = value;
            return this;
        }

        public Builder commandsPerTurn(int value) {
            commandsPerTurn = value;
            return this;
        }

        public Builder appliesPerTurn(int value) {
            appliesPerTurn = value;
            return this;
        }

        public Builder submitTimeoutNs(long value) {
            submitTimeoutNs = value;
            return this;
        }

        public Builder closeTimeoutNs(long value) {
            closeTimeoutNs = value;
            return this;
        }

        public Builder feedLeaderTimeoutNs(long value) {
            feedLeaderTimeoutNs = value;
            return this;
        }

        public Builder maxFeedEventBytes(int value) {
            maxFeedEventBytes = value;
            return this;
        }

        public Builder maxClientBufferBytes(long value) {
            maxClientBufferBytes = value;
            return this;
        }

        public Builder feedWindowBytes(int value) {
            feedWindowBytes = value;
            return this;
        }

        public Builder maxFeedAheadBytes(long value) {
            maxFeedAheadBytes = value;
            return this;
        }

        /** Sets every component of {@link Backlogs}. */
        public Builder backlogs(Backlogs value) {
            return maxHeldBytes(value.maxHeldBytes())
                    .maxPendingReadBytes(value.maxPendingReadBytes())
                    .maxReplyBacklogBytes(value.maxReplyBacklogBytes())
                    .maxReadRounds(value.maxReadRounds())
                    .maxListenerEvents(value.maxListenerEvents())
                    .maxCompleterThreads(value.maxCompleterThreads());
        }

        public Builder maxHeldBytes(int value) {
            maxHeldBytes = value;
            return this;
        }

        public Builder maxPendingReadBytes(int value) {
            maxPendingReadBytes = value;
            return this;
        }

        public Builder maxReplyBacklogBytes(int value) {
            maxReplyBacklogBytes = value;
            return this;
        }

        public Builder maxReadRounds(int value) {
            maxReadRounds = value;
            return this;
        }

        public Builder maxListenerEvents(int value) {
            maxListenerEvents = value;
            return this;
        }

        public Builder maxCompleterThreads(int value) {
            maxCompleterThreads = value;
            return this;
        }

        /** @throws IllegalArgumentException if the values are invalid; the message has a line for each error */
        public LimitsConfig build() {
            return new LimitsConfig(
                    maxCommandLength,
                    maxResultLength,
                    submitRingBytes,
                    maxPendingCalls,
                    maxPendingReads,
                    maxClients,
                    framesPerTurn,
                    commandsPerTurn,
                    appliesPerTurn,
                    submitTimeoutNs,
                    closeTimeoutNs,
                    new Backlogs(
                            maxHeldBytes,
                            maxPendingReadBytes,
                            maxReplyBacklogBytes,
                            maxReadRounds,
                            maxListenerEvents,
                            maxCompleterThreads),
                    feedLeaderTimeoutNs,
                    maxFeedEventBytes,
                    maxClientBufferBytes,
                    feedWindowBytes,
                    maxFeedAheadBytes);
        }
    }
}
