package io.balsa.archives;

import static java.util.Objects.requireNonNull;

import io.balsa.api.Command;
import io.balsa.api.Identity;
import io.balsa.api.TimeReset;
import io.balsa.typed.Protocol;
import io.balsa.typed.StateType;
import io.balsa.typed.Table;
import io.balsa.typed.TypedStateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Parcel lockers, in their second release. A parcel has a stage in place of an optional digest, can be extended, and is blocked after three wrong codes. */
final class Lockers extends TypedStateMachine<Lockers.Request, Lockers.Question, Lockers.Reply, Lockers.State> {
    static final Protocol<Request, Question, Reply> PROTOCOL =
            Protocol.binary(Request.class, Question.class, Reply.class);
    static final StateType<State> STATE =
            StateType.of(FirstState.class).convertedTo(State.class, FirstState::converted);

    private static final int MAX_WRONG_CODES = 3;

    enum Size {
        SMALL,
        MEDIUM,
        LARGE
    }

    record Door(String locker, Size size, int number) {}

    /** A request that repeats its caller's key gets the first reply again. */
    record Request(String key, Action action) {
        Request {
            require(key.matches("[\\w-]{1,64}"), "a key has 1 to 64 letters, digits and hyphens");
        }
    }

    sealed interface Action {}

    record Install(String locker, Size size, int count) implements Action {
        Install {
            require(count > 0 && count <= 5_000, "1 to 5,000 compartments");
        }
    }

    record Retain(Duration receipts) implements Action {
        Retain {
            requireSensible(receipts);
        }
    }

    record Reserve(String customer, String locker, Size size, Duration hold) implements Action {
        Reserve {
            requireSensible(hold);
        }
    }

    record Deposit(long parcel, String digest, Duration keep) implements Action {
        Deposit {
            requireSensible(keep);
        }
    }

    record Pickup(long parcel, String digest) implements Action {}

    record Cancel(long parcel) implements Action {}

    record Extend(long parcel, Duration keep) implements Action {
        Extend {
            requireSensible(keep);
        }
    }

    sealed interface Question {}

    record OfCustomer(String customer) implements Question {}

    record ReplyAt(long index) implements Question {}

    record Count() implements Question {}

    enum Why {
        FULL,
        NO_SUCH_PARCEL,
        WRONG_STAGE,
        WRONG_CODE,
        KEY_REUSED,
        NO_RECEIPT,
        BLOCKED
    }

    sealed interface Reply {}

    record Done() implements Reply {}

    record Assigned(long parcel, Door door, long deadlineMs) implements Reply {}

    record Refused(Why why) implements Reply {}

    record Parcels(List<Assigned> parcels) implements Reply {}

    record Counts(int free, int parcels, int indexed, int receipts) implements Reply {}

    sealed interface Stage {}

    record Held() implements Stage {}

    record Stored(String digest, int wrongCodes) implements Stage {}

    record Parcel(String customer, Door door, long deadlineMs, Stage stage) {}

    record Owned(String customer, long parcel) {}

    record Key(String caller, String key) {}

    record Receipt(Key key, Action action, Reply reply) {}

    record State(
            Table<Door, Boolean> free,
            Table<Long, Parcel> parcels,
            Table<Owned, Boolean> byCustomer,
            Table<Key, Long> indexByKey,
            Table<Long, Receipt> receipts,
            Duration retention) {}

    record FirstParcel(String customer, Door door, long deadlineMs, Optional<String> digest) {}

    record FirstState(
            Table<Door, Boolean> free,
            Table<Long, FirstParcel> parcels,
            Table<Owned, Boolean> byCustomer,
            Table<Key, Long> indexByKey,
            Table<Long, Receipt> receipts,
            Duration retention) {
        State converted() {
            Table<Long, Parcel> staged = new Table<>();
            parcels.forEach((id, old) -> staged.put(
                    id,
                    new Parcel(
                            old.customer(),
                            old.door(),
                            old.deadlineMs(),
                            old.digest()
                                    .<Stage>map(digest -> new Stored(digest, 0))
                                    .orElse(new Held()))));
            return new State(free, staged, byCustomer, indexByKey, receipts, retention);
        }
    }

    Lockers() {
        super(
                PROTOCOL,
                STATE,
                new State(
                        new Table<>(), new Table<>(), new Table<>(), new Table<>(), new Table<>(), Duration.ofDays(1)));
    }

    @Override
    public int highestVersion() {
        return 1;
    }

    @Override
    protected @Nullable String reasonToReject(Request request, Command entry) {
        boolean isOperator = entry.caller() == null || entry.caller().role().includes(Identity.Role.OPERATE);
        return !isOperator && (request.action() instanceof Install || request.action() instanceof Retain)
                ? "only an operator may do that"
                : null;
    }

    @Override
    protected Reply apply(Request request, Command entry) {
        Key key = new Key(entry.caller() == null ? "" : entry.caller().name(), request.key());
        if (state.indexByKey().get(key) instanceof Long index) {
            Receipt first = requireNonNull(state.receipts().get(index));
            return first.action().equals(request.action()) ? first.reply() : new Refused(Why.KEY_REUSED);
        }
        Reply reply = act(request.action(), entry.index(), entry.clusterTimeMs());
        state.indexByKey().put(key, entry.index());
        state.receipts().put(entry.index(), new Receipt(key, request.action(), reply));
        effects()
                .schedule(
                        -entry.index(),
                        entry.clusterTimeMs() + state.retention().toMillis()); // the index itself is the parcel's timer
        return reply;
    }

    private Reply act(Action action, long index, long now) {
        return switch (action) {
            case Install(String locker, Size size, int count) -> {
                for (int number = 0; number < count; number++) {
                    state.free().putIfAbsent(new Door(locker, size, number), true);
                }
                yield new Done();
            }
            case Retain(Duration receipts) -> {
                state = new State(
                        state.free(),
                        state.parcels(),
                        state.byCustomer(),
                        state.indexByKey(),
                        state.receipts(),
                        receipts);
                yield new Done();
            }
            case Reserve reserve -> reserve(reserve, index, now);
            case Deposit deposit -> deposit(deposit, now);
            case Pickup(long id, String digest) -> pickUp(id, digest);
            case Cancel(long id) ->
                switch (state.parcels().get(id)) {
                    case null -> new Refused(Why.NO_SUCH_PARCEL);
                    case Parcel parcel -> parcel.stage() instanceof Stored ? new Refused(Why.WRONG_STAGE) : remove(id);
                };
            case Extend(long id, Duration keep) ->
                switch (state.parcels().get(id)) {
                    case null -> new Refused(Why.NO_SUCH_PARCEL);
                    case Parcel parcel ->
                        store(
                                id,
                                new Parcel(
                                        parcel.customer(),
                                        parcel.door(),
                                        Math.max(parcel.deadlineMs(), now + keep.toMillis()),
                                        parcel.stage()));
                };
        };
    }

    private Reply reserve(Reserve request, long index, long now) {
        long deadlineMs = now + request.hold().toMillis();
        return state.free().prefixMap(request.locker()).entrySet().stream()
                .filter(row -> row.getValue() && row.getKey().size().compareTo(request.size()) >= 0)
                .findFirst()
                .map(row -> store(index, new Parcel(request.customer(), row.getKey(), deadlineMs, new Held())))
                .orElse(new Refused(Why.FULL));
    }

    private Reply deposit(Deposit request, long now) {
        Parcel parcel = state.parcels().get(request.parcel());
        if (parcel == null) {
            return new Refused(Why.NO_SUCH_PARCEL);
        } else if (parcel.stage() instanceof Stored) {
            return new Refused(Why.WRONG_STAGE);
        }
        long deadlineMs = now + request.keep().toMillis();
        Stage stored = new Stored(request.digest(), 0);
        return store(request.parcel(), new Parcel(parcel.customer(), parcel.door(), deadlineMs, stored));
    }

    private Reply pickUp(long id, String digest) {
        Parcel parcel = state.parcels().get(id);
        if (parcel == null) {
            return new Refused(Why.NO_SUCH_PARCEL);
        } else if (!(parcel.stage() instanceof Stored stored)) {
            return new Refused(Why.WRONG_STAGE);
        } else if (stored.wrongCodes() >= MAX_WRONG_CODES) {
            return new Refused(Why.BLOCKED);
        } else if (stored.digest().equals(digest)) {
            return remove(id);
        } else if (effects().versionInForce() >= 1) {
            Stage counted = new Stored(stored.digest(), stored.wrongCodes() + 1);
            store(id, new Parcel(parcel.customer(), parcel.door(), parcel.deadlineMs(), counted));
        }
        return new Refused(Why.WRONG_CODE);
    }

    private Reply store(long id, Parcel parcel) {
        state.free().put(parcel.door(), false);
        state.parcels().put(id, parcel);
        state.byCustomer().put(new Owned(parcel.customer(), id), true);
        effects().schedule(id, parcel.deadlineMs());
        return assigned(id);
    }

    private Reply remove(long id) {
        Parcel parcel = requireNonNull(state.parcels().remove(id));
        state.free().put(parcel.door(), true);
        state.byCustomer().remove(new Owned(parcel.customer(), id));
        effects().cancel(id);
        return new Done();
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        if (timer < 0) {
            state.indexByKey()
                    .remove(requireNonNull(state.receipts().remove(-timer)).key());
        } else {
            remove(timer);
        }
    }

    @Override
    public void onTimeReset(TimeReset reset) {
        state.parcels()
                .replaceAll((_, parcel) -> new Parcel(
                        parcel.customer(), parcel.door(), reset.deadlineMs(parcel.deadlineMs()), parcel.stage()));
    }

    @Override
    protected Reply query(Question question) {
        return switch (question) {
            case OfCustomer(String customer) ->
                new Parcels(state.byCustomer().prefixMap(customer).keySet().stream()
                        .limit(100)
                        .map(key -> assigned(key.parcel()))
                        .toList());
            case ReplyAt(long index) ->
                state.receipts().get(index) instanceof Receipt receipt ? receipt.reply() : new Refused(Why.NO_RECEIPT);
            case Count() ->
                new Counts(
                        state.free().size() - state.parcels().size(),
                        state.parcels().size(),
                        state.byCustomer().size(),
                        state.receipts().size());
        };
    }

    private Assigned assigned(long id) {
        Parcel parcel = requireNonNull(state.parcels().get(id));
        return new Assigned(id, parcel.door(), parcel.deadlineMs());
    }

    /** An overflow of {@code toMillis} in {@code apply} would stop every replica. */
    private static void requireSensible(Duration duration) {
        require(duration.isPositive() && duration.toDays() <= 36_500, "a duration is positive, and at most a century");
    }

    private static void require(boolean holds, String rule) {
        if (!holds) {
            throw new IllegalArgumentException(rule);
        }
    }
}
