package io.balsa.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;

/** One connection that sends commands as lines, and shows replies as {@code +OK}, {@code :1}, {@code nil}, a string or {@code [a, b]}. */
public final class Conversation implements AutoCloseable {
    /** In place of a reply, once the server has closed the connection. */
    public static final String CLOSED = "closed";

    private final Socket socket;
    private final InputStream in;

    public Conversation(int port) throws IOException {
        this(new Socket("127.0.0.1", port));
    }

    public Conversation(int port, SSLContext tls) throws IOException {
        this(tls.getSocketFactory().createSocket("127.0.0.1", port));
    }

    Conversation(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(Served.PATIENCE_MS);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    public String ask(String line) throws IOException {
        send(line);
        return receive();
    }

    /** The reply to the last of these commands. */
    public String askAll(String... lines) throws IOException {
        String reply = "";
        for (String line : lines) {
            reply = ask(line);
        }
        return reply;
    }

    public void send(String line) throws IOException {
        socket.getOutputStream().write((line + "\r\n").getBytes(ISO_8859_1));
    }

    public String receive() throws IOException {
        String line = readLine();
        if (line.isEmpty()) {
            return CLOSED;
        }
        if (line.equals("_") || line.equals("$-1") || line.equals("*-1")) {
            return "nil";
        }
        char type = line.charAt(0);
        if ("$=*~>%".indexOf(type) < 0) {
            return line;
        }
        int count = Integer.parseInt(line.substring(1));
        if (type == '$' || type == '=') {
            return new String(in.readNBytes(count + 2), 0, count, ISO_8859_1);
        }
        List<String> elements = new ArrayList<>();
        for (int i = 0; i < (type == '%' ? 2 * count : count); i++) {
            elements.add(receive());
        }
        return elements.toString();
    }

    private String readLine() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try {
            for (int b = in.read(); b >= 0 && b != '\n'; b = in.read()) {
                line.write(b);
            }
        } catch (SocketException e) {
            // A server that closes with unread input resets the connection.
            return "";
        }
        return line.toString(ISO_8859_1).stripTrailing();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
