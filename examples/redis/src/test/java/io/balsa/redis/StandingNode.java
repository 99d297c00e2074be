package io.balsa.redis;

import io.balsa.api.Member;
import io.balsa.api.MemberStatus;
import io.balsa.api.Membership;
import io.balsa.api.NodeStatus;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.PeerState;
import io.balsa.api.PeerStatus;
import io.balsa.api.RoleName;
import io.balsa.redis.store.Keyspace;
import io.balsa.redis.store.Occupancy;
import io.balsa.redis.store.Roster;
import io.balsa.redis.store.Roster.Introduced;
import io.balsa.redis.store.Users;
import java.util.List;
import org.agrona.DirectBuffer;

/** What the commands see of a node that does nothing but tell its status. */
final class StandingNode {
    private static final Occupancy STORE = new Occupancy(0);

    /** Where clients reach all three. */
    static final Roster ALL = new Roster(
            2,
            List.of(
                    new Introduced(1, 2, "10.0.0.1", 7001),
                    new Introduced(2, 2, "", 7002),
                    new Introduced(3, 2, "", 7003)));

    private StandingNode() {}

    /** Node 1 of three: node 2 was heard two seconds ago, node 3 never. */
    static Node of(RoleName role, int leader, Roster roster) {
        NodeStatus status = status(role, leader);
        return new Node(
                new Standing(status),
                () -> new Keyspace(0, 0, 0),
                () -> roster,
                STORE,
                new StateRoom(STORE, 0, 0),
                Served.config(),
                new Clients(1),
                new ClientMemory(0),
                new Statistics(),
                CommandTable.all(),
                new Scripts(Served.DEFAULTS.scripts()),
                new Subscriptions(),
                new Redirection(new Standing(status), () -> roster),
                new AccessControl(new Standing(status), Served.DEFAULTS.access()));
    }

    private static NodeStatus status(RoleName role, int leader) {
        Membership membership = Membership.of(
                List.of(new Member(1, "10.0.0.1:9001", 1), new Member(2, "[::1]:9002", 1), new Member(3, "c:9003", 1)));
        List<PeerStatus> peers = role == RoleName.LEADER
                ? List.of(new PeerStatus(2, PeerState.REPLICATE, 40, 41), new PeerStatus(3, PeerState.PROBE, 0, 1))
                : List.of();
        List<MemberStatus> members = List.of(
                new MemberStatus(1, true, 0, 0, MemberStatus.UNKNOWN, false),
                new MemberStatus(2, true, 2500, 1, MemberStatus.UNKNOWN, false),
                new MemberStatus(3, false, MemberStatus.UNKNOWN, MemberStatus.UNKNOWN, MemberStatus.UNKNOWN, false));
        return new NodeStatus(
                1,
                role,
                1,
                1,
                leader,
                1,
                41,
                41,
                41,
                41,
                "memory",
                membership,
                peers,
                members,
                NodeStatus.Security.OFF,
                NodeStatus.Divergence.NONE,
                false);
    }

    /** A node that does nothing but tell its status. */
    private record Standing(NodeStatus status) implements Replicated {
        @Override
        public Users users() {
            return Users.INITIAL;
        }

        @Override
        public boolean submit(
                DirectBuffer request, int offset, int length, long correlationId, OutcomeHandler handler) {
            return false;
        }

        @Override
        public boolean query(DirectBuffer request, int offset, int length, long correlationId, OutcomeHandler handler) {
            return false;
        }
    }
}
