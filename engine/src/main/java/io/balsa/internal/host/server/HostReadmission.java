package io.balsa.internal.host.server;

import io.balsa.api.Member;
import io.balsa.codec.ReadmissionRequestDecoder;
import io.balsa.codec.ReadmissionRequestEncoder;
import io.balsa.config.RaftConfig;
import io.balsa.internal.core.RaftView;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.membership.Generations;
import io.balsa.internal.membership.KnownIncarnations.Verdict;
import io.balsa.internal.membership.OwnIncarnation;
import io.balsa.internal.runtime.LoopView;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Brings back the replicas of a host that lost its data. An operator readmits the host to the catalogue. The host then asks each group that
 * refuses its replica to readmit that too. Rule 28 makes each of these safe; the catalogue only decides which process may ask. Shard thread.
 */
final class HostReadmission {
    /** In the catalogue's journal: {@link #handledIndex} and {@link #firstNewGroup}. */
    private static final String NOTE = "readmission";

    /** Election timeouts between two searches for refused replicas, while there are none. */
    private static final int IDLE_TIMEOUTS = 8;

    private static final long NS_PER_SECOND = 1_000_000_000;

    private final UnsafeBuffer frame =
            new UnsafeBuffer(new byte[Envelope.LENGTH + ReadmissionRequestEncoder.BLOCK_LENGTH]);
    private final ReadmissionRequestEncoder encoder = new ReadmissionRequestEncoder();
    private final ReadmissionRequestDecoder decoder = new ReadmissionRequestDecoder();
    private final ArrayDeque<Replica> refused = new ArrayDeque<>();
    private final Shard shard;
    private final Replicas replicas;

    /** A wiped host that took part in a recovery applies the creation of the older groups before it applies that recovery. */
    private final int firstGroupAfterRecovery;

    /** The index of the last readmission that the catalogue here has caught up with. */
    private long handledIndex;

    /** The lost directory may have held replicas of the groups with lower ids. */
    private int firstNewGroup;

    private long askAtNs;

    HostReadmission(Shard shard, Replicas replicas) {
        this.shard = shard;
        this.replicas = replicas;
        askAtNs = shard.nowNs();
        byte[] recovery = replicas.catalogueReplica.journal.note(Catalogue.RECOVERY_NOTE);
        firstGroupAfterRecovery = recovery == null || recovery.length == 0
                ? 0
                : ByteBuffer.wrap(recovery).getInt();
        byte[] note = replicas.catalogueReplica.journal.note(NOTE);
        if (note != null && note.length > 0) {
            ByteBuffer fields = ByteBuffer.wrap(note);
            handledIndex = fields.getLong();
            firstNewGroup = fields.getInt();
        }
    }

    /** False while the other hosts refuse this one, and until its catalogue has caught up with its readmission. */
    boolean isAdmitted() {
        LoopView catalogue = shard.catalogueLoop();
        return catalogue == null || !(isRefused(catalogue) || isCatchingUp(catalogue));
    }

    private boolean isCatchingUp(LoopView catalogue) {
        long index = own(catalogue).readmittedAt();
        return index != 0 && index != handledIndex;
    }

    /**
     * What this host starts an empty replica with; null if it starts none now. It only joins the groups from before its readmission: alone, or
     * with another wiped host, it would found them again without their data.
     */
    @Nullable
    GroupSpec specOfEmptyReplica(Catalogue.Entry group) {
        int self = shard.hosts.self();
        GroupSpec spec = isAdmitted() ? shard.catalogue.specOfEmptyReplica(group, self) : null;
        if (spec == null || spec.id() >= Math.max(firstNewGroup, firstGroupAfterRecovery)) {
            return spec;
        }
        List<Integer> others = Stream.concat(group.hosts().stream(), spec.founders().stream())
                .filter(host -> host != self)
                .distinct()
                .toList();
        return others.isEmpty() ? null : new GroupSpec(spec.id(), spec.name(), spec.type(), others);
    }

    /** Once a round. */
    void poll(long nowNs) {
        LoopView catalogue = shard.catalogueLoop();
        if (catalogue == null
                || own(catalogue).generation() == 0
                || !own(catalogue).mayVote()) {
            return;
        }
        if (isCatchingUp(catalogue)
                && catalogue.appliedIndex() >= own(catalogue).readmittedAt()) {
            handledIndex = own(catalogue).readmittedAt();
            firstNewGroup = shard.catalogue.nextId();
            ByteBuffer note = ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                    .putLong(handledIndex)
                    .putInt(firstNewGroup);
            replicas.catalogueReplica.journal.keepNote(NOTE, note.array());
            replicas.onRestored();
            askAtNs = nowNs;
        }
        if (nowNs - askAtNs >= 0) {
            askAtNs = nowNs + askSome(catalogue.raft().envelope());
        }
    }

    /** Each request wakes a group, so they leave at the wake rate. @return the time until the next ones */
    private long askSome(Envelope host) {
        RaftConfig config = shard.groupConfig;
        if (refused.isEmpty() && !findRefused()) {
            return IDLE_TIMEOUTS * config.electionTimeoutNs();
        }
        long count = Math.max(1, shard.hostConfig.wakeRate() * config.heartbeatIntervalNs() / NS_PER_SECOND);
        for (long i = 0; i < count && !refused.isEmpty(); i++) {
            ask(host, refused.remove());
        }
        return refused.isEmpty() ? config.electionTimeoutNs() : config.heartbeatIntervalNs();
    }

    /** @return whether any replica cannot vote, so that it is refused or may soon be */
    private boolean findRefused() {
        boolean isAnyWaiting = false;
        for (Replica replica : replicas.all()) {
            isAnyWaiting |= cannotVoteYet(replica);
            if (isRefused(replica.loop()) && !replica.hasEnded()) {
                refused.add(replica);
            }
        }
        return isAnyWaiting;
    }

    /** A refused replica knows no leader, so all members get the request. */
    private void ask(Envelope host, Replica replica) {
        LoopView loop = Objects.requireNonNull(replica.loop());
        if (!isRefused(loop)) {
            return;
        }
        encoder.wrap(frame, Envelope.LENGTH)
                .life(own(loop).number())
                .origin(own(loop).origin())
                .groupId(replica.spec.id());
        for (Member member : loop.raft().latestMembership().all()) {
            if (member.id() != host.nodeId()) {
                host.write(
                        frame,
                        member.id(),
                        ReadmissionRequestEncoder.TEMPLATE_ID,
                        ReadmissionRequestEncoder.BLOCK_LENGTH);
                shard.setup.transport().send(member.id(), frame, 0, frame.capacity());
            }
        }
    }

    /** @return false if the request is damaged, or not from the process that the catalogue has readmitted */
    boolean onRequest(ReceivedFrame header, DirectBuffer buffer, int length) {
        LoopView catalogue = shard.catalogueLoop();
        int host = header.sender();
        if (catalogue == null
                || !HostLinks.hasBlock(header, ReadmissionRequestDecoder.BLOCK_LENGTH, length)
                || Generations.of(header.senderIncarnation()) == 0
                || !catalogue
                        .raft()
                        .envelope()
                        .lives()
                        .isCurrent(host, header.senderIncarnation(), header.senderOrigin())) {
            return false;
        }
        decoder.wrap(buffer, header.bodyOffset(), header.blockLength(), header.version());
        Replica replica = shard.find(decoder.groupId());
        if (replica != null
                && !replica.isCatalogue()
                && replica.leads()
                && !isLate(Objects.requireNonNull(replica.loop()).raft(), host)) {
            replica.hostToReadmit = host;
            shard.queue.addPaced(replica);
        }
        return true;
    }

    /** Whether the replica has taken a new generation since the request left. */
    private boolean isLate(RaftView raft, int host) {
        long life = Generations.lifeOf(raft.members().generationOf(host), Generations.startsOf(decoder.life()));
        return life > decoder.life() && raft.envelope().lives().isCurrent(host, life, decoder.origin());
    }

    /** The names of the groups in which this host has lost its vote, and not got it back yet. */
    List<String> waitingGroups() {
        if (!isAdmitted()) {
            return List.of(replicas.catalogueReplica.spec.name());
        }
        List<String> names = new ArrayList<>();
        for (Catalogue.Entry group : shard.catalogue.groups()) {
            Replica replica = shard.find(group.spec().id());
            boolean isMissing = group.spec().id() < firstNewGroup
                    && group.hosts().contains(shard.hosts.self())
                    && (replica == null || cannotVoteYet(replica));
            if (isMissing || (replica != null && isRefused(replica.loop()))) {
                names.add(group.spec().name());
            }
        }
        return names;
    }

    private static boolean cannotVoteYet(Replica replica) {
        LoopView loop = replica.loop();
        return !replica.hasEnded() && (loop == null || !own(loop).mayVote());
    }

    private static boolean isRefused(@Nullable LoopView loop) {
        return loop != null && own(loop).refusal() != Verdict.KNOWN;
    }

    private static OwnIncarnation own(LoopView loop) {
        return loop.raft().envelope().own();
    }
}
