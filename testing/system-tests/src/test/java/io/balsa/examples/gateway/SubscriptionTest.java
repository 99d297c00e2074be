package io.balsa.examples.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.examples.gateway.Stock.Adjust;
import io.balsa.examples.gateway.Stock.Disconnect;
import io.balsa.examples.gateway.Stock.Page;
import io.balsa.examples.gateway.Stock.ReadPage;
import io.balsa.examples.gateway.Stock.Request;
import io.balsa.harness.ProgramCluster;
import io.balsa.typed.Protocol;
import io.balsa.typed.TableCopy;
import io.balsa.typed.TablePage;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A gateway copies a table while it changes, from nodes in processes of their own. {@code -Dtest.rows} sets its size. */
@Tag("thorough")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class SubscriptionTest {
    private static final int ROWS = Integer.getInteger("test.rows", 1_000_000);
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int CHANGES_PER_PAGE = 200;
    private static final int LOADED_AT_ONCE = 2_000;

    @Test
    void longKeys() throws Exception {
        new Run<>(
                        ROWS,
                        Stock.PROTOCOL,
                        Long::valueOf,
                        ReadPage::new,
                        answer -> ((Page) answer).quantities(),
                        Gateway.newCopy())
                .endsEqualAfterTwoKilledLeadersAndAfterAnEviction(StockNode.class);
    }

    @Test
    void uuidKeysInRanges() throws Exception {
        Function<KeyedStock.Reply, TablePage<UUID, Long>> pageOf = answer -> ((KeyedStock.Ids) answer).page();
        TableCopy<UUID, Long> copy = KeyedStock.newCopy(KeyedStock::idOf, KeyedStock.ReadIds::new, pageOf)
                .inRanges(
                        KeyedStock.PROTOCOL, new KeyedStock.SplitIds(), answer -> ((KeyedStock.IdKeys) answer).keys());
        new Run<>(
                        Math.max(ROWS / 20, 30 * Stock.PAGE_ROWS),
                        KeyedStock.PROTOCOL,
                        KeyedStock::idOf,
                        KeyedStock.ReadIds::new,
                        pageOf,
                        copy)
                .endsEqualAfterTwoKilledLeadersAndAfterAnEviction(KeyedStock.class);
    }

    @Test
    void recordKeys() throws Exception {
        runKeyed(KeyedStock::placeOf, KeyedStock.ReadPlaces::new, answer -> ((KeyedStock.Places) answer).page());
    }

    private static <K> void runKeyed(
            LongFunction<K> keyOf,
            Function<Optional<K>, KeyedStock.Read> query,
            Function<KeyedStock.Reply, TablePage<K, Long>> pageOf)
            throws Exception {
        new Run<>(ROWS / 20, KeyedStock.PROTOCOL, keyOf, query, pageOf, KeyedStock.newCopy(keyOf, query, pageOf))
                .endsEqualAfterTwoKilledLeadersAndAfterAnEviction(KeyedStock.class);
    }

    private static final class Run<Q, R, K> {
        private final int size;
        private final Protocol<Request, Q, R> protocol;
        private final LongFunction<K> keyOf;
        private final Function<Optional<K>, Q> query;
        private final Function<R, TablePage<K, Long>> pageOf;
        private final TableCopy<K, Long> copy;
        private final Random random = new Random(1);
        private final List<CompletableFuture<TypedOutcome<R>>> inFlight = new ArrayList<>();

        /** What the acknowledged commands and those in flight add up to. */
        private final Map<K, Long> expected = new HashMap<>();

        Run(
                int size,
                Protocol<Request, Q, R> protocol,
                LongFunction<K> keyOf,
                Function<Optional<K>, Q> query,
                Function<R, TablePage<K, Long>> pageOf,
                TableCopy<K, Long> copy) {
            this.size = Math.max(size, 10 * Stock.PAGE_ROWS); // so that both kills come before the last page
            this.protocol = protocol;
            this.keyOf = keyOf;
            this.query = query;
            this.pageOf = pageOf;
            this.copy = copy;
        }

        void endsEqualAfterTwoKilledLeadersAndAfterAnEviction(Class<?> node) throws Exception {
            ProgramCluster cluster = new ProgramCluster("stock", 3, "").startAll(List.of(), node);
            try (RaftClient client = cluster.client().start()) {
                var writer = protocol.client(client);
                load(writer);
                try (RaftClient gateway = cluster.client()
                        .sessionTimeout(Duration.ofSeconds(10))
                        .messages(copy.listener())
                        .start()) {
                    for (int third = 1; third <= 2; third++) {
                        readUpTo(size / 3 * third, gateway, writer);
                        assertThat(copy.isComplete()).isFalse();
                        int leader =
                                ((ClusterOutcome.Done) client.members(PATIENCE).get()).leaderId();
                        change(writer);
                        cluster.node(leader).kill();
                        change(writer);
                        copy.poll(gateway, POLL);
                        cluster.start(leader, List.of(), node);
                    }
                    assertEndsEqual(gateway, writer);

                    RaftClient.Session session = gateway.session(PATIENCE).get();
                    inFlight.add(writer.submit(new Disconnect(session.id()), PATIENCE));
                    change(writer);
                    while (copy.isComplete()) {
                        copy.poll(gateway, POLL);
                    }
                    assertEndsEqual(gateway, writer);
                    assertThat(gateway.session(PATIENCE).get()).isNotEqualTo(session);
                }
            }
        }

        private void load(TypedClient<Request, Q, R> writer) {
            for (long row = 0; row < size; row++) {
                adjust(writer, 2 * row, 1);
                if (inFlight.size() == LOADED_AT_ONCE) {
                    awaitCommands();
                }
            }
            awaitCommands();
        }

        /** Changes are in flight while each page is read. */
        private void readUpTo(int rows, RaftClient gateway, TypedClient<Request, Q, R> writer)
                throws InterruptedException {
            while (!copy.isComplete() && copy.rows().size() < rows) {
                change(writer);
                copy.poll(gateway, POLL);
                awaitCommands();
            }
        }

        /** Inserts, updates and removes rows, half of them among a few thousand that are changed again and again. */
        private void change(TypedClient<Request, Q, R> writer) {
            for (int i = 0; i < CHANGES_PER_PAGE; i++) {
                long item = random.nextInt(random.nextBoolean() ? 2 * size : 4 * Stock.PAGE_ROWS);
                long quantity = expected.getOrDefault(keyOf.apply(item), 0L);
                adjust(writer, item, quantity > 0 && random.nextBoolean() ? (int) -quantity : 1);
            }
        }

        private void adjust(TypedClient<Request, Q, R> writer, long item, int by) {
            expected.merge(
                    keyOf.apply(item), (long) by, (before, added) -> before + added == 0 ? null : before + added);
            inFlight.add(writer.submit(new Adjust(item, by), PATIENCE));
        }

        private void awaitCommands() {
            inFlight.forEach(outcome -> assertThat(outcome.join()).isInstanceOf(TypedOutcome.Applied.class));
            inFlight.clear();
        }

        private void assertEndsEqual(RaftClient gateway, TypedClient<Request, Q, R> writer)
                throws InterruptedException {
            readUpTo(Integer.MAX_VALUE, gateway, writer);
            // No page can have this row, and messages come in order: once it is there, so is every earlier change.
            K last = keyOf.apply(-1);
            adjust(writer, -1, 1);
            awaitCommands();
            while (!copy.isComplete()
                    || !expected.getOrDefault(last, 0L).equals(copy.rows().get(last))) {
                copy.poll(gateway, POLL);
            }
            assertEqual("the cluster", readAll(writer));
            assertEqual("the gateway", copy.rows());
        }

        private Map<K, Long> readAll(TypedClient<Request, Q, R> reader) {
            Map<K, Long> rows = new HashMap<>();
            Optional<K> after = Optional.empty();
            while (true) {
                TablePage<K, Long> page = pageOf.apply(
                        reader.queryAndWait(query.apply(after), PATIENCE).result());
                rows.putAll(page.rows());
                if (page.isLast()) {
                    return rows;
                }
                after = Optional.of(page.rows().lastKey());
            }
        }

        /** Prints a few items instead of a million. */
        private void assertEqual(String owner, Map<K, Long> rows) {
            assertThat(expected.entrySet().stream()
                            .filter(row -> !row.getValue().equals(rows.get(row.getKey())))
                            .limit(10))
                    .as("rows that %s lacks, or has with another quantity", owner)
                    .isEmpty();
            assertThat(rows.size()).as("rows of %s", owner).isEqualTo(expected.size());
        }
    }
}
