package io.balsa.transport.aeron;

import io.aeron.driver.FeedbackDelayGenerator;
import io.aeron.driver.MediaDriver;
import io.aeron.protocol.DataHeaderFlyweight;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/**
 * The embedded driver's timers for repairing losses, for which its loop must wake: the {@link TailProbe}s of its senders, and the NAKs of its
 * receivers. Aeron keeps the latter itself, but asks this generator for a delay when it finds a gap and while the gap stays. Loop thread only.
 */
final class LossTimers implements FeedbackDelayGenerator {
    /** Nearly every probe is postponed before it is due, so they are not kept in order, but scanned at most so often. */
    private static final long SCAN_EVERY_NS = 250_000;
    /** Scanning so many before a sleep costs less than waking for one that was postponed. */
    private static final int FEW_PROBES = 32;
    /** A new gap keeps the loop awake for so long. On a fast network, its NAK has left by then. */
    private static final long NEW_GAP_NS = 200_000;
    /** While an older gap stays, the loop sleeps for this part of its age. */
    private static final int GAP_AGE_DIVISOR = 4;

    private final Long2ObjectHashMap<TailProbe> byPublication = new Long2ObjectHashMap<>();
    private final ArrayList<TailProbe> listed = new ArrayList<>();
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(DataHeaderFlyweight.HEADER_LENGTH);
    private final DataHeaderFlyweight heartbeat = new DataHeaderFlyweight(bytes);
    private final NanoClock clock;
    private final long nakDelayNs;
    private final long nakRetryNs;
    private long scanAtNs;
    private long gapFoundAtNs;
    private long gapSeenAtNs;

    LossTimers(NanoClock clock, MediaDriver.Context context) {
        this.clock = clock;
        nakDelayNs = context.nakUnicastDelayNs();
        nakRetryNs = nakDelayNs * context.nakUnicastRetryDelayRatio();
        gapSeenAtNs = clock.nanoTime() - nakRetryNs;
    }

    void add(long registrationId, TailProbe probe) {
        byPublication.put(registrationId, probe);
    }

    void remove(long registrationId) {
        listed.remove(byPublication.remove(registrationId));
    }

    /** That publication has had its turn to send {@link AwaitedFrames}. */
    void onSent(long registrationId) {
        TailProbe probe = byPublication.get(registrationId);
        if (probe == null) {
            return;
        }
        probe.onSent(clock.nanoTime());
        if (probe.isSet() && (listed.isEmpty() || probe.dueNs() - scanAtNs < 0)) {
            scanAtNs = probe.dueNs();
        }
        if (probe.isSet() && !probe.isListed) {
            probe.isListed = true;
            listed.add(probe);
        }
    }

    boolean isProbeDue() {
        return !listed.isEmpty() && clock.nanoTime() - scanAtNs >= 0;
    }

    /** @return whether any probe was sent */
    boolean sendDueProbes() {
        return isProbeDue() && scan();
    }

    private boolean scan() {
        long nowNs = clock.nanoTime();
        long nextInNs = Long.MAX_VALUE;
        boolean hasSent = false;
        for (int i = listed.size() - 1; i >= 0; i--) {
            TailProbe probe = listed.get(i);
            hasSent |= probe.sendIfDue(nowNs, heartbeat, bytes);
            if (probe.isSet()) {
                nextInNs = Math.min(nextInNs, probe.dueNs() - nowNs);
            } else {
                probe.isListed = false;
                ArrayListUtil.fastUnorderedRemove(listed, i);
            }
        }
        scanAtNs = nowNs + Math.max(nextInNs, SCAN_EVERY_NS);
        return hasSent;
    }

    /** Must follow a search for gaps at the present time. @return how long the loop may sleep; negative for not at all */
    long prepareToSleep() {
        if (listed.size() <= FEW_PROBES || isProbeDue()) {
            scan();
        }
        long nowNs = clock.nanoTime();
        long sleepNs = listed.isEmpty() ? Long.MAX_VALUE : scanAtNs - nowNs;
        if (nowNs - gapSeenAtNs >= nakRetryNs) {
            return sleepNs;
        }
        long ageNs = nowNs - gapFoundAtNs;
        return ageNs < NEW_GAP_NS ? -1 : Math.min(sleepNs, ageNs / GAP_AGE_DIVISOR);
    }

    @Override
    public long generateDelayNs() {
        gapFoundAtNs = clock.nanoTime();
        gapSeenAtNs = gapFoundAtNs;
        return nakDelayNs;
    }

    @Override
    public long retryDelayNs() {
        gapSeenAtNs = clock.nanoTime();
        return nakRetryNs;
    }
}
