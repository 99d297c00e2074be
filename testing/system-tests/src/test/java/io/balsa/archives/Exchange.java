package io.balsa.archives;

import static java.util.Objects.requireNonNull;

import io.balsa.api.Command;
import io.balsa.typed.Protocol;
import io.balsa.typed.Table;
import io.balsa.typed.TypedStateMachine;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** An exchange, in its second release. It matches by price and time. An order's id is the index of its command, and also its priority and its timer. */
final class Exchange
        extends TypedStateMachine<ExchangeTypes.Request, ExchangeTypes.Question, ExchangeTypes.Reply, Exchange.State>
        implements ExchangeTypes {
    static final Protocol<Request, Question, Reply> PROTOCOL =
            Protocol.binary(Request.class, Question.class, Reply.class);

    private static final Accepted DONE = new Accepted(List.of());
    private static final Balance NOTHING = new Balance(0, 0);

    record Holding(String trader, String asset) {}

    record Price(String symbol, Side side, long price) {}

    record Rank(String symbol, Side side, long rank, long id) {}

    record Order(long id, Ref ref, String symbol, Side side, long price, long open) {
        Order less(long quantity) {
            return new Order(id, ref, symbol, side, price, open - quantity);
        }

        Rank rank() {
            return new Rank(symbol, side, side == Side.BUY ? -price : price, id);
        }

        Holding paysWith() {
            return new Holding(ref.trader(), side == Side.BUY ? CASH : symbol);
        }

        long cost(long quantity) {
            return side == Side.BUY ? price * quantity : quantity;
        }

        boolean takes(long offer) {
            return side == Side.BUY ? offer <= price : offer >= price;
        }
    }

    record State(
            Table<String, Long> maxNotional,
            Table<Holding, Balance> balances,
            Table<Long, Order> orders,
            Table<Ref, Long> byRef,
            Table<Rank, Boolean> book,
            Table<Price, Long> levels,
            Table<String, Long> counters,
            Topics topics) {}

    /** Each topic numbers its events, and keeps the newest. */
    record Topics(Table<String, Long> last, Table<Position, News> kept, Table<Listener, Boolean> listeners) {
        static final int KEPT = 100_000;

        record Position(String topic, long number) {}

        record Listener(String topic, long session) {}

        static Topics empty() {
            return new Topics(new Table<>(), new Table<>(), new Table<>());
        }

        void subscribe(String topic, long session) {
            listeners.put(new Listener(topic, session), true);
        }

        void forget(long session) {
            listeners.keySet().removeIf(listener -> listener.session() == session);
        }

        void publish(String topic, News news, BiConsumer<Long, Event> send) {
            var event = new Event(topic, requireNonNull(last.merge(topic, 1L, Long::sum)), news);
            kept.put(new Position(topic, event.number()), news);
            kept.remove(new Position(topic, event.number() - KEPT));
            listeners.prefixMap(topic).keySet().forEach(listener -> send.accept(listener.session(), event));
        }

        Events since(Since since) {
            List<Event> events = kept
                    .subMap(
                            new Position(since.topic(), since.after()),
                            false,
                            new Position(since.topic(), Long.MAX_VALUE),
                            true)
                    .entrySet()
                    .stream()
                    .limit(Math.clamp(since.most(), 0, 1_000))
                    .map(row -> new Event(since.topic(), row.getKey().number(), row.getValue()))
                    .toList();
            return new Events(events, last.getOrDefault(since.topic(), 0L));
        }
    }

    Exchange() {
        super(
                PROTOCOL,
                State.class,
                new State(
                        new Table<>(),
                        new Table<>(),
                        new Table<>(),
                        new Table<>(),
                        new Table<>(),
                        new Table<>(),
                        new Table<>(),
                        Topics.empty()));
    }

    @Override
    protected Reply apply(Request request, Command entry) {
        return switch (request) {
            case Open(String symbol, long maxNotional) -> {
                state.maxNotional().put(symbol, maxNotional);
                yield DONE;
            }
            case Deposit(String trader, String asset, long amount) -> {
                move(new Holding(trader, asset), amount, 0);
                yield DONE;
            }
            case Place place -> place(place, entry);
            case Replace replace ->
                find(replace.ref()) instanceof Order order
                        ? replace(order, replace, entry)
                        : new Refused(Why.NO_SUCH_ORDER);
            case Cancel(Ref ref) ->
                find(ref) instanceof Order order ? withdraw(order, Status.CANCELLED) : new Refused(Why.NO_SUCH_ORDER);
            case CancelAll(String trader) -> {
                List.copyOf(state.byRef().prefixMap(trader).values())
                        .forEach(id -> withdraw(requireNonNull(state.orders().get(id)), Status.CANCELLED));
                yield DONE;
            }
            case Subscribe(String topic) -> {
                state.topics().subscribe(topic, entry.session());
                yield DONE;
            }
        };
    }

    private Ack place(Place place, Command entry) {
        var order =
                new Order(entry.index(), place.ref(), place.symbol(), place.side(), place.price(), place.quantity());
        long deadline = place.goodTill().map(Instant::toEpochMilli).orElse(0L);
        Why why = state.byRef().containsKey(place.ref())
                ? Why.REF_IN_USE
                : place.goodTill().isPresent() && deadline <= entry.clusterTimeMs() ? Why.TOO_LATE : risk(order, 0);
        return why != null ? new Refused(why) : enter(order, Status.NEW, deadline, place.isImmediate());
    }

    /** Only a smaller quantity at the same price keeps its place. */
    private Ack replace(Order old, Replace replace, Command entry) {
        if (replace.price() == old.price() && replace.quantity() <= old.open()) {
            shrink(old, old.open() - replace.quantity());
            report(old, Status.REPLACED, old.price(), replace.quantity());
            return DONE;
        }
        var order = new Order(entry.index(), old.ref(), old.symbol(), old.side(), replace.price(), replace.quantity());
        if (risk(order, old.cost(old.open())) instanceof Why why) {
            return new Refused(why);
        }
        long deadline = effects().deadlineMs(old.id());
        shrink(old, old.open());
        return enter(order, Status.REPLACED, deadline, false);
    }

    private @Nullable Why risk(Order order, long freed) {
        Long limit = state.maxNotional().get(order.symbol());
        return limit == null
                ? Why.NO_SUCH_SYMBOL
                : order.price() * order.open() > limit
                        ? Why.TOO_LARGE
                        : order.cost(order.open())
                                        > state.balances()
                                                        .getOrDefault(order.paysWith(), NOTHING)
                                                        .free()
                                                + freed
                                ? Why.NO_FUNDS
                                : null;
    }

    private Ack enter(Order order, Status status, long deadline, boolean isImmediate) {
        report(order, status, order.price(), order.open());
        List<Trade> trades = new ArrayList<>();
        var opposite = state.book().prefixMap(order.symbol(), order.side() == Side.BUY ? Side.SELL : Side.BUY);
        while (order.open() > 0 && opposite.firstEntry() instanceof Map.Entry<Rank, Boolean> best) {
            Order maker = requireNonNull(state.orders().get(best.getKey().id()));
            if (!order.takes(maker.price())) {
                break;
            } else if (maker.ref().trader().equals(order.ref().trader())) {
                withdraw(maker, Status.CANCELLED); // nobody trades with itself
            } else {
                trades.add(trade(maker, order));
                order = order.less(trades.getLast().quantity());
            }
        }
        if (order.open() > 0 && isImmediate) {
            report(order, Status.CANCELLED, order.price(), order.open());
        } else if (order.open() > 0) {
            rest(order, deadline);
        }
        return new Accepted(trades);
    }

    private Trade trade(Order maker, Order taker) {
        long quantity = Math.min(maker.open(), taker.open());
        var trade = new Trade(
                requireNonNull(state.counters().merge("trades", 1L, Long::sum)),
                maker.symbol(),
                maker.price(),
                quantity,
                maker.id(),
                taker.id());
        publish(trade.symbol(), trade);
        shrink(maker, quantity);
        for (Order party : List.of(maker, taker)) {
            long bought = party.side() == Side.BUY ? quantity : -quantity;
            move(new Holding(party.ref().trader(), trade.symbol()), bought, 0);
            move(new Holding(party.ref().trader(), CASH), -bought * trade.price(), 0);
            report(party, Status.TRADED, trade.price(), quantity);
        }
        return trade;
    }

    private void rest(Order order, long deadline) {
        state.orders().put(order.id(), order);
        state.byRef().put(order.ref(), order.id());
        state.book().put(order.rank(), true);
        hold(order, order.open());
        if (deadline != 0) {
            effects().schedule(order.id(), deadline);
        }
    }

    private void shrink(Order order, long quantity) {
        hold(order, -quantity);
        if (quantity < order.open()) {
            state.orders().put(order.id(), order.less(quantity));
        } else {
            state.orders().remove(order.id());
            state.byRef().remove(order.ref());
            state.book().remove(order.rank());
            effects().cancel(order.id());
        }
    }

    private Ack withdraw(Order order, Status status) {
        shrink(order, order.open());
        report(order, status, order.price(), order.open());
        return DONE;
    }

    /** What rests in the book has its funds held, and shows in its level. */
    private void hold(Order order, long quantity) {
        move(order.paysWith(), -order.cost(quantity), order.cost(quantity));
        Long left = state.levels()
                .merge(
                        new Price(order.symbol(), order.side(), order.price()),
                        quantity,
                        (a, b) -> a + b == 0 ? null : a + b);
        publish(order.symbol(), new Level(order.side(), order.price(), left == null ? 0 : left));
    }

    private void move(Holding holding, long free, long held) {
        state.balances()
                .merge(
                        holding,
                        new Balance(free, held),
                        (a, b) -> new Balance(a.free() + b.free(), a.held() + b.held()));
    }

    private @Nullable Order find(Ref ref) {
        return state.byRef().get(ref) instanceof Long id ? state.orders().get(id) : null;
    }

    private void report(Order order, Status status, long price, long quantity) {
        publish(
                order.ref().trader(),
                new Report(order.ref().number(), status, order.symbol(), order.side(), price, quantity));
    }

    private void publish(String topic, News news) {
        state.topics().publish(topic, news, this::send);
    }

    @Override
    public void onTimer(long id, long index, long clusterTimeMs) {
        withdraw(requireNonNull(state.orders().get(id)), Status.EXPIRED);
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        state.topics().forget(session);
    }

    @Override
    protected Reply query(Question question) {
        return switch (question) {
            case Depth(String symbol) ->
                new Levels(state.levels().prefixMap(symbol).entrySet().stream()
                        .limit(1_000)
                        .map(level ->
                                new Level(level.getKey().side(), level.getKey().price(), level.getValue()))
                        .toList());
            case Funds(String trader) -> {
                var byAsset = new TreeMap<String, Balance>();
                state.balances().prefixMap(trader).forEach((holding, balance) -> byAsset.put(holding.asset(), balance));
                yield new Balances(byAsset);
            }
            case Deadline(Ref ref) ->
                new Expiry(find(ref) instanceof Order order ? effects().deadlineMs(order.id()) : -1);
            case Count() -> new Counts(state.orders().size(), state.counters().getOrDefault("trades", 0L));
            case Since since -> state.topics().since(since);
        };
    }
}
