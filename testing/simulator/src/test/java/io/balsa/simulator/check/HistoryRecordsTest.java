package io.balsa.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.EntryType;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryDecoder;
import io.balsa.internal.client.SessionCalls;
import io.balsa.simulator.HeardMessage;
import io.balsa.simulator.LossNotice;
import io.balsa.simulator.machine.Histories;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.simulator.machine.Sources;
import io.balsa.simulator.trace.Judgements;
import io.balsa.spi.EntryFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The original history has ten entries, each of which sends one message. A recovery keeps five. */
class HistoryRecordsTest {
    private static final long SESSION = 1;
    private static final long RECOVERED_TERM = 2_000_000;

    private final Histories machines = new Histories();
    private final ClusterView cluster = new ClusterView(() -> "fabricated", new Judgements(), machines.followed());
    private final HistoryRecord original = cluster.followed();
    private final MessagesInOrder messages = new MessagesInOrder(cluster);

    HistoryRecordsTest() {
        commit(original, 1, 10);
    }

    @Test
    void aNewHistoryIsToldTheSharedPrefixAndItsParentForgetsNothing() {
        PerHistory<List<String>> told = new PerHistory<>(cluster.histories, _ -> new ArrayList<>());
        told.tell(original.id, 5, facts -> facts.add("kept"));
        told.tell(original.id, 6, facts -> facts.add("lost"));
        told.tellAll(facts -> facts.add("call"));
        HistoryRecord recovered = recover();
        told.tell(recovered.id, 6, facts -> facts.add("new"));
        HistoryRecord again = fork(machines.replace(List.of(), 2), recovered);

        assertThat(told.of(original.id)).containsExactly("kept", "lost", "call");
        assertThat(told.of(recovered.id)).containsExactly("kept", "call", "new");
        assertThat(told.of(again.id)).containsExactly("kept", "call");
        assertThat(original.commitIndex()).isEqualTo(10);
    }

    @Test
    void twinsDifferEvenWithEqualTerms() {
        HistoryRecord recovered = recover();
        HistoryRecord twin = rival();
        commit(twin, RECOVERED_TERM, 8);

        assertThat(cluster.followed()).isSameAs(recovered);
        assertThat(twin.shares(recovered, 5)).isTrue();
        assertThat(twin.shares(recovered, 6)).isFalse();
    }

    @Test
    void aMessageWithTheNextNumberOfAnotherHistoryNeedsANotice() {
        HeardMessage last = message(original, 10);
        HistoryRecord recovered = recover();

        requireViolation(() -> messages.judge("gateway", last, message(recovered, 11), false));
        requireViolation(() -> messages.judge("gateway", last, message(recovered, 7), false));
        assertThatCode(() -> {
                    messages.judge("gateway", last, message(recovered, 11), true);
                    messages.judge("gateway", last, message(recovered, 6), false);
                })
                .doesNotThrowAnyException();
    }

    @Test
    void aMessageThatHasSurvivedIsNotHeardAgain() {
        HistoryRecord recovered = recover();

        requireViolation(() -> messages.judge("gateway", message(original, 10), message(recovered, 5), true));
    }

    @Test
    void aHigherNumberIsNotTheNewestMessage() {
        assertThat(MessagesInOrder.isNewest(cluster.histories, message(original, 10)))
                .isTrue();
        assertThat(MessagesInOrder.isNewest(cluster.histories, message(original, 11)))
                .isFalse();

        commit(fork(machines.replace(List.of(), 1), original), RECOVERED_TERM, 1);

        assertThat(MessagesInOrder.isNewest(cluster.histories, message(original, 10)))
                .isFalse();
    }

    @Test
    void anEvictionIsTrueOnlyInAHistoryThatTheClientHasHeard() {
        HistoryRecord rival = rival();
        rival.evicted.put(SESSION, 6L);
        ManagedSessions checker = new ManagedSessions(cluster, original);

        assertThatCode(() -> checker.onEvictionHeard(Sources.of(rival.id), SESSION))
                .doesNotThrowAnyException();
        requireViolation(() -> checker.onEvictionHeard(Sources.of(original.id), SESSION));
    }

    @Test
    void allResultsAreGivenUpOnlyAfterAMissedElectionAndACompaction() {
        HistoryRecord compacted = recover();
        HistoryRecord whole = rival();
        compacted.onTurn(RECOVERED_TERM, 7);
        whole.onTurn(RECOVERED_TERM, 6);

        original.onTurn(1, 10);
        assertThat(mayGiveUpAll(compacted)).isFalse();

        original.onTurn(2, 10);
        assertThat(mayGiveUpAll(whole)).isFalse();
        assertThat(mayGiveUpAll(compacted)).isTrue();
    }

    @Test
    void aLookupAtTheIndexOfItsLostSessionDoesNotOpenThat() {
        HistoryRecord recovered = recover();
        CommandId lost = new CommandId(recovered.commitIndex() + 1, 1, 4711);
        commitChange(recovered, SessionChange.RESOLVE, lost);

        assertThat(Objects.requireNonNull(recovered.entryAt(lost.session())).sessionCheck)
                .hasValue(lost.check());
        assertThat(recovered.hasSession(lost.session(), lost.check())).isFalse();
    }

    @Test
    void aSessionAtTheIndexOfItsLostPredecessorKnowsOnlyItsOwnCommands() {
        HistoryRecord recovered = recover();
        long session = recovered.commitIndex() + 1;
        CommandId first = new CommandId(session, 9, 4711);
        commitChange(recovered, SessionChange.BEGIN, first);
        recovered.opened.put(session, session);
        ExactlyOnce checker = new ExactlyOnce(cluster, recovered);
        Outcome forgotten = new Outcome.Unknown(Reason.FORGOTTEN);

        assertThatCode(() -> checker.onLookup(new CommandId(session, 8, 4711), forgotten))
                .doesNotThrowAnyException();
        requireViolation(() -> checker.onLookup(first, forgotten));
    }

    /** At the index of that command's session, with its number and its check. */
    private static void commitChange(HistoryRecord history, SessionChange change, CommandId id) {
        UnsafeBuffer payload = new UnsafeBuffer(SessionCalls.question(id));
        payload.putByte(SessionEntryDecoder.changeEncodingOffset(), (byte) change.value());
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        new EntryFrame.Writer().write(buffer, 0, EntryType.SESSION, id.session(), RECOVERED_TERM, payload);
        history.append(new EntryFrame().wrap(buffer, 0), RECOVERED_TERM);
        history.committed.add(RECOVERED_TERM, RECOVERED_TERM, 0);
    }

    private boolean mayGiveUpAll(HistoryRecord history) {
        return new LossesReported(cluster).isUndecidable(new LossNotice(10, 0, 0), List.of(original, history));
    }

    private HistoryRecord recover() {
        HistoryRecord recovered = fork(machines.replace(List.of(2, 3), 1), original);
        commit(recovered, RECOVERED_TERM, 8);
        return recovered;
    }

    private HistoryRecord rival() {
        return fork(machines.addRival(2, false, 1), original);
    }

    private HistoryRecord fork(SimHistory id, HistoryRecord parent) {
        Terms log = new Terms();
        log.set(parent.committed, 5);
        return cluster.histories.fork(id, parent, log);
    }

    private static void commit(HistoryRecord history, long term, int entries) {
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        for (int i = 0; i < entries; i++) {
            long index = history.commitIndex() + 1;
            new EntryFrame.Writer().write(buffer, 0, EntryType.COMMAND, index, term, new UnsafeBuffer(new byte[1]));
            history.append(new EntryFrame().wrap(buffer, 0), history.termAt(index - 1));
            history.committed.add(term, term, 0);
            history.messagesTo(SESSION).put(index, index);
        }
    }

    private static HeardMessage message(HistoryRecord history, long number) {
        return new HeardMessage(SESSION, number, number, List.of(history.id));
    }

    private static void requireViolation(Runnable call) {
        assertThatExceptionOfType(Violation.class).isThrownBy(call::run);
    }
}
