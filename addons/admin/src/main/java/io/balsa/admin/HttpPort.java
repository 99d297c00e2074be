package io.balsa.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import io.balsa.admin.AdminAccess.Caller;
import io.balsa.config.AdminConfig;
import io.balsa.internal.platform.WaitingThreads;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.HelperThreads;
import io.balsa.spi.ReplicationThreads;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Answers one HTTP/1.1 request without a body on each connection, in plain text or over TLS.
 * At its limit of connections it closes the oldest idle one for the new one, so
 * that idle clients cannot make a liveness probe fail. The JDK's server closes the new one, in silence, and has no hook to change that; the
 * classes of a larger one would slow a node's start. Its threads are platform threads that wait for no logger, because an application can occupy
 * every carrier of the JDK's scheduler. Any thread.
 */
final class HttpPort implements AutoCloseable {
    static final String TEXT = "text/plain; charset=utf-8";

    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.admin");
    /** The first byte of a TLS handshake. No HTTP request starts with it. */
    private static final int TLS_HANDSHAKE = 0x16;

    /** One for a scrape, which may block, and one for a probe. */
    private static final int FEWEST_CONNECTIONS = 2;

    private static final int LONGEST_HEAD = 380 * 1024;
    private static final long ACCEPT_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long WARNING_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final ServerSocket listener;
    private final AdminConfig config;
    private final AdminAccess access;
    private final Function<Request, Answer> handler;
    private final Thread acceptor =
            ReplicationThreads.named("admin-accept").newThread(HelperThreads.restarting(this::accept));
    /** One thread for each open connection. */
    private final Executor requests = WaitingThreads.named("admin-request");
    /** Oldest first. Guarded by this. */
    private final List<Connection> open = new ArrayList<>();

    private long warnedAtNs = System.nanoTime() - WARNING_INTERVAL_NS;

    /** @param path decoded, without the query */
    record Request(String method, String path, Headers headers, Caller caller) {}

    record Answer(int status, String type, String body) {}

    private static final class Connection {
        private final Socket socket;
        /** Whether it waits for this process and not for its client. */
        private volatile boolean isBusy;
        /** Whether its answer is being written. That takes long only if the client does not read, so it is the last to make room. */
        private volatile boolean isWriting;

        private Connection(Socket socket) {
            this.socket = socket;
        }
    }

    /** @param listener is bound; this closes it */
    HttpPort(ServerSocket listener, AdminConfig config, AdminAccess access, Function<Request, Answer> handler) {
        this.access = access;
        this.listener = listener;
        this.config = config;
        this.handler = handler;
    }

    void start() {
        acceptor.start();
    }

    InetSocketAddress address() {
        return (InetSocketAddress) listener.getLocalSocketAddress();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Connection connection = new Connection(listener.accept());
                if (admit(connection)) {
                    startServing(connection);
                } else {
                    close(connection.socket);
                }
            } catch (IOException e) {
                if (!listener.isClosed()) {
                    warn("the admin port cannot accept connections (" + e.getMessage()
                            + "); if too many files are open, raise that limit (ulimit -n)");
                    LockSupport.parkNanos(ACCEPT_PAUSE_NS);
                }
            }
        }
    }

    private void startServing(Connection connection) {
        try {
            requests.execute(() -> serve(connection));
        } catch (OutOfMemoryError noThread) {
            remove(connection);
            close(connection.socket);
            warn("the admin port cannot start a thread (" + noThread.getMessage()
                    + "); if the process has too many, raise that limit (ulimit -u)");
        }
    }

    private synchronized boolean admit(Connection connection) {
        if (open.size() >= Math.max(FEWEST_CONNECTIONS, config.maxConnections())) {
            String full = "the admin port has " + open.size() + " connections (balsa.admin.max-connections)";
            Connection idle = open.stream()
                    .filter(other -> !other.isBusy)
                    .min(Comparator.comparing(other -> other.isWriting))
                    .orElse(null);
            if (idle == null) {
                warn(full + ", which all wait for this node; new ones are closed");
                return false;
            }
            warn(full + "; it closes idle ones to make room, now that of " + idle.socket.getRemoteSocketAddress());
            open.remove(idle);
            close(idle.socket);
        }
        return !listener.isClosed() && open.add(connection);
    }

    private synchronized void remove(Connection connection) {
        open.remove(connection);
    }

    /** The accepting thread. */
    private void warn(String message) {
        if (System.nanoTime() - warnedAtNs >= WARNING_INTERVAL_NS) {
            warnedAtNs = System.nanoTime();
            LOG.log(System.Logger.Level.WARNING, message);
        }
    }

    private void serve(Connection connection) {
        Socket socket = connection.socket;
        try (socket) {
            InputStream in = new BufferedInputStream(new Timed(socket, config.requestTimeoutNs()));
            in.mark(1);
            boolean isTls = in.read() == TLS_HANDSHAKE;
            in.reset();
            if (isTls) {
                exchangeOverTls(connection, in);
            } else {
                exchange(connection, socket, in);
            }
            if (!socket.isOutputShutdown()) {
                socket.shutdownOutput();
            }
            // Closing with unread bytes resets the connection, and the client may lose the answer.
            new Timed(socket, config.requestTimeoutNs()).transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "a client of the admin port disconnected or timed out", e);
        } finally {
            remove(connection);
        }
    }

    /** @param in enforces the request's deadline, also during the handshake */
    private void exchangeOverTls(Connection connection, InputStream in) throws IOException {
        try {
            SSLSocket tls = access.startTls(connection.socket, in);
            if (tls == null) {
                write(
                        new Answer(400, TEXT, "TLS is off on this node; use http://\n"),
                        false,
                        connection.socket.getOutputStream());
            } else {
                exchange(connection, tls, new BufferedInputStream(tls.getInputStream()));
                tls.shutdownOutput();
            }
        } catch (SSLException e) {
            // The caller keeps the connection open until the client has read the alert.
            LOG.log(System.Logger.Level.DEBUG, "TLS failed on the admin port", e);
        }
    }

    private void exchange(Connection connection, Socket socket, InputStream in) throws IOException {
        Request request = read(in, Caller.of(socket));
        connection.isBusy = true;
        Answer answer = answer(request);
        connection.isWriting = true;
        connection.isBusy = false;
        write(answer, request != null && request.method().equals("HEAD"), socket.getOutputStream());
        connection.isWriting = false;
    }

    private Answer answer(@Nullable Request request) {
        if (request == null) {
            return new Answer(400, TEXT, "this is not an HTTP request, or its headers are too long\n");
        }
        try {
            return handler.apply(request);
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.WARNING, "the admin port could not answer a request", e);
            return new Answer(500, TEXT, "the node could not answer; see its log for the cause\n");
        }
    }

    /** @return null for what is no request */
    private static @Nullable Request read(InputStream in, Caller caller) throws IOException {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (int length = 0; length < LONGEST_HEAD; length++) {
            int next = in.read();
            if (next < 0) {
                return null;
            }
            if (next != '\n') {
                line.append((char) next);
            } else if (!line.toString().isBlank()) {
                lines.add(line.toString().strip());
                line.setLength(0);
            } else if (!lines.isEmpty()) {
                return parse(lines, caller);
            } else {
                // An empty line before the request counts for nothing (RFC 9112, 2.2).
                line.setLength(0);
            }
        }
        return null;
    }

    private static @Nullable Request parse(List<String> lines, Caller caller) {
        String[] words = lines.getFirst().split(" ", -1);
        if (words.length != 3 || !words[2].startsWith("HTTP/1.")) {
            return null;
        }
        Headers headers = new Headers();
        try {
            for (String header : lines.subList(1, lines.size())) {
                int colon = header.indexOf(':');
                if (colon <= 0) {
                    return null;
                }
                headers.add(
                        header.substring(0, colon).strip(),
                        header.substring(colon + 1).strip());
            }
            String path = URI.create(words[1]).getPath();
            return path == null ? null : new Request(words[0], path, headers, caller);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    private static void write(Answer answer, boolean isHead, OutputStream out) throws IOException {
        byte[] body = answer.body().getBytes(UTF_8);
        String head = "HTTP/1.1 " + answer.status() + " " + phrase(answer.status())
                + "\r\nContent-Type: " + answer.type()
                + "\r\nContent-Length: " + body.length
                + "\r\nAllow: GET, HEAD\r\nX-Content-Type-Options: nosniff\r\nConnection: close\r\n\r\n";
        out.write(head.getBytes(ISO_8859_1));
        if (!isHead) {
            out.write(body);
        }
    }

    private static String phrase(int status) {
        return switch (status) {
            case 200 -> "OK";
            case 400 -> "Bad Request";
            case 403 -> "Forbidden";
            case 404 -> "Not Found";
            case 405 -> "Method Not Allowed";
            case 503 -> "Service Unavailable";
            default -> "Internal Server Error";
        };
    }

    /** Gives up what is under way. The port is free on return. Idempotent. */
    @Override
    public void close() {
        close(listener);
        synchronized (this) {
            open.forEach(connection -> close(connection.socket));
        }
        try {
            // The port stays taken until the thread that waits for clients has noticed.
            if (acceptor.isAlive()) {
                acceptor.join(Duration.ofNanos(config.requestTimeoutNs()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void close(AutoCloseable socket) {
        try {
            socket.close();
        } catch (Exception e) {
            LOG.log(System.Logger.Level.DEBUG, "closing a socket of the admin port", e);
        }
    }

    /** What a client sends until a deadline, however slowly it trickles. */
    private static final class Timed extends InputStream {
        private final Socket socket;
        private final long deadlineNs;

        private Timed(Socket socket, long timeoutNs) {
            this.socket = socket;
            this.deadlineNs = System.nanoTime() + timeoutNs;
        }

        @Override
        public int read() throws IOException {
            return timed().read();
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            return timed().read(bytes, offset, length);
        }

        private InputStream timed() throws IOException {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
            if (leftMs <= 0) {
                throw new SocketTimeoutException("balsa.admin.request-timeout has passed");
            }
            socket.setSoTimeout((int) leftMs);
            return socket.getInputStream();
        }
    }
}
