package io.balsa.internal.client;

import io.balsa.api.CommandId;
import java.util.LinkedHashMap;
import java.util.Objects;

/**
 * Ids that callers have reserved and not used yet. Each holds its number open, and with it the results of all later commands, so one that
 * is not used in time is settled as never applied. Loop thread.
 */
final class Reservations {
    private final LinkedHashMap<Long, Reservation> byNumber = new LinkedHashMap<>();
    private final PendingCalls calls;

    private record Reservation(CommandId id, long untilNs) {}

    Reservations(PendingCalls calls) {
        this.calls = calls;
    }

    /** A session and its check in one number. It only has to tell an id from those of other processes. */
    static long keyOf(long session, int check) {
        return session ^ ((long) check << Integer.SIZE);
    }

    CommandId add(long session, int check, long untilNs) {
        CommandId id = new CommandId(session, calls.numbers().take(1), check);
        byNumber.put(id.number(), new Reservation(id, untilNs));
        return id;
    }

    /** Makes a {@link CallForms#RESERVED} a command with its number. @return false when that is not reserved, or no longer */
    boolean use(Request request, long nowNs) {
        Reservation reservation = byNumber.get(request.argument(1));
        if (reservation == null
                || nowNs - reservation.untilNs() >= 0
                || keyOf(reservation.id().session(), reservation.id().check()) != request.argument(0)) {
            return false;
        }
        CommandId id = reservation.id();
        byNumber.remove(id.number());
        request.kind = CallForms.SUBMIT;
        request.isReserved = true;
        request.number = id.number();
        request.session = id.session();
        request.check = id.check();
        return true;
    }

    /** In the order of their numbers, because only the lowest holds anything up. */
    void expire(long nowNs) {
        while (!byNumber.isEmpty() && nowNs - oldest().untilNs() >= 0) {
            calls.unknownOutcomes().begin(oldest().id());
            byNumber.pollFirstEntry();
        }
    }

    private Reservation oldest() {
        return Objects.requireNonNull(byNumber.firstEntry()).getValue();
    }

    boolean isEmpty() {
        return byNumber.isEmpty();
    }
}
