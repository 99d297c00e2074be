package io.balsa.benchmarks.peer.ratis;

import io.balsa.benchmarks.peer.Cluster;
import io.balsa.benchmarks.peer.DistributedPeer;
import io.balsa.benchmarks.peer.Members;
import io.balsa.benchmarks.peer.Node;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.peer.Versions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.server.RaftServer;

/** Apache Ratis. */
public final class RatisPeer implements DistributedPeer {
    @Override
    public String name() {
        return "ratis";
    }

    @Override
    public String version() {
        return Versions.of(RaftServer.class, "org.apache.ratis", "ratis-server-api");
    }

    @Override
    public List<String> modes() {
        return List.of("grpc-wait", "grpc", "netty", "netty-wait");
    }

    @Override
    public boolean supports(Place place) {
        return true;
    }

    @Override
    public String settings(Spec spec) {
        return RatisSettings.text(spec);
    }

    @Override
    public Cluster start(Spec spec) throws Exception {
        return RatisCluster.start(spec);
    }

    @Override
    public Node startNode(Spec spec, Members members, int node) throws IOException {
        return RatisCluster.startNode(spec, members, node);
    }

    @Override
    public Session connect(Spec spec, Members members, Replies replies) throws Exception {
        return RatisCluster.connect(spec, members, replies);
    }

    @Override
    public boolean supportsFaults() {
        return false;
    }

    @Override
    public boolean isComparedInProcesses() {
        return false;
    }

    @Override
    public Duration electionTimeout(Spec spec) {
        return Duration.ofSeconds(1);
    }

    @Override
    public String usualMode() {
        return modes().getFirst();
    }

    @Override
    public String usualSettings() {
        return "";
    }
}
