package io.balsa.cli.doctor;

import io.balsa.api.Member;
import io.balsa.cli.survey.RedisSettings;
import io.balsa.config.AdminConfig;
import io.balsa.config.BalsaConfig;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;

/** Buffers and ports that a node needs. */
final class Sockets {
    private static final String BUFFERS = "socket buffers";
    private static final String ADMIN = "admin port";

    private final BalsaConfig config;
    private final boolean hasProcess;

    private interface Attempt {
        void bind(InetSocketAddress address) throws IOException;
    }

    Sockets(BalsaConfig config, boolean hasProcess) {
        this.config = config;
        this.hasProcess = hasProcess;
    }

    Finding buffers() {
        AeronConfig.UdpConfig wanted = config.section(AeronConfig.class).udp();
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.setOption(StandardSocketOptions.SO_RCVBUF, wanted.receiveBuffer());
            channel.setOption(StandardSocketOptions.SO_SNDBUF, wanted.sendBuffer());
            int receive = channel.getOption(StandardSocketOptions.SO_RCVBUF);
            int send = channel.getOption(StandardSocketOptions.SO_SNDBUF);
            String found = "the system gives " + receive / 1024 + " KiB to receive and " + send / 1024 + " KiB to send";
            return receive >= wanted.receiveBuffer() && send >= wanted.sendBuffer()
                    ? Finding.ok(BUFFERS, found)
                    : Finding.warn(
                            BUFFERS,
                            found + ", less than balsa.transport.udp asks for; datagrams are lost under load",
                            "sysctl -w net.core.rmem_max=" + wanted.receiveBuffer() + " net.core.wmem_max="
                                    + wanted.sendBuffer());
        } catch (IOException e) {
            return Finding.fail(
                    BUFFERS, "no UDP socket can be opened: " + e.getMessage(), "allow this user to open some");
        }
    }

    Finding peerPort() {
        Member self = config.cluster().initialMembers().find(config.cluster().nodeId());
        if (self == null) {
            return Finding.ok("peer port", "this node is not a member yet");
        }
        return port(
                "peer port",
                placeOf(self),
                address -> new DatagramSocket(address).close(),
                "the address of this node in balsa.cluster.members");
    }

    /** Where the others reach a member. */
    static InetSocketAddress placeOf(Member member) {
        int colon = member.address().lastIndexOf(':');
        String host = member.address().substring(0, colon).replaceAll("[\\[\\]]", "");
        return new InetSocketAddress(host, Integer.parseInt(member.address().substring(colon + 1)));
    }

    Finding clientPort() {
        RedisSettings server = RedisSettings.of(config);
        return tcp("Redis port", server.address(), server.port(), "balsa.server.port");
    }

    Finding adminPort() {
        AdminConfig admin = config.section(AdminConfig.class);
        if (!admin.enabled()) {
            return Finding.ok(ADMIN, "is disabled");
        }
        if (hasProcess && admin.port() == 0) {
            return Finding.ok(ADMIN, "has no fixed number; the log names it if the node has opened one");
        }
        if (hasProcess && new Sockets(config, false).adminPort().grade() == Finding.Grade.OK) {
            return Finding.warn(
                    ADMIN,
                    "the node runs, but nothing listens at " + admin.address() + ":" + admin.port(),
                    "an embedded node must call AdminServer.open; restart the node if its file has changed");
        }
        return tcp(ADMIN, admin.address(), admin.port(), "balsa.admin.port");
    }

    private Finding tcp(String what, String host, int port, String key) {
        return port(
                what,
                new InetSocketAddress(host, port),
                address -> new ServerSocket(address.getPort(), 1, address.getAddress()).close(),
                key);
    }

    private Finding port(String what, InetSocketAddress address, Attempt attempt, String key) {
        String place = address.getHostString() + ":" + address.getPort();
        if (address.isUnresolved()) {
            return Finding.fail(what, address.getHostString() + " cannot be resolved", "correct " + key);
        }
        if (hasProcess) {
            return Finding.ok(what, place + " is in use by this node");
        }
        try {
            attempt.bind(address);
            return Finding.ok(what, address.getPort() == 0 ? "any free port is used" : place + " is free");
        } catch (IOException e) {
            String remedy = isOfThisMachine(address.getAddress())
                    ? "stop the process that uses it, or change "
                    : "that is not an address of this machine: run doctor on the node's machine, or change ";
            return Finding.fail(what, place + " cannot be bound: " + e.getMessage(), remedy + key);
        }
    }

    private static boolean isOfThisMachine(InetAddress address) {
        try {
            return address.isAnyLocalAddress()
                    || address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            // The interfaces cannot be listed, so the usual reason is the best guess.
            return true;
        }
    }
}
