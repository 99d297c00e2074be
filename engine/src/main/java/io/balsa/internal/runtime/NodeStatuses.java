package io.balsa.internal.runtime;

import io.balsa.api.MemberStatus;
import io.balsa.api.NodeStatus;
import io.balsa.internal.core.Raft;
import io.balsa.internal.peer.FailureDetector;
import io.balsa.internal.request.LoopContext;
import io.balsa.spi.Journal;
import java.util.List;

/** Collects a {@link NodeStatus} from the parts of a loop, between two turns. Loop thread. */
final class NodeStatuses {
    private NodeStatuses() {}

    static NodeStatus of(LoopContext context, Journal journal, Applier applier, FailureDetector failureDetector) {
        Raft raft = context.raft();
        return new NodeStatus(
                raft.envelope().nodeId(),
                raft.role(),
                raft.term(),
                raft.votedFor(),
                raft.leaderId(),
                raft.firstIndex(),
                raft.lastIndex(),
                raft.durableIndex(),
                raft.commitIndex(),
                applier.reportedIndex(),
                journal.durability(),
                raft.membership(),
                raft.peers(),
                members(raft, applier.reportedIndex(), failureDetector),
                context.transport().security(),
                applier.divergence.status(),
                false);
    }

    private static List<MemberStatus> members(Raft raft, long appliedIndex, FailureDetector failureDetector) {
        int self = raft.envelope().nodeId();
        return raft.membership().all().stream()
                .map(member -> member.id() == self
                        ? new MemberStatus(
                                self, true, 0, raft.knownCommitIndex() - appliedIndex, MemberStatus.UNKNOWN, false)
                        : failureDetector.status(
                                member.id(),
                                raft.lagOf(member.id()),
                                raft.members().replication().roundTripNs(member.id())))
                .map(member -> member.withDiskFull(raft.diskSpace().isFull(member.nodeId())))
                .toList();
    }
}
