package io.balsa.transport.aeron;

import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.status.ChannelEndpointStatus;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.config.BalsaConfig;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportException;
import io.balsa.spi.TransportHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * {@link Transport} over Aeron UDP. Members and clients reach the node at one port, on two streams. Each incoming stream has a
 * {@link FrameAssembler}. Each member and each client has its own {@link Outbound}, so that a slow one does not hold up the others.
 *
 * <p>All methods are called by the loop thread. The embedded driver runs only inside {@link #poll}, {@link #flush} and {@link #await}.
 */
public final class AeronTransport implements Transport {
    static final int UNREACHED_BEFORE_WARNING = 3;

    /** Aeron's heartbeat interval. The last sign of life that others have of this node can be this old when it pauses. */
    private static final long HEARTBEAT_NS = 100_000_000;
    /** Senders on one stream beyond {@code balsa.limits.max-clients}: members that restart leave streams behind for a moment. */
    private static final int SPARE_SESSIONS = 64;

    private static final FragmentHandler DISCARD = (buffer, offset, length, header) -> {};

    private final int nodeId;
    private final int maxClients;
    private final AeronConfig config;
    private final Media media;
    private final Channels channels;
    private final ErrorLog log;
    private final List<Inlet> inlets = new ArrayList<>();
    private final Runnable maintenance = this::maintain;

    private final Int2ObjectHashMap<MemberLink> membersById = new Int2ObjectHashMap<>();
    private final List<MemberLink> members = new ArrayList<>();
    private final List<MemberStream> memberStreams = new ArrayList<>();
    private int firstMemberToPoll;
    /** Until then a pause is not worth reporting, because no link existed. */
    private boolean hasHeardMember;

    private final Long2ObjectHashMap<ClientLink> clientsById = new Long2ObjectHashMap<>();
    private final List<ClientLink> clients = new ArrayList<>();
    /** The handler learns of these in the next poll. */
    private final List<ClientLink> goneClients = new ArrayList<>();
    /** Of clients that were refused or disconnected. Aeron frees the buffers of an image only when all of it was read. */
    private final List<Image> abandonedImages = new ArrayList<>();

    private int firstClientToPoll;
    private long lastClientId;
    private @Nullable InetAddress unreachedHost;
    private int unreachedLinks;

    private @Nullable TransportHandler handler;
    private boolean closed;

    private AeronTransport(
            int nodeId, int maxClients, AeronConfig config, Media media, Channels channels, ErrorLog log) {
        this.nodeId = nodeId;
        this.maxClients = maxClients;
        this.config = config;
        this.media = media;
        this.channels = channels;
        this.log = log;
    }

    /**
     * Starts the driver and listens. Blocks until the port is open, at most {@code balsa.transport.driver.open-timeout}.
     *
     * @param identity of the node; its address is taken from the initial members in the configuration
     * @throws TransportException if the driver cannot be started or reached, the address cannot be bound, or the longest frame that other
     *     settings allow would not fit
     */
    public static Transport open(NodeIdentity identity, BalsaConfig config) {
        AeronConfig aeron = config.section(AeronConfig.class);
        checkLength("balsa.limits.max-command-length", config.limits().maxCommandLength(), aeron);
        checkLength("balsa.limits.max-result-length", config.limits().maxResultLength(), aeron);
        checkLength("balsa.raft.max-append-bytes", config.raft().maxAppendBytes(), aeron);
        Membership initial = config.cluster().initialMembers();
        return open(identity, initial, config.limits().maxClients(), aeron);
    }

    private static void checkLength(String key, int length, AeronConfig config) {
        int needed = length + AeronConfig.FRAME_OVERHEAD;
        if (needed > config.links().maxFrameLength()) {
            throw new TransportException(key + " allows " + length
                    + " bytes, which with what goes around them do not fit a"
                    + " frame: set balsa.transport.links.max-frame-length to at least " + needed + " on every node");
        }
    }

    static AeronTransport open(NodeIdentity identity, Membership initial, int maxClients, AeronConfig config) {
        Member self = initial.find(identity.nodeId());
        if (self == null) {
            throw new TransportException("node " + identity.nodeId() + " is not among the members: " + initial.all());
        }
        ErrorLog log = new ErrorLog("node " + self.id());
        List<InetSocketAddress> addresses =
                new ListenAddresses(self, initial, log).find(config.udp().bindAddress());
        SocketBuffers buffers = SocketBuffers.probe(config.udp(), log);
        String name = identity.clusterName() + "." + identity.groupId() + "." + identity.nodeId();
        DriverSpace space = DriverSpace.ofNode(initial.all().size(), maxClients, config.links());
        Media media = Media.open(
                new DriverStarter(name, config, buffers, space, maxClients + SPARE_SESSIONS, log), config, log);
        try {
            AeronTransport transport =
                    new AeronTransport(self.id(), maxClients, config, media, new Channels(config, buffers), log);
            addresses.forEach(transport::subscribe);
            transport.awaitListening(self.address());
            log.opened();
            return transport;
        } catch (RuntimeException e) {
            media.close();
            throw e;
        }
    }

    private void subscribe(InetSocketAddress address) {
        Inlet fromMembers = new Inlet(media, Channels.PEER_STREAM, config.links(), log, this::onMemberImage);
        Inlet fromClients = new Inlet(media, Channels.CLIENT_STREAM, config.links(), log, this::onClientImage);
        fromMembers.target(channels.listening(address));
        fromClients.target(channels.listening(address));
        inlets.add(fromMembers);
        inlets.add(fromClients);
    }

    private void awaitListening(String address) {
        long deadlineNs = System.nanoTime() + config.driver().openTimeoutNs();
        while (!inlets.stream().allMatch(AeronTransport::isListening)) {
            media.hurry();
            pollDriver();
            String failure = inlets.stream()
                    .map(Inlet::failure)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
            if (failure != null) {
                throw new TransportException("cannot listen at " + address + ": " + withoutStackFrame(failure)
                        + ". Is another process using the port, or is the host not one of this machine's?"
                        + " Change the member's address, or set balsa.transport.udp.bind-address");
            }
            if (System.nanoTime() - deadlineNs > 0) {
                throw new TransportException("cannot listen at " + address + ": the media driver did not answer within"
                        + " balsa.transport.driver.open-timeout");
            }
        }
    }

    /** Aeron's message says where in its code, which helps nobody here. */
    private static String withoutStackFrame(String failure) {
        int from = failure.lastIndexOf(" - ", failure.indexOf("(at "));
        return failure.contains("(at ") && from >= 0 ? failure.substring(from + 3, failure.indexOf(" (at ")) : failure;
    }

    private static boolean isListening(Inlet inlet) {
        Subscription subscription = inlet.subscription();
        return subscription != null && subscription.channelStatus() == ChannelEndpointStatus.ACTIVE;
    }

    /** For tests, which close it to see the transport recover. */
    Media media() {
        return media;
    }

    @Override
    public int poll(TransportHandler to, int limit) {
        if (closed) {
            return 0;
        }
        handler = to;
        int work = pollDriver();
        int frames = pollStreams(memberStreams, firstMemberToPoll, limit);
        firstMemberToPoll = next(firstMemberToPoll, memberStreams.size());
        hasHeardMember |= frames > 0;

        for (int i = 0; i < goneClients.size(); i++) {
            to.onClientGone(goneClients.get(i).id);
        }
        goneClients.clear();
        frames += pollStreams(clients, firstClientToPoll, limit - frames);
        firstClientToPoll = next(firstClientToPoll, clients.size());
        return work + frames;
    }

    private int pollDriver() {
        int work = media.receive();
        if (media.hasTurned()) {
            Media.uninterrupted(maintenance);
        }
        return work;
    }

    /** Round robin, so that a busy stream cannot starve the others. Returns the number of frames. */
    private int pollStreams(List<? extends FrameAssembler> streams, int first, int limit) {
        int size = streams.size();
        int frames = 0;
        for (int i = 0; i < size && frames < limit; i++) {
            frames +=
                    streams.get((first + i) % size).poll(Math.min(config.links().fragmentsPerPoll(), limit - frames));
            // The handler may have removed streams.
            size = Math.min(size, streams.size());
        }
        return frames;
    }

    private static int next(int index, int size) {
        return size == 0 ? 0 : (index + 1) % size;
    }

    @Override
    public boolean send(int toNodeId, DirectBuffer frame, int offset, int length) {
        MemberLink link = membersById.get(toNodeId);
        return link != null && link.outbound.send(frame, offset, length);
    }

    @Override
    public boolean send(
            int toNodeId,
            DirectBuffer head,
            int headOffset,
            int headLength,
            DirectBuffer body,
            int bodyOffset,
            int bodyLength) {
        MemberLink link = membersById.get(toNodeId);
        return link != null && link.outbound.send(head, headOffset, headLength, body, bodyOffset, bodyLength);
    }

    @Override
    public boolean reply(long clientLink, DirectBuffer frame, int offset, int length) {
        ClientLink link = clientsById.get(clientLink);
        return link != null && link.outbound.send(frame, offset, length);
    }

    @Override
    public boolean await(long ns) {
        return !closed && media.await(ns);
    }

    @Override
    public void wake() {
        media.wake();
    }

    @Override
    public int flush() {
        return closed ? 0 : media.flush();
    }

    @Override
    public int flushEarly() {
        return flush();
    }

    @Override
    public int maxFrameLength() {
        return config.links().maxFrameLength();
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            media.close();
        }
    }

    @Override
    public void connect(Membership membership) {
        for (int i = members.size() - 1; i >= 0; i--) {
            MemberLink link = members.get(i);
            Member member = membership.find(link.nodeId);
            if (member == null || !link.hasAddressOf(member)) {
                link.outbound.close();
                membersById.remove(link.nodeId);
                members.remove(i);
            }
        }
        for (Member member : membership.all()) {
            if (member.id() != nodeId && !membersById.containsKey(member.id())) {
                addMember(member);
            }
        }
        maintainMembers(media.nowNs());
    }

    private void addMember(Member member) {
        try {
            MemberLink link = new MemberLink(member, media, channels, config.links(), log);
            membersById.put(member.id(), link);
            members.add(link);
        } catch (TransportException e) {
            log.warn("no link to member " + member.id() + ": " + e.getMessage());
        }
    }

    private void onMemberImage(Image image) {
        memberStreams.add(new MemberStream(image));
    }

    /** Called from inside Aeron, so it must not call Aeron. */
    private void onClientImage(Image image) {
        if (clients.size() >= maxClients) {
            log.warn("a client at " + image.sourceIdentity() + " is not served: there are already " + maxClients
                    + ", the limit of balsa.limits.max-clients");
            abandonedImages.add(image);
            return;
        }
        ClientLink link = new ClientLink(++lastClientId, image);
        clientsById.put(link.id, link);
        clients.add(link);
    }

    @Override
    public void disconnect(long clientLink) {
        ClientLink link = clientsById.remove(clientLink);
        if (link != null) {
            clients.remove(link);
            link.outbound.close();
            abandonedImages.add(link.image);
        }
    }

    private void maintain() {
        long nowNs = media.nowNs();
        long pauseNs = media.takePauseNs();
        if (pauseNs > config.links().livenessNs() - HEARTBEAT_NS) {
            if (hasHeardMember) {
                log.info("this process stood still for " + pauseNs / 1_000_000 + " ms; beginning its links anew");
            }
            // The other members have timed these publications out.
            for (int i = 0; i < members.size(); i++) {
                members.get(i).outbound.close();
            }
        }
        for (int i = 0; i < inlets.size(); i++) {
            inlets.get(i).maintain(nowNs);
        }
        maintainMembers(nowNs);
        maintainClients(nowNs);
    }

    private void maintainMembers(long nowNs) {
        for (int i = 0; i < members.size(); i++) {
            members.get(i).maintain(nowNs);
        }
        for (int i = memberStreams.size() - 1; i >= 0; i--) {
            if (memberStreams.get(i).image.isClosed()) {
                memberStreams.remove(i);
            }
        }
    }

    private void maintainClients(long nowNs) {
        for (int i = clients.size() - 1; i >= 0; i--) {
            ClientLink link = clients.get(i);
            if (link.isGone(nowNs)) {
                reportIfUnreachable(link);
                disconnect(link.id);
                goneClients.add(link);
            } else {
                link.outbound.maintain(nowNs);
            }
        }
        for (int i = abandonedImages.size() - 1; i >= 0; i--) {
            Image image = abandonedImages.get(i);
            if (image.isClosed()) {
                abandonedImages.remove(i);
            } else {
                image.poll(DISCARD, config.links().fragmentsPerPoll());
            }
        }
    }

    /** A single client that was never reached may just have left. One that cannot be reached tries again and again. */
    private void reportIfUnreachable(ClientLink link) {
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

    /** A stream from any member. Its frames identify the sender. */
    private final class MemberStream extends FrameAssembler {
        MemberStream(Image image) {
            super(image, config.links().maxFrameLength(), log);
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

    /**
     * Both directions between this node and a client.
     *
     * <p>A client listens at a free port, whose number is the upper half of the session id that it publishes with. The host is the source of
     * its datagrams. So a node knows where to reply as soon as the client's stream is set up, also after a restart, and no greeting can be
     * lost. Aeron's response channels would need a second port on every node. The price is that nodes must reach the client by UDP, without
     * address translation.
     */
    private final class ClientLink extends FrameAssembler {
        private final long id;
        private final Outbound outbound;
        private final long sinceNs = media.nowNs();
        private boolean wasConnected;

        ClientLink(long id, Image image) {
            super(image, config.links().maxFrameLength(), log);
            this.id = id;
            outbound = new Outbound(media, Channels.REPLY_STREAM, config.links(), log);
            outbound.target(channels.toClient(Channels.replyAddress(image)));
        }

        boolean isGone(long nowNs) {
            boolean connected = outbound.isConnected();
            wasConnected |= connected;
            boolean lost =
                    wasConnected ? !connected : nowNs - sinceNs > config.links().livenessNs();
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
