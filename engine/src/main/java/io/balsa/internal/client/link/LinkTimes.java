package io.balsa.internal.client.link;

import io.balsa.spi.Backoff;

/** The time of a client's turn, and the timeouts that its links share. Loop thread. */
public final class LinkTimes {
    /** A timeout doubles after each attempt, up to so many times its configured length. */
    static final int MAX_BACKOFF = 8;

    private static final int MOST_DOUBLINGS = Integer.numberOfTrailingZeros(MAX_BACKOFF);

    final long connectNs;
    final long keepAliveNs;

    long nowNs;
    /** Since the last turn, without the time for which the client itself stood still. */
    long stepNs;
    /** How long a node may be silent. */
    long answerNs;
    /** The last {@link Silence#firstAnswerNs} that any link has measured. */
    long firstAnswerNs;
    /** That have timed out on a client's only transport, since one took the usual time. */
    int slowHandshakes;

    public LinkTimes(long connectNs, long keepAliveNs, long nowNs) {
        this.connectNs = connectNs;
        this.keepAliveNs = keepAliveNs;
        this.nowNs = nowNs;
    }

    /** A timeout after so many failures. */
    static long doubled(long ns, int failures) {
        return Backoff.doubled(ns, Math.min(failures, MOST_DOUBLINGS), Long.MAX_VALUE);
    }

    void advance(long toNs, long answerTimeoutNs) {
        stepNs = Math.clamp(toNs - nowNs, 0, keepAliveNs);
        nowNs = toNs;
        answerNs = answerTimeoutNs;
    }
}
