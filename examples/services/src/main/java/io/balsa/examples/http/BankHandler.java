package io.balsa.examples.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.balsa.api.StateMachineCalls;
import io.balsa.examples.http.Bank.Balance;
import io.balsa.examples.http.Bank.Declined;
import io.balsa.examples.http.Bank.Deposit;
import io.balsa.examples.http.Bank.GetBalance;
import io.balsa.examples.http.Bank.Withdraw;
import io.balsa.examples.http.Bank.Withdrawal;
import io.balsa.typed.TypedClient;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Serves the {@link Bank} over HTTP. It has no state, so any server can take any request, also a repeated one. */
final class BankHandler implements HttpHandler {
    /** Also the longest wait under overload. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final int NO_BODY = -1;
    private static final Pattern PATH = Pattern.compile("/accounts/([^/]+)/(\\w+)");

    private final TypedClient<Bank.Request, GetBalance, Bank.Reply> bank;

    BankHandler(StateMachineCalls cluster) {
        bank = Bank.PROTOCOL.client(cluster);
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
            Response response = respond(exchange.getRequestMethod(), exchange.getRequestURI(), key);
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

    Response respond(String method, URI uri, @Nullable String key) {
        Matcher path;
        try {
            path = PATH.matcher(pathOf(uri));
        } catch (CharacterCodingException e) {
            return new Response(400, "encode the path in UTF-8");
        }
        if (!path.matches()) {
            return notFound();
        }
        String account = path.group(1);
        return switch (method + " " + path.group(2)) {
            case "GET balance", "HEAD balance" ->
                Response.of(() -> bank.askAndWait(new GetBalance(account), TIMEOUT), BankHandler::ok);
            case "POST deposits" ->
                Response.of(
                        () -> bank.executeAndWait(new Deposit(required(key), account, cents(uri)), TIMEOUT),
                        BankHandler::ok);
            case "POST withdrawals" ->
                Response.of(
                        () -> bank.executeAndWait(new Withdraw(required(key), account, cents(uri)), TIMEOUT),
                        BankHandler::withdrawn);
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

    private static String required(@Nullable String key) {
        if (key != null) {
            return key;
        }
        throw new IllegalArgumentException("add the header Idempotency-Key, with a new value for each request");
    }

    private static int cents(URI uri) {
        if (uri.getQuery() instanceof String query && query.matches("cents=\\d{1,9}")) {
            return Integer.parseInt(query.substring("cents=".length()));
        }
        throw new IllegalArgumentException("add ?cents= and an amount of up to nine digits");
    }
}
