package io.balsa.internal.client.session;

import static io.balsa.internal.client.session.SessionRequester.LONG_PAUSE_NS;
import static io.balsa.internal.client.session.SessionRequester.PAUSE_NS;
import static io.balsa.internal.client.session.SessionRequester.isDenial;

import io.balsa.api.Reason;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionReplyDecoder;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.SessionCalls;
import org.agrona.DirectBuffer;

/**
 * A session that is opened when the first command waits for it. Commands are refused while the cluster has no room for it, and go without one only
 * where the cluster has none at all. Loop thread.
 */
public final class OnDemandSession extends OwnSession implements SessionRequester.Repeatable {
    private boolean isOpening;
    private boolean isRefusalNew;

    /** @param process drawn by chance */
    public OnDemandSession(PendingCalls calls, long process) {
        super(calls, process);
    }

    @Override
    void keepOpen(long nowNs, boolean hasLeader) {
        // The lane sees a refusal for at least one turn, however late that comes.
        refusal = isRefusalNew || nowNs - openAtNs < 0 ? refusal : null;
        isRefusalNew = false;
        if (isWanted && !mayBeOpen() && hasLeader && nowNs - openAtNs >= 0) {
            isOpening = true;
            requester.askWithBackOff(opening(SessionChange.OPEN, 0), this);
        }
    }

    @Override
    public boolean mayBeOpen() {
        return isOpen() || isOpening;
    }

    @Override
    void afterEnd() {
        isWanted = !calls.isClosed();
    }

    @Override
    public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
        isOpening = false;
        if (length >= SessionReplyDecoder.orderedEncodingOffset()
                && takeOpened(result, offset) instanceof SessionCalls.Name opened) {
            onOpened(opened.id(), opened);
        }
    }

    @Override
    public void onNotAppended(long correlationId, Reason reason) {
        isOpening = false;
        isRefusalNew = isDenial(reason) || isLackOfRoom(reason);
        refusal = isRefusalNew ? reason : null;
        setWithout(!isRefusalNew && (isWithout || reason == Reason.FAILED));
        isWanted &= !isRefusalNew;
        onRefused(reason);
        openAtNs = requester.nowNs + (isWithout ? LONG_PAUSE_NS : PAUSE_NS);
    }
}
