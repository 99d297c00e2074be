package io.balsa.visualizer.recording;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.PeerStatus;
import io.balsa.api.RoleName;
import io.balsa.core.Raft;
import io.balsa.simulator.Node;
import io.balsa.simulator.trace.JsonLine;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** What a page shows of a node, field by field, and what of it changed. */
final class NodeRecord {
    /** Finer than anybody sees; coarser, so that a timer does not seem to move by rounding. */
    private static final long MS = 1_000_000;

    private static final long NEVER = -1;

    private final Node node;
    private final LogRecord log;
    private final Map<String, String> fields = new TreeMap<>();
    private int lastGlance;

    NodeRecord(Node node) {
        this.node = node;
        log = new LogRecord(node.id());
    }

    LogRecord log() {
        return log;
    }

    void look(Moment moment, long nowNs) {
        // Most turns of a loop change nothing, and words cost more than the turn.
        int glance = glance(nowNs);
        if (glance != lastGlance) {
            lastGlance = glance;
            describe(moment, nowNs);
        }
    }

    /** What {@link #look} saw last, and the log. */
    void tellAll(Moment all) {
        JsonLine line = all.node(node.id());
        fields.forEach(line::addRaw);
        log.tellAll(all);
    }

    private int glance(long nowNs) {
        return Objects.hash(
                node.isUp(),
                hasForgotten(),
                node.isPaused(),
                node.role(),
                isPreVote(),
                node.term(),
                node.votedFor(),
                node.leaderId(),
                node.firstIndex(),
                node.lastIndex(),
                node.durableIndex(),
                node.commitIndex(),
                node.appliedIndex(),
                campaignsMs(nowNs),
                node.membership(),
                node.peers(),
                node.snapshots());
    }

    private void describe(Moment moment, long nowNs) {
        JsonLine changed = moment.node(node.id());
        boolean isUp = node.isUp();
        put(changed, "up", String.valueOf(isUp));
        put(changed, "paused", String.valueOf(node.isPaused()));
        put(
                changed,
                "role",
                '"' + (!isUp ? "DOWN" : isPreVote() ? "PRE_VOTE" : node.role().name()) + '"');
        boolean hasForgotten = hasForgotten();
        put(changed, "term", hasForgotten ? 0 : node.term());
        put(changed, "vote", hasForgotten ? 0 : node.votedFor());
        put(changed, "leader", isUp ? node.leaderId() : 0);
        put(changed, "first", hasForgotten ? 0 : node.firstIndex());
        put(changed, "last", hasForgotten ? 0 : node.lastIndex());
        put(changed, "durable", hasForgotten ? 0 : node.durableIndex());
        put(changed, "commit", hasForgotten ? 0 : node.commitIndex());
        put(changed, "applied", hasForgotten ? 0 : node.appliedIndex());
        long campaignsMs = campaignsMs(nowNs);
        put(changed, "campaigns", campaignsMs == NEVER ? "null" : Film.seconds(campaignsMs * MS));
        put(changed, "members", members(node.membership()));
        put(changed, "peers", peers());
        put(
                changed,
                "snapshots",
                node.snapshots().stream().map(head -> head.index()).toList().toString());
        put(
                changed,
                "failure",
                JsonLine.quote(
                        node.failure() == null
                                ? ""
                                : String.valueOf(node.failure().getMessage())));
    }

    private boolean isPreVote() {
        Raft raft = node.raft();
        return raft != null && raft.candidacy().isPreVote();
    }

    /** Of a node that is down, the disk is all that is left. */
    private boolean hasForgotten() {
        return !node.isUp() && node.storage().isEmpty();
    }

    private void put(JsonLine changed, String name, long value) {
        put(changed, name, Long.toString(value));
    }

    private void put(JsonLine changed, String name, String json) {
        if (!json.equals(fields.put(name, json))) {
            changed.addRaw(name, json);
        }
    }

    /** When it loses patience; {@link #NEVER} for who leads, or is down. */
    private long campaignsMs(long nowNs) {
        Raft raft = node.raft();
        if (raft == null || !node.isUp() || node.role() == RoleName.LEADER) {
            return NEVER;
        }
        return (nowNs + raft.candidacy().patienceNs()) / MS;
    }

    /** As the page reads them. */
    static String members(Membership members) {
        return new JsonLine()
                .addRaw("voters", ids(members.voters()))
                .addRaw("outgoing", ids(members.outgoing()))
                .addRaw("learners", ids(members.learners()))
                .end();
    }

    private static String ids(List<Member> members) {
        return members.stream().map(Member::id).toList().toString();
    }

    /** By their ids: how they are replicated to, what they have, and what they get next. */
    private String peers() {
        JsonLine peers = new JsonLine();
        if (node.isUp()) {
            for (PeerStatus peer : node.peers()) {
                peers.addRaw(
                        String.valueOf(peer.nodeId()),
                        "[\"" + peer.state() + "\"," + peer.matchIndex() + "," + peer.nextIndex() + "]");
            }
        }
        return peers.end();
    }
}
