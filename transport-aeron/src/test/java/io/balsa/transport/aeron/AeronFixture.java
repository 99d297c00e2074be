package io.balsa.transport.aeron;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportFixture;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;

/** Three members at free ports of the loopback interface. */
final class AeronFixture implements TransportFixture {
    static final int MAX_CLIENTS = 8;

    private static final int FIRST_PORT = 10_000;
    private static final int PORTS = 22_000;

    /** Processes with neighbouring ids begin far apart. */
    private static int nextPort = (int) (ProcessHandle.current().pid() * 1_009 % PORTS);

    private final AeronConfig config;
    private final Membership membership;
    private final List<AutoCloseable> opened = new ArrayList<>();

    AeronFixture(AeronConfig config) {
        this("127.0.0.1", config);
    }

    /** @param host of this machine; an IPv6 one in brackets */
    AeronFixture(String host, AeronConfig config) {
        this.config = config;
        List<Member> members = new ArrayList<>();
        int id = 1;
        for (int port : freePorts(3)) {
            members.add(new Member(id++, host + ":" + port, Member.DEFAULT_PRIORITY));
        }
        membership = Membership.of(members);
    }

    /**
     * Ports below those that the system gives to sockets that ask for any. Every transport opens such sockets, and one of them could otherwise
     * take the port of a member that has not started yet, or that restarts.
     */
    static synchronized int[] freePorts(int count) {
        int[] ports = new int[count];
        for (int found = 0, tries = PORTS; found < count; tries--) {
            int port = FIRST_PORT + nextPort;
            nextPort = (nextPort + 1) % PORTS;
            try (DatagramSocket _ = new DatagramSocket(port, InetAddress.getLoopbackAddress())) {
                ports[found++] = port;
            } catch (SocketException e) {
                if (tries == 0) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        return ports;
    }

    @Override
    public Membership membership() {
        return membership;
    }

    @Override
    public Transport open(int nodeId) {
        Transport transport = AeronTransport.open(new NodeIdentity("test", 0, nodeId), membership, MAX_CLIENTS, config);
        opened.add(transport);
        return transport;
    }

    @Override
    public ClientTransport openClient() {
        ClientTransport client = AeronClientTransport.open(config);
        opened.add(client);
        return client;
    }

    @Override
    public void close() {
        for (AutoCloseable transport : opened) {
            try {
                transport.close();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
