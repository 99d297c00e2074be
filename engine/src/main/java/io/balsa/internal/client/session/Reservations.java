package io.balsa.internal.client.session;

import io.balsa.api.CommandId;
import io.balsa.api.Reason;
import io.balsa.codec.SessionChange;
import io.balsa.internal.client.CallKinds;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.Request;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.agrona.DirectBuffer;

/**
 * Ids that callers have reserved. An open number retains the results of all later commands. So if one stays open, the cluster is asked to hold
 * it, and it is closed here (Rule 71). An id that is not used in time is settled as never applied. So is one that keeps other commands out
 * of a cluster that cannot hold it, because the session holds too many or the disks are full. Loop thread.
 */
final class Reservations {
    /** An id that is used promptly needs no entry for a hold. */
    private static final long HOLD_AFTER_NS = 50_000_000;

    /** Half of the lowest {@code balsa.sessions.max-commands}. */
    private static final int HOLD_AFTER_COMMANDS = 512;

    /** For so long other commands wait for an id that cannot be held. An id that is used promptly never expires early. */
    private static final long MAX_STALL_NS = 1_000_000_000;

    private final Map<Long, Reservation> byNumber = new HashMap<>();
    private final TreeSet<Reservation> byDeadline = new TreeSet<>(Reservations::compareDeadlines);

    /** Oldest first. Also used ones, whose commands may wait behind those that they hold up. */
    private final ArrayDeque<Reservation> toHold = new ArrayDeque<>();

    private final RequestWindow holds;
    private final PendingCalls calls;
    private final SessionRequester requester;
    private boolean areHoldsRefused;

    /** Whether the leader has refused a command for lack of room, and has applied none since. */
    private boolean isStalled;

    private long stalledSinceNs;

    private record Reservation(CommandId id, long reservedAtNs, long untilNs) {}

    Reservations(SessionRequester requester) {
        this.requester = requester;
        this.calls = requester.calls;
        this.holds = new RequestWindow(requester);
    }

    private static int compareDeadlines(Reservation one, Reservation other) {
        long difference = one.untilNs() - other.untilNs();
        return Long.signum(difference == 0 ? one.id().number() - other.id().number() : difference);
    }

    CommandId add(long sessionId, int check, long timeoutNs) {
        CommandId id = new CommandId(sessionId, calls.numbers().take(1), check);
        Reservation reservation =
                new Reservation(id, requester.nowNs, PendingCalls.deadlineNs(requester.nowNs, timeoutNs));
        byNumber.put(id.number(), reservation);
        byDeadline.add(reservation);
        toHold.add(reservation);
        return id;
    }

    /** Makes a {@link CallKinds#RESERVED} a command with its number. @return false when that is not reserved, or no longer */
    boolean use(Request request) {
        Reservation reservation = byNumber.get(request.argument(1));
        if (reservation == null
                || requester.nowNs - reservation.untilNs() >= 0
                || Request.sessionArgument(reservation.id()) != request.argument(0)) {
            return false;
        }
        CommandId id = reservation.id();
        byNumber.remove(id.number());
        byDeadline.remove(reservation);
        request.onReservationUsed(id);
        return true;
    }

    /** Once a turn. */
    void poll(boolean hasLeader) {
        long nowNs = requester.nowNs;
        while (!byDeadline.isEmpty() && nowNs - byDeadline.first().untilNs() >= 0) {
            expire(byDeadline.first());
        }
        while (!toHold.isEmpty()) {
            CommandId id = toHold.element().id();
            if (!calls.numbers().isOpen(id.number())) {
                toHold.remove();
            } else if (hasLeader && needsHold(toHold.element(), nowNs) && holds.hasRoom()) {
                holds.ask(SessionChange.HOLD, id, new Hold(toHold.remove()));
            } else {
                return;
            }
        }
    }

    private void expire(Reservation unused) {
        byDeadline.remove(unused);
        byNumber.remove(unused.id().number());
        calls.unknownOutcomes().begin(unused.id());
    }

    /** The leader has no room for a command of this session. */
    void onBusy() {
        long nowNs = requester.nowNs;
        Reservation oldest = byNumber.get(calls.numbers().lowest());
        if (oldest == null || !areHoldsRefused) {
            return;
        }
        stalledSinceNs = isStalled ? stalledSinceNs : nowNs;
        isStalled = true;
        if (nowNs - stalledSinceNs >= MAX_STALL_NS && nowNs - oldest.reservedAtNs() >= MAX_STALL_NS) {
            expire(oldest);
        }
    }

    /** A command of this session was applied. */
    void onApplied() {
        isStalled = false;
        holds.forgetLosses();
    }

    private boolean needsHold(Reservation reservation, long nowNs) {
        long later = calls.numbers().next() - reservation.id().number() - 1;
        return later >= HOLD_AFTER_COMMANDS || (later > 0 && nowNs - reservation.reservedAtNs() >= HOLD_AFTER_NS);
    }

    boolean isEmpty() {
        return byNumber.isEmpty();
    }

    /** Handles the reply to a request for a hold. */
    private final class Hold implements SessionRequester.Repeatable {
        private final Reservation reservation;

        Hold(Reservation reservation) {
            this.reservation = reservation;
        }

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            areHoldsRefused = false;
            if (length > 0 && result.getByte(offset) != 0) {
                calls.numbers().close(reservation.id().number(), 1);
            }
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            toHold.addFirst(reservation);
            boolean isLasting = reason == Reason.FAILED || SessionRequester.isDenial(reason);
            areHoldsRefused |= reason == Reason.FAILED;
            holds.pause(isLasting ? SessionRequester.LONG_PAUSE_NS : SessionRequester.PAUSE_NS);
        }
    }
}
