package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.codec.EntryType;
import io.balsa.codec.RequestKind;
import io.balsa.codec.RequestsDecoder;
import io.balsa.codec.RequestsDecoder.RequestDecoder;
import io.balsa.internal.statemachine.Service;
import io.balsa.node.DropReason;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;

/** Requests that members pass on and clients send. Only the leader takes them; everybody else says so. Loop thread. */
public final class RemoteRequests {
    private final RequestsDecoder requests = new RequestsDecoder();
    private final Requester requester = new Requester();
    private final Submission submission = new Submission();
    private final Int2ObjectHashMap<DuplicateFilter> seenFrom = new Int2ObjectHashMap<>();
    private final LoopContext context;
    private final Submissions submissions;
    private final Queries queries;
    private final ClusterRequests cluster;
    private final SessionRequests sessions;
    private final ProbeAnswers probes;
    private final Service service;
    private final Answers answers;

    /** What takes requests that are no plain commands. */
    public record Takers(Queries queries, ClusterRequests cluster, SessionRequests sessions, ProbeAnswers probes) {}

    public RemoteRequests(
            LoopContext context, Submissions submissions, Takers takers, Service service, Answers answers) {
        this.queries = takers.queries();
        this.cluster = takers.cluster();
        this.sessions = takers.sessions();
        this.probes = takers.probes();
        this.service = service;
        this.context = context;
        this.submissions = submissions;
        this.answers = answers;
    }

    /** From a member. */
    public void onMember(int member, RequestsDecoder frame) {
        DuplicateFilter seen = seenFrom.get(member);
        if (seen == null) {
            seen = new DuplicateFilter();
            seenFrom.put(member, seen);
        }
        for (RequestDecoder request = frame.request(); request.hasNext(); ) {
            request.next();
            take(request, requester.set(Requester.MEMBER, member, request.correlationId()), frame.buffer(), seen);
        }
    }

    /** From a client that said hello. */
    public void onClient(long link, DuplicateFilter seen, RequestsDecoder frame) {
        for (RequestDecoder request = frame.request(); request.hasNext(); ) {
            request.next();
            take(request, requester.set(Requester.CLIENT, link, request.correlationId()), frame.buffer(), seen);
        }
    }

    /** The decoder to wrap around the next frame. */
    public RequestsDecoder decoder() {
        return requests;
    }

    private void take(RequestDecoder request, Requester from, DirectBuffer buffer, DuplicateFilter seen) {
        int kind = request.kindRaw();
        long timeoutMs = request.timeoutMs();
        long correlationId = request.correlationId();
        int length = request.payloadLength();
        submission.of(EntryType.COMMAND, request.session(), request.sequence());
        submission.payload(buffer, requests.limit() + RequestDecoder.payloadHeaderLength(), length);
        request.skipPayload();
        if (length > context.limits().maxCommandLength() && kind != RequestKind.SESSION.value()) {
            answers.notAppended(from, Reason.TOO_LARGE);
        } else if (kind == RequestKind.QUERY.value()) {
            query(from, timeoutMs);
        } else if (kind == RequestKind.ONCE.value()) {
            if (seen.isNewSending(submission.session, correlationId)) {
                submitOnce(from);
            }
        } else if (kind >= RequestKind.SUBMIT.value() && kind <= RequestKind.SESSION.value()) {
            if (seen.isNew(submission.session, submission.sequence)) {
                takeNew(kind, from);
            }
        } else if (kind == RequestKind.PROBE.value()) {
            probes.take(from);
        } else {
            // Of a newer version; no reason on the wire says that, so the sender has to find it lost.
            context.counters().dropped(DropReason.CONTENT);
        }
    }

    private void takeNew(int kind, Requester from) {
        if (kind == RequestKind.SUBMIT.value()) {
            submissions.append(from, submission);
        } else if (kind == RequestKind.CLUSTER.value()) {
            cluster.takeRemote(from, submission.session, submission.buffer, submission.offset, submission.length);
        } else {
            sessions.take(from, submission.buffer, submission.offset, submission.length);
        }
    }

    /** One that is sent twice is in the log twice, and applied once. */
    private void submitOnce(Requester from) {
        submission.type = EntryType.ONCE;
        if (service.takes(submission.session, submission.sequence)) {
            submissions.append(from, submission);
        } else {
            answers.notAppended(from, Reason.BUSY);
        }
    }

    private void query(Requester from, long timeoutMs) {
        long deadlineNs = context.clock().nowNs() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        if (!context.isLeader()) {
            answers.notAppended(from, Reason.NOT_LEADER);
        } else if (!queries.add(from, deadlineNs, 0, submission.buffer, submission.offset, submission.length)) {
            answers.notAppended(from, Reason.BUSY);
        }
    }
}
