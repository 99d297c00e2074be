package io.balsa.examples.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.examples.gateway.Stock.Adjust;
import io.balsa.examples.gateway.Stock.Disconnect;
import io.balsa.examples.gateway.Stock.Page;
import io.balsa.examples.gateway.Stock.ReadPage;
import io.balsa.examples.gateway.Stock.Reply;
import io.balsa.examples.gateway.Stock.Request;
import io.balsa.harness.ProgramCluster;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A gateway copies a table while it changes, from nodes in processes of their own. {@code -Dtest.rows} sets its size. */
@Tag("thorough")
class SubscriptionTest {
    /** At least three pages, so that both kills fall between pages. */
    private static final int ROWS = Math.max(3 * Stock.PAGE_ROWS, Integer.getInteger("test.rows", 1_000_000));

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int CHANGES_PER_PAGE = 200;
    private static final int LOADED_AT_ONCE = 2_000;

    private final Random random = new Random(1);
    private final List<CompletableFuture<TypedOutcome<Reply>>> inFlight = new ArrayList<>();

    /** What the acknowledged commands and those in flight add up to. */
    private final Map<Long, Long> expected = new HashMap<>();

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void theCopyEndsEqualAfterTwoKilledLeadersAndAfterAnEviction() throws Exception {
        ProgramCluster cluster = new ProgramCluster("stock", 3, "").startAll(List.of(), StockNode.class);
        try (RaftClient client = cluster.client().start()) {
            var writer = Stock.PROTOCOL.client(client);
            load(writer);
            try (Gateway gateway = new Gateway(cluster.client())) {
                for (int third = 1; third <= 2; third++) {
                    // Only even items were loaded.
                    readUpTo(2L * ROWS * third / 3 - 2 * Stock.PAGE_ROWS, gateway, writer);
                    assertThat(gateway.copy.isComplete()).isFalse();
                    int leader = ((ClusterOutcome.Done) client.members(PATIENCE).get()).leaderId();
                    change(writer);
                    cluster.node(leader).kill();
                    change(writer);
                    gateway.poll();
                    cluster.start(leader, List.of(), StockNode.class);
                }
                assertEndsEqual(gateway, writer);

                RaftClient.Session session = gateway.client.session(PATIENCE).get();
                inFlight.add(writer.submit(new Disconnect(session.id()), PATIENCE));
                change(writer);
                while (gateway.copy.isComplete()) {
                    gateway.poll();
                }
                assertEndsEqual(gateway, writer);
                assertThat(gateway.client.session(PATIENCE).get()).isNotEqualTo(session);
            }
        }
    }

    private void load(TypedClient<Request, ReadPage, Reply> writer) {
        for (long row = 0; row < ROWS; row++) {
            adjust(writer, 2 * row, 1);
            if (inFlight.size() == LOADED_AT_ONCE) {
                awaitCommands();
            }
        }
        awaitCommands();
    }

    /** Changes are in flight while each page is read. */
    private void readUpTo(long item, Gateway gateway, TypedClient<Request, ReadPage, Reply> writer)
            throws InterruptedException {
        while (!gateway.copy.isComplete() && gateway.copy.nextItem() < item) {
            change(writer);
            gateway.poll();
            awaitCommands();
        }
    }

    /** Inserts, updates and removes rows, half of them among those of the first pages, which are changed again and again. */
    private void change(TypedClient<Request, ReadPage, Reply> writer) {
        for (int i = 0; i < CHANGES_PER_PAGE; i++) {
            long item = random.nextInt(random.nextBoolean() ? 2 * ROWS : 4 * Stock.PAGE_ROWS);
            long quantity = expected.getOrDefault(item, 0L);
            adjust(writer, item, quantity > 0 && random.nextBoolean() ? (int) -quantity : 1);
        }
    }

    private void adjust(TypedClient<Request, ReadPage, Reply> writer, long item, int by) {
        expected.merge(item, (long) by, (before, added) -> before + added == 0 ? null : before + added);
        inFlight.add(writer.submit(new Adjust(item, by), PATIENCE));
    }

    private void awaitCommands() {
        inFlight.forEach(outcome -> assertThat(outcome.join()).isInstanceOf(TypedOutcome.Applied.class));
        inFlight.clear();
    }

    private void assertEndsEqual(Gateway gateway, TypedClient<Request, ReadPage, Reply> writer)
            throws InterruptedException {
        readUpTo(Long.MAX_VALUE, gateway, writer);
        // No page can have this row, and messages come in order: once it is there, so is every earlier change.
        long last = -1;
        adjust(writer, last, 1);
        awaitCommands();
        while (!gateway.copy.isComplete()
                || !expected.getOrDefault(last, 0L).equals(gateway.copy.quantities.get(last))) {
            gateway.poll();
        }
        assertEqual("the cluster", readAll(writer));
        assertEqual("the gateway", gateway.copy.quantities);
    }

    private static Map<Long, Long> readAll(TypedClient<Request, ReadPage, Reply> reader) {
        Map<Long, Long> rows = new HashMap<>();
        for (long last = Long.MIN_VALUE; last != Long.MAX_VALUE; ) {
            Page page =
                    (Page) reader.queryAndWait(new ReadPage(last + 1), PATIENCE).result();
            page.rows().forEach(row -> rows.put(row.item(), row.quantity()));
            last = page.lastItem();
        }
        return rows;
    }

    /** Prints a few items instead of a million. */
    private void assertEqual(String owner, Map<Long, Long> rows) {
        assertThat(expected.entrySet().stream()
                        .filter(row -> !row.getValue().equals(rows.get(row.getKey())))
                        .limit(10))
                .as("rows that %s lacks, or has with another quantity", owner)
                .isEmpty();
        assertThat(rows.size()).as("rows of %s", owner).isEqualTo(expected.size());
    }
}
