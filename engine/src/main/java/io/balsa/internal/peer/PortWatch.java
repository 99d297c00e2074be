package io.balsa.internal.peer;

import io.balsa.spi.Backoff;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.Transport;
import java.util.concurrent.TimeUnit;

/**
 * Decides when to ask the transport whether a member's port is closed, and whether to believe it (Rule 87). A node has one for its leader, and a
 * host one for each other host. Loop thread.
 */
public final class PortWatch {
    private static final System.Logger LOG = new CarrierSafeLogger(PortWatch.class.getName());

    /** Shorter pauses are common even in a steady stream. */
    private static final long MIN_SILENCE_NS = 5_000_000;
    /** The usual gap between frames shrinks by this fraction with each shorter one. */
    private static final int DECAY_DIVISOR = 8;
    /** Election timeouts for which hints are ignored after the first false one. Each further one doubles that, unless they are rare. */
    private static final int IGNORED_TIMEOUTS = 20;

    private static final int MAX_DOUBLINGS = 6;

    private final Transport transport;
    private final long heartbeatIntervalNs;
    private int member;
    /** Of the watched member; 0 while it is unknown. */
    private long process;

    /** Of the last frame from any member, which may be the one that begins a watch. */
    private int lastSender;

    private long lastProcess;
    private boolean isHeard;
    private long heardAtNs;
    private long usualGapNs;
    /** The member whose port was reported closed, until it is heard again; else 0. */
    private int suspect;

    private long suspectProcess;
    /** The member about which a hint has proved false in this turn; else 0. */
    private int misjudged;

    private final Backoff ignored;

    public PortWatch(Transport transport, long heartbeatIntervalNs, long electionTimeoutNs) {
        this.transport = transport;
        this.heartbeatIntervalNs = heartbeatIntervalNs;
        long firstNs = IGNORED_TIMEOUTS * electionTimeoutNs;
        this.ignored = new Backoff(firstNs, firstNs << MAX_DOUBLINGS);
    }

    /**
     * A frame, or a part of one, has arrived from any member.
     *
     * @param senderProcess its incarnation with its origin, because a start with an empty directory repeats an incarnation
     */
    public void onHeard(int sender, long senderProcess) {
        lastSender = sender;
        lastProcess = senderProcess;
        if (sender == suspect) {
            suspect = 0;
            misjudged = senderProcess == suspectProcess ? sender : 0;
        }
        if (sender == member) {
            process = senderProcess;
            isHeard = true;
        }
    }

    /**
     * Once a turn, after its frames were read.
     *
     * @param watched the member to watch; 0 for none
     * @return whether its port was found closed in this turn
     */
    public boolean poll(int watched, long nowNs) {
        if (misjudged != 0) {
            ignoreHints(nowNs);
        }
        if (watched != member) {
            member = watched;
            process = watched == lastSender ? lastProcess : 0;
            usualGapNs = heartbeatIntervalNs;
            isHeard = true;
        }
        long silentNs = nowNs - heardAtNs;
        if (isHeard) {
            isHeard = false;
            heardAtNs = nowNs;
            usualGapNs = Math.clamp(silentNs, usualGapNs - usualGapNs / DECAY_DIVISOR, heartbeatIntervalNs);
            return false;
        }
        boolean asks = member != 0 && member != suspect && ignored.isDue(nowNs) && isOverdue(silentNs);
        if (!asks || !transport.isPortClosed(member, silentNs)) {
            return false;
        }
        suspect = member;
        suspectProcess = process;
        return true;
    }

    /** Whether that member's port was found closed, and the member has not been heard since. */
    public boolean isClosed(int id) {
        return id != 0 && id == suspect;
    }

    /** An idle link is probed only when a heartbeat is clearly late, so it stays as quiet as without probes. */
    private boolean isOverdue(long silentNs) {
        return silentNs >= Math.max(MIN_SILENCE_NS, Math.min(2 * usualGapNs, heartbeatIntervalNs * 3 / 2));
    }

    private void ignoreHints(long nowNs) {
        ignored.resetIfQuiet(nowNs);
        ignored.failed(nowNs);
        LOG.log(
                System.Logger.Level.INFO,
                "the port of member " + misjudged + " was reported closed although it runs, perhaps by a firewall;"
                        + " such reports are ignored for " + TimeUnit.NANOSECONDS.toMillis(ignored.pauseNs()) + " ms");
        misjudged = 0;
    }
}
