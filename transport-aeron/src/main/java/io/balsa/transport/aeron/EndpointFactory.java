package io.balsa.transport.aeron;

import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.UnicastFlowControl;
import io.aeron.driver.media.UdpChannel;
import java.util.IdentityHashMap;
import java.util.Map;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** Creates the sockets of a driver in this process, and holds what they share: the {@link CongestionWindow} of every stream. Any thread. */
final class EndpointFactory {
    final StreamGate gate;
    final Rejections rejections;
    final NarrowPaths narrowPaths;
    final SharedSockets shared;
    final FeedbackRouter feedback;
    final @Nullable ClientAdmission admission;
    /** Null on a client, which challenges no address. */
    final AddressValidation.@Nullable Nonces nonces;

    final SendEndpoint.Linger linger = new SendEndpoint.Linger();
    /** Null for a driver with threads. */
    @Nullable
    LinkScheduler scheduler;
    /** Null for a driver with threads. */
    @Nullable
    Offload offload;
    /** Null for a driver with threads. */
    @Nullable
    LossTimers lossTimers;

    private final Map<UdpChannel, Long2ObjectHashMap<CongestionWindow>> bySocket = new IdentityHashMap<>();

    EndpointFactory(
            StreamGate gate,
            Rejections rejections,
            NarrowPaths narrowPaths,
            SharedSockets shared,
            FeedbackRouter feedback,
            @Nullable ClientAdmission admission) {
        this.admission = admission;
        this.shared = shared;
        this.feedback = feedback;
        this.gate = gate;
        this.rejections = rejections;
        this.narrowPaths = narrowPaths;
        nonces = shared.isNode ? new AddressValidation.Nonces() : null;
    }

    /**
     * @param controlsCongestion if false, Aeron's fixed window and NAK delays apply
     * @param sockets            of the embedded driver; null for a dedicated driver
     */
    void install(MediaDriver.Context context, boolean controlsCongestion, @Nullable Sockets sockets) {
        FailedPublications failed = new FailedPublications(context);
        context.conductorDutyCycleTracker(failed);
        context.retransmitUnicastLingerGenerator(linger)
                .sendChannelEndpointSupplier(
                        (channel, status, of) -> new SendEndpoint(channel, status, of, this, failed, sockets))
                .receiveChannelEndpointSupplier((channel, dispatcher, status, of) ->
                        new ReceiveEndpoint(channel, dispatcher, status, of, this, sockets));
        context.unicastFlowControlSupplier((_, streamId, _) -> failed.onAttempt(
                streamId == Channels.PEER_STREAM || streamId == Channels.REPLY_STREAM
                        ? new AdvertisedWindow()
                        : new UnicastFlowControl()));
        if (sockets == null) {
            context.senderDutyCycleTracker(feedback);
        }
        if (controlsCongestion) {
            installWindows(context);
        }
    }

    private void installWindows(MediaDriver.Context context) {
        context.congestControlSupplier((_, channel, streamId, sessionId, termLength, mtu, _, _, _, _, _) -> {
            int configured = channel.receiverWindowLength() != 0
                    ? channel.receiverWindowLength()
                    : context.initialWindowLength();
            long key = Hashing.compoundKey(sessionId, streamId);
            CongestionWindow window = new CongestionWindow(
                    termLength,
                    mtu,
                    Configuration.receiverWindowLength(termLength, configured),
                    closed -> remove(channel, key, closed));
            add(channel, key, window);
            return window;
        });
    }

    LinkScheduler.@Nullable Link findLink(int sessionId, int streamId) {
        return scheduler == null ? null : scheduler.find(sessionId, streamId);
    }

    synchronized @Nullable CongestionWindow findWindow(UdpChannel socket, int sessionId, int streamId) {
        Long2ObjectHashMap<CongestionWindow> windows = bySocket.get(socket);
        return windows == null ? null : windows.get(Hashing.compoundKey(sessionId, streamId));
    }

    private synchronized void add(UdpChannel socket, long key, CongestionWindow window) {
        bySocket.computeIfAbsent(socket, _ -> new Long2ObjectHashMap<>()).put(key, window);
    }

    /** A stream that was joined again has a newer window, which stays. */
    private synchronized void remove(UdpChannel socket, long key, CongestionWindow window) {
        Long2ObjectHashMap<CongestionWindow> windows = bySocket.get(socket);
        if (windows != null && windows.get(key) == window) {
            windows.remove(key);
            if (windows.isEmpty()) {
                bySocket.remove(socket);
            }
        }
    }
}
