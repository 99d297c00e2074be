package io.balsa.examples.counter;

import io.balsa.RaftClient;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.typed.TypedOutcome;
import java.util.List;

final class CounterClient {
    public static void main(String[] addresses) throws Exception {
        try (RaftClient client = RaftClient.builder(List.of(addresses))
                .cluster("app")
                .transport(AeronClientTransport::open)
                .start()) {
            var counter = Counter.PROTOCOL.client(client);
            switch (counter.submit(new Counter.Add(5)).get()) {
                case TypedOutcome.Applied(var _, var value) -> System.out.println("added, which makes " + value);
                case TypedOutcome.Rejected(var _, var message) -> System.out.println(message);
                case TypedOutcome.NotAppended(var reason) -> System.out.println("not added, safe to retry: " + reason);
                case TypedOutcome.Unknown(var outcome) -> System.out.println("call whatBecameOf: " + outcome);
            }
            long value = counter.query(new Counter.Get()).get().result(); // throws unless it was applied
            System.out.println("the counter is " + value);
        }
    }
}
