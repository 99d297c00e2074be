package io.balsa.internal.host.server;

import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.AppendReplyDecoder;
import io.balsa.codec.AppendResult;
import io.balsa.codec.CheckReportDecoder;
import io.balsa.codec.GroupSleepDecoder;
import io.balsa.codec.HostHeartbeatDecoder;
import io.balsa.codec.LogEndsRequestDecoder;
import io.balsa.codec.MembershipAnswerDecoder;
import io.balsa.codec.MembershipQueryDecoder;
import io.balsa.codec.ReadmissionRequestDecoder;
import io.balsa.codec.VoteRequestDecoder;
import io.balsa.internal.core.RaftView;
import io.balsa.internal.request.Principal;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.FrameReceiver;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.internal.wire.SilentMembers;
import io.balsa.internal.wire.StatusFrames;
import io.balsa.internal.wire.TooOldPeers;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntHashSet;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Passes each received frame to its group, which validates it, mostly through its inbox. No frame creates a group. Shard thread. */
final class HostRouter implements FrameReceiver {
    private static final UnsafeBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    /** Holds the envelope and the fixed fields of any message. */
    private static final int FRAME_HEAD_LENGTH = 256;

    private final ReceivedFrame header = new ReceivedFrame();
    private final AppendEntriesDecoder append = new AppendEntriesDecoder();
    private final AppendReplyDecoder reply = new AppendReplyDecoder();
    private final VoteRequestDecoder vote = new VoteRequestDecoder();
    private final GroupSleepDecoder asleep = new GroupSleepDecoder();
    private final Long2ObjectHashMap<Client> clients = new Long2ObjectHashMap<>();

    private final TooOldPeers tooOld = new TooOldPeers();
    private final Shard shard;
    private final HostStatusAnswers status;
    private final LogEndAnswers logEnds;
    private final AbsentReplicas absent;
    private long dropped;

    private static final class Client {
        /** That it has sent to, which must hear when its link is gone. */
        final IntHashSet groups = new IntHashSet();
        /** Of its last frame; null for plain text. */
        @Nullable
        Principal principal;

        /** Whether part of a frame has arrived. */
        boolean isInFrame;

        long answeredAtNs;
    }

    HostRouter(Shard shard) {
        this.shard = shard;
        this.status = new HostStatusAnswers(shard);
        this.logEnds = new LogEndAnswers(shard);
        this.absent = new AbsentReplicas(shard);
    }

    /** Frames that were damaged, for no replica of this host, or beyond its inbox. */
    long dropped() {
        return dropped;
    }

    @Override
    public void onPeerFrame(DirectBuffer frame, int offset, int length) {
        boolean isTaken = header.wrap(frame, offset, length)
                && !refusesVersion()
                && switch (header.template()) {
                    case HostHeartbeatDecoder.TEMPLATE_ID ->
                        isFromHost() && shard.hosts.onHeartbeat(header, frame, length);
                    case ReadmissionRequestDecoder.TEMPLATE_ID ->
                        isFromHost() && shard.readmission.onRequest(header, frame, length);
                    case MembershipQueryDecoder.TEMPLATE_ID ->
                        isFromHost() && shard.removalProofs.onQuery(header, frame, length);
                    case MembershipAnswerDecoder.TEMPLATE_ID ->
                        isFromHost() && shard.removalProofs.onAnswer(header, frame, length);
                    case GroupSleepDecoder.TEMPLATE_ID -> onSleep(frame, length);
                    case AppendEntriesDecoder.TEMPLATE_ID ->
                        store(frame, offset, length) || toGroup(GroupTransport.PEER, frame, offset, length);
                    default -> toGroup(GroupTransport.PEER, frame, offset, length);
                };
        dropped += isTaken ? 0 : 1;
        if (length >= Envelope.LENGTH && isFromHost()) {
            shard.hosts.onTraffic(header);
        }
    }

    /** Rule 31: the beginning of a long frame counts for its group as on a node, and for all others as a heartbeat of its host. */
    @Override
    public void onPeerProgress(DirectBuffer frame, int offset, int length) {
        if (header.wrap(frame, offset, length) && isFromHost() && shard.hosts.onPartialFrame(header)) {
            toGroup(GroupTransport.PEER_PROGRESS, frame, offset, Math.min(length, FRAME_HEAD_LENGTH));
        }
    }

    /** For all groups together, so that none of them wakes or logs. */
    private boolean refusesVersion() {
        if (header.isTooOld()) {
            tooOld.onRefused("host", shard.hosts.self(), header);
        }
        return header.isTooOld();
    }

    private boolean isFromHost() {
        return shard.hosts.isOfCluster(header) && !shard.security.isShutOut(header.sender());
    }

    /** On a busy host, a follower stores new entries without a turn, which would load most of its objects into the cache. */
    private boolean store(DirectBuffer frame, int offset, int length) {
        Replica replica = shard.load.isBusy() ? shard.find(header.groupId()) : null;
        GroupSleep sleep = replica == null || !replica.mayStore(length) ? null : replica.sleep();
        if (replica == null
                || sleep == null
                || !replica.transport.isOpenTo(header.sender())
                || !HostLinks.hasBlock(header, SilentMembers.SHORT_BLOCK_LENGTH, length)) {
            return false;
        }
        append.wrap(frame, header.bodyOffset(), header.blockLength(), header.version());
        if (!sleep.isContinuedBy(header.sender(), append)) {
            return false;
        }
        sleep.onFrame(header.template(), header.sender());
        replica.store(frame, offset, length);
        return true;
    }

    private boolean toGroup(int kind, DirectBuffer frame, int offset, int length) {
        Replica replica = shard.find(header.groupId());
        if (replica == null
                || !replica.transport.isOpenTo(header.sender())
                || !replica.transport.offer(kind, 0, frame, offset, length)) {
            return false;
        }
        GroupSleep sleep = replica.sleep();
        if (sleep != null) {
            sleep.onFrame(header.template(), header.sender());
            if (isFromLaggingCandidate(replica, frame, length)) {
                sleep.onAwaited(shard.groupConfig.electionTimeoutNs());
            }
        }
        if (!(shard.load.isBusy() && replica.isWaiting() && canWait(replica, frame, length))) {
            shard.queue.add(replica);
        }
        return true;
    }

    private boolean isFromLaggingCandidate(Replica replica, DirectBuffer frame, int length) {
        if (header.template() != VoteRequestDecoder.TEMPLATE_ID
                || !HostLinks.hasBlock(header, VoteRequestDecoder.BLOCK_LENGTH, length)) {
            return false;
        }
        vote.wrap(frame, header.bodyOffset(), header.blockLength(), header.version());
        RaftView raft = Objects.requireNonNull(replica.loop()).raft();
        long lastTerm = raft.termAt(raft.lastIndex());
        return vote.lastLogTerm() == lastTerm ? vote.lastLogIndex() < raft.lastIndex() : vote.lastLogTerm() < lastTerm;
    }

    /** Whether a frame needs no turn of its own: a divergence check, or the acknowledgement of what is committed already. */
    private boolean canWait(Replica replica, DirectBuffer frame, int length) {
        if (header.template() != AppendReplyDecoder.TEMPLATE_ID
                || !HostLinks.hasBlock(header, AppendReplyDecoder.appliedIndexEncodingOffset(), length)) {
            return header.template() == CheckReportDecoder.TEMPLATE_ID;
        }
        reply.wrap(frame, header.bodyOffset(), header.blockLength(), header.version());
        return reply.resultRaw() == AppendResult.ACCEPTED.value()
                && reply.matchIndex()
                        == Objects.requireNonNull(replica.loop()).raft().commitIndex();
    }

    private boolean onSleep(DirectBuffer frame, int length) {
        if (!isFromHost() || !HostLinks.hasBlock(header, GroupSleepDecoder.BLOCK_LENGTH, length)) {
            return false;
        }
        asleep.wrap(frame, header.bodyOffset(), header.blockLength(), header.version());
        Replica replica = shard.find(asleep.groupId());
        GroupSleep sleep = replica == null ? null : replica.sleep();
        if (replica == null || sleep == null) {
            return false;
        }
        sleep.onLeaderAsleep(header.sender(), header.senderIncarnation(), asleep.term(), asleep.index());
        shard.queue.add(replica);
        return true;
    }

    @Override
    public void onClientFrame(long link, DirectBuffer frame, int offset, int length) {
        if (StatusFrames.isRequest(frame, offset, length)) {
            status.onRequest(link, StatusFrames.nonceOf(frame, offset), StatusFrames.groupOf(frame, offset));
        } else if (!header.wrap(frame, offset, length)) {
            fromClientToGroup(link, frame, offset, length);
        } else if (refusesVersion()) {
            dropped++;
        } else if (header.template() == LogEndsRequestDecoder.TEMPLATE_ID) {
            logEnds.onRequest(link, header, frame, length);
        } else {
            fromClientToGroup(link, frame, offset, length);
        }
    }

    /** The keep-alives of all the client's groups wait behind its long frame. One heartbeat answers them all (Rule 31). */
    @Override
    public void onClientProgress(long link) {
        Client client = clients.get(link);
        if (client == null) {
            return;
        }
        long nowNs = shard.hosts.nowNs();
        if (!client.isInFrame) {
            client.isInFrame = true;
            client.answeredAtNs = nowNs;
        } else if (nowNs - client.answeredAtNs >= shard.groupConfig.heartbeatIntervalNs()) {
            client.answeredAtNs = nowNs;
            shard.hosts.sendHeartbeatToClient(link);
        }
    }

    private void fromClientToGroup(long link, DirectBuffer frame, int offset, int length) {

        boolean hasHeader = header.wrap(frame, offset, length);
        Replica replica = hasHeader ? shard.find(header.groupId()) : null;
        if (hasHeader && (replica == null || replica.hasEnded())) {
            absent.answer(link, header);
        }
        Client client = clients.computeIfAbsent(link, (long unused) -> new Client());
        Principal principal = Principal.of(shard.setup.transport(), link, client.principal);
        client.principal = principal;
        client.isInFrame = false;
        // Whether that member was removed is not known yet. The client asks again.
        boolean isTooEarly = principal != null && principal.member() != 0 && !shard.security.knowsHosts();
        if (replica == null || isTooEarly || !replica.transport.offerClient(link, principal, frame, offset, length)) {
            dropped++;
            return;
        }
        if (client.groups.add(header.groupId())
                && client.groups.size() > 2 * shard.replicas().size()) {
            client.groups.removeIfInt(groupId -> shard.find(groupId) == null);
        }
        if (replica.sleep() instanceof GroupSleep sleep) {
            sleep.onAwaited(shard.groupConfig.electionTimeoutNs());
        }
        shard.queue.add(replica);
    }

    @Override
    public void onClientGone(long link) {
        Client client = clients.remove(link);
        if (client != null) {
            client.groups.forEachInt(groupId -> {
                Replica replica = shard.find(groupId);
                if (replica != null && replica.transport.offer(GroupTransport.CLIENT_GONE, link, NOTHING, 0, 0)) {
                    shard.queue.addPaced(replica);
                }
            });
        }
    }
}
