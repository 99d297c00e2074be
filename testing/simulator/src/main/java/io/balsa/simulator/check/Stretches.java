package io.balsa.simulator.check;

import org.agrona.collections.Int2ObjectHashMap;

/** For how long something has been so on each node, by the clock of the node, within one term of one life. */
final class Stretches {
    private final Int2ObjectHashMap<Stretch> open = new Int2ObjectHashMap<>();

    private static final class Stretch {
        final long term;
        final long what;
        long seenAtNs;
        long forNs;

        Stretch(long term, long what, long nowNs) {
            this.term = term;
            this.what = what;
            seenAtNs = nowNs;
        }
    }

    /** It is so now. @param what another number begins anew. @return for how long, ns */
    long last(NodeView node, long what, long nowNs) {
        return last(node, what, nowNs, Long.MAX_VALUE);
    }

    /** As {@link #last(NodeView, long, long)}, but the time since the previous call counts only up to {@code longestGapNs}. */
    long last(NodeView node, long what, long nowNs, long longestGapNs) {
        Stretch stretch = open.get(node.id());
        if (stretch == null || stretch.term != node.now().term() || stretch.what != what) {
            stretch = new Stretch(node.now().term(), what, nowNs);
            open.put(node.id(), stretch);
        }
        stretch.forNs += Math.min(nowNs - stretch.seenAtNs, longestGapNs);
        stretch.seenAtNs = nowNs;
        return stretch.forNs;
    }

    /** It is so no more. */
    void end(NodeView node) {
        open.remove(node.id());
    }
}
