package io.balsa.transport.aeron;

import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import java.net.InetSocketAddress;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;

/** Passes the datagrams of a {@link RunReceiver} to Aeron one by one, as its own poller would have. Loop thread only. */
final class DatagramDispatcher implements RunReceiver.Handler {
    /** A socket without several destinations has only this one. */
    private static final int TRANSPORT_INDEX = 0;

    private final DataHeaderFlyweight datagram = new DataHeaderFlyweight();
    private final SetupFlyweight setup = new SetupFlyweight();
    private final RttMeasurementFlyweight probe = new RttMeasurementFlyweight();
    private final ReceiveChannelEndpoint endpoint;
    private final ErrorHandler errors;
    private int bytes;

    DatagramDispatcher(ReceiveChannelEndpoint endpoint, ErrorHandler errors) {
        this.endpoint = endpoint;
        this.errors = errors;
    }

    @Override
    public void onDatagram(UnsafeBuffer buffer, int offset, int length, InetSocketAddress source) {
        bytes += length;
        try {
            datagram.wrap(buffer, offset, Math.max(length, RunReceiver.LONGEST_HEADER));
            if (endpoint.isValidFrame(datagram, length)) {
                dispatch(length, source);
            }
        } catch (RuntimeException e) {
            // A malformed datagram must not cost those behind it.
            errors.onError(e);
        }
    }

    private void dispatch(int length, InetSocketAddress source) {
        endpoint.receiveHook(datagram, length, source);
        int type = FrameDescriptor.frameType(datagram, 0);
        if (type == HeaderFlyweight.HDR_TYPE_DATA || type == HeaderFlyweight.HDR_TYPE_PAD) {
            endpoint.onDataPacket(datagram, datagram, length, source, TRANSPORT_INDEX);
        } else if (type == HeaderFlyweight.HDR_TYPE_SETUP) {
            setup.wrap(datagram);
            endpoint.onSetupMessage(setup, datagram, length, source, TRANSPORT_INDEX);
        } else if (type == HeaderFlyweight.HDR_TYPE_RTTM) {
            probe.wrap(datagram);
            endpoint.onRttMeasurement(probe, datagram, length, source, TRANSPORT_INDEX);
        }
    }

    /** The bytes since the last call. */
    int takeBytes() {
        int taken = bytes;
        bytes = 0;
        return taken;
    }
}
