package io.balsa.redis;

import io.balsa.config.Rules;

/**
 * {@code balsa.server}: where the Redis protocol is spoken and what one client may take.
 *
 * @param address           to listen on
 * @param port              to listen on; 0 for any free one
 * @param maxConnections    at a time; one more is told so and closed
 * @param maxPipeline       commands of one connection under way; its reading waits while there are so many
 * @param maxArguments      of one command, its name included
 * @param maxValueLength    bytes of one argument, and of a value that APPEND makes longer
 * @param maxRequestLength  bytes of one command with all arguments
 * @param maxScan           keys that one SCAN looks at
 * @param outputBufferBytes answers that a client has not read; one that lets more gather is closed
 * @param writeTimeoutNs    a client that takes nothing for so long, though there is something, is closed
 * @param idleTimeoutNs     a client that sends nothing for so long is closed; 0 for never
 * @param busyTimeoutNs     how long a connection waits for room in the node's queue or memory before it answers {@code -BUSY}
 * @param closeTimeoutNs    most that close waits for commands under way
 * @param keepAliveNs       after so much silence TCP asks whether a client is still there; 0 for never
 * @param farewellNs        a node that goes tells clients where others are, until it has told none for so long; 0 for not at all
 * @param memory            how the heap is shared out
 * @param scripts           what they may take
 * @param access            TLS and users
 */
public record ServerConfig(
        String address,
        int port,
        int maxConnections,
        int maxPipeline,
        int maxArguments,
        int maxValueLength,
        int maxRequestLength,
        int maxScan,
        long outputBufferBytes,
        long writeTimeoutNs,
        long idleTimeoutNs,
        long busyTimeoutNs,
        long closeTimeoutNs,
        long keepAliveNs,
        long farewellNs,
        MemoryConfig memory,
        ScriptConfig scripts,
        AccessConfig access) {

    /** Bytes of a request around a single value: its name, its key's header and the like. */
    private static final int REQUEST_OVERHEAD = 64;

    private static final long LEAST_OUTPUT = 64 * 1024;
    /** Clients that do not follow cannot keep a node from closing. */
    private static final long LONGEST_FAREWELL_NS = 2_500_000_000L;

    public ServerConfig {
        new Rules("balsa.server")
                .require(!address.isBlank(), "is empty; write an address, such as \"127.0.0.1\"", "address")
                .require(
                        maxRequestLength >= maxValueLength + REQUEST_OVERHEAD,
                        "does not hold one value of max-value-length; write at least "
                                + (maxValueLength + REQUEST_OVERHEAD),
                        "max-request-length",
                        "max-value-length")
                .enforce();
    }

    /** Most that a node that goes waits for clients that come again. */
    public long longestFarewellNs() {
        return farewellNs == 0 ? 0 : Math.max(farewellNs, LONGEST_FAREWELL_NS);
    }

    /** The same with other shares of the heap; no client may leave more unread than half of what all have. */
    public ServerConfig with(MemoryConfig shares) {
        return new ServerConfig(
                address,
                port,
                maxConnections,
                maxPipeline,
                maxArguments,
                maxValueLength,
                maxRequestLength,
                maxScan,
                shares.maxMemoryClients() == 0
                        ? outputBufferBytes
                        : Math.min(outputBufferBytes, Math.max(LEAST_OUTPUT, shares.maxMemoryClients() / 2)),
                writeTimeoutNs,
                idleTimeoutNs,
                busyTimeoutNs,
                closeTimeoutNs,
                keepAliveNs,
                farewellNs,
                shares,
                scripts,
                access);
    }
}
