package io.balsa.benchmarks.command;

import io.balsa.benchmarks.peer.Choice;
import io.balsa.benchmarks.peer.Peer;
import io.balsa.benchmarks.peer.aeron.AeronClusterPeer;
import io.balsa.benchmarks.peer.balsa.BalsaPeer;
import io.balsa.benchmarks.peer.balsa.TypedPeer;
import io.balsa.benchmarks.peer.floor.FloorPeer;
import java.util.List;
import java.util.stream.Stream;

/** The systems that can be measured. */
public final class Peers {
    private static final List<Library> LIBRARIES = List.of(
            new Library("jraft", "JRaftPeer", "com/alipay/sofa/jraft/Node.class"),
            new Library("ratis", "RatisPeer", "org/apache/ratis/server/RaftServer.class"),
            new Library("microraft", "MicroRaftPeer", "io/microraft/RaftNode.class"));

    private static final List<Peer> ALL = Stream.concat(
                    Stream.of(new BalsaPeer(), new AeronClusterPeer(), new FloorPeer()),
                    LIBRARIES.stream().filter(Library::isBuilt).map(Library::load))
            .toList();

    /** A peer that only a build with {@code -Dpeers} or {@code -Pci} has. */
    private record Library(String name, String adapter, String classFile) {
        private String adapterClass() {
            return Peer.class.getPackageName() + "." + name + "." + adapter;
        }

        boolean isBuilt() {
            ClassLoader loader = Peers.class.getClassLoader();
            return loader.getResource(classFile) != null
                    && loader.getResource(adapterClass().replace('.', '/') + ".class") != null;
        }

        Peer load() {
            try {
                return Class.forName(adapterClass())
                        .asSubclass(Peer.class)
                        .getConstructor()
                        .newInstance();
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("the peer " + name + " cannot be loaded", e);
            }
        }
    }

    private Peers() {}

    /** Those of a full comparison that are built, this engine first. Its typed layer is measured only by name. */
    public static List<Peer> all() {
        return ALL;
    }

    public static boolean areAllBuilt() {
        return LIBRARIES.stream().allMatch(Library::isBuilt);
    }

    /** @throws IllegalArgumentException when there is none of that name; the message says which there are */
    public static Peer of(String name) {
        if (LIBRARIES.stream().anyMatch(library -> library.name.equals(name) && !library.isBuilt())) {
            throw new IllegalArgumentException("this build lacks the peer " + name
                    + "; run it with ./balsa bench, or build with mvn -Dpeers -DskipTests package");
        }
        List<Peer> known =
                Stream.concat(ALL.stream(), Stream.of(new TypedPeer())).toList();
        return Choice.of("peer", name, known, Peer::name);
    }
}
