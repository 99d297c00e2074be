package io.balsa.internal.request;

import io.balsa.api.Reason;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RepliesDecoder.ReplyDecoder;
import io.balsa.codec.ReplyStatus;
import io.balsa.internal.wire.Envelope;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;

/**
 * What remains of replies that found no room: for each the request, and what is told in place of a result. Without that, the receiver
 * would wait for them until its patience ends. Loop thread.
 */
final class LostReplies {
    private final RepliesDecoder replies = new RepliesDecoder();
    private final LongArrayList requests = new LongArrayList();
    /** Status and reason of each. */
    private final LongArrayList verdicts = new LongArrayList();

    private final int most;

    /** @param most requests that one receiver may have open: no more of them can be waited for */
    LostReplies(int most) {
        this.most = most;
    }

    boolean isEmpty() {
        return requests.isEmpty();
    }

    /** Takes the replies of a frame. Those beyond the limit are forgotten. @return how many replies it held */
    int add(DirectBuffer frame) {
        replies.wrap(frame, Envelope.LENGTH, RepliesDecoder.BLOCK_LENGTH, MessageHeaderEncoder.SCHEMA_VERSION);
        int count = 0;
        for (ReplyDecoder reply = replies.reply(); reply.hasNext(); count++) {
            reply.next();
            if (requests.size() < most) {
                boolean isResult = reply.status() == ReplyStatus.APPLIED || reply.status() == ReplyStatus.RESULTS;
                requests.addLong(reply.correlationId());
                verdicts.addLong(
                        isResult
                                ? verdict(ReplyStatus.UNKNOWN.value(), Reason.LEADER_LOST.code())
                                : verdict(reply.statusRaw(), reply.reason()));
            }
            reply.skipPayload();
        }
        return count;
    }

    /** Lets the last one tell that it is lost. */
    void tellLast(ReplyBatch batch) {
        int last = requests.size() - 1;
        long verdict = verdicts.fastUnorderedRemove(last);
        Reason reason = Reason.of((int) verdict);
        long request = requests.fastUnorderedRemove(last);
        if (verdict >>> Integer.SIZE == ReplyStatus.UNKNOWN.value()) {
            batch.unknown(request, reason);
        } else {
            batch.notAppended(request, reason);
        }
    }

    private static long verdict(int status, int reason) {
        return (long) status << Integer.SIZE | reason;
    }
}
