package io.balsa.benchmarks.process;

import io.balsa.benchmarks.machine.Directories;
import io.balsa.benchmarks.peer.Members;
import io.balsa.benchmarks.peer.Spec;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that put the nodes of a benchmark on other machines. Filled in by picocli, then only read. */
public final class Machines {
    private static final int PORTS = Spec.NODES * Members.PORTS;
    private static final int MAX_FIRST_PORT = 65536 - PORTS;

    @Option(
            names = "--node",
            paramLabel = "ADDRESS=COMMAND",
            description = "Runs a node on another machine; give it three times. COMMAND runs bench of the same version"
                    + " there, as in '10.0.0.1=ssh 10.0.0.1 balsa/balsa bench'. The client runs here (default: all"
                    + " on this machine).")
    private List<String> nodes = List.of();

    @Option(
            names = "--first-port",
            paramLabel = "PORT",
            description = "With --node: the first of the " + PORTS + " UDP ports that are used (default: 19000).")
    private int firstPort = 19000;

    public boolean areGiven() {
        return !nodes.isEmpty();
    }

    /** Throws {@link IllegalArgumentException} if the options are wrong. */
    public void check() {
        if (areGiven() && nodes.size() != Spec.NODES) {
            throw new IllegalArgumentException("give --node " + Spec.NODES + " times, once for each node");
        }
        for (String node : nodes) {
            if (!node.matches("[\\w.-]+=\\s*\\S.*")) {
                throw new IllegalArgumentException("--node takes a host name or IPv4 address and a command, as in"
                        + " '10.0.0.1=ssh 10.0.0.1 balsa/balsa bench', not '" + node + "'");
            }
        }
        if (firstPort < 1 || firstPort > MAX_FIRST_PORT) {
            throw new IllegalArgumentException("--first-port is 1 to " + MAX_FIRST_PORT);
        }
    }

    /** The same options, for another process of the benchmarks. */
    public List<String> arguments() {
        return areGiven()
                ? Stream.concat(nodes.stream().map(node -> "--node=" + node), Stream.of("--first-port=" + firstPort))
                        .toList()
                : List.of();
    }

    /** The given machines, or the loopback interface if there are none. */
    public Ground ground(Path directory) throws IOException {
        if (!areGiven()) {
            return Ground.plain(directory);
        }
        List<String> hosts = nodes.stream().map(node -> node.split("=", 2)[0]).toList();
        List<Integer> ports =
                IntStream.range(firstPort, firstPort + PORTS).boxed().toList();
        Members members = new Members(
                hosts,
                ports,
                localAddressToward(hosts.getFirst()),
                Directories.forDrivers(directory).toString());
        return new RemoteGround(
                members,
                directory,
                nodes.stream().map(node -> node.split("=", 2)[1].strip()).toList());
    }

    /** Connecting a UDP socket looks up the route and sends nothing. */
    private String localAddressToward(String host) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(host, firstPort));
            return socket.getLocalAddress().getHostAddress();
        } catch (IOException failure) {
            throw new IOException("--node: " + host + " cannot be reached from here", failure);
        }
    }

    private record RemoteGround(Members members, Path directory, List<String> commands) implements Ground {
        @Override
        public Path directory(int node) {
            return directory;
        }

        @Override
        public List<String> remoteCommand(int node) {
            return List.of(commands.get(node).split("\\s+", -1));
        }

        @Override
        public void close() throws IOException {
            Directories.delete(Path.of(members.drivers()));
        }
    }
}
