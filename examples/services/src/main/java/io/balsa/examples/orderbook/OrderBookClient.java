package io.balsa.examples.orderbook;

import io.balsa.RaftClient;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.examples.orderbook.OrderBook.Best;
import io.balsa.examples.orderbook.Request.Cancel;
import io.balsa.examples.orderbook.Request.Place;
import io.balsa.examples.orderbook.Request.Withdraw;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedOutcome;
import io.balsa.typed.TypedStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A command line for the order book. */
final class OrderBookClient {
    private static final String USAGE = """
        usage: OrderBookClient ADDRESS[,ADDRESS...] COMMAND [then COMMAND]...
          buy|sell PRICE QUANTITY [SECONDS]        an order that expires after that time, if one is given
          hold buy|sell PRICE QUANTITY [SECONDS]   one that is cancelled when this process ends; prints its trades
          cancel ID
          withdraw buy|sell PRICE                  cancels the newest order that this process placed at that price
          show\
        """;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** How long the orders of a crashed client stay in the book. */
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);

    private static final int DEPTH = 100;

    private final TypedClient<Request, Best, Reply> book;

    /** A parsed command or query. */
    private interface Call {
        CompletableFuture<TypedOutcome<Reply>> sendIn(TypedStream<Request, Best, Reply> stream);
    }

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

    /**
     * Pipelines the commands of a line, such as {@code buy 100 5 then withdraw buy 100 then show}, in a stream. They take effect in that
     * order, and none after one that was lost.
     *
     * @param out receives the replies in order
     * @throws io.balsa.api.OutcomeException at the first command that was not applied, or whose outcome is still unknown
     */
    void run(String line, Consumer<Reply> out) {
        // Parsing comes first, so that a line with a mistake submits nothing.
        List<Call> calls = Stream.of(line.split(" then ", -1))
                .map(command -> parse(List.of(command.split(" "))))
                .toList();
        TypedStream<Request, Best, Reply> stream = book.newStream();
        List<CompletableFuture<TypedOutcome<Reply>>> inFlight = new ArrayList<>();
        calls.forEach(call -> inFlight.add(call.sendIn(stream)));
        inFlight.forEach(outcome -> out.accept(resolve(outcome.join())));
    }

    private Reply resolve(TypedOutcome<Reply> outcome) {
        if (outcome instanceof TypedOutcome.Unknown<Reply> unknown) {
            // Submitting it again could place the order twice.
            return book.whatBecameOf(unknown, TIMEOUT).join().result();
        }
        return outcome.result();
    }

    private static Call parse(List<String> words) {
        if (words.equals(List.of("show"))) {
            return stream -> stream.query(new Best(DEPTH), TIMEOUT);
        }
        Request request = parseRequest(words);
        return stream -> stream.submit(request, TIMEOUT);
    }

    private static Request parseRequest(List<String> words) {
        if (words.size() == 2 && words.getFirst().equals("cancel")) {
            return new Cancel(Long.parseLong(words.get(1)));
        }
        if (words.size() == 3 && words.getFirst().equals("withdraw")) {
            return new Withdraw(parseSide(words.get(1)), Integer.parseInt(words.get(2)));
        }
        if (words.size() > 1 && words.getFirst().equals("hold")) {
            return parseOrder(words.subList(1, words.size())).cancelledOnDisconnect();
        }
        return parseOrder(words);
    }

    private static Place parseOrder(List<String> words) {
        if (words.size() < 3 || words.size() > 4) {
            throw new IllegalArgumentException("not a command: " + String.join(" ", words));
        }
        Side side = parseSide(words.getFirst());
        Place place = Place.of(side, Integer.parseInt(words.get(1)), Integer.parseInt(words.get(2)));
        return words.size() == 3 ? place : place.expiringAfter(Duration.ofSeconds(Long.parseLong(words.get(3))));
    }

    private static Side parseSide(String word) {
        return switch (word) {
            case "buy" -> Side.BUY;
            case "sell" -> Side.SELL;
            default -> throw new IllegalArgumentException("expected buy or sell, not " + word);
        };
    }

    public static void main(String[] args) throws InterruptedException {
        if (args.length < 2) {
            System.err.println(USAGE);
            System.exit(2);
        }
        try (RaftClient client = connect(List.of(args[0].split(",")), System.out::println)) {
            List<String> words = List.of(args).subList(1, args.length);
            List<Reply> replies = new ArrayList<>();
            new OrderBookClient(client).run(String.join(" ", words), reply -> {
                System.out.println(reply);
                replies.add(reply);
            });
            if (words.contains("hold")
                    && replies.stream().anyMatch(reply -> reply instanceof Reply.Placed placed && placed.open() > 0)) {
                Runtime.getRuntime().addShutdownHook(new Thread(client::close)); // Ctrl-C ends the session at once
                Thread.currentThread().join();
            }
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage() + "\n" + USAGE);
            System.exit(2);
        }
    }
}
