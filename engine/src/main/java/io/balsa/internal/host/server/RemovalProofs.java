package io.balsa.internal.host.server;

import io.balsa.codec.BooleanType;
import io.balsa.codec.MembershipAnswerDecoder;
import io.balsa.codec.MembershipAnswerEncoder;
import io.balsa.codec.MembershipQueryDecoder;
import io.balsa.codec.MembershipQueryEncoder;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Asks the leader of a group whether this host's replica has left it, and answers the same question of other hosts (Rule 68). A replica
 * that had ended before it asked cannot catch up, so no later change can add it either. Shard thread.
 */
final class RemovalProofs {
    private static final long NS_PER_SECOND = 1_000_000_000;

    private final UnsafeBuffer frame =
            new UnsafeBuffer(new byte[Envelope.LENGTH + MembershipAnswerEncoder.BLOCK_LENGTH]);
    private final Shard shard;
    /** By group id; those that are due come first. */
    private final SequencedMap<Integer, Query> queries = new LinkedHashMap<>();

    private long sendAtNs;

    enum Answer {
        NONE,
        MEMBER,
        EXCLUDED
    }

    private static final class Query {
        final int groupId;
        final boolean hasEnded;
        final Runnable onAnswer;
        final long nonce;
        long dueAtNs;
        Answer answer = Answer.NONE;

        Query(int groupId, boolean hasEnded, Runnable onAnswer, long nonce, long dueAtNs) {
            this.groupId = groupId;
            this.hasEnded = hasEnded;
            this.onAnswer = onAnswer;
            this.nonce = nonce;
            this.dueAtNs = dueAtNs;
        }
    }

    RemovalProofs(Shard shard) {
        this.shard = shard;
        sendAtNs = shard.nowNs();
    }

    /**
     * The answer so far. The first call begins to ask, and that goes on until the replica is excluded.
     *
     * @param hasEnded whether the replica has; an answer from while it ran does not count then
     * @param onAnswer called when the answer changes
     */
    Answer ask(int groupId, boolean hasEnded, Runnable onAnswer) {
        Query query = queries.get(groupId);
        if (query == null || query.hasEnded != hasEnded) {
            long nonce = shard.setup.clocks().random().getAsLong();
            query = new Query(groupId, hasEnded, onAnswer, nonce, shard.hosts.nowNs());
            queries.putFirst(groupId, query);
        }
        return query.answer;
    }

    boolean isAsking(int groupId) {
        return queries.containsKey(groupId);
    }

    /** The replica stays, or is gone. */
    void forget(int groupId) {
        queries.remove(groupId);
    }

    /** Once a round. Each query wakes a group, so they leave at the wake rate. */
    void poll(long nowNs) {
        if (queries.isEmpty() || nowNs - sendAtNs < 0) {
            return;
        }
        long intervalNs = shard.groupConfig.heartbeatIntervalNs();
        sendAtNs = nowNs + intervalNs;
        for (long left = Math.max(1, shard.hostConfig.wakeRate() * intervalNs / NS_PER_SECOND); left > 0; left--) {
            Query query = queries.firstEntry().getValue();
            if (nowNs - query.dueAtNs < 0) {
                return;
            }
            query.dueAtNs = nowNs + shard.groupConfig.electionTimeoutNs();
            queries.putLast(query.groupId, query);
            if (query.answer != Answer.EXCLUDED) {
                send(query);
            }
        }
    }

    /** A replica that has left knows no leader. */
    private void send(Query query) {
        Catalogue.Entry group = shard.catalogue.find(query.groupId);
        List<Integer> placed = group == null ? List.of() : group.hosts();
        new MembershipQueryEncoder()
                .wrap(frame, Envelope.LENGTH)
                .nonce(query.nonce)
                .groupId(query.groupId);
        Stream.concat(placed.stream(), shard.catalogue.moves().sourcesOf(query.groupId).stream())
                .filter(shard.hosts::isPeer)
                .forEach(host -> shard.hosts.send(
                        host, frame, MembershipQueryEncoder.TEMPLATE_ID, MembershipQueryEncoder.BLOCK_LENGTH));
    }

    /** @return false if the frame is damaged, or not from a host of the catalogue */
    boolean onQuery(ReceivedFrame header, DirectBuffer buffer, int length) {
        if (!isSound(header, MembershipQueryDecoder.BLOCK_LENGTH, length)) {
            return false;
        }
        MembershipQueryDecoder query =
                new MembershipQueryDecoder().wrap(buffer, header.bodyOffset(), header.blockLength(), header.version());
        int host = header.sender();
        int groupId = query.groupId();
        long nonce = query.nonce();
        shard.membershipReads.read(groupId, host, nonce, leader -> {
            // This includes those that catch up for a change, whose acknowledgements the leader may still count.
            boolean isMember = leader.membership().find(host) != null;
            new MembershipAnswerEncoder()
                    .wrap(frame, Envelope.LENGTH)
                    .nonce(nonce)
                    .groupId(groupId)
                    .excluded(isMember ? BooleanType.FALSE : BooleanType.TRUE);
            shard.hosts.send(host, frame, MembershipAnswerEncoder.TEMPLATE_ID, MembershipAnswerEncoder.BLOCK_LENGTH);
        });
        return true;
    }

    /** @return as {@link #onQuery} */
    boolean onAnswer(ReceivedFrame header, DirectBuffer buffer, int length) {
        if (!isSound(header, MembershipAnswerDecoder.BLOCK_LENGTH, length)) {
            return false;
        }
        MembershipAnswerDecoder received =
                new MembershipAnswerDecoder().wrap(buffer, header.bodyOffset(), header.blockLength(), header.version());
        Answer answer = received.excludedRaw() == BooleanType.TRUE.value() ? Answer.EXCLUDED : Answer.MEMBER;
        Query query = queries.get(received.groupId());
        if (query != null && query.nonce == received.nonce() && query.answer != answer) {
            query.answer = answer;
            query.onAnswer.run();
        }
        return true;
    }

    private boolean isSound(ReceivedFrame header, int blockLength, int length) {
        return HostLinks.hasBlock(header, blockLength, length)
                && header.receiver() == shard.hosts.self()
                && shard.hosts.isPeer(header.sender());
    }
}
