package io.balsa.benchmarks.load;

import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import java.nio.ByteOrder;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Gives every call a deadline and exactly one outcome, whatever the peer does with it, and reports failures without ending the load.
 * An open loop never waits for the client: a call that the client does not take is refused. Outcomes may come on any thread.
 */
final class TimedCalls implements Session, Replies {
    /** The reason of a call that the client did not take. */
    static final String BACK_PRESSURE = "BACK_PRESSURE";

    /** The reason of a call that was answered after its deadline, or never. */
    static final String LATE = "LATE";

    /** A peer with timeouts of its own gets this long to report the outcome, which may be a certain refusal. */
    private static final long GRACE_NS = 1_000_000_000;

    private static final int SLOTS = Recording.MOST_UNDER_WAY;

    private final long timeoutNs;
    private final LongSupplier clock;
    private final Replies replies;
    private final long[] dueNs = new long[SLOTS];
    private final long[] sentNs = new long[SLOTS];
    private final boolean[] isInFlight = new boolean[SLOTS];
    private final Session session;

    /** The calls before this token have their outcomes. */
    private long oldest;

    private long next;
    private @Nullable CallTally tally;

    // The sender's own.
    private Pace pace = Pace.closed(1);
    private long firstToken;
    private long firstDueNs;

    TimedCalls(long timeoutNs, LongSupplier clock, Connector connector, Replies replies) throws Exception {
        this.timeoutNs = timeoutNs;
        this.clock = clock;
        this.replies = replies;
        this.session = connector.connect(this);
    }

    /** The next call is the first of that pace, and is due when it is offered. */
    synchronized void follow(Pace nextPace) {
        pace = nextPace;
        firstToken = next;
    }

    /** Outcomes go there from now on. Any thread. */
    synchronized void countIn(CallTally nextTally) {
        tally = nextTally;
    }

    /** Whether every call that is due before that time has its outcome, and a later one has been sent. Any thread. */
    synchronized boolean hasOutcomesBefore(long ns) {
        skipEnded();
        return next > 0 && dueNs[slot(Math.min(oldest, next - 1))] - ns >= 0;
    }

    @Override
    public boolean offer(DirectBuffer call, int length) {
        long token = call.getLong(0, ByteOrder.LITTLE_ENDIAN);
        if (!begin(token)) {
            return false;
        }
        // Without the lock, which the threads that bring outcomes need.
        if (session.offer(call, length)) {
            return true;
        }
        if (pace.isOpen()) {
            onRefused(token, BACK_PRESSURE);
            return true;
        }
        withdraw(token);
        return false;
    }

    /** @return false if the call's slot is still in use */
    private synchronized boolean begin(long token) {
        if (token - oldest >= SLOTS) {
            return false;
        }
        long nowNs = clock.getAsLong();
        long sinceFirstNs = pace.isOpen() ? pace.dueNs(token - firstToken) : 0;
        // No call is offered before it is due. One that seems so shows that the first was offered late.
        if (token == firstToken || nowNs - firstDueNs < sinceFirstNs) {
            firstDueNs = nowNs - sinceFirstNs;
        }
        dueNs[slot(token)] = pace.isOpen() ? firstDueNs + sinceFirstNs : nowNs;
        sentNs[slot(token)] = nowNs;
        isInFlight[slot(token)] = true;
        next = token + 1;
        return true;
    }

    private synchronized void withdraw(long token) {
        isInFlight[slot(token)] = false;
        next = token;
    }

    private static int slot(long token) {
        return (int) token & (SLOTS - 1);
    }

    @Override
    public void poll() {
        session.poll();
        expire();
    }

    private synchronized void expire() {
        long nowNs = clock.getAsLong();
        for (skipEnded(); oldest < next && nowNs - sentNs[slot(oldest)] > timeoutNs + GRACE_NS; skipEnded()) {
            endLate(oldest);
        }
    }

    private void skipEnded() {
        while (oldest < next && !isInFlight[slot(oldest)]) {
            oldest++;
        }
    }

    /** False for a call that has expired, whose slot may belong to a later one by now. */
    private boolean lacksOutcome(long token) {
        return token >= oldest && token < next && isInFlight[slot(token)];
    }

    @Override
    public synchronized void onReply(long token) {
        if (!lacksOutcome(token)) {
            return;
        }
        long nowNs = clock.getAsLong();
        if (nowNs - dueNs[slot(token)] > timeoutNs) {
            endLate(token);
            return;
        }
        if (tally != null) {
            tally.answered(dueNs[slot(token)], nowNs);
        }
        isInFlight[slot(token)] = false;
        replies.onReply(token);
    }

    /** The call failed at its deadline, when its caller would have given up. */
    private void endLate(long token) {
        if (tally != null) {
            tally.unknown(dueNs[slot(token)], dueNs[slot(token)] + timeoutNs, LATE);
        }
        endFailed(token, LATE);
    }

    @Override
    public synchronized void onRefused(long token, String reason) {
        if (lacksOutcome(token)) {
            if (tally != null) {
                tally.refused(dueNs[slot(token)], clock.getAsLong(), reason);
            }
            endFailed(token, reason);
        }
    }

    @Override
    public synchronized void onUnknown(long token, String reason) {
        if (lacksOutcome(token)) {
            if (tally != null) {
                tally.unknown(dueNs[slot(token)], clock.getAsLong(), reason);
            }
            endFailed(token, reason);
        }
    }

    private void endFailed(long token, String reason) {
        isInFlight[slot(token)] = false;
        replies.onToleratedFailure(reason);
    }

    /** A failure that names no call is that of the session. Its calls expire. */
    @Override
    public synchronized void onFailure(String why) {
        if (tally != null) {
            tally.sessionLost();
        }
    }

    @Override
    public void onWrongAnswer(String what) {
        replies.onWrongAnswer(what);
    }

    @Override
    public boolean bringsAnswers() {
        return session.bringsAnswers();
    }

    @Override
    public boolean staysAwake() {
        return session.staysAwake();
    }

    @Override
    public void rest() {
        session.rest();
    }

    @Override
    public void close() throws Exception {
        session.close();
    }
}
