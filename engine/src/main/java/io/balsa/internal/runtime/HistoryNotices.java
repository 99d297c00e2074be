package io.balsa.internal.runtime;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.RemovedException;
import io.balsa.codec.HistoryNoticeDecoder;
import io.balsa.codec.HistoryNoticeEncoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.membership.Ancestry;
import io.balsa.internal.membership.Announcement;
import io.balsa.internal.membership.History;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.StopNote;
import io.balsa.internal.membership.TermGaps;
import io.balsa.internal.membership.Timeline;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.internal.wire.StatusFrames;
import io.balsa.node.DropReason;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.Journal;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Rule 84: a recovered node announces its history to its members, and to those that the recovery gave up. A node whose history that replaces
 * stops, and so does one that has founded a second cluster (Rule 35). On a host, the catalogue does this for all groups. Loop thread.
 */
final class HistoryNotices {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node");

    /** Election timeouts between the notices to members, which only a new or upgraded one needs. */
    private static final int MEMBER_INTERVAL = 20;

    /** Election timeouts for which the status names another history. Its members may have stopped at once. */
    private static final int REPORTED_FOR = 120;

    private final LoopContext context;
    private final Raft raft;
    private final History history;
    private final Journal journal;
    private StopNote stop;
    private long sentAtNs;
    private int intervals;
    private long announcedIndex = -1;

    /** The last notice of another history, and when it arrived. */
    private @Nullable Announcement other;

    private long heardAtNs;

    HistoryNotices(LoopContext context, Journal journal) {
        this.context = context;
        this.raft = context.raft();
        this.history = raft.envelope().history();
        this.journal = journal;
        stop = StopNote.of(journal.note(StopNote.NOTE));
    }

    /** Whether this node must take part in nothing any more. */
    boolean isStopped() {
        return stop.isStopped();
    }

    private Timeline timeline() {
        long term = Math.max(raft.term(), raft.termAt(raft.lastIndex()));
        return new Timeline(history.id(), history.ancestry().forks(), term);
    }

    /** Once a turn, unless this node {@link #isStopped}. */
    void poll(long nowNs) {
        if (history.ancestry().name() == 0
                || (announcedIndex >= 0
                        && nowNs - sentAtNs < context.raftConfig().electionTimeoutNs())) {
            return;
        }
        sentAtNs = nowNs;
        Membership members = raft.membership();
        List<Member> lost = lostMembers(members);
        raft.members().reachAlso(lost);
        if (!lost.isEmpty()) {
            // Before that, an attempt that will never serve could stop the cluster.
            boolean hasServed =
                    raft.termAt(raft.commitIndex()) >= history.ancestry().firstTerm();
            byte[] notice = ownNotice(hasServed);
            lost.forEach(member -> send(member.id(), notice));
        }
        if (announcedIndex != raft.members().configurationIndex() || ++intervals % MEMBER_INTERVAL == 0) {
            announcedIndex = raft.members().configurationIndex();
            sendToMembers(ownNotice(false));
        }
    }

    /** They may have removed this node, and so never contact it. A machine that has returned under a new id is no longer one of them. */
    private List<Member> lostMembers(Membership members) {
        Ancestry ancestry = history.ancestry();
        long limitMs =
                TimeUnit.NANOSECONDS.toMillis(context.raftConfig().changes().lostMemberContactNs());
        if (!ancestry.replacesParent()) {
            return List.of();
        }
        boolean isRecent = limitMs > 0 && context.clock().wallMs() - ancestry.timeMs() < limitMs;
        return ancestry.lost().stream()
                .filter(lost -> isRecent || raft.members().isDismissing(lost.id()))
                .filter(lost -> members.all().stream()
                        .noneMatch(member ->
                                member.id() == lost.id() || member.address().equals(lost.address())))
                .toList();
    }

    /** Null if this node does not know its own address, as a new member does before its log names it. */
    private byte @Nullable [] ownNotice(boolean demandsStop) {
        Member self = raft.membership().find(raft.envelope().nodeId());
        return self == null
                ? null
                : new Announcement(self, history.id(), timeline().term(), history.ancestry(), demandsStop).encode();
    }

    private void sendToMembers(byte @Nullable [] notice) {
        for (Member member : raft.membership().all()) {
            if (member.id() != raft.envelope().nodeId()) {
                send(member.id(), notice);
            }
        }
    }

    private void send(int receiver, byte @Nullable [] notice) {
        if (notice != null) {
            Link link = context.links().to(receiver);
            ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
            link.envelope(frame, HistoryNoticeEncoder.TEMPLATE_ID, HistoryNoticeEncoder.BLOCK_LENGTH);
            HistoryNoticeEncoder encoder = new HistoryNoticeEncoder().wrap(frame, Envelope.LENGTH);
            link.send(frame, 0, encoder.putContent(notice, 0, notice.length).limit());
        }
    }

    /** A whole {@code HistoryNotice}, from any node of this cluster. With TLS, the transport has checked that it has a member's certificate. */
    void onNotice(ReceivedFrame received, DirectBuffer frame) {
        HistoryNoticeDecoder decoder = new HistoryNoticeDecoder()
                .wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
        byte[] content = new byte[decoder.contentLength()];
        decoder.getContent(content, 0, content.length);
        Announcement notice = Announcement.decode(content);
        if (notice == null) {
            context.counters().dropped(DropReason.CONTENT);
            return;
        }
        // An empty node has no history, and may be about to join this one.
        if (raft.lastIndex() == 0 || HistoryId.differ(history.id(), notice.origin())) {
            return;
        }
        Timeline own = timeline();
        Timeline theirs = notice.timeline();
        if (notice.demandsStop() && own.isReplacedBy(theirs) && !stop.ignores(theirs)) {
            stopFor(notice, own);
        } else if (isOwn(notice, own, received)) {
            history.adopt(notice.ancestry());
        } else if (own.compare(theirs) != Timeline.Order.SAME) {
            report(notice, own);
        }
    }

    /**
     * A node that has joined, or was upgraded, learns the name of its history from a member. If it has a name already, it believes only its
     * leader, because another member may have been recovered again, in a lower term than this node's.
     */
    private boolean isOwn(Announcement notice, Timeline own, ReceivedFrame received) {
        int sender = received.sender();
        return notice.timeline().forkAfter(own.name()) != null
                && raft.term() >= notice.ancestry().firstTerm()
                && (own.name() == 0 || sender == raft.leaderId())
                && sender == notice.author().id()
                && raft.membership().find(sender) != null
                && raft.envelope().lives().isCurrent(sender, received.senderIncarnation(), received.senderOrigin());
    }

    private void report(Announcement notice, Timeline own) {
        if (other == null || !other.ancestry().forks().equals(notice.ancestry().forks())) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "node " + raft.envelope().nodeId() + " has the history " + own.describe() + ", and node "
                            + notice.author().id() + " at " + notice.author().address() + " has "
                            + notice.timeline().describe() + "; see \"Two histories\" in docs/recovery.md");
        }
        other = notice;
        heardAtNs = context.clock().nowNs();
    }

    private void stopFor(Announcement notice, Timeline own) {
        Timeline theirs = notice.timeline();
        Timeline.Fork fork = theirs.deciding(Objects.requireNonNull(theirs.forkAfter(own.name())));
        stop = new StopNote(
                "node " + raft.envelope().nodeId() + " of cluster "
                        + raft.envelope().clusterName()
                        + " has stopped, because a recovery has replaced its history " + own.text() + ": node "
                        + notice.author().id() + " at " + notice.author().address() + " serves "
                        + theirs.text() + ". That has the log up to index " + fork.lastIndex() + " of term "
                        + fork.lastTerm() + ", and the log here ends at index " + raft.lastIndex()
                        + ". The data directory is kept: balsa replay reads the lost commands from it. To bring this"
                        + " machine back, move the directory away, and add it under a new id. If the recovery was a"
                        + " mistake, stop its nodes, and run balsa recover --resume here. See \"Two histories\" in"
                        + " docs/recovery.md",
                fork.name());
        stop.keepIn(journal);
        other = notice;
        heardAtNs = context.clock().nowNs();
        sentAtNs = heardAtNs - context.raftConfig().heartbeatIntervalNs();
        raft.members().reachAlso(List.of(notice.author()));
    }

    /**
     * Rule 35: this node has lost its data and founded a cluster, while the members that it had could not reach it.
     * A restore or recovery raises the term, and is the operator's choice.
     */
    void onFormerCluster(int sender, long id) {
        long name = HexFormat.fromHexDigitsToLong(HistoryId.text(id));
        if (stop.name() != name && !TermGaps.separates(1, raft.term())) {
            stop = new StopNote(
                    "node " + raft.envelope().nodeId() + " of cluster "
                            + raft.envelope().clusterName()
                            + " has stopped, because it began the history " + HistoryId.text(history.id())
                            + " with an empty directory, and node " + sender + " of the history " + HistoryId.text(id)
                            + " lists it as a member. The data directory is kept: balsa replay reads its commands. To"
                            + " rejoin that cluster, move the directory away, list its members in"
                            + " balsa.cluster.members, and readmit this node. If that cluster is the obsolete one,"
                            + " stop its nodes, and run balsa recover --resume here. See \"Two clusters with the same"
                            + " name\" in docs/recovery.md",
                    name);
            stop.keepIn(journal);
            other = null;
        }
    }

    /**
     * Once a turn, while this node {@link #isStopped}. For an election timeout it passes the notice on, because the other members may not be
     * reached by the new history, and answers its author.
     *
     * @throws RemovedException once that is done and the stop is durable
     */
    void pollStopped(long nowNs) {
        Announcement cause = other;
        if ((cause == null || nowNs - heardAtNs > context.raftConfig().electionTimeoutNs()) && journal.hasKeptNotes()) {
            throw new RemovedException(stop.reason());
        }
        if (cause != null && nowNs - sentAtNs >= context.raftConfig().heartbeatIntervalNs()) {
            sentAtNs = nowNs;
            sendToMembers(cause.encode());
            send(cause.author().id(), ownNotice(false));
        }
    }

    void addTo(Map<String, Object> status) {
        status.put(StatusFrames.HISTORY, timeline().encode());
        long ageNs = context.clock().nowNs() - heardAtNs;
        if (other != null && ageNs < REPORTED_FOR * context.raftConfig().electionTimeoutNs()) {
            status.put(StatusFrames.OTHER_HISTORY, other.timeline().encode());
            status.put(StatusFrames.OTHER_HISTORY_NODE, other.author().id());
            status.put(StatusFrames.OTHER_HISTORY_AGE, TimeUnit.NANOSECONDS.toMillis(ageNs));
        }
    }
}
