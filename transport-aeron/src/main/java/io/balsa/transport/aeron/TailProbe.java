package io.balsa.transport.aeron;

import io.aeron.driver.Configuration;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.nio.ByteBuffer;
import org.agrona.concurrent.status.Position;

/**
 * An early heartbeat after the last datagram of a burst. A receiver sees a loss only when something later arrives, and Aeron's own heartbeat
 * comes after 100 ms. This is the same frame, so every driver and release answers it with a NAK. Loop thread only.
 */
final class TailProbe {

    /** Whether {@link LossTimers} has it on its list. */
    boolean isListed;

    private final NetworkPublication publication;
    private final SendChannelEndpoint socket;
    private final Position position;
    private final ProbeTimeout timeout;
    private long tailPosition;
    private long dueNs;
    private boolean isSet;
    private boolean isFirst;

    TailProbe(NetworkPublication publication, SendChannelEndpoint socket, ProbeTimeout timeout) {
        this.publication = publication;
        this.socket = socket;
        this.timeout = timeout;
        position = DriverInternals.senderPosition(publication);
    }

    /** Sets the timer anew if the stream has sent more. */
    void onSent(long nowNs) {
        if (position.get() != tailPosition) {
            tailPosition = position.get();
            isFirst = true;
            set(nowNs, timeout.onBurst(nowNs));
        }
    }

    private void set(long nowNs, long delayNs) {
        isSet = delayNs < Configuration.PUBLICATION_HEARTBEAT_TIMEOUT_NS;
        dueNs = nowNs + delayNs;
    }

    boolean isSet() {
        return isSet;
    }

    long dueNs() {
        return dueNs;
    }

    /** @param heartbeat wraps {@code bytes}, and has a frame length of 0 */
    boolean sendIfDue(long nowNs, DataHeaderFlyweight heartbeat, ByteBuffer bytes) {
        if (!isSet || nowNs - dueNs < 0) {
            return false;
        }
        if (position.get() != tailPosition) {
            // Later data has done the work of a probe.
            isSet = false;
            return false;
        }
        set(nowNs, timeout.onProbe(isFirst));
        isFirst = false;
        int shift = DriverInternals.termShift(publication);
        int firstTermId = DriverInternals.firstTermId(publication);
        heartbeat
                .sessionId(publication.sessionId())
                .streamId(publication.streamId())
                .termId(LogBufferDescriptor.computeTermIdFromPosition(tailPosition, shift, firstTermId))
                .termOffset((int) tailPosition & ((1 << shift) - 1))
                .version(HeaderFlyweight.CURRENT_VERSION)
                .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS)
                .headerType(HeaderFlyweight.HDR_TYPE_DATA);
        return socket.send(bytes.clear()) > 0;
    }
}
