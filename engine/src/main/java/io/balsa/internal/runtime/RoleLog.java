package io.balsa.internal.runtime;

import io.balsa.api.ClockEvent;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.NodeStatus;
import io.balsa.api.RaftListener;
import io.balsa.api.Refusal;
import io.balsa.api.RoleName;
import io.balsa.metrics.FlightEvents;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.WarmUpAwareLogger;
import org.jspecify.annotations.Nullable;

/**
 * Tells the log {@code io.balsa.node} what part a node plays, whom it follows and whom it hears, a line each, and a recording of the JVM, before an embedder's
 * listener hears of it. On that listener's thread, as a logger may wait for a disk and the loop must not.
 */
public final class RoleLog implements RaftListener {
    private static final System.Logger LOG = new WarmUpAwareLogger("io.balsa.node");

    private final int nodeId;
    private final String name;
    private final RaftListener listener;
    private final FlightEvents events;
    private @Nullable Membership present;

    /** @param listener hears everything too */
    public RoleLog(NodeIdentity identity, RaftListener listener) {
        this.nodeId = identity.nodeId();
        this.name = nameOf(identity);
        this.listener = listener;
        this.events = new FlightEvents(nodeId);
    }

    /** A node as the log names it. */
    public static String nameOf(NodeIdentity identity) {
        return "node " + identity.nodeId() + " of " + identity.clusterName();
    }

    @Override
    public void onRole(RoleName role, long term) {
        LOG.log(System.Logger.Level.INFO, "{0} is {1} in term {2}", name, role, Long.toString(term));
        events.role(role, term);
        listener.onRole(role, term);
    }

    @Override
    public void onLeader(int leaderId, long term) {
        if (leaderId == 0) {
            LOG.log(System.Logger.Level.INFO, "{0} is waiting for a leader", name);
        } else if (leaderId != nodeId) {
            String leader = Integer.toString(leaderId);
            LOG.log(System.Logger.Level.INFO, "{0} follows node {1} in term {2}", name, leader, Long.toString(term));
        }
        events.leader(leaderId, term);
        listener.onLeader(leaderId, term);
    }

    @Override
    public void onMembership(Membership membership) {
        present = membership;
        events.members(membership);
        listener.onMembership(membership);
    }

    @Override
    public void onMember(int memberId, boolean answers) {
        if (answers) {
            LOG.log(System.Logger.Level.INFO, "{0} hears {1}", name, nameOf(memberId));
        } else {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0} cannot reach {1}: check that it is running, its log, and the network in both directions",
                    name,
                    nameOf(memberId));
        }
        listener.onMember(memberId, answers);
    }

    @Override
    public void onRefused(int memberId, Refusal why) {
        LOG.log(System.Logger.Level.WARNING, "{0} rejects {1}: {2}", name, nameOf(memberId), RefusalAdvice.on(why));
        listener.onRefused(memberId, why);
    }

    @Override
    public void onRefusedBy(int memberId, Refusal why) {
        LOG.log(
                System.Logger.Level.ERROR,
                "{0} is rejected by {1}. {2}",
                name,
                memberId == 0 ? "the cluster" : nameOf(memberId),
                RefusalAdvice.toOneself(why));
        listener.onRefusedBy(memberId, why);
    }

    @Override
    public void onOtherHistory(int memberId) {
        LOG.log(
                System.Logger.Level.ERROR,
                "{0} and {1} reject each other: {2}",
                name,
                nameOf(memberId),
                RefusalAdvice.OTHER_HISTORY);
        listener.onOtherHistory(memberId);
    }

    @Override
    public void onNotListed(int memberId) {
        Member self = present == null ? null : present.find(nodeId);
        LOG.log(
                System.Logger.Level.ERROR,
                "{0} does not bootstrap a cluster: {1} belongs to one that does not list this node. {2}",
                name,
                nameOf(memberId),
                RefusalAdvice.notListed(nodeId, self == null ? "ADDRESS" : self.address()));
        listener.onNotListed(memberId);
    }

    @Override
    public void onCatchingUp(long appliedIndex, long committedIndex) {
        LOG.log(
                System.Logger.Level.INFO,
                "{0} is catching up: {1} of {2} entries are applied",
                name,
                Long.toString(appliedIndex),
                Long.toString(committedIndex));
        listener.onCatchingUp(appliedIndex, committedIndex);
    }

    @Override
    public void onDivergence(NodeStatus.Divergence divergence) {
        listener.onDivergence(divergence);
    }

    @Override
    public void onCaughtUp(long appliedIndex) {
        LOG.log(System.Logger.Level.INFO, "{0} has caught up, at entry {1}", name, Long.toString(appliedIndex));
        listener.onCaughtUp(appliedIndex);
    }

    @Override
    public void onClock(ClockEvent event, long ms) {
        LOG.log(ClockAdvice.levelOf(event), "{0}: {1}", name, ClockAdvice.on(event, ms));
        listener.onClock(event, ms);
    }

    private String nameOf(int memberId) {
        if (memberId == 0) {
            return "a client";
        }
        Member member = present == null ? null : present.find(memberId);
        return "node " + memberId + (member == null ? "" : " at " + member.address());
    }

    @Override
    public void onStopped(@Nullable Throwable cause) {
        listener.onStopped(cause);
    }
}
