package io.balsa.upgrade;

import io.balsa.api.Command;
import io.balsa.typed.EventType;
import io.balsa.typed.Protocol;
import io.balsa.typed.Table;
import io.balsa.typed.TypedStateMachine;

/** Counts how often each ticket was applied. Writers number their tickets from 0, and send each until it is acknowledged. */
final class Tickets extends TypedStateMachine<Tickets.Ticket, String, String, Tickets.State> {
    static final Protocol<Ticket, String, String> PROTOCOL =
            Protocol.binary(Ticket.class, String.class, String.class).withEvents(Ticket.class);
    static final EventType<Ticket> EVENTS = PROTOCOL.events(Ticket.class);

    /** Has each ticket that was applied. */
    static final String TOPIC = "tickets";

    /** Enough for the tables to be stored as large ones from the start. */
    static final int FIRST_ROWS = 5000;

    record Ticket(String writer, int number) {}

    record Total(long tickets, long letters) {}

    /** The leaves of the first table have slots, and some rows that are objects. Those of the second are packed. */
    record State(Table<Ticket, Integer> times, Table<Integer, Total> byNumber) {}

    Tickets() {
        super(PROTOCOL, State.class, new State(new Table<>(), new Table<>()));
        for (int number = 0; number < FIRST_ROWS; number++) {
            count(new Ticket("first", number));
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
        publish(EVENTS, TOPIC, ticket);
        return count(ticket);
    }

    private String count(Ticket ticket) {
        Total total = state.byNumber().getOrDefault(ticket.number(), new Total(0, 0));
        state.byNumber()
                .put(
                        ticket.number(),
                        new Total(
                                total.tickets() + 1,
                                total.letters() + ticket.writer().length()));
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
