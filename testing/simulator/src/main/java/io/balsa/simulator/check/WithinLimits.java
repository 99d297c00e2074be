package io.balsa.simulator.check;

import io.balsa.api.Membership;
import io.balsa.config.RaftConfig;
import io.balsa.internal.core.Raft;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.machine.SimEventFiles;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Predicate;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/** 22: appends, what is under way to each peer, what waits for commit, and the events that wait for the disk stay within their named limits. */
final class WithinLimits extends Checker {
    WithinLimits(ClusterView cluster) {
        super(cluster);
    }

    private static final int MOST_NODES = 1 << 16;

    /** By leader and peer. */
    private final Long2ObjectHashMap<UnderWay> underWay = new Long2ObjectHashMap<>();
    /** As each node knew them in its last turn. */
    private final Int2ObjectHashMap<Membership> memberships = new Int2ObjectHashMap<>();

    /** Appends with entries that a leader sent one after the other, and that the peer has not acknowledged. */
    private static final class UnderWay {
        private final ArrayDeque<Sent> messages = new ArrayDeque<>();
        private long bytes;
        private int longest;
        private int generation;
        /** The last index of the appends that were given up since one was sent; 0 for none. */
        private long givenUpTo;

        record Sent(long term, long lastIndex, int length) {}

        void giveUp(Predicate<Sent> which) {
            Sent newest = messages.peekLast();
            givenUpTo = newest != null && which.test(newest) ? newest.lastIndex() : givenUpTo;
            messages.removeIf(which);
        }

        void add(SentFrame append, long acknowledged) {
            Sent newest = messages.peekLast();
            // Another leadership, or one that begins elsewhere with this peer: what it had sent counts no more.
            if (newest != null && (newest.term() != append.term() || append.prevLogIndex() != newest.lastIndex())) {
                messages.clear();
            }
            while (!messages.isEmpty() && messages.getFirst().lastIndex() <= acknowledged) {
                messages.removeFirst();
            }
            messages.add(new Sent(append.term(), append.lastEntryIndex(), append.entriesLength()));
            bytes = 0;
            longest = 0;
            for (Sent message : messages) {
                bytes += message.length();
                longest = Math.max(longest, message.length());
            }
        }
    }

    @Override
    void onSent(NodeView node, SentFrame frame) {
        if (!frame.isAppend() || node.node() == null) {
            return;
        }
        UnderWay sent =
                underWay.computeIfAbsent((long) node.id() * MOST_NODES + frame.receiver(), pair -> new UnderWay());
        if (sent.generation != node.generationOf(frame.receiver())) {
            // What was sent to the old life counts no more.
            sent.generation = node.generationOf(frame.receiver());
            sent.messages.clear();
        }
        Raft raft = node.node().raft();
        if (frame.entryCount() > 0) {
            requireLimits(node, frame, sent);
        } else if (raft != null && raft.needsSnapshot(frame.receiver())) {
            // The leader has given up what it had sent, and may later go on right behind it.
            sent.giveUp(message -> true);
        }
    }

    /** What lies before a conflict is no longer under way. The leader may probe right behind it. */
    @Override
    void onTaken(NodeView node, SentFrame frame) {
        if (frame.isConflict()
                && frame.rejectedIndex() > cluster.acknowledgements().of(frame.sender(), frame.term())) {
            UnderWay sent = underWay.get((long) node.id() * MOST_NODES + frame.sender());
            if (sent != null) {
                sent.giveUp(message -> message.term() == frame.term() && message.lastIndex() < frame.conflictIndex());
            }
        }
    }

    private void requireLimits(NodeView node, SentFrame frame, UnderWay sent) {
        RaftConfig config = Objects.requireNonNull(node.node()).options().raft();
        count.judge();
        int most = config.maxAppendBytes();
        int length = frame.entriesLength();
        require(frame.entryCount() == 1 || length <= most, node, "sends %d bytes of entries, limit %d", length, most);
        if (sent.givenUpTo != 0 && sent.givenUpTo == frame.prevLogIndex()) {
            cluster.judgements.reach("a leader goes on right behind appends that it gave up");
        }
        sent.givenUpTo = 0;
        sent.add(frame, cluster.acknowledgements().of(frame.receiver(), frame.term()));
        requireWindow(node, sent, config);
    }

    /**
     * An entry that is longer than the window is under way alone. A probe is none of the window's, and may still be under way when
     * an answer to something else opens that.
     */
    private void requireWindow(NodeView leader, UnderWay sent, RaftConfig config) {
        int messages = sent.messages.size();
        int mostMessages = config.windowMessages() + 1;
        require(messages <= mostMessages, leader, "has %d appends under way, limit %d", messages, mostMessages);
        long mostBytes =
                (long) Math.max(config.windowBytes(), sent.longest) + Math.max(config.maxAppendBytes(), sent.longest);
        require(sent.bytes <= mostBytes, leader, "has %d bytes under way, limit %d", sent.bytes, mostBytes);
    }

    @Override
    void onTurn(NodeView node) {
        if (node.node() != null) {
            forgetStrangers(node.id(), node.node().membership());
            requireEventsWritten(node, node.node());
        }
        boolean appended = node.now().lastIndex() > node.before().lastIndex();
        if (appended && node.stayedLeader() && node.node() != null) {
            RaftConfig config = node.node().options().raft();
            count.judge();
            long waiting = bytesWaiting(node);
            long most = config.maxUncommittedBytes();
            require(waiting <= most, node, "holds %d uncommitted bytes, limit %d", waiting, most);
        }
    }

    /** Events that a disk has refused, or that a diverged state has published, may be dropped instead. */
    private void requireEventsWritten(NodeView view, Node node) {
        SimEventFiles files = node.storage().eventFiles();
        long bytes = files.takeMostUnwritten();
        if (bytes > 0 && node.options().snapshots() != null && node.storage().storesEvents()) {
            boolean mayDrop = files.hasRefused()
                    || node.storage().reserve().wasEverFull()
                    || cluster.nodes().stream()
                            .map(NodeView::node)
                            .filter(Objects::nonNull)
                            .anyMatch(Divergences::wasMadeToDiverge);
            count.judgeUnless(mayDrop);
            long most = node.options().limits().maxFeedEventBytes();
            require(
                    mayDrop || bytes <= most,
                    view,
                    "holds %d bytes of events that are not written, limit %d",
                    bytes,
                    most);
        }
    }

    @Override
    void onRestore(NodeView node, long index) {
        if (node.node() != null) {
            node.node().storage().eventFiles().onRestored();
        }
    }

    /** A member that was given up, and is one again, is sent everything anew. */
    private void forgetStrangers(int leader, Membership members) {
        if (memberships.put(leader, members) != members) {
            underWay.keySet()
                    .removeIf(pair -> pair / MOST_NODES == leader && members.find((int) (pair % MOST_NODES)) == null);
        }
    }

    /** Of commands that the leader itself took in its term. */
    private long bytesWaiting(NodeView leader) {
        Terms log = leader.journal().written().log();
        long bytes = 0;
        for (long index = leader.now().commit() + 1; index <= log.last(); index++) {
            long term = log.termAt(index);
            Ledger.Entry entry = term == leader.now().term() ? cluster.ledger().find(index, term) : null;
            bytes += entry != null && entry.isCommand ? entry.length : 0;
        }
        return bytes;
    }
}
