package io.balsa.server.cluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A UDP relay on the loopback interface from each member of a local cluster to each other one, so that the network can be partitioned. A
 * member's file names its relays as the addresses of the others. Clients learn those addresses too, and their links are never cut. Any
 * thread.
 */
public final class Relays implements AutoCloseable {
    /** Where the setup and data frames of Aeron have their stream, and the one that clients send on. */
    private static final int STREAM_OFFSET = 16;

    private static final int CLIENT_STREAM = 2;

    private final UdpRelay relay = new UdpRelay();
    /** By the ids of sender and receiver. */
    private final Map<List<Integer>, Link> links = new HashMap<>();

    private static final class Link {
        int port;
        volatile boolean isCut;

        UdpRelay.Filter filter(ByteBuffer first) {
            boolean isOfClient =
                    first.limit() >= STREAM_OFFSET + Integer.BYTES && first.getInt(STREAM_OFFSET) == CLIENT_STREAM;
            return (datagram, route) -> {
                if (isOfClient || !isCut) {
                    route.send(datagram);
                }
            };
        }
    }

    /** @param ports on which the members with the ids 1, 2 and so on listen */
    Relays(List<Integer> ports) throws IOException {
        for (int from = 1; from <= ports.size(); from++) {
            for (int to = 1; to <= ports.size(); to++) {
                if (from != to) {
                    Link link = new Link();
                    link.port = relay.add(ports.get(to - 1), link::filter);
                    links.put(List.of(from, to), link);
                }
            }
        }
        relay.start();
    }

    /** Where one member reaches another. */
    int port(int from, int to) {
        return Objects.requireNonNull(links.get(List.of(from, to))).port;
    }

    /** Drops what a member sends to the others, what they send to it, both, or nothing. */
    public void cut(int member, boolean outgoing, boolean incoming) {
        links.forEach((ends, link) -> {
            if (ends.contains(member)) {
                link.isCut = ends.getFirst() == member ? outgoing : incoming;
            }
        });
    }

    @Override
    public void close() {
        relay.close();
    }
}
