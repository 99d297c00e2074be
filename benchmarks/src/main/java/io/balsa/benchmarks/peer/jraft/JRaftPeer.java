package io.balsa.benchmarks.peer.jraft;

import com.alipay.sofa.jraft.RaftGroupService;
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

/** SOFAJRaft. */
public final class JRaftPeer implements DistributedPeer {
    @Override
    public String name() {
        return "jraft";
    }

    @Override
    public String version() {
        return Versions.of(RaftGroupService.class, "com.alipay.sofa", "jraft-core");
    }

    @Override
    public List<String> modes() {
        return List.of("blocking-apply");
    }

    @Override
    public boolean supports(Place place) {
        return true;
    }

    @Override
    public String settings(Spec spec) {
        return JRaftCluster.settings(spec);
    }

    @Override
    public Cluster start(Spec spec) throws Exception {
        return JRaftCluster.start(spec);
    }

    @Override
    public Node startNode(Spec spec, Members members, int node) throws IOException {
        return JRaftCluster.startNode(spec, members, node);
    }

    @Override
    public Session connect(Spec spec, Members members, Replies replies) throws Exception {
        return JRaftCluster.connect(members, replies);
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
        return Duration.ofMillis(JRaftCluster.ELECTION_TIMEOUT_MS);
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
