package io.balsa.examples.gateway;

import io.balsa.RaftClient;
import io.balsa.examples.gateway.Stock.Page;
import io.balsa.examples.gateway.Stock.ReadPage;
import io.balsa.examples.gateway.Stock.Row;
import io.balsa.examples.gateway.Stock.Subscribe;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.typed.TableCopy;
import java.time.Duration;
import java.util.List;

/** Keeps a copy of the {@link Stock}, and prints its size. */
final class Gateway {
    private Gateway() {}

    static TableCopy<Long, Long> newCopy() {
        return new TableCopy<>(
                Stock.PROTOCOL,
                new Subscribe(),
                ReadPage::new,
                answer -> ((Page) answer).quantities(),
                (message, changes) -> {
                    Row row = (Row) message;
                    if (row.quantity() == 0) {
                        changes.remove(row.item());
                    } else {
                        changes.put(row.item(), row.quantity());
                    }
                });
    }

    public static void main(String[] addresses) throws InterruptedException {
        TableCopy<Long, Long> copy = newCopy();
        try (RaftClient client = RaftClient.builder(List.of(addresses))
                .cluster("app")
                .transport(AeronClientTransport::open)
                .sessionTimeout(Duration.ofSeconds(10)) // nodes then keep its messages through a failover
                .messages(copy.listener())
                .start()) {
            String shown = "";
            while (true) {
                copy.poll(client, Duration.ofSeconds(1));
                String now = copy.isComplete() ? copy.rows().size() + " items" : "reading";
                if (!now.equals(shown)) {
                    System.out.println(now);
                    shown = now;
                }
            }
        }
    }
}
