package io.balsa.archives;

import io.balsa.api.Command;
import io.balsa.typed.Protocol;
import io.balsa.typed.StateType;
import io.balsa.typed.Table;
import io.balsa.typed.TypedStateMachine;
import io.balsa.typed.annotation.Removed;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/** The shop's stock in the nodes of 0.4.0, with a converted state and a second version. */
final class Stock extends TypedStateMachine<Stock.Request, Stock.Question, Stock.Reply, Stock.State> {
    static final Protocol<Request, Question, Reply> PROTOCOL =
            Protocol.binary(Request.class, Question.class, Reply.class);

    private static final int UNITS_PER_CUSTOMER = 10;

    @Removed("Recount")
    sealed interface Request {}

    record Receive(String sku, int units, BigDecimal price) implements Request {}

    record Reserve(String customer, String sku, int units, long holdMs) implements Request {}

    record Buy(long id) implements Request {}

    record Cancel(long id) implements Request {}

    record Watch() implements Request {}

    record Extend(long id, long holdMs) implements Request {}

    sealed interface Question {}

    record Levels() implements Question {}

    record HoldsOf(String customer) implements Question {}

    record Sales() implements Question {}

    sealed interface Reply {}

    record Level(String sku, long change, BigDecimal price, long free, long held, long sold) implements Reply {}

    record Shelf(List<Level> levels) implements Reply {}

    record Held(long id) implements Reply {}

    record Holds(List<Long> ids) implements Reply {}

    record Turnover(BigDecimal amount) implements Reply {}

    record Expired(long id) implements Reply {}

    record Refused(String why) implements Reply {}

    record Limit(int units) implements Reply {}

    record Hold(String customer, String sku, int units, long session) {}

    record Owned(String customer, long id) {}

    record FirstState(
            Table<String, Level> items,
            Table<Long, Hold> holds,
            Table<Owned, Boolean> byCustomer,
            Table<BigDecimal, Long> soldAt,
            TreeSet<Long> watchers) {}

    record State(
            Table<String, Level> items,
            Table<Long, Hold> holds,
            Table<Owned, Integer> byCustomer,
            Table<BigDecimal, Long> soldAt,
            TreeSet<Long> watchers) {}

    Stock() {
        super(
                PROTOCOL,
                StateType.of(FirstState.class).convertedTo(State.class, Stock::convert),
                new State(new Table<>(), new Table<>(), new Table<>(), new Table<>(), new TreeSet<>()));
    }

    private static State convert(FirstState old) {
        Table<Owned, Integer> units = new Table<>();
        for (Owned owned : old.byCustomer().keySet()) {
            units.put(owned, Objects.requireNonNull(old.holds().get(owned.id())).units());
        }
        return new State(old.items(), old.holds(), units, old.soldAt(), old.watchers());
    }

    @Override
    public int highestVersion() {
        return 1;
    }

    @Override
    protected boolean accepts(Request request) {
        return !(request instanceof Receive receive && receive.units() < 1)
                && !(request instanceof Reserve reserve && reserve.units() < 1);
    }

    @Override
    protected Reply apply(Request request, Command entry) {
        return switch (request) {
            case Receive(String sku, int units, BigDecimal price) -> {
                state.items().putIfAbsent(sku, new Level(sku, 0, price, 0, 0, 0));
                yield move(sku, units, 0, 0);
            }
            case Reserve reserve -> reserve(reserve, entry);
            case Buy(long id) -> release(id, true);
            case Cancel(long id) -> release(id, false);
            case Extend(long id, long holdMs) -> {
                effects().schedule(id, entry.clusterTimeMs() + holdMs);
                yield new Held(id);
            }
            case Watch() -> {
                state.watchers().add(entry.session());
                yield query(new Levels());
            }
        };
    }

    private Reply reserve(Reserve reserve, Command entry) {
        int held = state.byCustomer().prefixMap(reserve.customer()).values().stream()
                .mapToInt(units -> units)
                .sum();
        if (effects().versionInForce() >= 1 && held + reserve.units() > UNITS_PER_CUSTOMER) {
            return new Limit(UNITS_PER_CUSTOMER);
        }
        long id = entry.index();
        state.holds().put(id, new Hold(reserve.customer(), reserve.sku(), reserve.units(), entry.session()));
        state.byCustomer().put(new Owned(reserve.customer(), id), reserve.units());
        effects().schedule(id, entry.clusterTimeMs() + reserve.holdMs());
        move(reserve.sku(), -reserve.units(), reserve.units(), 0);
        return new Held(id);
    }

    private Reply release(long id, boolean isSold) {
        Hold hold = state.holds().remove(id);
        if (hold == null) {
            return new Refused("no such reservation");
        }
        state.byCustomer().remove(new Owned(hold.customer(), id));
        effects().cancel(id);
        int units = hold.units();
        Level level = move(hold.sku(), isSold ? 0 : units, -units, isSold ? units : 0);
        if (isSold) {
            state.soldAt().merge(level.price(), (long) units, Long::sum);
        }
        return level;
    }

    private Level move(String sku, long free, long held, long sold) {
        Level old = Objects.requireNonNull(state.items().get(sku));
        Level level =
                new Level(sku, old.change() + 1, old.price(), old.free() + free, old.held() + held, old.sold() + sold);
        state.items().put(sku, level);
        state.watchers().forEach(watcher -> send(watcher, level));
        return level;
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        release(timer, false);
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        state.watchers().remove(session);
    }

    @Override
    protected Reply query(Question question) {
        return switch (question) {
            case Levels() -> new Shelf(List.copyOf(state.items().values()));
            case HoldsOf(String customer) ->
                new Holds(state.byCustomer().prefixMap(customer).keySet().stream()
                        .map(Owned::id)
                        .toList());
            case Sales() ->
                new Turnover(state.soldAt().entrySet().stream()
                        .map(sold -> sold.getKey().multiply(BigDecimal.valueOf(sold.getValue())))
                        .reduce(BigDecimal.ZERO, BigDecimal::add));
        };
    }
}
