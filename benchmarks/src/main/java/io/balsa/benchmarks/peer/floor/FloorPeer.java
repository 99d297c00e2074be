package io.balsa.benchmarks.peer.floor;

import io.aeron.AeronVersion;
import io.balsa.benchmarks.peer.Cluster;
import io.balsa.benchmarks.peer.Peer;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.peer.Spec;
import java.io.IOException;
import java.util.List;

/** The floor as a peer. Its modes say how the journal is written: through a mapping, or through the file's channel. */
public final class FloorPeer implements Peer {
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
                        Endpoint.MTU);
    }

    @Override
    public Cluster start(Spec spec) throws IOException {
        if (spec.payload() > Batch.MAX_PAYLOAD) {
            throw new IllegalArgumentException("--payload of the floor is at most " + Batch.MAX_PAYLOAD);
        }
        if (!spec.settings().isEmpty()) {
            throw new IllegalArgumentException("the floor has no settings; leave out --set");
        }
        return new FloorCluster(spec);
    }
}
