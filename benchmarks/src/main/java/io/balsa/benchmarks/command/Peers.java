package io.balsa.benchmarks.command;

import io.balsa.benchmarks.peer.Choice;
import io.balsa.benchmarks.peer.Peer;
import io.balsa.benchmarks.peer.aeron.AeronClusterPeer;
import io.balsa.benchmarks.peer.balsa.BalsaPeer;
import io.balsa.benchmarks.peer.balsa.TypedPeer;
import io.balsa.benchmarks.peer.floor.FloorPeer;
import io.balsa.benchmarks.peer.jraft.JRaftPeer;
import io.balsa.benchmarks.peer.microraft.MicroRaftPeer;
import io.balsa.benchmarks.peer.ratis.RatisPeer;
import java.util.List;
import java.util.stream.Stream;

/** The systems that can be measured. */
public final class Peers {
    private static final List<Peer> ALL = List.of(
            new BalsaPeer(),
            new AeronClusterPeer(),
            new FloorPeer(),
            new JRaftPeer(),
            new RatisPeer(),
            new MicroRaftPeer());

    private Peers() {}

    /** Those of a full comparison, this engine first. Its typed layer is measured only by name. */
    public static List<Peer> all() {
        return ALL;
    }

    /** @throws IllegalArgumentException when there is none of that name; the message says which there are */
    public static Peer of(String name) {
        List<Peer> known =
                Stream.concat(ALL.stream(), Stream.of(new TypedPeer())).toList();
        return Choice.of("peer", name, known, Peer::name);
    }
}
