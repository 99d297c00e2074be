package io.balsa.transport.aeron;

import io.aeron.Image;
import io.aeron.logbuffer.FragmentHandler;
import io.balsa.spi.TransportHandler;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The links to clients. Loop thread only.
 *
 * <p>A client publishes to the members' port and listens at a free port of its own, whose number is the upper half of the
 * session id it publishes with. So a node knows where to answer as soon as Aeron has set up the client's stream: there is no
 * greeting that could be lost, and a node that was killed and restarted finds its way back to living clients by the same
 * means. The host is the one the client's datagrams come from. Aeron's response channels do much the same, but need a
 * second port at every node; what both that and this cannot do together is reach a client behind a translator of addresses:
 * a client must be reachable by UDP from the nodes.
 */
final class ClientLinks {
    static final int UNREACHED_BEFORE_WARNING = 3;

    private static final FragmentHandler NOBODY = (buffer, offset, length, header) -> {};

    private final Media media;
    private final Channels channels;
    private final AeronConfig.LinkConfig config;
    private final int maxClients;
    private final ErrorLog log;
    private final Long2ObjectHashMap<Link> links = new Long2ObjectHashMap<>();
    private final List<Link> inOrder = new ArrayList<>();
    private final List<Link> gone = new ArrayList<>();
    /** Of nobody's any more. Aeron frees the buffers of an image only when all of it was read. */
    private final List<Image> leftOver = new ArrayList<>();

    private @Nullable InetAddress unreachedHost;
    private int unreachedLinks;
    private long lastId;
    private int firstToPoll;
    private @Nullable TransportHandler handler;

    ClientLinks(Media media, Channels channels, AeronConfig.LinkConfig config, int maxClients, ErrorLog log) {
        this.media = media;
        this.channels = channels;
        this.config = config;
        this.maxClients = maxClients;
        this.log = log;
    }

    /** A client's stream began. Called inside Aeron, which must not be called from here. */
    void onImage(Image image) {
        if (inOrder.size() >= maxClients) {
            log.warn("a client at " + image.sourceIdentity() + " is not served: there are already " + maxClients
                    + ", the limit of balsa.limits.max-clients");
            leftOver.add(image);
            return;
        }
        Link link = new Link(++lastId, image);
        links.put(link.id, link);
        inOrder.add(link);
    }

    int poll(TransportHandler to, int limit) {
        handler = to;
        reportGone(to);
        int size = inOrder.size();
        int frames = 0;
        for (int i = 0; i < size && frames < limit; i++) {
            // A frame may make its receiver drop links.
            Link next = inOrder.get((firstToPoll + i) % size);
            frames += next.poll(Math.min(config.fragmentsPerPoll(), limit - frames));
            size = Math.min(size, inOrder.size());
        }
        firstToPoll = size == 0 ? 0 : (firstToPoll + 1) % size;
        return frames;
    }

    private void reportGone(TransportHandler to) {
        for (int i = 0; i < gone.size(); i++) {
            to.onClientGone(gone.get(i).id);
        }
        gone.clear();
    }

    boolean reply(long clientLink, DirectBuffer frame, int offset, int length) {
        Link link = links.get(clientLink);
        return link != null && link.outbound.send(frame, offset, length);
    }

    void disconnect(long clientLink) {
        Link link = links.remove(clientLink);
        if (link != null) {
            inOrder.remove(link);
            link.outbound.close();
            leftOver.add(link.image);
        }
    }

    void maintain(long nowNs) {
        for (int i = inOrder.size() - 1; i >= 0; i--) {
            Link link = inOrder.get(i);
            if (link.isGone(nowNs)) {
                reportIfUnreachable(link);
                disconnect(link.id);
                gone.add(link);
            } else {
                link.outbound.maintain(nowNs);
            }
        }
        readLeftOver();
    }

    /** A single client that was never reached may just have left. One that cannot be reached tries again and again. */
    private void reportIfUnreachable(Link link) {
        InetAddress host = Channels.replyAddress(link.image).getAddress();
        if (link.wasConnected) {
            unreachedLinks = host.equals(unreachedHost) ? 0 : unreachedLinks;
            return;
        }
        unreachedLinks = host.equals(unreachedHost) ? unreachedLinks + 1 : 1;
        unreachedHost = host;
        if (unreachedLinks >= UNREACHED_BEFORE_WARNING) {
            log.warn("a client at " + host.getHostAddress()
                    + " reaches this node, but is not reached in return: let nodes send"
                    + " UDP to any port of a client, without a firewall or address translation in between");
        }
    }

    private void readLeftOver() {
        for (int i = leftOver.size() - 1; i >= 0; i--) {
            Image image = leftOver.get(i);
            if (image.isClosed()) {
                leftOver.remove(i);
            } else {
                image.poll(NOBODY, config.fragmentsPerPoll());
            }
        }
    }

    private final class Link extends FrameAssembler {
        private final long id;
        private final Outbound outbound;
        private final long sinceNs = media.nowNs();
        private boolean wasConnected;

        Link(long id, Image image) {
            super(image, config.maxFrameLength(), log);
            this.id = id;
            outbound = new Outbound(media, Channels.REPLY_STREAM, config, log);
            outbound.target(channels.toClient(Channels.replyAddress(image)));
        }

        boolean isGone(long nowNs) {
            boolean connected = outbound.isConnected();
            wasConnected |= connected;
            boolean lost = wasConnected ? !connected : nowNs - sinceNs > config.livenessNs();
            return lost || image.isClosed();
        }

        @Override
        void onProgress(DirectBuffer buffer, int length) {
            if (handler != null) {
                handler.onClientProgress(id);
            }
        }

        @Override
        void onFrame(DirectBuffer buffer, int offset, int length) {
            if (handler != null) {
                handler.onClientFrame(id, buffer, offset, length);
            }
        }
    }
}
