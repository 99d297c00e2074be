package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.codec.EntryType;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryDecoder;
import io.balsa.codec.SessionEntryEncoder;
import io.balsa.internal.client.OwnSession;
import io.balsa.internal.statemachine.Service;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Requests about client sessions, which a leader puts into the log. Loop thread. */
public final class SessionRequests {
    /** For which a session is waited for. */
    private static final int ELECTION_TIMEOUTS = 2;

    private final SessionEntryDecoder request = new SessionEntryDecoder();
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[SessionEntryEncoder.BLOCK_LENGTH]);
    private final SessionEntryEncoder entry = new SessionEntryEncoder();
    private final Submission submission = new Submission();
    private final LoopContext context;
    private final Submissions submissions;
    private final Service service;
    private final Answers answers;
    private final MemberVersions versions;
    /** In which a member was missed that may know no sessions. */
    private long missedTerm;

    private long missedSinceNs;

    public SessionRequests(
            LoopContext context, Submissions submissions, Service service, Answers answers, MemberVersions versions) {
        this.context = context;
        this.submissions = submissions;
        this.service = service;
        this.answers = answers;
        this.versions = versions;
    }

    void take(Requester from, DirectBuffer buffer, int offset, int length) {
        boolean isWhole = length >= SessionEntryDecoder.BLOCK_LENGTH;
        if (isWhole) {
            request.wrap(buffer, offset, SessionEntryDecoder.BLOCK_LENGTH, SessionEntryDecoder.SCHEMA_VERSION);
        }
        int change = isWhole ? request.changeRaw() : 0;
        boolean isKnown = change >= SessionChange.OPEN.value() && change <= SessionChange.SETTLE.value();
        if (!context.isLeader()) {
            answers.notAppended(from, Reason.NOT_LEADER);
        } else if (!isKnown || change == SessionChange.OPEN.value() && !mayOpen()) {
            answers.notAppended(from, isKnown && mayOpenSoon() ? Reason.BUSY : Reason.FAILED);
        } else if (change == SessionChange.SETTLE.value() && !service.maySettle(request.session(), request.command())) {
            answers.notAppended(from, Reason.BUSY);
        } else {
            entry.wrap(payload, 0)
                    .session(request.session())
                    .command(request.command())
                    .timeoutMs(service.sessionTimeoutMs())
                    .change(request.change());
            submissions.append(from, submission.of(EntryType.SESSION, 0, 0).payload(payload, 0, payload.capacity()));
        }
    }

    /**
     * A member of an earlier release stops at the first entry about a session. So there is none before all members know sessions, unless the log
     * began with a leader that knew them.
     */
    private boolean mayOpen() {
        return service.mayOpen()
                && (service.sessions() > 0
                        || service.begunWith() >= OwnSession.KNOWN_FROM
                        || versions.areAllFrom(OwnSession.KNOWN_FROM, context.raft()));
    }

    /** A new leader has not heard everybody yet. Who is away for longer must not keep commands waiting. */
    private boolean mayOpenSoon() {
        long nowNs = context.clock().nowNs();
        if (missedTerm != context.raft().term()) {
            missedTerm = context.raft().term();
            missedSinceNs = nowNs;
        }
        return service.mayOpen()
                && !versions.isAnyBefore(OwnSession.KNOWN_FROM, context.raft())
                && nowNs - missedSinceNs
                        < ELECTION_TIMEOUTS * context.raftConfig().electionTimeoutNs();
    }
}
