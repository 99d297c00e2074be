package io.balsa.internal.host.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.codec.GroupSleepEncoder;
import io.balsa.codec.HostHeartbeatDecoder;
import io.balsa.codec.HostHeartbeatEncoder;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.config.HostConfig;
import io.balsa.config.RaftConfig;
import io.balsa.internal.core.Quiescence;
import io.balsa.internal.core.SyncTime;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.membership.Generations;
import io.balsa.internal.peer.PortWatch;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.internal.wire.ReportedLimits;
import io.balsa.internal.wire.ReportedTimeout;
import io.balsa.spi.Backoff;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The links to the other hosts, and the one heartbeat on each that stands in for those of all sleeping groups (Rule 39), and under load
 * for those of awake groups too (Rule 64). It serves liveness only. Shard thread.
 */
final class HostLinks implements Quiescence.Hosts {
    private static final int FRAME_LENGTH =
            Envelope.LENGTH + HostHeartbeatEncoder.BLOCK_LENGTH + GroupSleepEncoder.BLOCK_LENGTH;

    /** Where a heartbeat has {@link Peer#downHosts}. Its block ends before that while all hosts are up. */
    private static final int DOWN_HOSTS_OFFSET = HostHeartbeatEncoder.downHostsEncodingOffset();
    /** Election timeouts after which load no longer explains the silence of a replica. Its notice that it stopped leading may be lost. */
    private static final int EXCUSED_TIMEOUTS = 20;

    /** Most heartbeats to one host in a round that only name a group. */
    private static final int NOTICES_PER_ROUND = 256;

    /** The longest pause between two announcements of the same group, in election timeouts. */
    private static final int MAX_ANNOUNCE_TIMEOUTS = 16;

    private final Int2ObjectHashMap<Peer> byId = new Int2ObjectHashMap<>();
    private final List<Peer> peers = new ArrayList<>();
    /**
     * Groups whose replica has ended or is blocked here, while its followers may be asleep. Each is announced at once, in a heartbeat of its own.
     * Because a link can lose that, all are announced again at doubling intervals, and the regular heartbeats name them in turn.
     */
    private final IntArrayList givenUp = new IntArrayList();

    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[FRAME_LENGTH]);
    private final HostHeartbeatEncoder heartbeat = new HostHeartbeatEncoder();
    private final HostHeartbeatDecoder received = new HostHeartbeatDecoder();
    private final GroupSleepEncoder sleep = new GroupSleepEncoder();
    private final Envelope envelope;
    private final Transport transport;
    private final RaftConfig config;
    private final Listener listener;
    private final HostLoad load;
    private final long zone;
    private final short reportedTimeout;
    private long nowNs;
    private long leapsNs;
    private int namedGroup;
    private long sentAtNs;
    private long heartbeats;
    private long syncNs;
    private final Backoff announcements;
    private boolean isFit = true;
    private boolean isOpen = true;
    private boolean refusesReplicas;
    private boolean holdsUpgrade = true;
    private volatile List<Integer> ids = List.of();

    /** Whether a newer history has stopped the catalogue, and with it every group (Rule 84). */
    boolean isReplaced;

    /** That of the catalogue's replica, which names this directory and process. Heartbeats carry it too. */
    int origin;

    interface Listener {
        /** A host went down, came up, restarted, or may lead again or no longer. This one, too. */
        void onHostChanged(int host);

        /** That host's process has probably died (Rule 87). It counts as up until the election timeout. */
        void onPortClosed(int host);

        /** That host no longer has a running replica of the group. */
        void onGivenUp(int host, int groupId);
    }

    private static final class Peer {
        final int id;
        final PortWatch port;
        long incarnation;
        /** The last {@link HostLinks#origin} that it told. */
        int origin;
        /** Of the last heartbeat. */
        long receivedAtNs;
        /** Of the last heartbeat that said that the other direction works too. */
        long heardAtNs;

        long progressAtNs;
        /** When this process of it was first heard. */
        long startedAtNs;
        /** When its last heartbeat arrived; other frames do not count. */
        long heartbeatAtNs;
        /** When this host last saw load delay the frames to or from it. */
        long delayedAtNs;
        /** When it was last heard while either host was busy. */
        long excusedAtNs;

        /** The hosts that it does not exchange heartbeats with: a bit for each id modulo 64. A collision only delays a handover. */
        long downHosts;

        long zone;
        long syncNs;
        short reportedTimeout;
        int electionTimeoutMs = ReportedLimits.NONE;
        /** How many groups of {@code givenUp} were announced to it. */
        int announced;

        boolean saysBusy;
        boolean refusesReplicas;
        boolean holdsUpgrade = true;
        boolean isHeartbeatOwed;
        long fitSinceNs;
        boolean isUp;
        boolean isFit;
        boolean isSteady;

        Peer(int id, long heardAtNs, PortWatch port) {
            this.id = id;
            this.port = port;
            this.receivedAtNs = heardAtNs;
            this.heardAtNs = heardAtNs;
            this.delayedAtNs = heardAtNs;
            this.excusedAtNs = heardAtNs;
            this.progressAtNs = heardAtNs;
        }

        /** Decodes only a change, because {@code StrictMath.pow} may allocate. */
        void onReportedTimeout(short reported) {
            if (reported != reportedTimeout) {
                reportedTimeout = reported;
                electionTimeoutMs = ReportedTimeout.fromByte(reported);
            }
        }
    }

    HostLinks(HostSetup setup, NodeIdentity identity, HostLoad load, long nowNs, Listener listener) {
        this.envelope = new Envelope(identity, setup.incarnation());
        this.transport = setup.transport();
        this.config = setup.config().raft();
        this.reportedTimeout = ReportedTimeout.toByte(ReportedTimeout.toMs(config.electionTimeoutNs()));
        this.load = load;
        this.announcements =
                new Backoff(config.electionTimeoutNs(), MAX_ANNOUNCE_TIMEOUTS * config.electionTimeoutNs());
        String zoneName = setup.config().section(HostConfig.class).placement().zone();
        this.zone = zoneName.isEmpty()
                ? 0
                : UUID.nameUUIDFromBytes(zoneName.getBytes(UTF_8)).getMostSignificantBits();
        this.listener = listener;
        this.nowNs = nowNs;
        this.sentAtNs = nowNs - config.heartbeatIntervalNs();
    }

    /** The time between rounds beyond an election timeout, summed up. The process was paused, or its monotonic clock leapt. */
    long leapsNs() {
        return leapsNs;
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
    void connect(Membership hosts, List<Member> outsiders) {
        transport.connect(hosts, outsiders);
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
                PortWatch port = new PortWatch(transport, config.heartbeatIntervalNs(), config.electionTimeoutNs());
                Peer peer = new Peer(host.id(), longAgoNs(), port);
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
        leapsNs += Math.max(0, roundNs - nowNs - config.electionTimeoutNs());
        nowNs = roundNs;
        for (int i = 0; pauseNs > 0 && i < peers.size(); i++) {
            peers.get(i).receivedAtNs += pauseNs;
            peers.get(i).heardAtNs += pauseNs;
            peers.get(i).delayedAtNs = nowNs;
        }
    }

    /** Before the turn of a group, because the process may have stood still since the round began. */
    void beforeTurn(long turnNs) {
        if (turnNs - nowNs > config.heartbeatIntervalNs()) {
            onTime(turnNs);
            for (int i = 0; i < peers.size(); i++) {
                watchLoad(peers.get(i));
            }
        }
    }

    /** @return false when the frame is damaged, or not from a host of the catalogue */
    boolean onHeartbeat(ReceivedFrame header, DirectBuffer buffer, int length) {
        Peer peer = byId.get(header.sender());
        if (peer == null || header.receiver() != self() || !hasBlock(header, DOWN_HOSTS_OFFSET, length)) {
            return false;
        }
        // One of an earlier incarnation is late, unless the later one is silent: a damaged number must not shut the
        // host out.
        if (header.senderIncarnation() < peer.incarnation && peer.isUp) {
            return true;
        }
        received.wrap(buffer, header.bodyOffset(), header.blockLength(), header.version());
        peer.receivedAtNs = nowNs;
        peer.heartbeatAtNs = nowNs;
        peer.saysBusy = received.busy() != 0;
        peer.zone = received.zone();
        peer.refusesReplicas = received.refusesReplicas() == 1;
        peer.syncNs = Math.max(0, received.syncNs());
        peer.holdsUpgrade = received.holdsUpgrade() != 0;
        readDownHosts(peer, header);
        if (received.hearsReceiver() == 0) {
            // Its leaders step down without a word, because they hear no majority.
            return true;
        }
        peer.onReportedTimeout(received.hearsReceiver());
        boolean saysFit = received.fit() != 0;
        peer.startedAtNs = peer.incarnation == header.senderIncarnation() ? peer.startedAtNs : nowNs;
        peer.heardAtNs = nowNs;
        if (!peer.isUp || peer.incarnation != header.senderIncarnation() || peer.isFit != saysFit) {
            onChanged(peer, header.senderIncarnation(), saysFit);
        }
        if (received.givenUp() != 0) {
            listener.onGivenUp(peer.id, received.givenUp());
        }
        return true;
    }

    private void readDownHosts(Peer peer, ReceivedFrame header) {
        long down = header.blockLength() >= HostHeartbeatDecoder.BLOCK_LENGTH ? received.downHosts() : 0;
        boolean isReconnected = (peer.downHosts & ~down) != 0;
        peer.downHosts = down;
        if (isReconnected && peer.isSteady) {
            // Sleeping groups may now return to it.
            listener.onHostChanged(peer.id);
        }
    }

    private void onChanged(Peer peer, long incarnation, boolean saysFit) {
        peer.incarnation = incarnation;
        peer.isUp = true;
        peer.isFit = saysFit;
        peer.isSteady = false;
        peer.fitSinceNs = nowNs;
        peer.announced = 0;
        listener.onHostChanged(peer.id);
    }

    /**
     * A link delivers in order, so every frame ahead of a heartbeat repeats the last one (Rules 31 and 64), unless it is from an earlier
     * process. A replica that has returned to its host has a higher incarnation than that host.
     */
    void onTraffic(ReceivedFrame header) {
        Peer peer = byId.get(header.sender());
        if (peer == null
                || header.receiver() != self()
                || Generations.startsOf(header.senderIncarnation()) < peer.incarnation) {
            return;
        }
        if (header.groupId() == Catalogue.GROUP_ID && header.senderOrigin() != 0) {
            peer.origin = header.senderOrigin();
        }
        peer.port.onHeard(
                peer.id, Generations.addressOf(Generations.startsOf(header.senderIncarnation()), peer.origin));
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
        envelope.write(frame, 0, HostHeartbeatEncoder.TEMPLATE_ID, DOWN_HOSTS_OFFSET);
        frame.setMemory(Envelope.LENGTH, DOWN_HOSTS_OFFSET, (byte) 0);
        transport.reply(link, frame, 0, Envelope.LENGTH + DOWN_HOSTS_OFFSET);
    }

    static boolean hasBlock(ReceivedFrame header, int blockLength, int length) {
        return header.blockLength() >= blockLength && header.blockLength() <= length - Envelope.LENGTH;
    }

    /** Sends the heartbeats that are due, and notices silent hosts. After the frames of the round were read. */
    void poll(boolean isOpenNow, boolean isDiskWorking) {
        boolean isFitNow = isOpenNow && isDiskWorking;
        boolean hasChanged = isFitNow != isFit || isOpenNow != isOpen;
        if (hasChanged) {
            isOpen = isOpenNow;
            isFit = isFitNow;
            listener.onHostChanged(self());
        }
        if (hasChanged || nowNs - sentAtNs >= heartbeatIntervalNs()) {
            scheduleHeartbeats();
        }
        announceGivenUp();
        for (int i = 0; i < peers.size(); i++) {
            Peer peer = peers.get(i);
            watchLoad(peer);
            watchPort(peer);
            // Before any group has its turn, so a heartbeat that a full link refused gets the next room.
            peer.isHeartbeatOwed = peer.isHeartbeatOwed && !sendHeartbeat(peer, namedGroup) && peer.isUp;
            boolean isUp = peer.isUp && nowNs - peer.heardAtNs < config.electionTimeoutNs();
            long delayNs = config.changes().priorityDelayNs();
            boolean isSteady = isUp
                    && peer.isFit
                    && delayNs > 0
                    && nowNs - peer.fitSinceNs >= delayNs
                    && !SyncTime.isSlowForLeader(peer.syncNs, config);
            if (isUp != peer.isUp || isSteady != peer.isSteady) {
                peer.isUp = isUp;
                peer.isSteady = isSteady;
                listener.onHostChanged(peer.id);
            }
        }
    }

    /** The configured interval, or a shorter one while another host's election timeout needs it (Rule 88). */
    long heartbeatIntervalNs() {
        int shortestMs = ReportedLimits.NONE;
        for (int i = 0; i < peers.size(); i++) {
            shortestMs = Math.min(shortestMs, peers.get(i).electionTimeoutMs);
        }
        return ReportedTimeout.heartbeatIntervalNs(config.heartbeatIntervalNs(), shortestMs);
    }

    private void watchPort(Peer peer) {
        if (peer.port.poll(peer.isUp ? peer.id : 0, nowNs)) {
            listener.onPortClosed(peer.id);
        }
    }

    /** Whether that host's port was found closed, and the host has not been heard since. */
    boolean isPortClosed(int id) {
        Peer peer = byId.get(id);
        return peer != null && peer.port.isClosed(id);
    }

    private void announceGivenUp() {
        if (givenUp.isEmpty()) {
            return;
        }
        boolean repeats = announcements.isDue(nowNs);
        if (repeats) {
            announcements.failed(nowNs);
        }
        for (int i = 0; i < peers.size(); i++) {
            Peer peer = peers.get(i);
            peer.announced = repeats && peer.announced == givenUp.size() ? 0 : peer.announced;
            int end = Math.min(givenUp.size(), peer.announced + NOTICES_PER_ROUND);
            while (peer.isUp && peer.announced < end && sendHeartbeat(peer, givenUp.getInt(peer.announced))) {
                peer.announced++;
            }
        }
    }

    private void watchLoad(Peer peer) {
        boolean isHeartbeatQueued = peer.isUp
                && peer.receivedAtNs == nowNs
                && nowNs - peer.heartbeatAtNs > 2 * config.heartbeatIntervalNs();
        if (load.isBusy() || isHeartbeatQueued) {
            peer.delayedAtNs = nowNs;
        }
        if (peer.isUp && peer.isFit && isLoaded(peer)) {
            peer.excusedAtNs = peer.heardAtNs;
        }
    }

    private boolean isLoaded(Peer peer) {
        return peer.saysBusy || isDelayed(peer);
    }

    private boolean isDelayed(Peer peer) {
        return nowNs - peer.delayedAtNs < config.electionTimeoutNs();
    }

    /** The link to a host had no room for a frame of a group. @return whether that host is up, so that the group should soon try again */
    boolean onRefused(int host) {
        Peer peer = byId.get(host);
        if (peer == null || !peer.isUp) {
            return false;
        }
        peer.delayedAtNs = nowNs;
        return true;
    }

    private void scheduleHeartbeats() {
        sentAtNs = nowNs;
        namedGroup = givenUp.isEmpty() ? 0 : givenUp.getInt((int) (heartbeats++ % givenUp.size()));
        for (int i = 0; i < peers.size(); i++) {
            peers.get(i).isHeartbeatOwed = true;
        }
    }

    private boolean sendHeartbeat(Peer peer, int groupId) {
        boolean isHeard = nowNs - peer.receivedAtNs < config.electionTimeoutNs();
        heartbeat
                .wrap(frame, Envelope.LENGTH)
                .fit((short) (isFit ? 1 : 0))
                .givenUp(groupId)
                .hearsReceiver(isHeard ? reportedTimeout : 0)
                .busy((short) (isDelayed(peer) ? 1 : 0))
                .refusesReplicas((short) (refusesReplicas ? 1 : 0))
                .holdsUpgrade((short) (holdsUpgrade ? 1 : 0))
                .syncNs(syncNs)
                .zone(zone);
        long down = 0;
        for (int i = 0; i < peers.size(); i++) {
            down |= peers.get(i).isUp ? 0 : 1L << peers.get(i).id;
        }
        heartbeat.downHosts(down);
        return send(
                peer.id,
                HostHeartbeatEncoder.TEMPLATE_ID,
                down == 0 ? DOWN_HOSTS_OFFSET : HostHeartbeatEncoder.BLOCK_LENGTH);
    }

    /** What the next heartbeats say of the disk. */
    void reportSyncTime(long expectedNs) {
        syncNs = expectedNs;
    }

    /** Whether another host reports syncs that are so many times as fast as those of this one. */
    boolean syncsFaster(int id, int factor) {
        Peer peer = byId.get(id);
        return peer != null && peer.syncNs < syncNs / factor;
    }

    /** Whether at least half of the other hosts that are up, and at least one, report syncs of this length or longer. */
    boolean areOthersSlow(long limitNs) {
        int up = 0;
        int slow = 0;
        for (int i = 0; i < peers.size(); i++) {
            up += peers.get(i).isUp ? 1 : 0;
            slow += peers.get(i).isUp && peers.get(i).syncNs >= limitNs ? 1 : 0;
        }
        return slow > 0 && 2 * slow >= up;
    }

    /** A leader here has stepped down. Its follower on that host must not put its silence down to load. */
    void sendSteppedDown(int host, int groupId) {
        Peer peer = byId.get(host);
        if (peer != null && isLoaded(peer)) {
            sendHeartbeat(peer, groupId);
        }
    }

    /** The leader of a group stops its heartbeats. A follower that misses this times out, and so wakes the leader. */
    void sendSleep(int host, int groupId, long term, long index) {
        sleep.wrap(frame, Envelope.LENGTH).groupId(groupId).term(term).index(index);
        send(host, GroupSleepEncoder.TEMPLATE_ID, GroupSleepEncoder.BLOCK_LENGTH);
    }

    private boolean send(int host, int templateId, int blockLength) {
        return send(host, frame, templateId, blockLength);
    }

    /** Puts this host's envelope before the block in that buffer, and sends both. */
    boolean send(int host, UnsafeBuffer message, int templateId, int blockLength) {
        envelope.write(message, host, templateId, blockLength);
        if (templateId == HostHeartbeatEncoder.TEMPLATE_ID) {
            message.putInt(MessageHeaderEncoder.reservedEncodingOffset(), origin, MessageHeaderEncoder.BYTE_ORDER);
        }
        return transport.send(host, message, 0, Envelope.LENGTH + blockLength);
    }

    /** A replica has ended on this host although its group goes on. @return whether that is news */
    boolean giveUp(int groupId) {
        if (givenUp.containsInt(groupId)) {
            return false;
        }
        announcements.reset();
        announcements.failed(nowNs);
        return givenUp.addInt(groupId);
    }

    /** That group is deleted, or its replica runs again. */
    void forget(int groupId) {
        int index = givenUp.indexOf(groupId);
        if (index >= 0) {
            givenUp.removeAt(index);
            peers.forEach(peer -> peer.announced -= index < peer.announced ? 1 : 0);
        }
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

    @Override
    public long excusedUntilNs(int id, long sinceNs) {
        Peer peer = byId.get(id);
        if (peer == null || peer.startedAtNs - sinceNs > 0) {
            return sinceNs;
        }
        return sinceNs + Math.clamp(peer.excusedAtNs - sinceNs, 0, EXCUSED_TIMEOUTS * config.electionTimeoutNs());
    }

    @Override
    public boolean coversHeartbeatsTo(int id) {
        return load.isBusy() && isFit && isUp(id);
    }

    boolean explainsSlowSync() {
        return load.explainsSlowSync();
    }

    long exchangeNs() {
        return load.exchangeNs();
    }

    /** Whether that is another host of the catalogue. */
    boolean isPeer(int id) {
        return byId.containsKey(id);
    }

    /** Whether this host keeps the cluster's version from being raised (Rule 80). The next heartbeats announce it. */
    void holdUpgrade(boolean holds) {
        holdsUpgrade = holds;
    }

    /** Whether any host holds it, or has not said that it does not. */
    boolean isUpgradeHeld() {
        boolean isHeld = holdsUpgrade;
        for (int i = 0; i < peers.size(); i++) {
            isHeld |= peers.get(i).holdsUpgrade;
        }
        return isHeld;
    }

    /** See {@link FailedJoins}. The next heartbeats announce it. */
    void refuseReplicas(boolean refuses) {
        refusesReplicas = refuses;
    }

    boolean refusesReplicas(int id) {
        Peer peer = byId.get(id);
        return peer == null ? id == self() && refusesReplicas : peer.refusesReplicas;
    }

    /** A number for the zone of a host. One without a known zone has a number of its own. */
    long zoneOf(int id) {
        Peer peer = byId.get(id);
        long declared = id == self() ? zone : peer == null ? 0 : peer.zone;
        return declared == 0 ? id : declared;
    }

    /** Whether a host is fit, and another one has been for so long. */
    boolean isFitFor(int id, long ns) {
        Peer peer = byId.get(id);
        return isFit(id) && (peer == null || nowNs - peer.fitSinceNs >= ns);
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

    /** Whether this host is admitted and not closing, whatever its disk does. */
    boolean isOpen() {
        return isOpen;
    }

    /** Whether another host has a fast disk, and has been fit for so long that leaderships return to it. */
    boolean isSteady(int id) {
        Peer peer = byId.get(id);
        return peer != null && peer.isSteady;
    }

    /** Whether the last heartbeat of a host said that its link to another does not work, in either direction. */
    boolean reportsDown(int id, int other) {
        Peer peer = byId.get(id);
        return peer != null && (peer.downHosts & (1L << other)) != 0;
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
