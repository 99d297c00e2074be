package io.balsa.examples.gateway;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.Protocol;
import io.balsa.typed.Table;
import io.balsa.typed.TableCopy;
import io.balsa.typed.TablePage;
import io.balsa.typed.TypedStateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongFunction;

/** A {@link Stock} that holds each quantity twice: under a {@link UUID}, and under a record. */
final class KeyedStock extends TypedStateMachine<Stock.Request, KeyedStock.Read, KeyedStock.Reply, KeyedStock.State> {
    static final Protocol<Stock.Request, Read, Reply> PROTOCOL =
            Protocol.binary(Stock.Request.class, Read.class, Reply.class);

    record Place(String shelf, long item) {}

    sealed interface Read {}

    record ReadIds(Optional<UUID> after) implements Read {}

    record ReadPlaces(Optional<Place> after) implements Read {}

    record SplitIds() implements Read {}

    sealed interface Reply {}

    record IdKeys(List<UUID> keys) implements Reply {}

    record Done() implements Reply {}

    record Changed(long item, long quantity) implements Reply {}

    record Ids(TablePage<UUID, Long> page) implements Reply {}

    record Places(TablePage<Place, Long> page) implements Reply {}

    record State(Table<UUID, Long> byId, Table<Place, Long> byPlace) {}

    KeyedStock() {
        super(PROTOCOL, State.class, new State(new Table<>(), new Table<>()));
    }

    /** Half of the ids are negative. */
    static UUID idOf(long item) {
        return new UUID(item * 0x9E3779B97F4A7C15L, item);
    }

    static Place placeOf(long item) {
        return new Place("shelf " + item % 13, item);
    }

    static <K> TableCopy<K, Long> newCopy(
            LongFunction<K> keyOf, Function<Optional<K>, Read> query, Function<Reply, TablePage<K, Long>> pageOf) {
        return new TableCopy<>(PROTOCOL, new Stock.Subscribe(), query, pageOf, (message, changes) -> {
            Changed row = (Changed) message;
            if (row.quantity == 0) {
                changes.remove(keyOf.apply(row.item));
            } else {
                changes.put(keyOf.apply(row.item), row.quantity);
            }
        });
    }

    @Override
    protected Reply apply(Stock.Request request, Command entry) {
        switch (request) {
            case Stock.Subscribe() -> {}
            case Stock.Disconnect(long session) -> effects().endSession(session);
            case Stock.Adjust(long item, int by) -> {
                long quantity = state.byId.getOrDefault(idOf(item), 0L) + by;
                state.byId.compute(idOf(item), (_, _) -> quantity == 0 ? null : quantity);
                state.byPlace.compute(placeOf(item), (_, _) -> quantity == 0 ? null : quantity);
                sendToAllSessions(new Changed(item, quantity));
            }
        }
        return new Done();
    }

    @Override
    protected Reply query(Read read) {
        return switch (read) {
            case ReadIds(var after) -> new Ids(TablePage.of(state.byId, after, Stock.PAGE_ROWS));
            case SplitIds() -> new IdKeys(TablePage.splitKeys(state.byId, 4));
            case ReadPlaces(var after) -> new Places(TablePage.of(state.byPlace, after, Stock.PAGE_ROWS));
        };
    }

    public static void main(String[] args) throws InterruptedException {
        try (RaftNode node = RaftNode.builder(BalsaConfig.load(Path.of(args[0])))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new KeyedStock())
                .start()) {
            if (node.awaitStop() instanceof Throwable failure) {
                throw new IllegalStateException("the node stopped", failure);
            }
        }
    }
}
