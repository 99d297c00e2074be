package io.balsa.internal.host.server;

import io.balsa.api.Member;
import io.balsa.api.Reason;
import io.balsa.codec.ClientHelloDecoder;
import io.balsa.codec.GoodbyeEncoder;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.internal.runtime.LoopView;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** Answers a client whose group has no running replica on this host, so that it tries the next host at once and can tell its callers why. Shard thread. */
final class AbsentReplicas {
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[Envelope.LENGTH + GoodbyeEncoder.BLOCK_LENGTH]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder().wrap(frame, 0);
    private final GoodbyeEncoder goodbye = new GoodbyeEncoder().wrap(frame, Envelope.LENGTH);
    private final Shard shard;

    AbsentReplicas(Shard shard) {
        this.shard = shard;
    }

    /** Only a hello is answered. Every client that waits sends them, and they are longer than the answer. */
    void answer(long link, ReceivedFrame received) {
        if (received.template() != ClientHelloDecoder.TEMPLATE_ID
                || !received.isWhole(ReceivedFrame.Speaker.CLIENT)
                || !shard.hosts.isOfCluster(received)
                || received.groupId() <= 0) {
            return;
        }
        int groupId = received.groupId();
        Replica replica = shard.find(groupId);
        if (shard.catalogue.isDeleted(groupId)) {
            send(link, groupId, Reason.GROUP_DELETED.code(), 0);
        } else if (replica == null && shard.catalogue.wasCreated(groupId)) {
            send(link, groupId, 0, 0);
        } else if (replica != null && replica.hasEnded() && !replica.isCatalogue()) {
            LoopView loop = replica.loop();
            List<Integer> voters = loop == null
                    ? replica.spec.founders()
                    : loop.raft().membership().voters().stream().map(Member::id).toList();
            send(link, groupId, voters.contains(shard.hosts.self()) ? Reason.GROUP_STOPPED.code() : 0, voters.size());
        }
    }

    private void send(long link, int groupId, int reason, int voters) {
        LoopView loop = shard.catalogueLoop();
        if (loop != null && shard.security.mayRead(link)) {
            loop.raft().envelope().write(frame, 0, GoodbyeEncoder.TEMPLATE_ID, GoodbyeEncoder.BLOCK_LENGTH);
            header.groupId(groupId);
            goodbye.reason(reason).voters(voters);
            shard.setup.transport().reply(link, frame, 0, frame.capacity());
        }
    }
}
