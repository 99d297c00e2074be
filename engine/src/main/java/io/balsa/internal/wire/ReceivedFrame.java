package io.balsa.internal.wire;

import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.AppendReplyDecoder;
import io.balsa.codec.BackfillReplyDecoder;
import io.balsa.codec.BackfillRequestDecoder;
import io.balsa.codec.CampaignNowDecoder;
import io.balsa.codec.CheckReportDecoder;
import io.balsa.codec.ClientHelloDecoder;
import io.balsa.codec.ClockNoticeDecoder;
import io.balsa.codec.CodeReportDecoder;
import io.balsa.codec.FeedPageDecoder;
import io.balsa.codec.FeedRequestDecoder;
import io.balsa.codec.GoodbyeDecoder;
import io.balsa.codec.HistoryNoticeDecoder;
import io.balsa.codec.IntroductionDecoder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.MessagesDecoder;
import io.balsa.codec.MessagesDecoder.MessageDecoder;
import io.balsa.codec.PauseReplyDecoder;
import io.balsa.codec.PauseRequestDecoder;
import io.balsa.codec.ReadIndexReplyDecoder;
import io.balsa.codec.ReadIndexRequestDecoder;
import io.balsa.codec.ReadmissionDecoder;
import io.balsa.codec.ReadmissionReplyDecoder;
import io.balsa.codec.RepairReplyDecoder;
import io.balsa.codec.RepairRequestDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RepliesDecoder.ReplyDecoder;
import io.balsa.codec.RequestsDecoder;
import io.balsa.codec.RequestsDecoder.RequestDecoder;
import io.balsa.codec.ResolveDisputeDecoder;
import io.balsa.codec.SnapshotChunkDecoder;
import io.balsa.codec.SnapshotOfferDecoder;
import io.balsa.codec.SnapshotRequestDecoder;
import io.balsa.codec.SnapshotUnavailableDecoder;
import io.balsa.codec.SnapshotWantedDecoder;
import io.balsa.codec.SurvivingEntryDecoder;
import io.balsa.codec.TakeSnapshotDecoder;
import io.balsa.codec.VoteReplyDecoder;
import io.balsa.codec.VoteRequestDecoder;
import io.balsa.codec.WelcomeDecoder;
import io.balsa.codec.WelcomeDecoder.MemberDecoder;
import io.balsa.internal.membership.HistoryId;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks a received frame before anything of it is decoded: its envelope, whether its sender may use the template, and whether the lengths
 * inside fit, so that a decoder reads nothing beyond. Frames may be damaged, foreign or of another version. Blocks may be longer than known
 * here, because a newer schema appends fields. A flyweight; loop thread.
 */
public final class ReceivedFrame {
    /** Instead of a length: that kind of sender does not use the template. */
    private static final int NOT_SPOKEN = -1;

    /** Instead of an offset: the template has no field {@code history}. */
    static final int NO_HISTORY = -1;

    private static final int DATA_HEADER = RequestDecoder.payloadHeaderLength();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private DirectBuffer buffer = new UnsafeBuffer(0, 0);
    private int offset;
    private int length;

    /** Whose words a frame is, and so which templates it can have. */
    public enum Speaker {
        /** A member, to another one. */
        MEMBER,
        /** A client, to a node. */
        CLIENT,
        /** A node, to a client. */
        NODE
    }

    /** Looks at the next frame. @return false when it is shorter than an envelope: then nothing here may be asked */
    public boolean wrap(DirectBuffer frame, int from, int bytes) {
        if (bytes < Envelope.LENGTH) {
            return false;
        }
        header.wrap(frame, from);
        buffer = frame;
        offset = from;
        length = bytes;
        return true;
    }

    /** Whether it has this schema, in a version that this release talks to. */
    public boolean isOfSchema() {
        return header.schemaId() == MessageHeaderDecoder.SCHEMA_ID && header.version() >= Envelope.OLDEST_VERSION;
    }

    /** Whether it comes from a release before {@link Envelope#OLDEST_VERSION}. Only its envelope may be read then. */
    public boolean isTooOld() {
        return header.schemaId() == MessageHeaderDecoder.SCHEMA_ID && header.version() >= 1 && !isOfSchema();
    }

    /** Whether it comes from the cluster and group of this envelope. */
    public boolean isOfGroup(Envelope own) {
        return header.clusterId() == own.clusterId() && header.groupId() == own.groupId();
    }

    /** Whether that speaker says such things at all. */
    public boolean isSpokenBy(Speaker speaker) {
        return knownBlockLength(speaker) != NOT_SPOKEN;
    }

    /** Whether all that this version reads of it lies within what was received. */
    public boolean isWhole(Speaker speaker) {
        int block = header.blockLength();
        return hasWholeBlock(speaker) && fits(header.templateId(), buffer, bodyOffset() + block, offset + length);
    }

    /** As {@link #isWhole}, without what follows the fixed block. */
    public boolean hasWholeBlock(Speaker speaker) {
        int block = header.blockLength();
        int known = knownBlockLength(speaker);
        return known != NOT_SPOKEN && block >= known && block <= length - Envelope.LENGTH;
    }

    private int knownBlockLength(Speaker speaker) {
        int template = header.templateId();
        return switch (speaker) {
            case MEMBER -> ofMember(template);
            case CLIENT -> ofClient(template);
            case NODE -> toClient(template);
        };
    }

    public int template() {
        return header.templateId();
    }

    /** 0 for a client. */
    public int sender() {
        return header.sender();
    }

    /** 0 for a client, and for whatever node is there. */
    public int receiver() {
        return header.receiver();
    }

    public int groupId() {
        return header.groupId();
    }

    public long clusterId() {
        return header.clusterId();
    }

    /** In which life of its data directory the sender speaks. */
    public long senderIncarnation() {
        return header.senderIncarnation();
    }

    /** Names the sender's data directory and process; 0 when it tells none. */
    public int senderOrigin() {
        return header.reserved();
    }

    /** Which life of the receiver's data directory is meant; 0 for any. */
    public long receiverIncarnation() {
        return header.receiverIncarnation();
    }

    /** The {@link HistoryId} of the sender; {@link HistoryId#UNKNOWN} when the frame has none, or is too short for it. */
    public long history() {
        int at = historyOffset(header.templateId());
        boolean isThere =
                at != NO_HISTORY && at + Long.BYTES <= Math.min(header.blockLength(), length - Envelope.LENGTH);
        return isThere ? buffer.getLong(bodyOffset() + at, MessageHeaderDecoder.BYTE_ORDER) : HistoryId.UNKNOWN;
    }

    /** Where the fixed block begins. */
    public int bodyOffset() {
        return offset + Envelope.LENGTH;
    }

    /** Length of the fixed block, in bytes. */
    public int blockLength() {
        return header.blockLength();
    }

    /** Schema version of the sender. */
    public int version() {
        return header.version();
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
            case SnapshotWantedDecoder.TEMPLATE_ID -> SnapshotWantedDecoder.historyEncodingOffset();
            case BackfillReplyDecoder.TEMPLATE_ID -> BackfillReplyDecoder.historyEncodingOffset();
            case IntroductionDecoder.TEMPLATE_ID -> IntroductionDecoder.historyEncodingOffset();
            case ReadmissionDecoder.TEMPLATE_ID -> ReadmissionDecoder.historyEncodingOffset();
            case WelcomeDecoder.TEMPLATE_ID -> WelcomeDecoder.historyEncodingOffset();
            case CheckReportDecoder.TEMPLATE_ID -> CheckReportDecoder.historyEncodingOffset();
            case RepairRequestDecoder.TEMPLATE_ID -> RepairRequestDecoder.historyEncodingOffset();
            case RepairReplyDecoder.TEMPLATE_ID -> RepairReplyDecoder.historyEncodingOffset();
            default -> NO_HISTORY;
        };
    }

    /** The least length of the fixed block of what one member says to another. Some blocks may end before their last fields. */
    private int ofMember(int templateId) {
        return switch (templateId) {
            case VoteRequestDecoder.TEMPLATE_ID -> VoteRequestDecoder.BLOCK_LENGTH;
            case VoteReplyDecoder.TEMPLATE_ID -> VoteReplyDecoder.BLOCK_LENGTH;
            case AppendEntriesDecoder.TEMPLATE_ID -> SilentMembers.SHORT_BLOCK_LENGTH;
            case AppendReplyDecoder.TEMPLATE_ID -> AppendReplyDecoder.BLOCK_LENGTH;
            case ReadIndexRequestDecoder.TEMPLATE_ID -> ReadIndexRequestDecoder.BLOCK_LENGTH;
            case ReadIndexReplyDecoder.TEMPLATE_ID -> ReadIndexReplyDecoder.BLOCK_LENGTH;
            case RequestsDecoder.TEMPLATE_ID -> RequestsDecoder.roundTripUsEncodingOffset();
            case RepliesDecoder.TEMPLATE_ID -> RepliesDecoder.lastTermEncodingOffset();
            case SnapshotOfferDecoder.TEMPLATE_ID -> SnapshotOfferDecoder.BLOCK_LENGTH;
            case SnapshotRequestDecoder.TEMPLATE_ID -> SnapshotRequestDecoder.BLOCK_LENGTH;
            case SnapshotChunkDecoder.TEMPLATE_ID -> SnapshotChunkDecoder.BLOCK_LENGTH;
            case SnapshotWantedDecoder.TEMPLATE_ID -> SnapshotWantedDecoder.hasStateEncodingOffset();
            case SnapshotUnavailableDecoder.TEMPLATE_ID -> SnapshotUnavailableDecoder.BLOCK_LENGTH;
            case PauseRequestDecoder.TEMPLATE_ID -> PauseRequestDecoder.BLOCK_LENGTH;
            case PauseReplyDecoder.TEMPLATE_ID -> PauseReplyDecoder.BLOCK_LENGTH;
            case BackfillRequestDecoder.TEMPLATE_ID -> BackfillRequestDecoder.BLOCK_LENGTH;
            case BackfillReplyDecoder.TEMPLATE_ID -> BackfillReplyDecoder.BLOCK_LENGTH;
            case IntroductionDecoder.TEMPLATE_ID -> IntroductionDecoder.BLOCK_LENGTH;
            case HistoryNoticeDecoder.TEMPLATE_ID -> HistoryNoticeDecoder.BLOCK_LENGTH;
            case CampaignNowDecoder.TEMPLATE_ID -> CampaignNowDecoder.BLOCK_LENGTH;
            case CheckReportDecoder.TEMPLATE_ID -> CheckReportDecoder.decisionIdEncodingOffset();
            case ReadmissionDecoder.TEMPLATE_ID -> ReadmissionDecoder.BLOCK_LENGTH;
            case ReadmissionReplyDecoder.TEMPLATE_ID -> ReadmissionReplyDecoder.BLOCK_LENGTH;
            case CodeReportDecoder.TEMPLATE_ID -> CodeReportDecoder.BLOCK_LENGTH;
            case ClockNoticeDecoder.TEMPLATE_ID -> ClockNoticeDecoder.BLOCK_LENGTH;
            case FeedRequestDecoder.TEMPLATE_ID -> ofFeedRequest();
            case FeedPageDecoder.TEMPLATE_ID -> ofFeedPage();
            case RepairRequestDecoder.TEMPLATE_ID -> RepairRequestDecoder.BLOCK_LENGTH;
            case RepairReplyDecoder.TEMPLATE_ID -> RepairReplyDecoder.BLOCK_LENGTH;
            default -> NOT_SPOKEN;
        };
    }

    /** As {@link #ofMember}, for what a client says to a node. */
    private int ofClient(int templateId) {
        return switch (templateId) {
            case RequestsDecoder.TEMPLATE_ID -> RequestsDecoder.roundTripUsEncodingOffset();
            case ClientHelloDecoder.TEMPLATE_ID -> ClientHelloDecoder.BLOCK_LENGTH;
            case FeedRequestDecoder.TEMPLATE_ID -> ofFeedRequest();
            case GoodbyeDecoder.TEMPLATE_ID -> GoodbyeDecoder.BLOCK_LENGTH;
            case TakeSnapshotDecoder.TEMPLATE_ID -> TakeSnapshotDecoder.BLOCK_LENGTH;
            case ResolveDisputeDecoder.TEMPLATE_ID -> ResolveDisputeDecoder.BLOCK_LENGTH;
            default -> NOT_SPOKEN;
        };
    }

    /** As {@link #ofMember}, for what a node says to a client. */
    private int toClient(int templateId) {
        return switch (templateId) {
            case RepliesDecoder.TEMPLATE_ID -> RepliesDecoder.lastTermEncodingOffset();
            case WelcomeDecoder.TEMPLATE_ID -> WelcomeDecoder.BLOCK_LENGTH;
            case GoodbyeDecoder.TEMPLATE_ID -> GoodbyeDecoder.BLOCK_LENGTH;
            case MessagesDecoder.TEMPLATE_ID -> MessagesDecoder.lastTermEncodingOffset();
            case SurvivingEntryDecoder.TEMPLATE_ID -> SurvivingEntryDecoder.BLOCK_LENGTH;
            case FeedPageDecoder.TEMPLATE_ID -> ofFeedPage();
            default -> NOT_SPOKEN;
        };
    }

    private int ofFeedRequest() {
        return version() < Features.DIVIDED_PAGES
                ? FeedRequestDecoder.fromEventsEncodingOffset()
                : FeedRequestDecoder.BLOCK_LENGTH;
    }

    private int ofFeedPage() {
        return version() < Features.DIVIDED_PAGES
                ? FeedPageDecoder.fromEventsEncodingOffset()
                : FeedPageDecoder.BLOCK_LENGTH;
    }

    /** Whether what follows the fixed block, which ends at {@code offset}, fits before {@code end}. */
    private static boolean fits(int templateId, DirectBuffer frame, int offset, int end) {
        return switch (templateId) {
            case AppendEntriesDecoder.TEMPLATE_ID,
                    SnapshotOfferDecoder.TEMPLATE_ID,
                    SnapshotChunkDecoder.TEMPLATE_ID,
                    BackfillReplyDecoder.TEMPLATE_ID,
                    FeedRequestDecoder.TEMPLATE_ID,
                    FeedPageDecoder.TEMPLATE_ID,
                    CheckReportDecoder.TEMPLATE_ID,
                    CodeReportDecoder.TEMPLATE_ID,
                    HistoryNoticeDecoder.TEMPLATE_ID,
                    IntroductionDecoder.TEMPLATE_ID -> afterData(frame, offset, end) >= 0;
            case RepairReplyDecoder.TEMPLATE_ID -> {
                int frames = afterData(frame, offset, end);
                yield frames >= 0 && afterData(frame, frames, end) >= 0;
            }
            case RequestsDecoder.TEMPLATE_ID -> groupFits(RequestDecoder.sbeBlockLength(), frame, offset, end);
            case RepliesDecoder.TEMPLATE_ID -> groupFits(ReplyDecoder.sbeBlockLength(), frame, offset, end);
            case WelcomeDecoder.TEMPLATE_ID -> {
                int lineage = afterGroup(MemberDecoder.sbeBlockLength(), frame, offset, end);
                yield lineage >= 0 && afterData(frame, lineage, end) >= 0;
            }
            case MessagesDecoder.TEMPLATE_ID -> groupFits(MessageDecoder.sbeBlockLength(), frame, offset, end);
            default -> true;
        };
    }

    /** Whether a group of blocks, each with one length-prefixed piece of data behind it, lies between offset and end. */
    private static boolean groupFits(int knownBlockLength, DirectBuffer frame, int offset, int end) {
        return afterGroup(knownBlockLength, frame, offset, end) >= 0;
    }

    private static int afterGroup(int knownBlockLength, DirectBuffer frame, int offset, int end) {
        if (end - offset < RequestDecoder.HEADER_SIZE) {
            return -1;
        }
        int blockLength = frame.getShort(offset, ByteOrder.LITTLE_ENDIAN) & 0xffff;
        int count = frame.getShort(offset + 2, ByteOrder.LITTLE_ENDIAN) & 0xffff;
        if (count > 0 && blockLength < knownBlockLength) {
            return -1;
        }
        int position = offset + RequestDecoder.HEADER_SIZE;
        for (int i = 0; i < count; i++) {
            if (end - position < blockLength) {
                return -1;
            }
            position = afterData(frame, position + blockLength, end);
            if (position < 0) {
                return -1;
            }
        }
        return position;
    }

    private static int afterData(DirectBuffer frame, int offset, int end) {
        if (end - offset < DATA_HEADER) {
            return -1;
        }
        int length = frame.getInt(offset, ByteOrder.LITTLE_ENDIAN);
        return length < 0 || length > end - offset - DATA_HEADER ? -1 : offset + DATA_HEADER + length;
    }
}
