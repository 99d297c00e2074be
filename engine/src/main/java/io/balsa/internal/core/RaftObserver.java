package io.balsa.internal.core;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.RoleName;
import java.util.List;

/** Told by the core what changed, on the loop thread, from within the event that changed it. Must not call the core back. */
public interface RaftObserver {
    /** This node's part changed. */
    void onRole(RoleName role, long term);

    /** A leader of the term became known; 0 when none is known any more. */
    void onLeader(int leaderId, long term);

    /**
     * This leader gives up the lead by its own decision, or on request. Told once for each member that it asks to campaign.
     *
     * @param successor 0 if it steps down without one
     * @param why a constant
     */
    default void onHandover(int successor, String why) {}

    /** A configuration took effect, or the one before came back. */
    void onMembership(Membership membership);

    /**
     * This node speaks to others than before.
     *
     * @param heard   whom it listens to: members, and those that a node with a newer configuration named
     * @param reached whom it may speak to: these, and members that were removed and may not know
     */
    void onContacts(Membership heard, Membership reached);

    /** This node is no member any more: a configuration without it is committed. Told once. */
    void onRemoved(long configurationIndex);

    /** This node has no log, and a member of its file belongs to a cluster that does not list it (Rule 35). Told once. */
    void onNotListed(int memberId);

    /** This node has no log, and founds no cluster until these members have answered (Rule 35). Repeated while it waits. */
    default void onAwaitingFounders(List<Member> founders) {}

    /** This node has no log, and founds no cluster, because a node that its file does not name has contacted it from one (Rule 35). Told once. */
    default void onContactedByCluster(int nodeId) {}

    /** This node begins a new generation: who objected to it before does not any more. */
    void onReadmitted();

    /** Entries from {@code fromIndex} on are removed from this node's log, and may be looked at once more. Also told while the core is made. */
    void onTruncated(long fromIndex);

    /** A frame was dropped because what it says cannot be: {@code why} is a constant. */
    void onDropped(String why);

    /** An operator has to change a setting. {@code what} continues a sentence that begins with this node's name. */
    default void onWarning(String what) {}
}
