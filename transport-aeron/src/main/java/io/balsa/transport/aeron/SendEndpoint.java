package io.balsa.transport.aeron;

import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.FeedbackDelayGenerator;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.ErrorFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.jspecify.annotations.Nullable;

/**
 * A sending socket that ignores NAKs for data that it retransmitted less than a round trip ago: they left before that data could arrive. It
 * measures the round trip only while NAKs come. With the embedded driver it sends in runs, see {@link OutgoingRuns}. Sender thread only.
 */
final class SendEndpoint extends SendChannelEndpoint {
    private static final long PROBE_INTERVAL_NS = 20_000_000;
    /** The shortest round trip is the one without a queue. It is forgotten after so long, because the route may have changed. */
    private static final long SHORTEST_LASTS_NS = 10_000_000_000L;

    /** Offsets in Aeron's frames. Data and setup frames have their session id in the same place. */
    private static final int PROBE_SESSION_OFFSET = 8;

    private static final int SETUP_TTL_OFFSET = 36;

    private final ByteBuffer probeBytes = ByteBuffer.allocateDirect(RttMeasurementFlyweight.HEADER_LENGTH);
    private final RttMeasurementFlyweight probe = new RttMeasurementFlyweight(probeBytes);
    private final RoundTrips roundTrips = new RoundTrips();
    private final Long2ObjectHashMap<RepeatedLoss> lossesByStream = new Long2ObjectHashMap<>();
    private final EndpointFactory factory;
    private final FailedPublications failed;
    private final Linger linger;
    private final Rejections rejections;
    private final @Nullable Sockets sockets;
    private final NanoClock clock;
    private final SharedSockets shared;
    private final FeedbackRouter feedback;
    private final InetSocketAddress destination;
    private final @Nullable OutgoingRuns runs;
    private final ProbeTimeout probeTimeout;
    /** A node's listening socket, if it replies from there. */
    private @Nullable ReceiveEndpoint replySocket;

    /** Of a client's own sending socket. Its datagrams leave from the listening one, where the feedback arrives too. */
    private Sockets.@Nullable Readiness unused;

    /** Of the stream whose NAK is being answered, until the first datagram is sent. */
    private @Nullable RepeatedLoss retransmitting;

    private long shortestNs = RoundTrips.INITIAL_NS;
    private long shortestAtNs;
    private long probedAtNs;

    /** Aeron has one retransmit linger for a whole driver, and reads it while it handles a NAK. Each socket sets it just before. */
    static final class Linger implements FeedbackDelayGenerator {
        private long ns = RoundTrips.INITIAL_NS;

        @Override
        public long generateDelayNs() {
            return ns;
        }
    }

    /** @param sockets of the embedded driver, whose loop also waits for status messages on this socket; null for a dedicated driver */
    SendEndpoint(
            UdpChannel udpChannel,
            AtomicCounter statusIndicator,
            MediaDriver.Context context,
            EndpointFactory factory,
            FailedPublications failed,
            @Nullable Sockets sockets) {
        super(udpChannel, statusIndicator, context);
        this.factory = factory;
        this.failed = failed;
        this.linger = factory.linger;
        this.rejections = factory.rejections;
        this.shared = factory.shared;
        this.feedback = factory.feedback;
        this.destination = udpChannel.remoteData();
        this.sockets = sockets;
        clock = context.senderCachedNanoClock();
        runs = factory.offload instanceof Offload offload && offload.isPossible()
                ? new OutgoingRuns(offload, destination, clock, this::onPortClosed)
                : null;
        probeTimeout = new ProbeTimeout(clock.nanoTime());
        probedAtNs = clock.nanoTime() - PROBE_INTERVAL_NS;
        shortestAtNs = clock.nanoTime() - SHORTEST_LASTS_NS;
        probe.version(HeaderFlyweight.CURRENT_VERSION)
                .flags(RttMeasurementFlyweight.REPLY_FLAG)
                .headerType(HeaderFlyweight.HDR_TYPE_RTTM)
                .frameLength(RttMeasurementFlyweight.HEADER_LENGTH);
    }

    /** The conductor has created a publication. */
    @Override
    public void incRef() {
        super.incRef();
        failed.onCreated();
    }

    @Override
    public void registerForSend(NetworkPublication publication) {
        super.registerForSend(publication);
        lossesByStream.put(
                Hashing.compoundKey(publication.sessionId(), publication.streamId()),
                new RepeatedLoss(publication.subscribableRegistrationId()));
        if (shared.sends(publication.streamId())) {
            replySocket = shared.socketToward(destination);
            feedback.add(destination, this);
        }
        if (runs != null) {
            runs.add(publication);
        }
        if (factory.lossTimers instanceof LossTimers timers) {
            timers.add(publication.subscribableRegistrationId(), new TailProbe(publication, this, probeTimeout));
        }
    }

    @Override
    public void unregisterForSend(NetworkPublication publication) {
        super.unregisterForSend(publication);
        lossesByStream.remove(Hashing.compoundKey(publication.sessionId(), publication.streamId()));
        factory.narrowPaths.takeStuck(publication.subscribableRegistrationId());
        if (runs != null) {
            runs.remove(publication);
        }
        if (factory.lossTimers instanceof LossTimers timers) {
            timers.remove(publication.subscribableRegistrationId());
        }
    }

    @Override
    public int send(ByteBuffer frame) {
        if (retransmitting != null) {
            countRetransmission(retransmitting, frame);
            retransmitting = null;
        }
        ReceiveEndpoint socket = shared.isNode ? replySocket : prepareOnClient(frame);
        if (socket == null && !shared.isNode && isAbandonedSetup(frame)) {
            return frame.remaining();
        }
        DatagramChannel from = socket == null ? sendDatagramChannel : socket.receiveDatagramChannel();
        int sent = runs == null || from == null ? OutgoingRuns.NOT_SENT : runs.send(frame, from);
        return sent == OutgoingRuns.NOT_SENT ? sendAlone(frame, socket) : sent;
    }

    private void countRetransmission(RepeatedLoss loss, ByteBuffer frame) {
        int termId = frame.order(ByteOrder.LITTLE_ENDIAN)
                .getInt(frame.position() + DataHeaderFlyweight.TERM_ID_FIELD_OFFSET);
        if (loss.onRetransmission(termId, frame.position(), frame.remaining(), clock.nanoTime())) {
            factory.narrowPaths.onStuck(loss.publicationId, destination, frame.remaining());
        }
    }

    private int sendAlone(ByteBuffer frame, @Nullable ReceiveEndpoint socket) {
        int sent = socket == null ? write(frame) : socket.sendTo(frame, destination);
        if (sent > 0 && factory.offload != null) {
            factory.offload.counts.onSent(1);
        }
        if (sent > 0 && runs != null) {
            runs.onSentAlone();
        }
        return sent;
    }

    /** As Aeron's {@code send}, which hides that the destination's port is closed. */
    private int write(ByteBuffer frame) {
        try {
            return sendDatagramChannel != null && sendDatagramChannel.isConnected()
                    ? sendDatagramChannel.write(frame)
                    : 0;
        } catch (PortUnreachableException e) {
            onPortClosed();
        } catch (IOException e) {
            errorHandler.onError(SendErrors.explain(e, destination));
        }
        return 0;
    }

    /** The kernel reports a closed port, and a firewall's rejection, to the next call on the socket, whether that sends or receives. */
    @Override
    public @Nullable InetSocketAddress receive(ByteBuffer buffer) {
        if (unused != null) {
            if (!unused.isWorthReading(clock.nanoTime())) {
                return null;
            }
            unused.onRead(false, clock.nanoTime());
        }
        buffer.clear();
        try {
            return receiveDatagramChannel.isOpen() ? (InetSocketAddress) receiveDatagramChannel.receive(buffer) : null;
        } catch (PortUnreachableException e) {
            onPortClosed();
        } catch (IOException e) {
            errorHandler.onError(SendErrors.explain(e, destination));
        }
        return null;
    }

    private void onPortClosed() {
        rejections.onPortClosed(destination);
    }

    @Override
    public void resendHook(int sessionId, int streamId, int termId, int termOffset, int length) {
        if (runs != null) {
            runs.onRetransmission(sessionId, streamId, termId, termOffset, length);
        }
    }

    /** Aeron repeats it while a closed stream lingers. The node would open a link to a port where nobody listens. */
    private boolean isAbandonedSetup(ByteBuffer frame) {
        int at = frame.position();
        return frame.getShort(at + HeaderFlyweight.TYPE_FIELD_OFFSET) == HeaderFlyweight.HDR_TYPE_SETUP
                && shared.isAbandoned(frame.getInt(at + DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET));
    }

    /** Returns the socket of the frame's link, and marks a setup frame that leaves from it. */
    private @Nullable ReceiveEndpoint prepareOnClient(ByteBuffer frame) {
        int at = frame.order(ByteOrder.LITTLE_ENDIAN).position();
        int type = frame.getShort(at + HeaderFlyweight.TYPE_FIELD_OFFSET);
        int sessionOffset = type == HeaderFlyweight.HDR_TYPE_RTTM
                ? PROBE_SESSION_OFFSET
                : DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET;
        // Feedback never has the wildcard address as its source, so only a connected socket can match it.
        ReceiveEndpoint socket =
                destination.getAddress().isAnyLocalAddress() ? null : shared.socketOf(frame.getInt(at + sessionOffset));
        if (socket != null && type == HeaderFlyweight.HDR_TYPE_SETUP) {
            frame.putInt(at + SETUP_TTL_OFFSET, SharedSockets.MARK);
            frame.put(at + HeaderFlyweight.FLAGS_FIELD_OFFSET, socket.setupFlags);
        }
        return socket;
    }

    @Override
    public void onStatusMessage(
            StatusMessageFlyweight status,
            UnsafeBuffer buffer,
            int length,
            InetSocketAddress source,
            DriverConductorProxy conductor) {
        if (factory.findLink(status.sessionId(), status.streamId()) instanceof LinkScheduler.Link link) {
            link.onKeepAlive();
        }
        if (runs != null) {
            runs.onStatusMessage(status);
        }
        super.onStatusMessage(status, buffer, length, source, conductor);
    }

    @Override
    public void onNakMessage(NakFlyweight nak, UnsafeBuffer buffer, int length, InetSocketAddress source) {
        long nowNs = clock.nanoTime();
        if (nowNs - probedAtNs >= PROBE_INTERVAL_NS) {
            // Before the retransmission, so that it does not wait behind that.
            probedAtNs = nowNs;
            probe.sessionId(nak.sessionId()).streamId(nak.streamId()).echoTimestampNs(nowNs);
            send(probeBytes.clear());
        }
        if (factory.findLink(nak.sessionId(), nak.streamId()) instanceof LinkScheduler.Link link) {
            link.onNak();
        }
        probeTimeout.onLoss();
        linger.ns = shortestNs;
        retransmitting = lossesByStream.get(Hashing.compoundKey(nak.sessionId(), nak.streamId()));
        try {
            super.onNakMessage(nak, buffer, length, source);
        } finally {
            retransmitting = null;
        }
    }

    @Override
    public void onRttMeasurement(
            RttMeasurementFlyweight message, UnsafeBuffer buffer, int length, InetSocketAddress source) {
        if ((message.flags() & RttMeasurementFlyweight.REPLY_FLAG) != 0) {
            super.onRttMeasurement(message, buffer, length, source);
            return;
        }
        long nowNs = clock.nanoTime();
        if (lossesByStream.get(Hashing.compoundKey(message.sessionId(), message.streamId()))
                instanceof RepeatedLoss loss) {
            loss.onEcho(message.echoTimestampNs());
        }
        roundTrips.add(nowNs - message.echoTimestampNs());
        if (roundTrips.shorterNs() <= shortestNs || nowNs - shortestAtNs >= SHORTEST_LASTS_NS) {
            shortestNs = roundTrips.shorterNs();
            shortestAtNs = nowNs;
            probeTimeout.onRoundTrip(shortestNs);
        }
    }

    /** Aeron passes an error frame on only if its sender had accepted the stream before, and trusts the length of its message. */
    @Override
    public void onError(
            ErrorFlyweight error,
            UnsafeBuffer buffer,
            int length,
            InetSocketAddress source,
            DriverConductorProxy conductor) {
        int room = length - ErrorFlyweight.HEADER_LENGTH;
        int messageLength = room < 0 ? -1 : error.getInt(ErrorFlyweight.ERROR_STRING_FIELD_OFFSET);
        if (messageLength >= 0 && messageLength <= room) {
            rejections.onErrorFrame(error.sessionId(), error.streamId(), error.errorMessage());
            if (factory.findLink(error.sessionId(), error.streamId()) instanceof LinkScheduler.Link link) {
                link.activate();
            }
            super.onError(error, buffer, length, source, conductor);
        }
    }

    @Override
    public void openDatagramChannel(AtomicCounter status) {
        super.openDatagramChannel(status);
        failed.onSocketOpened(this);
        if (sockets != null) {
            Sockets.Readiness readiness = sockets.add(sendDatagramChannel);
            unused = shared.isNode || destination.getAddress().isAnyLocalAddress() ? null : readiness;
        }
    }

    @Override
    public void close() {
        feedback.remove(destination, this);
        super.close();
        if (sockets != null) {
            sockets.dropClosed();
        }
    }
}
