package io.balsa.transport.aeron;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.UnicastFlowControl;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.StatusMessageFlyweight;
import java.net.InetSocketAddress;
import org.agrona.CloseHelper;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersManager;
import org.jspecify.annotations.Nullable;

/**
 * Aeron's flow control for a stream to a member or client, which also records the window that the receiver advertises. A counter carries that from the
 * driver's sender to the loop: the widest window so far in its upper half, and the present one in the lower.
 */
final class AdvertisedWindow extends UnicastFlowControl {
    /** Aeron reserves the types below 1000. */
    static final int COUNTER_TYPE_ID = 8112;

    private static final int KIB = 1024;
    private static final int RESERVE_DIVISOR = 16;

    private @Nullable AtomicCounter counter;
    private int widest;

    @Override
    public void initialize(
            MediaDriver.Context context,
            CountersManager counters,
            UdpChannel channel,
            int streamId,
            int sessionId,
            long registrationId,
            int initialTermId,
            int termLength) {
        // Without this, Aeron limits every retransmission to zero bytes.
        super.initialize(context, counters, channel, streamId, sessionId, registrationId, initialTermId, termLength);
        counter = counters.newCounter("advertised window", COUNTER_TYPE_ID);
        counters.setCounterRegistrationId(counter.id(), registrationId);
    }

    @Override
    public long onStatusMessage(
            StatusMessageFlyweight status,
            InetSocketAddress receiver,
            long senderLimit,
            int initialTermId,
            int positionBitsToShift,
            long nowNs) {
        int present = Math.max(0, status.receiverWindowLength());
        widest = Math.max(widest, present);
        if (counter != null) {
            counter.setRelease(((long) widest << Integer.SIZE) | present);
        }
        return super.onStatusMessage(status, receiver, senderLimit, initialTermId, positionBitsToShift, nowNs);
    }

    @Override
    public void close() {
        CloseHelper.close(counter);
    }

    /** The room that bulk data leaves to replies. */
    static int reserve(long windows) {
        return (int) windows / RESERVE_DIVISOR;
    }

    /**
     * Names what has set a window that is full. A receiver begins with its largest window, and only {@link CongestionWindow} reduces it.
     *
     * @param windows the counter's value; 0 for an external driver, which has none
     */
    static String describe(long windows, int termLength) {
        int widest = (int) (windows >>> Integer.SIZE);
        if (widest == 0) {
            return "the window of its link: balsa.transport.udp.receive-window of that member,"
                    + " balsa.transport.links.term-length of this node, or congestion";
        }
        if ((int) windows < widest) {
            return "congestion: its link has lost datagrams, which reduces the window. Check the network's bandwidth,"
                    + " and that member's socket buffers";
        }
        String window =
                "a window of " + widest / KIB + " KiB in a round trip. Unless that member is overloaded, raise ";
        return widest >= termLength / 2
                ? window + "balsa.transport.links.term-length of this node, which allows half of itself"
                : window + "its balsa.transport.udp.receive-window, and its udp.receive-buffer and the kernel's"
                        + " net.core.rmem_max to twice as much";
    }
}
