package io.balsa.soak;

import io.balsa.api.Command;
import io.balsa.typed.Protocol;
import io.balsa.typed.Table;
import io.balsa.typed.TablePage;
import io.balsa.typed.TypedStateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The state machine. Each command appends to a short-lived list, which shows the order of commands, and advances a counter, which keeps its
 * effect for the whole run. The size of the state is bounded.
 */
final class SoakService
        extends TypedStateMachine<SoakService.Request, SoakService.Query, SoakService.Reply, SoakService.State> {
    static final Protocol<Request, Query, Reply> PROTOCOL = Protocol.binary(Request.class, Query.class, Reply.class);

    /** Enough for a table that is stored in pages. */
    static final int COUNTERS = 8000;

    /** What a slow command or read takes. It waits, so that an overload costs little processor time. */
    static final Duration SLOW_CALL = Duration.ofMillis(5);

    /** A counter wraps around here, and has no row while it is 0. */
    private static final int MODULUS = 8;

    private static final int PAGE_ROWS = 500;

    private final int release;
    private final long lostCommand;

    sealed interface Request {}

    record Append(int list, int element, int counter, String padding) implements Request {}

    record Forget(int listsBelow) implements Request {}

    record Subscribe() implements Request {}

    record SlowCommand(long id) implements Request {
        /** The state has the sum of these, which differs if any command is missing, repeated or extra. */
        long fingerprint() {
            return new SplittableRandom(id).nextLong();
        }
    }

    sealed interface Query {}

    record ReadList(int list) implements Query {}

    record ReadPage(Optional<Integer> after) implements Query {}

    record ReadSummary() implements Query {}

    record SlowRead(long id) implements Query {}

    sealed interface Reply {}

    record Elements(List<Integer> elements, int version) implements Reply {}

    record Done() implements Reply {}

    record Echo(long id) implements Reply {}

    record Page(TablePage<Integer, Integer> page) implements Reply {}

    record Changed(int counter, int value) implements Reply {}

    record Summary(long appends, long checksum, long slowCommands) implements Reply {
        static Summary of(long appends, Map<Integer, Integer> counters, long slowCommands) {
            long checksum = 0;
            for (int counter = 0; counter < COUNTERS; counter++) {
                checksum = 31 * checksum + counters.getOrDefault(counter, 0);
            }
            return new Summary(appends, checksum, slowCommands);
        }
    }

    record State(
            Table<Integer, List<Integer>> lists,
            Table<Integer, Integer> counters,
            TreeSet<Long> subscribers,
            long appends,
            long slowCommands) {}

    /** @param lostCommand the number of an append that every replica acknowledges and drops; 0 for none */
    SoakService(int release, long lostCommand) {
        super(PROTOCOL, State.class, new State(new Table<>(), initialCounters(new Table<>()), new TreeSet<>(), 0, 0));
        this.release = release;
        this.lostCommand = lostCommand;
    }

    static <M extends Map<Integer, Integer>> M initialCounters(M empty) {
        IntStream.range(0, COUNTERS).filter(key -> key % MODULUS != 0).forEach(key -> empty.put(key, key % MODULUS));
        return empty;
    }

    /** Each version has another step, so replicas differ unless a release comes into force at one index. Returns the new value. */
    static int advance(Map<Integer, Integer> counters, int counter, int version) {
        int value = (counters.getOrDefault(counter, 0) + 1 + version % (MODULUS - 1)) % MODULUS;
        if (value == 0) {
            counters.remove(counter);
        } else {
            counters.put(counter, value);
        }
        return value;
    }

    @Override
    public int highestVersion() {
        return release;
    }

    @Override
    protected Reply apply(Request request, Command entry) {
        switch (request) {
            case Append append -> {
                return append(append);
            }
            case SlowCommand command -> {
                long sum = state.slowCommands() + command.fingerprint();
                state = new State(state.lists(), state.counters(), state.subscribers(), state.appends(), sum);
                return slowly(command.id());
            }
            case Forget(int below) -> state.lists().headMap(below).clear();
            case Subscribe() -> state.subscribers().add(entry.session());
        }
        return new Done();
    }

    private Elements append(Append append) {
        int version = effects().versionInForce();
        List<Integer> elements = Stream.concat(list(append.list()).stream(), Stream.of(append.element()))
                .toList();
        state = new State(
                state.lists(), state.counters(), state.subscribers(), state.appends() + 1, state.slowCommands());
        if (state.appends() != lostCommand) {
            state.lists().put(append.list(), elements);
            Changed changed = new Changed(append.counter(), advance(state.counters(), append.counter(), version));
            state.subscribers().removeIf(session -> !send(session, changed));
        }
        return new Elements(elements, version);
    }

    private static Echo slowly(long id) {
        Waits.pause(SLOW_CALL);
        return new Echo(id);
    }

    private List<Integer> list(int number) {
        return state.lists().getOrDefault(number, List.of());
    }

    @Override
    protected Reply query(Query query) {
        return switch (query) {
            case ReadList(int number) -> new Elements(list(number), effects().versionInForce());
            case ReadPage(var after) -> new Page(TablePage.of(state.counters(), after, PAGE_ROWS));
            case ReadSummary() -> Summary.of(state.appends(), state.counters(), state.slowCommands());
            case SlowRead(long id) -> slowly(id);
        };
    }
}
