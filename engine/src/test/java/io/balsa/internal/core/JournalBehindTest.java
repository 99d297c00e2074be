package io.balsa.internal.core;

import static io.balsa.internal.core.Scripted.HEARTBEAT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.RoleName;
import io.balsa.codec.EntryType;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A journal that takes no entries for now, because its disk is behind: callers are told, and heartbeats, votes and commits go on. */
class JournalBehindTest {
    private static final String COMMAND = "x".repeat(1000);

    /** Appends until the leader refuses; its peers acknowledge all the time. */
    private static long appendUntilBusy(Scripted node) {
        for (int attempt = 0; attempt < 100; attempt++) {
            long index = node.append(COMMAND);
            if (index == Raft.BUSY) {
                return node.raft.lastIndex();
            }
            node.turn();
            node.peers().forEach(node::acknowledge);
            node.turn();
        }
        throw new AssertionError("never busy");
    }

    @Test
    void aLeaderRefusesCommandsOnceItsMemoryIsFullOfWhatIsNotWritten() {
        Scripted node = Scripted.of(3).leadsEstablished();
        node.journal.ready(false);
        long last = appendUntilBusy(node);
        assertThat(last).isGreaterThan(8);
        assertThat(node.raft.commitIndex()).isEqualTo(last);
        assertThat(node.raft.writtenIndex()).isOne();

        node.sent().clear();
        node.pass(HEARTBEAT_MS);
        assertThat(node.sent(Message.Append.class)).hasSize(2);

        node.journal.ready(true);
        assertThat(node.append(COMMAND)).isEqualTo(last + 1);
        node.turn();
        assertThat(node.journal.written().last()).isEqualTo(last + 1);
    }

    /** For a longer run the journal may have to wait, whatever it says. */
    @Test
    void noRunIsLongerThanWhatTheJournalAnswersFor() {
        Scripted node = Scripted.of(3).leadsEstablished();
        node.journal.ready(false);
        appendUntilBusy(node);
        node.journal.ready(true);
        node.turn();
        assertThat(node.raft.writtenIndex()).isEqualTo(node.raft.lastIndex());
        assertThat(node.journal.longestRun()).isBetween(COMMAND.length(), StreamJournal.MAX_READY_LENGTH);
    }

    /** Rule 16: what waits to be written is no progress either. */
    @Test
    void aLeaderWhoseJournalTakesNothingForTooLongGivesUp() {
        Scripted node = Scripted.of(3).leadsEstablished();
        node.journal.ready(false);
        node.append(COMMAND);
        for (long ms = 0; ms <= Scripted.STALL_MS + HEARTBEAT_MS; ms += HEARTBEAT_MS) {
            node.pass(HEARTBEAT_MS);
            node.peers().forEach(node::acknowledge);
        }
        assertThat(node.raft.role()).isNotEqualTo(RoleName.LEADER);
    }

    @Test
    void aVoteIsCastWhileEntriesWait() {
        Scripted node = Scripted.of(3);
        node.journal.ready(false);
        node.hears(2, Message.Append.of(1).entries(1, 1));
        node.campaigns();
        assertThat(node.raft.term()).isEqualTo(2);
        assertThat(node.journal.durable().term()).isEqualTo(2);
        assertThat(node.raft.writtenIndex()).isZero();
        node.journal.ready(true);
        node.turn();
        assertThat(node.raft.durableIndex()).isEqualTo(2);
    }

    @Test
    void aFollowerTakesWhatItHasRoomForAndAcknowledgesWhatIsWritten() {
        Scripted node = Scripted.of(3);
        node.journal.ready(false);
        long term = 1;
        for (int request = 1; request <= 30; request++) {
            long before = node.raft.lastIndex();
            Message.Append append = Message.Append.of(term).request(request).after(before, before == 0 ? 0 : term);
            node.hears(2, append.with(List.of(new Message.Entry(before + 1, term, EntryType.COMMAND, COMMAND))));
        }
        long taken = node.raft.lastIndex();
        assertThat(taken).isBetween(8L, 29L);
        assertThat(node.sentTo(2, Message.AppendReply.class))
                .allSatisfy(reply -> assertThat(reply.matchIndex()).isZero());
        node.journal.ready(true);
        node.turn();
        assertThat(node.lastReply(2).matchIndex()).isEqualTo(taken);
    }

    /** Whoever looks whether there is room writes what waits. Then the turn itself has nothing left to write. */
    @Test
    void whatIsWrittenToMakeRoomIsFlushedInTheSameTurn() {
        Scripted node = Scripted.of(3);
        node.journal.ready(false);
        for (int request = 1; request <= 300; request++) {
            long before = node.raft.lastIndex();
            Message.Append append = Message.Append.of(1).request(request).after(before, before == 0 ? 0 : 1);
            node.hears(2, append.entries(1));
        }
        assertThat(node.raft.lastIndex()).as("nothing more is taken").isLessThan(300);
        int flushes = node.journal.flushes();
        node.journal.ready(true);
        node.timesOut();
        assertThat(node.raft.writtenIndex()).isEqualTo(node.raft.lastIndex());
        assertThat(node.journal.flushes()).isEqualTo(flushes + 1);
    }
}
