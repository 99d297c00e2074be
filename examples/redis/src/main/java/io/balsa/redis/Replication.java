package io.balsa.redis;

import io.balsa.api.NodeStatus;
import io.balsa.api.PeerStatus;
import io.balsa.api.RoleName;
import io.balsa.redis.Topology.Place;
import io.balsa.redis.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster in Redis's words, for clients that look for a master and its replicas: the leader is the master, and the others are
 * replicas that take writes as well. ROLE, and the section of INFO.
 */
final class Replication {
    static final List<CommandSpec> ALL = List.of(new CommandSpec(
            "role",
            1,
            List.of("loading", "stale", "fast"),
            CommandSpec.Keys.NONE,
            new CommandSpec.Doc("server", "2.8.12", "Returns whether this node leads, and whom it follows."),
            Replication::role));

    private final Topology topology;
    private final NodeStatus status;
    /** What this node follows; null when it leads, or knows no leader that clients can reach. */
    private final @Nullable Place master;

    /** A member that follows, and how far its log is. */
    private record Replica(Place place, long index) {}

    private Replication(Node node) {
        this.topology = Topology.of(node);
        this.status = topology.status();
        this.master = isLeader() || status.leaderId() == 0 ? null : topology.place(status.leaderId());
    }

    /**
     * As clients understand it: a node without a leader is a replica that lost its master, and one whose leader never said where its
     * clients are, because it is of an older version, passes for a master.
     */
    static String role(Node node, String replica) {
        return new Replication(node).isReplica() ? replica : "master";
    }

    static String section(Node node) {
        Replication replication = new Replication(node);
        return replication.isReplica() ? replication.replicaSection() : replication.masterSection();
    }

    private static void role(Call call) {
        Replication replication = new Replication(call.node);
        ReplyWriter reply = call.reply();
        Place master = replication.master;
        if (replication.isReplica()) {
            reply.array(5).bulk("slave").bulk(master == null ? "" : master.host());
            reply.integer(master == null ? 0 : master.port()).bulk(master == null ? "connect" : "connected");
            reply.integer(replication.status.appliedIndex());
            return;
        }
        List<Replica> replicas = replication.replicas();
        reply.array(3).bulk("master").integer(replication.status.commitIndex()).array(replicas.size());
        for (Replica replica : replicas) {
            reply.array(3).bulk(replica.place.host()).bulk(Integer.toString(replica.place.port()));
            reply.bulk(Long.toString(replica.index));
        }
    }

    private boolean isLeader() {
        return status.role() == RoleName.LEADER;
    }

    private boolean isReplica() {
        return !isLeader() && (master != null || status.leaderId() == 0);
    }

    private String masterSection() {
        List<Replica> replicas = replicas();
        StringBuilder text = new StringBuilder(InfoCommand.line("role", "master"));
        text.append(InfoCommand.line("connected_slaves", replicas.size()));
        for (int i = 0; i < replicas.size(); i++) {
            Replica replica = replicas.get(i);
            Place place = replica.place;
            text.append(InfoCommand.line(
                    "slave" + i,
                    "ip=" + place.host() + ",port=" + place.port() + ",state=online,offset=" + replica.index + ",lag="
                            + place.silentSeconds()));
        }
        return text.append(InfoCommand.line("master_repl_offset", status.commitIndex()))
                .toString();
    }

    private String replicaSection() {
        return InfoCommand.line("role", "slave")
                + InfoCommand.line("master_host", master == null ? "" : master.host())
                + InfoCommand.line("master_port", master == null ? 0 : master.port())
                + InfoCommand.line("master_link_status", master == null ? "down" : "up")
                + InfoCommand.line("master_last_io_seconds_ago", master == null ? -1 : master.silentSeconds())
                + InfoCommand.line("master_sync_in_progress", 0)
                + InfoCommand.line("slave_repl_offset", status.appliedIndex())
                + InfoCommand.line("slave_read_only", 0)
                + InfoCommand.line("connected_slaves", 0)
                + InfoCommand.line("master_repl_offset", status.appliedIndex());
    }

    /** Those that answer: clients take each for one that they can use. */
    private List<Replica> replicas() {
        List<Replica> replicas = new ArrayList<>();
        for (PeerStatus peer : status.peers()) {
            Place place = topology.place(peer.nodeId());
            if (place != null && topology.member(peer.nodeId()).answers()) {
                replicas.add(new Replica(place, peer.matchIndex()));
            }
        }
        return replicas;
    }
}
