package io.balsa.cli.survey;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a member is.
 *
 * @param id       of the member
 * @param address  where the others reach it
 * @param answered where it has answered, which may be another address; null if it has not
 */
record Place(int id, String address, @Nullable InetSocketAddress answered) {
    /** The members as one of them knows them: {@code 1@10.0.0.1:9001,2@…}. */
    static List<Place> of(NodeInfo info, Map<Integer, InetSocketAddress> answered) {
        return Stream.of(info.text("members").split(","))
                .filter(member -> member.contains("@"))
                .map(member -> member.split("@", 2))
                .map(member ->
                        new Place(Integer.parseInt(member[0]), member[1], answered.get(Integer.valueOf(member[0]))))
                .toList();
    }

    /** Where to ask it. */
    InetSocketAddress raftPort() {
        return answered == null ? RaftPorts.unresolved(address) : answered;
    }

    /** Its Redis port as that member knows it; empty if it does not. */
    String clients(NodeInfo witness) {
        String clients = witness.text("member" + id + "_clients");
        // A server on all addresses of its machine is reached where the other members reach it.
        return clients.startsWith(":") ? address.substring(0, address.lastIndexOf(':')) + clients : clients;
    }
}
