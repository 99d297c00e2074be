package io.balsa.visualizer.web;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/**
 * Serves the page, and the films and answers that it asks for. Keeps nothing between two requests: a run is a text that the page sends
 * along.
 */
public final class Site implements AutoCloseable {
    /** Of a run that somebody wrote: longer than any that a person reads. */
    private static final int MOST_BYTES = 1 << 20;

    private static final String FOLDER = "/io/balsa/visualizer/web/";
    private static final Pattern FILE = Pattern.compile("[a-z]+\\.(html|css|js|svg)");
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String JSON = "application/json; charset=utf-8";
    /** Nothing from elsewhere, and no script in the page itself: a name that a user wrote can be nothing but text. */
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self'; connect-src"
                    + " 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private final Mistakes mistakes = new Mistakes();
    private final Films films;
    private final Visitors visitors;
    private final HttpServer server;

    /** An answer that is not the one asked for. */
    private static final class Refusal extends Exception {
        private static final long serialVersionUID = 1;
        private final int status;

        Refusal(int status, String reason) {
            super(reason);
            this.status = status;
        }
    }

    private record Answer(String type, byte[] body) {
        static Answer of(String type, String text) {
            return new Answer(type, text.getBytes(StandardCharsets.UTF_8));
        }
    }

    private Site(InetSocketAddress address, String journals) throws IOException {
        films = new Films(mistakes, journals);
        visitors = new Visitors(address.getHostString());
        server = HttpServer.create(address, 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", this::handle);
    }

    /** As {@link #open(InetSocketAddress, String)}, without journals. */
    public static Site open(InetSocketAddress address) throws IOException {
        return open(address, "");
    }

    /**
     * Begins to serve.
     *
     * @param journals the film of real nodes, which is the run {@link #journalsRun}
     * @throws IOException when nobody can listen there
     */
    public static Site open(InetSocketAddress address, String journals) throws IOException {
        Site site = new Site(address, journals);
        site.server.start();
        return site;
    }

    /** Where it listens. */
    public int port() {
        return server.getAddress().getPort();
    }

    /** The run that shows the journals. Its name is the key to them, and differs at each start. */
    public String journalsRun() {
        return films.journalsRun();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            int status = 200;
            Answer answer;
            try {
                answer = answer(exchange);
            } catch (Refusal refusal) {
                status = refusal.status;
                answer = Answer.of(TEXT, String.valueOf(refusal.getMessage()));
            } catch (IllegalArgumentException wrong) {
                status = 400;
                answer = Answer.of(TEXT, String.valueOf(wrong.getMessage()));
            } catch (RuntimeException failure) {
                status = 500;
                answer = Answer.of(TEXT, "The server could not answer: " + failure);
            }
            send(exchange, status, answer);
        }
    }

    private static void send(HttpExchange exchange, int status, Answer answer) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", answer.type());
        exchange.getResponseHeaders().set("Content-Security-Policy", POLICY);
        exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
        exchange.getResponseHeaders().set("Cache-Control", "no-cache");
        exchange.sendResponseHeaders(status, answer.body().length == 0 ? -1 : answer.body().length);
        try (OutputStream out = exchange.getResponseBody()) {
            out.write(answer.body());
        }
    }

    private Answer answer(HttpExchange exchange) throws IOException, Refusal {
        if (!visitors.admit(exchange.getRequestHeaders())) {
            throw new Refusal(
                    403,
                    "This page answers only itself. Open it by a number such as 127.0.0.1, by localhost, or by the name"
                            + " that --address has.");
        }
        String path = exchange.getRequestURI().getPath().substring(1);
        Map<String, String> asked = parameters(exchange.getRequestURI());
        return switch (path) {
            case "film" ->
                Answer.of(JSON, films.film(body(exchange), asked.getOrDefault("mistake", ""), number(asked, "from")));
            case "why" ->
                Answer.of(
                        TEXT,
                        films.why(
                                body(exchange),
                                asked.getOrDefault("mistake", ""),
                                number(asked, "event"),
                                asked.getOrDefault("about", "")));
            case "lessons" -> Answer.of(JSON, Lessons.toJson());
            case "mistakes" -> Answer.of(JSON, mistakes.toJson());
            default -> file(path.isEmpty() ? "index.html" : path);
        };
    }

    private static int number(Map<String, String> asked, String name) {
        try {
            return Integer.parseInt(asked.getOrDefault(name, "0"));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(name + " needs a whole number, not '" + asked.get(name) + "'", e);
        }
    }

    private static Map<String, String> parameters(URI address) {
        Map<String, String> parameters = new TreeMap<>();
        String query = address.getRawQuery();
        for (String pair : query == null ? new String[0] : query.split("&")) {
            String[] parts = pair.split("=", 2);
            parameters.put(parts[0], parts.length == 1 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
        }
        return parameters;
    }

    private static String body(HttpExchange exchange) throws IOException, Refusal {
        if (!exchange.getRequestMethod().equals("POST")) {
            throw new Refusal(405, "send the text of a run with POST");
        }
        byte[] body = exchange.getRequestBody().readNBytes(MOST_BYTES + 1);
        if (body.length > MOST_BYTES) {
            throw new Refusal(413, "a run has at most " + MOST_BYTES + " bytes");
        }
        return new String(body, StandardCharsets.UTF_8);
    }

    private static Answer file(String name) throws IOException, Refusal {
        try (InputStream in = FILE.matcher(name).matches() ? Site.class.getResourceAsStream(FOLDER + name) : null) {
            if (in == null) {
                throw new Refusal(404, "there is no " + name);
            }
            String ending = name.substring(name.lastIndexOf('.') + 1);
            return new Answer(TYPES.getOrDefault(ending, TEXT), in.readAllBytes());
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
