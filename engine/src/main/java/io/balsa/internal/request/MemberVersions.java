package io.balsa.internal.request;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.core.Raft;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.agrona.collections.Int2IntHashMap;

/** Which version of the schema each member spoke last, so that nobody is sent what it does not know. Loop thread. */
public final class MemberVersions {
    private static final int UNKNOWN = 0;

    private final Int2IntHashMap versions = new Int2IntHashMap(UNKNOWN);
    private int lowest = MessageHeaderEncoder.SCHEMA_VERSION;
    private IntUnaryOperator hosts = _ -> UNKNOWN;

    /** On a host, what the process of a member speaks can be known before its replica has said anything. */
    public void useHosts(IntUnaryOperator versionsOfHosts) {
        hosts = versionsOfHosts;
    }

    /** Whether a member's host may speak an earlier version than that. */
    boolean isAnyHostBefore(int version, Raft raft) {
        for (Member member : raft.membership().all()) {
            int ofHost = hosts.applyAsInt(member.id());
            if (ofHost != UNKNOWN && ofHost < version) {
                return true;
            }
        }
        return false;
    }

    /** A member was heard. */
    public void onHeard(int member, int version) {
        if (versions.get(member) != version) {
            versions.put(member, version);
            lowest = Math.clamp(version, 1, lowest);
        }
    }

    /** A life of a member spoke that is not listened to. It tells what the machine runs, unless something better is known. */
    public void onRefused(int member, int version) {
        if (versions.get(member) == UNKNOWN) {
            versions.put(member, version);
        }
    }

    /** The lowest version that this process has ever heard from a member, or its own. */
    int lowest() {
        return lowest;
    }

    /** What a node speaks, which may be this one; 0 when it was not heard, or there is none. */
    public int of(int node, Raft raft) {
        return node == raft.envelope().nodeId() ? MessageHeaderEncoder.SCHEMA_VERSION : versions.get(node);
    }

    /** Whether a member was heard that speaks an earlier version than that. */
    boolean isAnyBefore(int version, Raft raft) {
        for (Member member : raft.membership().all()) {
            int spoken = of(member.id(), raft);
            if (spoken != UNKNOWN && spoken < version) {
                return true;
            }
        }
        return false;
    }

    /** Whether every member was heard, and speaks that version or a later one. Allocates nothing. */
    boolean areAllFrom(int version, Raft raft) {
        Membership members = raft.membership();
        return areAllFrom(version, members.voters(), raft)
                && areAllFrom(version, members.outgoing(), raft)
                && areAllFrom(version, members.learners(), raft);
    }

    private boolean areAllFrom(int version, List<Member> members, Raft raft) {
        for (int i = 0; i < members.size(); i++) {
            if (of(members.get(i).id(), raft) < version) {
                return false;
            }
        }
        return true;
    }
}
