package io.balsa.internal.client;

import org.jspecify.annotations.Nullable;

/**
 * The messages to the session of this process, whichever way they come: each is passed on once, in the order of their numbers, and a gap is
 * told before whatever comes behind it. Loop thread.
 */
public final class OwnMessages {
    private @Nullable MessageTaker taker;
    private long session;
    private long heard;
    private boolean endsInGap;
    private boolean isGapOwed;
    private long former;
    private long round;

    /** The session whose eviction is still to be told, before the gap; 0 for none. */
    private long evicted;

    /** Somebody listens from now on. Before the first turn. */
    public void deliverTo(MessageTaker listener) {
        taker = listener;
    }

    /** Null unless messages are merged with results. */
    public @Nullable OrderedDelivery ordered() {
        return taker instanceof OrderedDelivery ordered ? ordered : null;
    }

    /** A node that has applied the log up to that index has reported all its messages to that session. */
    public void onComplete(long of, long index) {
        // A node that has not applied the entry of a resumed session has still to repeat its earlier messages.
        if (taker instanceof OrderedDelivery ordered && of == session && of != 0 && index >= of) {
            ordered.completeUpTo(index);
        }
    }

    /** The session whose messages are wanted; 0 for none. */
    public long session() {
        return session;
    }

    /** The session before this one, unless its eviction is known; 0 for none. A refused command can reveal the end before its reason arrives. */
    public long former() {
        return former;
    }

    /** Number of the newest message that was passed on or told as missed. */
    public long heard() {
        return heard;
    }

    /** Whether the message of the number {@link #heard} was missed, so that its entry is unknown. */
    public boolean endsInGap() {
        return endsInGap;
    }

    /** Whether the listener's queue has had no room for the notice of a gap, which a later {@link #follow} repeats. */
    public boolean isGapOwed() {
        return isGapOwed;
    }

    /** Once a turn. @param own the session of this process; 0 while it has none */
    public void follow(long own) {
        follow(own, 0);
    }

    /** @param heardBefore by an earlier process of that session; its complement if a gap follows, as when the session to resume is gone */
    public void follow(long own, long heardBefore) {
        if (taker == null) {
            return;
        }
        if (own != session) {
            isGapOwed |= session != 0 || heardBefore < 0;
            former = session == 0 ? former : session;
            session = own;
            heard = heardBefore < 0 ? ~heardBefore : heardBefore;
            endsInGap = false;
        }
        tellGap(taker);
    }

    /** A message to a session, perhaps to this one, perhaps once more. @return false if it has found no room, and is still wanted */
    public boolean onMessage(SessionMessage message) {
        if (taker == null || message.session() != session || message.number() <= heard) {
            return true;
        }
        isGapOwed |= message.number() > heard + 1;
        endsInGap |= message.number() > heard + 1;
        heard = message.number() - 1;
        tellGap(taker);
        if (isGapOwed || !taker.message(message)) {
            return false;
        }
        heard++;
        endsInGap = false;
        return true;
    }

    /** For a client's hello. It rises when the node is to go back to the message after {@link #heard}, and is odd during a pause. */
    public long round() {
        return round;
    }

    public boolean isPaused() {
        return round % 2 != 0;
    }

    /** A message has found no room. */
    public void pause() {
        round |= 1;
    }

    /** Once a turn. */
    public void resumeIfRoom() {
        round += isPaused() && taker != null && taker.hasRoom() ? 1 : 0;
    }

    /**
     * Whether to take a frame of a node that can repeat messages. If an earlier frame is missing, the node is asked to go back, but only once for
     * all frames that it has sent in one round.
     *
     * @param previous the last number that earlier frames have accounted for
     */
    public boolean takesFrame(long of, long previous, long ofRound) {
        if (of != session || (previous <= heard && !isPaused())) {
            return true;
        }
        round += ofRound == round && !isPaused() ? 2 : 0;
        return false;
    }

    /** So many messages were sent to a session by now. Those that were not heard will not come any more. */
    public void onNewest(long of, long number) {
        if (taker != null && of == session && number > heard) {
            heard = number;
            endsInGap = true;
            isGapOwed = true;
            tellGap(taker);
        }
    }

    /** The state machine has ended a session, perhaps one of this process. It is told once, however many nodes report it. */
    public void onEvicted(long of) {
        if (taker == null || of == 0 || (of != session && of != former)) {
            return;
        }
        session = of == session ? 0 : session;
        former = 0;
        evicted = of;
        isGapOwed = true;
        tellGap(taker);
    }

    private void tellGap(MessageTaker to) {
        evicted = evicted != 0 && !to.evicted(evicted) ? evicted : 0;
        isGapOwed = isGapOwed && (evicted != 0 || !to.missed());
    }
}
