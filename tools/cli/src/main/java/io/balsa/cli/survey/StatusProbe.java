package io.balsa.cli.survey;

import io.balsa.api.Reason;
import io.balsa.cli.survey.Inquiry.Outcome;
import io.balsa.internal.client.link.ClientLinks;
import io.balsa.internal.client.link.Link;
import io.balsa.internal.client.link.LinkSource;
import io.balsa.internal.client.remote.ClientSettings.Times;
import io.balsa.internal.eventloop.ClosingSteps;
import io.balsa.internal.host.client.StatusCall;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.internal.wire.StatusFrames;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.NodeIdentity;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the node at one address for its status, over the Raft port. The asking thread drives the transport, and the link stays up between
 * questions that follow closely. Thread safe.
 */
public final class StatusProbe implements AutoCloseable {

    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);
    /** The settings of the link. They are longer than a client's, because there is no other node to turn to. */
    private static final Times TIMES = new Times(2000 * MS, Times.DEFAULT.keepAliveNs(), 2000 * MS);

    /** A longer step means that this process stood still or loaded classes, which is no silence of the node. */
    private static final long LONGEST_STEP_NS = 50 * MS;

    private static final int FRAMES_PER_POLL = 16;

    private final UnsafeBuffer request = new UnsafeBuffer(
            new byte[Math.max(StatusFrames.TAKE_SNAPSHOT_LENGTH, StatusFrames.RESOLVE_DISPUTE_LENGTH)]);
    private final ClientLinks links;
    private final Link link;
    private final Envelope envelope;

    private CompletableFuture<Map<String, String>> answer = new CompletableFuture<>();
    private @Nullable StatusCall<?> pending;
    /** The clock of the link, which runs only while a thread waits for an answer. */
    private long listenedNs;

    private long nonce;
    private long askedAtNs = System.nanoTime();

    /** @param expected the cluster and group, as far as they are known; the name may be empty */
    public StatusProbe(ClientTransport transport, String address, NodeIdentity expected) {
        links = new ClientLinks(LinkSource.of(() -> transport), Times.DEFAULT.ofLinks(0), this::onFrame);
        link = links.acquire(address);
        this.envelope = new Envelope(expected, 0);
    }

    /** Blocks for a few seconds at most. The outcome is {@code ANSWERED}, {@code REFUSED} or {@code NOBODY}. */
    public Inquiry ask() {
        return ask(0);
    }

    /** As {@link #ask()}, about the code of a host's replica of that group. */
    public synchronized Inquiry ask(int groupId) {
        StatusFrames.writeRequest(request, envelope, ++nonce, groupId);
        return exchange(StatusFrames.REQUEST_LENGTH);
    }

    /** As {@link #ask}, for a snapshot of a group of the expected cluster. Repeat it with the same id until the answer has the result. */
    public synchronized Inquiry takeSnapshot(int groupId, long requestId) {
        Envelope ofGroup = new Envelope(new NodeIdentity(envelope.clusterName(), groupId, 0), 0);
        StatusFrames.writeTakeSnapshot(request, ofGroup, ++nonce, requestId);
        return exchange(StatusFrames.TAKE_SNAPSHOT_LENGTH);
    }

    /** As {@link #ask}, to choose this member's state in the expected group. The answer has the values of a {@code ResolveReply}. */
    public synchronized Inquiry resolveDispute(long token) {
        StatusFrames.writeResolveDispute(request, envelope, ++nonce, token);
        return exchange(StatusFrames.RESOLVE_DISPUTE_LENGTH);
    }

    private Inquiry exchange(int length) {
        boolean isRenewed = link.resumeAfter(System.nanoTime() - askedAtNs);
        long beforeMs = System.currentTimeMillis();
        answer = new CompletableFuture<>();
        var call = StatusCall.values(new UnsafeBuffer(request, 0, length), nonce, answer);
        pending = call;
        long generation = link.generation();
        boolean wasUp = link.transport().isConnected();
        await(call, !isRenewed && link.state() == Link.State.DOWN);
        if (!answer.isDone() && wasUp && link.generation() != generation) {
            // The node has restarted since the last question.
            await(call, false);
        }
        askedAtNs = System.nanoTime();
        if (!answer.isDone()) {
            Reason refusal = link.transport().refusal();
            return refusal == null
                    ? new Inquiry(Outcome.NOBODY, null, "")
                    : new Inquiry(Outcome.REFUSED, null, explain(refusal));
        }
        if (answer.isCompletedExceptionally()) {
            // Its release is too old.
            return new Inquiry(
                    Outcome.REFUSED, null, String.valueOf(answer.exceptionNow().getMessage()));
        }
        NodeInfo info = new NodeInfo(answer.resultNow());
        return info.text(StatusFrames.REFUSED).isEmpty()
                ? new Inquiry(Outcome.ANSWERED, info.heard(beforeMs, System.currentTimeMillis()), "")
                : new Inquiry(Outcome.REFUSED, null, explain(Reason.REMOVED_MEMBER));
    }

    /** @param wasDown a moment ago. The link goes on connecting where it left off, so it is not waited for once it is slow */
    private void await(StatusCall<?> call, boolean wasDown) {
        Link.Use use = link.use(TIMES.connectNs());
        for (long waitedNs = 0; !answer.isDone(); waitedNs += step()) {
            Link.State state = use.update(TIMES.answerNs(), TIMES.answerNs());
            if (state == Link.State.DOWN || (wasDown && state == Link.State.SLOW)) {
                break;
            }
            call.send(link, waitedNs);
        }
    }

    /** @return the time that counts as waiting */
    private long step() {
        long beganNs = System.nanoTime();
        int work = links.flush() + links.poll(listenedNs, TIMES.answerNs(), FRAMES_PER_POLL);
        if (work == 0 && !links.await(MS)) {
            LockSupport.parkNanos(MS / 4);
        }
        long stepNs = Math.min(System.nanoTime() - beganNs, LONGEST_STEP_NS);
        listenedNs += stepNs;
        return stepNs;
    }

    private void onFrame(Link from, DirectBuffer frame, int offset, int length) {
        ReceivedFrame header = new ReceivedFrame();
        if (pending != null && header.wrap(frame, offset, length)) {
            pending.onFrame(header, frame, offset, length, Runnable::run);
        }
    }

    private static String explain(Reason refusal) {
        return switch (refusal) {
            case PLAIN_TEXT_REFUSED ->
                "plain text refused: one side requires TLS; give --cacert, --cert and --key if the node has it, and"
                        + " none of them if not";
            case CERTIFICATE_EXPIRED -> "expired: a certificate is not valid now; renew it, and compare the clocks";
            case UNKNOWN_AUTHORITY ->
                "unknown authority: one side does not trust the other's certificate; check --cacert and --cert";
            case TOO_MANY_CLIENTS -> "too many clients: the node has no room for another; its log names the limit";
            case WRONG_ID ->
                "wrong id: the certificate is not for this cluster, or one side has the other in balsa.security.denied";
            case REMOVED_MEMBER -> "the certificate belongs to a removed member; use one with the role read";
            default -> "TLS failed; see the node's log";
        };
    }

    @Override
    public synchronized void close() {
        ClosingSteps ending = new ClosingSteps();
        links.close(ending);
        ending.done();
    }
}
