package io.balsa.internal.client.link;

/**
 * Doubles a client's answer and handshake timeouts each time it has abandoned a node that was only slow. A new link costs the node far more than
 * an answer, so with a fixed timeout many clients would keep it overloaded by reconnecting. Loop thread.
 */
final class AnswerBackoff {
    private static final int MAX_DOUBLINGS = 3;
    private static final long RESET_NS = 10_000_000_000L;
    private static final long NO_TERM = -1;

    private long abandonedTerm = NO_TERM;
    private long slowAtNs;
    private int doublings;

    /** The node answered the attempt to connect, but did not complete it in time. */
    void onSlowNode(long nowNs) {
        doublings = Math.min(doublings(nowNs) + 1, MAX_DOUBLINGS);
        slowAtNs = nowNs;
    }

    /** It may be dead or slow. */
    void onLeaderAbandoned(long term) {
        abandonedTerm = term;
    }

    void onLeaderAnswered(long term, long nowNs) {
        if (term == abandonedTerm) {
            onSlowNode(nowNs);
        }
        abandonedTerm = NO_TERM;
    }

    int doublings(long nowNs) {
        return nowNs - slowAtNs < RESET_NS ? doublings : 0;
    }
}
