package io.balsa.transport.aeron;

import io.aeron.driver.NetworkPublication;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.TermScanner;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.Position;
import org.jspecify.annotations.Nullable;

/**
 * Sends the streams to one destination in runs.
 *
 * <p>Aeron hands over one datagram at a time, as a slice of its term buffer. This class looks ahead in that buffer, cuts what the receiver's window
 * allows into the same datagrams as Aeron would, and sends them with the first. Nothing is held back or copied, and a full socket leaves Aeron's
 * position where it was. Retransmissions go one by one, so they also repair a path that drops runs. Loop thread only.
 */
final class OutgoingRuns {
    /** The caller sends the datagram alone. */
    static final int NOT_SENT = -1;

    private final List<Stream> streams = new ArrayList<>(1);
    private final UnsafeBuffer term = new UnsafeBuffer(0, 0);
    private final Offload offload;
    private final InetSocketAddress destination;
    private final RunPath path;
    private final NanoClock clock;
    private final Runnable onPortClosed;
    private byte @Nullable [] encodedDestination;
    private @Nullable DatagramChannel channel;
    private int socket;
    /** Of the run that the present datagram began; 0 if there was none. */
    private int errno;

    OutgoingRuns(Offload offload, InetSocketAddress destination, NanoClock clock, Runnable onPortClosed) {
        this.onPortClosed = onPortClosed;
        this.offload = offload;
        this.destination = destination;
        this.clock = clock;
        path = new RunPath(destination, offload.log);
    }

    void add(NetworkPublication publication) {
        streams.add(new Stream(publication));
    }

    void remove(NetworkPublication publication) {
        streams.remove(find(publication.sessionId(), publication.streamId()));
    }

    /** @return the datagram's length if it was sent with those behind it, 0 if the socket is full, or {@link #NOT_SENT} */
    int send(ByteBuffer datagram, DatagramChannel from) {
        errno = 0;
        Offload.Calls calls = offload.calls();
        // Setup frames, heartbeats and probes have buffers of their own, which they fill.
        if (calls == null || datagram.capacity() < AeronConfig.LinkConfig.TERM_MIN) {
            return NOT_SENT;
        }
        term.wrap(datagram);
        int offset = datagram.position();
        int end = datagram.limit();
        if (end == term.capacity() || FrameDescriptor.frameLengthVolatile(term, end) <= 0) {
            return NOT_SENT;
        }
        Stream stream = find(
                field(offset, DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET),
                field(offset, DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET));
        if (stream == null || !stream.isNext(offset) || !path.carriesRuns(clock.nanoTime()) || !from.isOpen()) {
            return NOT_SENT;
        }
        return stream.send(calls.sender(), offset, end - offset, from);
    }

    /** The datagram for which {@link #send} returned {@link #NOT_SENT} has left alone. */
    void onSentAlone() {
        if (errno != 0 && !offload.turnOffIfRefused(socket)) {
            path.onError(errno, clock.nanoTime());
        }
    }

    void onRetransmission(int sessionId, int streamId, int termId, int termOffset, int length) {
        if (find(sessionId, streamId) instanceof Stream stream && stream.isWatching) {
            int distance = stream.watchedOffset - termOffset;
            stream.wasRepeated |= termId == stream.watchedTermId && distance >= 0 && distance < length;
        }
    }

    void onStatusMessage(StatusMessageFlyweight status) {
        if (find(status.sessionId(), status.streamId()) instanceof Stream stream && stream.isWatching) {
            int termsAhead = status.consumptionTermId() - stream.watchedTermId;
            if (termsAhead > 0 || (termsAhead == 0 && status.consumptionTermOffset() > stream.watchedOffset)) {
                stream.isWatching = false;
                if (stream.wasRepeated) {
                    path.onLost(clock.nanoTime());
                } else {
                    path.onDelivered();
                }
            }
        }
    }

    private @Nullable Stream find(int sessionId, int streamId) {
        for (int i = 0; i < streams.size(); i++) {
            NetworkPublication publication = streams.get(i).publication;
            if (publication.sessionId() == sessionId && publication.streamId() == streamId) {
                return streams.get(i);
            }
        }
        return null;
    }

    private int field(int frameOffset, int fieldOffset) {
        return term.getInt(frameOffset + fieldOffset, ByteOrder.LITTLE_ENDIAN);
    }

    private int sendFrom(DatagramChannel from, RunSender sender) {
        if (from != channel) {
            channel = from;
            socket = Descriptors.of(from);
            encodedDestination = from.isConnected() ? null : RunSender.encode(destination);
        }
        return sender.send(socket, encodedDestination);
    }

    /** The sender's side of one publication. */
    final class Stream {
        private final NetworkPublication publication;
        private final Position position;
        private final Position limit;
        private final int mtu;
        private long sentPosition;

        // The second datagram of one run at a time is watched until it is acknowledged. A faulty path may pass the
        // first.
        private boolean isWatching;
        private boolean wasRepeated;
        private int watchedTermId;
        private int watchedOffset;

        private Stream(NetworkPublication publication) {
            this.publication = publication;
            position = DriverInternals.senderPosition(publication);
            limit = DriverInternals.senderLimit(publication);
            mtu = DriverInternals.mtu(publication);
        }

        /** False for a retransmission. */
        private boolean isNext(int offset) {
            return (position.get() & (term.capacity() - 1)) == offset && position.get() >= sentPosition;
        }

        private int send(RunSender sender, int offset, int firstLength, DatagramChannel from) {
            int padding = collect(sender, offset);
            if (sender.runs() == 0 || (sender.runs() == 1 && sender.datagrams(0) == 1)) {
                return NOT_SENT;
            }
            int runs = sendFrom(from, sender);
            if (-runs == RunPath.ECONNREFUSED) {
                onPortClosed.run();
            }
            if (runs <= 0) {
                errno = -runs;
                return -runs == RunPath.EAGAIN ? 0 : NOT_SENT;
            }
            int bytes = 0;
            int datagrams = 0;
            for (int run = 0; run < runs; run++) {
                if (!isWatching && sender.datagrams(run) > 1) {
                    watch(offset + bytes + sender.datagramLength(run));
                }
                if (sender.datagrams(run) > 1) {
                    path.onSent();
                }
                bytes += sender.bytes(run);
                datagrams += sender.datagrams(run);
            }
            sentPosition = position.get() + bytes + (runs == sender.runs() ? padding : 0);
            offload.counts.onSent(datagrams);
            offload.onAhead(this);
            return firstLength;
        }

        /** Adds the datagrams that are published and within the window. @return the padding after the last, which is not sent */
        private int collect(RunSender sender, int firstOffset) {
            sender.begin(term.addressOffset() + firstOffset);
            long end = Math.min(term.capacity(), firstOffset + limit.get() - position.get());
            int offset = firstOffset;
            while (offset < end) {
                long scanned = TermScanner.scanForAvailability(term, offset, (int) Math.min(end - offset, mtu));
                int length = TermScanner.available(scanned);
                if (length <= 0 || !sender.add(length)) {
                    break;
                }
                if (TermScanner.padding(scanned) > 0) {
                    return TermScanner.padding(scanned);
                }
                offset += length;
            }
            return 0;
        }

        private void watch(int offset) {
            isWatching = true;
            wasRepeated = false;
            watchedTermId = field(offset, DataHeaderFlyweight.TERM_ID_FIELD_OFFSET);
            watchedOffset = offset;
        }

        /** Moves Aeron's position from the first datagram of the call to the last. @return by how many bytes */
        int advance() {
            long bytes = sentPosition - position.get();
            position.proposeMaxRelease(sentPosition);
            return (int) Math.max(0, bytes);
        }
    }
}
