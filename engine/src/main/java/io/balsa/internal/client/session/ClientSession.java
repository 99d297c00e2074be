package io.balsa.internal.client.session;

import io.balsa.api.Reason;
import io.balsa.codec.SessionChange;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.SessionCalls;
import io.balsa.internal.client.SessionTerms;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Chooses the session of a client, and closes it once no call is left. It gives that up after a moment: the session then expires. Loop thread. */
public final class ClientSession implements SessionRequester.Repeatable {
    public final OwnSession own;

    /** The same, if it has a timeout. */
    private final @Nullable KeptSession kept;

    private final PendingCalls calls;
    private boolean closesAtEnd;
    private boolean hasBegunToClose;
    private boolean isOver;
    private long endNs;
    private long askAtNs;

    /** @param terms null without a timeout */
    public ClientSession(PendingCalls calls, long process, @Nullable SessionTerms terms) {
        this.calls = calls;
        kept = terms == null ? null : new KeptSession(calls, process, terms);
        own = kept == null ? new OnDemandSession(calls, process) : kept;
    }

    /** The session is closed after the last call of this process. Before the first turn. */
    public void closeAtEnd() {
        closesAtEnd = true;
    }

    public boolean isKeptAlive() {
        return kept != null;
    }

    /** As {@link KeptSession#heardBefore}. */
    public long heardBefore() {
        return kept == null ? 0 : kept.heardBefore();
    }

    /** From the last turn on. */
    public long untilKeepAliveNs() {
        return kept == null ? Long.MAX_VALUE : kept.untilKeepAliveNs();
    }

    public long keepAliveIntervalNs() {
        return kept == null ? Long.MAX_VALUE : kept.keepAliveIntervalNs();
    }

    /** Whether this process ends, and closes its session or leaves it to its successor. */
    public boolean isClosing() {
        return closesAtEnd && calls.isClosed();
    }

    /** Whether the session is still to be closed. */
    public boolean isCloseDue() {
        return isClosing()
                && !isOver
                && own.isOpen()
                && !calls.forms().session().staysOpen();
    }

    /** As {@link OwnSession#poll}. */
    public void poll(long nowNs, boolean hasLeader) {
        own.poll(nowNs, hasLeader);
        if (!isClosing() || !calls.isQuiet()) {
            return;
        }
        if (!hasBegunToClose) {
            hasBegunToClose = true;
            askAtNs = nowNs;
            endNs = nowNs + SessionRequester.TIMEOUT_NS;
        }
        isOver |= nowNs - endNs >= 0 || (!hasLeader && kept == null);
        if (isCloseDue() && hasLeader && nowNs - askAtNs >= 0) {
            long lowest = calls.numbers().lowest();
            own.requester.ask(
                    SessionCalls.encode(SessionChange.CLOSE, own.id(), lowest, own.check, 0), endNs - nowNs, this);
        }
    }

    @Override
    public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
        isOver = true;
    }

    @Override
    public void onNotAppended(long correlationId, Reason reason) {
        isOver |= reason == Reason.FAILED || SessionRequester.isDenial(reason);
        askAtNs = own.requester.nowNs + SessionRequester.PAUSE_NS;
    }
}
