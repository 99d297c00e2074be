package io.balsa.visualizer.recording;

import io.balsa.api.Membership;
import io.balsa.api.PeerStatus;
import io.balsa.api.RoleName;
import io.balsa.internal.core.Raft;
import io.balsa.simulator.Node;
import io.balsa.spi.Recovered;
import java.util.Objects;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What a page shows of a node, field by field, and what of it changed. */
final class NodeRecord {
    /** Finer than anybody sees; coarser, so that a timer does not seem to move by rounding. */
    private static final long MS = 1_000_000;

    private static final long NEVER = -1;

    private final Node node;
    private final LogRecord log;
    private ObjectNode fields = Json.object();
    private int lastGlance;
    /** Since its last start. A disk is also empty before its node has written anything. */
    private boolean isWiped;

    NodeRecord(Node node) {
        this.node = node;
        log = new LogRecord(node.id());
    }

    LogRecord log() {
        return log;
    }

    void onStart(Moment moment, Recovered recovered) {
        isWiped = false;
        log.recover(moment, recovered);
    }

    void onWipe(Moment moment) {
        isWiped = true;
        log.cutFrom(moment, 0);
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
        all.node(node.id()).setAll(fields);
        log.tellAll(all);
    }

    private int glance(long nowNs) {
        return Objects.hash(
                node.isUp(),
                hasForgotten(),
                isWiped,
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
                node.snapshots(),
                Trouble.of(node).ordinal(),
                node.storage().isOutOfSpace(),
                node.storage().isFilled(),
                Trouble.repairs(node));
    }

    private void describe(Moment moment, long nowNs) {
        boolean isUp = node.isUp();
        boolean hasForgotten = hasForgotten();
        long campaignsMs = campaignsMs(nowNs);
        Throwable failure = node.failure();
        ObjectNode before = fields;
        fields = Json.object()
                .put("up", isUp)
                .put("paused", node.isPaused())
                .put("trouble", Trouble.of(node).label)
                .put("full", node.storage().isOutOfSpace())
                .put("filled", node.storage().isFilled())
                .put("wiped", isWiped)
                .put("repairs", Trouble.repairs(node))
                .put(
                        "role",
                        !isUp ? "DOWN" : isPreVote() ? "PRE_VOTE" : node.role().name())
                .put("term", hasForgotten ? 0 : node.term())
                .put("vote", hasForgotten ? 0 : node.votedFor())
                .put("leader", isUp ? node.leaderId() : 0)
                .put("first", hasForgotten ? 0 : node.firstIndex())
                .put("last", hasForgotten ? 0 : node.lastIndex())
                .put("durable", hasForgotten ? 0 : node.durableIndex())
                .put("commit", hasForgotten ? 0 : node.commitIndex())
                .put("applied", hasForgotten ? 0 : node.appliedIndex())
                .put("campaigns", campaignsMs == NEVER ? null : Json.seconds(campaignsMs * MS))
                .set("members", members(node.membership()))
                .set("peers", peers())
                .set(
                        "snapshots",
                        Json.array(node.snapshots().stream()
                                .map(head -> head.index())
                                .toList()))
                .put("failure", failure == null ? "" : String.valueOf(failure.getMessage()));
        fields.forEachEntry((name, value) -> {
            if (!value.equals(before.get(name))) {
                moment.node(node.id()).set(name, value);
            }
        });
    }

    private boolean isPreVote() {
        Raft raft = node.raft();
        return raft != null && raft.candidacy().isPreVote();
    }

    /** Of a node that is down, the disk is all that is left. */
    private boolean hasForgotten() {
        return !node.isUp() && node.storage().isEmpty();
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
    static JsonNode members(Membership members) {
        return Json.object()
                .set("voters", Json.array(Voters.ids(members.voters())))
                .set("outgoing", Json.array(Voters.ids(members.outgoing())))
                .set("learners", Json.array(Voters.ids(members.learners())));
    }

    /** By their ids: how they are replicated to, what they have, and what they get next. */
    private JsonNode peers() {
        ObjectNode peers = Json.object();
        if (node.isUp()) {
            for (PeerStatus peer : node.peers()) {
                peers.putArray(String.valueOf(peer.nodeId()))
                        .add(peer.state().toString())
                        .add(peer.matchIndex())
                        .add(peer.nextIndex());
            }
        }
        return peers;
    }
}
