package io.balsa.internal.client;

import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.codec.SessionChange;
import io.balsa.internal.wire.Features;
import org.agrona.DirectBuffer;

/**
 * For a session that opened before the leader had heard every member support the highest {@link OrderLevel}: asks for the next level when a
 * command needs it, at most once a second. Loop thread.
 */
final class OrderUpgrade implements OutcomeHandler {
    private final OwnSession session;
    private final long sessionId;
    private OrderLevel level;
    private boolean isAsking;
    private long askAtNs;

    OrderUpgrade(OwnSession session, OrderLevel level) {
        this.session = session;
        this.sessionId = session.id();
        this.level = level;
        this.askAtNs = session.nowNs();
    }

    OrderLevel level() {
        return level;
    }

    /** @return whether a request is in flight */
    boolean ask(int leaderVersion) {
        boolean isFirstStep = level == OrderLevel.NONE;
        if (!isAsking
                && leaderVersion >= (isFirstStep ? Features.ORDER : Features.STRICT_ORDER)
                && session.nowNs() - askAtNs >= 0) {
            isAsking = true;
            SessionChange change = isFirstStep ? SessionChange.ORDER : SessionChange.STRICT;
            session.askWithBackOff(
                    OwnSession.encode(change, sessionId, 0, session.name().check(), 0), this);
        }
        return isAsking;
    }

    @Override
    public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
        isAsking = false;
        level = level == OrderLevel.NONE ? OrderLevel.ORDERED : OrderLevel.STRICT;
        session.onUpgraded();
    }

    @Override
    public void onNotAppended(long correlationId, Reason reason) {
        isAsking = false;
        askAtNs = session.nowNs() + OwnSession.LONG_PAUSE_NS;
        session.onOrderRefused(reason);
    }

    @Override
    public void onUnknown(long correlationId, Reason reason) {
        onNotAppended(correlationId, reason);
    }
}
