package io.balsa.examples.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.balsa.RaftClient;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.examples.http.Bank.Balance;
import io.balsa.examples.http.Bank.Declined;
import io.balsa.examples.http.Bank.Deposit;
import io.balsa.examples.http.Bank.GetBalance;
import io.balsa.examples.http.Bank.Withdraw;
import io.balsa.examples.http.Bank.Withdrawal;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.typed.TypedClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the {@link Bank} over HTTP. It has no state, so any front can take any request, also a repeated one. */
final class HttpFront {
    /** Also the longest wait under overload. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final int CONNECTION_BACKLOG = 1024;
    private static final int NO_BODY = -1;
    private static final Pattern PATH = Pattern.compile("/accounts/([^/]+)/(\\w+)");

    private final TypedClient<Bank.Request, GetBalance, Bank.Reply> bank;

    private HttpFront(ReplicatedStateMachine cluster) {
        bank = Bank.PROTOCOL.client(cluster);
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length < 2 || args.length > 3) {
            System.err.println("usage: HttpFront PORT NODE,NODE,... [FILE_WITH_TLS_SETTINGS]");
            System.exit(2);
        }
        AeronConfig transport = AeronConfig.of(args.length == 3 ? Files.readString(Path.of(args[2])) : "");
        try (RaftClient client = RaftClient.builder(List.of(args[1].split(",", -1)))
                .cluster("app")
                .transport(() -> AeronClientTransport.open(transport))
                .start()) {
            HttpServer server = start(Integer.parseInt(args[0]), client);
            System.out.println("listening on port " + server.getAddress().getPort());
            System.err.println("the client has stopped: " + client.awaitStop());
        }
        System.exit(1); // a supervisor starts a new front
    }

    /** Listens on the loopback address, because this example authenticates no user. */
    static HttpServer start(int port, ReplicatedStateMachine cluster) throws IOException {
        // Beyond 200 idle connections, the JDK's server closes one right after its response, while the caller may be
        // reusing it.
        System.getProperties()
                .putIfAbsent("sun.net.httpserver.maxIdleConnections", Integer.toString(Integer.MAX_VALUE));
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        HttpServer server = HttpServer.create(address, CONNECTION_BACKLOG, "/", new HttpFront(cluster)::serve);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
        return server;
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            Response response = route(exchange);
            if (response.status() == 503) {
                exchange.getResponseHeaders().set("Retry-After", "1");
            }
            byte[] body = (response.text() + "\n").getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.sendResponseHeaders(response.status(), NO_BODY);
            } else {
                exchange.sendResponseHeaders(response.status(), body.length);
                exchange.getResponseBody().write(body);
            }
        }
    }

    private Response route(HttpExchange exchange) {
        Matcher path;
        try {
            path = PATH.matcher(pathOf(exchange.getRequestURI()));
        } catch (CharacterCodingException e) {
            return new Response(400, "encode the path in UTF-8");
        }
        if (!path.matches()) {
            return notFound();
        }
        String account = path.group(1);
        return switch (exchange.getRequestMethod() + " " + path.group(2)) {
            case "GET balance", "HEAD balance" ->
                Response.of(() -> bank.askAndWait(new GetBalance(account), TIMEOUT), HttpFront::ok);
            case "POST deposits" ->
                Response.of(
                        () -> bank.executeAndWait(new Deposit(key(exchange), account, cents(exchange)), TIMEOUT),
                        HttpFront::ok);
            case "POST withdrawals" ->
                Response.of(
                        () -> bank.executeAndWait(new Withdraw(key(exchange), account, cents(exchange)), TIMEOUT),
                        HttpFront::withdrawn);
            default -> notFound();
        };
    }

    /** {@link URI#getPath} replaces invalid UTF-8, so different names would become the same. */
    private static String pathOf(URI uri) throws CharacterCodingException {
        String bytes = URLDecoder.decode(uri.getRawPath().replace("+", "%2B"), ISO_8859_1);
        return UTF_8.newDecoder().decode(ISO_8859_1.encode(bytes)).toString();
    }

    private static Response ok(Balance balance) {
        return new Response(200, Long.toString(balance.cents()));
    }

    private static Response withdrawn(Withdrawal withdrawal) {
        return switch (withdrawal) {
            case Balance balance -> ok(balance);
            case Declined(long missingCents) -> new Response(409, missingCents + " cents are missing");
        };
    }

    private static Response notFound() {
        return new Response(404, "use GET /accounts/NAME/balance, or POST /accounts/NAME/deposits or withdrawals");
    }

    private static String key(HttpExchange exchange) {
        if (exchange.getRequestHeaders().getFirst("Idempotency-Key") instanceof String key) {
            return key;
        }
        throw new IllegalArgumentException("add the header Idempotency-Key, with a new value for each request");
    }

    private static int cents(HttpExchange exchange) {
        if (exchange.getRequestURI().getQuery() instanceof String query && query.matches("cents=\\d{1,9}")) {
            return Integer.parseInt(query.substring("cents=".length()));
        }
        throw new IllegalArgumentException("add ?cents= and an amount of up to nine digits");
    }
}
