package io.balsa.internal.client;

import static io.balsa.internal.client.SessionCalls.encode;

import io.balsa.api.CommandId;
import io.balsa.api.MessageListener;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionReplyDecoder;
import io.balsa.internal.client.UnknownOutcomes.Doubt;
import io.balsa.internal.wire.SettledCommand;
import io.balsa.spi.Backoff;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.CommandNumber;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The session of this process in the cluster, by which a command that is sent again takes effect once. It is opened when the first command
 * waits for it. Commands are refused while the cluster has no room for it, and go without one only where the cluster has none at all.
 * Loop thread.
 */
public final class OwnSession implements Sequencer.Session, SessionCalls.OpenSession {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.client");
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PATIENCE_NS = 1_000 * MS;
    static final long PAUSE_NS = 10 * MS;
    /** After a cluster said that it has no session for this process. */
    static final long LONG_PAUSE_NS = 1_000 * MS;

    private static final int MOST_DOUBLINGS = 4;

    /** From so many short sessions in a row on, the pause before the next is the longest. */
    private static final int MOST_SHORT_SESSIONS = 9;

    /** Odd and large, so that the tokens of processes with adjacent ids differ too. */
    private static final long TOKEN_STEP = 0x9E37_79B9_7F4A_7C15L;

    private final PendingCalls calls;
    private @Nullable RequestWindow settlements;

    /** Of the timeout of requests about the session. */
    private byte doublings;

    /** Sessions in a row that ended within {@link #LONG_PAUSE_NS} of their opening. */
    private byte shortSessions;

    private @Nullable KeptSession kept;
    private @Nullable Closing closing;
    private @Nullable Reservations reservations;

    /** Why the last attempt to open a session failed, until the next is due. Commands end with it. */
    private @Nullable Reason refusal;

    private boolean isRefusalNew;
    private boolean hasWarnedOfOrder;

    private long id;

    /** Of the present session, or the last. */
    private long publicId;

    /** Goes with {@link #id}, in requests and in the ids of commands. */
    private int check;

    /** Lower numbers are of a cluster that another has replaced. */
    private long firstOfCluster;

    /** Lower numbers are of an earlier session. */
    private long firstNumber;

    private boolean isWithout;
    private boolean isWanted;
    private boolean isOpening;
    private boolean wasDenied;
    private boolean isPolled;
    private long nowNs;

    /** When the next session may be opened, or when the present one was. */
    private long openAtNs;

    private long settleAtNs;

    /** Names the next session in all requests to open it, so that the cluster opens only one (Rule 44). */
    private long token;

    /** @param process drawn by chance */
    public OwnSession(PendingCalls calls, long process) {
        this.calls = calls;
        this.token = process;
    }

    /** The session has that timeout, and is kept alive. Before the first turn. */
    public void keepAlive(SessionTerms wanted) {
        kept = new KeptSession(wanted);
    }

    /** The session is closed after the last call of this process. Before the first turn. */
    public void closeAtEnd() {
        closing = new Closing();
    }

    /** Whether that refusal is due to this process's certificate, so that asking again is of no use. */
    static boolean isDenial(Reason reason) {
        return reason == Reason.WRITE_ROLE_NEEDED
                || reason == Reason.OPERATE_ROLE_NEEDED
                || reason == Reason.REMOVED_MEMBER;
    }

    private static boolean isLackOfRoom(@Nullable Reason reason) {
        return reason == Reason.DISK_FULL || reason == Reason.NO_FREE_SESSION;
    }

    @Override
    public boolean isReady() {
        if (id == 0) {
            isWanted |= refusal == null;
            return isWithout || refusal() != null;
        }
        return true;
    }

    /** Why commands end without being sent; null when they do not. */
    @Nullable
    Reason refusal() {
        if (id != 0) {
            return null;
        }
        return kept == null ? refusal : kept.refusal;
    }

    /** As {@link #refusal}, for a batch that is about to leave. */
    @Nullable
    Reason refusalOf(Request request) {
        // Its stream released it in an earlier session, and nothing guards it without one.
        return id == 0 && refusal() == null && request.isGuarded() ? Reason.FORGOTTEN : refusal();
    }

    long nowNs() {
        return nowNs;
    }

    /** Messages to the present session that an earlier process received; the complement if a gap follows, so -1 when the session to resume is gone. */
    public long heardBefore() {
        return kept == null ? 0 : kept.heardBefore;
    }

    /** From the last turn on. */
    public long untilKeepAliveNs() {
        return kept == null ? Long.MAX_VALUE : kept.untilKeepAliveNs();
    }

    public long keepAliveIntervalNs() {
        return kept == null ? Long.MAX_VALUE : kept.intervalNs;
    }

    public boolean isKeptAlive() {
        return kept != null;
    }

    /** Whether this process ends, and closes its session or leaves it to its successor. */
    public boolean isClosing() {
        return closing != null && calls.isClosed();
    }

    /** Whether the session is still to be closed. */
    public boolean isCloseDue() {
        return closing != null
                && calls.isClosed()
                && !closing.isOver
                && id != 0
                && !calls.forms().session().staysOpen();
    }

    @Override
    public SessionCalls.Name name() {
        return new SessionCalls.Name(publicId, kept == null ? check : kept.publicCheck);
    }

    @Override
    public void number(Request request) {
        request.onNumbered(id, calls.numbers().take(request.count()), check);
    }

    @Override
    public CommandId reserve(long timeoutNs) {
        reservations = reservations == null ? new Reservations(calls, this) : reservations;
        return reservations.add(id, check, CallQueue.deadlineNs(nowNs, timeoutNs));
    }

    /** As {@link Reservations#use}. */
    boolean useReserved(Request request) {
        return reservations != null && reservations.use(request, nowNs);
    }

    /** The leader has refused a command of this session for lack of room. */
    void onBusy() {
        if (reservations != null) {
            reservations.onBusy(nowNs);
        }
    }

    void onCommandApplied() {
        if (reservations != null) {
            reservations.onApplied();
        }
        endLongPause();
    }

    private void endLongPause() {
        if (settlements != null && settlements.forgetLosses()) {
            settleAtNs = nowNs;
        }
    }

    /** Whether it has a request to make, now or after a pause. */
    public boolean hasWork() {
        return (isWanted && id == 0 && !isWithout)
                || calls.unknownOutcomes().hasUnsettled()
                || calls.forms().session().hasQuestions()
                || (reservations != null && !reservations.isEmpty());
    }

    @Override
    public boolean isOpen() {
        return id != 0;
    }

    /** From now on the loop delivers outcomes and messages, in log order. {@code queueBytes}: of the messages that are held. Before the first turn. */
    public void deliverInOrder(OwnMessages messages, @Nullable MessageListener listener, int queueBytes) {
        OrderedDelivery ordered = new OrderedDelivery(
                calls.queue(), calls.delivery(), calls::first, () -> expects(messages), listener, queueBytes);
        calls.delivery().mergeWith(ordered);
        if (listener != null) {
            messages.deliverTo(ordered);
        }
    }

    /** Messages may also come to a session that the cluster has opened, and that this process does not know yet. */
    private boolean expects(OwnMessages messages) {
        if (isClosing()) {
            return isOpen() && messages.session() == id;
        }
        return isOpen() || (kept == null ? isOpening : kept.refusal == null) || messages.session() != 0;
    }

    /** As the log knows it. */
    public long id() {
        return id;
    }

    /** What a command says of itself beside the session. */
    public long sequence(long number) {
        return CommandNumber.pack(number, Math.min(number, calls.numbers().lowest()));
    }

    @Override
    public boolean has(long number) {
        return id != 0 && number >= firstNumber;
    }

    /** The cluster does not know the session of that command any more. */
    void onForgotten(long number) {
        if (has(number)) {
            onEnded(id);
        }
    }

    /** That session is over. Where it is the present one, another is opened. */
    public void onEnded(long session) {
        if (id == session) {
            id = 0;
            calls.numbers().closeAll();
            calls.useGuards(false);
            isWanted = kept == null && !isClosing();
            backOff();
            if (kept != null) {
                kept.askAtOnce();
            }
        }
    }

    /** A state machine that evicts every session of this process must not make it fill the log with new ones. */
    private void backOff() {
        boolean wasShort = nowNs - openAtNs < LONG_PAUSE_NS;
        shortSessions = (byte) (wasShort ? Math.min(shortSessions + 1, MOST_SHORT_SESSIONS) : 0);
        if (shortSessions > 1) {
            openAtNs = nowNs + Backoff.doubled(PAUSE_NS, shortSessions - 2, LONG_PAUSE_NS);
        }
    }

    /** Another cluster took the place of the known one, and may have given the ids of this process's sessions to others. */
    private void onClusterLost() {
        calls.delivery().drain();
        firstOfCluster = calls.numbers().next();
        if (isOpen()) {
            onEnded(id);
        }
    }

    /**
     * The cluster was recovered (Rule 82). If it has all that this process has seen, that is like any failover. Otherwise the numbers of commands
     * and messages cannot go on, so a session that is kept alive is resumed under a new id, and any other is replaced.
     */
    public void onRecovered(boolean hasAllSeen) {
        if (hasAllSeen) {
            calls.delivery().drain();
            return;
        }
        if (kept != null) {
            kept.resumesOwn |= isOpen();
        }
        onClusterLost();
    }

    private DirectBuffer opening(SessionChange change, long idleMs) {
        token = token == 0 ? TOKEN_STEP : token;
        return SessionCalls.withToken(encode(change, 0, calls.numbers().lowest(), calls.check(), idleMs), token);
    }

    /** Each request has a token of its own, because each may begin a session. */
    private DirectBuffer resumption(SessionCalls.Name name, long replaced, long idleMs) {
        long own = token;
        token += TOKEN_STEP;
        return SessionCalls.withToken(encode(SessionChange.RESUME, name.id(), replaced, name.check(), idleMs), own);
    }

    /**
     * Uses up the token.
     *
     * @return the id of its session, which an earlier request may have opened; 0 if that has ended already
     */
    private long takeOpened(DirectBuffer reply, int offset) {
        token += TOKEN_STEP;
        return reply.getLong(offset + SessionReplyDecoder.holderEncodingOffset(), SessionReplyDecoder.BYTE_ORDER);
    }

    /**
     * Whether a reply gives a session in which the replicas would not enforce Rules 60, 71 and 72. A leader of 0.9.0 opens those in a log that
     * was not migrated (Rule 80). That counts as a refusal.
     */
    private boolean lacksStrictOrder(DirectBuffer reply, int offset, int length) {
        int strict = SessionReplyDecoder.strictEncodingOffset();
        if (length > strict && reply.getByte(offset + strict) != 0) {
            return false;
        }
        if (!hasWarnedOfOrder) {
            hasWarnedOfOrder = true;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the cluster's version is too old for the sessions of this release, so commands wait: upgrade and"
                            + " start every member (see docs/upgrading.md)");
        }
        return true;
    }

    private void setWithout(boolean value) {
        isWithout = value;
        calls.forms().session().onAvailable(!value);
    }

    private void onOpened(long index, SessionCalls.Name name) {
        setWithout(false);
        isWanted = false;
        openAtNs = nowNs;
        id = index;
        publicId = name.id();
        check = name.check();
        if (kept != null) {
            kept.publicCheck = check;
        }
        firstNumber = calls.numbers().next();
        calls.useGuards(true);
    }

    /**
     * Opens the session where one is wanted, and asks what became of commands. Once a turn, before calls are taken.
     *
     * @param version of the schema that the node speaks that would be asked; 0 when there is none
     */
    public void poll(long turnNs, int version) {
        nowNs = turnNs;
        if (!isPolled) {
            // The monotonic clock may begin anywhere, also below zero.
            isPolled = true;
            openAtNs = turnNs;
            settleAtNs = turnNs;
        }
        // The sender sees a refusal for at least one turn, however late that comes.
        refusal = isRefusalNew || nowNs - openAtNs < 0 ? refusal : null;
        isRefusalNew = false;
        answerQuestions();
        if (closing != null && calls.isClosed() && calls.isQuiet()) {
            closing.poll(version);
        } else if (kept != null) {
            kept.poll(version);
        } else if (isWanted && id == 0 && !isOpening && version != 0 && nowNs - openAtNs >= 0) {
            open();
        }
        if (reservations != null) {
            reservations.poll(nowNs, version != 0);
        }
        // Until none is left, or there is no room for a question.
        Doubt doubt = nextDoubt();
        while (doubt != null && settle(doubt)) {
            doubt = nextDoubt();
        }
    }

    private void answerQuestions() {
        SessionCalls questions = calls.forms().session();
        if (!questions.hasQuestions()) {
            return;
        }
        if (id != 0) {
            questions.answer(this);
        } else if (refusal() == Reason.FENCED) {
            questions.fail("another process has resumed the session of this client");
        } else {
            isWanted = true;
            retryAfterDenial();
        }
    }

    /** The certificate may have changed since, so a caller gets a fresh answer, without the usual pause. */
    private void retryAfterDenial() {
        if (wasDenied) {
            wasDenied = false;
            openAtNs = nowNs;
            if (kept != null) {
                kept.askAtOnce();
            }
        }
    }

    /** A request for a session was refused. If that is a denial, callers that wait for the session learn the reason. */
    private void onRefused(Reason reason) {
        wasDenied = isDenial(reason);
        if (wasDenied && id == 0) {
            String role = reason == Reason.OPERATE_ROLE_NEEDED ? "operate" : "write";
            String why = reason == Reason.REMOVED_MEMBER
                    ? "the certificate is that of a removed member; use a client certificate"
                    : "a session needs a certificate with the role " + role;
            calls.forms().session().fail(why + " (" + reason + ")");
        }
    }

    private @Nullable Doubt nextDoubt() {
        boolean isDue = nowNs - settleAtNs >= 0
                && calls.unknownOutcomes().hasUnsettled()
                && settlements().hasRoom(calls.queue())
                && !calls.isClosed();
        return isDue ? calls.unknownOutcomes().next() : null;
    }

    private RequestWindow settlements() {
        settlements = settlements == null ? new RequestWindow() : settlements;
        return settlements;
    }

    private void open() {
        isOpening = true;
        if (!askWithBackOff(opening(SessionChange.OPEN, 0), new Opening())) {
            isOpening = false;
        }
    }

    /** @return false when there is no room for a question: it is the next one again, because results are kept from the oldest on */
    private boolean settle(Doubt doubt) {
        CommandId command = doubt.id();
        if (command.number() < firstOfCluster) {
            end(doubt, new Outcome.Unknown(Reason.FORGOTTEN));
            return true;
        }
        settlements().onSent();
        DirectBuffer request = encode(SessionChange.SETTLE, command.session(), command.number(), command.check(), 0);
        boolean isAsked = askWithBackOff(request, new Settling(doubt));
        if (!isAsked) {
            settlements().onFailed();
            calls.unknownOutcomes().putBack(doubt);
        }
        return isAsked;
    }

    private void end(Doubt doubt, Outcome outcome) {
        calls.numbers().close(doubt.number(), 1);
        calls.unknownOutcomes().onSettled(doubt);
        doubt.settle(outcome);
    }

    private void askLater(Doubt doubt, long pauseNs) {
        settleAtNs = nowNs + Math.max(pauseNs, settleAtNs - nowNs);
        calls.unknownOutcomes().again(doubt);
    }

    private boolean ask(DirectBuffer request, long timeoutNs, long correlationId, OutcomeHandler handler) {
        return calls.forms().call(CallKinds.SESSION, request, 0, request.capacity(), timeoutNs, correlationId, handler);
    }

    /** With a timeout that doubles when one passes: a fixed one would never be met by a slow cluster, and each repetition adds an entry. */
    boolean askWithBackOff(DirectBuffer request, OutcomeHandler handler) {
        return ask(request, PATIENCE_NS << doublings, 0, new BackOff(handler));
    }

    /** Handles a request that is harmless to repeat, so that an unknown outcome is as good as a refusal. */
    interface Repeatable extends OutcomeHandler {
        @Override
        default void onUnknown(long correlationId, Reason reason) {
            onNotAppended(correlationId, reason);
        }
    }

    /** Adapts the timeout to the outcome of a request, and passes that on. */
    private final class BackOff implements OutcomeHandler {
        private final OutcomeHandler handler;
        private final int used = doublings;
        private final long askedAtNs = nowNs;

        BackOff(OutcomeHandler handler) {
            this.handler = handler;
        }

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            if (nowNs - askedAtNs < PATIENCE_NS / 2) {
                doublings = 0;
            }
            handler.onApplied(correlationId, index, result, offset, length);
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            handler.onNotAppended(correlationId, reason);
        }

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            if (reason == Reason.DEADLINE) {
                doublings = (byte) Math.clamp(used + 1, doublings, MOST_DOUBLINGS);
            }
            handler.onUnknown(correlationId, reason);
        }
    }

    /** Closes the session once no call is left. It gives up after a moment: the session then expires. */
    private final class Closing implements Repeatable {
        private boolean hasBegun;
        private boolean isOver;
        private long endNs;
        private long askAtNs;

        void poll(int version) {
            if (!hasBegun) {
                hasBegun = true;
                askAtNs = nowNs;
                endNs = nowNs + PATIENCE_NS;
            }
            isOver |= nowNs - endNs >= 0 || (version == 0 && kept == null);
            if (isCloseDue() && version != 0 && nowNs - askAtNs >= 0) {
                ask(encode(SessionChange.CLOSE, id, calls.numbers().lowest(), check, 0), endNs - nowNs, 0, this);
            }
        }

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            isOver = true;
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            isOver |= reason == Reason.FAILED || isDenial(reason);
            askAtNs = nowNs + PAUSE_NS;
        }
    }

    /** Hears of the new session. */
    private final class Opening implements Repeatable {
        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            isOpening = false;
            if (lacksStrictOrder(result, offset, length)) {
                openAtNs = nowNs + LONG_PAUSE_NS;
                return;
            }
            long opened = takeOpened(result, offset);
            if (opened != 0) {
                onOpened(opened, new SessionCalls.Name(opened, calls.check()));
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
            openAtNs = nowNs + (isWithout ? LONG_PAUSE_NS : PAUSE_NS);
        }
    }

    /** Hears what became of a command. */
    private final class Settling implements OutcomeHandler {
        private final Doubt doubt;
        private final int losses = settlements().losses();

        Settling(Doubt doubt) {
            this.doubt = doubt;
        }

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            settlements().onAnswered();
            endLongPause();
            end(doubt, SettledCommand.read(result, offset, length));
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            settlements().onFailed();
            if (isDenial(reason)) {
                end(doubt, new Outcome.Unknown(reason));
            } else {
                askLater(doubt, PAUSE_NS);
            }
        }

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            settlements().onFailed();
            askLater(doubt, reason == Reason.LEADER_LOST ? settlements().onLeaderLost(losses) : PAUSE_NS);
        }
    }

    /**
     * For a client with a session timeout: opens or resumes the session at once, keeps it alive, and finds out whether another process has
     * resumed it (Rule 44). Such a client never sends a command without a session. One request is in flight at a time.
     */
    private final class KeptSession implements Repeatable {
        /** In the session's name. After a resumption, commands have another check. */
        private int publicCheck = check;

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

        /** Why commands cannot leave, for as long as there is no session; null while they wait for one. */
        private @Nullable Reason refusal;

        private long intervalNs = PATIENCE_NS;
        private long askedAtNs;
        private long pauseNs;
        private long polledAtNs;
        private boolean hasWarned;
        private long heardBefore;

        KeptSession(SessionTerms wanted) {
            this.wanted = wanted;
            this.replaced = wanted.resumed() == null ? 0 : wanted.resumed().id();
        }

        void poll(int version) {
            polledAtNs = nowNs;
            if (version == 0) {
                forgetLackOfRoom();
            }
            if (asked != null
                    || refusal == Reason.FENCED
                    || version == 0
                    || (pauseNs > 0 && nowNs - askedAtNs < pauseNs)) {
                return;
            }
            SessionCalls.Name resumed = wanted.resumed();
            if (last != 0) {
                send(SessionChange.KEEP_ALIVE, encode(SessionChange.KEEP_ALIVE, last, 0, check, wanted.timeoutMs()));
            } else if (replaced != 0 && resumed != null) {
                send(SessionChange.RESUME, resumption(resumed, replaced, wanted.timeoutMs()));
            } else if (nowNs - openAtNs >= 0) {
                send(SessionChange.BEGIN, opening(SessionChange.BEGIN, wanted.timeoutMs()));
            }
        }

        long untilKeepAliveNs() {
            return refusal == Reason.FENCED ? Long.MAX_VALUE : askedAtNs + pauseNs - polledAtNs;
        }

        /** Skips the pause before the next request, for instance to learn whether a lost session has ended or was resumed. */
        void askAtOnce() {
            pauseNs = 0;
        }

        private void send(SessionChange change, DirectBuffer request) {
            asked = change;
            askedAtNs = nowNs;
            boolean isAsked = change == SessionChange.KEEP_ALIVE
                    ? ask(request, intervalNs, 0, this)
                    : askWithBackOff(request, this);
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
            SessionChange change = asked;
            SessionCalls.Name resumed = wanted.resumed();
            asked = null;
            pauseNs = 0;
            forgetLackOfRoom();
            if (change == SessionChange.KEEP_ALIVE) {
                onKeepAlive(reply.holder());
            } else if ((change == SessionChange.BEGIN || reply.holder() == index)
                    && lacksStrictOrder(result, offset, length)) {
                pauseNs = LONG_PAUSE_NS;
            } else if (change == SessionChange.BEGIN) {
                onBegun(takeOpened(result, offset));
            } else if (reply.holder() == index && resumed != null) {
                // A number that this cluster never gave is from another history.
                boolean isForeign = wanted.lastMessage() > reply.messages() && wanted.lastMessage() != Long.MAX_VALUE;
                heardBefore = isForeign ? ~reply.messages() : Math.min(wanted.lastMessage(), reply.messages());
                onKept(index, resumed);
                if (length >= SessionReplyDecoder.BLOCK_LENGTH) {
                    check = reply.ownCheck();
                }
            } else {
                replaced = reply.holder();
                heardBefore = replaced == 0 ? -1 : 0;
            }
        }

        private void onBegun(long opened) {
            if (opened != 0) {
                heardBefore = heardBefore == -1 ? -1 : 0;
                onKept(opened, new SessionCalls.Name(opened, calls.check()));
            }
        }

        private void onKept(long index, SessionCalls.Name name) {
            replaced = 0;
            last = index;
            refusal = null;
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
            askedAtNs = nowNs;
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
}
