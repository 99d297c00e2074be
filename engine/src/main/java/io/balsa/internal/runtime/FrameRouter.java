package io.balsa.internal.runtime;

import io.balsa.codec.AppendReplyDecoder;
import io.balsa.codec.BackfillReplyDecoder;
import io.balsa.codec.BackfillRequestDecoder;
import io.balsa.codec.CheckReportDecoder;
import io.balsa.codec.ClientHelloDecoder;
import io.balsa.codec.ClockNoticeDecoder;
import io.balsa.codec.CodeReportDecoder;
import io.balsa.codec.FeedPageDecoder;
import io.balsa.codec.FeedRequestDecoder;
import io.balsa.codec.GoodbyeDecoder;
import io.balsa.codec.HistoryNoticeDecoder;
import io.balsa.codec.PauseReplyDecoder;
import io.balsa.codec.PauseRequestDecoder;
import io.balsa.codec.ReadIndexReplyDecoder;
import io.balsa.codec.ReadIndexRequestDecoder;
import io.balsa.codec.ReadmissionDecoder;
import io.balsa.codec.ReadmissionReplyDecoder;
import io.balsa.codec.RepairReplyDecoder;
import io.balsa.codec.RepairRequestDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RequestsDecoder;
import io.balsa.codec.ResolveDisputeDecoder;
import io.balsa.codec.SnapshotChunkDecoder;
import io.balsa.codec.SnapshotOfferDecoder;
import io.balsa.codec.SnapshotRequestDecoder;
import io.balsa.codec.SnapshotUnavailableDecoder;
import io.balsa.codec.SnapshotWantedDecoder;
import io.balsa.codec.TakeSnapshotDecoder;
import io.balsa.codec.VoteReplyDecoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.divergence.DivergenceMonitor;
import io.balsa.internal.divergence.ResolveReply;
import io.balsa.internal.feed.Feed;
import io.balsa.internal.membership.Generations;
import io.balsa.internal.peer.PortWatch;
import io.balsa.internal.repair.Repairer;
import io.balsa.internal.request.Authorizer;
import io.balsa.internal.request.Clients;
import io.balsa.internal.request.ClockMonitor;
import io.balsa.internal.request.Forwards;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.request.PendingEntries;
import io.balsa.internal.request.Proposals;
import io.balsa.internal.request.Queries;
import io.balsa.internal.request.ReadGrants;
import io.balsa.internal.request.Requester;
import io.balsa.internal.request.SessionMessages;
import io.balsa.internal.wire.FrameReceiver;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.internal.wire.StatusFrames;
import io.balsa.node.Counter;
import io.balsa.node.DropReason;
import io.balsa.node.LoopCounters;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/** Passes each received frame through {@link Admission}, and dispatches it to its handler. Loop thread. */
final class FrameRouter implements FrameReceiver {
    private final ReadIndexRequestDecoder readIndexRequest = new ReadIndexRequestDecoder();
    private final ReadIndexReplyDecoder readIndexReply = new ReadIndexReplyDecoder();
    private final RequestsDecoder requests = new RequestsDecoder();
    private final RepliesDecoder replies = new RepliesDecoder();
    private final SnapshotOfferDecoder snapshotOffer = new SnapshotOfferDecoder();
    private final SnapshotRequestDecoder snapshotRequest = new SnapshotRequestDecoder();
    private final SnapshotChunkDecoder snapshotChunk = new SnapshotChunkDecoder();
    private final ClientHelloDecoder hello = new ClientHelloDecoder();
    private final Raft raft;
    private final Admission admission;
    private final ReceivedFrame received;
    private final LoopCounters counters;
    private final Proposals proposals;
    private final Forwards forwards;
    private final Queries queries;
    private final ReadGrants grants;
    private final Clients clients;
    private final SessionMessages messages;
    private final PendingEntries pending;
    private final ClockMonitor clocks;
    private final @Nullable NodeSnapshots snapshots;
    private final Feed feed;
    private final DivergenceMonitor divergence;

    final HistoryNotices histories;
    private final LongFrames longFrames;
    private final RemovedMembers removed;
    private final Authorizer authorizer;
    final StatusAnswers status;
    private final @Nullable Repairer repairer;
    private final LoopContext context;
    /** Null for a group, whose host watches the ports. */
    @Nullable
    PortWatch leaderPort;
    /** Made on demand, because a host has very many loops. */
    private @Nullable RemoteSnapshots remoteSnapshots;

    FrameRouter(LoopParts parts, StatusAnswers status) {
        this.raft = parts.raft;
        this.admission = parts.admission;
        this.status = status;
        this.received = admission.admitted();
        this.counters = parts.counters;
        this.proposals = parts.proposals;
        this.forwards = parts.forwards;
        this.queries = parts.queries;
        this.grants = parts.grants;
        this.clients = parts.clients;
        this.messages = parts.messages;
        this.pending = parts.pending;
        this.clocks = parts.clocks;
        this.snapshots = parts.snapshots;
        this.feed = parts.feed;
        this.divergence = parts.applier.divergence;
        this.histories = new HistoryNotices(parts.context, parts.journal);
        this.longFrames = new LongFrames(raft, snapshots);
        this.removed = new RemovedMembers(raft);
        this.authorizer = parts.context.authorizer();
        this.repairer = parts.repairer;
        this.context = parts.context;
    }

    @Override
    public void onPeerFrame(DirectBuffer frame, int offset, int length) {
        counters.add(Counter.FRAMES, 1);
        int template = admitPeer(frame, offset, length);
        if (template >= 0) {
            longFrames.onWhole(received, frame, length);
            divergence.onHeard(received.sender(), received.senderIncarnation());
            onSenderRunning();
        }
        switch (template) {
            case -1 -> {}
            case RequestsDecoder.TEMPLATE_ID -> onForwarded(frame);
            case RepliesDecoder.TEMPLATE_ID ->
                forwards.onReplies(
                        received.sender(),
                        replies.wrap(frame, received.bodyOffset(), received.blockLength(), received.version()));
            case ReadIndexRequestDecoder.TEMPLATE_ID -> onReadQuestion(frame);
            case ReadIndexReplyDecoder.TEMPLATE_ID -> onReadIndex(frame);
            case SnapshotOfferDecoder.TEMPLATE_ID -> onSnapshot(frame);
            case SnapshotRequestDecoder.TEMPLATE_ID, SnapshotChunkDecoder.TEMPLATE_ID -> onSnapshot(frame);
            case SnapshotWantedDecoder.TEMPLATE_ID, SnapshotUnavailableDecoder.TEMPLATE_ID -> onSnapshot(frame);
            case BackfillRequestDecoder.TEMPLATE_ID, BackfillReplyDecoder.TEMPLATE_ID -> onSnapshot(frame);
            case PauseRequestDecoder.TEMPLATE_ID, PauseReplyDecoder.TEMPLATE_ID -> onSnapshot(frame);
            case ReadmissionDecoder.TEMPLATE_ID, ReadmissionReplyDecoder.TEMPLATE_ID ->
                raft.members().onReadmission(received, frame);
            case AppendReplyDecoder.TEMPLATE_ID, VoteReplyDecoder.TEMPLATE_ID -> {
                clocks.onReply(received, frame);
                raft.onMessage(frame, offset, length);
            }
            case RepairRequestDecoder.TEMPLATE_ID, RepairReplyDecoder.TEMPLATE_ID -> onRepair(frame);
            case CodeReportDecoder.TEMPLATE_ID -> proposals.upgrades().onReport(received, frame);
            case ClockNoticeDecoder.TEMPLATE_ID -> clocks.onNotice(received, frame);
            case FeedRequestDecoder.TEMPLATE_ID, FeedPageDecoder.TEMPLATE_ID -> feed.onMemberFrame(received, frame);
            case CheckReportDecoder.TEMPLATE_ID -> divergence.onReport(received, frame);
            default -> raft.onMessage(frame, offset, length);
        }
    }

    private void onSenderRunning() {
        if (leaderPort != null) {
            leaderPort.onHeard(
                    received.sender(), Generations.addressOf(received.senderIncarnation(), received.senderOrigin()));
        }
    }

    private void onForwarded(DirectBuffer frame) {
        proposals.onMember(received.sender(), requests(frame));
        raft.onCallsOf(received.sender());
    }

    private void onReadQuestion(DirectBuffer frame) {
        readIndexRequest.wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
        boolean isOpponent = divergence.isUndecided() && divergence.isOpponent(received.sender());
        grants.onQuestion(received.sender(), readIndexRequest.correlationId(), isOpponent);
        raft.onCallsOf(received.sender());
    }

    private void onReadIndex(DirectBuffer frame) {
        readIndexReply.wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
        if (readIndexReply.correlationId() < 0 && status.standby != null) {
            status.standby.onReadIndex(readIndexReply.correlationId(), readIndexReply.readIndex());
        } else {
            queries.onReadIndex(readIndexReply.correlationId(), readIndexReply.readIndex());
        }
    }

    private int admitPeer(DirectBuffer frame, int offset, int length) {
        int template = histories.isStopped() ? -1 : admission.admitPeer(frame, offset, length);
        if (template == Admission.FROM_FORMER_CLUSTER) {
            histories.onFormerCluster(received.sender(), received.history());
            return -1;
        }
        if (template == HistoryNoticeDecoder.TEMPLATE_ID) {
            // Also from a removed member: a cluster may have given up on the learners that replace it.
            histories.onNotice(received, frame);
            return -1;
        }
        if (template >= 0 && !removed.admits(received.sender(), template)) {
            counters.dropped(DropReason.SENDER);
            return -1;
        }
        return template;
    }

    @Override
    public void onPeerProgress(DirectBuffer frame, int offset, int length) {
        if (!histories.isStopped() && admission.admitPart(frame, offset, length)) {
            longFrames.onPart(received, frame);
            onSenderRunning();
        }
    }

    @Override
    public void onClientProgress(long clientLink) {
        clients.onProgress(clientLink);
    }

    private void onRepair(DirectBuffer frame) {
        if (repairer == null) {
            counters.dropped(DropReason.TEMPLATE);
        } else {
            repairer.onMessage(received, frame);
        }
    }

    private void onSnapshot(DirectBuffer frame) {

        if (snapshots == null) {
            counters.dropped(DropReason.TEMPLATE);
            return;
        }
        int body = received.bodyOffset();
        int block = received.blockLength();
        switch (received.template()) {
            case SnapshotOfferDecoder.TEMPLATE_ID ->
                snapshots.onOffer(received.sender(), snapshotOffer.wrap(frame, body, block, received.version()));
            case SnapshotRequestDecoder.TEMPLATE_ID ->
                snapshots.onRequest(received.sender(), snapshotRequest.wrap(frame, body, block, received.version()));
            case SnapshotWantedDecoder.TEMPLATE_ID, SnapshotUnavailableDecoder.TEMPLATE_ID ->
                snapshots.onLostState(received, frame);
            case BackfillRequestDecoder.TEMPLATE_ID, BackfillReplyDecoder.TEMPLATE_ID ->
                snapshots.backfills.onFrame(received, frame);
            case PauseRequestDecoder.TEMPLATE_ID, PauseReplyDecoder.TEMPLATE_ID ->
                snapshots.taker.onPauseFrame(received, frame, context.clock().nowNs());
            default -> snapshots.onChunk(received.sender(), snapshotChunk.wrap(frame, body, block, received.version()));
        }
    }

    @Override
    public void onClientFrame(long clientLink, DirectBuffer frame, int offset, int length) {
        counters.add(Counter.FRAMES, 1);
        if (!authorizer.authenticate(clientLink)) {
            counters.dropped(DropReason.CLIENT);
            return;
        }
        if (StatusFrames.isRequest(frame, offset, length)) {
            status.onRequest(clientLink, StatusFrames.nonceOf(frame, offset));
            return;
        }
        switch (histories.isStopped() ? -1 : admission.admitClient(frame, offset, length)) {
            case RequestsDecoder.TEMPLATE_ID -> onClientRequests(clientLink, frame);
            case ClientHelloDecoder.TEMPLATE_ID -> onHello(clientLink, frame);
            case GoodbyeDecoder.TEMPLATE_ID -> onGoodbye(clientLink);
            case FeedRequestDecoder.TEMPLATE_ID -> onFeedRequest(clientLink, frame);
            case TakeSnapshotDecoder.TEMPLATE_ID -> onTakeSnapshot(clientLink, frame);
            case ResolveDisputeDecoder.TEMPLATE_ID -> onResolveDispute(clientLink, frame);
            case Admission.HELLO_TO_ANOTHER_CLUSTER -> clients.onStranger(clientLink, length);
            default -> {}
        }
    }

    private void onTakeSnapshot(long clientLink, DirectBuffer frame) {
        remoteSnapshots = remoteSnapshots == null ? new RemoteSnapshots(context, snapshots) : remoteSnapshots;
        remoteSnapshots.onRequest(clientLink, received, frame);
    }

    private void onResolveDispute(long clientLink, DirectBuffer frame) {
        ResolveDisputeDecoder request = new ResolveDisputeDecoder()
                .wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
        String refusal = authorizer.refusalOfOperator(clientLink);
        ResolveReply answer = refusal == null
                ? divergence.resolution.onRequest(request.token())
                : ResolveReply.refused(raft.envelope().nodeId(), refusal);
        ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        int length = StatusFrames.writeReply(reply, raft.envelope(), request.nonce(), answer.values());
        context.transport().reply(clientLink, reply, 0, length);
    }

    private void onHello(long clientLink, DirectBuffer frame) {
        hello.wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
        if (clients.onHello(clientLink, hello)) {
            messages.onHello(clientLink, hello);
        }
    }

    @Override
    public void onClientGone(long clientLink) {
        onGoodbye(clientLink);
        clients.onGone(clientLink);
    }

    private void onGoodbye(long clientLink) {
        clients.remove(clientLink);
        messages.remove(clientLink);
        feed.onClientGone(clientLink);
        pending.removeSource(Requester.CLIENT, clientLink);
    }

    private void onClientRequests(long clientLink, DirectBuffer frame) {
        if (clients.find(clientLink) == null) {
            counters.dropped(DropReason.CLIENT);
        } else {
            proposals.onClient(clientLink, clients.seenFrom(clientLink), requests(frame));
        }
    }

    private void onFeedRequest(long clientLink, DirectBuffer frame) {
        if (clients.find(clientLink) == null) {
            counters.dropped(DropReason.CLIENT);
        } else {
            feed.onClientRequest(clientLink, received, frame);
        }
    }

    private RequestsDecoder requests(DirectBuffer frame) {
        return requests.wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
    }
}
