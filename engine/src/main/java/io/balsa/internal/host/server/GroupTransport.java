package io.balsa.internal.host.server;

import io.balsa.api.Identity;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.NodeStatus;
import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.internal.host.FrameInbox;
import io.balsa.internal.request.Principal;
import io.balsa.spi.DatagramCounts;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A group's view of the host's transport. Frames leave directly, and the shard flushes them for all groups at once. Received frames wait in
 * an inbox.
 */
final class GroupTransport implements Transport {
    static final int PEER = 1;
    static final int CLIENT = 2;
    static final int CLIENT_GONE = 3;
    private static final int AUTHENTICATED_CLIENT = 4;
    static final int PEER_PROGRESS = 5;

    private final Transport shared;
    private final FrameInbox inbox;
    private final HostLinks hosts;
    private final LinkQueues<Replica> links;
    private final HostSecurity security;
    private final Replica replica;
    private final ReplicaObserver observer;
    /** The catalogue still speaks to a removed host, to notify it. */
    private final boolean isCatalogue;

    /** Of the authenticated frames in the inbox, in their order: by the time a frame is delivered, its link may be gone. */
    private @Nullable ArrayDeque<Principal> principals;
    /** Of the client frame that was delivered last; null for plain text. */
    private @Nullable Principal principal;

    private final FrameInbox.Delivery<TransportHandler> delivery = this::deliver;
    private boolean hasSentAppend;
    private boolean wasRefused;
    private boolean isClosed;

    GroupTransport(Shard shard, Replica replica) {
        this.shared = shard.setup.transport();
        this.inbox = new FrameInbox(shard.pool, shard.hostConfig.maxInboxBytes());
        this.hosts = shard.hosts;
        this.links = shard.linkQueues;
        this.security = shard.security;
        this.observer = shard.observer;
        this.replica = replica;
        this.isCatalogue = replica.isCatalogue();
    }

    static int templateOf(DirectBuffer frame, int offset) {
        return frame.getShort(
                offset + MessageHeaderDecoder.templateIdEncodingOffset(), MessageHeaderDecoder.BYTE_ORDER);
    }

    /** Adds to the inbox. @return false when that is full: the frame is lost, as on a network */
    boolean offer(int kind, long link, DirectBuffer frame, int offset, int length) {
        return !isClosed && inbox.offer(kind, link, frame, offset, length);
    }

    /** As {@link #offer}, for a frame of a client. {@code from} is null for plain text. */
    boolean offerClient(long link, @Nullable Principal from, DirectBuffer frame, int offset, int length) {
        // The other half is kept for members, so that clients cannot crowd out replication.
        if (inbox.isHalfFull() || !offer(from == null ? CLIENT : AUTHENTICATED_CLIENT, link, frame, offset, length)) {
            return false;
        }
        if (from != null) {
            principals = principals == null ? new ArrayDeque<>(1) : principals;
            principals.add(from);
        }
        return true;
    }

    /** Whether frames may pass between this group and that host. */
    boolean isOpenTo(int host) {
        return !isClosed && (isCatalogue || !(hosts.isReplaced || security.isClosedToGroups(host)));
    }

    boolean hasFrames() {
        return !inbox.isEmpty();
    }

    /** Whether the group has sent AppendEntries since this was asked last. */
    boolean takeSentAppend() {
        boolean was = hasSentAppend;
        hasSentAppend = false;
        return was;
    }

    /** Whether a full link has refused a frame since this was asked last. */
    boolean takeRefused() {
        boolean was = wasRefused;
        wasRefused = false;
        return was;
    }

    /** Only appends wait behind other groups, because their sender repeats them in its next turn. The catalogue's never do. */
    private boolean isAdmitted(int host, DirectBuffer frame, int offset, int length) {
        boolean isAppend = templateOf(frame, offset) == AppendEntriesDecoder.TEMPLATE_ID;
        hasSentAppend |= isAppend;
        return !isAppend || isCatalogue || links.admits(host, length);
    }

    private boolean onSent(int host, boolean isAccepted) {
        if (isAccepted) {
            links.onSent(host);
        } else {
            wasRefused |= links.onRefused(host, replica);
        }
        return isAccepted;
    }

    @Override
    public int poll(TransportHandler handler, int limit) {
        return inbox.poll(handler, limit, delivery);
    }

    private void deliver(TransportHandler handler, FrameInbox inbox, DirectBuffer frame, int offset, int length) {
        switch (inbox.kind()) {
            case PEER -> {
                observer.onTaken(frame, offset, length);
                handler.onPeerFrame(frame, offset, length);
            }
            case PEER_PROGRESS -> handler.onPeerProgress(frame, offset, length);
            case CLIENT, AUTHENTICATED_CLIENT -> {
                principal = inbox.kind() == CLIENT
                        ? null
                        : Objects.requireNonNull(principals).remove();
                handler.onClientFrame(inbox.link(), frame, offset, length);
            }
            default -> handler.onClientGone(inbox.link());
        }
    }

    @Override
    public void connect(Membership membership) {
        connect(membership, List.of());
    }

    @Override
    public void connect(Membership membership, List<Member> outsiders) {
        if (isCatalogue) {
            hosts.connect(membership, outsiders);
        }
    }

    @Override
    public boolean send(int nodeId, DirectBuffer frame, int offset, int length) {
        boolean isAdmitted = isAdmitted(nodeId, frame, offset, length);
        return isOpenTo(nodeId) && onSent(nodeId, isAdmitted && shared.send(nodeId, frame, offset, length));
    }

    @Override
    public boolean send(
            int nodeId,
            DirectBuffer head,
            int headOffset,
            int headLength,
            DirectBuffer body,
            int bodyOffset,
            int bodyLength) {
        boolean isAdmitted = isAdmitted(nodeId, head, headOffset, headLength + bodyLength);
        return isOpenTo(nodeId)
                && onSent(
                        nodeId,
                        isAdmitted && shared.send(nodeId, head, headOffset, headLength, body, bodyOffset, bodyLength));
    }

    @Override
    public boolean reply(long clientLink, DirectBuffer frame, int offset, int length) {
        return !isClosed && shared.reply(clientLink, frame, offset, length);
    }

    @Override
    public long bulkRoom(long clientLink) {
        return shared.bulkRoom(clientLink);
    }

    @Override
    public long bulkRoomTo(int nodeId) {
        return shared.bulkRoomTo(nodeId);
    }

    @Override
    public @Nullable String sendLimit(int nodeId) {
        return shared.sendLimit(nodeId);
    }

    /** The host probes once for all groups. */
    @Override
    public boolean isPortClosed(int nodeId, long silentNs) {
        return hosts.isPortClosed(nodeId);
    }

    /** The link stays, because the client uses it for other groups too. */
    @Override
    public void disconnect(long clientLink) {}

    @Override
    public @Nullable Identity identityOf(long clientLink) {
        return principal == null ? null : principal.identity();
    }

    @Override
    public int memberOf(long clientLink) {
        return principal == null ? 0 : principal.member();
    }

    @Override
    public boolean offersTls() {
        return shared.offersTls();
    }

    @Override
    public boolean requiresTls() {
        return shared.requiresTls();
    }

    @Override
    public Map<String, Object> statusValues() {
        return shared.statusValues();
    }

    @Override
    public DatagramCounts datagramCounts() {
        return shared.datagramCounts();
    }

    @Override
    public int maxClients(int configured) {
        return shared.maxClients(configured);
    }

    @Override
    public int operatorLinks() {
        return shared.operatorLinks();
    }

    @Override
    public NodeStatus.Security security() {
        return security.report();
    }

    @Override
    public int flush() {
        return 0;
    }

    @Override
    public int maxFrameLength() {
        return shared.maxFrameLength();
    }

    @Override
    public int maxReplicationFrameLength() {
        return shared.maxReplicationFrameLength();
    }

    @Override
    public void close() {
        isClosed = true;
        inbox.discard();
    }
}
