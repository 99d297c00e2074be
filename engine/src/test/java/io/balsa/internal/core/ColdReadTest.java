package io.balsa.internal.core;

import static io.balsa.internal.core.Scripted.HEARTBEAT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.api.RoleName;
import io.balsa.codec.EntryType;
import io.balsa.config.RaftConfig;
import io.balsa.spi.EntryFrame;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Followers that need entries which have left memory: the leader asks the journal, off the loop. */
class ColdReadTest {
    /** Of eight entries in memory. */
    private static final RaftConfig SMALL_TAIL =
            Scripted.CONFIG.toBuilder().maxAppendBytes(400).tailEntries(1 << 3).build();

    /** Leads with five entries, of which only its own is in memory. */
    private static Scripted leader() {
        return leader(SMALL_TAIL);
    }

    private static Scripted leader(RaftConfig config) {
        StreamJournal past = StreamJournal.holding(1, 0, 1, 1, 1, 1);
        Scripted node = new Scripted(Scripted.members(3), past, config).leads();
        node.coldReadsAreHeld = true;
        node.diskIsFast = false;
        return node;
    }

    /** Peer 2 has none of the entries, and they are being read. */
    private static Scripted readingLeader() {
        return readingLeader(SMALL_TAIL);
    }

    private static Scripted readingLeader(RaftConfig config) {
        Scripted node = leader(config);
        node.hears(2, node.lastAppend(2).conflict(0, 1));
        assertThat(node.journal.pendingReads()).isEqualTo(1);
        return node;
    }

    /** What was read reaches the leader, which may send it in the next turn. */
    private static void deliverColdRead(Scripted node) {
        node.journal.pollReads(node);
        node.turn();
    }

    private static List<Message.Append> appendsToTwo(Scripted node) {
        return node.sentTo(2, Message.Append.class);
    }

    @Test
    void sendsEntriesThatLeftMemoryFromTheJournal() {
        Scripted node = readingLeader();
        deliverColdRead(node);
        assertThat(node.lastAppend(2).prevLogIndex()).isZero();
        assertThat(node.lastAppend(2).entries()).hasSize(5).first().isEqualTo(Message.Entry.command(1, 1));
        node.hears(2, node.lastAppend(2).accepted());
        assertThat(node.raft.commitIndex()).isEqualTo(5);
    }

    /** Rule 16: a member waits for a read that never ends. Without the third, it could not elect another leader (Rule 76). */
    @ParameterizedTest
    @CsvSource({"true, FOLLOWER", "false, LEADER"})
    void givesUpWhenNothingCommitsAndTheReadHangs(boolean isThirdUp, RoleName role) {
        Scripted node = leader();
        node.sync();
        for (long passed = 0; passed <= Scripted.STALL_MS + HEARTBEAT_MS; passed += HEARTBEAT_MS) {
            if (isThirdUp) {
                node.hears(3, node.lastAppend(3).conflict(0, 1));
            }
            node.hears(2, node.lastAppend(2).conflict(0, 1)).pass(HEARTBEAT_MS);
        }
        assertThat(node.raft.role()).isEqualTo(role);
    }

    /** A snapshot brings the member what was purged. */
    @Test
    void forgetsWhatWasPurgedWhileItRead() {
        Scripted node = readingLeader();
        for (int i = 0; i < 2; i++) {
            node.raft.origin(0, 0, 0);
            node.raft.append(EntryType.COMMAND, new UnsafeBuffer(new byte[1]), 0, 1);
        }
        node.diskIsFast = true;
        node.turns(2).acknowledge(3).turn().acknowledge(3).turn();
        node.journal.dropReads();
        node.raft.purgeBefore(7);
        node.sent().clear();
        byte[] purged = Wire.frames(Message.Append.of(1).entries(1, 1, 1, 1).entries());
        node.raft.onRead(2, 1, new UnsafeBuffer(purged), 0, purged.length);
        node.turn();
        assertThat(appendsToTwo(node)).allMatch(append -> append.entries().isEmpty());
        assertThat(node.raft.needsSnapshot(2)).isTrue();
    }

    /** One read at a time for each peer; heartbeats go on meanwhile. */
    @Test
    void asksOnceAndKeepsTheHeartbeatWhileItReads() {
        Scripted node = readingLeader();
        node.sent().clear();
        node.turns(3).pass(HEARTBEAT_MS).pass(HEARTBEAT_MS);
        assertThat(node.journal.pendingReads()).isEqualTo(1);
        assertThat(appendsToTwo(node))
                .hasSize(2)
                .allMatch(append -> append.entries().isEmpty());
    }

    /** A heartbeat that left meanwhile does not make the read worthless. */
    @Test
    void usesWhatItReadAlthoughAHeartbeatLeftMeanwhile() {
        Scripted node = readingLeader().pass(HEARTBEAT_MS);
        deliverColdRead(node);
        assertThat(node.lastAppend(2).entries()).hasSize(5);
    }

    /** A link without room: what was read is kept until there is some, and nothing is read again meanwhile. */
    @Test
    void readsOnceForAPeerWhoseLinkHasNoRoom() {
        Scripted node = readingLeader();
        node.coldReadsAreHeld = false;
        node.links.withoutRoom.add(2);
        for (int turn = 0; turn < 500; turn++) {
            node.acknowledge(3).pass(turn % HEARTBEAT_MS == 0 ? 1 : 0);
        }
        assertThat(node.journal.readCount()).isEqualTo(1);
        node.links.withoutRoom.clear();
        node.sent().clear();
        node.turn();
        assertThat(node.lastAppend(2).prevLogIndex()).isZero();
        assertThat(node.lastAppend(2).entries()).hasSize(5);
        assertThat(node.journal.readCount()).isEqualTo(1);
    }

    /** A peer that has a part of what was kept meanwhile gets the rest of it. */
    @Test
    void sendsTheRestOfWhatItKept() {
        Scripted node = readingLeader().pass(HEARTBEAT_MS);
        node.coldReadsAreHeld = false;
        node.links.withoutRoom.add(2);
        node.turns(3);
        node.links.withoutRoom.clear();
        node.hears(2, node.lastAppend(2).accepted(3)).turn();
        assertThat(node.journal.readCount()).isEqualTo(1);
        assertThat(node.lastAppend(2).prevLogIndex()).isEqualTo(3);
        assertThat(node.lastAppend(2).entries()).hasSize(2);
    }

    /** More is read at once than an append may carry; it leaves in pieces, and nothing is read again between them. */
    @Test
    void sendsWhatItReadInAppendsOfTheirUsualLength() {
        int twoEntries = 2 * EntryFrame.frameLength("1@1".length());
        Scripted node = readingLeader(Scripted.CONFIG.toBuilder()
                .maxAppendBytes(twoEntries)
                .tailEntries(1 << 3)
                .build());
        deliverColdRead(node);
        assertThat(appendsToTwo(node).getLast().entries()).hasSize(2);
        node.hears(2, node.lastAppend(2).accepted());
        node.turns(3);
        assertThat(appendsToTwo(node))
                .filteredOn(append -> !append.entries().isEmpty())
                .flatExtracting(Message.Append::entries)
                .extracting(Message.Entry::index)
                .endsWith(1L, 2L, 3L, 4L, 5L);
        assertThat(node.journal.readCount()).isEqualTo(1);
    }

    /** A member that is far behind does not wait for the journal between two reads. */
    @Test
    void readsWhatFollowsWhileItSendsWhatIsHere() {
        int entries = 30;
        Scripted node = leader(Scripted.CONFIG.toBuilder()
                .maxAppendBytes(100_000)
                .windowBytes(1 << 22)
                .maxUncommittedBytes(1 << 20)
                .tailBytes(1 << 20)
                .tailEntries(1 << 3)
                .build());
        node.diskIsFast = true;
        node.links.maxFrameLength = 1 << 17;
        for (int i = 0; i < entries; i++) {
            node.append("x".repeat(100_000));
            node.turn().acknowledge(3).turn();
        }
        node.hears(2, node.lastAppend(2).conflict(0, 1));
        node.sent().clear();
        deliverColdRead(node);
        assertThat(node.journal.readCount()).isEqualTo(2);
        for (int i = 0; i < entries; i++) {
            node.hears(2, node.lastAppend(2).accepted());
            deliverColdRead(node);
        }
        assertThat(appendsToTwo(node))
                .filteredOn(append -> !append.entries().isEmpty())
                .flatExtracting(Message.Append::entries)
                .extracting(Message.Entry::index)
                .endsWith(33L, 34L, 35L)
                .doesNotHaveDuplicates();
        assertThat(node.journal.readCount()).isEqualTo(3);
    }

    /** What was read for a peer that went back is of no use. */
    @Test
    void readsAgainWhenThePeerWentBack() {
        Scripted node = leader();
        node.hears(2, node.lastAppend(2).conflict(0, 4));
        deliverColdRead(node);
        assertThat(node.lastAppend(2).prevLogIndex()).isEqualTo(3);
        node.hears(2, node.lastAppend(2).conflict(0, 2));
        assertThat(node.journal.readCount()).isEqualTo(2);
        deliverColdRead(node);
        assertThat(node.lastAppend(2).prevLogIndex()).isEqualTo(1);
        assertThat(node.lastAppend(2).entries()).hasSize(4);
    }

    /** A peer that is silent, though its link takes frames, gets no entries again, and costs no read. */
    @Test
    void readsOnceForASilentPeer() {
        Scripted node = readingLeader();
        node.coldReadsAreHeld = false;
        node.sent().clear();
        for (int i = 0; i < 20; i++) {
            node.acknowledge(3).pass(HEARTBEAT_MS);
        }
        assertThat(node.journal.readCount()).isEqualTo(1);
        assertThat(appendsToTwo(node))
                .filteredOn(append -> !append.entries().isEmpty())
                .hasSize(1);
    }

    /** What is asked of the journal is in the journal: entries of this turn are not yet. */
    @Test
    void asksOnlyForWhatIsWritten() {
        Scripted node = leader();
        node.acknowledge(3).turn();
        assertThat(node.append("not written yet")).isEqualTo(6);
        node.hears(2, node.lastAppend(2).conflict(0, 1));
        assertThat(node.journal.pendingReads()).isEqualTo(1);
    }

    /** Entries that the peer has meanwhile are not sent, but those after them are, without another read. */
    @Test
    void sendsTheRestOfWhatWasReadWhenThePeerWentOn() {
        Scripted node = readingLeader().pass(HEARTBEAT_MS);
        node.hears(2, node.lastAppend(2).accepted(3));
        deliverColdRead(node);
        assertThat(node.lastAppend(2).prevLogIndex()).isEqualTo(3);
        assertThat(node.lastAppend(2).entries()).hasSize(2);
        assertThat(node.journal.readCount()).isEqualTo(1);
    }

    /** A peer that has all of it meanwhile needs none of it. */
    @Test
    void dropsWhatThePeerNeedsNoMore() {
        Scripted node = readingLeader().pass(HEARTBEAT_MS);
        node.hears(2, node.lastAppend(2).accepted(5));
        node.sent().clear();
        deliverColdRead(node);
        assertThat(appendsToTwo(node)).allMatch(append -> append.entries().isEmpty());
    }

    /** Entries that another leader replaced while they were read are not sent in a later leadership. */
    @Test
    void dropsWhatWasReplacedMeanwhile() {
        Scripted node = leader().hears(3, Message.Append.of(9).after(3, 1).entries(9));
        assertThat(node.terms()).containsExactly(1L, 1L, 1L, 9L);
        node.diskIsFast = true;
        node.turn().leads();
        assertThat(node.terms()).containsExactly(1L, 1L, 1L, 9L, 10L);
        for (int i = 0; i < 8; i++) {
            node.append("more");
            node.turn().acknowledge(3);
        }
        node.diskIsFast = false;
        node.hears(2, node.lastAppend(2).conflict(0, 4));
        assertThat(node.journal.pendingReads()).isEqualTo(1);
        node.journal.dropReads();
        node.sent().clear();
        byte[] replaced =
                Wire.frames(Message.Append.of(2).after(3, 1).entries(1, 2).entries());
        node.raft.onRead(2, 4, new UnsafeBuffer(replaced), 0, replaced.length);
        node.turn();
        assertThat(appendsToTwo(node)).isEmpty();
        node.journal.dropReads();
        byte[] present = Wire.frames(Message.Append.of(9).after(3, 1).entries(9).entries());
        node.raft.onRead(2, 4, new UnsafeBuffer(present), 0, present.length);
        node.turn();
        assertThat(appendsToTwo(node)).hasSize(1);
    }

    /** Nothing comes back of entries that were truncated before they were read: it asks again. */
    @Test
    void asksAgainWhenNothingCameBack() {
        Scripted node = readingLeader();
        node.journal.dropReads();
        node.turn();
        assertThat(node.journal.pendingReads()).isZero();
        node.raft.onRead(2, 1, new UnsafeBuffer(new byte[0]), 0, 0);
        node.turn();
        deliverColdRead(node);
        assertThat(node.lastAppend(2).entries()).hasSize(5);
    }

    /** It would never get an entry otherwise: one read at a time, and that one is answered already. */
    @Test
    void readsForAMemberThatWasNoneWhenTheLastReadCameBack() {
        Scripted node = leader();
        learns(node);
        node.hears(3, Message.Append.of(9).after(5, 2));
        assertThat(node.raft.membership().learners()).isEmpty();
        node.journal.pollReads(node);
        node.diskIsFast = true;
        node.turn().leads();
        learns(node);
    }

    /** Member 4 joins, and the journal is asked for what it needs. */
    private static void learns(Scripted node) {
        node.diskIsFast = true;
        node.acknowledge(3).turn();
        node.diskIsFast = false;
        long present = node.raft.members().configurationIndex();
        Member joiner = new Member(4, "host4:9000", Member.DEFAULT_PRIORITY);
        assertThat(node.raft.members().change(MembershipChange.from(present).put(joiner)))
                .isNull();
        node.turn();
        node.hears(4, node.lastAppend(4).conflict(0, 1));
        assertThat(node.journal.pendingReads()).isEqualTo(1);
    }

    /** A peer that nobody knows (any more) is not served. */
    @Test
    void ignoresAReadForAStranger() {
        Scripted node = readingLeader();
        node.sent().clear();
        node.raft.onRead(77, 1, new UnsafeBuffer(new byte[64]), 0, 64);
        assertThat(node.sent()).isEmpty();
    }
}
