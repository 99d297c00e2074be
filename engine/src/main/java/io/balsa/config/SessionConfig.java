package io.balsa.config;

import static io.balsa.config.Units.GIB;
import static io.balsa.config.Units.KIB;
import static io.balsa.config.Units.MIB;
import static io.balsa.config.Units.SECOND;
import static io.balsa.config.Units.YEAR;

/**
 * {@code balsa.sessions}: client sessions, which deduplicate commands and so make retries idempotent.
 *
 * @param timeoutNs a session expires after this much time without a command
 * @param maxOpen maximum open sessions; the commands of further clients are refused. 0 turns sessions off
 * @param maxCommands maximum commands of one session that are in flight, or whose results it has not acknowledged
 * @param maxResultBytes maximum bytes of those results
 * @param messages the limits of messages from the state machine to sessions
 * @param maxTotalResultBytes heap for the results of all sessions of a node or host; 0 for a quarter of the heap
 */
public record SessionConfig(
        long timeoutNs,
        int maxOpen,
        int maxCommands,
        long maxResultBytes,
        Messages messages,
        long maxTotalResultBytes) {
    /** The defaults of {@code reference.conf}. */
    public static final SessionConfig DEFAULT = read(SectionReader.ofDefaults("engine", "balsa.sessions"));

    /**
     * The limits of messages from the state machine to sessions.
     *
     * @param maxLength bytes of one message
     * @param queueBytes bytes of the queue between the event loop and a node's own listener; a power of two
     * @param maxTotalBytes heap for the messages of a node or host; 0 for a sixteenth of the heap
     */
    public record Messages(int maxLength, int queueBytes, long maxTotalBytes) {
        /** The defaults of {@code reference.conf}. */
        public static final Messages DEFAULT = read(SectionReader.ofDefaults("engine", "balsa.sessions"));

        /** No message is longer than this part of the budget. */
        private static final int LEAST_MESSAGES = 8;

        private static final int HEAP_DIVISOR = 16;

        /** What the budget adds to a message. */
        private static final int OVERHEAD = 256;

        /** @throws IllegalArgumentException if the values are invalid; the message has a line for each error */
        public Messages {
            new Rules("balsa.sessions")
                    .require(maxLength > 0, "must be positive", "max-message-length")
                    .require(Integer.bitCount(queueBytes) == 1, "must be a power of two", "message-queue-bytes")
                    .require(
                            maxTotalBytes == 0 || maxTotalBytes >= leastTotalBytes(maxLength),
                            "must hold " + LEAST_MESSAGES + " messages of max-message-length; use at least "
                                    + Quantities.formatBytes(Quantities.powerOfTwoFrom(leastTotalBytes(maxLength)))
                                    + " or shorter messages",
                            "max-total-message-bytes",
                            "max-message-length")
                    .enforce();
        }

        /**
         * The least that {@link #maxTotalBytes} may be.
         *
         * @hidden Internal, not part of the API.
         */
        public long leastTotalBytes() {
            return leastTotalBytes(maxLength);
        }

        /**
         * {@link #maxTotalBytes}, or its default in this process.
         *
         * @hidden Internal, not part of the API.
         */
        public long budgetBytes() {
            return maxTotalBytes > 0
                    ? maxTotalBytes
                    : Math.max(Runtime.getRuntime().maxMemory() / HEAP_DIVISOR, leastTotalBytes());
        }

        private static long leastTotalBytes(int maxLength) {
            return LEAST_MESSAGES * ((long) maxLength + OVERHEAD);
        }

        private static Messages read(SectionReader in) {
            return new Messages(
                    (int) in.bytes("max-message-length", 64, 64 * MIB),
                    (int) in.powerOfTwoBytes("message-queue-bytes", 64 * KIB, GIB),
                    in.bytes("max-total-message-bytes", 0, 1024L * GIB));
        }
    }

    /** @throws IllegalArgumentException if the values are invalid; the message has a line for each error */
    public SessionConfig {
        new Rules("balsa.sessions")
                .require(timeoutNs > 0, "must be positive", "timeout")
                .require(maxOpen >= 0, "must not be negative", "max-open")
                .require(maxCommands > 0, "must be positive", "max-commands")
                .require(maxResultBytes > 0, "must be positive", "max-result-bytes")
                .require(maxTotalResultBytes >= 0, "must not be negative", "max-total-result-bytes")
                .enforce();
    }

    static SessionConfig read(SectionReader in) {
        return new SessionConfig(
                in.durationNs("timeout", SECOND, YEAR),
                in.integer("max-open", 0, 1 << 20),
                in.integer("max-commands", KIB, 1 << 24),
                in.bytes("max-result-bytes", 64 * KIB, Long.MAX_VALUE / 2),
                Messages.read(in),
                in.bytes("max-total-result-bytes", 0, 1024L * GIB));
    }
}
