package io.balsa.redis;

import io.balsa.api.Member;
import io.balsa.api.MemberStatus;
import io.balsa.api.NodeStatus;
import io.balsa.redis.store.Roster;
import io.balsa.redis.store.Roster.Introduced;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Where clients reach the members of the cluster, as far as a node knows. A picture of one moment. */
record Topology(NodeStatus status, Roster roster) {
    /** Where clients reach a member. @param silentSeconds since this node heard it */
    record Place(int id, String host, int port, long silentSeconds) {
        /** As Redis writes it, an IPv6 address without brackets too. */
        String address() {
            return host + ":" + port;
        }
    }

    /** As the node knows it now. */
    static Topology of(Node node) {
        return new Topology(node.replicated().status(), node.roster().get());
    }

    /** Where clients reach that node; null when it did not say so, because it is new or of an older version. */
    @Nullable
    Place place(int id) {
        Introduced introduced = roster.node(id);
        if (introduced == null) {
            return null;
        }
        String host = introduced.host().isEmpty() ? memberHost(id) : introduced.host();
        return new Place(id, host, introduced.port(), Math.max(0, member(id).silentMs()) / 1000);
    }

    /** The members but this node that answer, the leader first. */
    List<Place> others() {
        return status.membership().all().stream()
                .map(Member::id)
                .filter(id -> id != status.nodeId() && member(id).answers())
                .sorted((a, b) -> Boolean.compare(b == status.leaderId(), a == status.leaderId()))
                .map(this::place)
                .filter(Objects::nonNull)
                .toList();
    }

    /** How a member stands. */
    MemberStatus member(int id) {
        for (MemberStatus member : status.members()) {
            if (member.nodeId() == id) {
                return member;
            }
        }
        return new MemberStatus(id, false, MemberStatus.UNKNOWN, MemberStatus.UNKNOWN, MemberStatus.UNKNOWN, false);
    }

    /** A server on all addresses of its machine is reached where its peers reach it. */
    private String memberHost(int id) {
        for (Member member : status.membership().all()) {
            if (member.id() == id) {
                String host = member.address().substring(0, member.address().lastIndexOf(':'));
                return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
            }
        }
        return "";
    }
}
