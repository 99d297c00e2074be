package io.balsa.simulator.check;

import io.balsa.api.Membership;
import io.balsa.simulator.Certificates;
import io.balsa.simulator.NamedCursor;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.machine.Histories;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.simulator.trace.Judgements;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;

/** What the checkers share: every node as it is now, and what the followed history ever wrote, led and committed. */
final class ClusterView {
    final Judgements judgements;
    final HistoryRecords histories;

    private final Int2ObjectHashMap<NodeView> byId = new Int2ObjectHashMap<>();
    private final List<NodeView> nodes = new ArrayList<>();

    private final Leaderships leaderships = new Leaderships();
    private final Acknowledgements acknowledgements = new Acknowledgements();

    private final Supplier<String> where;

    /** Of any committed configuration. */
    final IntHashSet everMembers = new IntHashSet();

    /** Whether members may run an earlier release. */
    boolean hasOldReleases;

    /** From the acknowledgement of a hold until the operator asks to release it. */
    boolean isUpgradeHeld;

    /** Null without a simulation. */
    @Nullable
    Certificates certificates;

    /** Null without a simulation. */
    @Nullable
    NamedCursor namedCursor;

    /** {@code where}: seed, step and time, for messages. */
    ClusterView(Supplier<String> where) {
        this(where, new Judgements(), new Histories().followed());
    }

    ClusterView(Supplier<String> where, Judgements judgements, SimHistory first) {
        this.histories = new HistoryRecords(first);
        this.judgements = judgements;
        this.where = where;
    }

    NodeView add(int id, @Nullable Node node, Membership initial) {
        NodeView view = new NodeView(id, node, initial, this::committed);
        byId.put(id, view);
        nodes.add(view);
        return view;
    }

    /** A node that has not begun yet, or begins right now. */
    NodeView add(Node node) {
        return add(node.id(), node, node.membership());
    }

    NodeView viewOf(Node node) {
        return has(node.id()) ? node(node.id()) : add(node);
    }

    HistoryRecord followed() {
        return histories.followed();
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
        return followed().ledger;
    }

    Committed committed() {
        return followed().committed;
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
        followed().beginBatch(batch);
    }

    /** The batch of the entry that is being appended; null when it has none. */
    Ledger.@Nullable Batch openBatch() {
        return followed().openBatch();
    }

    void appended(NodeView node, EntryFrame entry, long position) {
        followed().append(entry, node.journal().written().log().termAt(entry.index() - 1));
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
        for (long index = committed().last() + 1; index <= seen.commit(); index++) {
            committed()
                    .add(node.termAt(index), seen.term(), node.node() instanceof Node real ? real.virtualTimeNs() : 0);
        }
    }

    /** Bytes of the committed entries after one index, up to another. */
    long committedBytes(long after, long upTo) {
        long bytes = 0;
        for (long index = after + 1; index <= Math.min(upTo, committed().last()); index++) {
            Ledger.Entry entry = ledger().find(index, committed().termAt(index));
            bytes += entry == null ? 0 : entry.length;
        }
        return bytes;
    }
}
