package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.codec.CursorChange;
import io.balsa.core.Raft;
import io.balsa.internal.client.FeedFetch;
import io.balsa.internal.statemachine.Cursors;
import io.balsa.internal.statemachine.ResultBuffer;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.internal.wire.CursorRequest.Verdict;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** The leader's side of requests about named cursors: answers those that need no log entry, or must not get one. Loop thread. */
final class CursorRequests {
    private static final byte[] NOTHING = {};

    private final LoopContext context;
    private final Service service;
    private final MemberVersions versions;
    private final Answers answers;

    CursorRequests(LoopContext context, Service service, MemberVersions versions, Answers answers) {
        this.context = context;
        this.service = service;
        this.versions = versions;
        this.answers = answers;
    }

    /** @return the change, if the payload is to be appended; null if the request has been answered */
    @Nullable
    CursorChange admit(Requester from, DirectBuffer payload, int offset, int length) {
        CursorRequest request = CursorRequest.decode(payload, offset, length);
        Cursors cursors = service.feed().cursors();
        if (!context.isLeader()) {
            answers.notAppended(from, Reason.NOT_LEADER);
        } else if (request == null) {
            answers.notAppended(from, Reason.FAILED);
        } else if (!hasAppliedEarlierTerms()) {
            // The state may lack cursors. The sender asks again.
            answers.notAppended(from, Reason.NOT_LEADER);
        } else if (request.change() == CursorChange.LIST) {
            answer(from, Verdict.DONE, cursors == null ? NOTHING : cursors.toBytes());
        } else {
            Verdict verdict = verdictWithoutEntry(request, cursors);
            if (verdict == null) {
                context.raft().members().requireVersion(FeedFetch.KNOWN_FROM);
                return request.change();
            }
            answer(from, verdict, new byte[Long.BYTES]);
        }
        return null;
    }

    private boolean hasAppliedEarlierTerms() {
        Raft raft = context.raft();
        long index = service.reachedIndex();
        return index >= raft.firstIndex() && raft.termAt(index) == raft.term();
    }

    private @Nullable Verdict verdictWithoutEntry(CursorRequest request, @Nullable Cursors cursors) {
        if (request.change() != CursorChange.OPEN) {
            Verdict withoutCursors = request.change() == CursorChange.DELETE ? Verdict.DONE : Verdict.MISSING;
            return cursors == null ? withoutCursors : null;
        }
        if (cursors == null) {
            return whyNotBegin();
        }
        return cursors.has(request.name()) || cursors.size() < context.limits().maxClients() ? null : Verdict.TOO_MANY;
    }

    /**
     * A member of an earlier release stops at the first entry about a cursor. The configuration has to be committed, or a truncation could bring
     * back a member that was not heard.
     */
    private @Nullable Verdict whyNotBegin() {
        Raft raft = context.raft();
        if (versions.isAnyBefore(FeedFetch.KNOWN_FROM, raft)) {
            return Verdict.EARLIER_RELEASE;
        }
        boolean mayBegin = raft.members().configurationIndex() <= raft.commitIndex()
                && versions.areAllFrom(FeedFetch.KNOWN_FROM, raft);
        return mayBegin ? null : Verdict.MEMBER_NOT_HEARD;
    }

    private void answer(Requester to, Verdict verdict, byte[] rest) {
        ResultBuffer result = new ResultBuffer(1 + rest.length);
        result.putByte((byte) verdict.ordinal()).putBytes(rest, 0, rest.length);
        answers.applied(to, context.raft().commitIndex(), context.raft().term(), result);
    }

    /** Once a turn. */
    void poll() {
        if (service.feed().cursors() != null) {
            context.raft().members().requireVersion(FeedFetch.KNOWN_FROM);
        }
    }
}
