package io.balsa.internal.statemachine;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandStream;
import io.balsa.api.Outcome;
import io.balsa.api.ResultNotice;
import io.balsa.config.SessionConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Rule 91: beyond its budget, a replica keeps that a command was applied and drops the result. */
class DroppedResultsTest {
    private static final int BUDGET = 1 << 20;
    private static final int LONG = 20_000;

    /** A command is a number, and its result has that many bytes before it. */
    private static final class Replica {
        final Echo echo = new Echo();
        final LogFixture log;
        long mostRetained;

        Replica(long budget) {
            var config = new SessionConfig(1_000_000_000, 8, 1024, 64 << 20, SessionConfig.Messages.DEFAULT, budget);
            log = new LogFixture(Service.of(echo, config), 1 << 20);
            log.machine.keepDigest(true);
            echo.hook = (command, result) -> {
                String text = command.buffer().getStringWithoutLengthAscii(0, command.length());
                if (!text.startsWith(CommandStream.REJECTED_BECAUSE)) {
                    result.putBytes(" ".repeat(Integer.parseInt(text)).getBytes(US_ASCII));
                }
                mostRetained = Math.max(mostRetained, log.service.retainedBytes());
            };
        }

        List<String> apply(long session, long first, int count, int padding) {
            return log.apply(log.once(session, first, 1, Collections.nCopies(count, Integer.toString(padding))));
        }
    }

    private final Replica replica = new Replica(BUDGET);
    private final long session = replica.log.openSession();

    /** What a retry gets in place of a result that {@link LogFixture#apply} has described. */
    private static String noticeFor(String described) {
        int start = described.indexOf(' ') + 1;
        long index = Long.parseLong(described.substring(0, described.indexOf('/')));
        return described.substring(0, start) + new String(ResultNotice.of(index, described.length() - start), US_ASCII);
    }

    private static void assertWholeOrDropped(List<String> retried, List<String> first) {
        assertThat(retried).hasSameSizeAs(first);
        for (int i = 0; i < first.size(); i++) {
            assertThat(retried.get(i)).isIn(first.get(i), noticeFor(first.get(i)));
        }
    }

    /** G1 gives an array of half a region or more a whole one, which has 1 MiB in a small heap. */
    @Test
    void aLongResultCountsWithTheRegionThatItTakes() {
        Replica roomy = new Replica(8L * BUDGET);
        long own = roomy.log.openSession();

        List<String> first = roomy.apply(own, 1, 20, 530_000);

        assertThat(roomy.apply(own, 1, 20, 530_000)).filteredOn(first::contains).hasSizeBetween(1, 8);
    }

    @Test
    void theFirstReplyIsWholeAndARetryLearnsThatItWasApplied() {
        List<String> first = replica.apply(session, 1, 500, LONG);
        List<String> retried = replica.apply(session, 1, 500, LONG);

        assertThat(replica.mostRetained).isBetween(BUDGET / 2L, (long) BUDGET);
        assertThat(first).hasSize(500).allMatch(result -> result.length() > LONG);
        assertThat(replica.echo.applied).hasSize(500);
        assertWholeOrDropped(retried, first);
        assertThat(retried).startsWith(noticeFor(first.getFirst())).endsWith(first.getLast());
        assertThat(((Outcome.Applied) replica.log.settle(session, 1)).isResultTooLong())
                .isTrue();
    }

    @Test
    void aLightSessionKeepsItsResultsBesideAHeavyOne() {
        long light = replica.log.openSession();
        List<String> first = replica.apply(light, 1, 100, 1000);
        replica.apply(session, 1, 500, LONG);

        assertThat(replica.apply(light, 1, 100, 1000)).isEqualTo(first);
    }

    @Test
    void manySessionsThatEachLeaveOneResultStayWithinTheBudget() {
        for (int i = 0; i < 500; i++) {
            replica.apply(replica.log.openSession(), 1, 1, LONG);
        }
        assertThat(replica.mostRetained).isLessThanOrEqualTo(BUDGET);
    }

    @Test
    void aDroppedResultTakesAFewBytesAlsoAfterARestore() throws IOException {
        for (int first = 1; first < 50_000; first += 1000) {
            replica.apply(session, first, 1000, 100);
        }
        Replica restored = new Replica(BUDGET);
        restored.log.restore(replica.log);

        assertThat(replica.mostRetained).isLessThanOrEqualTo(BUDGET);
        assertThat(restored.log.service.retainedBytes()).isLessThanOrEqualTo(BUDGET);
    }

    @Test
    void shortResultsAreNeverDroppedAndTakeNoMoreRoomAfterARestore() throws IOException {
        List<String> first = replica.apply(session, 1, 1000, 50);
        for (int number = 1001; number < 50_000; number += 1000) {
            replica.apply(session, number, 1000, 50);
        }
        Replica restored = new Replica(BUDGET);
        restored.log.restore(replica.log);

        assertThat(replica.apply(session, 1, 1000, 50)).isEqualTo(first);
        assertThat(restored.apply(session, 1, 1000, 50)).isEqualTo(first);
        assertThat(restored.log.service.retainedBytes()).isLessThan(replica.log.service.retainedBytes() * 5 / 4);
    }

    @Test
    void aDroppedRejectionStaysARejection() {
        String rejection = CommandStream.REJECTED_BECAUSE + "x".repeat(200);
        replica.log.applyOnce(session, 1, 1, rejection);
        replica.apply(session, 2, 500, LONG);

        assertThat(replica.log.applyOnce(session, 1, 1, rejection)).containsExactly("3/1 -");
    }

    @Test
    void heldNumbersAndKeptAnswersLoseTheirResultsToo() {
        long ordered = replica.log.beginSession();
        for (int number = 1; number <= 400; number++) {
            replica.log.hold(ordered, number);
            replica.log.applyOnce(ordered, number, number, Integer.toString(LONG));
        }
        List<Long> indexes = new ArrayList<>();
        for (int number = 1; number <= 400; number++) {
            indexes.add(((Outcome.Applied) replica.log.settle(ordered, number)).index());
        }
        for (int number = 401; number <= 800; number++) {
            replica.log.applyOnce(ordered, number, number, Integer.toString(LONG));
            indexes.add(((Outcome.Applied) replica.log.settle(ordered, number)).index());
        }

        assertThat(replica.mostRetained).isLessThanOrEqualTo(BUDGET);
        for (int number = 1; number <= 800; number++) {
            Outcome.Applied answer = (Outcome.Applied) replica.log.settle(ordered, number);
            assertThat(answer.index()).isEqualTo(indexes.get(number - 1));
            assertThat(answer.resultLength()).isEqualTo(LONG + 5);
        }
    }

    @Test
    void answersAloneDoNotFillTheHeap() {
        long ordered = replica.log.beginSession();
        for (int number = 1; number <= 30_000; number++) {
            replica.log.applyOnce(ordered, number, number, "1");
            replica.log.settle(ordered, number);
        }
        assertThat(replica.mostRetained).isLessThanOrEqualTo(BUDGET);
        assertThat(replica.log.settle(ordered, 29_000).isApplied()).isTrue();
    }

    private static Replica groupOf(ResultMemory.Total host) {
        Replica group = new Replica(BUDGET);
        group.log.service.resultMemory().share(host);
        return group;
    }

    @Test
    void theGroupsOfAHostShareTheBudgetAndTheLargestSessionPays() {
        ResultMemory.Total host = new ResultMemory.Total();
        Replica sleeping = groupOf(host);
        Replica light = groupOf(host);
        sleeping.apply(sleeping.log.openSession(), 1, 45, LONG);
        long small = light.log.openSession();
        List<String> first = light.apply(small, 1, 10, LONG);

        assertThat(light.apply(small, 1, 10, LONG)).isEqualTo(first);
        assertThat(sleeping.log.service.retainedBytes() + light.log.service.retainedBytes())
                .isLessThanOrEqualTo(BUDGET);
        assertThat(light.log.service.resultMemory().droppedResults()).isPositive();
    }

    @Test
    void groupsThatAreRestoredTogetherShareTheBudget() throws IOException {
        replica.apply(session, 1, 30, LONG);
        ResultMemory.Total host = new ResultMemory.Total();
        long retained = 0;
        for (int i = 0; i < 8; i++) {
            retained += groupOf(host).log.restore(replica.log).service.retainedBytes();
        }
        assertThat(retained).isLessThan(BUDGET * 3L / 2);
    }

    @Test
    void theSnapshotOfALargerHeapIsCutWhileItIsRead() throws IOException {
        Replica large = new Replica(1L << 30);
        large.log.openSession();
        List<String> first = large.apply(session, 1, 500, LONG);

        replica.log.restore(large.log);

        assertThat(replica.log.service.retainedBytes()).isLessThanOrEqualTo(BUDGET);
        assertWholeOrDropped(replica.apply(session, 1, 500, LONG), first);
    }

    @Test
    void onlyGroupsWithManyShortResultsRefuseSessions() {
        ResultMemory.Total host = new ResultMemory.Total();
        Replica large = groupOf(host);
        Replica small = groupOf(host);
        Replica deleted = groupOf(host);
        large.apply(large.log.openSession(), 1, 10_000, 40);
        small.apply(small.log.openSession(), 1, 2_000, 40);
        assertThat(large.log.service.resultMemory().mayOpen()).isTrue();

        deleted.apply(deleted.log.openSession(), 1, 8_000, 40);
        assertThat(large.log.service.resultMemory().mayOpen()).isFalse();
        assertThat(small.log.service.resultMemory().mayOpen()).isTrue();

        deleted.log.service.resultMemory().close();
        assertThat(large.log.service.resultMemory().mayOpen()).isTrue();
    }

    /** With batches out of order, retries, releases and restores from each other's snapshots. */
    @Test
    void replicasWithDifferentBudgetsApplyTheSame() throws IOException {
        Replica large = new Replica(1L << 30);
        large.log.openSession();
        Random random = new Random(1);
        int[] paddings = {0, 10, 70, 500, 5000, LONG};
        long lowest = 1;
        for (int step = 0; step < 1500; step++) {
            lowest += random.nextInt(100) == 0 ? 8 * random.nextInt(20) : 0;
            long first = lowest + 8 * random.nextInt(100);
            String[] batch = new String[8];
            Arrays.setAll(batch, _ -> Integer.toString(paddings[random.nextInt(paddings.length)]));
            assertWholeOrDropped(
                    replica.log.applyOnce(session, first, lowest, batch),
                    large.log.applyOnce(session, first, lowest, batch));
            if (step % 400 == 399) {
                replica.log.restore(step < 500 ? large.log : replica.log);
            }
        }
        assertThat(replica.log.machine.digest()).isEqualTo(large.log.machine.digest());
        assertThat(replica.log.service.retainedBytes()).isLessThanOrEqualTo(BUDGET);
    }
}
