package io.balsa.internal.statemachine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIndexOutOfBoundsException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Outcome;
import io.balsa.codec.EntryType;
import io.balsa.internal.wire.ResultBlock;
import io.balsa.node.StateMachineException;
import io.balsa.spi.EntryFrame;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 38 in the state machine: the commands of a batch are applied all, once, or not at all. */
class BatchApplyTest {
    private static final List<String> DEADLINE = List.of("DEADLINE");

    private final Echo echo = new Echo();
    private final LogFixture log = new LogFixture(Service.of(echo));
    private final long session = log.openSession();

    @Test
    void eachCommandHasItsOwnIndexNumberAndResult() {
        List<String> seen = new ArrayList<>();
        echo.hook = (command, result) -> {
            seen.add(command.index() + " " + command.session() + " " + command.sequence() + " " + result.length());
            assertThat(command.clusterTimeMs()).isEqualTo(log.stamp);
        };

        assertThat(log.applyOnce(session, 7, 7, "a", "", "ccc")).containsExactly("3/1 a", "4/1 ", "5/1 ccc");
        assertThat(log.apply(log.entry(EntryType.COMMAND_BATCH, 99, 40, LogFixture.batch(List.of("dddd", "")))))
                .containsExactly("6/1 dddd", "7/1 ");
        assertThat(seen).containsExactly("3 2 7 0", "4 2 8 0", "5 2 9 0", "6 99 40 0", "7 99 41 0");
    }

    @Test
    void aCommandCannotReadItsNeighbours() {
        echo.hook = (command, result) -> {
            for (int at : new int[] {command.offset() - 1, command.offset() + command.length()}) {
                assertThatIndexOutOfBoundsException()
                        .isThrownBy(() -> command.buffer().getByte(at));
            }
        };

        assertThat(log.applyOnce(session, 1, 1, "a", "b", "c")).hasSize(3);
    }

    @Test
    void anInterruptDoesNotReachTheNextCommand() {
        echo.hook = (command, result) -> {
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
            Thread.currentThread().interrupt();
        };

        assertThat(log.applyOnce(session, 1, 1, "a", "b")).hasSize(2);
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void aCommandThatThrowsIsNamedByItsOwnIndex() {
        echo.hook = (command, result) -> result.putBytes(new byte[1], 0, command.length());

        assertThatThrownBy(() -> log.applyOnce(session, 1, 1, "a", "b", "cc", "d"))
                .isInstanceOf(StateMachineException.class)
                .hasMessageContaining("at index 5,");
        assertThat(echo.applied).containsExactly("a", "b");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 100})
    void aRetriedBatchIsAnsweredFromRetainedResultsAlsoAfterASnapshot(int blockCommands) throws IOException {
        log.blockCommands = blockCommands;
        List<String> first = log.applyOnce(session, 1, 1, "a", "", "ccc", "d");
        log.term = 2;
        assertThat(log.applyOnce(session, 1, 1, "a", "", "ccc", "d")).isEqualTo(first);
        assertThat(echo.applied).hasSize(4);

        Echo other = new Echo();
        LogFixture restored = new LogFixture(Service.of(other)).restore(log);

        assertThat(restored.applyOnce(session, 1, 1, "a", "", "ccc", "d")).isEqualTo(first);
        assertThat(other.applied).isEmpty();
        assertThat(restored.service.hasBatches()).isTrue();
    }

    @Test
    void theSingleCommandsOfAnAppliedBatchAreAnsweredFromItsResults() {
        log.applyOnce(session, 1, 1, "a", "b", "c");

        assertThat(log.applyOnce(session, 2, 2, "b")).containsExactly("4/1 b");
        assertThat(log.applyOnce(session, 3, 2, "c")).containsExactly("5/1 c");
        assertThat(log.settle(session, 2))
                .usingRecursiveComparison()
                .isEqualTo(new Outcome.Applied(4, 1, "b".getBytes(UTF_8)));
        assertThat(echo.applied).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aBatchThatComesAfterOneOfItsSingleCommandsIsSkippedWhole(int number) {
        log.applyOnce(session, number, 1, "single");

        assertThat(log.applyOnce(session, 1, 1, "a", "b", "c")).isEqualTo(DEADLINE);
        assertThat(log.service.isBetweenEntries()).isTrue();
        assertThat(log.applyOnce(session, number % 3 + 1, 1, "other")).containsExactly("7/1 other");
        assertThat(echo.applied).containsExactly("single", "other");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aBatchThatComesAfterOneOfItsCommandsWasGivenUpIsSkippedWhole(int number) {
        assertThat(log.settle(session, number)).isInstanceOf(Outcome.NotAppended.class);

        assertThat(log.applyOnce(session, 1, 1, "a", "b", "c")).isEqualTo(DEADLINE);
        assertThat(log.settle(session, number % 3 + 1)).isInstanceOf(Outcome.NotAppended.class);
        assertThat(echo.applied).isEmpty();
    }

    @Test
    void aBatchThatComesAfterSomeOfItsResultsWereReleasedIsSkipped() {
        log.applyOnce(session, 1, 1, "a", "b", "c");
        log.applyOnce(session, 4, 2, "d");

        assertThat(log.applyOnce(session, 1, 1, "a", "b", "c")).isEqualTo(DEADLINE);
        assertThat(echo.applied).hasSize(4);
    }

    @Test
    void aBatchOfAnEndedSessionIsSkippedAndStillSwitchesTheFormat() {
        log.stamp += 1000;
        assertThat(log.service.hasBatches()).isFalse();

        assertThat(log.applyOnce(session, 1, 1, "a", "b")).containsExactly("FORGOTTEN");
        assertThat(echo.applied).isEmpty();
        assertThat(log.service.hasBatches()).isTrue();
    }

    @Test
    void betweenTheBlocksOfABatchAReadMaySeeTheStateAndASnapshotMayNot() {
        EntryFrame entry = log.once(session, 1, 1, List.of("a", "b", "c"));
        log.machine.begin(entry);
        ResultBlock first = log.machine.next(entry, 2, log.budget, log.following);
        assertThat(LogFixture.describe(first)).containsExactly("3/1 a", "4/1 b");
        assertThat(first.isContinuation()).isFalse();
        assertThat(log.service.isReadable()).isTrue();
        assertThat(log.service.isBetweenEntries()).isFalse();

        ResultBlock second = log.machine.next(entry, 2, log.budget, log.following);

        assertThat(LogFixture.describe(second)).containsExactly("5/1 c");
        assertThat(second.isContinuation()).isTrue();
        assertThat(log.service.isBetweenEntries()).isTrue();
    }

    @Test
    void aSnapshotReplacesABatchThatHasBegun() throws IOException {
        LogFixture ahead = new LogFixture(Service.of(new Echo())).restore(log);
        List<String> results = ahead.applyOnce(session, 1, 1, "a", "b", "c");
        EntryFrame entry = log.once(session, 1, 1, List.of("a", "b", "c"));
        log.machine.begin(entry);
        log.machine.next(entry, 1, log.budget, log.following);

        log.restore(ahead);

        assertThat(log.service.isBetweenEntries()).isTrue();
        assertThat(log.applyOnce(session, 1, 1, "a", "b", "c")).isEqualTo(results);
        assertThat(echo.applied).isEmpty();
    }

    @Test
    void theLimitOnResultsHoldsForEachCommandAndNotForTheBatch() {
        String longest = "x".repeat(LogFixture.MAX_RESULT_LENGTH);
        String[] commands = {"a", longest, longest, "", "b"};
        List<String> results = log.applyOnce(session, 1, 1, commands);

        assertThat(results).containsExactly("3/1 a", "4/1 " + longest, "5/1 " + longest, "6/1 ", "7/1 b");
        assertThat(log.applyOnce(session, 1, 1, commands)).isEqualTo(results);
        assertThat(log.applyOnce(session, 6, 1, "a", longest + "x").getLast()).endsWith("index 14, bytes 30001");
    }

    @Test
    void manyResultsComeInBlocksThatFitAUsualFrame() {
        EntryFrame entry = log.once(session, 1, 1, Collections.nCopies(60, "x".repeat(1020)));
        log.machine.begin(entry);
        List<Integer> counts = new ArrayList<>();
        while (log.service.remaining() > 0) {
            counts.add(log.machine
                    .next(entry, Integer.MAX_VALUE, log.budget, log.following)
                    .count());
        }

        assertThat(counts).containsExactly(24, 24, 12);
    }

    @Test
    void theSnapshotDoesNotDependOnWhereBlocksEnd() throws IOException {
        LogFixture other = new LogFixture(Service.of(new Echo())).restore(log);
        other.blockCommands = 3;
        for (LogFixture each : List.of(log, other)) {
            each.applyOnce(session, 8, 1, "h", "i", "j", "k");
            each.applyOnce(session, 1, 1, "a", "b", "c", "d", "e", "", "g");
            each.applyOnce(session, 12, 5, "l", "m");
        }

        assertThat(other.sessionBytes()).isEqualTo(log.sessionBytes());
    }

    /** A cluster is upgraded node by node, and its snapshots travel in both directions. The checksum is of what release 714a34a6 writes. */
    @Test
    void withoutBatchesTheSnapshotHasTheBytesOfTheEarlierRelease() throws IOException {
        long[] sessions = {session, log.openSession()};
        Random random = new Random(47);
        CRC32C checksum = new CRC32C();
        for (int step = 0; step < 3000; step++) {
            log.stamp++;
            log.term = 1 + step / 500;
            long id = sessions[random.nextInt(2)];
            long number = 1 + step / 3 + random.nextInt(20);
            if (random.nextInt(10) == 0) {
                log.settle(id, number);
            } else {
                long lowest = Math.max(1, number - 15 - random.nextInt(300));
                log.applyOnce(id, number, lowest, (step + ",").repeat(random.nextInt(8)));
            }
            if (step % 100 == 0) {
                checksum.update(log.sessionBytes());
            }
        }

        assertThat(checksum.getValue()).isEqualTo(0xBBF9DCB5L);
    }
}
