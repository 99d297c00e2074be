package io.balsa.transport.aeron;

import io.aeron.Image;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.spi.TransportException;
import io.balsa.spi.TransportHandler;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The links between members: one publication to each other member, so that a slow one does not pace the rest, and what comes
 * in from whomever. Loop thread only.
 */
final class MemberLinks {
    /**
     * Names of members that can be reached are looked up so many times more rarely: somebody else may answer where a member was
     * before it moved.
     */
    private static final int LOOKUPS_WHILE_DOWN = 30;
    /** Longest patience with a publication that finds nobody. To make one keeps the loop and all clients waiting, and most members are just down. */
    private static final long LONGEST_PATIENCE_NS = 3600_000_000_000L;

    private final int ownId;
    private final Media media;
    private final Channels channels;
    private final AeronConfig.LinkConfig config;
    private final ErrorLog log;
    private final Int2ObjectHashMap<Link> links = new Int2ObjectHashMap<>();
    private final List<Link> inOrder = new ArrayList<>();
    private final List<Inbound> inbound = new ArrayList<>();
    private int firstToPoll;
    private @Nullable TransportHandler handler;

    MemberLinks(int ownId, Media media, Channels channels, AeronConfig.LinkConfig config, ErrorLog log) {
        this.ownId = ownId;
        this.media = media;
        this.channels = channels;
        this.config = config;
        this.log = log;
    }

    void connect(Membership membership) {
        for (int i = inOrder.size() - 1; i >= 0; i--) {
            Link link = inOrder.get(i);
            Member member = membership.find(link.nodeId);
            if (member == null || !member.address().equals(link.address.toString())) {
                link.outbound.close();
                links.remove(link.nodeId);
                inOrder.remove(i);
            }
        }
        for (Member member : membership.all()) {
            if (member.id() != ownId && !links.containsKey(member.id())) {
                add(member);
            }
        }
        maintain(media.nowNs());
    }

    private void add(Member member) {
        try {
            Link link = new Link(member);
            links.put(member.id(), link);
            inOrder.add(link);
        } catch (TransportException e) {
            log.warn("no link to member " + member.id() + ": " + e.getMessage());
        }
    }

    boolean send(int nodeId, DirectBuffer frame, int offset, int length) {
        Link link = links.get(nodeId);
        return link != null && link.outbound.send(frame, offset, length);
    }

    boolean send(
            int nodeId,
            DirectBuffer head,
            int headOffset,
            int headLength,
            DirectBuffer body,
            int bodyOffset,
            int bodyLength) {
        Link link = links.get(nodeId);
        return link != null && link.outbound.send(head, headOffset, headLength, body, bodyOffset, bodyLength);
    }

    /** A sender on the members' stream began. Who it is its frames tell. */
    void onImage(Image image) {
        inbound.add(new Inbound(image));
    }

    int poll(TransportHandler to, int limit) {
        handler = to;
        int size = inbound.size();
        int frames = 0;
        for (int i = 0; i < size && frames < limit; i++) {
            Inbound next = inbound.get((firstToPoll + i) % size);
            frames += next.poll(Math.min(config.fragmentsPerPoll(), limit - frames));
        }
        firstToPoll = size == 0 ? 0 : (firstToPoll + 1) % size;
        return frames;
    }

    void maintain(long nowNs) {
        for (int i = 0; i < inOrder.size(); i++) {
            inOrder.get(i).maintain(nowNs);
        }
        for (int i = inbound.size() - 1; i >= 0; i--) {
            if (inbound.get(i).image.isClosed()) {
                inbound.remove(i);
            }
        }
    }

    /** Begins every link anew: the other ends have given up those there are. */
    void restart() {
        for (int i = 0; i < inOrder.size(); i++) {
            inOrder.get(i).outbound.close();
        }
    }

    private final class Link {
        private final int nodeId;
        private final HostAddress address;
        private final Outbound outbound;
        private @Nullable InetSocketAddress target;
        private long aloneSinceNs = media.nowNs();
        private long patienceNs = firstPatienceNs();

        Link(Member member) {
            nodeId = member.id();
            address = new HostAddress(member.address(), log);
            outbound = new Outbound(media, Channels.PEER_STREAM, config, log);
        }

        void maintain(long nowNs) {
            boolean connected = outbound.isConnected();
            address.refresh(nowNs, config.resolveEveryNs() * (connected ? LOOKUPS_WHILE_DOWN : 1));
            InetSocketAddress present = target;
            if (present == null || !(connected && address.means(present))) {
                retarget();
            }
            renewIfAlone(connected, nowNs);
            outbound.maintain(nowNs);
        }

        /**
         * A driver that once had no room for the buffers of a publication never answers it again, only another one. Nor does a
         * socket follow when the address of its machine changes.
         */
        private void renewIfAlone(boolean connected, long nowNs) {
            if (connected) {
                aloneSinceNs = nowNs;
                patienceNs = firstPatienceNs();
            } else if (nowNs - aloneSinceNs > patienceNs) {
                aloneSinceNs = nowNs;
                patienceNs = Math.max(patienceNs, Math.min(2 * patienceNs, LONGEST_PATIENCE_NS));
                outbound.renew(nowNs);
            }
        }

        private long firstPatienceNs() {
            return 2 * config.livenessNs();
        }

        private void retarget() {
            InetSocketAddress found = address.resolved();
            if (found != null && !found.equals(target)) {
                target = found;
                outbound.target(channels.toPeer(found));
            }
        }
    }

    private final class Inbound extends FrameAssembler {
        Inbound(Image image) {
            super(image, config.maxFrameLength(), log);
        }

        @Override
        void onProgress(DirectBuffer buffer, int length) {
            if (handler != null) {
                handler.onPeerProgress(buffer, 0, length);
            }
        }

        @Override
        void onFrame(DirectBuffer buffer, int offset, int length) {
            if (handler != null) {
                handler.onPeerFrame(buffer, offset, length);
            }
        }
    }
}
