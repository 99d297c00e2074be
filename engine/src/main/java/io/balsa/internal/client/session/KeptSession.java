package io.balsa.internal.client.session;

import static io.balsa.internal.client.SessionCalls.encode;
import static io.balsa.internal.client.session.SessionRequester.PAUSE_NS;
import static io.balsa.internal.client.session.SessionRequester.isDenial;

import io.balsa.api.Reason;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionReplyDecoder;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.SessionCalls;
import io.balsa.internal.client.SessionTerms;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The session of a client with a session timeout: it is opened or resumed at once and kept alive, and finds out whether another process has
 * resumed it (Rule 44). Such a client never sends a command without a session. One request is in flight at a time. Loop thread.
 */
public final class KeptSession extends OwnSession implements SessionRequester.Repeatable {
    /** Keep-alives in one timeout. */
    private static final int KEEP_ALIVES = 4;

    private final SessionReplyDecoder reply = new SessionReplyDecoder();
    private SessionTerms wanted;

    /** Whether {@link #last} was given up after a recovery, and is resumed if the cluster still has it. */
    private boolean resumesOwn;

    /** The id that the next request to resume replaces; 0 when there is nothing to resume. */
    private long replaced;

    /** The last session of this process, until the cluster has said whether it ended or was resumed. */
    private long last;

    private @Nullable SessionChange asked;
    private long intervalNs = SessionRequester.TIMEOUT_NS;
    private long askedAtNs;
    private long pauseNs;
    private boolean hasWarned;
    private long heardBefore;

    /** @param process drawn by chance */
    public KeptSession(PendingCalls calls, long process, SessionTerms wanted) {
        super(calls, process);
        this.wanted = wanted;
        this.replaced = wanted.resumed() == null ? 0 : wanted.resumed().id();
    }

    /** Messages to the present session that an earlier process received; the complement if a gap follows, so -1 when the session to resume is gone. */
    public long heardBefore() {
        return heardBefore;
    }

    /** From the last turn on. */
    public long untilKeepAliveNs() {
        return refusal == Reason.FENCED ? Long.MAX_VALUE : askedAtNs + pauseNs - requester.nowNs;
    }

    public long keepAliveIntervalNs() {
        return intervalNs;
    }

    @Override
    public boolean mayBeOpen() {
        return isOpen() || refusal == null;
    }

    @Override
    void keepOpen(long nowNs, boolean hasLeader) {
        if (!hasLeader) {
            forgetLackOfRoom();
        }
        if (asked != null || refusal == Reason.FENCED || !hasLeader || (pauseNs > 0 && nowNs - askedAtNs < pauseNs)) {
            return;
        }
        if (last != 0) {
            send(SessionChange.KEEP_ALIVE, encode(SessionChange.KEEP_ALIVE, last, 0, check, wanted.timeoutMs()));
        } else if (replaced != 0 && wanted.resumed() instanceof SessionCalls.Name name) {
            // Each request has a token of its own, because each may begin a session.
            DirectBuffer request = encode(SessionChange.RESUME, name.id(), replaced, name.check(), wanted.timeoutMs());
            send(SessionChange.RESUME, SessionCalls.withToken(request, useToken()));
        } else if (nowNs - openAtNs >= 0) {
            send(SessionChange.BEGIN, opening(SessionChange.BEGIN, wanted.timeoutMs()));
        }
    }

    private void send(SessionChange change, DirectBuffer request) {
        asked = change;
        askedAtNs = requester.nowNs;
        if (change == SessionChange.KEEP_ALIVE) {
            requester.ask(request, intervalNs, this);
        } else {
            requester.askWithBackOff(request, this);
        }
    }

    @Override
    void askAtOnce() {
        pauseNs = 0;
    }

    /** The cluster is asked whether the session has ended, or was resumed. */
    @Override
    void afterEnd() {
        isWanted = false;
        askAtOnce();
    }

    /** A session that cannot go on is resumed under a new id. */
    @Override
    public void onRecovered(boolean hasAllSeen) {
        resumesOwn |= !hasAllSeen && isOpen();
        super.onRecovered(hasAllSeen);
    }

    @Override
    public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
        if (length < SessionReplyDecoder.orderedEncodingOffset()) {
            onNotAppended(correlationId, Reason.FAILED);
            return;
        }
        reply.wrap(result, offset, SessionReplyDecoder.BLOCK_LENGTH, SessionReplyDecoder.SCHEMA_VERSION);
        SessionChange change = asked;
        asked = null;
        pauseNs = 0;
        forgetLackOfRoom();
        if (change == SessionChange.KEEP_ALIVE) {
            onKeepAlive(reply.holder());
        } else if (change == SessionChange.BEGIN) {
            if (takeOpened(result, offset) instanceof SessionCalls.Name opened) {
                heardBefore = heardBefore == -1 ? -1 : 0;
                onKept(opened.id(), opened);
            }
        } else if (reply.holder() == index && wanted.resumed() instanceof SessionCalls.Name resumed) {
            // A number that this cluster never gave is from another history.
            boolean isForeign = wanted.lastMessage() > reply.messages() && wanted.lastMessage() != Long.MAX_VALUE;
            heardBefore = isForeign ? ~reply.messages() : Math.min(wanted.lastMessage(), reply.messages());
            onKept(index, resumed);
            // After a resumption, commands have another check than the session's name.
            check = length >= SessionReplyDecoder.BLOCK_LENGTH ? reply.ownCheck() : check;
        } else {
            replaced = reply.holder();
            heardBefore = replaced == 0 ? -1 : 0;
        }
    }

    private void onKept(long index, SessionCalls.Name name) {
        replaced = 0;
        last = index;
        intervalNs = TimeUnit.MILLISECONDS.toNanos(Math.max(1, reply.idleMs())) / KEEP_ALIVES;
        pauseNs = intervalNs;
        onOpened(index, name);
    }

    private void onKeepAlive(long holder) {
        if (holder == last && isOpen()) {
            pauseNs = intervalNs;
            return;
        }
        if (holder == last && resumesOwn) {
            wanted = new SessionTerms(wanted.timeoutMs(), name(), Long.MAX_VALUE);
            replaced = last;
        }
        resumesOwn = false;
        if (holder != 0 && holder != last) {
            refusal = Reason.FENCED;
        }
        onEnded(last);
        last = 0;
    }

    @Override
    public void onNotAppended(long correlationId, Reason reason) {
        boolean isFinal = reason == Reason.FAILED || reason == Reason.NO_FREE_SESSION || isDenial(reason);
        forgetLackOfRoom();
        if (isDenial(reason) || (isLackOfRoom(reason) && !isOpen())) {
            refusal = reason;
        } else if (reason == Reason.FAILED) {
            warn();
        }
        asked = null;
        askedAtNs = requester.nowNs;
        pauseNs = isFinal ? intervalNs : PAUSE_NS;
        onRefused(reason);
    }

    /** That refusal holds only until the next answer, or until the leader is lost. */
    private void forgetLackOfRoom() {
        if (isLackOfRoom(refusal)) {
            refusal = null;
        }
    }

    private void warn() {
        calls.forms().session().onAvailable(isOpen());
        if (!hasWarned) {
            hasWarned = true;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the cluster opens no session with a timeout for this client, so its commands wait: upgrade and"
                            + " start every member, and set balsa.sessions.max-open above 0");
        }
    }
}
