package io.balsa.examples.orderbook;

import io.balsa.RaftClient;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.examples.orderbook.OrderBook.Best;
import io.balsa.examples.orderbook.Request.Cancel;
import io.balsa.examples.orderbook.Request.Place;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedOutcome;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** A command line for the order book. */
final class OrderBookClient {
    private static final String USAGE = """
        usage: OrderBookClient ADDRESS[,ADDRESS...] COMMAND
          buy|sell PRICE QUANTITY [SECONDS]        an order that expires after that time, if one is given
          hold buy|sell PRICE QUANTITY [SECONDS]   one that is cancelled when this process ends; prints its trades
          cancel ID
          show\
        """;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** How long the orders of a crashed client stay in the book. */
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);

    private static final int DEPTH = 100;

    private final TypedClient<Request, Best, Reply> book;

    OrderBookClient(ReplicatedStateMachine cluster) {
        this.book = OrderBook.PROTOCOL.client(cluster);
    }

    /** @param out receives the messages about this client's orders */
    static RaftClient connect(List<String> addresses, Consumer<Object> out) {
        return RaftClient.builder(addresses)
                .cluster("app")
                .transport(AeronClientTransport::open)
                .sessionTimeout(SESSION_TIMEOUT)
                .messages(OrderBook.PROTOCOL.messages(out, () -> out.accept("messages were lost; check with show")))
                .start();
    }

    /** Runs one command line, such as {@code buy 100 5}. */
    Reply run(List<String> words) {
        String verb = words.getFirst();
        if (verb.equals("show") && words.size() == 1) {
            return book.queryAndWait(new Best(DEPTH), TIMEOUT).result();
        }
        if (verb.equals("cancel") && words.size() == 2) {
            return submit(new Cancel(Long.parseLong(words.get(1))));
        }
        if (verb.equals("hold") && words.size() > 1) {
            return submit(parse(words.subList(1, words.size())).cancelledOnDisconnect());
        }
        return submit(parse(words));
    }

    private static Place parse(List<String> words) {
        if (!List.of("buy", "sell").contains(words.getFirst()) || words.size() < 3 || words.size() > 4) {
            throw new IllegalArgumentException("not a command: " + String.join(" ", words));
        }
        Side side = words.getFirst().equals("buy") ? Side.BUY : Side.SELL;
        Place place = Place.of(side, Integer.parseInt(words.get(1)), Integer.parseInt(words.get(2)));
        return words.size() == 3 ? place : place.expiringAfter(Duration.ofSeconds(Long.parseLong(words.get(3))));
    }

    /** @throws io.balsa.api.OutcomeException if the command was not applied, or its outcome is still unknown */
    private Reply submit(Request request) {
        TypedOutcome<Reply> outcome = book.submitAndWait(request, TIMEOUT);
        if (outcome instanceof TypedOutcome.Unknown<Reply> unknown) {
            // Submitting it again could place the order twice.
            outcome = book.whatBecameOf(unknown, TIMEOUT).join();
        }
        return outcome.result();
    }

    public static void main(String[] args) throws InterruptedException {
        if (args.length < 2) {
            System.err.println(USAGE);
            System.exit(2);
        }
        try (RaftClient client = connect(List.of(args[0].split(",")), System.out::println)) {
            Reply reply = new OrderBookClient(client).run(List.of(args).subList(1, args.length));
            System.out.println(reply);
            if (args[1].equals("hold") && reply instanceof Reply.Placed placed && placed.open() > 0) {
                Runtime.getRuntime().addShutdownHook(new Thread(client::close)); // Ctrl-C ends the session at once
                Thread.currentThread().join();
            }
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage() + "\n" + USAGE);
            System.exit(2);
        }
    }
}
