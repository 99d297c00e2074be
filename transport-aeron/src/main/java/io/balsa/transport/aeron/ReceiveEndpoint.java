package io.balsa.transport.aeron;

import io.aeron.ErrorCode;
import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.jspecify.annotations.Nullable;

/**
 * A listening socket whose NAKs are timed and sized by each stream's {@link CongestionWindow}. Aeron's own delays are the same for all streams of
 * a driver, and its NAKs ask for a whole gap at once. With the embedded driver it also receives in runs, see {@link RunReceiver}, or
 * else at least without allocating, see {@link DirectReceive}.
 * A new stream must pass a node's {@link AddressValidation}, {@link SetupQueue} and {@link ClientAdmission}, and the {@link StreamGate}.
 */
final class ReceiveEndpoint extends ReceiveChannelEndpoint {
    /** The native calls return the same for an error as for an empty socket. After so many such results in a row, the cause is checked. */
    private static final int EMPTY_READS_PER_CHECK = 4096;

    private static final int DISCARDS_PER_READ = 256;

    /** On a client: the flags of the setup frames that leave from this socket; see {@link SpareSignal}. */
    volatile byte setupFlags;

    private final EndpointFactory factory;
    private final @Nullable Sockets sockets;
    private final NanoClock clock;
    private final @Nullable AddressValidation validation;
    private final @Nullable SetupQueue queue;
    private Sockets.@Nullable Readiness readiness;
    private int port;
    private int descriptor;
    private int emptyReads;
    private boolean mayHoldRuns;
    /** Set once the socket receives in runs. */
    private @Nullable DatagramDispatcher dispatcher;

    private volatile boolean wasProbed;
    private final LateBinding direct = new LateBinding(
            work -> Thread.ofPlatform().daemon().name("balsa-receive").start(work));

    /** @param sockets of the embedded driver; null for a dedicated driver */
    ReceiveEndpoint(
            UdpChannel udpChannel,
            DataPacketDispatcher dispatcher,
            AtomicCounter statusIndicator,
            MediaDriver.Context context,
            EndpointFactory factory,
            @Nullable Sockets sockets) {
        super(udpChannel, dispatcher, statusIndicator, context);
        this.factory = factory;
        this.sockets = sockets;
        this.clock = context.receiverCachedNanoClock();
        this.validation =
                factory.nonces == null ? null : new AddressValidation(factory.nonces, factory.shared.maxSetups);
        this.queue =
                factory.admission == null ? null : new SetupQueue(factory.admission.opening, factory.shared.maxSetups);
    }

    @Override
    public int onDataPacket(
            DataHeaderFlyweight header, UnsafeBuffer buffer, int length, InetSocketAddress source, int transportIndex) {
        if (factory.findLink(header.sessionId(), header.streamId()) instanceof LinkScheduler.Link link) {
            link.onPacket(!DataHeaderFlyweight.isHeartbeat(buffer, length));
        }
        return super.onDataPacket(header, buffer, length, source, transportIndex);
    }

    @Override
    public void onSetupMessage(
            SetupFlyweight setup, UnsafeBuffer buffer, int length, InetSocketAddress source, int transportIndex) {
        if (validation == null) {
            admit(setup, source, transportIndex);
        } else if (length >= SetupFlyweight.HEADER_LENGTH && validation.hasTimeFor(setup, clock.nanoTime())) {
            long nonce = validation.challenge(setup, source);
            sendRttMeasurement(transportIndex, source, setup.sessionId(), setup.streamId(), nonce, 0, true);
        }
    }

    @Override
    public void onRttMeasurement(
            RttMeasurementFlyweight probe,
            UnsafeBuffer buffer,
            int length,
            InetSocketAddress source,
            int transportIndex) {
        AddressValidation.Pending answered = validation == null ? null : validation.onEcho(probe.echoTimestampNs());
        if (answered != null) {
            onValidated(answered.setup(), answered.source(), transportIndex);
        } else if (factory.shared.sends(probe.streamId())) {
            wasProbed = true;
            factory.feedback.onFeedback(buffer, length, source);
        } else {
            super.onRttMeasurement(probe, buffer, length, source, transportIndex);
        }
    }

    /** Aeron's receiver ignores these kinds of frames. */
    @Override
    public void receiveHook(UnsafeBuffer buffer, int length, InetSocketAddress source) {
        int type = FrameDescriptor.frameType(buffer, 0);
        if (type == HeaderFlyweight.HDR_TYPE_SM
                || type == HeaderFlyweight.HDR_TYPE_NAK
                || type == HeaderFlyweight.HDR_TYPE_ERR) {
            factory.feedback.onFeedback(buffer, length, source);
        }
    }

    private StreamGate.Verdict judge(StreamGate.Setup setup) {
        ClientAdmission admission = factory.admission;
        StreamGate.Verdict room = admission == null ? StreamGate.Verdict.ADMIT : admission.judge(setup);
        if (!room.isAdmitted()) {
            return room;
        }
        StreamGate.Verdict verdict =
                factory.gate.isOpenTo(setup.streamId()) ? StreamGate.Verdict.ADMIT : factory.gate.onSetup(setup);
        if (admission != null && verdict.isAdmitted()) {
            admission.onAdmitted(setup);
        }
        return verdict;
    }

    private void onValidated(SetupFlyweight setup, InetSocketAddress source, int transportIndex) {
        StreamGate.Setup stream = StreamGate.Setup.of(setup, source);
        if (queue != null && factory.admission != null && factory.admission.isNew(stream)) {
            queue.add(
                    stream, factory.gate.expects(stream), clock.nanoTime(), () -> admit(setup, source, transportIndex));
        } else {
            admit(setup, source, transportIndex);
        }
    }

    private StreamGate.Verdict admit(SetupFlyweight setup, InetSocketAddress source, int transportIndex) {
        StreamGate.Verdict verdict = judge(StreamGate.Setup.of(setup, source));
        Rejection rejection = verdict.rejection();
        if (verdict.isAdmitted()) {
            factory.shared.onSetup(setup, source, this);
            super.onSetupMessage(setup, setup, SetupFlyweight.HEADER_LENGTH, source, transportIndex);
        } else if (rejection != null) {
            ImageConnection[] sender = {new ImageConnection(clock.nanoTime(), source)};
            sendErrorFrame(
                    sender, setup.sessionId(), setup.streamId(), ErrorCode.IMAGE_REJECTED.value(), rejection.name());
        }
        return verdict;
    }

    @Override
    public void sendNakMessage(
            ImageConnection[] senders, int sessionId, int streamId, int termId, int termOffset, int gapLength) {
        CongestionWindow window = factory.findWindow(subscriptionUdpChannel(), sessionId, streamId);
        int length = window == null ? gapLength : window.onGap(clock.nanoTime(), termOffset, gapLength);
        if (length > 0) {
            super.sendNakMessage(senders, sessionId, streamId, termId, termOffset, length);
        }
    }

    @Override
    public @Nullable InetSocketAddress receive(ByteBuffer buffer) {
        if (queue != null) {
            queue.serve(clock.nanoTime());
        }
        Offload offload = factory.offload;
        if (offload == null) {
            return super.receive(buffer);
        }
        if (setupFlags == Channels.SPARE_FLAG && readiness != null && !readiness.isWorthReading(clock.nanoTime())) {
            return null;
        }
        if (offload.calls() instanceof Offload.Calls calls) {
            receiveRuns(offload, calls.receiver());
            return null;
        }
        if (mayHoldRuns && receiveDatagramChannel.isOpen()) {
            discardRuns(buffer);
            return null;
        }
        InetSocketAddress sender = offload.isPossible() ? super.receive(buffer) : receiveOne(buffer);
        onRead(sender != null);
        if (sender != null) {
            offload.counts.onReceived(1);
        }
        return sender;
    }

    /** Offload has ended. A run that the kernel has already joined would be taken for one datagram, so the socket is emptied first. */
    private void discardRuns(ByteBuffer buffer) {
        UdpCalls.rejectRuns(descriptor);
        for (int i = 0; mayHoldRuns && i < DISCARDS_PER_READ; i++) {
            mayHoldRuns = super.receive(buffer) != null;
        }
    }

    private boolean isCheckDue() {
        return emptyReads == EMPTY_READS_PER_CHECK - 1;
    }

    private void onRead(boolean hadData) {
        emptyReads = hadData ? 0 : (emptyReads + 1) % EMPTY_READS_PER_CHECK;
        if (readiness != null) {
            readiness.onRead(hadData, clock.nanoTime());
        }
    }

    /** Everything is dispatched here, so that no datagram waits where a selector would not see it. */
    private void receiveRuns(Offload offload, RunReceiver receiver) {
        if (!receiveDatagramChannel.isOpen()) {
            return;
        }
        if (dispatcher == null) {
            dispatcher = new DatagramDispatcher(this, errorHandler);
            descriptor = Descriptors.of(receiveDatagramChannel);
            mayHoldRuns = UdpCalls.acceptRuns(descriptor);
        }
        int datagrams = receiver.receive(descriptor, dispatcher);
        onRead(datagrams > 0);
        if (datagrams > 0) {
            offload.counts.onReceived(datagrams);
            offload.onReceived(dispatcher.takeBytes());
        } else if (isCheckDue()) {
            offload.turnOffIfRefused(descriptor);
        }
    }

    private @Nullable InetSocketAddress receiveOne(ByteBuffer buffer) {
        DirectReceive bound = direct.of(receiveDatagramChannel);
        if (bound != null) {
            // The JDK makes the same call, and throws its error.
            return isCheckDue() ? super.receive(buffer) : bound.receive(buffer);
        }
        InetSocketAddress sender = super.receive(buffer);
        if (sender != null) {
            direct.count();
        }
        return sender;
    }

    /** As Aeron's, whose report of an error does not say what to do. */
    @Override
    public int sendTo(ByteBuffer datagram, InetSocketAddress destination) {
        try {
            return sendDatagramChannel != null && sendDatagramChannel.isOpen()
                    ? sendDatagramChannel.send(datagram, destination)
                    : 0;
        } catch (PortUnreachableException closedPort) {
            return 0;
        } catch (IOException e) {
            errorHandler.onError(SendErrors.explain(e, destination));
            return 0;
        }
    }

    @Override
    public void openDatagramChannel(AtomicCounter status) {
        super.openDatagramChannel(status);
        port = receiveDatagramChannel.socket().getLocalPort();
        factory.shared.onOpened(this);
        if (sockets != null) {
            readiness = sockets.add(receiveDatagramChannel);
        }
    }

    /** Whether a probe has arrived since the last call. On a client's new link, that is a challenge of the node's {@link AddressValidation}. Any thread. */
    boolean takeProbe() {
        boolean was = wasProbed;
        if (was) {
            wasProbed = false;
        }
        return was;
    }

    int port() {
        return port;
    }

    @Override
    public void close() {
        factory.shared.onClosed(this);
        super.close();
        if (sockets != null) {
            sockets.dropClosed();
        }
    }
}
