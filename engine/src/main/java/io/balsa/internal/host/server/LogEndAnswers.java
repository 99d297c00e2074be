package io.balsa.internal.host.server;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.NodeStatus;
import io.balsa.codec.LogEndsReplyEncoder;
import io.balsa.codec.LogEndsRequestDecoder;
import io.balsa.internal.core.RaftView;
import io.balsa.internal.host.LogEnds;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.runtime.LoopView;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/** Answers requests for {@link LogEnds}, without giving a replica a turn. A page bounds the work of one request. Shard thread. */
final class LogEndAnswers {
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
    private final LogEndsRequestDecoder request = new LogEndsRequestDecoder();
    private final LogEndsReplyEncoder reply = new LogEndsReplyEncoder();
    private final Shard shard;

    LogEndAnswers(Shard shard) {
        this.shard = shard;
    }

    /** Whoever may ask for the status may ask this. */
    void onRequest(long link, ReceivedFrame header, DirectBuffer bytes, int length) {
        LoopView catalogue = shard.catalogueLoop();
        if (catalogue == null
                || !shard.hosts.isOfCluster(header)
                || !HostLinks.hasBlock(header, LogEndsRequestDecoder.BLOCK_LENGTH, length)
                || !shard.security.mayRead(link)) {
            return;
        }
        request.wrap(bytes, header.bodyOffset(), header.blockLength(), header.version());
        catalogue.raft().envelope().write(frame, 0, LogEndsReplyEncoder.TEMPLATE_ID, LogEndsReplyEncoder.BLOCK_LENGTH);
        page(request.afterGroupId(), request.knownDigest())
                .writeTo(reply.wrap(frame, Envelope.LENGTH).nonce(request.nonce()));
        shard.setup.transport().reply(link, frame, 0, reply.limit());
    }

    private LogEnds page(int afterGroupId, long knownDigest) {
        int left = LogEnds.capacity(
                Math.min(Envelope.USUAL_FRAME_LENGTH, shard.setup.transport().maxFrameLength()));
        Map<Integer, LogEnds.Log> logs = new HashMap<>();
        int groupId = afterGroupId;
        for (; left > 0 && shard.catalogue.after(groupId) instanceof Catalogue.Entry group; left--) {
            groupId = group.spec().id();
            if (shard.find(groupId) instanceof Replica replica && logOf(replica) instanceof LogEnds.Log log) {
                logs.put(groupId, log);
            }
        }
        long digest = LogEnds.digestOf(logs);
        return new LogEnds(shard.hosts.self(), left > 0 ? 0 : groupId, digest, digest == knownDigest ? Map.of() : logs);
    }

    /** Null unless the replica is between turns, and counts towards a simple majority. */
    private LogEnds.@Nullable Log logOf(Replica replica) {
        LoopView loop = replica.loop();
        if (loop == null || replica.hasEnded() || replica.isBlocked) {
            return null;
        }
        RaftView raft = loop.raft();
        Membership members = raft.membership();
        if (members.isJoint()
                || !(members.find(shard.hosts.self()) instanceof Member self)
                || !members.voters().contains(self)) {
            return null;
        }
        List<SnapshotHead> snapshots =
                replica.journal.snapshots() instanceof SnapshotStore store ? store.list() : List.of();
        return new LogEnds.Log(
                raft.lastIndex(),
                raft.termAt(raft.lastIndex()),
                raft.envelope().history().id(),
                snapshots.isEmpty() ? 0 : snapshots.getFirst().index(),
                members.voters().size(),
                loop.divergence().state() == NodeStatus.Divergence.State.DISPUTED);
    }
}
