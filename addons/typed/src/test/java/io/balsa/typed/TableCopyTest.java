package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeException;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.simulator.TestDriver;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test decides when each call is executed, and when its outcome and each message arrive. */
@Timeout(120)
@ParameterizedClass
@ValueSource(booleans = {true, false})
class TableCopyTest {
    private static final int PAGE_ROWS = 3;
    private static final long POISON = -1;

    record Key(String shelf, UUID id) {}

    sealed interface Request {}

    sealed interface Reply {}

    record Subscribe() implements Request, Reply {}

    /** A value of 0 removes the row. */
    record Write(Key key, long value) implements Request, Reply {}

    sealed interface Query {}

    record Read(Optional<Key> after) implements Query {}

    record Split(int ranges) implements Query {}

    record Keys(List<Key> keys) implements Reply {}

    record Page(TablePage<Key, Long> page) implements Reply {}

    record State(Table<Key, Long> rows) {}

    private record Call(boolean isQuery, byte[] bytes, CompletableFuture<Outcome> outcome) {}

    private final Protocol<Request, Query, Reply> protocol;
    private final TestDriver<byte[], byte[], byte[]> driver;
    private final TableCopy<Key, Long> copy;
    private final Table<Key, Long> expected = new Table<>();
    private final Deque<Call> calls = new ArrayDeque<>();
    private final Deque<Runnable> outcomes = new ArrayDeque<>();
    private final Deque<Runnable> messages = new ArrayDeque<>();
    private final ReplicatedStateMachine cluster = (ReplicatedStateMachine) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {ReplicatedStateMachine.class}, (_, method, arguments) -> {
                boolean isQuery = method.getName().equals("query");
                calls.add(new Call(isQuery, isQuery ? (byte[]) arguments[0] : new byte[0], new CompletableFuture<>()));
                return calls.getLast().outcome;
            });
    private long index;
    private boolean isSubscribed;

    TableCopyTest(boolean isBinary) {
        protocol = isBinary
                ? Protocol.binary(Request.class, Query.class, Reply.class)
                : Protocol.of(Request.class, Query.class, Reply.class);
        driver = TestDriver.of(() -> new Shelves(protocol));
        copy = new TableCopy<>(
                protocol, new Subscribe(), Read::new, answer -> ((Page) answer).page, (message, changes) -> {
                    Write write = (Write) message;
                    if (write.value == POISON) {
                        throw new IllegalStateException("poison");
                    } else if (write.value == 0) {
                        changes.remove(write.key);
                    } else {
                        changes.put(write.key, write.value);
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3, 40})
    void inAnyOrderOfArrivalNoRowGoesBackAndTheCopyEndsEqual(int ranges) throws InterruptedException {
        if (ranges > 0) {
            readInRanges(ranges);
        }
        Random random = new Random(1);
        for (int round = 0; round < 100; round++) {
            for (int step = 0; step < 100; step++) {
                if (step == 0 || random.nextInt(100) == 0) {
                    endSession();
                }
                switch (random.nextInt(5)) {
                    case 0 -> write(random.nextInt(-8, 8), random.nextInt(3) == 0 ? 0 : index + 1);
                    case 1 -> executeCall();
                    case 2 -> deliver(outcomes);
                    case 3 -> deliver(messages);
                    default -> {
                        Table<Key, Long> before = copy.toTable();
                        poll();
                        copy.rows()
                                .forEach((key, value) ->
                                        assertThat(value).isGreaterThanOrEqualTo(before.getOrDefault(key, 0L)));
                    }
                }
            }
            assertEndsEqual();
        }
    }

    @Test
    void eachRoundTripCarriesAPageOfEveryRange() throws InterruptedException {
        int pages = 400;
        for (int item = 0; item < pages * PAGE_ROWS; item++) {
            write(item, 1);
        }
        readInRanges(8);

        int roundTrips = 0;
        for (poll(); !copy.isComplete(); poll()) {
            assertThat(calls).hasSizeBetween(1, 8);
            answerAll();
            roundTrips++;
        }

        assertThat(roundTrips).isBetween(pages / 8, pages / 4);
        assertThat(copy.rows()).isEqualTo(expected);
    }

    @Test
    void aRangeWhosePageFailedIsReadAgainWithTheChangesOfThatTime() throws InterruptedException {
        for (int item = 0; item < 30; item++) {
            write(item, 1);
        }
        readInRanges(3);
        for (int call = 0; call < 2; call++) {
            awaitCall();
            answerAll();
        }
        awaitCall();
        assertThat(calls).hasSize(3);

        calls.remove().outcome.complete(new Outcome.NotAppended(Reason.NO_LEADER));
        answerAll();
        for (int item = 0; item < 30; item++) {
            write(item, item % 3);
            deliver(messages);
        }

        assertEndsEqual();
    }

    @Test
    void aServiceThatLacksTheQueryForSplitKeysIsReadInOneRange() throws InterruptedException {
        record Earlier() {}
        for (int item = 0; item < 10; item++) {
            write(item, 1);
        }
        copy.inRanges(Protocol.of(Request.class, Earlier.class, Reply.class), new Earlier(), _ -> {
            throw new AssertionError("the query was answered");
        });

        assertEndsEqual();
    }

    private void readInRanges(int ranges) {
        copy.inRanges(protocol, new Split(ranges), answer -> ((Keys) answer).keys);
    }

    private void answerAll() {
        while (!calls.isEmpty()) {
            executeCall();
            deliver(outcomes);
        }
    }

    @Test
    void rowsRemainAfterAGapUntilTheirPageReplacesThem() throws InterruptedException {
        write(1, 1);
        assertEndsEqual();
        Table<Key, Long> before = copy.toTable();

        endSession();
        write(1, 0);
        deliver(messages);
        assertThat(copy.isComplete()).isFalse();
        assertThat(poll()).isTrue();
        assertThat(copy.rows()).hasSize(1);

        assertEndsEqual();
        assertThat(before).hasSize(1);
        assertThat(poll()).isFalse();
    }

    @Test
    void aFullQueueIsAGap() throws InterruptedException {
        copy.maxQueuedMessages(2);
        assertEndsEqual();
        for (int item = 0; item < 3; item++) {
            assertThat(copy.isComplete()).isTrue();
            write(item, 1);
            deliver(messages);
        }

        assertThat(copy.isComplete()).isFalse();
        assertEndsEqual();
    }

    @Test
    void aMessageWhoseFunctionThrowsIsAGap() throws InterruptedException {
        assertEndsEqual();
        write(1, POISON);
        deliver(messages);

        assertThatThrownBy(this::poll).hasMessage("poison");
        assertEndsEqual();
    }

    @Test
    void failedCallsAreRepeatedAndLastingFailuresAreThrown() throws InterruptedException {
        write(1, 1);
        endNextCall(new Outcome.Unknown(Reason.DEADLINE));
        assertThatThrownBy(() -> endNextCall(new Outcome.Applied(1, 1, "-banned".getBytes(StandardCharsets.UTF_8))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageEndingWith("banned");
        awaitCall();
        executeCall();
        deliver(outcomes);
        endNextCall(new Outcome.NotAppended(Reason.NO_LEADER));
        assertThatThrownBy(() -> endNextCall(new Outcome.NotAppended(Reason.TOO_LARGE)))
                .isInstanceOf(OutcomeException.class);

        assertEndsEqual();
    }

    @Test
    void pagesThatCannotBeMergedAreRefused() {
        Table<Long, Long> table = new Table<>(Map.of(1L, 1L, 2L, 2L));
        MergedRows<Long, Long> merged = new MergedRows<>();
        TablePage<Long, Long> first = TablePage.of(table, Optional.empty(), 1);
        merged.onPage(merged.unread().getFirst(), 1, first);

        assertThatThrownBy(() -> merged.onPage(merged.unread().getFirst(), 2, first))
                .hasMessageContaining("only later keys");
        assertThatThrownBy(() -> TablePage.of(table.descendingMap(), Optional.empty(), 2))
                .hasMessageContaining("the order of a Table");
        assertThatThrownBy(() -> TablePage.of(table, Optional.empty(), 0)).hasMessageContaining("maxRows");
        assertThatThrownBy(() -> new TablePage<>(new Table<>(), false)).hasMessageContaining("only the last page");
    }

    private void write(int item, long value) {
        Write write = new Write(new Key("shelf " + item % 2, new UUID(item, 0)), value);
        expected.compute(write.key, (_, _) -> value == 0 ? null : value);
        byte[] result = driver.submit(protocol.encodeCommand(write));
        long at = ++index;
        if (isSubscribed) {
            // A message is a result without its first byte.
            messages.add(() -> copy.listener().onMessage(at, new UnsafeBuffer(result), 1, result.length - 1));
        }
    }

    private void endSession() {
        isSubscribed = false;
        messages.add(copy.listener()::onMissed);
    }

    private void executeCall() {
        if (calls.poll() instanceof Call call) {
            isSubscribed |= !call.isQuery;
            byte[] result =
                    call.isQuery ? driver.query(call.bytes) : driver.submit(protocol.encodeCommand(new Subscribe()));
            Outcome outcome = new Outcome.Applied(index, 1, result);
            outcomes.add(() -> call.outcome.complete(outcome));
        }
    }

    private static void deliver(Deque<Runnable> queue) {
        if (!queue.isEmpty()) {
            queue.remove().run();
        }
    }

    private boolean poll() throws InterruptedException {
        return copy.poll(cluster, Duration.ZERO);
    }

    private void awaitCall() throws InterruptedException {
        while (calls.isEmpty()) {
            copy.poll(cluster, Duration.ofMillis(10));
        }
    }

    private void endNextCall(Outcome outcome) throws InterruptedException {
        awaitCall();
        calls.remove().outcome.complete(outcome);
        poll();
    }

    private void assertEndsEqual() throws InterruptedException {
        do {
            executeCall();
            deliver(outcomes);
            deliver(messages);
            poll();
        } while (!copy.isComplete() || !messages.isEmpty());
        assertThat(copy.rows()).isEqualTo(expected);
    }

    private static final class Shelves extends TypedStateMachine<Request, Query, Reply, State> {
        Shelves(Protocol<Request, Query, Reply> protocol) {
            super(protocol, State.class, new State(new Table<>()));
        }

        @Override
        protected Reply apply(Request request, Command entry) {
            if (request instanceof Write(Key key, long value)) {
                state.rows.compute(key, (_, _) -> value == 0 ? null : value);
            }
            return (Reply) request;
        }

        @Override
        protected Reply query(Query query) {
            return switch (query) {
                case Read(var after) -> new Page(TablePage.of(state.rows, after, PAGE_ROWS));
                case Split(int ranges) -> new Keys(TablePage.splitKeys(state.rows, ranges));
            };
        }
    }
}
