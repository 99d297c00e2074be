package io.balsa.internal.request;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.internal.core.Raft;
import org.agrona.collections.Int2IntHashMap;
import org.jspecify.annotations.Nullable;

/** Which version of the schema each member spoke last, so that nobody is sent what it does not know. Loop thread. */
public final class MemberVersions {
    private static final int UNKNOWN = 0;

    private final Int2IntHashMap versions = new Int2IntHashMap(UNKNOWN);

    /** The version with which each member was last refused; null until one is. */
    private @Nullable Int2IntHashMap refused;

    private @Nullable Membership membership;
    private int[] ids = {};

    /** A member was heard. */
    public void onHeard(int member, int version) {
        versions.put(member, version);
    }

    /** Whether a member is refused for the first time with its present version. */
    boolean isFirstRefusal(int member) {
        refused = refused == null ? new Int2IntHashMap(UNKNOWN) : refused;
        return refused.put(member, versions.get(member)) != versions.get(member);
    }

    /** A life of a member spoke that is not listened to. It tells what the machine runs, unless something better is known. */
    public void onRefused(int member, int version) {
        if (versions.get(member) == UNKNOWN) {
            versions.put(member, version);
        }
    }

    /** What a node speaks, which may be this one; 0 when it was not heard, or there is none. */
    public int of(int node, Raft raft) {
        return node == raft.envelope().nodeId() ? MessageHeaderEncoder.SCHEMA_VERSION : versions.get(node);
    }

    /** The lowest version of the members, this node included. One that was not heard counts as {@code unheard}. Allocates nothing. */
    int lowest(Raft raft, int unheard) {
        int lowest = MessageHeaderEncoder.SCHEMA_VERSION;
        for (int id : idsOf(raft)) {
            lowest = Math.min(lowest, of(id, raft) == UNKNOWN ? unheard : of(id, raft));
        }
        return lowest;
    }

    boolean isAnySilent(Raft raft) {
        for (int id : idsOf(raft)) {
            if (raft.members().isSilent(id)) {
                return true;
            }
        }
        return false;
    }

    /** In ascending order, learners included. */
    @SuppressWarnings("ReferenceEquality")
    int[] idsOf(Raft raft) {
        Membership present = raft.membership();
        if (present != membership) {
            membership = present;
            ids = present.all().stream().mapToInt(Member::id).sorted().toArray();
        }
        return ids;
    }
}
