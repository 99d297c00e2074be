package io.balsa.examples.orderbook;

import io.balsa.api.Command;
import io.balsa.api.Identity;
import io.balsa.examples.orderbook.MarketEvent.Trade;
import io.balsa.examples.orderbook.Reply.Cancelled;
import io.balsa.examples.orderbook.Reply.Expired;
import io.balsa.examples.orderbook.Reply.Invalid;
import io.balsa.examples.orderbook.Reply.NoOrderAt;
import io.balsa.examples.orderbook.Reply.NotFound;
import io.balsa.examples.orderbook.Reply.Placed;
import io.balsa.examples.orderbook.Reply.Traded;
import io.balsa.examples.orderbook.Request.Cancel;
import io.balsa.examples.orderbook.Request.Place;
import io.balsa.examples.orderbook.Request.Withdraw;
import io.balsa.typed.EventType;
import io.balsa.typed.Protocol;
import io.balsa.typed.StateType;
import io.balsa.typed.TypedStateMachine;
import java.time.Duration;

/** The state machine: a {@link Book} with expiry, cancel on disconnect, messages to the owners of orders, and trades for everyone. */
final class OrderBook extends TypedStateMachine<Request, OrderBook.Best, Reply, Book> {
    static final Protocol<Request, Best, Reply> PROTOCOL =
            Protocol.binary(Request.class, Best.class, Reply.class).withEvents(MarketEvent.class);
    static final EventType<MarketEvent> EVENTS = PROTOCOL.events(MarketEvent.class);
    static final StateType<Book> STATE = StateType.of(EarlierBook.class).convertedTo(Book.class, EarlierBook::toBook);

    /** The topic of all trades. */
    static final String TRADES = "trades";

    /** The most orders per side that a query returns. */
    static final int MAX_DEPTH = 1000;

    private static final Duration MAX_TIME_TO_LIVE = Duration.ofDays(365);

    /** The query for the best orders. */
    record Best(int perSide) {}

    OrderBook() {
        super(PROTOCOL, STATE, Book.empty());
    }

    @Override
    protected Reply apply(Request request, Command entry) {
        return switch (request) {
            case Place place -> place(place, entry);
            case Cancel(long orderId) -> cancel(orderId);
            case Withdraw(Side side, int price) ->
                state.newestOf(entry.session(), side, price).map(this::cancel).orElse(new NoOrderAt(side, price));
        };
    }

    /** Validates before it changes anything, and never throws: an exception would stop every replica. */
    private Reply place(Place place, Command entry) {
        if (place.price() <= 0 || place.quantity() <= 0) {
            return new Invalid("the price and the quantity must be positive");
        }
        Duration timeToLive = place.timeToLive().orElse(MAX_TIME_TO_LIVE);
        if (!timeToLive.isPositive() || timeToLive.compareTo(MAX_TIME_TO_LIVE) > 0) {
            return new Invalid("the time to live must be positive, and at most 365 days");
        }
        // The log index is unique, increasing and the same on every replica. It is the id, the time priority and the
        // timer.
        long id = entry.index();
        Order order = new Order(
                id, place.side(), place.price(), place.quantity(), entry.session(), place.cancelOnDisconnect());
        Placed placed = state.place(order, (resting, quantity) -> onTrade(id, resting, quantity));
        if (placed.open() > 0 && place.timeToLive().isPresent()) {
            effects().schedule(id, entry.clusterTimeMs() + timeToLive.toMillis());
        }
        return placed;
    }

    private void onTrade(long incoming, Order resting, int quantity) {
        if (resting.quantity() == 0) {
            effects().cancel(resting.id());
        }
        send(resting.session(), new Traded(resting.id(), resting.price(), quantity, resting.quantity()));
        long buyOrder = resting.side() == Side.BUY ? resting.id() : incoming;
        long sellOrder = resting.side() == Side.SELL ? resting.id() : incoming;
        publish(EVENTS, TRADES, new Trade(buyOrder, sellOrder, resting.price(), quantity));
    }

    private Reply cancel(long orderId) {
        effects().cancel(orderId);
        return state.remove(orderId) == null ? new NotFound(orderId) : new Cancelled(orderId);
    }

    @Override
    public void onTimer(long orderId, long index, long clusterTimeMs) {
        Order expired = state.remove(orderId);
        if (expired != null) {
            send(expired.session(), new Expired(orderId));
        }
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        state.endingWith(session).forEach(this::cancel);
    }

    @Override
    protected boolean allowsTopic(String topic, Identity reader) {
        return topic.equals(TRADES);
    }

    @Override
    protected Reply query(Best best) {
        return state.best(Math.clamp(best.perSide(), 0, MAX_DEPTH));
    }
}
