package io.balsa.internal.peer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Flow control of the bulk transfers that a node, or all groups of a host, receive from other members. A transfer may always have one piece
 * in flight. Its {@link Window} says how much more it should ask for, and takes the memory for that from a budget that all transfers share.
 *
 * <p>A link delivers in order, so whatever it cannot carry at once delays heartbeats and commands. A window is therefore what has arrived in
 * the last round trip and a quarter. It grows while the link has room. On a full link, a piece and a quarter of a round trip are queued. Loop thread.
 */
public final class TransferWindows {
    /** A window that is not used for so long belongs to a replica that has ended. */
    private static final long UNUSED_NS = 10_000_000_000L;

    private static final long UNKNOWN = Long.MAX_VALUE;

    private final List<Window> open = new ArrayList<>(0);
    private final long budgetBytes;

    /** @param budgetBytes for all transfers together, beyond one piece each */
    public TransferWindows(long budgetBytes) {
        this.budgetBytes = budgetBytes;
    }

    /** For a transfer from that member. */
    public Window open(int member, long nowNs) {
        Window window = new Window(member, nowNs);
        window.renew(nowNs);
        return window;
    }

    /** So many bytes arrived in an interval. */
    private record Arrival(long fromNs, long toNs, int bytes) {}

    /** Of one transfer. */
    public final class Window {
        private final int member;
        private final ArrayDeque<Arrival> arrivals = new ArrayDeque<>();
        private long arrivedBytes;
        private long arrivedAtNs;
        private long roundTripNs = UNKNOWN;
        private long reservedBytes;
        private long usedAtNs;
        private boolean isOpen;

        private Window(int member, long nowNs) {
            this.member = member;
            this.arrivedAtNs = nowNs;
        }

        /** Keeps the reservation. Once a turn. */
        public void renew(long nowNs) {
            usedAtNs = nowNs;
            if (!isOpen) {
                isOpen = true;
                open.add(this);
            }
        }

        /**
         * The first byte came so long after it was first asked for. The shortest time counts, also that of other transfers from the member:
         * one that begins behind their queue would otherwise take it for distance, and lengthen it.
         */
        public void onRoundTrip(long ns) {
            roundTripNs = Math.min(roundTripNs, ns);
            for (Window other : open) {
                roundTripNs = other.member == member ? Math.min(roundTripNs, other.roundTripNs) : roundTripNs;
            }
        }

        /** 0 until it is measured. */
        public long roundTripNs() {
            return roundTripNs == UNKNOWN ? 0 : roundTripNs;
        }

        /** A piece is complete. */
        public void onPiece(int bytes, long nowNs) {
            arrivals.add(new Arrival(arrivedAtNs, nowNs, bytes));
            arrivedBytes += bytes;
            arrivedAtNs = nowNs;
        }

        /** The bytes to ask for beyond the next piece. */
        public long aheadBytes(long nowNs) {
            long sinceNs = nowNs - roundTripNs() - roundTripNs() / 4;
            while (!arrivals.isEmpty() && arrivals.getFirst().toNs() - sinceNs <= 0) {
                arrivedBytes -= arrivals.removeFirst().bytes();
            }
            Arrival oldest = arrivals.peekFirst();
            if (oldest == null || oldest.fromNs() - sinceNs >= 0) {
                return arrivedBytes;
            }
            double earlier = (double) (sinceNs - oldest.fromNs()) / (oldest.toNs() - oldest.fromNs());
            return arrivedBytes - (long) (earlier * oldest.bytes());
        }

        /**
         * Replaces the reservation of memory beyond one piece. A transfer gets at most an equal share of the budget.
         *
         * @param usedBytes the part of the present reservation that cannot be given up, because it is filled or asked for
         * @param unit      more than that is granted in multiples of this
         * @return the bytes that are reserved now
         */
        public long reserve(long usedBytes, long wantedBytes, int unit) {
            long free = budgetBytes;
            for (int i = open.size() - 1; i >= 0; i--) {
                Window other = open.get(i);
                if (usedAtNs - other.usedAtNs >= UNUSED_NS) {
                    other.close();
                } else if (other != this) {
                    free -= other.reservedBytes;
                }
            }
            long share = Math.max(unit, budgetBytes / Math.max(1, open.size()));
            reservedBytes = Math.max(usedBytes, Math.min(wantedBytes, Math.min(free, share) / unit * unit));
            return reservedBytes;
        }

        /** Returns the reservation to the budget. */
        public void close() {
            isOpen = false;
            open.remove(this);
        }
    }
}
