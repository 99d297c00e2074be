package io.balsa.examples.gateway;

import io.balsa.RaftClient;
import io.balsa.examples.gateway.Stock.Page;
import io.balsa.examples.gateway.Stock.ReadPage;
import io.balsa.examples.gateway.Stock.Reply;
import io.balsa.examples.gateway.Stock.Request;
import io.balsa.examples.gateway.Stock.Row;
import io.balsa.examples.gateway.Stock.Subscribe;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Keeps a copy of the {@link Stock}. The listener only queues changes; the thread that calls {@link #poll} owns the copy. */
final class Gateway implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_QUEUED_CHANGES = 1 << 20;
    private static final long IDLE_MS = 100;

    final StockCopy copy = new StockCopy();
    final RaftClient client;

    private final BlockingQueue<Change> changes = new LinkedBlockingQueue<>(MAX_QUEUED_CHANGES);
    private final AtomicBoolean hasGap = new AtomicBoolean();
    private final TypedClient<Request, ReadPage, Reply> stock;
    private boolean isSubscribed;

    private record Change(long index, Row row) {}

    Gateway(RaftClient.Builder builder) {
        client = builder.sessionTimeout(TIMEOUT) // nodes then keep its messages through a failover
                .messages(Stock.PROTOCOL.numberedMessages(this::onMessage, () -> hasGap.set(true)))
                .start();
        stock = Stock.PROTOCOL.client(client);
    }

    private void onMessage(long number, long index, Reply message) {
        if (!changes.offer(new Change(index, (Row) message))) {
            hasGap.set(true);
        }
    }

    /** Merges the changes that have arrived, and then subscribes or reads a page if that is due. A call that fails is repeated next time. */
    void poll() throws InterruptedException {
        if (hasGap.getAndSet(false)) {
            isSubscribed = false;
            copy.onGap();
        }
        List<Change> arrived = new ArrayList<>();
        changes.drainTo(arrived);
        arrived.forEach(change -> copy.onChange(change.index(), change.row()));

        boolean goesOn = isSubscribed ? !copy.isComplete() && readPage() : subscribe();
        if (!goesOn && changes.poll(IDLE_MS, TimeUnit.MILLISECONDS) instanceof Change(long index, Row row)) {
            copy.onChange(index, row);
        }
    }

    private boolean subscribe() {
        isSubscribed = stock.submitAndWait(new Subscribe(), TIMEOUT) instanceof TypedOutcome.Applied<Reply>;
        return isSubscribed;
    }

    /** The read is linearizable, so the page reflects every change that was merged before. Later ones wait in the queue. */
    private boolean readPage() {
        if (stock.queryAndWait(new ReadPage(copy.nextItem()), TIMEOUT)
                instanceof TypedOutcome.Applied<Reply>(long index, Page page)) {
            copy.onPage(index, page);
            return true;
        }
        return false;
    }

    @Override
    public void close() {
        client.close();
    }

    public static void main(String[] addresses) throws InterruptedException {
        try (Gateway gateway = new Gateway(
                RaftClient.builder(List.of(addresses)).cluster("app").transport(AeronClientTransport::open))) {
            String shown = "";
            while (true) {
                gateway.poll();
                String now = gateway.copy.isComplete() ? gateway.copy.quantities.size() + " items" : "reading";
                if (!now.equals(shown)) {
                    System.out.println(now);
                    shown = now;
                }
            }
        }
    }
}
