package io.balsa.cli.process;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Ports that nobody uses at the moment. They are below those that systems give to sockets that ask for any port, and each
 * process begins to look elsewhere, so that hardly anybody takes one before it is used.
 */
@NullMarked
public final class FreePorts {
    private static final int FIRST = 10_000;
    private static final int END = 32_000;
    /** Between the first ports of two processes with neighbouring ids: more than a process asks for in a minute. */
    private static final int STRIDE = 101;

    private static int next = FIRST + (int) (ProcessHandle.current().pid() * STRIDE % (END - FIRST));

    private FreePorts() {}

    private interface Socket {
        void tryOut(InetSocketAddress address) throws IOException;
    }

    /** For datagrams. */
    public static List<Integer> udp(int count) throws IOException {
        return free(count, address -> new DatagramSocket(address).close());
    }

    /** For connections. */
    public static List<Integer> tcp(int count) throws IOException {
        return free(count, address -> new ServerSocket(address.getPort(), 1, address.getAddress()).close());
    }

    private static synchronized List<Integer> free(int count, Socket socket) throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int tries = END - FIRST; ports.size() < count; tries--) {
            int port = next;
            next = port + 1 < END ? port + 1 : FIRST;
            try {
                socket.tryOut(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                ports.add(port);
            } catch (BindException taken) {
                if (tries == 0) {
                    throw taken;
                }
            }
        }
        return ports;
    }
}
