package io.balsa.examples.orderbook;

import io.balsa.RaftClient;
import io.balsa.api.CommandFeed;
import io.balsa.transport.aeron.AeronClientTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * A downstream reader: prints every order and cancellation that was submitted, in log order, and resumes at its cursor after a restart.
 * After a crash it prints again what followed its last commit; the index at the start of a line identifies such a duplicate.
 */
final class OrderLog {
    static final String CURSOR = "order-log";

    private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);

    private final CommandFeed feed;
    private final Consumer<String> out;
    private final CommandFeed.Handler printer;

    OrderLog(CommandFeed feed, Consumer<String> out) {
        this.feed = feed;
        this.out = out;
        this.printer = OrderBook.PROTOCOL.feedHandler(
                (request, entry) -> out.accept(entry.index() + " " + request),
                (_, entry) -> out.accept(entry.index() + " malformed, or newer than this reader"));
    }

    /** Prints the next commands. If they were compacted away, it prints the open orders of a snapshot, and continues after that. */
    void poll(Duration timeout) throws IOException {
        try {
            feed.poll(printer, timeout);
        } catch (CommandFeed.GapException gap) {
            out.accept("gap from index " + feed.position() + "; the open orders after it are:");
            feed.restore(
                    OrderBook.PROTOCOL.snapshotReader(
                            OrderBook.STATE,
                            book -> book.orders().values().forEach(order -> out.accept("open " + order))),
                    SNAPSHOT_TIMEOUT);
        }
    }

    public static void main(String[] args) throws IOException {
        if (args.length != 1) {
            System.err.println("usage: OrderLog ADDRESS[,ADDRESS...]");
            System.exit(2);
        }
        try (RaftClient client = RaftClient.builder(List.of(args[0].split(",")))
                        .cluster("app")
                        .transport(AeronClientTransport::open)
                        .start();
                CommandFeed feed = client.tail(CURSOR)) {
            OrderLog log = new OrderLog(feed, System.out::println);
            long committedNs = System.nanoTime();
            while (true) {
                log.poll(COMMIT_INTERVAL);
                if (System.out.checkError()) {
                    throw new IOException("cannot write to standard output, so the cursor stays");
                }
                if (System.nanoTime() - committedNs >= COMMIT_INTERVAL.toNanos()) {
                    feed.commit(); // a log entry, so not after every command
                    committedNs = System.nanoTime();
                }
            }
        }
    }
}
