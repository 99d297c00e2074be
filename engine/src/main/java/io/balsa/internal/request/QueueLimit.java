package io.balsa.internal.request;

import io.balsa.internal.request.SenderQueue.Account;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request may join a queue of commands or of reads (Rule 89). It must pass three limits:
 *
 * <ul>
 *   <li>The predicted wait. The limit is {@code balsa.admission.queue-delay}. A distant sender also gets its round trip, or the queue would run
 *       empty before it has repeated a refused request. One that has lately used less than the others gets more than any of them.
 *   <li>The sender's window. A prediction holds only for calls like the earlier ones, so few more are taken on trust than it has lately had done.
 *   <li>The room for the sender's results.
 * </ul>
 *
 * <p>Loop thread.
 */
final class QueueLimit {
    /** An overload is over once no request has found a long queue for so long. */
    private static final long CALM_NS = 2 * SenderQueue.PERIOD_NS;

    /** A sender that has used nothing gets so many limits more. */
    private static final int LIGHT_LIMITS = 3;

    /** No round trip or request counts for more, because other senders wait for it too. */
    private static final long LONGEST_NS = 500_000_000;

    /** The typical use follows within so much work. */
    private static final double AVERAGE_OVER_NS = 100_000_000;

    /** Beyond its window, a sender may have as many calls as would fill the delay at this cost. */
    private static final long TRUSTED_CALL_NS = 1_000_000;

    /** Before its first result, it gets this part of that, and only while all senders together stay within that. */
    private static final int FIRST_DIVISOR = 4;

    /** All senders together get so many times as much. One with long rounds may get that too. */
    private static final int MOST_TRUSTED = 3;

    /** Results of this length find room even on a link that is behind. */
    private static final int FEW_RESULT_BYTES = 64 * 1024;

    /** A refusal takes about as much room as a result of this length, so it would save none. */
    private static final int REFUSAL_BYTES = 32;

    enum Verdict {
        ADMITTED,
        /** The batch would never be admitted whole. */
        SPLIT,
        /** The node has room, but does not know yet what so many calls of this sender cost. */
        SLOW_START,
        BUSY
    }

    final SenderQueue senders;

    private final long delayNs;
    private final long replyBytes;

    /** The use of the senders in a long queue, weighted by their work. Many light senders do not lower it. */
    private double typicalNs;

    private final RecentMost tripsNs = new RecentMost();
    private final RecentMost requestsNs = new RecentMost();

    private boolean isOverloaded;
    private long overloadedSinceNs;
    private long overloadedAtNs;

    /** @param replyBytes how many bytes of replies can wait for one sender */
    QueueLimit(long delayNs, long replyBytes, long nowNs) {
        this.delayNs = delayNs;
        this.replyBytes = replyBytes;
        senders = new SenderQueue(delayNs, nowNs);
    }

    /** Once a turn, and before a request after a time without turns. */
    void advance(long nowNs) {
        for (long ended = Math.min(2, senders.advance(nowNs)); ended > 0; ended--) {
            typicalNs /= 2;
            tripsNs.advance();
            requestsNs.advance();
        }
    }

    /**
     * Judges so many more calls by what their sender has shown.
     *
     * @param roundNs how long it takes to learn what they cost, and to tell the sender
     * @param replies of that sender; null for this process
     */
    Verdict judgeShare(Requester from, Account sender, int count, long roundNs, @Nullable ReplyChannel replies) {
        long allTrusted = Math.ceilDiv(MOST_TRUSTED * delayNs, TRUSTED_CALL_NS);
        long trusted = Math.min(allTrusted, Math.ceilDiv(delayNs + roundNs, TRUSTED_CALL_NS));
        // A few single calls say as little about a burst as none. But another round would cost a distant sender too
        // much, and a client reports its distance only after a refusal.
        boolean isNear = from.kind == Requester.MEMBER && roundNs < delayNs;
        long fewCalls = isNear ? Math.ceilDiv(delayNs, FIRST_DIVISOR * TRUSTED_CALL_NS) : 1;
        boolean isNew = sender.window() < fewCalls;
        long most = isNew ? Math.ceilDiv(trusted, FIRST_DIVISOR) : sender.window() + trusted;
        long resultBytes = sender.resultBytes() > REFUSAL_BYTES ? sender.resultBytes() : 0;
        if (count > 1 && (count > most || count * resultBytes > replyBytes)) {
            return Verdict.SPLIT;
        }
        long calls = sender.queued() + count;
        long waitingBytes = replies == null ? 0 : replies.waitingBytes();
        long roomBytes = replies != null && replies.waitNs() > delayNs ? FEW_RESULT_BYTES : replyBytes;
        if (resultBytes > 0 && waitingBytes + sender.queued() > 0 && waitingBytes + calls * resultBytes > roomBytes) {
            return Verdict.BUSY;
        }
        long onTrust = Math.clamp(calls - sender.window(), 0, count);
        long mostOnTrust = sender.window() == 0 ? trusted : allTrusted;
        return calls > most || (onTrust > 0 && senders.onTrust() + onTrust > mostOnTrust)
                ? Verdict.SLOW_START
                : Verdict.ADMITTED;
    }

    /**
     * Judges a request by the wait before it.
     *
     * @param excessNs how much longer than a round of replication the work before the request will take
     * @param workNs of the request itself
     */
    boolean admits(Account sender, long roundTripNs, long excessNs, long workNs, long nowNs) {
        if (excessNs + workNs <= delayNs / 2) {
            return true;
        }
        if (excessNs > delayNs) {
            overloadedSinceNs = isOverloaded(nowNs) ? overloadedSinceNs : nowNs;
            overloadedAtNs = nowNs;
            isOverloaded = true;
        }
        long tripNs = Math.min(roundTripNs, LONGEST_NS);
        // The heaviest sender can fill the queue up to its limit and one request.
        long aheadNs = Math.max(LIGHT_LIMITS * (delayNs + tripsNs.get()), 2 * requestsNs.get());
        long limitNs = delayNs + tripNs + (long) (lightness(sender.usedNs() + workNs) * aheadNs);
        if (excessNs > limitNs) {
            return false;
        }
        long chargedNs = Math.max(1, workNs);
        sender.use(chargedNs);
        tripsNs.add(tripNs);
        requestsNs.add(Math.min(workNs, LONGEST_NS));
        typicalNs += (sender.usedNs() - typicalNs) * chargedNs / (chargedNs + AVERAGE_OVER_NS);
        return true;
    }

    /** From 0, for a sender with the typical use or more, to 1 for a sender without any. Its request counts, or very many costly ones would all be light. */
    private double lightness(long usedNs) {
        return usedNs >= typicalNs ? 0 : (typicalNs - usedNs) / (typicalNs + usedNs);
    }

    private boolean isOverloaded(long nowNs) {
        return isOverloaded && nowNs - overloadedAtNs < CALM_NS;
    }

    /** For how long requests have kept finding a long queue; 0 if they do not now. */
    long overloadedNs(long nowNs) {
        return isOverloaded(nowNs) ? overloadedAtNs - overloadedSinceNs : 0;
    }

    /** The highest value of the present period and the one before. */
    private static final class RecentMost {
        private long present;
        private long previous;

        void add(long value) {
            present = Math.max(present, value);
        }

        void advance() {
            previous = present;
            present = 0;
        }

        long get() {
            return Math.max(present, previous);
        }
    }
}
