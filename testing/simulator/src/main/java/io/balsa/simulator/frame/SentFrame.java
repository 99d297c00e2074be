package io.balsa.simulator.frame;

import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.AppendReplyDecoder;
import io.balsa.codec.AppendResult;
import io.balsa.codec.BooleanType;
import io.balsa.codec.EntryType;
import io.balsa.codec.ReadIndexReplyDecoder;
import io.balsa.codec.ReadIndexRequestDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.ReplyStatus;
import io.balsa.codec.RequestKind;
import io.balsa.codec.RequestsDecoder;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryDecoder;
import io.balsa.codec.SessionTermsDecoder;
import io.balsa.codec.SnapshotChunkDecoder;
import io.balsa.codec.SnapshotOfferDecoder;
import io.balsa.codec.SnapshotRequestDecoder;
import io.balsa.codec.SnapshotWantedDecoder;
import io.balsa.codec.SnapshotWitness;
import io.balsa.codec.VoteKind;
import io.balsa.codec.VoteReplyDecoder;
import io.balsa.codec.VoteRequestDecoder;
import io.balsa.internal.runtime.LongFrames;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.internal.wire.ReportedLimits;
import io.balsa.internal.wire.SilentMembers;
import io.balsa.spi.EntryFrame;
import java.nio.ByteOrder;
import java.util.OptionalInt;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A frame that was sent: its kind, and its fields by the names that the protocol gives them. A field may be read only from a frame
 * whose kind has it; a method that returns a boolean answers for every kind. A flyweight: the next {@link #wrap} replaces what
 * it shows.
 */
public final class SentFrame {
    private final ReceivedFrame envelope = new ReceivedFrame();
    private final VoteRequestDecoder voteRequest = new VoteRequestDecoder();
    private final VoteReplyDecoder voteReply = new VoteReplyDecoder();
    private final AppendEntriesDecoder append = new AppendEntriesDecoder();
    private final AppendReplyDecoder appendReply = new AppendReplyDecoder();
    private final ReadIndexReplyDecoder readIndexReply = new ReadIndexReplyDecoder();
    private final RequestsDecoder requests = new RequestsDecoder();
    private final RepliesDecoder replies = new RepliesDecoder();
    private final SnapshotOfferDecoder snapshotOffer = new SnapshotOfferDecoder();
    private final SnapshotRequestDecoder snapshotRequest = new SnapshotRequestDecoder();
    private final SnapshotChunkDecoder snapshotChunk = new SnapshotChunkDecoder();
    private final SnapshotWantedDecoder snapshotWanted = new SnapshotWantedDecoder();
    private boolean wantsSnapshot;
    private int frameLength;
    private final Entries entries = new Entries();
    private Kind kind = Kind.OTHER;

    /** What a frame is for. */
    public enum Kind {
        /** Requests a vote or a pre-vote. */
        VOTE_REQUEST,
        VOTE_REPLY,
        /** Carries entries, or none as a heartbeat. */
        APPEND_ENTRIES,
        APPEND_REPLY,
        READ_INDEX_REQUEST,
        READ_INDEX_REPLY,
        /** Calls on their way to the leader. */
        REQUESTS,
        /** Their outcomes on the way back. */
        REPLIES,
        /** A leader names a snapshot to a member that needs one. */
        SNAPSHOT_OFFER,
        /** The member asks for bytes of it. */
        SNAPSHOT_REQUEST,
        /** The bytes. */
        SNAPSHOT_CHUNK,
        /** Whatever else, such as a client's greeting. */
        OTHER
    }

    /** Looks at the frame that takes up the first {@code length} bytes of a buffer. */
    public SentFrame wrap(DirectBuffer frame, int length) {
        boolean hasEnvelope = envelope.wrap(frame, 0, length);
        frameLength = length;
        kind = hasEnvelope ? kindOf(envelope.template()) : Kind.OTHER;
        wantsSnapshot = hasEnvelope && envelope.template() == SnapshotWantedDecoder.TEMPLATE_ID;
        if (wantsSnapshot) {
            snapshotWanted.wrap(frame, envelope.bodyOffset(), envelope.blockLength(), envelope.version());
        }
        if (kind != Kind.OTHER) {
            wrapBody(frame, envelope.bodyOffset(), envelope.blockLength(), envelope.version());
        }
        return this;
    }

    private static Kind kindOf(int template) {
        return switch (template) {
            case VoteRequestDecoder.TEMPLATE_ID -> Kind.VOTE_REQUEST;
            case VoteReplyDecoder.TEMPLATE_ID -> Kind.VOTE_REPLY;
            case AppendEntriesDecoder.TEMPLATE_ID -> Kind.APPEND_ENTRIES;
            case AppendReplyDecoder.TEMPLATE_ID -> Kind.APPEND_REPLY;
            case ReadIndexRequestDecoder.TEMPLATE_ID -> Kind.READ_INDEX_REQUEST;
            case ReadIndexReplyDecoder.TEMPLATE_ID -> Kind.READ_INDEX_REPLY;
            case RequestsDecoder.TEMPLATE_ID -> Kind.REQUESTS;
            case RepliesDecoder.TEMPLATE_ID -> Kind.REPLIES;
            case SnapshotOfferDecoder.TEMPLATE_ID -> Kind.SNAPSHOT_OFFER;
            case SnapshotRequestDecoder.TEMPLATE_ID -> Kind.SNAPSHOT_REQUEST;
            case SnapshotChunkDecoder.TEMPLATE_ID -> Kind.SNAPSHOT_CHUNK;
            default -> Kind.OTHER;
        };
    }

    private void wrapBody(DirectBuffer frame, int body, int block, int version) {
        switch (kind) {
            case VOTE_REQUEST -> voteRequest.wrap(frame, body, block, version);
            case VOTE_REPLY -> voteReply.wrap(frame, body, block, version);
            case APPEND_ENTRIES -> append.wrap(frame, body, block, version);
            case APPEND_REPLY -> appendReply.wrap(frame, body, block, version);
            case READ_INDEX_REPLY -> readIndexReply.wrap(frame, body, block, version);
            case REQUESTS -> requests.wrap(frame, body, block, version);
            case REPLIES -> replies.wrap(frame, body, block, version);
            case SNAPSHOT_OFFER -> snapshotOffer.wrap(frame, body, block, version);
            case SNAPSHOT_REQUEST -> snapshotRequest.wrap(frame, body, block, version);
            case SNAPSHOT_CHUNK -> snapshotChunk.wrap(frame, body, block, version);
            default -> {}
        }
    }

    public Kind kind() {
        return kind;
    }

    /** Node that sent it; 0 for a client. */
    public int sender() {
        return envelope.sender();
    }

    /** Rises with each start of its sender. */
    public long senderIncarnation() {
        return envelope.senderIncarnation();
    }

    /** The wire version of its sender. */
    public int version() {
        return envelope.version();
    }

    /** Node that it is for; 0 for a client. */
    public int receiver() {
        return envelope.receiver();
    }

    /** 0 for a kind that has none. A request for a pre-vote, and the reply that grants it, have the term after the candidate's. */
    public long term() {
        return switch (kind) {
            case VOTE_REQUEST -> voteRequest.term();
            case VOTE_REPLY -> voteReply.term();
            case APPEND_ENTRIES -> append.term();
            case APPEND_REPLY -> appendReply.term();
            case SNAPSHOT_OFFER -> snapshotOffer.term();
            default -> wantsSnapshot ? snapshotWanted.term() : 0;
        };
    }

    /** Whether its sender has lost its state, and asks for a snapshot. Its kind is {@link Kind#OTHER}. */
    public boolean wantsSnapshot() {
        return wantsSnapshot;
    }

    /** Of the entry that such a frame names as committed. */
    public long committedIndex() {
        return snapshotWanted.committedIndex();
    }

    public long committedTerm() {
        return snapshotWanted.committedTerm();
    }

    // Votes.

    /** Whether it requests a pre-vote, or replies to such a request. A pre-vote binds nobody. */
    public boolean isPreVote() {
        return kind == Kind.VOTE_REQUEST && voteRequest.kind() == VoteKind.PRE_VOTE
                || kind == Kind.VOTE_REPLY && voteReply.kind() == VoteKind.PRE_VOTE;
    }

    /** Whether an entry says who the members are. */
    public static boolean isConfiguration(EntryFrame entry) {
        return entry.type() == EntryType.CONFIGURATION;
    }

    /** The version that an entry puts in force; 0 or less for none. */
    public static int raisedVersion(EntryFrame entry) {
        return entry.type() == EntryType.UPGRADE ? entry.buffer().getInt(entry.offset(), ByteOrder.LITTLE_ENDIAN) : 0;
    }

    public static boolean isSchema(EntryFrame entry) {
        return entry.type() == EntryType.SCHEMA;
    }

    /** Whether it begins or ends the session of a client. */
    public static boolean changesSessions(EntryFrame entry) {
        return entry.type() == EntryType.SESSION;
    }

    /** The token of the request that an entry opens a session for; 0 for none. */
    public static long openingTokenOf(EntryFrame entry) {
        int at = SessionEntryDecoder.BLOCK_LENGTH + SessionTermsDecoder.BLOCK_LENGTH;
        return changesSessions(entry) && entry.length() >= at + Long.BYTES
                ? entry.buffer().getLong(entry.offset() + at, ByteOrder.LITTLE_ENDIAN)
                : 0;
    }

    /** The check of the session that an entry begins or names; empty if it has none. */
    public static OptionalInt sessionCheckOf(EntryFrame entry) {
        int at = SessionEntryDecoder.BLOCK_LENGTH;
        boolean hasTerms = changesSessions(entry)
                && entry.length() >= at + SessionTermsDecoder.BLOCK_LENGTH
                && entry.buffer().getByte(entry.offset() + SessionEntryDecoder.changeEncodingOffset())
                        >= SessionChange.BEGIN.value();
        return hasTerms
                ? OptionalInt.of(entry.buffer()
                        .getInt(
                                entry.offset() + at + SessionTermsDecoder.checkEncodingOffset(),
                                ByteOrder.LITTLE_ENDIAN))
                : OptionalInt.empty();
    }

    /** For an entry that begins a session: the lowest number that a command of that session can have. */
    public static long firstNumberOf(EntryFrame entry) {
        int at = entry.offset() + SessionEntryDecoder.commandEncodingOffset();
        return sessionCheckOf(entry).isPresent() ? entry.buffer().getLong(at, ByteOrder.LITTLE_ENDIAN) : 0;
    }

    /** A command of a session. */
    public record CommandName(long session, long number) {}

    /** The command whose outcome an entry settles; null when it settles none. */
    public static @Nullable CommandName settledBy(EntryFrame entry) {
        if (!changesSessions(entry) || entry.length() < SessionEntryDecoder.BLOCK_LENGTH) {
            return null;
        }
        SessionEntryDecoder change = new SessionEntryDecoder()
                .wrap(
                        entry.buffer(),
                        entry.offset(),
                        SessionEntryDecoder.BLOCK_LENGTH,
                        SessionEntryDecoder.SCHEMA_VERSION);
        boolean settles = change.change() == SessionChange.SETTLE || change.change() == SessionChange.RESOLVE;
        return settles ? new CommandName(change.session(), change.command()) : null;
    }

    /** Whether it requests a vote. Its sender has then voted for itself. */
    public boolean requestsVote() {
        return kind == Kind.VOTE_REQUEST && !isPreVote();
    }

    /** Whether it requests a vote for a node to which the leader hands over. */
    public boolean isFromSuccessor() {
        return kind == Kind.VOTE_REQUEST && voteRequest.kind() == VoteKind.TRANSFER;
    }

    /** For how long after the append that it acknowledges its sender promises not to vote; else 0 or less. */
    public long votesWithheldNs() {
        return isAcknowledgement() ? appendReply.votesWithheldNs() : 0;
    }

    /** Whether it grants a vote or a pre-vote. */
    public boolean isGranted() {
        return kind == Kind.VOTE_REPLY && voteReply.granted() == BooleanType.TRUE;
    }

    /** Whether it grants a vote. */
    public boolean grantsVote() {
        return isGranted() && !isPreVote();
    }

    /** Of a request for a vote, and of the reply. */
    public long campaignId() {
        return kind == Kind.VOTE_REQUEST ? voteRequest.campaignId() : voteReply.campaignId();
    }

    public long lastLogIndex() {
        return voteRequest.lastLogIndex();
    }

    public long lastLogTerm() {
        return voteRequest.lastLogTerm();
    }

    // AppendEntries.

    public boolean isAppend() {
        return kind == Kind.APPEND_ENTRIES;
    }

    /** Of an AppendEntries, and of the reply. */
    public long requestId() {
        return isAppend() ? append.requestId() : appendReply.requestId();
    }

    public long prevLogIndex() {
        return append.prevLogIndex();
    }

    public long prevLogTerm() {
        return append.prevLogTerm();
    }

    public long leaderCommit() {
        return append.leaderCommit();
    }

    /** @hidden Internal, not part of the API. */
    public boolean namesSilentMembers() {
        return SilentMembers.of(append) != SilentMembers.NONE;
    }

    /** A batch counts as one. */
    public int entryCount() {
        return append.entryCount();
    }

    /** Last index that the entries cover; {@link #prevLogIndex} when there is none. */
    public long lastEntryIndex() {
        long last = append.prevLogIndex();
        for (EntryFrame entry : entries()) {
            last += entry.indexCount();
        }
        return last;
    }

    /** Bytes of all entries. */
    public int entriesLength() {
        return append.framesLength();
    }

    /** The entries one after the other, batches as they are. The same object shows them all. */
    public Iterable<EntryFrame> entries() {
        int first = append.limit() + AppendEntriesDecoder.framesHeaderLength();
        return entries.wrap(append.buffer(), first, append.entryCount());
    }

    /** Whether it has so many forwarded calls that replies may have waited behind it (Rule 31). */
    public boolean isLongRequests() {
        return frameLength >= LongFrames.MIN_LENGTH && envelope.template() == RequestsDecoder.TEMPLATE_ID;
    }

    // Replies to AppendEntries.

    public boolean isAppendReply() {
        return kind == Kind.APPEND_REPLY;
    }

    /** Of a reply to an append: the longest entry that its sender asks for; {@link Integer#MAX_VALUE} for any. */
    public int maxEntryLength() {
        return ReportedLimits.maxEntryLength(appendReply.buffer(), appendReply.limit(), frameLength);
    }

    /** Whether it says that the entries up to {@link #matchIndex} are durable at the sender and equal to the leader's. */
    public boolean isAcknowledgement() {
        return isAppendReply() && appendReply.result() == AppendResult.ACCEPTED;
    }

    /** Whether it says that the sender's log differs from the leader's at {@link #rejectedIndex}, or ends before. */
    public boolean isConflict() {
        return isAppendReply() && appendReply.result() == AppendResult.CONFLICT;
    }

    public long matchIndex() {
        return appendReply.matchIndex();
    }

    public long conflictTerm() {
        return appendReply.conflictTerm();
    }

    public long conflictIndex() {
        return appendReply.conflictIndex();
    }

    public long rejectedIndex() {
        return appendReply.rejectedIndex();
    }

    // Snapshots on their way.

    /** Last index that the snapshot reflects which is offered or asked for. */
    public long snapshotIndex() {
        return kind == Kind.SNAPSHOT_OFFER ? snapshotOffer.index() : snapshotRequest.index();
    }

    /**
     * Whether it offers a snapshot, and says that a second member has computed its state.
     *
     * @hidden Internal, not part of the API.
     */
    public boolean offersWitnessedSnapshot() {
        return kind == Kind.SNAPSHOT_OFFER && snapshotOffer.witnessRaw() == SnapshotWitness.PRESENT.value();
    }

    /** False also for a request that only asks to keep the log. */
    public boolean asksForSnapshotBytes() {
        return kind == Kind.SNAPSHOT_REQUEST && snapshotRequest.count() > 0;
    }

    /** False also for a chunk that says that the snapshot is gone. */
    public boolean hasSnapshotBytes() {
        return kind == Kind.SNAPSHOT_CHUNK && snapshotChunk.bytesLength() > 0;
    }

    /** Where in the snapshot the bytes begin that are asked for, or come. */
    public long snapshotPosition() {
        return kind == Kind.SNAPSHOT_REQUEST ? snapshotRequest.position() : snapshotChunk.position();
    }

    /** Of {@link Kind#REQUESTS}: shows the session that each request belongs to, or is about. */
    public void forEachSession(LongConsumer action) {
        for (RequestsDecoder.RequestDecoder request : requests.sbeRewind().request()) {
            if (request.kindRaw() == RequestKind.SESSION.value()) {
                int at = requests.limit() + RequestsDecoder.RequestDecoder.payloadHeaderLength();
                action.accept(new SessionEntryDecoder()
                        .wrap(
                                requests.buffer(),
                                at,
                                SessionEntryDecoder.BLOCK_LENGTH,
                                SessionEntryDecoder.SCHEMA_VERSION)
                        .session());
            } else {
                action.accept(request.session());
            }
            request.skipPayload();
        }
    }

    // Replies to clients, and to followers that asked for them.

    /** Negative when the sender does not lead. */
    public long readIndex() {
        return readIndexReply.readIndex();
    }

    /** Whether it tells the receiver that one of its commands was applied. */
    public boolean reportsApplied() {
        boolean isApplied = false;
        if (kind == Kind.REPLIES) {
            for (RepliesDecoder.ReplyDecoder reply : replies.sbeRewind().reply()) {
                isApplied |= reply.status() == ReplyStatus.APPLIED || reply.status() == ReplyStatus.RESULTS;
                reply.skipPayload();
            }
        }
        return isApplied;
    }
}
