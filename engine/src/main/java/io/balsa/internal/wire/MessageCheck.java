package io.balsa.internal.wire;

import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.AppendReplyDecoder;
import io.balsa.codec.AppendResult;
import io.balsa.codec.BooleanType;
import io.balsa.codec.CampaignNowDecoder;
import io.balsa.codec.IntroductionDecoder;
import io.balsa.codec.ReadmissionDecoder;
import io.balsa.codec.VoteKind;
import io.balsa.codec.VoteReplyDecoder;
import io.balsa.codec.VoteRequestDecoder;
import io.balsa.internal.membership.Generations;
import io.balsa.spi.Plausible;

/**
 * Whether the numbers of a message between members can be what they say, looked at before any of them is used: a frame may be
 * damaged, and a generated decoder throws for a value that it does not know.
 */
public final class MessageCheck {
    private MessageCheck() {}

    /** {@code ownTerm}: the term that the receiver is in. */
    public static boolean isSound(VoteRequestDecoder request, long ownTerm) {
        return (isKnown(request.kindRaw()) || request.kindRaw() == VoteKind.TRANSFER.value())
                && Plausible.isTerm(request.term(), ownTerm)
                && Plausible.isTerm(request.lastLogTerm(), ownTerm)
                && Plausible.isCount(request.lastLogIndex())
                && Plausible.isCount(request.campaignId());
    }

    public static boolean isSound(VoteReplyDecoder reply, long ownTerm) {
        return isKnown(reply.kindRaw())
                && Plausible.isTerm(reply.term(), ownTerm)
                && (reply.grantedRaw() == BooleanType.TRUE.value() || reply.grantedRaw() == BooleanType.FALSE.value());
    }

    private static boolean isKnown(short voteKind) {
        return voteKind == VoteKind.PRE_VOTE.value() || voteKind == VoteKind.VOTE.value();
    }

    public static boolean isSound(CampaignNowDecoder message, long ownTerm) {
        return Plausible.isTerm(message.term(), ownTerm) && Plausible.isCount(message.lastLogIndex());
    }

    public static boolean isSound(ReadmissionDecoder message, long ownTerm) {
        return Plausible.isTerm(message.term(), ownTerm)
                && Plausible.isCount(message.index())
                && message.generation() >= 0
                && message.generation() <= Generations.LAST;
    }

    /** The numbers of an introduction; its configuration is for the core to look at. */
    public static boolean isSound(IntroductionDecoder message, long ownTerm) {
        return Plausible.isTerm(message.term(), ownTerm) && Plausible.isCount(message.index());
    }

    public static boolean isSound(AppendReplyDecoder reply, long ownTerm) {
        short result = reply.resultRaw();
        return result >= AppendResult.ACCEPTED.value()
                && result <= AppendResult.STALE_TERM.value()
                && Plausible.isTerm(reply.term(), ownTerm)
                && Plausible.isTerm(reply.conflictTerm(), ownTerm)
                && Plausible.isCount(reply.conflictIndex());
    }

    /** The numbers of an append; its entries are for the core to look at. */
    public static boolean isSound(AppendEntriesDecoder append, long ownTerm) {
        return Plausible.isTerm(append.term(), ownTerm)
                && Plausible.isCount(append.prevLogIndex())
                && Plausible.isCount(append.requestId())
                && Plausible.isCount(append.leaderCommit())
                && Plausible.isCount(append.readRound());
    }
}
