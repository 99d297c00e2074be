package io.balsa.internal.request;

import java.util.Arrays;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.Nullable;

/** The newest commands that came one way, so that a frame that comes twice is taken once. Loop thread. */
final class DuplicateFilter {
    /** Calls below may have a place in an array. The map has as many others at most, and then begins anew with all. */
    private static final int MOST_CALLS = 1 << 20;

    private static final long NONE = Long.MIN_VALUE;

    private static final int FIRST_CALLS = 2;
    private static final int KEPT_CALLS = 8;
    /** A longer array is made only where one in so many of its calls is in the map: a sender chooses the numbers. */
    private static final int MOST_PLACES_FOR_ONE = 16;

    private static final int EASY_CALLS = 1 << 12;

    /** The newest sending of each call, by its number. To look it up in the map costs several times as much. */
    private long[] sendings = none(FIRST_CALLS);

    /** Null until a call has no place in the array. */
    private @Nullable Long2LongHashMap furtherSendings;

    private long session;
    private long sequence;
    private long onceSession;
    private int lastCall;
    /** The sending of {@link #lastCall}, from {@link #shrink} until the next request. */
    private long keptSending = NONE;

    private long lastNumber;
    /** Highest number of a first command among the sendings before the last. */
    private long earlierNumber;

    /** The number after the ordered commands that were appended in {@link #orderTerm}. */
    private long expectedNumber;

    private long orderTerm;

    /** What the replicated state knows of sessions. */
    @FunctionalInterface
    interface Releases {
        /** Whether the session's client is done with this command and all before it. */
        boolean hasReleased(long session, long number);
    }

    /** Whether a command is new: its sender counts upwards at each sending, and counts anew only in a new session. */
    boolean isNew(long itsSession, long itsSequence) {
        boolean isNew = itsSession != session || itsSequence > sequence;
        if (isNew) {
            session = itsSession;
            sequence = itsSequence;
        }
        return isNew;
    }

    /**
     * Whether this is a new sending of a command that takes effect once. It keeps its number when it is sent again, but gets another correlation
     * id: the lower half names the call, and the upper half rises.
     *
     * @param itsSession a later session of the same sender has a higher id
     * @param number     of its first command in that session
     */
    boolean isNewSending(long itsSession, long correlationId, long number) {
        if (keptSending != NONE) {
            remember(lastCall, keptSending);
            keptSending = NONE;
        }
        if (itsSession > onceSession || furtherCalls() == MOST_CALLS) {
            onceSession = itsSession;
            Arrays.fill(sendings, NONE);
            furtherSendings = null;
            lastNumber = 0;
            earlierNumber = 0;
            expectedNumber = 0;
        }
        if (itsSession != onceSession) {
            return false;
        }
        int call = (int) correlationId;
        int sending = (int) (correlationId >>> Integer.SIZE);
        earlierNumber = Math.max(earlierNumber, lastNumber);
        lastNumber = number;
        lastCall = call;
        long last = remember(call, sending);
        // The difference, because the upper half begins anywhere and may overflow.
        boolean isNew = last == NONE || sending - (int) last > 0;
        if (!isNew) {
            remember(call, last);
        }
        return isNew;
    }

    /** The highest number with which a batch continues this sender's chain in the log; 0 if that is not known. */
    long expectedNumber(long term) {
        return term == orderTerm ? expectedNumber : 0;
    }

    /** An ordered batch that ends before that number was appended. */
    void onAppended(long term, long endNumber) {
        expectedNumber = Math.max(expectedNumber(term), endNumber);
        orderTerm = term;
    }

    /**
     * Forgets all sendings but the last, when they take much memory and the session has released their commands. A duplicate of one of them
     * is then appended, and every replica skips it.
     */
    void shrink(Releases releases) {
        boolean isLarge = sendings.length > KEPT_CALLS || furtherCalls() > 1;
        if (!isLarge || lastNumber == 0 || !releases.hasReleased(onceSession, earlierNumber)) {
            return;
        }
        keptSending = remember(lastCall, 0);
        sendings = none(FIRST_CALLS);
        furtherSendings = null;
    }

    private Long2LongHashMap further() {
        if (furtherSendings == null) {
            furtherSendings = new Long2LongHashMap(NONE);
        }
        return furtherSendings;
    }

    /** @return what was remembered before */
    private long remember(int call, long sending) {
        if (call < 0 || call >= sendings.length && !growTo(call)) {
            return further().put(call, sending);
        }
        long last = sendings[call];
        sendings[call] = sending;
        return last;
    }

    private boolean growTo(int call) {
        if (call >= MOST_CALLS) {
            return false;
        }
        int calls = 2 * Integer.highestOneBit(call);
        if (calls > EASY_CALLS && calls > MOST_PLACES_FOR_ONE * furtherCalls()) {
            return false;
        }
        long[] larger = none(calls);
        System.arraycopy(sendings, 0, larger, 0, sendings.length);
        for (int moved = sendings.length; furtherSendings != null && moved < calls; moved++) {
            larger[moved] = furtherSendings.remove(moved);
        }
        sendings = larger;
        return true;
    }

    private int furtherCalls() {
        return furtherSendings == null ? 0 : furtherSendings.size();
    }

    private static long[] none(int calls) {
        long[] made = new long[calls];
        Arrays.fill(made, NONE);
        return made;
    }
}
