package io.balsa.admin;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Shows a JVM that records an AOT cache the code of a service: the throwaway clusters of a warm-up, and their admin ports. */
@NullMarked
final class Training {
    /** The real admin port is in use, and the real warm-up's directory may be inside the data directory. */
    private static final String SETTINGS = """
        balsa.admin { enabled = true, address = "127.0.0.1", port = 0 }
        balsa.warm-up { duration = 2m, directory = "" }
        """;

    private static final int TIMEOUT_MS = 30_000;

    private Training() {}

    @FunctionalInterface
    private interface Opener {
        AdminServer open() throws IOException;
    }

    static void run(RaftNode.Builder builder) {
        builder.train(SETTINGS, node -> probe(() -> AdminServer.open(node)));
    }

    static void run(RaftHost.Builder builder) {
        builder.train(SETTINGS, host -> probe(() -> AdminServer.open(host)));
    }

    private static void probe(Opener opener) {
        try (AdminServer server = opener.open()) {
            InetSocketAddress address = Objects.requireNonNull(server.address());
            for (String path : List.of("/livez", "/readyz", "/metrics")) {
                try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
                    socket.setSoTimeout(TIMEOUT_MS);
                    String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
                    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
                    socket.getInputStream().readAllBytes();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
