package io.balsa.simulator.check;

import io.balsa.api.Membership;
import io.balsa.internal.wire.Features;
import io.balsa.simulator.Certificates;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.frame.WireVersions;
import io.balsa.simulator.machine.Histories;
import io.balsa.simulator.trace.Judgements;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.LogEnd;
import io.balsa.spi.Recovered;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** What the checkers share: every node as it is now, and what the whole cluster ever wrote, led and committed. */
final class ClusterView {
    final Judgements judgements;

    private final Int2ObjectHashMap<NodeView> byId = new Int2ObjectHashMap<>();
    private final List<NodeView> nodes = new ArrayList<>();
    private final Ledger ledger = new Ledger();
    private final Committed committed = new Committed();
    private final Leaderships leaderships = new Leaderships();
    private final Acknowledgements acknowledgements = new Acknowledgements();
    final SurvivingHistory surviving = new SurvivingHistory(ledger, committed);
    private final List<LogEnd> leaderExpiries = new ArrayList<>();
    private final Supplier<String> where;
    private Ledger.@Nullable Batch openBatch;
    Histories histories = new Histories();

    /** Whether members may run an earlier release. */
    boolean hasOldReleases;

    /** From the acknowledgement of a hold until the operator asks to release it. */
    boolean isUpgradeHeld;

    /** Null without a simulation. */
    @Nullable
    Certificates certificates;

    /** {@code where}: seed, step and time, for messages. */
    ClusterView(Supplier<String> where) {
        this(where, new Judgements());
    }

    ClusterView(Supplier<String> where, Judgements judgements) {
        this.judgements = judgements;
        this.where = where;
    }

    NodeView add(int id, @Nullable Node node, Membership initial) {
        NodeView view = new NodeView(id, node, initial, committed);
        byId.put(id, view);
        nodes.add(view);
        return view;
    }

    /** A node that has not begun yet, or begins right now. */
    NodeView add(Node node) {
        return add(node.id(), node, node.membership());
    }

    boolean has(int id) {
        return byId.containsKey(id);
    }

    /** Takes a node out of {@link #nodes} while it belongs to another history. */
    void setApart(NodeView view, boolean isApart) {
        nodes.remove(view);
        if (!isApart) {
            nodes.add(view);
        }
    }

    List<NodeView> nodes() {
        return nodes;
    }

    /** @throws IllegalArgumentException when there is none */
    NodeView node(int id) {
        NodeView view = byId.get(id);
        if (view == null) {
            throw new IllegalArgumentException("there is no node " + id);
        }
        return view;
    }

    Ledger ledger() {
        return ledger;
    }

    Committed committed() {
        return committed;
    }

    Leaderships leaderships() {
        return leaderships;
    }

    Acknowledgements acknowledgements() {
        return acknowledgements;
    }

    Violation violation(String checker, String text) {
        return new Violation(checker, text, where.get());
    }

    // What happens.

    void started(NodeView node, Recovered recovered) {
        node.startWith(recovered.floor());
        node.journal().restart(recovered);
        node.restart();
    }

    /** The commands of this batch are appended next. */
    void beginBatch(EntryFrame batch) {
        openBatch = new Ledger.Batch(batch.index(), batch.lastIndex(), ledger.hashOf(batch), batch.frameLength());
    }

    /** The batch of the entry that is being appended; null when it has none. */
    Ledger.@Nullable Batch openBatch() {
        return openBatch;
    }

    void appended(NodeView node, EntryFrame entry, long position) {
        if (ledger.find(entry.index(), entry.term()) == null) {
            if (hasOldReleases && WireVersions.versionSetBy(entry) >= Features.LEADER_EXPIRY) {
                leaderExpiries.add(new LogEnd(entry.term(), entry.index()));
            }
            ledger.add(entry, node.journal().written().log().termAt(entry.index() - 1), openBatch);
        }
        if (openBatch != null && openBatch.lastIndex() == entry.index()) {
            openBatch = null;
        }
        node.journal().append(entry.term(), entry.index(), position);
    }

    void sent(NodeView node, SentFrame frame) {
        if (frame.isAcknowledgement()) {
            acknowledgements.add(node.id(), frame.term(), frame.matchIndex());
        }
    }

    void turned(NodeView node, NodeView.Seen seen, Membership inForce) {
        node.turned(seen, inForce);
        if (node.becameLeader()) {
            leaderships.add(node.id(), seen.term(), node.log());
        }
        for (long index = committed.last() + 1; index <= seen.commit(); index++) {
            committed.add(node.termAt(index), seen.term(), node.node() instanceof Node real ? real.virtualTimeNs() : 0);
        }
    }

    /** Whether the leader ends sessions at that index. Under the version of 0.5.0, the wall clocks do. */
    boolean hasLeaderExpiryAt(long index) {
        return !hasOldReleases
                || leaderExpiries.stream()
                        .anyMatch(entry -> entry.index() <= index && committed.termAt(entry.index()) == entry.term());
    }

    /** Bytes of the committed entries after one index, up to another. */
    long committedBytes(long after, long upTo) {
        long bytes = 0;
        for (long index = after + 1; index <= Math.min(upTo, committed.last()); index++) {
            Ledger.Entry entry = ledger.find(index, committed.termAt(index));
            bytes += entry == null ? 0 : entry.length;
        }
        return bytes;
    }
}
