package io.balsa.internal.runtime;

import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.BackfillRequestDecoder;
import io.balsa.codec.CampaignNowDecoder;
import io.balsa.codec.FeedRequestDecoder;
import io.balsa.codec.IntroductionDecoder;
import io.balsa.codec.ReadIndexReplyDecoder;
import io.balsa.codec.ReadIndexRequestDecoder;
import io.balsa.codec.ReadmissionDecoder;
import io.balsa.codec.ReadmissionReplyDecoder;
import io.balsa.codec.RepairRequestDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RequestsDecoder;
import io.balsa.codec.SnapshotRequestDecoder;
import io.balsa.codec.SnapshotWantedDecoder;
import io.balsa.internal.core.Raft;

/**
 * Rule 41: with TLS, a removed member is served no longer once this node's log has the removal, although its certificate is valid. Until
 * that entry is committed it may still vote and lead, as Raft requires. After that, only a removed leader is heard while it hands over. Loop
 * thread.
 */
final class RemovedMembers {
    private final Raft raft;
    /** The last removed member that led. Its replies may arrive after its successor's request for a vote. */
    private int lastLeader;

    RemovedMembers(Raft raft) {
        this.raft = raft;
    }

    /** Whether a frame that has passed {@link Admission} may be handled. */
    boolean admits(int sender, int template) {
        if (!raft.members().isShutOut(sender)) {
            return true;
        }
        boolean leads = sender == raft.leaderId();
        lastLeader = leads ? sender : lastLeader;
        boolean isUndecided = !raft.members().isRemovalCommitted(sender);
        return switch (template) {
            // The core uses it only to send the notice of the removal.
            case IntroductionDecoder.TEMPLATE_ID -> true;
            case RequestsDecoder.TEMPLATE_ID,
                    ReadIndexRequestDecoder.TEMPLATE_ID,
                    SnapshotRequestDecoder.TEMPLATE_ID,
                    FeedRequestDecoder.TEMPLATE_ID,
                    SnapshotWantedDecoder.TEMPLATE_ID,
                    BackfillRequestDecoder.TEMPLATE_ID,
                    RepairRequestDecoder.TEMPLATE_ID,
                    ReadmissionDecoder.TEMPLATE_ID,
                    ReadmissionReplyDecoder.TEMPLATE_ID -> false;
            case AppendEntriesDecoder.TEMPLATE_ID, CampaignNowDecoder.TEMPLATE_ID, ReadIndexReplyDecoder.TEMPLATE_ID ->
                isUndecided || leads;
            case RepliesDecoder.TEMPLATE_ID -> isUndecided || sender == lastLeader;
            default -> isUndecided;
        };
    }
}
