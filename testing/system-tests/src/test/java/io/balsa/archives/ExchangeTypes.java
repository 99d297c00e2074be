package io.balsa.archives;

import io.balsa.api.Command.Returns;
import io.balsa.typed.annotation.Default;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** The types of {@link Exchange}, whose second release adds Place.isImmediate and CancelAll. A topic is a symbol or the name of a trader. */
interface ExchangeTypes {
    String CASH = "EUR";

    enum Side {
        BUY,
        SELL
    }

    enum Status {
        NEW,
        REPLACED,
        TRADED,
        CANCELLED,
        EXPIRED
    }

    enum Why {
        NO_SUCH_SYMBOL,
        NO_SUCH_ORDER,
        REF_IN_USE,
        TOO_LARGE,
        NO_FUNDS,
        TOO_LATE
    }

    /** A trader's own name for an order. */
    record Ref(String trader, long number) {}

    sealed interface Request {}

    record Open(String symbol, long maxNotional) implements Request, Returns<Ack> {}

    record Deposit(String trader, String asset, long amount) implements Request, Returns<Ack> {
        public Deposit {
            requireSane(amount);
        }
    }

    record Place(
            Ref ref,
            String symbol,
            Side side,
            long price,
            long quantity,
            Optional<Instant> goodTill,
            @Default("false") boolean isImmediate)
            implements Request, Returns<Ack> {
        public Place {
            requireSane(price);
            requireSane(quantity);
        }
    }

    record Replace(Ref ref, long price, long quantity) implements Request, Returns<Ack> {
        public Replace {
            requireSane(price);
            requireSane(quantity);
        }
    }

    record Cancel(Ref ref) implements Request, Returns<Ack> {}

    record CancelAll(String trader) implements Request, Returns<Ack> {}

    record Subscribe(String topic) implements Request, Returns<Ack> {}

    sealed interface Question {}

    record Depth(String symbol) implements Question, Returns<Levels> {}

    record Funds(String trader) implements Question, Returns<Balances> {}

    record Deadline(Ref ref) implements Question, Returns<Expiry> {}

    record Count() implements Question, Returns<Counts> {}

    record Since(String topic, long after, int most) implements Question, Returns<Events> {}

    sealed interface Reply {}

    sealed interface Ack extends Reply {}

    record Accepted(List<Trade> trades) implements Ack {}

    record Refused(Why why) implements Ack {}

    record Levels(List<Level> levels) implements Reply {}

    record Balances(SortedMap<String, Balance> byAsset) implements Reply {}

    record Expiry(long atMs) implements Reply {}

    record Counts(long orders, long trades) implements Reply {}

    record Events(List<Event> events, long last) implements Reply {}

    record Event(String topic, long number, News news) implements Reply {}

    record Balance(long free, long held) {}

    sealed interface News {}

    record Report(long ref, Status status, String symbol, Side side, long price, long quantity) implements News {}

    record Trade(long id, String symbol, long price, long quantity, long makerOrder, long takerOrder) implements News {}

    record Level(Side side, long price, long quantity) implements News {}

    private static void requireSane(long number) {
        if (number <= 0 || number > 1_000_000_000) {
            throw new IllegalArgumentException(number + " is not between 1 and a billion");
        }
    }
}
