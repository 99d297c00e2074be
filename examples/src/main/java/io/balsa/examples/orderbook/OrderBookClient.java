package io.balsa.examples.orderbook;

import io.balsa.RaftClient;
import io.balsa.api.Outcome;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.transport.aeron.AeronClientTransport;
import java.time.Duration;
import java.util.List;

/** Typed calls to the order book through a node or a remote client, and a command line for them. */
final class OrderBookClient {
    private static final String USAGE =
            "usage: OrderBookClient ADDRESS[,ADDRESS...] (buy PRICE QUANTITY | sell PRICE QUANTITY | cancel ID | show)";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ReplicatedStateMachine cluster;

    OrderBookClient(ReplicatedStateMachine cluster) {
        this.cluster = cluster;
    }

    Report place(Side side, int price, int quantity) {
        return submit(Protocol.place(side, price, quantity));
    }

    Report cancel(long orderId) {
        return submit(Protocol.cancel(orderId));
    }

    List<Order> bestOrders() {
        return Protocol.readOrders(
                cluster.queryAndWait(Protocol.bestOrders(), TIMEOUT).asBytes());
    }

    /** @throws io.balsa.api.OutcomeException if the command was not applied, or its outcome is still unknown */
    private Report submit(byte[] command) {
        Outcome outcome = cluster.submitAndWait(command, TIMEOUT);
        if (outcome instanceof Outcome.Unknown unknown) {
            // Submitting it again could place the order twice.
            outcome = cluster.whatBecameOf(unknown, TIMEOUT).join();
        }
        return Protocol.readReport(outcome.asBytes());
    }

    /** Runs one command line, such as {@code buy 100 5}, and returns the results to print. */
    List<?> run(List<String> words) {
        String verb = words.getFirst();
        if ((verb.equals("buy") || verb.equals("sell")) && words.size() == 3) {
            Side side = verb.equals("buy") ? Side.BUY : Side.SELL;
            return List.of(place(side, Integer.parseInt(words.get(1)), Integer.parseInt(words.get(2))));
        }
        if (verb.equals("cancel") && words.size() == 2) {
            return List.of(cancel(Long.parseLong(words.get(1))));
        }
        if (verb.equals("show") && words.size() == 1) {
            return bestOrders();
        }
        throw new IllegalArgumentException("not a command: " + String.join(" ", words));
    }

    public static void main(String[] args) {
        if (args.length < 2) {
            System.err.println(USAGE);
            System.exit(2);
        }
        try (RaftClient client = RaftClient.builder(List.of(args[0].split(",")))
                .cluster("app")
                .transport(AeronClientTransport::open)
                .start()) {
            new OrderBookClient(client)
                    .run(List.of(args).subList(1, args.length))
                    .forEach(System.out::println);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage() + "\n" + USAGE);
            System.exit(2);
        }
    }
}
