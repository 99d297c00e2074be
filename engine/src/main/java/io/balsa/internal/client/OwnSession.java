package io.balsa.internal.client;

import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryEncoder;
import io.balsa.internal.client.UnknownOutcomes.Doubt;
import io.balsa.internal.wire.SettledCommand;
import io.balsa.spi.CommandNumber;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The session of this process in the cluster, by which a command that is sent again takes effect once. It is opened when the first command
 * waits for it. Where the cluster has no sessions, or no room for another one, commands go without. Loop thread.
 */
public final class OwnSession {
    /** Schema version of the first nodes that know sessions. */
    public static final int KNOWN_FROM = 2;

    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PATIENCE_NS = 1_000 * MS;
    private static final long PAUSE_NS = 10 * MS;
    /** After a cluster said that it has no session for this process. */
    private static final long LONG_PAUSE_NS = 1_000 * MS;

    /** In flight at a time, about commands with an unknown outcome. They need no room in the queue. */
    private static final int MOST_QUESTIONS = 4;

    private final PendingCalls calls;
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[SessionEntryEncoder.BLOCK_LENGTH]);
    private final SessionEntryEncoder request = new SessionEntryEncoder();
    private final OutcomeHandler opening = new Opening();
    private final OutcomeHandler settling = new Settling();
    private final Map<Long, Doubt> asked = new HashMap<>();
    private long id;
    /** Lower numbers are of an earlier session. */
    private long firstNumber;

    private boolean isAnswered = true;
    private boolean mayProbe;
    private boolean isWithout;
    private boolean isWanted;
    private boolean isOpening;
    private boolean isPolled;
    private long nowNs;
    private long openAtNs;
    private long settleAtNs;

    public OwnSession(PendingCalls calls) {
        this.calls = calls;
    }

    /** Whether that refusal is due to this process's certificate, so that asking again is of no use. */
    static boolean isDenial(Reason reason) {
        return reason == Reason.WRITE_ROLE_NEEDED
                || reason == Reason.OPERATE_ROLE_NEEDED
                || reason == Reason.REMOVED_MEMBER;
    }

    /** Whether commands may leave: with a session, or without one where there is none to be had. */
    public boolean isReady() {
        isWanted |= id == 0;
        return id != 0 || isWithout;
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
                || (id != 0 && calls.unknownOutcomes().hasUnsettled());
    }

    public boolean isOpen() {
        return id != 0;
    }

    /** As the log knows it. */
    public long id() {
        return id;
    }

    /** What a command says of itself beside the session. */
    public long sequence(long number) {
        return CommandNumber.pack(number, calls.numbers().lowest());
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
            isWanted = true;
        }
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
        isAnswered = version == 0 || version >= KNOWN_FROM;
        mayProbe = version >= Sender.PROBES_FROM;
        if (id == 0 && !isAnswered) {
            isWithout = true;
        }
        if (isWanted && id == 0 && !isOpening && version >= KNOWN_FROM && nowNs - openAtNs >= 0) {
            open();
        }
        // Until none is left, or there is no room for a question.
        Doubt doubt = nextDoubt();
        while (doubt != null && settle(doubt)) {
            doubt = nextDoubt();
        }
    }

    private @Nullable Doubt nextDoubt() {
        boolean isDue = id != 0 && nowNs - settleAtNs >= 0 && asked.size() < MOST_QUESTIONS && !calls.isClosed();
        return isDue ? calls.unknownOutcomes().next() : null;
    }

    private void open() {
        isOpening = true;
        encode(SessionChange.OPEN, 0);
        if (!ask(0, opening)) {
            isOpening = false;
        }
    }

    /** @return false when there is no room for a question: it is the next one again, because results are kept from the oldest on */
    private boolean settle(Doubt doubt) {
        if (!has(doubt.number())) {
            end(doubt, new Outcome.Unknown(Reason.FORGOTTEN));
            return true;
        }
        asked.put(doubt.number(), doubt);
        encode(SessionChange.SETTLE, doubt.number());
        boolean isAsked = ask(doubt.number(), settling);
        if (!isAsked) {
            asked.remove(doubt.number());
            calls.unknownOutcomes().putBack(doubt);
        }
        return isAsked;
    }

    private void end(Doubt doubt, Outcome outcome) {
        calls.numbers().close(doubt.number(), 1);
        doubt.settle(outcome);
    }

    private void askLater(long number) {
        settleAtNs = nowNs + PAUSE_NS;
        calls.unknownOutcomes().again(Objects.requireNonNull(asked.remove(number)));
    }

    private void encode(SessionChange change, long number) {
        request.wrap(payload, 0).session(id).command(number).timeoutMs(0).change(change);
    }

    private boolean ask(long correlationId, OutcomeHandler handler) {
        return calls.forms()
                .call(CallForms.SESSION, payload, 0, payload.capacity(), PATIENCE_NS, correlationId, handler);
    }

    /** Hears of the new session. */
    private final class Opening implements OutcomeHandler {
        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            isOpening = false;
            isWithout = false;
            isWanted = false;
            id = index;
            firstNumber = calls.numbers().next();
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            isOpening = false;
            // After a denial the commands leave without a session, and each gets that refusal.
            isWithout |= reason == Reason.FAILED || isDenial(reason);
            isWanted &= !isDenial(reason);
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
        @Override
        public void onApplied(long number, long index, DirectBuffer result, int offset, int length) {
            end(Objects.requireNonNull(asked.remove(number)), SettledCommand.read(result, offset, length));
        }

        @Override
        public void onNotAppended(long number, Reason reason) {
            if (isDenial(reason)) {
                end(Objects.requireNonNull(asked.remove(number)), new Outcome.Unknown(reason));
            } else {
                askLater(number);
            }
        }

        @Override
        public void onUnknown(long number, Reason reason) {
            askLater(number);
        }
    }
}
