package io.balsa.upgrade;

import io.balsa.api.Command;
import io.balsa.typed.Protocol;
import io.balsa.typed.Table;
import io.balsa.typed.TypedStateMachine;

/** Counts how often each ticket was applied. Writers number their tickets from 0, and send each until it is acknowledged. */
final class Tickets extends TypedStateMachine<Tickets.Ticket, String, String, Tickets.State> {
    static final Protocol<Ticket, String, String> PROTOCOL = Protocol.binary(Ticket.class, String.class, String.class);

    /** Enough for the table to be stored as a large one from the start. */
    static final int FIRST_ROWS = 5000;

    record Ticket(String writer, int number) {}

    record State(Table<Ticket, Integer> times) {}

    Tickets() {
        super(PROTOCOL, State.class, new State(new Table<>()));
        for (int number = 0; number < FIRST_ROWS; number++) {
            state.times().put(new Ticket("first", number), 1);
        }
    }

    /** What {@link #query} answers if so many tickets of a writer were each applied once. */
    static String summaryOf(int tickets) {
        return summary(tickets, tickets, tickets - 1);
    }

    private static String summary(int tickets, int applications, int last) {
        return tickets + " tickets up to number " + last + ", applied " + applications + " times";
    }

    @Override
    protected String apply(Ticket ticket, Command entry) {
        return String.valueOf(state.times().merge(ticket, 1, Integer::sum));
    }

    @Override
    protected String query(String writer) {
        var rows = state.times().prefixMap(writer);
        int applications = rows.values().stream().mapToInt(times -> times).sum();
        return summary(
                rows.size(), applications, rows.isEmpty() ? -1 : rows.lastKey().number());
    }
}
