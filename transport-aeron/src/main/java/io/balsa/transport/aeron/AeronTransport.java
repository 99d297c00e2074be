package io.balsa.transport.aeron;

import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.status.ChannelEndpointStatus;
import io.balsa.api.Identity;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.NodeStatus;
import io.balsa.config.BalsaConfig;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.security.Credentials;
import io.balsa.spi.DatagramCounts;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportException;
import io.balsa.spi.TransportHandler;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * {@link Transport} over Aeron UDP. Members and clients reach the node at one port, on two streams. Each incoming stream has a
 * {@link FrameAssembler}. Each member and each client has its own {@link Outbound}, so that a slow one does not hold up the others. {@code balsa.security} turns on mutual TLS for all of them.
 *
 * <p>All methods are called by the loop thread. The embedded driver runs only inside {@link #poll}, {@link #flush} and {@link #await}.
 */
public final class AeronTransport implements Transport {
    static final int UNREACHED_BEFORE_WARNING = 3;

    /** Aeron's heartbeat interval. The last sign of life that others have of this node can be this old when it pauses. */
    private static final long HEARTBEAT_NS = 100_000_000;
    /** Senders on one stream beyond {@code balsa.limits.max-clients}: members that restart leave streams behind for a moment. */
    private static final int SPARE_SESSIONS = 64;

    private final NodeIdentity identity;
    final ClientHeap clientHeap;
    private final ClientAdmission admission;
    final ClientTable clients;
    private final AeronConfig config;
    private final Media media;
    private final Channels channels;
    private final ErrorLog log;
    private final LinkSecurity security;
    private final TlsAcceptor acceptor;
    private final List<Inlet> inlets = new ArrayList<>();
    private final Runnable maintenance = this::maintain;

    private final Int2ObjectHashMap<MemberLink> membersById = new Int2ObjectHashMap<>();
    private final List<MemberLink> members = new ArrayList<>();
    private final List<MemberStream> memberStreams = new ArrayList<>();
    private String ownAddress;
    private int firstMemberToPoll;
    /** Until then a pause is not worth reporting, because no link existed. */
    private boolean hasHeardMember;

    private @Nullable TransportHandler handler;
    private boolean closed;

    private AeronTransport(
            NodeIdentity identity,
            String ownAddress,
            long clientHeapBytes,
            List<InetSocketAddress> addresses,
            LinkSecurity security) {
        this.identity = identity;
        this.ownAddress = ownAddress;

        this.security = security;
        config = security.config;
        media = security.media;
        channels = security.channels;
        log = security.log;
        admission = Objects.requireNonNull(media.admission);

        clientHeap = new ClientHeap(clientHeapBytes, config.links().maxFrameLength(), log);
        clients = new ClientTable(security, clientHeap);
        acceptor = new TlsAcceptor(security, identity.clusterName(), addresses, membersById::get);
        addresses.forEach(this::subscribe);
    }

    /**
     * Starts the driver and listens. Blocks until the port is open, at most {@code balsa.transport.driver.open-timeout}. Before that
     * it waits up to {@code balsa.transport.links.resolve-timeout} for its own host name and address.
     *
     * @param identity of the node; its address is taken from the initial members in the configuration
     * @throws TransportException if the driver cannot be started or reached, the address cannot be bound, the keys cannot be used, or the longest frame that other
     *     settings allow would not fit
     * @throws IllegalArgumentException if it would listen beyond loopback with neither TLS nor {@code balsa.security.mode = off}
     */
    public static Transport open(NodeIdentity identity, BalsaConfig config) {
        AeronConfig aeron = config.section(AeronConfig.class);
        checkLengths(config, aeron);
        Membership initial = config.cluster().initialMembers();
        return open(identity, initial, config.limits(), aeron, () -> Credentials.open(config));
    }

    /**
     * Throws what {@link #open} would for the settings and the addresses, but opens nothing and does not wait.
     *
     * @hidden Internal, not part of the API.
     */
    public static void check(BalsaConfig config) {
        AeronConfig aeron = config.section(AeronConfig.class);
        checkLengths(config, aeron);
        Membership initial = config.cluster().initialMembers();
        Member self = Objects.requireNonNull(initial.find(config.cluster().nodeId()));
        new ListenAddresses(self, initial, new ErrorLog("node " + self.id())).check(aeron);
    }

    private static void checkLengths(BalsaConfig config, AeronConfig aeron) {
        checkLength("balsa.limits.max-command-length", config.limits().maxCommandLength(), aeron);
        checkLength("balsa.limits.max-result-length", config.limits().maxResultLength(), aeron);
        checkLength("balsa.raft.max-append-bytes", config.raft().maxAppendBytes(), aeron);
    }

    private static void checkLength(String key, int length, AeronConfig config) {
        int needed = length + AeronConfig.FRAME_OVERHEAD;
        if (needed > config.links().maxFrameLength()) {
            throw new TransportException(key + " allows " + length
                    + " bytes, which do not fit into a frame with their headers: set"
                    + " balsa.transport.links.max-frame-length to at least "
                    + needed + " on every node");
        }
    }

    /** For tests. Any certificate is presented, even one that does not name this member. */
    static AeronTransport open(NodeIdentity identity, Membership initial, int maxClients, AeronConfig config) {
        return open(
                identity,
                initial,
                LimitsConfig.builder().maxClients(maxClients).build(),
                config,
                () -> Credentials.open(config.security()));
    }

    static AeronTransport open(
            NodeIdentity identity,
            Membership initial,
            LimitsConfig limits,
            AeronConfig config,
            Supplier<Credentials> credentials) {
        int maxClients = limits.maxClients();
        Member self = initial.find(identity.nodeId());
        if (self == null) {
            throw new TransportException("node " + identity.nodeId() + " is not among the members: " + initial.all());
        }
        ErrorLog log = new ErrorLog("node " + self.id());
        List<InetSocketAddress> addresses = new ListenAddresses(self, initial, log).await(config);
        SocketBuffers buffers = SocketBuffers.probe(config.udp(), log);
        String name = identity.clusterName() + "." + identity.groupId() + "." + identity.nodeId();
        DriverSpace space = DriverSpace.ofNode(initial.all().size(), maxClients, config.links());
        // The stream of a spare link outlasts it by seconds when another client takes its place.
        int sessions = 2 * maxClients + SPARE_SESSIONS;
        SharedSockets shared = SharedSockets.ofNode(sessions);
        SourceAddresses sources =
                new SourceAddresses(addresses).usableBy(config.driver().mode());
        ClientAdmission admission = new ClientAdmission(initial.all().size() - 1, maxClients, config, log);
        NarrowPaths paths = new NarrowPaths(log, System::nanoTime);
        Function<StreamGate, DriverStarter> starter = gate -> new DriverStarter(
                name, config, buffers, space, sessions, gate, new Rejections(), shared, sources, paths, admission, log);
        LinkSecurity security = LinkSecurity.open(credentials, config, log, starter);
        try {
            AeronTransport transport =
                    new AeronTransport(identity, self.address(), limits.clientBufferShare(), addresses, security);
            transport.awaitListening(self.address());
            log.opened();
            return transport;
        } catch (RuntimeException e) {
            security.close();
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
        while (!inlets.stream().allMatch(AeronTransport::isListening) || !acceptor.isListening()) {
            media.hurry();
            pollDriver();
            String failure = inlets.stream()
                    .map(Inlet::failure)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
            if (failure != null) {
                throw new TransportException(
                        "cannot listen at " + address + ": " + withoutStackFrame(failure)
                                + ". Is another process using the port, or is the host not one of this machine's?"
                                + " Change the member's address, or set balsa.transport.udp.bind-address",
                        new BindException(failure));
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

    /** For tests. */
    LinkSecurity linkSecurity() {
        return security;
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
        int work = pollDriver() + pollHandshakes();
        int frames = pollMembers(limit);
        firstMemberToPoll = next(firstMemberToPoll, memberStreams.size());
        hasHeardMember |= frames > 0;

        return work + frames + clients.poll(to, limit - frames);
    }

    private int pollDriver() {
        int work = media.receive();
        if (media.hasTurned()) {
            Media.uninterrupted(maintenance);
        }
        return work;
    }

    private int pollHandshakes() {
        if (security.isOff()) {
            return 0;
        }
        int work = acceptor.poll();
        for (int i = 0; i < members.size(); i++) {
            work += members.get(i).uplink.poll();
        }
        return work;
    }

    /** Round robin, so that a busy stream cannot starve the others. Returns the number of frames. */
    private int pollMembers(int limit) {
        int size = memberStreams.size();
        int frames = 0;
        for (int i = 0; i < size && frames < limit; i++) {
            frames += memberStreams.get((firstMemberToPoll + i) % size).poll(limit - frames);
            // The handler may have removed streams.
            size = Math.min(size, memberStreams.size());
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
        return clients.reply(clientLink, frame, offset, length);
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public long bulkRoom(long clientLink) {
        ClientLink link = clients.find(clientLink);
        return link == null ? 0 : link.outbound.bulkRoom();
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public long bulkRoomTo(int nodeId) {
        MemberLink link = membersById.get(nodeId);
        return link == null ? 0 : link.outbound.bulkRoom();
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public @Nullable String sendLimit(int nodeId) {
        MemberLink link = membersById.get(nodeId);
        return link == null ? null : link.outbound.limit();
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public boolean isPortClosed(int nodeId, long silentNs) {
        MemberLink link = membersById.get(nodeId);
        return !closed && link != null && link.isPortClosed(silentNs);
    }

    @Override
    public @Nullable Identity identityOf(long clientLink) {
        ClientLink link = clients.find(clientLink);
        return link == null ? null : link.identity;
    }

    @Override
    public int memberOf(long clientLink) {
        ClientLink link = clients.find(clientLink);
        return link == null ? 0 : link.memberId;
    }

    @Override
    public boolean offersTls() {
        return !security.isOff();
    }

    @Override
    public boolean requiresTls() {
        return security.isRequired();
    }

    @Override
    public NodeStatus.Security security() {
        boolean lists = !closed && !security.isOff();
        return new NodeStatus.Security(
                security.view().mode().toString(),
                lists ? plainTextMembers() : List.of(),
                lists ? clients.inPlainText() : List.of(),
                security.mismatchedFrames,
                security.plainTextFrames + security.gate.plainTextRefusals(),
                security.failedHandshakes());
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public Map<String, Object> statusValues() {
        return security.statusValues();
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public DatagramCounts datagramCounts() {
        return media.counts;
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public int maxClients(int configured) {
        return admission.maxClients;
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public int operatorLinks() {
        return ClientAdmission.OPERATOR_LINKS;
    }

    private List<Integer> plainTextMembers() {
        Set<Integer> ids = new TreeSet<>();
        for (MemberLink link : members) {
            if (link.outbound.sendsPlainText() && link.outbound.isConnected()) {
                ids.add(link.nodeId);
            }
        }
        for (MemberStream stream : memberStreams) {
            if (stream.isPlainText() && stream.sender() > 0) {
                ids.add(stream.sender());
            }
        }
        return List.copyOf(ids);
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

    /** @hidden Internal, not part of the API. */
    @Override
    public int maxReplicationFrameLength() {
        return FrameLimit.ofReplication(maxFrameLength());
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            members.forEach(MemberLink::closeProbe);
            security.close();
        }
    }

    @Override
    public void connect(Membership membership) {
        Member self = membership.find(identity.nodeId());
        ownAddress = self == null ? ownAddress : self.address();
        for (int i = members.size() - 1; i >= 0; i--) {
            MemberLink link = members.get(i);
            Member member = membership.find(link.nodeId);
            if (member == null || !link.hasAddress(member.address())) {
                link.uplink.close();
                link.closeProbe();
                membersById.remove(link.nodeId);
                members.remove(i);
            } else {
                link.uplink.members(endsOfLinkTo(member));
            }
        }
        for (Member member : membership.all()) {
            if (member.id() != identity.nodeId() && !membersById.containsKey(member.id())) {
                addMember(member);
            }
        }
        clients.makeRoom(admission.onMembers(members.size(), countMemberStreams(), media.nowNs()));
        maintainMembers(media.nowNs());
        publishMemberHosts();
    }

    private int countMemberStreams() {
        int count = memberStreams.size();
        for (int i = 0; i < members.size(); i++) {
            count += members.get(i).outbound.hasPublication() ? 1 : 0;
        }
        return count;
    }

    private Uplink.Members endsOfLinkTo(Member member) {
        return new Uplink.Members(identity.clusterName(), identity.nodeId(), ownAddress, member.id());
    }

    private void publishMemberHosts() {
        security.gate.memberHosts(members.stream()
                .map(MemberLink::target)
                .filter(Objects::nonNull)
                .map(InetSocketAddress::getAddress)
                .collect(Collectors.toSet()));
    }

    private void addMember(Member member) {
        try {
            MemberLink link = new MemberLink(endsOfLinkTo(member), member.address(), security);
            membersById.put(member.id(), link);
            members.add(link);
        } catch (TransportException e) {
            log.warn("no link to member " + member.id() + ": " + e.getMessage());
        }
    }

    private void onMemberImage(Image image) {
        if (isAdmitted(image)) {
            memberStreams.add(new MemberStream(image, security, acceptor, identity.clusterId(), this::handler));
        }
    }

    private boolean isAdmitted(Image image) {
        Rejection rejection = security.gate.onImage(image);
        if (rejection != null) {
            security.abandoned.reject(image, rejection, media.nowNs());
        }
        return rejection == null;
    }

    private TransportHandler handler() {
        return Objects.requireNonNull(handler);
    }

    /** Called from inside Aeron, so it must not call Aeron. */
    private void onClientImage(Image image) {
        if (isAdmitted(image)) {
            clients.add(image, acceptor, this::handler);
        }
    }

    @Override
    public void disconnect(long clientLink) {
        clients.disconnect(clientLink);
    }

    private void maintain() {
        long nowNs = media.nowNs();
        long pauseNs = media.takePauseNs();
        if (pauseNs > config.links().livenessNs() - HEARTBEAT_NS) {
            if (hasHeardMember) {
                // A long apply looks the same from here as a pause of the process, and the watchdog reports that.
                log.info("its links were not polled for " + pauseNs / 1_000_000 + " ms; reconnecting them");
            }
            // The other members have timed these publications out.
            for (int i = 0; i < members.size(); i++) {
                members.get(i).restart();
            }
        }
        security.maintain(nowNs);
        for (int i = 0; i < inlets.size(); i++) {
            inlets.get(i).maintain(nowNs);
        }
        maintainMembers(nowNs);
        maintainMemberStreams(nowNs);
        admission.onMemberStreams(countMemberStreams(), nowNs);
        clients.maintain(nowNs);
        acceptor.maintain(nowNs);
    }

    private void maintainMembers(long nowNs) {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).maintain(nowNs)) {
                publishMemberHosts();
            }
        }
    }

    private void maintainMemberStreams(long nowNs) {
        for (int i = memberStreams.size() - 1; i >= 0; i--) {
            MemberStream stream = memberStreams.get(i);
            if (stream.image.isClosed()) {
                stream.end(LinkEnd.CLOSED);
            }
            LinkEnd end = stream.check(nowNs, true);
            if (end != null) {
                memberStreams.remove(i);
                security.report(stream.peer(), end.failure());
                security.abandoned.reject(stream.image, end.rejection(), nowNs);
            }
        }
    }
}
