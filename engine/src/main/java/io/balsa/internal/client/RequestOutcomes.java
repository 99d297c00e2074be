package io.balsa.internal.client;

import io.balsa.api.Reason;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RepliesDecoder.ReplyDecoder;
import io.balsa.codec.ReplyStatus;

/**
 * What nodes say of the requests that they were sent: callers are told, and what had no effect is sent again. A reply to nothing that
 * is under way is late or repeated, and ignored. Loop thread.
 */
public final class RequestOutcomes {
    private static final int LAST_REASON = Reason.values().length;

    private final OpenRequests requests;
    private final CallDesk desk;
    private final Sender sender;
    private long ignored;

    /** Who sends the requests, and decides when and where to send them again. */
    public interface Sender {
        /** The node has no use for a request, for a reason that another node, or the same a little later, may not have. */
        void onRefused(Reason reason);

        /** The node applied something. */
        default void onApplied() {}

        /** The node answered a {@link LossProbe}. @return false when no such probe was sent to it */
        default boolean onProbeAnswered(long correlationId) {
            return false;
        }
    }

    public RequestOutcomes(OpenRequests requests, CallDesk desk, Sender sender) {
        this.requests = requests;
        this.desk = desk;
        this.sender = sender;
    }

    /** Replies that answered nothing under way. */
    public long ignored() {
        return ignored;
    }

    /** A frame of replies came, and was found whole. */
    public void onReplies(RepliesDecoder replies) {
        for (ReplyDecoder reply = replies.reply(); reply.hasNext(); ) {
            onReply(reply.next(), replies);
            reply.skipPayload();
        }
    }

    private void onReply(ReplyDecoder reply, RepliesDecoder replies) {
        long token = reply.correlationId();
        int status = reply.statusRaw();
        if (LossProbe.isProbe(token) && status == ReplyStatus.APPLIED.value()) {
            ignored += sender.onProbeAnswered(token) ? 0 : 1;
        } else if (!requests.isSent(token)) {
            ignored++;
        } else if (status == ReplyStatus.APPLIED.value()) {
            sender.onApplied();
            int payload = replies.limit() + ReplyDecoder.payloadHeaderLength();
            desk.applied(token, reply.index(), reply.term(), replies.buffer(), payload, reply.payloadLength());
        } else if (status == ReplyStatus.NOT_APPENDED.value()) {
            onNotAppended(token, reasonOf(reply.reason()));
        } else {
            onUnknown(token, reasonOf(reply.reason()));
        }
    }

    private void onNotAppended(long token, Reason reason) {
        switch (reason) {
            case NO_LEADER, NOT_LEADER, CLOSED -> {
                requests.sendAgain(token);
                sender.onRefused(reason);
            }
            default -> onRefused(token, reason);
        }
    }

    /** An entry that another leader replaced is no reason to give up a command of a session. Neither is a full queue, once it may be applied. */
    private void onRefused(long token, Reason reason) {
        if (!requests.isOnce(token)) {
            desk.notAppended(token, reason);
        } else if (reason == Reason.FORGOTTEN) {
            requests.onForgotten(token);
        } else if (reason == Reason.SUPERSEDED || desk.isInDoubt(token)) {
            requests.sendAgain(token);
            sender.onRefused(reason);
        } else {
            desk.notAppended(token, reason);
        }
    }

    /** Reading again changes nothing, and a command of a session nothing more: what became of either is asked again. */
    private void onUnknown(long token, Reason reason) {
        if (requests.isQuery(token)) {
            requests.sendAgain(token);
            sender.onRefused(Reason.NOT_LEADER);
        } else if (requests.isOnce(token)) {
            requests.sendAgainInDoubt(token);
            sender.onRefused(Reason.NOT_LEADER);
        } else {
            desk.unknown(token, reason);
        }
    }

    /** A code of a newer version means as much as that the node has no use for the request. */
    private static Reason reasonOf(int code) {
        return code >= 1 && code <= LAST_REASON ? Reason.of(code) : Reason.LEADER_LOST;
    }
}
