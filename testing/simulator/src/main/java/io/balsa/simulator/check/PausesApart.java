package io.balsa.simulator.check;

import io.balsa.api.Member;
import io.balsa.simulator.Node;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** 52: two members pause for snapshots at the same time only if one of them has first waited for several election timeouts. */
final class PausesApart extends Checker {
    private static final int LEAST_TIMEOUTS = 3;

    private final Map<Integer, Pause> pauses = new TreeMap<>();

    /** From the first snapshot that a node asks for, until it closes one that it has kept beyond a turn. */
    private static final class Pause {
        final long wantedAtNs;
        boolean isOpen;
        boolean hasBegun;

        /** The members that it must not overlap with. */
        List<Integer> excluded = List.of();

        Pause(long wantedAtNs) {
            this.wantedAtNs = wantedAtNs;
        }
    }

    PausesApart(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onPause(NodeView view, boolean isOpen) {
        if (isOpen) {
            pauses.putIfAbsent(
                    view.id(), new Pause(Objects.requireNonNull(view.node()).monotonicNs()));
        }
        if (pauses.get(view.id()) instanceof Pause pause) {
            pause.isOpen = isOpen;
            if (pause.hasBegun) {
                pauses.remove(view.id());
            }
        }
    }

    @Override
    void onEnd(NodeView view) {
        pauses.remove(view.id());
    }

    @Override
    void onTurnEnd(NodeView view) {
        Pause pause = pauses.get(view.id());
        Node node = view.node();
        if (pause == null || node == null || !pause.isOpen || pause.hasBegun) {
            return;
        }
        pause.hasBegun = true;
        long waitedNs = node.monotonicNs() - pause.wantedAtNs;
        if (waitedNs < LEAST_TIMEOUTS * node.options().raft().electionTimeoutNs()) {
            pause.excluded = node.membership().all().stream()
                    .map(Member::id)
                    .filter(id -> id != view.id())
                    .toList();
        }
        if (node.membership().all().size() > 1) {
            count.judgeUnless(pause.excluded.isEmpty());
        }
        for (int id : pause.excluded) {
            boolean overlaps = pauses.get(id) instanceof Pause other && other.excluded.contains(view.id());
            require(!overlaps, view, "pauses together with node %d, after a wait of %d ns", id, waitedNs);
        }
    }
}
