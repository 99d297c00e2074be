package io.balsa.simulator;

import io.balsa.internal.core.Raft;
import io.balsa.node.Counter;
import io.balsa.simulator.machine.SimStore;
import io.balsa.spi.JournalException;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.JournalRepair.Range;
import io.balsa.spi.JournalRepair.TermStart;
import io.balsa.spi.LogEnd;
import io.balsa.spi.SnapshotHead;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The cases in which {@code docs/repair.md} lets a damaged node stop, refuse to start or stay unrepaired. Damage excuses nothing else. The
 * decisions use the disks and journals of all nodes, and not what the repair protocol has concluded.
 *
 * @hidden Internal, not part of the API.
 */
public final class RepairLimits {
    private RepairLimits() {}

    /** Whether a damaged node may stay down: it may have lost a vote or a metadata file, or it is the only member. */
    public static boolean isBeyondRepair(Node node) {
        Host host = node.host();
        return node.storage().isDamaged()
                && (!host.store.hasIntactMetadata()
                        || (node.isHosted() && !hasVoteFiles(host.store))
                        || host.hardware.hasLostPages()
                        || node.membership().all().size() == 1);
    }

    /** A new host writes them in its first rounds. */
    private static boolean hasVoteFiles(SimStore store) {
        return store.hasNoted(JournalRepair.HOST_VOTES, "") && store.hasNoted(JournalRepair.HOST_VOTES + "-recent", "");
    }

    /** Whether a node has stopped because of a hole that it has not applied. A restart must bring it back. */
    public static boolean hasStoppedAtHole(Node node) {
        return node.failure() instanceof JournalException && (waitsAtHole(node) || waitsAtHole(catalogueOf(node)));
    }

    /** After {@link #hasStoppedAtHole}: whether no running member has a copy of the entries, or a snapshot that could replace them. */
    public static boolean hasStoppedWithoutCopy(Node node, List<Node> members) {
        return waitsAtHole(node)
                ? hasNoSource(node, members)
                : hasNoSource(
                        catalogueOf(node),
                        members.stream().map(RepairLimits::catalogueOf).toList());
    }

    private static boolean hasNoSource(Node node, List<Node> members) {
        return hasOnlyHolesWithoutCopy(node, members) && members.stream().noneMatch(member -> canCover(member, node));
    }

    /** A node takes no snapshot beyond its commit index, and none while its state is in question. */
    private static boolean canCover(Node member, Node node) {
        long newest =
                member.snapshots().stream().mapToLong(SnapshotHead::index).max().orElse(0);
        return member.isUp()
                && !member.isMissingState()
                && !Divergences.wasCaused(node)
                && newest >= journal(node).damagedUpTo()
                && newest <= node.commitIndex();
    }

    private static boolean waitsAtHole(Node node) {
        return node.repairProblem() != null && holes(node).stream().anyMatch(hole -> hole.last() > node.appliedIndex());
    }

    /** A catalogue that stops takes all replicas of its host with it. Without a host, the node itself. */
    private static Node catalogueOf(Node node) {
        return node.host().admitting().node;
    }

    /** Whether a node has holes, and no running member has a copy of any entry in them. */
    public static boolean hasOnlyHolesWithoutCopy(Node node, List<Node> members) {
        List<Range> holes = holes(node);
        return !holes.isEmpty()
                && holes.stream()
                        .allMatch(hole -> LongStream.rangeClosed(hole.first(), hole.last())
                                .noneMatch(index -> hasCopy(index, hole.term(), members)));
    }

    /** By its own account. */
    public static boolean isRepaired(Node node) {
        return node.count(Counter.JOURNAL_DAMAGE_FOUND) == node.count(Counter.JOURNAL_DAMAGE_REPAIRED);
    }

    /** Whether the disks of half of these members or more are damaged, and each runs unless it is beyond repair. */
    public static boolean hasDamagedMajority(List<Node> members) {
        long damaged = members.stream()
                .filter(node -> !node.isUp() || node.storage().isJournalDamaged())
                .count();
        return 2 * damaged >= members.size() && members.stream().allMatch(node -> node.isUp() || isBeyondRepair(node));
    }

    /** Whether the damage leaves no voter that can be elected, and those that wait say why. A voter that is down stays down. */
    public static boolean isLeaderlessForGood(List<Node> voters) {
        List<Node> running = voters.stream().filter(Node::isUp).toList();
        return !canElectLeader(running, voters.size())
                && running.stream().allMatch(node -> isRepaired(node) || node.repairProblem() != null);
    }

    /** The same for the catalogue, given a replica on each host. Never while a majority is undamaged. */
    public static boolean hasLostCatalogue(List<Node> replicas) {
        List<Node> voters = replicas.stream().map(RepairLimits::catalogueOf).toList();
        return hasDamagedMajority(replicas)
                && voters.stream()
                        .allMatch(node -> node.isUp() ? node.raft() != null && !node.isLeader() : isBeyondRepair(node))
                && isLeaderlessForGood(voters);
    }

    /** Whether some voter can rebuild its log from the intact copies and the snapshots, and then get the votes of a majority. */
    private static boolean canElectLeader(List<Node> running, int voters) {
        for (Node candidate : running) {
            LogEnd end = promisedEnd(candidate);
            long votes = running.stream()
                    .filter(voter -> promisedEnd(voter).compareTo(end) <= 0)
                    .count();
            if (2 * votes > voters && canReach(candidate, end, running)) {
                return true;
            }
        }
        return false;
    }

    private static LogEnd promisedEnd(Node node) {
        LogEnd floor = raft(node).repair().floor();
        return floor == null ? new LogEnd(node.lastTerm(), node.lastIndex()) : floor;
    }

    /** Goes back entry by entry until it meets the node's log, or a snapshot that the node can fetch. */
    private static boolean canReach(Node node, LogEnd end, List<Node> members) {
        long term = end.term();
        for (long index = end.index(); index >= node.firstIndex() - 1; index--) {
            if ((index <= node.lastIndex() && node.termAt(index) == term)
                    || hasSnapshotAt(new LogEnd(term, index), node, members)) {
                return true;
            }
            TermStart start = startOf(term, members);
            if (start == null || !hasCopy(index, term, members)) {
                return false;
            }
            term = start.index() == index ? start.termBefore() : term;
        }
        return false;
    }

    /** A member offers only its newest, and a node takes none while its state is in question. */
    private static boolean hasSnapshotAt(LogEnd entry, Node node, List<Node> members) {
        return !Divergences.wasCaused(node)
                && members.stream()
                        .filter(member -> member != node && !member.isMissingState())
                        .flatMap(member -> member.snapshots().stream().limit(1))
                        .anyMatch(head -> head.index() == entry.index() && head.term() == entry.term());
    }

    private static @Nullable TermStart startOf(long term, List<Node> members) {
        TermStart start = null;
        for (Node member : members) {
            start = TermStart.best(start, journal(member).startOf(term));
        }
        return start;
    }

    private static boolean hasCopy(long index, long term, List<Node> members) {
        return members.stream()
                .anyMatch(member -> member.isUp() && journal(member).has(index, term));
    }

    private static List<Range> holes(Node node) {
        return journal(node).holes();
    }

    /** The journal of a node that is running, or that stopped after it had started. */
    public static JournalRepair journal(Node node) {
        return Objects.requireNonNull(node.host().process()).repair();
    }

    private static Raft raft(Node node) {
        return Objects.requireNonNull(node.raft());
    }
}
