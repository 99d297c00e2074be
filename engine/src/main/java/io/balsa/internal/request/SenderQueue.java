package io.balsa.internal.request;

import io.balsa.internal.eventloop.CallCost;
import io.balsa.internal.eventloop.WorkCost;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for a queue of commands or of reads by sender (Rule 89): whose calls are in it, what they cost, and how many of them each sender has
 * shown to be no worse than that. A sender is a client's link, a member that forwards its own calls, or this process.
 *
 * <p>The log names no senders, so commands that another leader admitted are charged to their session. A sender takes that account over when it
 * first asks this node for admission. Loop thread.
 */
final class SenderQueue {
    /** No call counts as cheaper, so that the ratio of two costs is finite. */
    static final long LEAST_CALL_NS = 50;

    /** A sender's use is the work admitted for it in the present period and the one before. */
    static final long PERIOD_NS = 500_000_000;

    /** What a sender has shown is halved after so many periods. */
    private static final int SHOWN_PERIODS = 4;

    /** A sender without a call in the queue is forgotten after so many periods. */
    private static final int IDLE_PERIODS = 20;

    private final Long2ObjectHashMap<Account> byKey = new Long2ObjectHashMap<>();
    private final List<Account> accounts = new ArrayList<>();
    private final long delayNs;

    /** What the first calls of recent senders cost. Costly ones that come in numbers would otherwise each be trusted anew. */
    private final CallCost newcomers = new CallCost(false);

    /** The one that was last looked up. */
    private @Nullable Account last;

    private long period;
    private long periodAtNs;

    // Sums over the accounts.
    private long queuedNs;
    private long onTrust;
    private long done;

    SenderQueue(long delayNs, long nowNs) {
        this.delayNs = delayNs;
        periodAtNs = nowNs;
    }

    /** The account of a sender that asks for admission. Until one of its calls is measured, they cost the average, or what those of newcomers did. */
    Account accountOf(Requester from, WorkCost work) {
        Account account = accountOf(from);
        if (!account.cost.isMeasured()) {
            account.reprice(Math.max(work.callNs(), newcomers.callNs()));
        }
        return account;
    }

    Account accountOf(Requester from) {
        return accountAt(keyOf(from.kind, from.source));
    }

    /** The account for commands that another leader admitted; null if that would be one more than so many. */
    @Nullable
    Account accountOfSession(long session, int mostAccounts) {
        long key = keyOf(Requester.NONE, session);
        return accounts.size() < mostAccounts || byKey.containsKey(key) ? accountAt(key) : null;
    }

    /** Credits a sender with what the commands of that session have shown under another leader. */
    void inherit(Requester from, long session) {
        if (byKey.get(keyOf(Requester.NONE, session)) instanceof Account earlier && earlier.cost.isMeasured()) {
            accountOf(from).takeOver(earlier);
        }
    }

    private static long keyOf(int kind, long source) {
        return 4 * source + kind;
    }

    private Account accountAt(long key) {
        Account account = last != null && last.key == key ? last : byKey.get(key);
        if (account == null) {
            account = new Account(key);
            byKey.put(key, account);
            accounts.add(account);
        }
        account.seenIn = period;
        last = account;
        return account;
    }

    /** What the calls in the queue will take by themselves. */
    long queuedNs() {
        return queuedNs;
    }

    /** How many calls in the queue exceed the windows of their senders. */
    long onTrust() {
        return onTrust;
    }

    /** How many calls have been applied or answered so far. */
    long done() {
        return done;
    }

    boolean hasSenders() {
        return !accounts.isEmpty();
    }

    /** Lets what senders have used and shown fade, and forgets those that are gone. @return how many periods have ended */
    long advance(long nowNs) {
        if (nowNs - periodAtNs < PERIOD_NS) {
            return 0;
        }
        long ended = (nowNs - periodAtNs) / PERIOD_NS;
        int halvings = (int) Math.min(Integer.SIZE, (period + ended) / SHOWN_PERIODS - period / SHOWN_PERIODS);
        period += ended;
        periodAtNs += ended * PERIOD_NS;
        last = null;
        for (int i = accounts.size() - 1; i >= 0; i--) {
            Account account = accounts.get(i);
            account.fade(ended, halvings);
            if (account.queued == 0 && period - account.seenIn > IDLE_PERIODS) {
                byKey.remove(account.key);
                accounts.set(i, accounts.getLast());
                accounts.removeLast();
            }
        }
        return ended;
    }

    /** One sender. */
    final class Account implements WorkCost.Payer {
        private final CallCost cost = new CallCost(true);

        private final long key;
        private long seenIn;
        private long queued;
        private long callNs;

        /** So many calls in the queue are covered by those that it has lately had done. */
        private long window;

        /** The window grows no further: twice the most calls that it has lately had in the queue, or those of one delay. */
        private long mostWindow;

        /** How many of its calls entered in the last period in which they did not all wait. */
        private long callsPerPeriod;

        private long presentCalls;
        private boolean hasPresentResult;

        private long recentCalls;
        private long recentSinceNs;
        private long presentUseNs;
        private long previousUseNs;

        private Account(long key) {
            this.key = key;
        }

        long queued() {
            return queued;
        }

        /** 0 until one of its calls is done. */
        long window() {
            return window;
        }

        /** What each of its calls in the queue is expected to take. */
        long callNs() {
            return callNs;
        }

        long resultBytes() {
            return cost.resultBytes();
        }

        @Override
        public void charge(int calls, long tookNs, long resultBytes) {
            if (key % 4 == Requester.NONE) {
                // The session's queue cannot be seen here, and after a failover it has a backlog of several rounds.
                presentCalls += calls;
                mostWindow = Math.max(mostWindow, presentCalls);
            } else if (!cost.isMeasured()) {
                newcomers.add(calls, tookNs, 0, resultBytes);
            }
            cost.add(calls, tookNs, 0, resultBytes);
            reprice(cost.callNs());
        }

        private void takeOver(Account session) {
            cost.takeFrom(session.cost);
            reprice(cost.callNs());
            mostWindow = Math.max(mostWindow, session.mostWindow);
            set(queued, Math.max(window, session.mostWindow));
        }

        /** The cost that holds for those of its calls that wait, too. */
        private void reprice(long costNs) {
            long priceNs = Math.max(LEAST_CALL_NS, costNs);
            queuedNs += queued * (priceNs - callNs);
            callNs = priceNs;
        }

        void onQueued(long calls) {
            set(queued + calls, window);
            mostWindow = Math.max(mostWindow, 2 * queued);
            presentCalls += calls;
        }

        /** No call of that last time can be done yet. A sender that only keeps its rate meanwhile must not lose a round by waiting for its window. */
        void allowForRound(long roundNs) {
            long calls = (long) ((double) callsPerPeriod * roundNs / PERIOD_NS);
            if (calls > window) {
                set(queued, calls);
            }
        }

        /** The calls have left the queue. A window that is used doubles in each round. */
        void onDone(long calls, long nowNs) {
            if (nowNs - recentSinceNs > delayNs || recentCalls == 0) {
                recentSinceNs = nowNs;
                recentCalls = 0;
            }
            recentCalls += calls;
            done += calls;
            hasPresentResult = true;
            // A steady stream has few calls in the queue, and yet a short pause must not hold it up.
            mostWindow = Math.max(mostWindow, recentCalls);
            set(queued - calls, Math.max(window, Math.min(window + 2 * calls, mostWindow)));
        }

        /** The calls have left the queue, and have shown nothing. */
        void onDropped(long calls) {
            set(queued - calls, window);
        }

        long usedNs() {
            return presentUseNs + previousUseNs;
        }

        void use(long workNs) {
            presentUseNs += workNs;
        }

        private void fade(long periods, int halvings) {
            previousUseNs = periods == 1 ? presentUseNs : 0;
            presentUseNs = 0;
            callsPerPeriod = hasPresentResult || queued == 0 ? presentCalls / periods : callsPerPeriod;
            presentCalls = 0;
            hasPresentResult = false;
            mostWindow >>= halvings;
            set(queued, Math.min(window, Math.max(1, mostWindow)));
        }

        private void set(long newQueued, long newWindow) {
            queuedNs += (newQueued - queued) * callNs;
            onTrust += Math.max(0, newQueued - newWindow) - Math.max(0, queued - window);
            queued = newQueued;
            window = newWindow;
        }
    }
}
