package io.balsa.examples.gateway;

import io.balsa.api.Command;
import io.balsa.typed.Protocol;
import io.balsa.typed.Table;
import io.balsa.typed.TablePage;
import io.balsa.typed.TypedStateMachine;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The quantity of each item. Every change goes to all sessions, and the table is read in pages. */
final class Stock extends TypedStateMachine<Stock.Request, Stock.ReadPage, Stock.Reply, Stock.State> {
    static final Protocol<Request, ReadPage, Reply> PROTOCOL =
            Protocol.binary(Request.class, ReadPage.class, Reply.class);

    /** Keeps a page far below the limit on results, and its query short. */
    static final int PAGE_ROWS = 1_000;

    sealed interface Request {}

    /** Changes nothing. Once it is applied, its caller has a session, and so gets every later change. */
    record Subscribe() implements Request {}

    /** Adds to the quantity of an item, or takes from it. An item without any has no row. */
    record Adjust(long item, int by) implements Request {}

    record Disconnect(long session) implements Request {}

    /** Asks for the rows after that item, or for the first ones. */
    record ReadPage(Optional<Long> after) {}

    sealed interface Reply {}

    record Done() implements Reply {}

    /** Also the message for a change. A quantity of 0 removes the row. */
    record Row(long item, long quantity) implements Reply {}

    record Page(TablePage<Long, Long> quantities) implements Reply {}

    record State(Table<Long, Long> quantities) {}

    Stock() {
        super(PROTOCOL, State.class, new State(new Table<>()));
    }

    @Override
    protected @Nullable String reasonToReject(Request request, Command entry) {
        return switch (request) {
            case Adjust(long item, int by)
            when quantityOf(item) + by < 0 -> "only " + quantityOf(item) + " of item " + item + " are in stock";
            case Subscribe() when !effects().canManageSessions() -> "not every member supports broadcasts yet";
            default -> null;
        };
    }

    @Override
    protected Reply apply(Request request, Command entry) {
        return switch (request) {
            case Subscribe() -> new Done();
            case Adjust(long item, int by) -> set(new Row(item, quantityOf(item) + by));
            case Disconnect(long session) -> {
                effects().endSession(session);
                yield new Done();
            }
        };
    }

    private Row set(Row row) {
        if (row.quantity() == 0) {
            state.quantities().remove(row.item());
        } else {
            state.quantities().put(row.item(), row.quantity());
        }
        sendToAllSessions(row);
        return row;
    }

    @Override
    protected Reply query(ReadPage query) {
        return new Page(TablePage.of(state.quantities(), query.after(), PAGE_ROWS));
    }

    private long quantityOf(long item) {
        return state.quantities().getOrDefault(item, 0L);
    }
}
