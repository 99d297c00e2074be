package io.balsa.benchmarks.failover;

import io.balsa.benchmarks.command.Spread;
import java.util.Arrays;

/**
 * The longest wait of each client, when the commands of an open loop go to the clients in turn. A wait lasts from when a command is due
 * until the client has the answer to that command or to a later one, so a failed or lost command does not shorten it. Thread-safe.
 */
final class ClientWaits {
    private final long firstDueNs;
    private final double intervalNs;
    private final long[] awaitedToken;
    private final long[] longestNs;

    ClientWaits(int clients, long ratePerSec, long firstDueNs) {
        this.firstDueNs = firstDueNs;
        this.intervalNs = 1e9 / ratePerSec;
        this.awaitedToken = new long[clients];
        this.longestNs = new long[clients];
        Arrays.setAll(awaitedToken, client -> client);
    }

    synchronized void onReply(long token, long nowNs) {
        int client = (int) (token % longestNs.length);
        longestNs[client] = Math.max(longestNs[client], nowNs - dueNs(Math.min(token, awaitedToken[client])));
        awaitedToken[client] = Math.max(awaitedToken[client], token + longestNs.length);
    }

    /** Whether every client has the answer to a command that was due at that time or later. */
    synchronized boolean areAnsweredSince(long ns) {
        return Arrays.stream(awaitedToken).allMatch(token -> dueNs(token - longestNs.length) - ns >= 0);
    }

    synchronized void reset() {
        Arrays.fill(longestNs, 0);
    }

    /** Over the clients, since {@link #reset}. */
    synchronized Spread longestMs() {
        return Spread.of(Arrays.stream(longestNs).mapToObj(ns -> ns / 1e6).toList());
    }

    private long dueNs(long token) {
        return firstDueNs + (long) (token * intervalNs);
    }
}
