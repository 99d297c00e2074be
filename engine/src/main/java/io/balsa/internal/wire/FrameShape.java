package io.balsa.internal.wire;

import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.AppendReplyDecoder;
import io.balsa.codec.CampaignNowDecoder;
import io.balsa.codec.ClientHelloDecoder;
import io.balsa.codec.ClockNoticeDecoder;
import io.balsa.codec.GoodbyeDecoder;
import io.balsa.codec.IntroductionDecoder;
import io.balsa.codec.MessagesDecoder;
import io.balsa.codec.MessagesDecoder.MessageDecoder;
import io.balsa.codec.ReadIndexReplyDecoder;
import io.balsa.codec.ReadIndexRequestDecoder;
import io.balsa.codec.ReadmissionDecoder;
import io.balsa.codec.ReadmissionReplyDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RepliesDecoder.ReplyDecoder;
import io.balsa.codec.RequestsDecoder;
import io.balsa.codec.RequestsDecoder.RequestDecoder;
import io.balsa.codec.SnapshotChunkDecoder;
import io.balsa.codec.SnapshotOfferDecoder;
import io.balsa.codec.SnapshotRequestDecoder;
import io.balsa.codec.VoteReplyDecoder;
import io.balsa.codec.VoteRequestDecoder;
import io.balsa.codec.WelcomeDecoder;
import io.balsa.codec.WelcomeDecoder.MemberDecoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Who may say what, and whether the lengths inside a frame fit into it, so that a decoder of its template reads nothing beyond.
 * Blocks may be longer than known here: a newer schema appends fields.
 */
final class FrameShape {
    /** Instead of a length: the template is not spoken on that way. */
    static final int NOT_SPOKEN = -1;

    /** Instead of an offset: the template has no field {@code history}. */
    static final int NO_HISTORY = -1;

    private static final int DATA_HEADER = RequestDecoder.payloadHeaderLength();

    private FrameShape() {}

    /** Length of the fixed block, as that version has it at least, of what one member says to another. */
    static int ofMember(int templateId, int version) {
        if (templateId == AppendReplyDecoder.TEMPLATE_ID
                && version < AppendReplyDecoder.votesWithheldNsSinceVersion()) {
            return AppendReplyDecoder.votesWithheldNsEncodingOffset();
        }
        return inVersion(version, templateId, ofMember(templateId));
    }

    /** Of each template that has it, {@code history} is the first field of version 5. */
    private static int inVersion(int version, int templateId, int presentLength) {
        int historyAt = historyOffset(templateId);
        if (historyAt == NO_HISTORY || presentLength == NOT_SPOKEN) {
            return presentLength;
        }
        if (version < AppendEntriesDecoder.historySinceVersion()) {
            return historyAt;
        }
        return version < AppendEntriesDecoder.maxBatchLengthSinceVersion()
                ? beforeBatches(templateId, presentLength)
                : presentLength;
    }

    private static int beforeBatches(int templateId, int presentLength) {
        return switch (templateId) {
            case AppendEntriesDecoder.TEMPLATE_ID -> AppendEntriesDecoder.maxBatchLengthEncodingOffset();
            case AppendReplyDecoder.TEMPLATE_ID -> AppendReplyDecoder.storesBatchesEncodingOffset();
            case WelcomeDecoder.TEMPLATE_ID -> WelcomeDecoder.maxBatchLengthEncodingOffset();
            default -> presentLength;
        };
    }

    /** Where the block of a template has the field {@code history}. Templates without it only answer or follow those with it. */
    static int historyOffset(int templateId) {
        return switch (templateId) {
            case VoteRequestDecoder.TEMPLATE_ID -> VoteRequestDecoder.historyEncodingOffset();
            case VoteReplyDecoder.TEMPLATE_ID -> VoteReplyDecoder.historyEncodingOffset();
            case AppendEntriesDecoder.TEMPLATE_ID -> AppendEntriesDecoder.historyEncodingOffset();
            case AppendReplyDecoder.TEMPLATE_ID -> AppendReplyDecoder.historyEncodingOffset();
            case ReadIndexRequestDecoder.TEMPLATE_ID -> ReadIndexRequestDecoder.historyEncodingOffset();
            case ReadIndexReplyDecoder.TEMPLATE_ID -> ReadIndexReplyDecoder.historyEncodingOffset();
            case SnapshotOfferDecoder.TEMPLATE_ID -> SnapshotOfferDecoder.historyEncodingOffset();
            case IntroductionDecoder.TEMPLATE_ID -> IntroductionDecoder.historyEncodingOffset();
            case ReadmissionDecoder.TEMPLATE_ID -> ReadmissionDecoder.historyEncodingOffset();
            case WelcomeDecoder.TEMPLATE_ID -> WelcomeDecoder.historyEncodingOffset();
            default -> NO_HISTORY;
        };
    }

    private static int ofMember(int templateId) {
        return switch (templateId) {
            case VoteRequestDecoder.TEMPLATE_ID -> VoteRequestDecoder.BLOCK_LENGTH;
            case VoteReplyDecoder.TEMPLATE_ID -> VoteReplyDecoder.BLOCK_LENGTH;
            case AppendEntriesDecoder.TEMPLATE_ID -> AppendEntriesDecoder.BLOCK_LENGTH;
            case AppendReplyDecoder.TEMPLATE_ID -> AppendReplyDecoder.BLOCK_LENGTH;
            case ReadIndexRequestDecoder.TEMPLATE_ID -> ReadIndexRequestDecoder.BLOCK_LENGTH;
            case ReadIndexReplyDecoder.TEMPLATE_ID -> ReadIndexReplyDecoder.BLOCK_LENGTH;
            case RequestsDecoder.TEMPLATE_ID -> RequestsDecoder.BLOCK_LENGTH;
            case RepliesDecoder.TEMPLATE_ID -> RepliesDecoder.BLOCK_LENGTH;
            case SnapshotOfferDecoder.TEMPLATE_ID -> SnapshotOfferDecoder.BLOCK_LENGTH;
            case SnapshotRequestDecoder.TEMPLATE_ID -> SnapshotRequestDecoder.BLOCK_LENGTH;
            case SnapshotChunkDecoder.TEMPLATE_ID -> SnapshotChunkDecoder.BLOCK_LENGTH;
            case IntroductionDecoder.TEMPLATE_ID -> IntroductionDecoder.BLOCK_LENGTH;
            case CampaignNowDecoder.TEMPLATE_ID -> CampaignNowDecoder.BLOCK_LENGTH;
            case ReadmissionDecoder.TEMPLATE_ID -> ReadmissionDecoder.BLOCK_LENGTH;
            case ReadmissionReplyDecoder.TEMPLATE_ID -> ReadmissionReplyDecoder.BLOCK_LENGTH;
            case ClockNoticeDecoder.TEMPLATE_ID -> ClockNoticeDecoder.BLOCK_LENGTH;
            default -> NOT_SPOKEN;
        };
    }

    /** As {@link #ofMember}, for what a client says to a node. The hello of earlier releases ends before the session. */
    static int ofClient(int templateId) {
        return switch (templateId) {
            case RequestsDecoder.TEMPLATE_ID -> RequestsDecoder.BLOCK_LENGTH;
            case ClientHelloDecoder.TEMPLATE_ID -> ClientHelloDecoder.sessionEncodingOffset();
            case GoodbyeDecoder.TEMPLATE_ID -> GoodbyeDecoder.BLOCK_LENGTH;
            default -> NOT_SPOKEN;
        };
    }

    /** As {@link #ofMember}, for what a node says to a client. */
    static int toClient(int templateId, int version) {
        return switch (templateId) {
            case RepliesDecoder.TEMPLATE_ID -> RepliesDecoder.BLOCK_LENGTH;
            case WelcomeDecoder.TEMPLATE_ID -> inVersion(version, templateId, WelcomeDecoder.BLOCK_LENGTH);
            case GoodbyeDecoder.TEMPLATE_ID -> GoodbyeDecoder.BLOCK_LENGTH;
            case MessagesDecoder.TEMPLATE_ID -> MessagesDecoder.BLOCK_LENGTH;
            default -> NOT_SPOKEN;
        };
    }

    /** Whether what follows the fixed block, which ends at {@code offset}, fits before {@code end}. */
    static boolean fits(int templateId, DirectBuffer frame, int offset, int end) {
        return switch (templateId) {
            case AppendEntriesDecoder.TEMPLATE_ID,
                    SnapshotOfferDecoder.TEMPLATE_ID,
                    SnapshotChunkDecoder.TEMPLATE_ID,
                    IntroductionDecoder.TEMPLATE_ID -> afterData(frame, offset, end) >= 0;
            case RequestsDecoder.TEMPLATE_ID -> groupFits(RequestDecoder.sbeBlockLength(), frame, offset, end);
            case RepliesDecoder.TEMPLATE_ID -> groupFits(ReplyDecoder.sbeBlockLength(), frame, offset, end);
            case WelcomeDecoder.TEMPLATE_ID -> groupFits(MemberDecoder.sbeBlockLength(), frame, offset, end);
            case MessagesDecoder.TEMPLATE_ID -> groupFits(MessageDecoder.sbeBlockLength(), frame, offset, end);
            default -> true;
        };
    }

    /** Whether a group of blocks, each with one length-prefixed piece of data behind it, lies between offset and end. */
    private static boolean groupFits(int knownBlockLength, DirectBuffer frame, int offset, int end) {
        if (end - offset < RequestDecoder.HEADER_SIZE) {
            return false;
        }
        int blockLength = frame.getShort(offset, ByteOrder.LITTLE_ENDIAN) & 0xffff;
        int count = frame.getShort(offset + 2, ByteOrder.LITTLE_ENDIAN) & 0xffff;
        if (count > 0 && blockLength < knownBlockLength) {
            return false;
        }
        int position = offset + RequestDecoder.HEADER_SIZE;
        for (int i = 0; i < count; i++) {
            if (end - position < blockLength) {
                return false;
            }
            position = afterData(frame, position + blockLength, end);
            if (position < 0) {
                return false;
            }
        }
        return true;
    }

    private static int afterData(DirectBuffer frame, int offset, int end) {
        if (end - offset < DATA_HEADER) {
            return -1;
        }
        int length = frame.getInt(offset, ByteOrder.LITTLE_ENDIAN);
        return length < 0 || length > end - offset - DATA_HEADER ? -1 : offset + DATA_HEADER + length;
    }
}
