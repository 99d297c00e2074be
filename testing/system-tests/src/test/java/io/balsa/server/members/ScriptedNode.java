package io.balsa.server.members;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** A RESP2 server on loopback whose replies a test sets. It has no Balsa code in it, so it shows what a client does with any server. */
final class ScriptedNode implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new ArrayList<>();
    private final Map<String, Supplier<String>> replies = new ConcurrentHashMap<>();

    ScriptedNode() throws IOException {
        on("PING", () -> "+PONG");
        on("INFO", () -> bulk("connected_clients:1"));
        on("COMMAND", () -> "*0");
        Thread.ofVirtual().start(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Sets the reply to a command, without its last line end. The supplier may block. Other commands get OK. */
    void on(String command, Supplier<String> reply) {
        replies.put(command, reply);
    }

    /** The reply of this node to CLUSTER NODES. The first of the nodes is the master of all slots. */
    String topology(ScriptedNode... nodes) {
        StringBuilder text = new StringBuilder();
        for (ScriptedNode node : nodes) {
            boolean isMaster = node == nodes[0];
            text.append(String.format(
                    Locale.ROOT,
                    "%s 127.0.0.1:%d@0 %s%s 0 0 1 connected%s\n",
                    node.id(),
                    node.port(),
                    node == this ? "myself," : "",
                    isMaster ? "master -" : "slave " + nodes[0].id(),
                    isMaster ? " 0-16383" : ""));
        }
        return bulk(text.toString());
    }

    private String id() {
        return String.format(Locale.ROOT, "%040x", port());
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text;
    }

    private void accept() {
        try {
            while (true) {
                register(listener.accept());
            }
        } catch (IOException closed) {
            // The test closed this node.
        }
    }

    private synchronized void register(Socket socket) throws IOException {
        if (listener.isClosed()) {
            socket.close();
        } else {
            sockets.add(socket);
            Thread.ofVirtual().start(() -> serve(socket));
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
            for (String header = in.readLine(); header != null; header = in.readLine()) {
                List<String> words = new ArrayList<>();
                for (int i = Integer.parseInt(header.substring(1)); i > 0; i--) {
                    in.readLine();
                    words.add(in.readLine());
                }
                String command = words.getFirst().equals("CLUSTER") ? String.join(" ", words) : words.getFirst();
                String reply = replies.getOrDefault(command, () -> "+OK").get();
                socket.getOutputStream().write((reply + "\r\n").getBytes(US_ASCII));
            }
        } catch (IOException closed) {
            // The client or the test closed the connection.
        }
    }

    /** Closes the port and every connection. */
    @Override
    public synchronized void close() {
        try {
            listener.close();
            for (Socket socket : sockets) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
