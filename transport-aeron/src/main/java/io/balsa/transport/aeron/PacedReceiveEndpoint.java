package io.balsa.transport.aeron;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * A listening socket whose NAKs are timed and sized by each stream's {@link CongestionWindow}. Aeron's own delays are the same for all streams of
 * a driver, and its NAKs ask for a whole gap at once.
 */
class PacedReceiveEndpoint extends ReceiveChannelEndpoint {
    private final CongestionWindows windows;
    private final NanoClock clock;

    PacedReceiveEndpoint(
            UdpChannel udpChannel,
            DataPacketDispatcher dispatcher,
            AtomicCounter statusIndicator,
            MediaDriver.Context context,
            CongestionWindows windows) {
        super(udpChannel, dispatcher, statusIndicator, context);
        this.windows = windows;
        this.clock = context.receiverCachedNanoClock();
    }

    @Override
    public final void sendNakMessage(
            ImageConnection[] senders, int sessionId, int streamId, int termId, int termOffset, int gapLength) {
        CongestionWindow window = windows.find(subscriptionUdpChannel(), sessionId, streamId);
        int length = window == null ? gapLength : window.onGap(clock.nanoTime(), termOffset, gapLength);
        if (length > 0) {
            super.sendNakMessage(senders, sessionId, streamId, termId, termOffset, length);
        }
    }
}
