package io.balsa.simulator.check;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.config.RaftConfig;
import io.balsa.internal.core.Obstacle;
import io.balsa.internal.core.Raft;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.Recovered;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * 68: if all of three or more voters are ready, the cluster commits without any one of them. The others then need a member that can exchange
 * frames with a majority whose disks work. A link is judged by the frames that it has delivered, and a disk by the syncs that it has completed.
 *
 * <p>Either counts as broken once readiness has had the documented time to notice. That time is measured in the turns of the member that has to
 * notice, by its own clock and timeouts, so pauses, leaps and drift add nothing. Every new leadership, configuration or process starts the record anew.
 *
 * <p>On hosts, groups sleep and the host measures the disk. There only a replica whose replies do not reach a leader that waits for them is judged.
 */
final class ReadyMajority extends Checker {
    private static final int LEAST_VOTERS = 3;

    // In election timeouts.
    private static final int LEADER_LINK_TIMEOUTS = 3;
    private static final int FOLLOWER_LINK_TIMEOUTS = 12;
    /** Load excuses a replica for 20 (Rule 64). */
    private static final int HOSTED_TIMEOUTS = 24;

    private static final int HUNG_STALL_LIMITS = 4;

    /** An append with more entries may have no room for the silent members. */
    private static final int SHORT_APPEND_BYTES = 1 << 20;

    private @Nullable Leadership leadership;

    private static final class Leadership {
        final long term;
        final Membership membership;
        final Voter[] voters;
        final Voter leader;
        final boolean isHosted;
        long judgedAtNs;

        Leadership(NodeView view, List<NodeView> all) {
            term = view.now().term();
            membership = view.membership();
            voters = new Voter[all.size()];
            for (int i = 0; i < voters.length; i++) {
                voters[i] = new Voter(all.get(i), i, voters.length);
            }
            leader = Objects.requireNonNull(find(view.id()));
            isHosted = leader.node.isHosted();
            judgedAtNs = leader.node.virtualTimeNs();
        }

        @Nullable
        Voter find(int id) {
            for (Voter voter : voters) {
                if (voter.view.id() == id) {
                    return voter;
                }
            }
            return null;
        }
    }

    private static final class Voter {
        final NodeView view;
        final Node node;
        final int position;
        /** For how long it has run without a frame from each voter. On the leader only replies to appends count, and long frames that delay those. */
        final long[] silentNs;
        /** How often it was told that a long frame of each voter is arriving. */
        final long[] parts;

        long turnedAtNs;
        long durablePosition;
        long unsyncedNs;
        /** The highest index of its acknowledgements that the leader took. */
        long deliveredIndex;
        /** The first append that the leader sent after it had missed the replies for too long; 0 for none. */
        long overdueRequestId;

        /** Of the appends that it took; at least of the first that was sent since the record began. */
        long newestRequestId;

        boolean hasTakenOverdue;
        /** Whether the newest append that it took gave no reason for the silence of another voter. */
        boolean expectsAll;

        Voter(NodeView view, int position, int voters) {
            this.view = view;
            this.node = Objects.requireNonNull(view.node());
            this.position = position;
            silentNs = new long[voters];
            parts = new long[voters];
            turnedAtNs = node.monotonicNs();
        }

        RaftConfig config() {
            return node.options().raft();
        }

        boolean hasMissed(Voter sender, int timeouts) {
            return silentNs[sender.position] > timeouts * config().electionTimeoutNs();
        }
    }

    ReadyMajority(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        leadership = null;
    }

    @Override
    void onEnd(NodeView node) {
        leadership = null;
    }

    @Override
    void onTaken(NodeView node, SentFrame frame) {
        Leadership present = leadership;
        Voter receiver = present == null ? null : present.find(node.id());
        Voter sender = present == null ? null : present.find(frame.sender());
        if (present == null || receiver == null || sender == null) {
            return;
        }
        if (receiver != present.leader || frame.isAppendReply() || frame.isLongRequests()) {
            onHeard(present, receiver, sender);
        }
        if (frame.term() != present.term) {
            return;
        }
        if (frame.isAcknowledgement()) {
            sender.deliveredIndex = Math.max(sender.deliveredIndex, frame.matchIndex());
        } else if (frame.isAppend()) {
            receiver.hasTakenOverdue |= receiver.overdueRequestId != 0
                    && frame.requestId() >= receiver.overdueRequestId
                    && frame.entriesLength() <= SHORT_APPEND_BYTES;
            if (receiver.newestRequestId != 0 && frame.requestId() >= receiver.newestRequestId) {
                receiver.newestRequestId = frame.requestId();
                receiver.expectsAll = !frame.namesSilentMembers();
            }
            if (!receiver.expectsAll) {
                forgetFollowers(present, receiver);
            }
        }
    }

    private static void onHeard(Leadership present, Voter receiver, Voter sender) {
        receiver.silentNs[sender.position] = 0;
        if (receiver == present.leader) {
            sender.overdueRequestId = 0;
            sender.hasTakenOverdue = false;
        }
    }

    /** A follower cannot tell a broken link from a voter that is down, unless its leader hears that voter. */
    private static void forgetFollowers(Leadership present, Voter follower) {
        for (Voter other : present.voters) {
            if (other != present.leader) {
                follower.silentNs[other.position] = 0;
            }
        }
    }

    @Override
    void onSent(NodeView node, SentFrame frame) {
        Leadership present = leadership;
        if (present == null || node != present.leader.view || !frame.isAppend() || frame.term() != present.term) {
            return;
        }
        Voter follower = present.find(frame.receiver());
        if (follower == null) {
            return;
        }
        if (follower.newestRequestId == 0) {
            follower.newestRequestId = frame.requestId();
        }
        if (follower.overdueRequestId == 0
                && present.leader.hasMissed(follower, present.isHosted ? HOSTED_TIMEOUTS : LEADER_LINK_TIMEOUTS)) {
            follower.overdueRequestId = frame.requestId();
        }
    }

    @Override
    void onTurnEnd(NodeView view) {
        Leadership present = leadership;
        if (present == null || view.now().term() > present.term || hasEnded(present, view)) {
            leadership = view.now().isLeader() ? begin(view) : null;
            return;
        }
        Voter voter = present.find(view.id());
        if (voter == null) {
            return;
        }
        passTime(present, voter);
        if (voter == present.leader
                && voter.node.virtualTimeNs() - present.judgedAtNs
                        >= voter.config().electionTimeoutNs() / 2) {
            present.judgedAtNs = voter.node.virtualTimeNs();
            judge(present);
        }
    }

    private static boolean hasEnded(Leadership present, NodeView view) {
        return view == present.leader.view && (!view.now().isLeader() || !isSame(view, present.membership));
    }

    private static boolean isSame(NodeView view, Membership membership) {
        return view.membership().equals(membership);
    }

    /** Null if nothing is promised: with fewer voters, during a joint change, or under a leader that is leaving. */
    private @Nullable Leadership begin(NodeView leader) {
        Membership membership = leader.membership();
        List<Member> voters = membership.voters();
        if (voters.size() < LEAST_VOTERS || membership.isJoint() || leader.node() == null) {
            return null;
        }
        List<NodeView> views = voters.stream()
                .filter(voter -> cluster.has(voter.id()))
                .map(voter -> cluster.node(voter.id()))
                .toList();
        return views.size() == voters.size() && views.contains(leader) ? new Leadership(leader, views) : null;
    }

    private static void passTime(Leadership present, Voter voter) {
        long nowNs = voter.node.monotonicNs();
        long elapsedNs = Math.min(nowNs - voter.turnedAtNs, voter.config().heartbeatIntervalNs());
        voter.turnedAtNs = nowNs;
        for (Voter sender : present.voters) {
            voter.silentNs[sender.position] += elapsedNs;
            boolean maySleep = present.isHosted
                    && (voter != present.leader
                            || sender.deliveredIndex >= voter.view.now().lastIndex());
            if (maySleep) {
                onHeard(present, voter, sender);
            }
        }
        takeParts(present, voter);
        if (voter != present.leader
                && !(voter.expectsAll
                        && voter.node.leaderId() == present.leader.view.id()
                        && isSame(voter.view, present.membership))) {
            forgetFollowers(present, voter);
        }
        WrittenLog journal = voter.view.journal();
        boolean isStalled = !present.isHosted
                && journal.durablePosition() == voter.durablePosition
                && journal.written().log().last() > journal.durable().log().last();
        voter.unsyncedNs = isStalled ? voter.unsyncedNs + elapsedNs : 0;
        voter.durablePosition = journal.durablePosition();
    }

    private static void takeParts(Leadership present, Voter voter) {
        for (Voter sender : present.voters) {
            long parts = voter.node.partsTakenFrom(sender.view.id());
            if (parts != voter.parts[sender.position]) {
                voter.parts[sender.position] = parts;
                onHeard(present, voter, sender);
            }
        }
    }

    private void judge(Leadership present) {
        for (Voter voter : present.voters) {
            if (!isReady(voter.node) || voter.node.term() != present.term) {
                return;
            }
            // Checkers do not see a turn that takes only a part of a frame.
            takeParts(present, voter);
        }
        count.judge();
        for (Voter stopped : present.voters) {
            if (!commitsWithout(present, stopped)) {
                require(
                        false,
                        stopped.view,
                        "is needed for a majority, although all voters are ready:" + describeFaults(present));
            }
        }
    }

    /** As the probe, which also fails while the process stands still. */
    static boolean isReady(Node node) {
        Raft raft = node.raft();
        return node.isUp()
                && !node.isPaused()
                && raft != null
                && raft.leaderId() != 0
                && raft.readiness().isReady()
                && raft.obstacle() == Obstacle.NONE;
    }

    private static boolean commitsWithout(Leadership present, Voter stopped) {
        for (Voter leader : present.voters) {
            int storing = 0;
            for (Voter voter : present.voters) {
                boolean isLinked =
                        voter == leader || (delivers(present, voter, leader) && delivers(present, leader, voter));
                storing += voter != stopped && isLinked && !hasHungDisk(voter) ? 1 : 0;
            }
            if (leader != stopped && 2 * storing > present.voters.length) {
                return true;
            }
        }
        return false;
    }

    /** A follower learns that its replies are lost only from an append, however long that takes to arrive. */
    private static boolean delivers(Leadership present, Voter from, Voter to) {
        if (to == present.leader) {
            return !from.hasTakenOverdue;
        }
        return !to.hasMissed(from, from == present.leader ? LEADER_LINK_TIMEOUTS : FOLLOWER_LINK_TIMEOUTS);
    }

    private static boolean hasHungDisk(Voter voter) {
        RaftConfig config = voter.config();
        return voter.unsyncedNs > HUNG_STALL_LIMITS * config.journalStallNs() + 2 * config.electionTimeoutNs();
    }

    private static String describeFaults(Leadership present) {
        StringBuilder text = new StringBuilder();
        for (Voter from : present.voters) {
            if (hasHungDisk(from)) {
                text.append(" The disk of ").append(from.node).append(" hangs.");
            }
            for (Voter to : present.voters) {
                if (from != to && !delivers(present, from, to)) {
                    text.append(" ")
                            .append(to.node)
                            .append(" does not hear ")
                            .append(from.node)
                            .append(".");
                }
            }
        }
        return text.toString();
    }
}
