package io.balsa.cli.survey;

import io.balsa.config.Address;
import io.balsa.internal.wire.StatusFrames;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Links to the Raft ports of a cluster's nodes, one for each address that is asked. Thread safe. */
public final class RaftPorts implements AutoCloseable {
    private final Map<String, StatusProbe> probes = new HashMap<>();
    private final Supplier<ClientTransport> transports;
    private final NodeIdentity expected;

    /** @param cluster its name; empty if that is not known */
    public RaftPorts(Supplier<ClientTransport> transports, String cluster, int groupId) {
        this.transports = transports;
        this.expected = new NodeIdentity(cluster, groupId, 0);
    }

    /** Asks all at the same time, and returns the results in the same order. Hosts say who they are, too. */
    public List<Inquiry> identify(List<String> addresses) {
        return Survey.inParallel(addresses, address -> probe(address).ask());
    }

    public static boolean isHost(NodeInfo info) {
        return info.text(StatusFrames.KIND).equals(StatusFrames.HOST);
    }

    /** The address of a member, as the node or host that has answered knows it. */
    public static Optional<String> addressOf(int id, NodeInfo witness) {
        return Place.of(witness, Map.of()).stream()
                .filter(member -> member.id() == id)
                .map(Place::address)
                .findAny();
    }

    /** Only a node counts as having answered. */
    Inquiry ask(InetSocketAddress address) {
        Inquiry inquiry = probe(textOf(address)).ask();
        NodeInfo info = inquiry.info();
        if (info == null || !isHost(info)) {
            return inquiry;
        }
        return new Inquiry(Inquiry.Outcome.FOREIGN, null, "it is a host of the cluster " + info.text("cluster_name"));
    }

    /** The transport resolves names, and does so again when a machine has moved. */
    static InetSocketAddress unresolved(String address) {
        Address parsed = Address.parse(address);
        return InetSocketAddress.createUnresolved(parsed.host(), parsed.port());
    }

    static String textOf(InetSocketAddress address) {
        return new Address(address.getHostString(), address.getPort()).toString();
    }

    private synchronized StatusProbe probe(String address) {
        return probes.computeIfAbsent(
                Address.parse(address).toString(), text -> new StatusProbe(transports.get(), text, expected));
    }

    @Override
    public synchronized void close() {
        probes.values().forEach(StatusProbe::close);
        probes.clear();
    }
}
