package io.balsa.internal.request;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.eventloop.LoopClock;
import io.balsa.internal.eventloop.WorkCost;
import io.balsa.internal.request.QueueLimit.Verdict;
import io.balsa.internal.request.SenderQueue.Account;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rule 89. */
class QueueLimitTest {
    private static final long US = 1_000;
    private static final long MS = 1_000 * US;
    private static final int REPLY_BYTES = 2 << 20;

    private final Requester from = new Requester().set(Requester.CLIENT, 1, 0);
    private long nowNs = -700 * MS;
    private final QueueLimit limit = new QueueLimit(30 * MS, REPLY_BYTES, nowNs);

    @Test
    void aLightCallerIsAdmittedWhileHeavyOnesAreRefused() {
        load(0, client(1), client(2));

        assertThat(admits(client(1), 0, 45)).isFalse();
        assertThat(admits(client(3), 0, 100)).isTrue();
        assertThat(admits(client(3), 0, 125)).isFalse();
    }

    @Test
    void aLightCallerIsAdmittedBehindAVeryLongCall() {
        assertThat(limit.admits(client(1), 0, 0, 300 * MS, nowNs)).isTrue();

        assertThat(admits(client(1), 0, 300)).isFalse();
        assertThat(admits(client(2), 0, 330)).isTrue();
    }

    @Test
    void aDistantCallerGetsItsRoundTripAndALightOneMore() {
        load(100, client(1));

        assertThat(admits(client(1), 100, 125)).isTrue();
        assertThat(admits(client(1), 100, 140)).isFalse();
        assertThat(admits(client(2), 0, 200)).isTrue();
    }

    @Test
    void theQueueIsPredictedFromTheCostsOfThoseInIt() {
        client(1).charge(1, 8 * MS, 0);
        client(2).charge(100, 100 * US, 0);
        client(1).onQueued(2);
        client(2).onQueued(1_000);
        assertThat(limit.senders.queuedNs()).isEqualTo(17 * MS);

        client(1).onDone(2, nowNs);

        assertThat(limit.senders.queuedNs()).isEqualTo(MS);
    }

    @Test
    void callsThatWaitCostMoreOnceTwoOfTheirSenderDid() {
        for (int slice = 0; slice < 100; slice++) {
            client(1).charge(1_000, MS, 0);
        }
        client(1).onQueued(100);

        client(1).charge(1, 20 * MS, 0);
        assertThat(limit.senders.queuedNs()).isLessThan(MS);

        client(1).charge(1, 20 * MS, 0);
        assertThat(limit.senders.queuedNs()).isGreaterThan(1_000 * MS);
    }

    @Test
    void aNewSenderGetsAFewCallsAndMoreThanTwiceAsManyInEachRound() {
        List<Integer> rounds = new ArrayList<>();
        for (int round = 0; round < 8; round++) {
            rounds.add(round(client(1)));
        }

        assertThat(rounds).containsExactly(8, 46, 122, 274, 578, 1_186, 2_402, 4_834);
    }

    @Test
    void aBatchBeyondTheWindowIsSplit() {
        assertThat(limit.judgeShare(from, client(1), 8, 0, null)).isEqualTo(Verdict.ADMITTED);
        assertThat(limit.judgeShare(from, client(1), 9, 0, null)).isEqualTo(Verdict.SPLIT);
    }

    @Test
    void oneCallEarnsANearMemberNoTrustForABurst() {
        Account member = limit.senders.accountOf(from.set(Requester.MEMBER, 2, 0));
        member.onQueued(1);
        member.onDone(1, nowNs);

        assertThat(limit.judgeShare(from, member, 30, 50 * MS, null)).isEqualTo(Verdict.ADMITTED);
        assertThat(fill(member)).isEqualTo(8);
    }

    @Test
    void manyNewSendersShareWhatIsTakenOnTrustAndLeaveAKnownOneItsWindow() {
        round(client(100));
        int admitted = 0;
        for (int link = 1; link <= 50; link++) {
            admitted += fill(client(link));
        }

        assertThat(admitted).isEqualTo(30);
        assertThat(fill(client(100))).isEqualTo(16 + 30);
    }

    @Test
    void aNewSenderIsTakenToCostWhatTheLastOnesDid() {
        client(1).charge(1, 8 * MS, 0);
        client(1).charge(1_000, 0, 0);
        Requester next = new Requester().set(Requester.CLIENT, 2, 0);
        WorkCost nothing = new WorkCost(new LoopClock(() -> nowNs, () -> 0));

        assertThat(limit.senders.accountOf(next, nothing).callNs()).isEqualTo(8 * MS);
    }

    @Test
    void aWindowThatIsNotUsedShrinksToTheCallsOfOneDelay() {
        for (int round = 0; round < 8; round++) {
            round(client(1));
        }
        for (int ms = 0; ms < 20_000; ms++) {
            pass(MS);
            client(1).onQueued(1);
            client(1).onDone(1, nowNs);
        }

        assertThat(fill(client(1))).isBetween(45, 61);
    }

    @Test
    void aSenderHasNoMoreCallsThanItsResultsHaveRoomFor() {
        round(client(1));
        client(1).charge(1, US, 500_000);
        client(1).charge(1, US, 500_000);
        client(1).charge(8, US, 4_000_000);

        assertThat(fill(client(1))).isEqualTo(4);
        assertThat(limit.judgeShare(from, client(1), 1, 0, null)).isEqualTo(Verdict.BUSY);
        assertThat(limit.judgeShare(from, client(1), 5, 0, null)).isEqualTo(Verdict.SPLIT);
    }

    @Test
    void sendersAreForgottenOnceTheyAreGoneAndTheirCallsAreDone() {
        Account waiting = client(0);
        waiting.onQueued(1);
        for (int link = 1; link <= 1_000; link++) {
            round(client(link));
        }
        pass(11_000 * MS);
        assertThat(limit.senders.hasSenders()).isTrue();

        waiting.onDone(1, nowNs);
        pass(500 * MS);

        assertThat(limit.senders.hasSenders()).isFalse();
        assertThat(limit.senders.onTrust()).isZero();
    }

    @Test
    void aSenderTakesOverWhatItsSessionHasShownUnderAnotherLeader() {
        requireNonNull(limit.senders.accountOfSession(-7, 2)).charge(500, 500 * US, 8_000);

        limit.senders.inherit(from, -7);
        limit.senders.inherit(new Requester().set(Requester.CLIENT, 2, 0), -7);

        assertThat(client(1).callNs()).isEqualTo(US);
        assertThat(client(1).resultBytes()).isEqualTo(16);
        assertThat(fill(client(1))).isGreaterThan(500);
        assertThat(client(2).window()).isZero();
    }

    @Test
    void onlySoManySessionsGetAnAccount() {
        Account first = limit.senders.accountOfSession(1, 2);
        assertThat(limit.senders.accountOfSession(2, 2)).isNotNull();

        assertThat(limit.senders.accountOfSession(3, 2)).isNull();
        assertThat(limit.senders.accountOfSession(1, 2)).isNotNull().isSameAs(first);
    }

    @Test
    void theCommandsOfAnEndedTermLeaveTheQueueAndTheirSenderKeepsItsCost() {
        AdmittedCommands commands = new AdmittedCommands(1, 0, limit);
        client(1).charge(1, 8 * MS, 0);
        commands.add(client(1), 5, 5);
        commands.onApplied(2, nowNs);

        commands.abandon();

        assertThat(limit.senders.queuedNs()).isZero();
        assertThat(client(1).callNs()).isEqualTo(8 * MS);
    }

    /** @return how many free calls were admitted, and are done */
    private int round(Account sender) {
        int calls = fill(sender);
        pass(MS);
        sender.charge(calls, 0, 0);
        sender.onDone(calls, nowNs);
        return calls;
    }

    private int fill(Account sender) {
        int calls = 0;
        for (; limit.judgeShare(from, sender, 1, 0, null) == Verdict.ADMITTED; calls++) {
            sender.onQueued(1);
        }
        return calls;
    }

    /** For a second, the senders take turns at a queue that is at its limit. */
    private void load(long tripMs, Account... senders) {
        for (int ms = 0; ms < 1_000; ms++) {
            pass(MS);
            admits(senders[ms % senders.length], tripMs, 60_000);
            assertThat(admits(senders[ms % senders.length], tripMs, 29)).isTrue();
        }
    }

    private void pass(long ns) {
        nowNs += ns;
        limit.advance(nowNs);
    }

    private boolean admits(Account from, long tripMs, long excessMs) {
        return limit.admits(from, tripMs * MS, excessMs * MS, MS, nowNs);
    }

    private Account client(long link) {
        return limit.senders.accountOf(new Requester().set(Requester.CLIENT, link, 0));
    }
}
