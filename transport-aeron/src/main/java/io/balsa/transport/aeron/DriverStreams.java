package io.balsa.transport.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.driver.DriverConductor;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.PublicationImage;
import io.aeron.driver.Receiver;
import io.aeron.driver.Sender;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.util.List;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.status.Position;
import org.jspecify.annotations.Nullable;

/**
 * The lists of streams that the agents of an embedded driver visit in each of their turns. A {@link Pair} that is taken off them still receives
 * its datagrams, but whoever took it must do the agents' periodic work. Aeron has no API for this. Loop thread only, between the agents' turns.
 */
final class DriverStreams {
    private static final VarHandle SENT = DriverInternals.field(Sender.class, "networkPublications");
    private static final VarHandle RECEIVED = DriverInternals.field(Receiver.class, "publicationImages");
    private static final VarHandle PUBLICATIONS = DriverInternals.field(DriverConductor.class, "networkPublications");
    private static final VarHandle IMAGES = DriverInternals.field(DriverConductor.class, "publicationImages");
    private static final VarHandle SENT_POSITION = DriverInternals.field(NetworkPublication.class, "senderPosition");
    private static final VarHandle HIGHEST = DriverInternals.field(PublicationImage.class, "hwmPosition");
    private static final VarHandle LAST_PACKET = DriverInternals.field(PublicationImage.class, "timeOfLastPacketNs");

    private static final MethodHandle SEND = DriverInternals.method(NetworkPublication.class, "send", long.class);
    private static final MethodHandle UPDATE_LIMIT =
            DriverInternals.method(NetworkPublication.class, "updatePublisherPositionAndLimit");
    private static final MethodHandle REBUILD =
            DriverInternals.method(PublicationImage.class, "trackRebuild", long.class);
    private static final MethodHandle SEND_STATUS =
            DriverInternals.method(PublicationImage.class, "sendPendingStatusMessage", long.class);
    private static final MethodHandle SEND_NAK = DriverInternals.method(PublicationImage.class, "processPendingLoss");
    private static final MethodHandle SEND_PROBE =
            DriverInternals.method(PublicationImage.class, "initiateAnyRttMeasurements", long.class);

    private final Sender sender;
    private final Receiver receiver;
    private final List<NetworkPublication> publications;
    private final List<PublicationImage> images;

    /** The driver's side of both directions of a link. */
    record Pair(PublicationImage in, NetworkPublication out) {
        /** Sends one datagram of data, or a heartbeat if one is due. @return its length */
        int send(long nowNs) {
            try {
                return (int) SEND.invokeExact(out, nowNs);
            } catch (Throwable e) {
                throw unchecked(e);
            }
        }

        /** Gives the publisher the space of what was sent, a term at most. @return false if there was none */
        boolean updateLimit() {
            try {
                return (int) UPDATE_LIMIT.invokeExact(out) > 0;
            } catch (Throwable e) {
                throw unchecked(e);
            }
        }

        /** Looks for gaps, and sends the status message, NAK and round-trip probe that are due. @return 0 if none was */
        int sendFeedback(long nowNs) {
            try {
                return (int) REBUILD.invokeExact(in, nowNs)
                        + (int) SEND_STATUS.invokeExact(in, nowNs)
                        + (int) SEND_NAK.invokeExact(in)
                        + (int) SEND_PROBE.invokeExact(in, nowNs);
            } catch (Throwable e) {
                throw unchecked(e);
            }
        }

        long sentPosition() {
            return ((Position) SENT_POSITION.get(out)).get();
        }

        /** The peer has sent at least up to here. */
        long highestPosition() {
            return ((Position) HIGHEST.get(in)).get();
        }

        /** Of the direction that has been silent for longer. Aeron times them out separately. */
        long silenceNs(long nowNs) {
            return Math.max(nowNs - (long) LAST_PACKET.get(in), nowNs - out.timeOfLastStatusMessageNs());
        }
    }

    @SuppressWarnings("unchecked") // the declared types of those fields
    DriverStreams(Agent conductor, Agent sender, Agent receiver) {
        this.sender = (Sender) sender;
        this.receiver = (Receiver) receiver;
        publications = (List<NetworkPublication>) PUBLICATIONS.get((DriverConductor) conductor);
        images = (List<PublicationImage>) IMAGES.get((DriverConductor) conductor);
    }

    /** Null unless both are on the lists. */
    @Nullable
    Pair find(Image image, ExclusivePublication publication) {
        for (PublicationImage in : received()) {
            if (in.correlationId() == image.correlationId()) {
                NetworkPublication out = find(publication);
                return out == null ? null : new Pair(in, out);
            }
        }
        return null;
    }

    private @Nullable NetworkPublication find(ExclusivePublication publication) {
        for (NetworkPublication out : sent()) {
            if (out.subscribableRegistrationId() == publication.registrationId()) {
                return out;
            }
        }
        return null;
    }

    void remove(Pair pair) {
        SENT.set(sender, ArrayUtil.remove(sent(), pair.out()));
        RECEIVED.set(receiver, ArrayUtil.remove(received(), pair.in()));
        publications.remove(pair.out());
        images.remove(pair.in());
    }

    void add(Pair pair) {
        SENT.set(sender, ArrayUtil.add(sent(), pair.out()));
        RECEIVED.set(receiver, ArrayUtil.add(received(), pair.in()));
        publications.add(pair.out());
        images.add(pair.in());
    }

    /** The visits in one turn of all agents. */
    int size() {
        return sent().length + received().length + publications.size() + images.size();
    }

    private NetworkPublication[] sent() {
        return (NetworkPublication[]) SENT.get(sender);
    }

    private PublicationImage[] received() {
        return (PublicationImage[]) RECEIVED.get(receiver);
    }

    private static RuntimeException unchecked(Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        return failure instanceof RuntimeException same ? same : new IllegalStateException(failure);
    }
}
