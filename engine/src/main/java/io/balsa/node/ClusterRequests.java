package io.balsa.node;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.MembershipChange;
import io.balsa.api.Reason;
import io.balsa.codec.ClusterReplyEncoder;
import io.balsa.codec.ClusterRequestDecoder;
import io.balsa.codec.ClusterRequestKind;
import io.balsa.core.Members;
import io.balsa.core.Raft;
import io.balsa.membership.ChangeState;
import io.balsa.membership.MembershipCodec;
import io.balsa.service.ResultBuffer;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Requests about the cluster itself: who is a member, a change of that, and another leader. The leader answers, or whoever led when the
 * request came. Loop thread.
 */
public final class ClusterRequests {
    private static final int MOST_BYTES = 1 << 20;

    private final ClusterRequestDecoder request = new ClusterRequestDecoder();
    private final ClusterReplyEncoder reply = new ClusterReplyEncoder();
    private final ExpandableArrayBuffer frame = new ExpandableArrayBuffer(512);
    private final ResultBuffer result = new ResultBuffer(MOST_BYTES);
    /** Who waits for the change that is under way, and for the next leader. */
    private final Requester changer = new Requester();

    private final Requester mover = new Requester();
    private final LoopContext context;
    private final Answers answers;
    private final MemberVersions versions;
    private LongConsumer sendAgain = token -> {};
    private int successor;

    public ClusterRequests(LoopContext context, Answers answers, MemberVersions versions) {
        this.versions = versions;
        this.context = context;
        this.answers = answers;
    }

    /** Takes a request, when this node leads. */
    void take(Requester from, DirectBuffer payload, int offset, int length) {
        if (!context.isLeader()) {
            lost(from);
            return;
        }
        MembershipChange change = ClusterRequestReader.read(request, payload, offset, length);
        if (change == null) {
            answers.unknown(from, Reason.FAILED);
        } else if (request.kind() == ClusterRequestKind.CHANGE
                || request.kind() == ClusterRequestKind.CHANGE_OF_LEARNERS) {
            change(from, change);
        } else if (request.kind() == ClusterRequestKind.TRANSFER) {
            transfer(from, request.target());
        } else if (request.kind() == ClusterRequestKind.READMIT) {
            readmit(from, request.target());
        } else {
            done(from);
        }
    }

    private void change(Requester from, MembershipChange change) {
        if (!change.learners().isEmpty() && isAnyTooEarly(Requester.NONE)) {
            refused(from, ClusterRefusal.EARLIER_RELEASE);
        } else {
            begin(changer, from, context.raft().members().change(change));
        }
    }

    private void readmit(Requester from, int member) {
        Raft raft = context.raft();
        if (member == raft.envelope().nodeId()) {
            done(from);
        } else if (isAnyTooEarly(member)) {
            refused(from, ClusterRefusal.EARLIER_RELEASE);
        } else {
            begin(changer, from, raft.members().readmit(member));
        }
    }

    /** Whether a member may pass over what is new in a configuration. {@code exempt} need not have been heard. */
    private boolean isAnyTooEarly(int exempt) {
        Raft raft = context.raft();
        return versions.isAnyBefore(Members.GENERATIONS_FROM, raft)
                || !raft.members().needLaterRelease()
                        && raft.membership().voters().stream()
                                .anyMatch(voter -> voter.id() != exempt && versions.of(voter.id(), raft) == 0);
    }

    private void transfer(Requester from, int target) {
        if (target == context.raft().envelope().nodeId()) {
            done(from);
            return;
        }
        begin(mover, from, context.raft().members().transfer(target));
        successor = target;
    }

    private void begin(Requester waiting, Requester from, @Nullable ClusterRefusal refusal) {
        if (refusal != null) {
            refused(from, refusal);
            return;
        }
        if (waiting.kind != Requester.NONE) {
            // It began in an earlier leadership of this node, and nobody here learned how it ended.
            answers.unknown(waiting, Reason.LEADER_LOST);
        }
        waiting.set(from.kind, from.source, from.correlationId);
    }

    /** Once a turn: tells how it ended. */
    public void poll() {
        if (changer.kind != Requester.NONE) {
            lookAtChange(context.raft().members().changeState());
        }
        if (mover.kind != Requester.NONE) {
            lookAtLeader(context.raft());
        }
    }

    private void lookAtChange(ChangeState state) {
        switch (state) {
            case UNDER_WAY -> {
                return;
            }
            case DONE -> done(changer);
            case REFUSED -> {
                ClusterRefusal why = context.raft().members().changeRefusal();
                refused(changer, why == null ? ClusterRefusal.NOT_CAUGHT_UP : why);
            }
            case LOST -> lost(changer);
            case OVERDUE -> answers.unknown(changer, Reason.DEADLINE);
            case UNKNOWN -> answers.unknown(changer, Reason.LEADER_LOST);
        }
        changer.kind = Requester.NONE;
    }

    /** It certainly had no effect. Who sent it to this node asks the next leader. */
    private void lost(Requester from) {
        if (from.kind == Requester.LOCAL) {
            sendAgain.accept(from.correlationId);
        } else {
            answers.notAppended(from, Reason.NOT_LEADER);
        }
    }

    /** What sends a request of this process to the next leader. */
    public void onLost(LongConsumer again) {
        sendAgain = again;
    }

    private void lookAtLeader(Raft raft) {
        int leader = raft.leaderId();
        if (leader == 0 || context.isLeader() && !raft.takesCommands()) {
            return;
        }
        if (!context.isLeader() && (successor == 0 || successor == leader)) {
            done(mover);
        } else {
            refused(mover, ClusterRefusal.NOT_TAKEN_OVER);
        }
        mover.kind = Requester.NONE;
    }

    /** Whether nobody waits for the end of anything here. */
    public boolean isQuiet() {
        return changer.kind == Requester.NONE && mover.kind == Requester.NONE;
    }

    private void done(Requester to) {
        answer(to, 0);
    }

    private void refused(Requester to, ClusterRefusal why) {
        answer(to, why.code());
    }

    private void answer(Requester to, int refusal) {
        Raft raft = context.raft();
        ClusterOutcome.Done told = raft.members().told();
        byte[] configuration = MembershipCodec.encode(told.membership());
        reply.wrap(frame, 0)
                .refusal((short) refusal)
                .index(told.index())
                .leaderId(told.leaderId())
                .putConfiguration(configuration, 0, configuration.length);
        result.reset().putBytes(frame, 0, reply.limit());
        answers.applied(to, raft.commitIndex(), raft.term(), result);
    }
}
