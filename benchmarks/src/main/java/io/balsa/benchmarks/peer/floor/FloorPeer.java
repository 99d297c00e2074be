package io.balsa.benchmarks.peer.floor;

import io.aeron.AeronVersion;
import io.balsa.benchmarks.peer.Cluster;
import io.balsa.benchmarks.peer.DistributedPeer;
import io.balsa.benchmarks.peer.Members;
import io.balsa.benchmarks.peer.Node;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import io.balsa.benchmarks.peer.Spec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The floor as a peer. Its modes say how the journal is written: through a mapping, or through the file's channel. */
public final class FloorPeer implements DistributedPeer {
    static final String MAPPED = "mapped";

    @Override
    public String name() {
        return "floor";
    }

    @Override
    public String version() {
        return AeronVersion.VERSION + " of Aeron";
    }

    @Override
    public List<String> modes() {
        return List.of(MAPPED, "channel");
    }

    @Override
    public boolean supports(Place place) {
        return place == Place.REMOTE;
    }

    @Override
    public boolean supportsManyClients() {
        return true;
    }

    @Override
    public String settings(Spec spec) {
        return "journal %s, one file of %d MiB that is overwritten, tail %d KiB, term-length %d KiB, mtu %d"
                .formatted(
                        spec.mode(),
                        Journal.FILE_LENGTH >> 20,
                        Log.TAIL_LENGTH >> 10,
                        Endpoint.TERM_LENGTH >> 10,
                        spec.network().aeronMtu(Endpoint.MTU));
    }

    @Override
    public Cluster start(Spec spec) throws IOException {
        check(spec);
        return new FloorCluster(spec);
    }

    @Override
    public Node startNode(Spec spec, Members members, int node) throws IOException {
        check(spec);
        return new FloorNode(spec, members, node);
    }

    @Override
    public Session connect(Spec spec, Members members, Replies replies) {
        return FloorNode.connect(spec, members, replies);
    }

    @Override
    public boolean supportsFaults() {
        return false;
    }

    @Override
    public Duration electionTimeout(Spec spec) {
        return Duration.ZERO;
    }

    @Override
    public String usualMode() {
        return MAPPED;
    }

    @Override
    public String usualSettings() {
        return "";
    }

    private static void check(Spec spec) {
        if (spec.payload() > Batch.MAX_PAYLOAD) {
            throw new IllegalArgumentException("--payload of the floor is at most " + Batch.MAX_PAYLOAD);
        }
        if (!spec.settings().isEmpty()) {
            throw new IllegalArgumentException("the floor has no settings; leave out --set");
        }
    }
}
