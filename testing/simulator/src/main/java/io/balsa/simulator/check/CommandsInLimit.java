package io.balsa.simulator.check;

import io.balsa.api.Member;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** 69: a leader appends no command or batch above the limit of a voter whose acknowledgement it has counted in its term. */
final class CommandsInLimit extends Checker {
    private final Map<Integer, Map<Integer, Report>> byLeader = new LinkedHashMap<>();

    /** What one member has sent to one leader in a term. */
    private static final class Report {
        long term;
        /** The highest with which the member has replied, because replies of several incarnations can be in flight. */
        int limit;
        /** The end of the leader's log when it had counted a reply. Later entries are bound by the limit. */
        long boundAfter = Long.MAX_VALUE;
    }

    CommandsInLimit(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        byLeader.remove(node.id());
    }

    @Override
    void onSent(NodeView view, SentFrame frame) {
        if ((frame.isAppendReply() || frame.kind() == SentFrame.Kind.VOTE_REPLY)
                && view.node() instanceof Node member) {
            Map<Integer, Report> reports = byLeader.computeIfAbsent(frame.receiver(), _ -> new LinkedHashMap<>());
            Report report = reports.get(member.id());
            if (report == null || report.term != frame.term()) {
                report = new Report();
                report.term = frame.term();
                reports.put(member.id(), report);
            }
            report.limit = Math.max(report.limit, member.options().limits().maxCommandLength());
        }
    }

    /** A frame that was taken may still have been refused, so only a match index shows that the leader has read one. */
    @Override
    void onTaken(NodeView view, SentFrame frame) {
        if (frame.isAcknowledgement()
                && view.node() instanceof Node leader
                && reportOf(leader, frame.sender()) instanceof Report report
                && report.boundAfter == Long.MAX_VALUE
                && leader.peers().stream().anyMatch(peer -> peer.nodeId() == frame.sender() && peer.matchIndex() > 0)) {
            report.boundAfter = leader.lastIndex();
        }
    }

    @Override
    void onBatch(NodeView writer, EntryFrame batch) {
        judge(writer, batch);
    }

    @Override
    void onAppend(NodeView writer, EntryFrame entry) {
        if (entry.isCommand()) {
            judge(writer, entry);
        }
    }

    private void judge(NodeView writer, EntryFrame entry) {
        if (!(writer.node() instanceof Node leader) || !leader.isLeader() || entry.term() != leader.term()) {
            return;
        }
        for (Member member : leader.membership().voters()) {
            if (reportOf(leader, member.id()) instanceof Report report && entry.index() > report.boundAfter) {
                if (report.limit < leader.options().limits().maxCommandLength()) {
                    count.judge();
                }
                require(
                        entry.length() <= report.limit,
                        writer,
                        "appends %d bytes, which exceed the limit of node %d",
                        entry.length(),
                        member.id());
            }
        }
    }

    private @Nullable Report reportOf(Node leader, int member) {
        Report report = byLeader.getOrDefault(leader.id(), Map.of()).get(member);
        return report != null && report.term == leader.term() ? report : null;
    }
}
