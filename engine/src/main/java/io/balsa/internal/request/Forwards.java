package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.codec.RepliesDecoder;
import io.balsa.internal.client.CallDesk;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.LossProbe;
import io.balsa.internal.client.OpenRequests;
import io.balsa.internal.client.OwnSession;
import io.balsa.internal.client.RequestOutcomes;
import io.balsa.internal.client.RequestSender;
import io.balsa.node.Counter;
import io.balsa.spi.CommandNumber;
import io.balsa.spi.EntryFrame;
import org.agrona.DirectBuffer;

/**
 * Commands of this process that this node cannot append itself now. It passes them on as a client does, to the leader that it
 * follows: they are held until a leader is known, and held on until they are answered, so that one that was refused can go to the
 * next leader. When this node becomes the leader, it appends those that were never sent. Loop thread.
 */
public final class Forwards implements RequestOutcomes.Sender {
    /** In place of an epoch: no later leader makes this node forget what it took itself. */
    private static final long HERE = Long.MAX_VALUE;

    /** After which a request that nobody answered is sent again to the same leader, if that answers no probes. */
    private static final int REPEAT_ELECTION_TIMEOUTS = 2;
    /** Each repetition in a row waits twice as long as the one before, up to so many times the first pause. */
    private static final int LONGEST_REPEAT_PAUSE = 32;

    private final Requester requester = new Requester();
    private final LoopContext context;
    private final ClusterRequests cluster;
    private final SessionRequests sessions;
    private final CallDesk desk;
    private final Submissions submissions;
    private final OpenRequests requests;
    private final RequestSender sender;
    private final RequestOutcomes outcomes;
    private final OwnSession session;
    private final LossProbe probe;
    private long knownTerm;
    /** Rises whenever a leader is found, also the same one again: what was sent to it before may be lost. */
    private long epoch;

    private boolean wasLed;
    private long watchedAtNs;
    /** Epoch in which another leader was found last, or another term. */
    private long changedIn;
    /** Epoch in which a leader was found last. */
    private long foundIn;

    private long repeatDueNs;
    private int repeatPause = 1;
    private boolean wasAnyRepeated;

    private int answering;
    private int knownLeader;
    private long pausedUntilNs;
    private long lossDueNs;
    private boolean isLossDue;

    public Forwards(
            LoopContext context,
            Submissions.Callers callers,
            Submissions submissions,
            ClusterRequests cluster,
            SessionRequests sessions) {
        this.context = context;
        this.cluster = cluster;
        this.sessions = sessions;
        this.desk = callers.desk();
        this.submissions = submissions;
        this.requests = new OpenRequests(desk, callers.session());
        this.sender = new RequestSender(
                requests,
                context.raft().envelope(),
                new RequestSender.Sender(callers.session(), context.process()),
                submissions::nextSequence,
                context.limits().commandsPerTurn());
        this.outcomes = new RequestOutcomes(requests, desk, this);
        this.session = callers.session();
        this.probe = new LossProbe(requests);
    }

    /** Whether commands wait that were not sent yet; later ones go behind them. */
    boolean hasUnsent() {
        return requests.hasUnsent();
    }

    /** Holds a command. @return false when there is no room */
    boolean hold(long token, int kind, DirectBuffer payload, int offset, int length) {
        return requests.add(token, kind, payload, offset, length);
    }

    /** Holds a command that this node appended, and whose entry it loses, if its caller still waits. @return false when there is no room */
    boolean takeBack(long token, EntryFrame lost) {
        return !desk.isOpen(token)
                || requests.add(token, CallForms.SUBMIT, lost.buffer(), lost.offset(), lost.length());
    }

    /** The cluster ended the session of this process before it applied a command that this node appended. */
    public void onForgotten(long token, EntryFrame command) {
        if (desk.isOpen(token)) {
            long number = CommandNumber.number(command.sequence());
            requests.onForgotten(token, number, command.buffer(), command.offset(), command.length());
        }
    }

    /** Passes on, or appends, what waits. @return commands that went on their way */
    public int send() {
        if (desk.held().isEmpty()) {
            return 0;
        }
        watchLeader();
        int leader = context.leaderId();
        long nowNs = context.clock().nowNs();
        if (leader == 0 || nowNs - pausedUntilNs < 0 || !requests.hasUnsent()) {
            return 0;
        }
        if (context.isLeader()) {
            return takeHere(nowNs);
        }
        int sent = sender.send(context.links().to(leader), leader, epoch, nowNs);
        context.counters().add(Counter.FORWARDED, sent);
        return sent;
    }

    /** A member answers what was passed on to it while it led. */
    public void onReplies(int member, RepliesDecoder replies) {
        answering = member;
        outcomes.onReplies(replies);
    }

    /** Who is still taken for the leader here is not asked again at once. What a former leader refuses goes to the present one. */
    @Override
    public void onRefused(Reason reason) {
        if (answering == context.leaderId()) {
            pausedUntilNs = context.clock().nowNs() + context.raftConfig().heartbeatIntervalNs();
        }
    }

    private void watchLeader() {
        long nowNs = context.clock().nowNs();
        long term = context.raft().term();
        int leader = context.leaderId();
        boolean isOther = leader != 0 && (leader != knownLeader || term != knownTerm);
        // After a long pause the links begin anew, and what was under way is gone.
        boolean stoodStill = nowNs - watchedAtNs > context.raftConfig().electionTimeoutNs();
        if (isOther || leader != 0 && (!wasLed || stoodStill)) {
            if (isOther) {
                requests.cancelRetransmissions(epoch);
            }
            knownLeader = leader;
            knownTerm = term;
            epoch++;
            foundIn = epoch;
            pausedUntilNs = nowNs;
            repeatPause = 1;
            repeatLater(nowNs);
            changedIn = isOther ? epoch : changedIn;
            if (!isLossDue) {
                // The leader before may still answer: it learns the truth from its successor.
                isLossDue = true;
                lossDueNs = nowNs + context.raftConfig().electionTimeoutNs();
            }
        }
        wasLed = leader != 0;
        watchedAtNs = nowNs;
        if (isLossDue && nowNs - lossDueNs >= 0) {
            isLossDue = false;
            requests.loseSentBefore(changedIn);
            requests.repeatSentBefore(foundIn);
        }
        if (leader != 0 && !context.isLeader()) {
            recoverLosses(leader, nowNs);
        }
    }

    /** A link may lose requests and answers while the leader stays. */
    private void recoverLosses(int leader, long nowNs) {
        if (!session.mayProbe()) {
            if (nowNs - repeatDueNs >= 0) {
                repeatUnanswered(nowNs);
            }
        } else if (probe.isDue(nowNs, context.raftConfig().electionTimeoutNs())) {
            long correlationId = probe.check(++epoch, nowNs);
            if (correlationId != 0) {
                sender.sendProbe(context.links().to(leader), leader, correlationId);
            }
        }
    }

    @Override
    public boolean onProbeAnswered(long correlationId) {
        return answering == knownLeader && probe.onAnswer(correlationId, changedIn);
    }

    /** For a leader of an earlier release, which answers no probes. What was sent before the last pause began goes once more. */
    private void repeatUnanswered(long nowNs) {
        boolean isAnyRepeated = requests.retransmitSentBefore(epoch);
        epoch++;
        if (isAnyRepeated) {
            repeatPause = Math.min(2 * repeatPause, LONGEST_REPEAT_PAUSE);
        } else if (!wasAnyRepeated) {
            // What was repeated at the last look is too new for this one.
            repeatPause = 1;
        }
        wasAnyRepeated = isAnyRepeated;
        repeatLater(nowNs);
    }

    private void repeatLater(long nowNs) {
        repeatDueNs = nowNs
                + repeatPause * REPEAT_ELECTION_TIMEOUTS * context.raftConfig().electionTimeoutNs();
    }

    private int takeHere(long nowNs) {
        int taken = 0;
        long position = requests.nextUnsent(0, nowNs);
        while (position != OpenRequests.NONE) {
            long next = requests.after(position);
            int kind = requests.kind(position);
            if (kind == CallForms.CLUSTER || kind == CallForms.SESSION) {
                askHere(position, kind);
            } else if (!appendHere(position)) {
                requests.nothingUnsentBefore(position);
                return taken;
            }
            taken++;
            position = requests.nextUnsent(next, nowNs);
        }
        requests.nothingUnsentBefore(requests.end());
        return taken;
    }

    /** @return false when the leader takes no commands now */
    private boolean appendHere(long position) {
        long token = requests.token(position);
        long index = submissions.append(
                token,
                requests.number(position),
                requests.buffer(),
                requests.payloadOffset(position),
                requests.payloadLength(position));
        if (index < 0) {
            return false;
        }
        desk.letGo(token);
        return true;
    }

    /** The request is held on: if this node loses its leadership before it began, it goes to the next leader. */
    private void askHere(long position, int kind) {
        requests.sent(position, HERE);
        requester.local(requests.token(position));
        int offset = requests.payloadOffset(position);
        int length = requests.payloadLength(position);
        if (kind == CallForms.CLUSTER) {
            cluster.take(requester, requests.buffer(), offset, length);
        } else {
            sessions.take(requester, requests.buffer(), offset, length);
        }
    }

    /** A request about the cluster that this node took had no effect: the next leader gets it. */
    public void sendAgain(long token) {
        if (desk.isOpen(token)) {
            requests.sendAgain(token);
        }
    }
}
