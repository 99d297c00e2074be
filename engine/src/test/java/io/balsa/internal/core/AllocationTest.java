package io.balsa.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.api.Membership;
import io.balsa.api.RoleName;
import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.AppendReplyEncoder;
import io.balsa.codec.AppendResult;
import io.balsa.codec.EntryType;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.internal.wire.Envelope;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.NodeIdentity;
import io.balsa.testing.CountingJournal;
import io.balsa.testing.SendingTransport;
import java.lang.management.ManagementFactory;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** In steady state the core allocates nothing, neither leading nor following, so that no garbage collection delays a command. */
class AllocationTest {
    private static final int WARM_UP = 20_000;
    private static final int TURNS = 50_000;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final CountingJournal journal = new CountingJournal();
    private final QuietTransport links = new QuietTransport();
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[200]);
    private long nowNs;

    private Raft raft(Membership members) {
        NodeIdentity identity = new NodeIdentity("test", 0, 1);
        return new Raft(new Setup(identity, members, Scripted.CONFIG, journal, links, () -> 0, new Unobserved()));
    }

    private void turn(Raft raft) {
        raft.onTick(nowNs);
        raft.replicate();
        raft.persist();
        raft.onDurable(journal.position());
        raft.acknowledge();
        raft.commit();
    }

    private static long allocatedBytesPerTurn(Runnable turn) {
        for (int i = 0; i < WARM_UP; i++) {
            turn.run();
        }
        long before = THREADS.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < TURNS; i++) {
            turn.run();
        }
        return (THREADS.getCurrentThreadAllocatedBytes() - before) / TURNS;
    }

    /** One append of three entries, verified, written and acknowledged each turn. */
    @Test
    void followsWithoutAllocating() {
        Raft raft = raft(Scripted.members(3));
        byte[] bytes = Wire.encode(2, 1, Message.Append.of(1).entries(1, 1, 1));
        UnsafeBuffer frame = new UnsafeBuffer(bytes);
        EntryFrame.Writer writer = new EntryFrame.Writer();
        UnsafeBuffer small = new UnsafeBuffer(new byte[3]);
        int body = Envelope.LENGTH;
        int frames = body + AppendEntriesDecoder.BLOCK_LENGTH + 4;
        long allocated = allocatedBytesPerTurn(() -> {
            long last = raft.lastIndex();
            nowNs += 1000;
            for (int i = 0; i < 3; i++) {
                writer.write(frame, frames + i * 64, EntryType.COMMAND, last + 1 + i, 1, small);
            }
            put(frame, body + AppendEntriesDecoder.requestIdEncodingOffset(), last + 1);
            put(frame, body + AppendEntriesDecoder.prevLogIndexEncodingOffset(), last);
            put(frame, body + AppendEntriesDecoder.prevLogTermEncodingOffset(), last == 0 ? 0 : 1);
            put(frame, body + AppendEntriesDecoder.leaderCommitEncodingOffset(), last);
            raft.onMessage(frame, 0, frames + 3 * 64);
            turn(raft);
        });
        assertThat(raft.lastIndex()).isEqualTo(3L * (WARM_UP + TURNS));
        assertThat(raft.commitIndex()).isEqualTo(raft.lastIndex() - 3);
        assertThat(allocated).isZero();
    }

    private static void put(UnsafeBuffer frame, int at, long value) {
        frame.putLong(at, value, AppendEntriesDecoder.BYTE_ORDER);
    }

    /** Three commands and a read appended, sent to two peers, acknowledged by both and committed each turn. */
    @Test
    void leadsWithoutAllocating() {
        Raft raft = raft(Scripted.members(3));
        turn(raft);
        nowNs = Scripted.TIMEOUT_MS * Scripted.MS;
        turn(raft);
        for (int i = 0; i < 2; i++) {
            byte[] grant = Wire.encode(2, 1, vote(i));
            raft.onMessage(new UnsafeBuffer(grant), 0, grant.length);
            turn(raft);
            turn(raft);
        }
        assertThat(raft.role()).isEqualTo(RoleName.LEADER);
        AppendReplyEncoder reply = new AppendReplyEncoder();
        UnsafeBuffer[] frames = {
            new UnsafeBuffer(Wire.encode(2, 1, Message.Append.of(1).accepted())),
            new UnsafeBuffer(Wire.encode(3, 1, Message.Append.of(1).accepted()))
        };
        long allocated = allocatedBytesPerTurn(() -> {
            nowNs += 1000;
            for (int i = 0; i < 3; i++) {
                raft.origin(1, 1, nowNs);
                raft.append(EntryType.COMMAND, payload, 0, payload.capacity());
            }
            raft.openRead(nowNs);
            turn(raft);
            for (UnsafeBuffer frame : frames) {
                reply.wrap(frame, Envelope.LENGTH)
                        .term(1)
                        .requestId(links.lastRequestId)
                        .readRound(links.lastRound)
                        .matchIndex(raft.lastIndex())
                        .result(AppendResult.ACCEPTED);
                raft.onMessage(frame, 0, frame.capacity());
            }
            raft.commit();
        });
        assertThat(raft.commitIndex()).isEqualTo(raft.lastIndex()).isGreaterThan(3L * (WARM_UP + TURNS));
        assertThat(allocated).isZero();
    }

    private static Message.VoteReply vote(int campaign) {
        return campaign == 0
                ? Message.VoteRequest.preVote(1, 0, 0).campaign(1).granted()
                : Message.VoteRequest.vote(1, 0, 0).campaign(2).granted();
    }

    /** Remembers of the last append what a reply to it echoes. */
    private static final class QuietTransport extends SendingTransport {
        private final MessageHeaderDecoder header = new MessageHeaderDecoder();
        private final AppendEntriesDecoder append = new AppendEntriesDecoder();
        long lastRequestId;
        long lastRound;

        @Override
        public boolean send(int nodeId, DirectBuffer frame, int offset, int length, DirectBuffer body, int o, int l) {
            header.wrap(frame, offset);
            if (header.templateId() == AppendEntriesDecoder.TEMPLATE_ID) {
                append.wrap(frame, offset + Envelope.LENGTH, header.blockLength(), header.version());
                lastRequestId = append.requestId();
                lastRound = append.readRound();
            }
            return true;
        }

        @Override
        public int maxFrameLength() {
            return 1 << 16;
        }
    }

    private static final class Unobserved implements RaftObserver {
        @Override
        public void onRole(RoleName role, long term) {}

        @Override
        public void onLeader(int leaderId, long term) {}

        @Override
        public void onMembership(Membership membership) {}

        @Override
        public void onTruncated(long fromIndex) {}

        @Override
        public void onDropped(String why) {
            throw new AssertionError(why);
        }

        @Override
        public void onContacts(Membership heard, Membership reached) {}

        @Override
        public void onRemoved(long configurationIndex) {}

        @Override
        public void onNotListed(int memberId) {}

        @Override
        public void onReadmitted() {}
    }
}
