package io.balsa.internal.host.server;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.GroupSleepEncoder;
import io.balsa.codec.HostHeartbeatDecoder;
import io.balsa.codec.HostHeartbeatEncoder;
import io.balsa.config.RaftConfig;
import io.balsa.core.Quiescence;
import io.balsa.internal.membership.Generations;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Transport;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The links to the other hosts, and the one heartbeat on each that stands in for those of all sleeping groups (Rule 39). It serves liveness
 * only. Shard thread.
 */
final class HostLinks implements Quiescence.Hosts {
    private static final int FRAME_LENGTH =
            Envelope.LENGTH + HostHeartbeatEncoder.BLOCK_LENGTH + GroupSleepEncoder.BLOCK_LENGTH;

    private final Int2ObjectHashMap<Peer> byId = new Int2ObjectHashMap<>();
    private final List<Peer> peers = new ArrayList<>();
    /** Groups whose replica has ended here, while its followers may be asleep. The heartbeats name them in turn. */
    private final IntArrayList givenUp = new IntArrayList();

    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[FRAME_LENGTH]);
    private final HostHeartbeatEncoder heartbeat = new HostHeartbeatEncoder();
    private final HostHeartbeatDecoder received = new HostHeartbeatDecoder();
    private final GroupSleepEncoder sleep = new GroupSleepEncoder();
    private final Envelope envelope;
    private final Transport transport;
    private final RaftConfig config;
    private final Listener listener;
    private long nowNs;
    private long sentAtNs;
    private long heartbeats;
    private boolean isFit = true;
    private volatile List<Integer> ids = List.of();

    interface Listener {
        /** A host went down, came up, restarted, or may lead again or no longer. This one, too. */
        void onHostChanged(int host);

        /** That host no longer has a running replica of the group. */
        void onGivenUp(int host, int groupId);
    }

    private static final class Peer {
        final int id;
        long incarnation;
        /** Of the last heartbeat. */
        long receivedAtNs;
        /** Of the last heartbeat that said that the other direction works too. */
        long heardAtNs;

        long progressAtNs;
        long fitSinceNs;
        boolean isUp;
        boolean isFit;
        boolean isSteady;

        Peer(int id, long heardAtNs) {
            this.id = id;
            this.receivedAtNs = heardAtNs;
            this.heardAtNs = heardAtNs;
            this.progressAtNs = heardAtNs;
        }
    }

    HostLinks(
            NodeIdentity identity,
            long incarnation,
            Transport transport,
            RaftConfig config,
            long nowNs,
            Listener listener) {
        this.envelope = new Envelope(identity, incarnation);
        this.transport = transport;
        this.config = config;
        this.listener = listener;
        this.nowNs = nowNs;
        this.sentAtNs = nowNs - config.heartbeatIntervalNs();
    }

    long nowNs() {
        return nowNs;
    }

    /** The ids of all hosts, this one included. Any thread. */
    List<Integer> ids() {
        return ids;
    }

    int self() {
        return envelope.nodeId();
    }

    boolean isOfCluster(ReceivedFrame frame) {
        return frame.isOfSchema() && frame.clusterId() == envelope.clusterId();
    }

    /** The hosts are the members of the catalogue. */
    void connect(Membership hosts) {
        transport.connect(hosts);
        ids = hosts.all().stream().map(Member::id).toList();
        for (Peer peer : List.copyOf(peers)) {
            if (hosts.find(peer.id) == null) {
                peers.remove(peer);
                byId.remove(peer.id);
                listener.onHostChanged(peer.id);
            }
        }
        for (Member host : hosts.all()) {
            if (host.id() != self() && !byId.containsKey(host.id())) {
                Peer peer = new Peer(host.id(), longAgoNs());
                byId.put(host.id(), peer);
                peers.add(peer);
            }
        }
    }

    private long longAgoNs() {
        return nowNs - 2 * config.electionTimeoutNs();
    }

    /** A round begins. While this process stood still no host could be heard, so that time does not count as silence. */
    void onTime(long roundNs) {
        long pauseNs = roundNs - nowNs - config.heartbeatIntervalNs();
        nowNs = roundNs;
        for (int i = 0; pauseNs > 0 && i < peers.size(); i++) {
            peers.get(i).receivedAtNs += pauseNs;
            peers.get(i).heardAtNs += pauseNs;
        }
    }

    /** @return false when the frame is damaged, or not from a host of the catalogue */
    boolean onHeartbeat(ReceivedFrame header, DirectBuffer buffer, int length) {
        Peer peer = byId.get(header.sender());
        if (peer == null
                || header.receiver() != self()
                || !hasBlock(header, HostHeartbeatDecoder.BLOCK_LENGTH, length)) {
            return false;
        }
        // One of an earlier incarnation is late, unless the later one is silent: a damaged number must not shut the
        // host out.
        if (header.senderIncarnation() < peer.incarnation && peer.isUp) {
            return true;
        }
        received.wrap(buffer, header.bodyOffset(), header.blockLength(), header.version());
        peer.receivedAtNs = nowNs;
        if (received.hearsReceiver() == 0) {
            // Its leaders step down without a word, because they hear no majority.
            return true;
        }
        boolean saysFit = received.fit() != 0;
        peer.heardAtNs = nowNs;
        if (!peer.isUp || peer.incarnation != header.senderIncarnation() || peer.isFit != saysFit) {
            peer.incarnation = header.senderIncarnation();
            peer.isUp = true;
            peer.isFit = saysFit;
            peer.isSteady = false;
            peer.fitSinceNs = nowNs;
            listener.onHostChanged(peer.id);
        }
        if (received.givenUp() != 0) {
            listener.onGivenUp(peer.id, received.givenUp());
        }
        return true;
    }

    /** Heartbeats wait behind long frames, so a long frame repeats the last heartbeat of the same process (Rule 31). */
    void onTraffic(ReceivedFrame header) {
        Peer peer = byId.get(header.sender());
        if (peer == null
                || header.receiver() != self()
                || Generations.startsOf(header.senderIncarnation()) != peer.incarnation) {
            return;
        }
        if (peer.isUp && peer.heardAtNs == peer.receivedAtNs) {
            peer.heardAtNs = nowNs;
        }
        peer.receivedAtNs = nowNs;
    }

    /** As {@link #onTraffic}. @return whether the frame's group should get a turn for it, which it needs only twice in a heartbeat interval */
    boolean onPartialFrame(ReceivedFrame header) {
        onTraffic(header);
        Peer peer = byId.get(header.sender());
        if (peer == null || nowNs - peer.progressAtNs < config.heartbeatIntervalNs() / 2) {
            return false;
        }
        peer.progressAtNs = nowNs;
        return true;
    }

    /** A client reads only its envelope. */
    void sendHeartbeatToClient(long link) {
        envelope.write(frame, 0, HostHeartbeatEncoder.TEMPLATE_ID, HostHeartbeatEncoder.BLOCK_LENGTH);
        frame.setMemory(Envelope.LENGTH, HostHeartbeatEncoder.BLOCK_LENGTH, (byte) 0);
        transport.reply(link, frame, 0, Envelope.LENGTH + HostHeartbeatEncoder.BLOCK_LENGTH);
    }

    static boolean hasBlock(ReceivedFrame header, int blockLength, int length) {
        return header.blockLength() >= blockLength && header.blockLength() <= length - Envelope.LENGTH;
    }

    /** Sends the heartbeats that are due, and notices silent hosts. After the frames of the round were read. */
    void poll(boolean isFitNow) {
        boolean hasChanged = isFitNow != isFit;
        if (hasChanged) {
            isFit = isFitNow;
            listener.onHostChanged(self());
        }
        if (hasChanged || nowNs - sentAtNs >= config.heartbeatIntervalNs()) {
            sendHeartbeats();
        }
        for (int i = 0; i < peers.size(); i++) {
            Peer peer = peers.get(i);
            boolean isUp = peer.isUp && nowNs - peer.heardAtNs < config.electionTimeoutNs();
            long delayNs = config.changes().priorityDelayNs();
            boolean isSteady = isUp && peer.isFit && delayNs > 0 && nowNs - peer.fitSinceNs >= delayNs;
            if (isUp != peer.isUp || isSteady != peer.isSteady) {
                peer.isUp = isUp;
                peer.isSteady = isSteady;
                listener.onHostChanged(peer.id);
            }
        }
    }

    private void sendHeartbeats() {
        sentAtNs = nowNs;
        int groupId = givenUp.isEmpty() ? 0 : givenUp.getInt((int) (heartbeats++ % givenUp.size()));
        heartbeat.wrap(frame, Envelope.LENGTH).fit((short) (isFit ? 1 : 0)).givenUp(groupId);
        for (int i = 0; i < peers.size(); i++) {
            boolean isHeard = nowNs - peers.get(i).receivedAtNs < config.electionTimeoutNs();
            heartbeat.hearsReceiver((short) (isHeard ? 1 : 0));
            send(peers.get(i).id, HostHeartbeatEncoder.TEMPLATE_ID, HostHeartbeatEncoder.BLOCK_LENGTH);
        }
    }

    /** The leader of a group stops its heartbeats. A follower that misses this times out, and so wakes the leader. */
    void sendSleep(int host, int groupId, long term, long index) {
        sleep.wrap(frame, Envelope.LENGTH).groupId(groupId).term(term).index(index);
        send(host, GroupSleepEncoder.TEMPLATE_ID, GroupSleepEncoder.BLOCK_LENGTH);
    }

    private void send(int host, int templateId, int blockLength) {
        envelope.write(frame, host, templateId, blockLength);
        transport.send(host, frame, 0, Envelope.LENGTH + blockLength);
    }

    /** A replica has ended on this host although its group goes on. @return whether that is news */
    boolean giveUp(int groupId) {
        return !givenUp.containsInt(groupId) && givenUp.addInt(groupId);
    }

    /** That group is deleted. */
    void forget(int groupId) {
        givenUp.removeInt(groupId);
    }

    @Override
    public boolean isUp(int id) {
        Peer peer = byId.get(id);
        return peer == null ? id == self() : peer.isUp;
    }

    @Override
    public long heardAtNs(int id) {
        Peer peer = byId.get(id);
        return peer == null ? longAgoNs() : peer.heardAtNs;
    }

    /** Of the process that was heard last; 0 for none. */
    long incarnationOf(int id) {
        Peer peer = byId.get(id);
        return peer == null ? 0 : peer.incarnation;
    }

    /** Whether a host is up, its disk works, and it is not closing. */
    boolean isFit(int id) {
        Peer peer = byId.get(id);
        return peer == null ? id == self() && isFit : peer.isUp && peer.isFit;
    }

    /** Whether another host has been fit for so long that leaderships return to it. */
    boolean isSteady(int id) {
        Peer peer = byId.get(id);
        return peer != null && peer.isSteady;
    }

    /** The hosts that are not heard. */
    List<Integer> down() {
        return peers.stream()
                .filter(peer -> !peer.isUp)
                .map(peer -> peer.id)
                .sorted()
                .toList();
    }
}
