package io.balsa.internal.client;

import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryEncoder;
import io.balsa.codec.SessionTermsEncoder;
import io.balsa.internal.client.UnknownOutcomes.Doubt;
import io.balsa.internal.wire.Features;
import io.balsa.internal.wire.SettledCommand;
import io.balsa.spi.CommandNumber;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The session of this process in the cluster, by which a command that is sent again takes effect once. It is opened when the first command
 * waits for it. Commands are refused while the cluster has no room for it, and go without one only where the cluster has none at all.
 * Loop thread.
 */
public final class OwnSession {
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);
    static final long PATIENCE_NS = 1_000 * MS;
    static final long PAUSE_NS = 10 * MS;
    /** After a cluster said that it has no session for this process. */
    static final long LONG_PAUSE_NS = 1_000 * MS;

    private static final int MOST_DOUBLINGS = 4;

    private final PendingCalls calls;
    private @Nullable RequestWindow settlements;

    /** Of the timeout of requests about the session. */
    private byte doublings;

    private @Nullable KeptSession kept;
    private @Nullable Closing closing;
    private @Nullable Reservations reservations;

    /** Null if the session has the highest {@link OrderLevel}. */
    private @Nullable OrderUpgrade upgrade;

    /** Why the last attempt to open a session failed, until the next is due. Commands end with it. */
    private @Nullable Reason refusal;

    private boolean isRefusalNew;
    private boolean hasUnorderedMember;

    /** The last that was known; 0 before. */
    private int leaderVersion;

    private long id;

    /** Of the present session, or the last. */
    private long publicId;

    private int check;

    /** Lower numbers are of a cluster that another has replaced. */
    private long firstOfCluster;

    /** Lower numbers are of an earlier session. */
    private long firstNumber;

    private boolean isAnswered = true;
    private boolean mayProbe;
    private boolean isWithout;
    private boolean isWanted;
    private boolean isOpening;
    private boolean wasDenied;
    private boolean isPolled;
    private long nowNs;
    private long openAtNs;
    private long settleAtNs;

    public OwnSession(PendingCalls calls) {
        this.calls = calls;
    }

    /** The session has that timeout, and is kept alive. Before the first turn. */
    public void keepAlive(SessionTerms wanted) {
        kept = new KeptSession(this, wanted);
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

    static boolean isLackOfRoom(@Nullable Reason reason) {
        return reason == Reason.DISK_FULL || reason == Reason.NO_FREE_SESSION;
    }

    /** Whether commands may leave, or be refused. */
    public boolean isReady() {
        if (id == 0) {
            isWanted |= refusal == null;
            return isWithout || refusal() != null;
        }
        boolean isAsking = upgrade != null && upgrade.level() == OrderLevel.NONE && upgrade.ask(leaderVersion);
        // The older member may have been upgraded since the last answer.
        return !(isAsking && hasUnorderedMember);
    }

    /** Whether the session is open, and the cluster enforces the order of its commands (Rule 60). */
    boolean isOrdered() {
        return id != 0 && (upgrade == null || upgrade.level() != OrderLevel.NONE);
    }

    /** Whether a member runs a release without the order, so that commands are pipelined as in that release. */
    boolean mayReorder() {
        return hasUnorderedMember && !isOrdered();
    }

    void onOrderRefused(Reason reason) {
        hasUnorderedMember = reason == Reason.OUT_OF_ORDER || (hasUnorderedMember && reason != Reason.FAILED);
    }

    void onUpgraded() {
        upgrade = upgrade == null || upgrade.level() == OrderLevel.STRICT ? null : upgrade;
        hasUnorderedMember &= !isOrdered();
        calls.streams().hasGuards = upgrade == null;
    }

    /** Why commands end without being sent; null when they do not. */
    @Nullable
    Reason refusal() {
        if (id != 0) {
            return null;
        }
        return kept == null ? refusal : kept.refusal();
    }

    /** As {@link #refusal}, for a batch that is about to leave. Asks for guards if it could use them. */
    @Nullable
    Reason refusalOf(Request request) {
        if (!request.breaksOnRejection || refusal() != null || (id != 0 && upgrade == null)) {
            return refusal();
        }
        if (id != 0 && upgrade != null) {
            upgrade.ask(leaderVersion);
        }
        // Its stream released it in an earlier session, which had guards.
        return request.isGuarded ? Reason.FORGOTTEN : null;
    }

    long nowNs() {
        return nowNs;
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
        return kept == null ? Long.MAX_VALUE : kept.intervalNs();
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

    public SessionCalls.Name name() {
        return new SessionCalls.Name(publicId, check);
    }

    /** Of the sessions that this process opens. */
    int ownCheck() {
        return calls.check();
    }

    long lowestNumber() {
        return calls.numbers().lowest();
    }

    /** Numbers the commands of a request in the present session. */
    void number(Request request) {
        request.number = calls.numbers().take(request.count());
        request.session = id;
        request.check = check;
    }

    CommandId reserve(long timeoutNs) {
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
    }

    /** Whether the node that would be asked answers requests about sessions, or the cluster. The first release drops them. */
    boolean isAnswered() {
        return isAnswered;
    }

    /** Whether the node that would be asked answers a {@linkplain Sender#probe probe}. */
    public boolean mayProbe() {
        return mayProbe;
    }

    /** Whether it has a request to make, now or after a pause. */
    public boolean hasWork() {
        return (isWanted && id == 0 && !isWithout)
                || calls.unknownOutcomes().hasUnsettled()
                || calls.forms().session().hasQuestions()
                || (reservations != null && !reservations.isEmpty());
    }

    public boolean isOpen() {
        return id != 0;
    }

    /** Whether the cluster may have opened a session that this process does not know yet. */
    boolean isOpening() {
        return kept == null ? isOpening : id == 0 && kept.refusal() == null;
    }

    /** As the log knows it. */
    public long id() {
        return id;
    }

    /** What a command says of itself beside the session. */
    public long sequence(long number) {
        return CommandNumber.pack(number, Math.min(number, calls.numbers().lowest()));
    }

    /** Whether a command of that number belongs to the present session. */
    boolean has(long number) {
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
            calls.streams().hasGuards = false;
            isWanted = kept == null && !isClosing();
            if (kept != null) {
                kept.askAtOnce();
            }
        }
    }

    /** Another cluster took the place of the known one, and may have given the ids of this process's sessions to others. */
    void onClusterLost() {
        calls.delivery.drain();
        firstOfCluster = calls.numbers().next();
        if (isOpen()) {
            onEnded(id);
        }
    }

    void onOpened(long index, SessionCalls.Name name, OrderLevel level) {
        isWithout = false;
        isWanted = false;
        id = index;
        publicId = name.id();
        check = name.check();
        firstNumber = calls.numbers().next();
        upgrade = new OrderUpgrade(this, level);
        onUpgraded();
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
        isAnswered = version == 0 || version >= Features.SESSIONS;
        mayProbe = version >= Features.PROBES;
        if (id == 0 && !isAnswered && kept == null) {
            isWithout = true;
        }
        leaderVersion = version == 0 ? leaderVersion : version;
        hasUnorderedMember |= version != 0 && version < Features.ORDER;
        // The sender sees a refusal for at least one turn, however late that comes.
        refusal = isRefusalNew || nowNs - openAtNs < 0 ? refusal : null;
        isRefusalNew = false;
        answerQuestions();
        if (closing != null && calls.isClosed() && calls.isQuiet()) {
            closing.poll(version);
        } else if (kept != null) {
            kept.poll(nowNs, version);
        } else if (isWanted && id == 0 && !isOpening && version >= Features.SESSIONS && nowNs - openAtNs >= 0) {
            open();
        }
        if (reservations != null) {
            reservations.poll(nowNs, version);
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
    void onRefused(Reason reason) {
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
        if (!askWithBackOff(encode(SessionChange.OPEN, 0, lowestNumber(), ownCheck(), 0), new Opening())) {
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

    private void askLater(Doubt doubt) {
        settleAtNs = nowNs + PAUSE_NS;
        calls.unknownOutcomes().again(doubt);
    }

    /** A request about a session. A leader of an earlier release ignores the terms. */
    static DirectBuffer encode(SessionChange change, long session, long command, int check, long idleMs) {
        UnsafeBuffer request =
                new UnsafeBuffer(new byte[SessionEntryEncoder.BLOCK_LENGTH + SessionTermsEncoder.BLOCK_LENGTH]);
        new SessionEntryEncoder()
                .wrap(request, 0)
                .session(session)
                .command(command)
                .change(change);
        new SessionTermsEncoder()
                .wrap(request, SessionEntryEncoder.BLOCK_LENGTH)
                .check(check)
                .idleMs(idleMs);
        return request;
    }

    boolean ask(DirectBuffer request, long timeoutNs, long correlationId, OutcomeHandler handler) {
        return calls.forms().call(CallForms.SESSION, request, 0, request.capacity(), timeoutNs, correlationId, handler);
    }

    /** With a timeout that doubles when one passes: a fixed one would never be met by a slow cluster, and each repetition adds an entry. */
    boolean askWithBackOff(DirectBuffer request, OutcomeHandler handler) {
        return ask(request, PATIENCE_NS << doublings, 0, new BackOff(handler));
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
    private final class Closing implements OutcomeHandler {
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
            boolean waitsForLeader = version == 0 && kept != null;
            isOver |= nowNs - endNs >= 0 || (version < Features.SESSION_EVENTS && !waitsForLeader);
            if (isCloseDue() && version != 0 && nowNs - askAtNs >= 0) {
                ask(encode(SessionChange.CLOSE, id, lowestNumber(), check, 0), endNs - nowNs, 0, this);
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

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            onNotAppended(correlationId, reason);
        }
    }

    /** Hears of the new session. */
    private final class Opening implements OutcomeHandler {
        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            isOpening = false;
            // An entry OPEN stores no check, and has no reply.
            onOpened(
                    index,
                    new SessionCalls.Name(index, length == 0 ? 0 : ownCheck()),
                    OrderLevel.of(result, offset, length));
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            isOpening = false;
            isRefusalNew = isDenial(reason) || isLackOfRoom(reason);
            refusal = isRefusalNew ? reason : null;
            isWithout = !isRefusalNew && (isWithout || reason == Reason.FAILED || reason == Reason.OUT_OF_ORDER);
            isWanted &= !isRefusalNew;
            onOrderRefused(reason);
            onRefused(reason);
            openAtNs = nowNs + (isWithout ? LONG_PAUSE_NS : PAUSE_NS);
        }

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            // If it was opened, it ends by itself.
            onNotAppended(correlationId, reason);
        }
    }

    /** Hears what became of a command. */
    private final class Settling implements OutcomeHandler {
        private final Doubt doubt;

        Settling(Doubt doubt) {
            this.doubt = doubt;
        }

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            settlements().onAnswered();
            end(doubt, SettledCommand.read(result, offset, length));
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            settlements().onFailed();
            if (isDenial(reason)) {
                end(doubt, new Outcome.Unknown(reason));
            } else {
                askLater(doubt);
            }
        }

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            settlements().onFailed();
            askLater(doubt);
        }
    }
}
