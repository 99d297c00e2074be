package io.balsa.internal.runtime;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.Refusal;
import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.AppendReplyDecoder;
import io.balsa.codec.ClientHelloDecoder;
import io.balsa.codec.HistoryNoticeDecoder;
import io.balsa.codec.IntroductionDecoder;
import io.balsa.codec.ReadIndexReplyDecoder;
import io.balsa.codec.ReadIndexRequestDecoder;
import io.balsa.codec.ReadmissionDecoder;
import io.balsa.codec.ReadmissionReplyDecoder;
import io.balsa.codec.VoteReplyDecoder;
import io.balsa.codec.VoteRequestDecoder;
import io.balsa.internal.membership.Configurations;
import io.balsa.internal.membership.History;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.KnownIncarnations.Verdict;
import io.balsa.internal.request.ClusterVersion;
import io.balsa.internal.request.MemberVersions;
import io.balsa.internal.request.Requester;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.internal.wire.ReceivedFrame.Speaker;
import io.balsa.internal.wire.TooOldPeers;
import io.balsa.node.DropReason;
import io.balsa.node.LoopCounters;
import io.balsa.spi.Plausible;
import java.util.List;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The gate every frame passes before anything is decoded, allocated or changed for it: envelope, members, incarnations, and
 * lengths. What does not fit is counted and dropped. Loop thread.
 */
public final class Admission {
    /** Told what the envelopes of admitted and dropped frames reveal. */
    public interface Events {
        /** A member speaks from a newer life than before: what was owed to the earlier one is owed to nobody. */
        void onReborn(int nodeId);

        /** A member means an earlier life of this node, so that everything it says is dropped until it hears of this one. */
        void onMistaken(int nodeId);

        /** A node reports a history that is not this node's, and does not conflict with it: one of the two has none yet. */
        void onHistory(int nodeId, long history);

        /** A frame was dropped because its sender's log began with another bootstrap or backup. */
        void onOtherHistory(int nodeId);

        /** A node introduces itself as a member of a recovery whose history begins in that term. Comes before any refusal of the frame. */
        default void onRecovered(int nodeId, long firstTerm) {}

        /** A frame of that member was admitted. */
        void onHeard(int nodeId);

        /** A frame was dropped for who its sender is; frames on the way from an earlier life are, too. */
        void onRefused(int nodeId, Refusal why);

        /** A member knows a later life of this node, or another directory, and drops what this one says. */
        void onRefusedBy(int nodeId, Refusal why);
    }

    /** In place of a template: a client says hello to another cluster. */
    static final int HELLO_TO_ANOTHER_CLUSTER = -2;

    /** In place of a template: a cluster of another history has this node as a member, and is no part of this node's. */
    static final int FROM_FORMER_CLUSTER = -3;

    private final ReceivedFrame received = new ReceivedFrame();
    private final Envelope envelope;
    private final LoopCounters counters;
    private final Events events;
    private final MemberVersions versions = new MemberVersions();
    private @Nullable ClusterVersion clusterVersion;
    /** Made on demand, because a host has very many loops. */
    private @Nullable TooOldPeers tooOld;

    private int[] memberIds = new int[0];

    public Admission(Envelope envelope, LoopCounters counters, Events events) {
        this.envelope = envelope;
        this.counters = counters;
        this.events = events;
    }

    /** From now on, members that are older than the cluster's version are refused. */
    void require(ClusterVersion version) {
        clusterVersion = version;
    }

    /** What the members speak. */
    MemberVersions versions() {
        return versions;
    }

    /** A node that was refused in an earlier life still is, whoever answers now. */
    void tellEarlierRefusal() {
        Verdict refusal = envelope.own().refusal();
        if (refusal != Verdict.KNOWN) {
            events.onRefusedBy(Requester.NONE, refusalOf(refusal));
        }
    }

    /** This node listens to these from now on. */
    public void onMembership(Membership heard) {
        List<Member> members = heard.all();
        int[] ids = new int[members.size()];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = members.get(i).id();
        }
        memberIds = ids;
    }

    /** The template of a frame from a member, or a negative number when it was dropped. */
    public int admitPeer(DirectBuffer frame, int offset, int length) {
        if (!isForThisGroup(frame, offset, length)) {
            return -1;
        }
        if (!isOfThisHistory()) {
            return isFromFormerCluster(frame) ? FROM_FORMER_CLUSTER : -1;
        }
        int sender = received.sender();
        boolean isSelf = sender == envelope.nodeId();
        if (!isSelf && received.template() == HistoryNoticeDecoder.TEMPLATE_ID) {
            // The incarnation of a node of another history must not be noted as a member's.
            return shaped(Speaker.MEMBER);
        }
        if (!isSelf && isHeardFromAnybody(received.template())) {
            return admitIntroduction(sender, frame);
        }
        if (isSelf || !isMember(sender)) {
            events.onRefused(sender, isSelf ? Refusal.TWICE : Refusal.NO_MEMBER);
            return drop(DropReason.SENDER);
        }
        int template = shaped(Speaker.MEMBER);
        if (template < 0 || !isOfThisLife(sender)) {
            return -1;
        }
        if (clusterVersion != null && !clusterVersion.admits(sender, received.version())) {
            return drop(DropReason.SCHEMA);
        }
        events.onHeard(sender);
        return template;
    }

    /** Rule 34. Comes before the check of incarnations, so that a directory of another cluster is never noted as a member's. */
    private boolean isOfThisHistory() {
        History history = envelope.history();
        long own = history.id();
        long theirs = received.history();
        if (theirs == own || theirs == HistoryId.UNKNOWN) {
            return true;
        }
        if (!HistoryId.isSound(theirs)) {
            return refuse(DropReason.MALFORMED);
        }
        if (!HistoryId.differ(own, theirs)) {
            if (HistoryId.isCommitted(theirs)) {
                history.commit();
            }
            events.onHistory(received.sender(), theirs);
            return true;
        }
        if (!HistoryId.isCommitted(own)) {
            return true;
        }
        if (HistoryId.isCommitted(theirs)) {
            events.onOtherHistory(received.sender());
            return refuse(DropReason.CLUSTER);
        }
        // The sender has the entries of a first leader that lost. It may vote and follow, but not lead.
        return isHarmless(received.template()) || refuse(DropReason.CLUSTER);
    }

    /**
     * A sender that merely has this node in its file may be the second cluster itself. So its members must have changed through its log, or it
     * must have heard a node under this id, and send it what only members get.
     */
    private boolean isFromFormerCluster(DirectBuffer frame) {
        if (!HistoryId.isSound(received.history())
                || !HistoryId.isCommitted(received.history())
                || isMember(received.sender())) {
            return false;
        }
        return switch (received.template()) {
            case AppendEntriesDecoder.TEMPLATE_ID, VoteRequestDecoder.TEMPLATE_ID ->
                received.receiverIncarnation() != 0;
            case IntroductionDecoder.TEMPLATE_ID -> {
                // The configuration of a restore comes from a file too.
                IntroductionDecoder told = introductionIn(frame);
                yield Configurations.isChange(told.index()) && told.term() > told.firstTerm();
            }
            default -> false;
        };
    }

    private IntroductionDecoder introductionIn(DirectBuffer frame) {
        return new IntroductionDecoder().wrap(frame, received.bodyOffset(), received.blockLength(), received.version());
    }

    private static boolean isHarmless(int template) {
        return template == VoteReplyDecoder.TEMPLATE_ID
                || template == AppendReplyDecoder.TEMPLATE_ID
                || template == ReadIndexRequestDecoder.TEMPLATE_ID
                || template == ReadIndexReplyDecoder.TEMPLATE_ID;
    }

    /**
     * Whether the beginning of a frame is from a member whose frames are admitted, and has all fixed fields. Nothing is counted or learned from it,
     * because the frame passes {@link #admitPeer} when it is whole.
     */
    boolean admitPart(DirectBuffer frame, int offset, int length) {
        boolean fits = received.wrap(frame, offset, length)
                && received.isOfSchema()
                && received.isOfGroup(envelope)
                && received.receiver() == envelope.nodeId()
                && received.hasWholeBlock(Speaker.MEMBER)
                && !HistoryId.differ(envelope.history().id(), received.history())
                && isMember(received.sender())
                && envelope.lives().isCurrent(received.sender(), received.senderIncarnation(), received.senderOrigin());
        if (fits) {
            events.onHeard(received.sender());
        }
        return fits;
    }

    private static boolean isHeardFromAnybody(int template) {
        return template == IntroductionDecoder.TEMPLATE_ID
                || template == ReadmissionDecoder.TEMPLATE_ID
                || template == ReadmissionReplyDecoder.TEMPLATE_ID;
    }

    /** Heard from everybody: who speaks may be no member yet as far as this node knows, and not know this life of it. */
    private int admitIntroduction(int sender, DirectBuffer frame) {
        int template = shaped(Speaker.MEMBER);
        if (template == IntroductionDecoder.TEMPLATE_ID) {
            IntroductionDecoder introduction = introductionIn(frame);
            if (introduction.recovery() > 0) {
                events.onRecovered(sender, introduction.firstTerm());
            }
        }
        if (template > 0 && isMember(sender) && isOfThisLife(sender)) {
            events.onHeard(sender);
        }
        return template;
    }

    /** The template of a frame from a client, or a negative number when it was dropped. */
    public int admitClient(DirectBuffer frame, int offset, int length) {
        if (!isForThisGroup(frame, offset, length)) {
            return isHelloToAnotherCluster(length) ? HELLO_TO_ANOTHER_CLUSTER : -1;
        }
        if (received.sender() != 0) {
            return drop(DropReason.SENDER);
        }
        if (isAnotherLife()) {
            return drop(DropReason.RECEIVER_INCARNATION);
        }
        return shaped(Speaker.CLIENT);
    }

    /** The frame admitted last. */
    public ReceivedFrame admitted() {
        return received;
    }

    private boolean isForThisGroup(DirectBuffer frame, int offset, int length) {
        if (!received.wrap(frame, offset, length)) {
            return refuse(DropReason.SHORT);
        }
        if (received.isTooOld()) {
            tooOld = tooOld == null ? new TooOldPeers() : tooOld;
            tooOld.onRefused("node", envelope.nodeId(), received);
        }
        if (!received.isOfSchema()) {
            return refuse(DropReason.SCHEMA);
        }
        if (!received.isOfGroup(envelope)) {
            events.onRefused(received.sender(), Refusal.OTHER_CLUSTER);
            return refuse(DropReason.CLUSTER);
        }
        // A client that only knows an address means whoever is there.
        boolean isMine =
                received.receiver() == envelope.nodeId() || (received.receiver() == 0 && received.sender() == 0);
        return isMine || refuse(DropReason.RECEIVER);
    }

    private boolean isHelloToAnotherCluster(int length) {
        return length >= Envelope.LENGTH
                && received.isOfSchema()
                && received.clusterId() != envelope.clusterId()
                && received.sender() == 0
                && received.template() == ClientHelloDecoder.TEMPLATE_ID;
    }

    private int shaped(Speaker speaker) {
        if (!received.isSpokenBy(speaker)) {
            return drop(DropReason.TEMPLATE);
        }
        return received.isWhole(speaker) ? received.template() : drop(DropReason.MALFORMED);
    }

    private boolean isOfThisLife(int sender) {
        long life = received.senderIncarnation();
        boolean isPossible = life >= 1 && Plausible.isCount(life);
        Verdict verdict = isPossible ? envelope.lives().judge(sender, life, received.senderOrigin()) : Verdict.OLDER;
        if (verdict == Verdict.NEWER) {
            events.onReborn(sender);
        } else if (verdict != Verdict.KNOWN && verdict != Verdict.FIRST) {
            versions.onRefused(sender, received.version());
            events.onRefused(sender, refusalOf(verdict));
            return refuse(DropReason.SENDER_INCARNATION);
        }
        // From any frame that ends the wait of Rule 35, so that a new log begins with the version of every member that
        // has answered.
        versions.onHeard(sender, received.version());
        return isForThisLife(sender);
    }

    private boolean isForThisLife(int sender) {
        long meant = received.receiverIncarnation();
        Verdict verdict = envelope.own().onAddressed(sender, meant);
        if (verdict == Verdict.KNOWN) {
            return true;
        }
        if (verdict != Verdict.NEWER && envelope.own().onObjection(sender, meant, verdict)) {
            events.onRefusedBy(sender, refusalOf(verdict));
        } else {
            events.onMistaken(sender);
        }
        return refuse(DropReason.RECEIVER_INCARNATION);
    }

    private static Refusal refusalOf(Verdict verdict) {
        return switch (verdict) {
            case OTHER_DIRECTORY -> Refusal.OTHER_DATA;
            case TWICE -> Refusal.TWICE;
            default -> Refusal.OLDER_DATA;
        };
    }

    private int drop(DropReason reason) {
        counters.dropped(reason);
        return -1;
    }

    private boolean refuse(DropReason reason) {
        counters.dropped(reason);
        return false;
    }

    private boolean isAnotherLife() {
        long meant = received.receiverIncarnation();
        return meant != 0 && meant != envelope.incarnation();
    }

    boolean isMember(int id) {
        for (int member : memberIds) {
            if (member == id) {
                return true;
            }
        }
        return false;
    }
}
