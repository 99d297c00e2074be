package io.balsa.internal.client.session;

import static io.balsa.internal.client.SessionCalls.encode;
import static io.balsa.internal.client.session.SessionRequester.LONG_PAUSE_NS;
import static io.balsa.internal.client.session.SessionRequester.PAUSE_NS;
import static io.balsa.internal.client.session.SessionRequester.isDenial;

import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionReplyDecoder;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.Request;
import io.balsa.internal.client.SessionCalls;
import io.balsa.internal.client.UnknownOutcomes.Doubt;
import io.balsa.internal.wire.SettledCommand;
import io.balsa.spi.Backoff;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.CommandNumber;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The session of this process in the cluster, by which a command that is sent again takes effect once. It numbers commands, and asks what became of
 * those with an unknown outcome. A subclass decides when and how it is opened. Loop thread.
 */
public abstract class OwnSession implements SessionCalls.OpenSession {
    static final System.Logger LOG = new CarrierSafeLogger("io.balsa.client");

    /** From so many short sessions in a row on, the pause before the next is the longest. */
    private static final int MOST_SHORT_SESSIONS = 9;

    /** Odd and large, so that the tokens of processes with adjacent ids differ too. */
    private static final long TOKEN_STEP = 0x9E37_79B9_7F4A_7C15L;

    private static final SessionCalls.Name NO_NAME = new SessionCalls.Name(0, 0);

    final PendingCalls calls;
    final SessionRequester requester;
    private @Nullable RequestWindow settlements;
    private @Nullable Reservations reservations;

    /** Why commands end without being sent, for as long as there is no session; null while they wait for one. */
    @Nullable
    Reason refusal;

    /** Whether a caller waits for a session. */
    boolean isWanted;

    /** Whether the cluster has no sessions at all, so that commands go without one. */
    boolean isWithout;

    /** When the next session may be opened, or when the present one was. */
    long openAtNs;

    /** Goes with {@link #id}, in requests and in the ids of commands. */
    int check;

    private long id;

    /** Of the present session, or the last. */
    private SessionCalls.Name name = NO_NAME;

    /** Lower numbers are of a cluster that another has replaced. */
    private long firstOfCluster;

    /** Lower numbers are of an earlier session. */
    private long firstNumber;

    /** Names the next session in all requests to open it, so that the cluster opens only one (Rule 44). */
    private long token;

    /** Sessions in a row that ended within {@link SessionRequester#LONG_PAUSE_NS} of their opening. */
    private byte shortSessions;

    private boolean wasDenied;

    /** @param process drawn by chance */
    OwnSession(PendingCalls calls, long process) {
        this.calls = calls;
        this.requester = new SessionRequester(calls);
        this.token = process;
        this.openAtNs = requester.nowNs;
    }

    /** Once a turn, before calls are taken. */
    public final void poll(long nowNs, boolean hasLeader) {
        requester.nowNs = nowNs;
        answerQuestions();
        if (!calls.isClosed() || !calls.isQuiet()) {
            keepOpen(nowNs, hasLeader);
        }
        if (reservations != null) {
            reservations.poll(hasLeader);
        }
        while (calls.unknownOutcomes().hasUnsettled() && settlements().hasRoom()) {
            settle(calls.unknownOutcomes().next());
        }
    }

    /** Whether it has a request to make, now or after a pause. */
    public final boolean hasWork() {
        return (isWanted && id == 0 && !isWithout)
                || calls.unknownOutcomes().hasUnsettled()
                || calls.forms().session().hasQuestions()
                || (reservations != null && !reservations.isEmpty());
    }

    // Opening

    /** Makes the request that is due to open the session, or to keep it open. */
    abstract void keepOpen(long nowNs, boolean hasLeader);

    /** Whether it is open, or the cluster may have opened one that this process does not know yet. */
    public abstract boolean mayBeOpen();

    /** Skips any pause between requests, beyond {@link #openAtNs}. */
    void askAtOnce() {}

    public final boolean isOpen() {
        return id != 0;
    }

    /** As the log knows it. */
    public final long id() {
        return id;
    }

    @Override
    public final SessionCalls.Name name() {
        return name;
    }

    /** Whether commands may leave, or be refused. If not, a session is opened for them. */
    public final boolean isReady() {
        isWanted |= id == 0 && refusal == null;
        return id != 0 || isWithout || refusal != null;
    }

    /** Why commands end without being sent; null when they do not. */
    public final @Nullable Reason refusal() {
        return id == 0 ? refusal : null;
    }

    /** As {@link #refusal()}, for a batch that is about to leave. */
    public final @Nullable Reason refusalOf(Request request) {
        // Its stream released it in an earlier session, and nothing guards it without one.
        return id == 0 && refusal == null && request.isGuarded() ? Reason.FORGOTTEN : refusal();
    }

    static boolean isLackOfRoom(@Nullable Reason reason) {
        return reason == Reason.DISK_FULL || reason == Reason.NO_FREE_SESSION;
    }

    private void answerQuestions() {
        SessionCalls questions = calls.forms().session();
        if (!questions.hasQuestions()) {
            return;
        }
        if (id != 0) {
            questions.answer(this);
        } else if (refusal == Reason.FENCED) {
            questions.fail("another process has resumed the session of this client");
        } else {
            isWanted = true;
            if (wasDenied) {
                // The certificate may have changed since, so a caller gets a fresh answer.
                wasDenied = false;
                openAtNs = requester.nowNs;
                askAtOnce();
            }
        }
    }

    final DirectBuffer opening(SessionChange change, long idleMs) {
        token = token == 0 ? TOKEN_STEP : token;
        return SessionCalls.withToken(encode(change, 0, calls.numbers().lowest(), calls.check(), idleMs), token);
    }

    /** The next request may begin another session. @return the token so far */
    final long useToken() {
        token += TOKEN_STEP;
        return token - TOKEN_STEP;
    }

    /** @return the session that a reply to {@link #opening} names, which an earlier request may have opened; null if that has ended already */
    final SessionCalls.@Nullable Name takeOpened(DirectBuffer reply, int offset) {
        useToken();
        long holder =
                reply.getLong(offset + SessionReplyDecoder.holderEncodingOffset(), SessionReplyDecoder.BYTE_ORDER);
        return holder == 0 ? null : new SessionCalls.Name(holder, calls.check());
    }

    final void setWithout(boolean value) {
        isWithout = value;
        calls.forms().session().onAvailable(!value);
    }

    final void onOpened(long index, SessionCalls.Name opened) {
        setWithout(false);
        isWanted = false;
        refusal = null;
        openAtNs = requester.nowNs;
        id = index;
        name = opened;
        check = opened.check();
        firstNumber = calls.numbers().next();
        calls.useGuards(true);
    }

    /** A request for a session was refused. If that is a denial, callers that wait for the session learn the reason. */
    final void onRefused(Reason reason) {
        wasDenied = isDenial(reason);
        if (wasDenied && id == 0) {
            String role = reason == Reason.OPERATE_ROLE_NEEDED ? "operate" : "write";
            String why = reason == Reason.REMOVED_MEMBER
                    ? "the certificate is that of a removed member; use a client certificate"
                    : "a session needs a certificate with the role " + role;
            calls.forms().session().fail(why + " (" + reason + ")");
        }
    }

    /** That session is over. Where it is the present one, another is opened. */
    public final void onEnded(long session) {
        if (id != session) {
            return;
        }
        id = 0;
        calls.numbers().closeAll();
        calls.useGuards(false);
        // A state machine that evicts every session of this process must not make it fill the log with new ones.
        boolean wasShort = requester.nowNs - openAtNs < LONG_PAUSE_NS;
        shortSessions = (byte) (wasShort ? Math.min(shortSessions + 1, MOST_SHORT_SESSIONS) : 0);
        if (shortSessions > 1) {
            openAtNs = requester.nowNs + Backoff.doubled(PAUSE_NS, shortSessions - 2, LONG_PAUSE_NS);
        }
        afterEnd();
    }

    abstract void afterEnd();

    /**
     * The cluster was recovered (Rule 82). If it has all that this process has seen, that is like any failover. Otherwise the numbers of commands
     * and messages cannot go on, and the cluster may have given the ids of this process's sessions to others.
     */
    public void onRecovered(boolean hasAllSeen) {
        calls.drain();
        if (!hasAllSeen) {
            firstOfCluster = calls.numbers().next();
            onForgotten(firstNumber);
        }
    }

    // Numbering

    /** Numbers the commands of a request in the present session. */
    public final void number(Request request) {
        request.onNumbered(id, calls.numbers().take(request.count()), check);
    }

    /** Whether a command of that number belongs to the present session. */
    public final boolean has(long number) {
        return id != 0 && number >= firstNumber;
    }

    /** What a command says of itself beside the session. */
    public final long sequence(long number) {
        return CommandNumber.pack(number, Math.min(number, calls.numbers().lowest()));
    }

    /** The cluster does not know the session of that command any more. */
    public final void onForgotten(long number) {
        if (has(number)) {
            onEnded(id);
        }
    }

    @Override
    public final CommandId reserve(long timeoutNs) {
        reservations = reservations == null ? new Reservations(requester) : reservations;
        return reservations.add(id, check, timeoutNs);
    }

    /** As {@link Reservations#use}. */
    public final boolean useReserved(Request request) {
        return reservations != null && reservations.use(request);
    }

    /** The leader has refused a command of this session for lack of room. */
    public final void onBusy() {
        if (reservations != null) {
            reservations.onBusy();
        }
    }

    public final void onCommandApplied() {
        if (reservations != null) {
            reservations.onApplied();
        }
        if (settlements != null) {
            settlements.forgetLosses();
        }
    }

    // Resolving

    private RequestWindow settlements() {
        settlements = settlements == null ? new RequestWindow(requester) : settlements;
        return settlements;
    }

    private void settle(Doubt doubt) {
        if (doubt.number() < firstOfCluster) {
            end(doubt, new Outcome.Unknown(Reason.FORGOTTEN));
            return;
        }
        settlements().ask(SessionChange.SETTLE, doubt.id(), new OutcomeHandler() {
            @Override
            public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
                end(doubt, SettledCommand.read(result, offset, length));
            }

            @Override
            public void onNotAppended(long correlationId, Reason reason) {
                if (isDenial(reason)) {
                    end(doubt, new Outcome.Unknown(reason));
                } else {
                    settlements().pause(PAUSE_NS);
                    calls.unknownOutcomes().again(doubt);
                }
            }

            @Override
            public void onUnknown(long correlationId, Reason reason) {
                calls.unknownOutcomes().again(doubt);
            }
        });
    }

    private void end(Doubt doubt, Outcome outcome) {
        calls.numbers().close(doubt.number(), 1);
        calls.unknownOutcomes().onSettled(doubt);
        doubt.settle(outcome);
    }
}
