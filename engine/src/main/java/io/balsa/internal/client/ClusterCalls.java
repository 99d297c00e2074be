package io.balsa.internal.client;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.ClusterReplyDecoder;
import io.balsa.codec.ClusterRequestEncoder;
import io.balsa.codec.ClusterRequestKind;
import io.balsa.codec.MemberChange;
import io.balsa.config.Address;
import io.balsa.internal.membership.MembershipCodec;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Calls about the cluster itself, of a node and of a client alike. Rare, so they allocate. Any thread. */
public final class ClusterCalls {
    /** The target of a request for the members that asks for the version instead. */
    public static final int FOR_VERSION = 1;

    /** For so long a client relies on an answer that a version is not in force. */
    private static final long RECHECK_NS = 100_000_000;

    private final CallForms calls;

    /** What the leader has told a client. */
    private record Answer(int getAsInt, long atNs) implements IntSupplier {}

    public ClusterCalls(CallForms calls) {
        this.calls = calls;
    }

    /** As {@link io.balsa.api.StateMachineCalls#isInForce}. */
    boolean isInForce(int version) {
        CallQueue queue = calls.queue;
        IntSupplier source = queue.versionInForce;
        int known = source == null ? 0 : source.getAsInt();
        if (known < version
                && (source == null || (source instanceof Answer last && queue.nowNs() - last.atNs >= RECHECK_NS))) {
            known = Math.max(known, askForVersion());
            queue.versionInForce = new Answer(known, queue.nowNs());
        }
        return known >= version;
    }

    /** 0 without an answer, and from a leader of 0.10.0, which answers with the members. */
    private int askForVersion() {
        DirectBuffer request = encode(MembershipChange.from(0), ClusterRequestKind.MEMBERS, FOR_VERSION);
        Outcome outcome =
                calls.callAndWait(CallForms.CLUSTER, request, 0, request.capacity(), calls.defaultTimeoutNs());
        return outcome instanceof Outcome.Applied applied && applied.resultLength() == Integer.BYTES
                ? new UnsafeBuffer(applied.result()).getInt(0, ClusterReplyDecoder.BYTE_ORDER)
                : 0;
    }

    /** Asks the leader for the members. */
    public CompletableFuture<ClusterOutcome> members(Duration timeout) {
        return call(MembershipChange.from(0), ClusterRequestKind.MEMBERS, 0, timeout);
    }

    /** Has the leader change the members. @throws IllegalArgumentException when an address is none */
    public CompletableFuture<ClusterOutcome> change(MembershipChange change, Duration timeout) {
        change.members().forEach(member -> Address.parse(member.address()));
        change.learners().forEach(learner -> Address.parse(learner.address()));
        if (!change.demoted().isEmpty()) {
            return call(change, ClusterRequestKind.CHANGE_WITH_DEMOTION, 0, timeout);
        }
        boolean isPlain = change.learners().isEmpty() && change.promoted().isEmpty();
        return call(change, isPlain ? ClusterRequestKind.CHANGE : ClusterRequestKind.CHANGE_OF_LEARNERS, 0, timeout);
    }

    /** Has the leader hand over; to the best when {@code target} is 0. */
    public CompletableFuture<ClusterOutcome> transfer(int target, Duration timeout) {
        return call(MembershipChange.from(0), ClusterRequestKind.TRANSFER, target, timeout);
    }

    /** Has the leader take a member in again as a new life. */
    public CompletableFuture<ClusterOutcome> readmit(int member, Duration timeout) {
        return call(MembershipChange.from(0), ClusterRequestKind.READMIT, member, timeout);
    }

    /** Has the leader set the cluster time back to the clock of the majority. */
    public CompletableFuture<ClusterOutcome> resetTime(boolean keepDeadlines, Duration timeout) {
        return call(MembershipChange.from(0), ClusterRequestKind.RESET_TIME, keepDeadlines ? 1 : 0, timeout);
    }

    /** Has the leader set or end the hold on upgrades. */
    public CompletableFuture<ClusterOutcome> holdUpgrade(boolean isHeld, Duration timeout) {
        return call(MembershipChange.from(0), ClusterRequestKind.HOLD_UPGRADE, isHeld ? 1 : 0, timeout);
    }

    private CompletableFuture<ClusterOutcome> call(
            MembershipChange change, ClusterRequestKind kind, int target, Duration timeout) {
        DirectBuffer request = encode(change, kind, target);
        return calls.call(CallForms.CLUSTER, request, 0, request.capacity(), timeout.toNanos())
                .thenApply(ClusterCalls::outcomeOf);
    }

    private static DirectBuffer encode(MembershipChange change, ClusterRequestKind kind, int target) {
        ExpandableArrayBuffer payload = new ExpandableArrayBuffer();
        ClusterRequestEncoder request = new ClusterRequestEncoder()
                .wrap(payload, 0)
                .kind(kind)
                .fromIndex(change.fromIndex())
                .target(target);
        ClusterRequestEncoder.MemberEncoder group =
                request.memberCount(change.members().size()
                        + change.removed().size()
                        + change.learners().size()
                        + change.promoted().size()
                        + change.demoted().size());
        change.members().forEach(member -> put(group, member, MemberChange.PUT));
        change.removed().forEach(id -> put(group, id, MemberChange.REMOVE));
        change.learners().forEach(learner -> put(group, learner, MemberChange.LEARN));
        change.promoted().forEach(id -> put(group, id, MemberChange.PROMOTE));
        change.demoted().forEach(id -> put(group, id, MemberChange.DEMOTE));
        return new UnsafeBuffer(payload, 0, request.limit());
    }

    /** Whether the payload of such a call only asks for the members, so that it can be sent any number of times. */
    public static boolean asksForMembers(DirectBuffer payload, int offset, int length) {
        return length >= ClusterRequestEncoder.BLOCK_LENGTH
                && payload.getByte(offset + ClusterRequestEncoder.kindEncodingOffset())
                        == ClusterRequestKind.MEMBERS.value();
    }

    private static void put(ClusterRequestEncoder.MemberEncoder group, Member member, MemberChange change) {
        group.next().id(member.id()).priority(member.priority()).change(change).address(member.address());
    }

    private static void put(ClusterRequestEncoder.MemberEncoder group, int id, MemberChange change) {
        group.next().id(id).priority(0).change(change).address("");
    }

    private static ClusterOutcome outcomeOf(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied applied -> decode(applied.result());
            case Outcome.NotAppended refused ->
                new ClusterOutcome.Refused(
                        switch (refused.reason()) {
                            case OPERATE_ROLE_NEEDED -> ClusterRefusal.OPERATE_ROLE_NEEDED;
                            case REMOVED_MEMBER -> ClusterRefusal.REMOVED_MEMBER;
                            default -> ClusterRefusal.NOT_ASKED;
                        });
            case Outcome.Unknown unknown -> new ClusterOutcome.Unknown(unknown.reason());
        };
    }

    private static ClusterOutcome decode(byte[] reply) {
        UnsafeBuffer buffer = new UnsafeBuffer(reply);
        int at = ClusterReplyDecoder.BLOCK_LENGTH + ClusterReplyDecoder.configurationHeaderLength();
        if (reply.length < at || !MembershipCodec.isSound(buffer, at, reply.length - at)) {
            return new ClusterOutcome.Unknown(Reason.FAILED);
        }
        ClusterReplyDecoder decoder = new ClusterReplyDecoder()
                .wrap(buffer, 0, ClusterReplyDecoder.BLOCK_LENGTH, ClusterReplyDecoder.SCHEMA_VERSION);
        int refusal = decoder.refusal();
        if (refusal == 0) {
            return new ClusterOutcome.Done(decoder.index(), MembershipCodec.decode(buffer, at), decoder.leaderId());
        }
        return refusal <= ClusterRefusal.values().length
                ? new ClusterOutcome.Refused(ClusterRefusal.of(refusal))
                : new ClusterOutcome.Unknown(Reason.FAILED);
    }
}
