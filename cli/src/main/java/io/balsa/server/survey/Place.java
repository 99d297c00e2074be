package io.balsa.server.survey;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a member is.
 *
 * @param id      of the member
 * @param address where the others reach it
 * @param clients where clients reach it; null when it never told
 * @param isRaftPort whether {@code clients} is its Raft port, not its Redis port
 */
record Place(int id, String address, @Nullable InetSocketAddress clients, boolean isRaftPort) {
    Place(int id, String address, @Nullable InetSocketAddress clients) {
        this(id, address, clients, false);
    }

    /**
     * The members as one of them knows them: {@code 1@10.0.0.1:9001,2@…}.
     *
     * @param asked where that one was asked, for one that does not know it itself
     */
    static List<Place> of(NodeInfo info, @Nullable InetSocketAddress asked) {
        return Stream.of(info.text("members").split(","))
                .filter(member -> member.contains("@"))
                .map(member -> of(info, member.split("@", 2)))
                .map(member -> member.clients == null && member.id == info.number("node_id")
                        ? new Place(member.id, member.address, asked)
                        : member)
                .toList();
    }

    private static Place of(NodeInfo info, String[] member) {
        String clients = info.text("member" + member[0] + "_clients");
        int colon = clients.lastIndexOf(':');
        if (colon < 0) {
            return new Place(Integer.parseInt(member[0]), member[1], null);
        }
        // A server on all addresses of its machine is reached where the other members reach it.
        String host = colon > 0 ? clients.substring(0, colon) : hostOf(member[1]);
        int port = Integer.parseInt(clients.substring(colon + 1));
        return new Place(Integer.parseInt(member[0]), member[1], new InetSocketAddress(host, port));
    }

    /** Without the port, and without the brackets of an IPv6 number. */
    static String hostOf(String address) {
        return address.substring(0, address.lastIndexOf(':')).replaceAll("[\\[\\]]", "");
    }

    /** The same member, reached there if it never told where. */
    Place orAt(@Nullable InetSocketAddress asked) {
        return clients == null ? new Place(id, address, asked) : this;
    }

    /** The same member, asked on its Raft port: where it has answered, or else at its address. */
    Place atRaftPort(@Nullable InetSocketAddress answered) {
        return new Place(id, address, answered == null ? RaftPorts.unresolved(address) : answered, true);
    }

    /** Where clients reach it, as text. */
    String shownClients() {
        return clients == null ? "" : clients.getHostString() + ":" + clients.getPort();
    }
}
