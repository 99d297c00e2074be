package io.balsa.internal.request;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.MembershipChange;
import io.balsa.api.Reason;
import io.balsa.codec.ClusterReplyEncoder;
import io.balsa.codec.ClusterRequestDecoder;
import io.balsa.codec.ClusterRequestKind;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.core.Raft;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.membership.ChangeState;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.internal.statemachine.ResultBuffer;
import io.balsa.internal.statemachine.Service;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Requests about the cluster itself: who is a member, a change of that, and another leader. The leader answers, or whoever led when the
 * request came. Loop thread.
 */
public final class ClusterRequests implements LoopPart {
    private static final int MOST_BYTES = 1 << 20;
    /** A sender repeats a request within an election timeout of its link's return: far fewer others come meanwhile. */
    private static final int MOST_REMEMBERED = 4096;

    private final ClusterRequestDecoder request = new ClusterRequestDecoder();

    private final ResultBuffer result = new ResultBuffer(MOST_BYTES);
    /** The latest remote requests, so that one that is sent again is answered again and not carried out twice. */
    private final LinkedHashMap<Key, TrackedRequest> remembered = new LinkedHashMap<>();

    private final LoopContext context;
    private final Answers answers;
    private final ClusterVersion version;
    private final TimeResets resets;
    private final Service service;

    /** Made on demand, because a host has very many loops. */
    private @Nullable Upgrades upgrades;

    /** The change and the transfer that are under way. */
    private @Nullable TrackedRequest changer;

    private @Nullable TrackedRequest mover;
    private int successor;

    private record Key(long process, long correlationId) {}

    public ClusterRequests(
            LoopContext context, Answers answers, ClusterVersion version, ClockMonitor clocks, Service service) {
        this.service = service;
        this.version = version;
        this.context = context;
        this.answers = answers;
        this.resets = new TimeResets(context, answers, clocks, this::reply);
    }

    public Upgrades upgrades() {
        upgrades = upgrades == null ? new Upgrades(context, service, version.members, answers) : upgrades;
        return upgrades;
    }

    /** Whether a member is known to be too old for the log. */
    public boolean isOutdated(int member) {
        return upgrades != null && upgrades.isOutdated(member);
    }

    /** As {@link Upgrades#membersBehind}. */
    public List<Integer> membersBehind() {
        return upgrades == null ? List.of() : upgrades.membersBehind();
    }

    /** As {@link Upgrades#msUntilTurn}. */
    public long msUntilUpgrade() {
        return upgrades == null ? Long.MAX_VALUE : upgrades.msUntilTurn();
    }

    boolean hasUpgrades() {
        return upgrades != null || Upgrades.areNeededBy(service);
    }

    private void reply(TrackedRequest to, @Nullable ClusterRefusal why) {
        answer(to, why == null ? 0 : why.code());
    }

    /** Takes a request of this process. */
    void take(Requester from, DirectBuffer payload, int offset, int length) {
        carryOut(new TrackedRequest(from), ClusterRequestReader.read(request, payload, offset, length));
    }

    /** Takes a request of another process, which may have sent it before. */
    void takeRemote(Requester from, long process, DirectBuffer payload, int offset, int length) {
        Key key = new Key(process, from.correlationId);
        TrackedRequest known = remembered.get(key);
        if (known != null) {
            known.onRepeated(from);
            return;
        }
        TrackedRequest tracked = new TrackedRequest(from);
        MembershipChange change = ClusterRequestReader.read(request, payload, offset, length);
        if (change != null && request.kind() != ClusterRequestKind.MEMBERS) {
            remembered.put(key, tracked);
            if (remembered.size() > MOST_REMEMBERED) {
                remembered.pollFirstEntry();
            }
        }
        carryOut(tracked, change);
    }

    /** @param change null when the request is damaged */
    private void carryOut(TrackedRequest from, @Nullable MembershipChange change) {
        if (!context.isLeader()) {
            lost(from);
        } else if (change == null) {
            unknown(from, Reason.FAILED);
        } else if (!version.isMigrated() && writes(request.kind())) {
            lost(from);
        } else if (request.kind() == ClusterRequestKind.CHANGE
                || request.kind() == ClusterRequestKind.CHANGE_OF_LEARNERS
                || request.kind() == ClusterRequestKind.CHANGE_WITH_DEMOTION) {
            changer = begin(changer, from, context.raft().members().change(change));
        } else if (request.kind() == ClusterRequestKind.TRANSFER) {
            transfer(from, request.target());
        } else if (request.kind() == ClusterRequestKind.READMIT) {
            readmit(from, request.target());
        } else if (request.kind() == ClusterRequestKind.RESET_TIME) {
            resets.take(from, request.target() == 1);
        } else if (request.kind() == ClusterRequestKind.HOLD_UPGRADE) {
            upgrades().hold(from, request.target() == 1, this::reply);
        } else if (request.target() == ClusterCalls.FOR_VERSION) {
            int inForce = service.version().committed();
            from.answer(to -> {
                result.reset().putInt(inForce);
                answers.applied(to, context.raft().commitIndex(), context.raft().term(), result);
            });
        } else {
            done(from);
        }
    }

    private static boolean writes(ClusterRequestKind kind) {
        return kind != ClusterRequestKind.MEMBERS && kind != ClusterRequestKind.TRANSFER;
    }

    private void readmit(TrackedRequest from, int member) {
        Raft raft = context.raft();
        if (member == raft.envelope().nodeId()) {
            done(from);
        } else {
            changer = begin(changer, from, raft.members().readmit(member));
        }
    }

    private void transfer(TrackedRequest from, int target) {
        if (target == context.raft().envelope().nodeId()) {
            done(from);
            return;
        }
        ClusterRefusal refusal = context.raft().members().transfer(target);
        mover = begin(mover, from, refusal);
        if (refusal == null) {
            successor = target;
        }
    }

    /** @return the request that waits from now on */
    private @Nullable TrackedRequest begin(
            @Nullable TrackedRequest waiting, TrackedRequest from, @Nullable ClusterRefusal refusal) {
        if (refusal != null) {
            refused(from, refusal);
            return waiting;
        }
        if (waiting != null) {
            // It began in an earlier leadership of this node, and nobody here learned how it ended.
            unknown(waiting, Reason.LEADER_LOST);
        }
        return from;
    }

    /** Once a turn: tells how it ended. */
    public void poll() {
        resets.poll();
        if (hasUpgrades()) {
            upgrades().afterApplying();
        }
        if (changer != null) {
            lookAtChange(changer, context.raft().members().changeState());
        }
        if (mover != null) {
            lookAtLeader(mover, context.raft());
        }
    }

    private void lookAtChange(TrackedRequest waiting, ChangeState state) {
        switch (state) {
            case UNDER_WAY -> {
                return;
            }
            case DONE -> done(waiting);
            case REFUSED -> {
                ClusterRefusal why = context.raft().members().changeRefusal();
                refused(waiting, why == null ? ClusterRefusal.NOT_CAUGHT_UP : why);
            }
            case LOST -> lost(waiting);
            case OVERDUE -> unknown(waiting, Reason.DEADLINE);
            case UNKNOWN -> unknown(waiting, Reason.LEADER_LOST);
        }
        changer = null;
    }

    /** It certainly had no effect. Who sent it to this node asks the next leader. */
    private void lost(TrackedRequest from) {
        from.answer(to -> answers.notAppended(to, Reason.NOT_LEADER));
    }

    private void unknown(TrackedRequest from, Reason reason) {
        from.answer(to -> answers.unknown(to, reason));
    }

    private void lookAtLeader(TrackedRequest waiting, Raft raft) {
        int leader = raft.leaderId();
        if (leader == 0 || context.isLeader() && !raft.isActiveLeader()) {
            return;
        }
        if (!context.isLeader() && (successor == 0 || successor == leader)) {
            done(waiting);
        } else {
            refused(waiting, ClusterRefusal.NOT_TAKEN_OVER);
        }
        mover = null;
    }

    /** Whether nobody waits for the end of anything here. */
    @Override
    public boolean isIdle() {
        return changer == null && mover == null && resets.isQuiet() && (upgrades == null || upgrades.isQuiet());
    }

    @Override
    public void releaseBuffers() {}

    private void done(TrackedRequest to) {
        answer(to, 0);
    }

    private void refused(TrackedRequest to, ClusterRefusal why) {
        answer(to, why.code());
    }

    private void answer(TrackedRequest to, int refusal) {
        Raft raft = context.raft();
        ClusterOutcome.Done told = raft.members().told();
        byte[] configuration = MembershipCodec.encode(told.membership());
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        ClusterReplyEncoder reply = new ClusterReplyEncoder();
        reply.wrap(frame, 0)
                .refusal((short) refusal)
                .index(told.index())
                .leaderId(told.leaderId())
                .putConfiguration(configuration, 0, configuration.length);
        byte[] encoded = Arrays.copyOf(frame.byteArray(), reply.limit());
        long index = raft.commitIndex();
        long term = raft.term();
        to.answer(requester -> {
            result.reset().putBytes(new UnsafeBuffer(encoded), 0, encoded.length);
            answers.applied(requester, index, term, result);
        });
    }
}
