package io.balsa.transport.aeron;

import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.DutyCycleTracker;
import io.aeron.driver.MediaDriver;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.ErrorFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Passes status messages, NAKs, errors and round-trip probes from a listening socket to the sender that they are meant for; see
 * {@link SharedSockets}. The embedded driver's receiver and sender share a thread. A dedicated sender takes them from a queue, and being its
 * duty cycle tracker is the way to run in each of its turns.
 */
final class FeedbackRouter extends DutyCycleTracker {
    /** Like a socket's buffer: feedback that does not fit is lost, and its receiver repeats it. */
    private static final int QUEUE_CAPACITY = 4096;

    /** Flyweights read their whole header, even from a datagram that is too short. */
    private static final int LONGEST_HEADER = 64;

    private final Map<InetSocketAddress, SendEndpoint> byDestination = new ConcurrentHashMap<>();
    private final StatusMessageFlyweight status = new StatusMessageFlyweight();
    private final NakFlyweight nak = new NakFlyweight();
    private final ErrorFlyweight error = new ErrorFlyweight();
    private final RttMeasurementFlyweight probe = new RttMeasurementFlyweight();
    private final MediaDriver.Context context;
    private final @Nullable OneToOneConcurrentArrayQueue<Runnable> queue;
    private @Nullable DriverConductorProxy conductor;

    FeedbackRouter(MediaDriver.Context context, boolean hasSenderThread) {
        this.context = context;
        this.queue = hasSenderThread ? new OneToOneConcurrentArrayQueue<>(QUEUE_CAPACITY) : null;
    }

    void add(InetSocketAddress destination, SendEndpoint sender) {
        byDestination.put(destination, sender);
    }

    void remove(InetSocketAddress destination, SendEndpoint sender) {
        byDestination.remove(destination, sender);
    }

    /** Receiver thread. Like a connected socket, a sender accepts feedback only from its destination. */
    void onFeedback(UnsafeBuffer frame, int length, InetSocketAddress source) {
        SendEndpoint sender = byDestination.get(source);
        if (sender == null) {
            return;
        }
        if (queue == null) {
            deliver(sender, frame, length, source);
        } else {
            UnsafeBuffer copy = new UnsafeBuffer(new byte[Math.max(length, LONGEST_HEADER)]);
            copy.putBytes(0, frame, 0, length);
            queue.offer(() -> deliver(sender, copy, length, source));
        }
    }

    @Override
    public void reportMeasurement(long durationNs) {
        if (queue != null) {
            queue.drain(Runnable::run);
        }
    }

    private void deliver(SendEndpoint sender, UnsafeBuffer frame, int length, InetSocketAddress source) {
        switch (FrameDescriptor.frameType(frame, 0)) {
            case HeaderFlyweight.HDR_TYPE_SM -> {
                status.wrap(frame);
                sender.onStatusMessage(status, frame, length, source, conductor());
            }
            case HeaderFlyweight.HDR_TYPE_NAK -> {
                nak.wrap(frame);
                sender.onNakMessage(nak, frame, length, source);
            }
            case HeaderFlyweight.HDR_TYPE_ERR -> {
                error.wrap(frame);
                sender.onError(error, frame, length, source, conductor());
            }
            default -> {
                probe.wrap(frame);
                sender.onRttMeasurement(probe, frame, length, source);
            }
        }
    }

    /** The driver creates it after this router. */
    private DriverConductorProxy conductor() {
        if (conductor == null) {
            conductor = DriverInternals.conductorProxy(context);
        }
        return conductor;
    }
}
