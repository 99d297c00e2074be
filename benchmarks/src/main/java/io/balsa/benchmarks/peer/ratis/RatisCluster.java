package io.balsa.benchmarks.peer.ratis;

import io.balsa.benchmarks.peer.Cluster;
import io.balsa.benchmarks.peer.Leadership;
import io.balsa.benchmarks.peer.Members;
import io.balsa.benchmarks.peer.Node;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.peer.Tape;
import io.balsa.benchmarks.peer.Waiting;
import io.balsa.cli.process.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/** The nodes of Apache Ratis that run in this process: all three, or one. */
final class RatisCluster implements Cluster {
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0, 1));

    private final Spec spec;
    private final RaftGroup group;
    private final List<RaftServer> servers = new ArrayList<>();
    private final List<Tape> tapes = new ArrayList<>();

    private RatisCluster(Spec spec, RaftGroup group) {
        this.spec = spec;
        this.group = group;
    }

    static RatisCluster start(Spec spec) throws Exception {
        List<RaftPeer> members = peersOf(FreePorts.udp(Spec.NODES).stream()
                .map(port -> "127.0.0.1:" + port)
                .toList());
        RatisCluster cluster = new RatisCluster(spec, RaftGroup.valueOf(GROUP, members));
        try {
            for (RaftPeer member : members) {
                cluster.add(member);
            }
            Waiting.until("a leader", () -> cluster.servers.stream().anyMatch(cluster::isLeader));
            return cluster;
        } catch (RuntimeException | IOException e) {
            cluster.close();
            throw e;
        }
    }

    static Node startNode(Spec spec, Members members, int node) throws IOException {
        List<RaftPeer> peers = peersOf(members.addresses());
        RatisCluster process = new RatisCluster(spec, RaftGroup.valueOf(GROUP, peers));
        process.add(peers.get(node));
        return new Member(process, new Leadership());
    }

    /** A first client finds the leader, so that no measured command is redirected. */
    static Session connect(Spec spec, Members members, Replies replies) throws IOException {
        List<RaftPeer> peers = peersOf(members.addresses());
        RaftGroup group = RaftGroup.valueOf(GROUP, peers);
        RaftPeerId leader;
        try (RaftClient search =
                RatisSettings.client(spec, group, peers.getFirst().getId())) {
            leader = search.io().sendReadOnly(Message.EMPTY).getServerId();
        }
        return RatisSession.remote(RatisSettings.client(spec, group, leader), replies);
    }

    private static List<RaftPeer> peersOf(List<String> addresses) {
        return IntStream.range(0, addresses.size())
                .mapToObj(node -> RaftPeer.newBuilder()
                        .setId(RaftPeerId.valueOf("node-" + node))
                        .setAddress(addresses.get(node))
                        .build())
                .toList();
    }

    private boolean knowsLeader(RaftServer server) {
        try {
            return server.getDivision(GROUP).getInfo().getLeaderId() != null;
        } catch (IOException e) {
            return false;
        }
    }

    private void add(RaftPeer member) throws IOException {
        Tape tape = new Tape();
        tapes.add(tape);
        Path home = spec.directory().resolve(member.getId().toString());
        RaftProperties properties = RatisSettings.ofServer(spec, member, home);
        RaftServer server = RaftServer.newBuilder()
                .setServerId(member.getId())
                .setGroup(group)
                .setProperties(properties)
                .setParameters(new Parameters())
                .setStateMachine(new RatisMachine(tape))
                .build();
        servers.add(server);
        server.start();
    }

    private boolean isLeader(RaftServer server) {
        try {
            return server.getDivision(group.getGroupId()).getInfo().isLeaderReady();
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public Session connect(Place place, Replies replies) {
        RaftServer leader = servers.stream()
                .filter(this::isLeader)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the leader is gone"));
        return place == Place.EMBEDDED
                ? RatisSession.embedded(leader, group.getGroupId(), replies)
                : RatisSession.remote(RatisSettings.client(spec, group, leader.getId()), replies);
    }

    @Override
    public long[] applied() {
        return tapes.stream().mapToLong(Tape::applied).toArray();
    }

    @Override
    public long[] hashes() {
        return tapes.stream().mapToLong(Tape::hash).toArray();
    }

    @Override
    public void close() throws IOException {
        for (RaftServer server : servers) {
            server.close();
        }
    }

    /** The only member that a process runs. */
    private record Member(RatisCluster process, Leadership leadership) implements Node {
        @Override
        public boolean isReady() {
            return process.knowsLeader(process.servers.getFirst());
        }

        @Override
        public long leaderSinceNs() {
            leadership.set(process.isLeader(process.servers.getFirst()));
            return leadership.sinceNs();
        }

        @Override
        public Tape tape() {
            return process.tapes.getFirst();
        }

        @Override
        public void close() {
            CloseHelper.close(process);
        }
    }
}
