package io.balsa.benchmarks.peer.balsa;

import io.balsa.benchmarks.peer.Cluster;
import io.balsa.benchmarks.peer.Peer;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.peer.Spec;
import java.util.List;

/** This engine through the typed layer: records in the binary codec, and a future for each command. */
public final class TypedPeer implements Peer {
    @Override
    public String name() {
        return "typed";
    }

    @Override
    public String version() {
        return new BalsaPeer().version();
    }

    @Override
    public List<String> modes() {
        return List.of("balanced", "low-latency");
    }

    @Override
    public boolean supports(Place place) {
        return true;
    }

    @Override
    public String settings(Spec spec) {
        return BalsaCluster.settings(spec);
    }

    @Override
    public Cluster start(Spec spec) throws Exception {
        return BalsaCluster.start(spec, true);
    }
}
