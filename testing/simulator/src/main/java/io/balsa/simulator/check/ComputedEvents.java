package io.balsa.simulator.check;

import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Simulation;
import io.balsa.spi.SnapshotHead;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;

/**
 * The indexes whose events each node must have, because it has applied their entries itself, and still has those. A restart or a power cut takes
 * none that its snapshot covers. A node owes nothing from before damage to its files of events, or from before a divergence that may have
 * been decided against it. Once its disk has refused events, it owes those after its snapshot only in its next life.
 */
final class ComputedEvents implements NodeObserver {
    private final Map<Integer, Disk> disks = new TreeMap<>();

    private final Simulation simulation;

    ComputedEvents(Simulation simulation) {
        this.simulation = simulation;
    }

    private static final class Disk {
        final BitSet indexes = new BitSet();
        /** Applied or restored in the present life. */
        int reached;

        boolean hasTurned;
        int harms;
    }

    private Disk diskOf(Node node) {
        Disk disk = disks.computeIfAbsent(node.id(), _ -> new Disk());
        int harms = node.storage().eventFiles().harms();
        if (disk.harms != harms) {
            disk.harms = harms;
            disk.indexes.clear();
        }
        return disk;
    }

    /** The first such index from that one on; {@link Long#MAX_VALUE} for none. */
    long next(Node node, long from) {
        int next = diskOf(node).indexes.nextSetBit((int) Math.min(from, Integer.MAX_VALUE));
        boolean awaitsReplay = node.storage().eventFiles().hasRefused()
                && (node.snapshots().isEmpty()
                        || next > node.snapshots().getFirst().index());
        return next < 0 || awaitsReplay ? Long.MAX_VALUE : next;
    }

    void afterTurn(Node node) {
        Disk disk = diskOf(node);
        int applied = Math.toIntExact(node.appliedIndex());
        if (!disk.hasTurned) {
            // It computes the rest again, unless it installs a snapshot first.
            disk.indexes.clear(applied + 1, Integer.MAX_VALUE);
            disk.hasTurned = true;
        }
        if (applied > disk.reached) {
            disk.indexes.set(disk.reached + 1, applied + 1);
            disk.reached = applied;
        }
        disk.indexes.clear(0, Math.toIntExact(node.firstIndex()));
    }

    @Override
    public void onRestore(Node node, long index) {
        diskOf(node).reached = Math.toIntExact(index);
        if (node.isUp() && simulation.nodes().stream().anyMatch(Divergences::wasMadeToDiverge)) {
            diskOf(node).indexes.clear();
        }
    }

    @Override
    public void onBeginAfter(Node node, SnapshotHead head, long position) {
        diskOf(node).indexes.clear();
    }

    @Override
    public void onEnd(Node node) {
        diskOf(node).reached = 0;
        diskOf(node).hasTurned = false;
    }

    @Override
    public void onWipe(Node node) {
        diskOf(node).indexes.clear();
    }

    @Override
    public void onErased(Node node) {
        onWipe(node);
    }

    @Override
    public boolean watchesAllHistories() {
        return true;
    }
}
