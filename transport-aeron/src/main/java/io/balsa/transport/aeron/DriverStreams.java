package io.balsa.transport.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.driver.DriverConductor;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.PublicationImage;
import io.aeron.driver.Receiver;
import io.aeron.driver.Sender;
import java.util.List;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/**
 * The lists of streams that the agents of an embedded driver visit in each of their turns. A {@link Pair} that is taken off them still receives
 * its datagrams, but whoever took it must do the agents' periodic work. Aeron has no API for this. Loop thread only, between the agents' turns.
 */
final class DriverStreams {
    private final Sender sender;
    private final Receiver receiver;
    private final List<NetworkPublication> publications;
    private final List<PublicationImage> images;

    /** The driver's side of both directions of a link. */
    record Pair(PublicationImage in, NetworkPublication out) {
        int send(long nowNs) {
            return DriverInternals.send(out, nowNs);
        }

        boolean updateLimit() {
            return DriverInternals.updateLimit(out);
        }

        int sendFeedback(long nowNs) {
            return DriverInternals.sendFeedback(in, nowNs);
        }

        long sentPosition() {
            return DriverInternals.senderPosition(out).get();
        }

        /** The peer has sent at least up to here. */
        long highestPosition() {
            return DriverInternals.highestPosition(in).get();
        }

        /** Of the direction that has been silent for longer. Aeron times them out separately. */
        long silenceNs(long nowNs) {
            return Math.max(nowNs - DriverInternals.lastPacketNs(in), nowNs - out.timeOfLastStatusMessageNs());
        }
    }

    DriverStreams(Agent conductor, Agent sender, Agent receiver) {
        this.sender = (Sender) sender;
        this.receiver = (Receiver) receiver;
        publications = DriverInternals.publications((DriverConductor) conductor);
        images = DriverInternals.images((DriverConductor) conductor);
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
        DriverInternals.setPublications(sender, ArrayUtil.remove(sent(), pair.out()));
        DriverInternals.setImages(receiver, ArrayUtil.remove(received(), pair.in()));
        publications.remove(pair.out());
        images.remove(pair.in());
    }

    void add(Pair pair) {
        DriverInternals.setPublications(sender, ArrayUtil.add(sent(), pair.out()));
        DriverInternals.setImages(receiver, ArrayUtil.add(received(), pair.in()));
        publications.add(pair.out());
        images.add(pair.in());
    }

    /** The visits in one turn of all agents. */
    int size() {
        return sent().length + received().length + publications.size() + images.size();
    }

    private NetworkPublication[] sent() {
        return DriverInternals.publications(sender);
    }

    private PublicationImage[] received() {
        return DriverInternals.images(receiver);
    }
}
