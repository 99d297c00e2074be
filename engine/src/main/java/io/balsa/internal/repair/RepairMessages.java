package io.balsa.internal.repair;

import io.balsa.api.RoleName;
import io.balsa.codec.HeldRangeDecoder;
import io.balsa.codec.HeldRangeEncoder;
import io.balsa.codec.RepairReplyDecoder;
import io.balsa.codec.RepairReplyEncoder;
import io.balsa.codec.RepairRequestDecoder;
import io.balsa.codec.RepairRequestEncoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.peer.Links;
import io.balsa.internal.peer.Links.Link;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.JournalRepair.Range;
import io.balsa.spi.JournalRepair.TermStart;
import io.balsa.spi.LogEnd;
import io.balsa.spi.Plausible;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Asks other members for entries, and answers them. Any member answers, whatever its role, and also while it is damaged itself.
 *
 * <p>A request for more bytes than one reply carries gets consecutive replies. A request for the first index of one of those acknowledges the ones
 * before it, and moves the window. Any other request starts over.
 */
final class RepairMessages {
    /** Ranges in one reply. The last one stands for all that follow. */
    private static final int MOST_RANGES = 32;

    private static final int RANGE_LENGTH = HeldRangeEncoder.BLOCK_LENGTH;
    private static final int REPLY_OVERHEAD = Envelope.LENGTH
            + RepairReplyEncoder.BLOCK_LENGTH
            + RepairReplyEncoder.heldHeaderLength()
            + RepairReplyEncoder.framesHeaderLength();
    private static final DirectBuffer NOTHING = new UnsafeBuffer(0, 0);

    private final Raft raft;
    private final Links links;
    private final JournalRepair journal;
    private final LongSupplier snapshotIndex;
    /** By member. */
    private final Map<Integer, Stream> streams = new TreeMap<>();

    /**
     * An answer. Its frames are valid as long as the message is, and not verified.
     *
     * @param leaderEnd the end of the sender's log if it leads; otherwise null
     */
    record Reply(
            long index,
            long term,
            Inventory inventory,
            @Nullable LogEnd leaderEnd,
            DirectBuffer frames) {}

    private record Request(int member, long incarnation, long index, long term) {}

    private record Sent(long index, int bytes) {}

    /** The replies to one member. */
    private static final class Stream {
        private final ArrayDeque<Sent> unacknowledged = new ArrayDeque<>();
        private Request request;
        private long unacknowledgedBytes;
        private long nextIndex;
        private long lastIndex;
        private int windowBytes;
        private int pieceBytes;
        private boolean isReading;

        private Stream(Request request) {
            this.request = request;
            this.nextIndex = request.index();
        }

        private void moveTo(Request next) {
            boolean continues = next.incarnation() == request.incarnation()
                    && next.term() == request.term()
                    && next.index() > request.index();
            while (!unacknowledged.isEmpty() && unacknowledged.getFirst().index() < next.index()) {
                unacknowledgedBytes -= unacknowledged.removeFirst().bytes();
            }
            if (!continues
                    || unacknowledged.isEmpty()
                    || unacknowledged.getFirst().index() != next.index()) {
                unacknowledged.clear();
                unacknowledgedBytes = 0;
                nextIndex = next.index();
            }
            request = next;
        }

        private boolean hasRoom() {
            return nextIndex <= lastIndex
                    && (unacknowledged.isEmpty() || unacknowledgedBytes + pieceBytes <= windowBytes);
        }
    }

    RepairMessages(Raft raft, Links links, JournalRepair journal, LongSupplier snapshotIndex) {
        this.raft = raft;
        this.links = links;
        this.journal = journal;
        this.snapshotIndex = snapshotIndex;
    }

    /** @param maxBytes 0 to ask only what the member has */
    void ask(int member, Range wanted, int maxBytes) {
        Link link = links.to(member);
        UnsafeBuffer frame = new UnsafeBuffer(new byte[Envelope.LENGTH + RepairRequestEncoder.BLOCK_LENGTH]);
        link.envelope(frame, RepairRequestEncoder.TEMPLATE_ID, RepairRequestEncoder.BLOCK_LENGTH);
        new RepairRequestEncoder()
                .wrap(frame, Envelope.LENGTH)
                .incarnation(raft.envelope().incarnation())
                .term(wanted.term())
                .index(wanted.first())
                .lastIndex(wanted.last())
                .maxBytes(maxBytes);
        link.send(frame, 0, frame.capacity());
    }

    void onRequest(int member, RepairRequestDecoder message, int mostBytes) {
        Request request = new Request(member, message.incarnation(), message.index(), message.term());
        if (request.index() < 1 || !Plausible.isCount(request.index()) || request.term() < 0) {
            return;
        }
        int room = links.to(member).maxFrameLength() - REPLY_OVERHEAD - RANGE_LENGTH;
        int maxBytes = Math.min(message.maxBytes(), Math.min(mostBytes, room));
        if (maxBytes <= 0 || message.lastIndex() < request.index() || !journal.has(request.index(), request.term())) {
            reply(request, NOTHING);
            return;
        }
        Stream stream = streams.computeIfAbsent(member, _ -> new Stream(request));
        stream.moveTo(request);
        stream.lastIndex = message.lastIndex();
        stream.windowBytes = message.maxBytes();
        stream.pieceBytes = maxBytes;
        read(stream);
    }

    private void read(Stream stream) {
        Request asked = stream.request;
        if (stream.isReading || !stream.hasRoom()) {
            return;
        }
        Request part = new Request(asked.member(), asked.incarnation(), stream.nextIndex, asked.term());
        if (part.equals(asked) || journal.has(part.index(), part.term())) {
            stream.isReading = true;
            Range range = new Range(part.index(), stream.lastIndex, part.term());
            journal.read(range, stream.pieceBytes, frames -> onRead(stream, part, frames));
        }
    }

    /** After a failed read or a full link, the member's next request makes the stream go on. */
    private void onRead(Stream stream, Request part, DirectBuffer frames) {
        stream.isReading = false;
        Request asked = stream.request;
        if (part.incarnation() != asked.incarnation()
                || part.term() != asked.term()
                || part.index() != stream.nextIndex) {
            read(stream);
        } else if (frames.capacity() == 0) {
            if (part.equals(asked)) {
                reply(part, frames);
            }
        } else if (reply(part, frames)) {
            stream.unacknowledged.add(new Sent(part.index(), frames.capacity()));
            stream.unacknowledgedBytes += frames.capacity();
            stream.nextIndex = Range.of(frames, 0, frames.capacity()).last() + 1;
            read(stream);
        }
    }

    private boolean reply(Request request, DirectBuffer frames) {
        Link link = links.to(request.member());
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        TermStart start = journal.startOf(request.term());
        LogEnd earlier = journal.endBefore(request.term());
        byte[] held = encode(journal.held(request.term(), request.index()), frames.capacity() > 0 ? 1 : MOST_RANGES);
        link.envelope(frame, RepairReplyEncoder.TEMPLATE_ID, RepairReplyEncoder.BLOCK_LENGTH);
        RepairReplyEncoder reply = new RepairReplyEncoder()
                .wrap(frame, Envelope.LENGTH)
                .incarnation(request.incarnation())
                .term(request.term())
                .index(request.index())
                .startIndex(start == null ? 0 : start.index())
                .termBefore(start == null ? TermStart.UNKNOWN : start.termBefore())
                .earlierIndex(earlier.index())
                .earlierTerm(earlier.term())
                .snapshotIndex(snapshotIndex.getAsLong())
                .leaderTerm(raft.role() == RoleName.LEADER ? raft.term() : 0)
                .lastIndex(raft.lastIndex())
                .putHeld(held, 0, held.length)
                .putFrames(frames, 0, frames.capacity());
        return reply.limit() <= link.maxReplicationFrameLength() && link.send(frame, 0, reply.limit());
    }

    private static byte[] encode(List<Range> ranges, int most) {
        int count = Math.min(most, ranges.size());
        byte[] bytes = new byte[count * RANGE_LENGTH];
        UnsafeBuffer out = new UnsafeBuffer(bytes);
        for (int i = 0; i < count; i++) {
            long last = (i == count - 1 ? ranges.getLast() : ranges.get(i)).last();
            new HeldRangeEncoder()
                    .wrap(out, i * RANGE_LENGTH)
                    .firstIndex(ranges.get(i).first())
                    .lastIndex(last);
        }
        return bytes;
    }

    /** Null if it answers an earlier incarnation of this node, or its numbers cannot be. */
    @Nullable
    Reply decode(RepairReplyDecoder reply) {
        long term = reply.term();
        boolean isSound = reply.incarnation() == raft.envelope().incarnation()
                && Plausible.isCount(reply.startIndex())
                && Plausible.isCount(reply.earlierIndex())
                && Plausible.isCount(reply.snapshotIndex())
                && Plausible.isCount(reply.lastIndex())
                && reply.termBefore() >= TermStart.UNKNOWN
                && reply.termBefore() < term
                && reply.earlierTerm() >= 0
                && reply.earlierTerm() < term;
        if (!isSound) {
            return null;
        }
        UnsafeBuffer held = new UnsafeBuffer(0, 0);
        UnsafeBuffer frames = new UnsafeBuffer(0, 0);
        reply.wrapHeld(held);
        reply.wrapFrames(frames);
        Inventory inventory = new Inventory(
                reply.startIndex() == 0 ? null : new TermStart(reply.startIndex(), reply.termBefore()),
                new LogEnd(reply.earlierTerm(), reply.earlierIndex()),
                decode(held, term),
                reply.snapshotIndex());
        LogEnd leaderEnd = reply.leaderTerm() == 0 ? null : new LogEnd(reply.leaderTerm(), reply.lastIndex());
        return new Reply(reply.index(), term, inventory, leaderEnd, frames);
    }

    private static List<Range> decode(DirectBuffer held, long term) {
        List<Range> ranges = new ArrayList<>();
        for (int at = 0; at + RANGE_LENGTH <= held.capacity() && ranges.size() < MOST_RANGES; at += RANGE_LENGTH) {
            var range = new HeldRangeDecoder().wrap(held, at, RANGE_LENGTH, HeldRangeDecoder.SCHEMA_VERSION);
            if (Plausible.isCount(range.lastIndex())) {
                ranges.add(new Range(range.firstIndex(), range.lastIndex(), term));
            }
        }
        return ranges;
    }
}
