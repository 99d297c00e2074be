package io.balsa.internal.client.link;

/** The time of a client's turn, and the timeouts that its links share. Loop thread. */
public final class LinkTimes {
    /** A timeout doubles after each attempt, up to so many times its configured length. */
    static final int MAX_BACKOFF = 8;

    final long connectNs;
    final long keepAliveNs;

    long nowNs;
    /** Since the last turn, without the time for which the client itself stood still. */
    long stepNs;
    /** How long a node may be silent. */
    long answerNs;
    /** The last {@link Silence#firstAnswerNs} that any link has measured. */
    long firstAnswerNs;

    public LinkTimes(long connectNs, long keepAliveNs, long nowNs) {
        this.connectNs = connectNs;
        this.keepAliveNs = keepAliveNs;
        this.nowNs = nowNs;
    }

    void advance(long toNs, long answerTimeoutNs) {
        stepNs = Math.clamp(toNs - nowNs, 0, keepAliveNs);
        nowNs = toNs;
        answerNs = answerTimeoutNs;
    }
}
