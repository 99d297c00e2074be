package io.balsa.internal.client;

import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionReplyDecoder;
import io.balsa.internal.wire.Features;
import io.balsa.spi.WarmUpAwareLogger;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The side of {@link OwnSession} for a client with a session timeout: it opens or resumes the session at once, keeps it alive, and finds
 * out whether another process has resumed it (Rule 44). Such a client never sends a command without a session. One request is in flight at
 * a time. Loop thread.
 */
final class KeptSession implements OutcomeHandler {
    private static final System.Logger LOG = new WarmUpAwareLogger("io.balsa.client");

    /** Keep-alives in one timeout. */
    private static final int KEEP_ALIVES = 4;

    private final SessionReplyDecoder reply = new SessionReplyDecoder();
    private final OwnSession session;
    private final SessionTerms wanted;

    /** The id that the next request to resume replaces; 0 when there is nothing to resume. */
    private long replaced;

    /** The last session of this process, until the cluster has said whether it ended or was resumed. */
    private long last;

    private @Nullable SessionChange asked;
    private @Nullable Reason refusal;
    private long intervalNs = OwnSession.PATIENCE_NS;
    private long askedAtNs;
    private long pauseNs;
    private long nowNs;
    private long heardBefore;
    private boolean hasWarned;

    KeptSession(OwnSession session, SessionTerms wanted) {
        this.session = session;
        this.wanted = wanted;
        this.replaced = wanted.resumed() == null ? 0 : wanted.resumed().id();
    }

    /** Why commands cannot leave, for as long as there is no session; null while they wait for one. */
    @Nullable
    Reason refusal() {
        return refusal;
    }

    /** Messages to the present session that an earlier process received; negative when the session to resume is gone. */
    long heardBefore() {
        return heardBefore;
    }

    void poll(long turnNs, int version) {
        nowNs = turnNs;
        if (version == 0) {
            forgetLackOfRoom();
        }
        if (asked != null || refusal == Reason.FENCED || version == 0 || (pauseNs > 0 && nowNs - askedAtNs < pauseNs)) {
            return;
        }
        SessionCalls.Name resumed = wanted.resumed();
        if (version < Features.SESSION_EVENTS) {
            warn();
        } else if (last != 0) {
            ask(SessionChange.KEEP_ALIVE, last, 0, session.name().check());
        } else if (replaced != 0 && resumed != null) {
            ask(SessionChange.RESUME, resumed.id(), replaced, resumed.check());
        } else {
            ask(SessionChange.BEGIN, 0, session.lowestNumber(), session.ownCheck());
        }
    }

    long untilKeepAliveNs() {
        return refusal == Reason.FENCED ? Long.MAX_VALUE : askedAtNs + pauseNs - nowNs;
    }

    long intervalNs() {
        return intervalNs;
    }

    /** Skips the pause before the next request, for instance to learn whether a lost session has ended or was resumed. */
    void askAtOnce() {
        pauseNs = 0;
    }

    private void ask(SessionChange change, long id, long command, int check) {
        asked = change;
        askedAtNs = nowNs;
        DirectBuffer request = OwnSession.encode(change, id, command, check, wanted.timeoutMs());
        boolean isAsked = change == SessionChange.KEEP_ALIVE
                ? session.ask(request, intervalNs, 0, this)
                : session.askWithBackOff(request, this);
        if (!isAsked) {
            asked = null;
        }
    }

    @Override
    public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
        if (length < SessionReplyDecoder.orderedEncodingOffset()) {
            onNotAppended(correlationId, Reason.FAILED);
            return;
        }
        reply.wrap(result, offset, SessionReplyDecoder.BLOCK_LENGTH, SessionReplyDecoder.SCHEMA_VERSION);
        OrderLevel level = OrderLevel.of(result, offset, length);
        SessionChange change = asked;
        SessionCalls.Name resumed = wanted.resumed();
        asked = null;
        pauseNs = 0;
        forgetLackOfRoom();
        if (change == SessionChange.KEEP_ALIVE) {
            onKeepAlive(reply.holder());
        } else if (change == SessionChange.BEGIN) {
            heardBefore = Math.min(heardBefore, 0);
            onOpened(index, new SessionCalls.Name(index, session.ownCheck()), level);
        } else if (reply.holder() == index && resumed != null) {
            heardBefore = Math.min(wanted.lastMessage(), reply.messages());
            onOpened(index, resumed, level);
        } else {
            replaced = reply.holder();
            heardBefore = replaced == 0 ? -1 : 0;
        }
    }

    private void onOpened(long id, SessionCalls.Name name, OrderLevel level) {
        replaced = 0;
        last = id;
        refusal = null;
        intervalNs = TimeUnit.MILLISECONDS.toNanos(Math.max(1, reply.idleMs())) / KEEP_ALIVES;
        pauseNs = intervalNs;
        session.onOpened(id, name, level);
    }

    private void onKeepAlive(long holder) {
        if (holder == last && session.isOpen()) {
            pauseNs = intervalNs;
            return;
        }
        if (holder != 0 && holder != last) {
            refusal = Reason.FENCED;
        }
        session.onEnded(last);
        last = 0;
    }

    @Override
    public void onNotAppended(long correlationId, Reason reason) {
        boolean isFinal = reason == Reason.FAILED || reason == Reason.NO_FREE_SESSION || OwnSession.isDenial(reason);
        forgetLackOfRoom();
        if (OwnSession.isDenial(reason) || (OwnSession.isLackOfRoom(reason) && !session.isOpen())) {
            refusal = reason;
        } else if (reason == Reason.FAILED) {
            warn();
        }
        asked = null;
        askedAtNs = nowNs;
        pauseNs = isFinal ? intervalNs : OwnSession.PAUSE_NS;
        session.onRefused(reason);
    }

    @Override
    public void onUnknown(long correlationId, Reason reason) {
        onNotAppended(correlationId, reason);
    }

    /** That refusal holds only until the next answer, or until the leader is lost. */
    private void forgetLackOfRoom() {
        if (OwnSession.isLackOfRoom(refusal)) {
            refusal = null;
        }
    }

    /** A logger may wait for a disk, and the loop must not. */
    private void warn() {
        if (!hasWarned) {
            hasWarned = true;
            Thread.startVirtualThread(() -> LOG.log(
                    System.Logger.Level.WARNING,
                    "the cluster opens no session with a timeout for this client, so its commands wait: upgrade and"
                            + " start every member, and set balsa.sessions.max-open above 0"));
        }
    }
}
