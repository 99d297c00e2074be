package io.balsa.transport.aeron;

import io.aeron.driver.DutyCycleTracker;
import io.aeron.driver.FlowControl;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.SendChannelEndpoint;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/**
 * Frees the socket and the flow control of a publication that could not be created, as when there is no room for its buffers. Aeron creates
 * both first, and would keep them and their counters for good. It calls a duty cycle tracker between two turns. Conductor thread only.
 */
final class FailedPublications extends DutyCycleTracker {
    private final MediaDriver.Context context;
    private final List<SendChannelEndpoint> newSockets = new ArrayList<>();
    private @Nullable FlowControl unowned;

    FailedPublications(MediaDriver.Context context) {
        this.context = context;
    }

    void onSocketOpened(SendChannelEndpoint socket) {
        newSockets.add(socket);
    }

    /** Closes it unless {@link #onCreated} follows. */
    FlowControl onAttempt(FlowControl flowControl) {
        CloseHelper.close(unowned);
        unowned = flowControl;
        return flowControl;
    }

    void onCreated() {
        unowned = null;
    }

    @Override
    public void reportMeasurement(long durationNs) {
        CloseHelper.close(unowned);
        unowned = null;
        while (!newSockets.isEmpty()) {
            SendChannelEndpoint socket = newSockets.removeLast();
            if (socket.shouldBeClosed()) {
                DriverInternals.closeSocket(context, socket);
            }
        }
    }
}
