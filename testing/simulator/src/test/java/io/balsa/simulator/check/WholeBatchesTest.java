package io.balsa.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.balsa.api.Membership;
import io.balsa.api.RoleName;
import io.balsa.codec.EntryType;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.frame.SingleEntries;
import io.balsa.spi.Checksum;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.CommandNumber;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The checkers on a fabricated log whose indexes 1 to 3 are one batch. */
class WholeBatchesTest {
    private static final Membership THREE = SimulationOptions.of(3).members();
    private static final long SESSION = 9;

    private final ClusterView cluster = new ClusterView(() -> "fabricated");
    private final NodeView node = cluster.add(1, null, THREE);
    private final WholeBatches checker = new WholeBatches(cluster);
    private final EntryFrame batch = batch(1, "a", "", "ccc");

    @BeforeEach
    void append() {
        append(batch);
    }

    @Test
    void observersSeeOneValidEntryForEachCommand() {
        List<String> seen = new ArrayList<>();
        new SingleEntries().forEach(batch, entry -> {
            assertThat(entry.isValid(entry.frameLength(), new Checksum())).isTrue();
            assertThat(entry.type()).isEqualTo(EntryType.ONCE);
            assertThat(entry.session()).isEqualTo(SESSION);
            assertThat(CommandNumber.lowest(entry.sequence())).isEqualTo(5);
            seen.add(entry.index() + " " + CommandNumber.number(entry.sequence()) + " "
                    + entry.buffer().getStringWithoutLengthAscii(entry.offset(), entry.length()));
        });
        assertThat(seen).containsExactly("1 7 a", "2 8 ", "3 9 ccc");
    }

    @Test
    void aBatchMayBeAppliedInSeveralTurns() {
        assertThatCode(() -> {
                    apply(checker, batch, 1);
                    turn(3, 1);
                    apply(checker, batch, 2, 3);
                    turn(3, 3);
                    checker.onTruncate(node, 4);
                    checker.onStart(node, recovered(3));
                })
                .doesNotThrowAnyException();
    }

    @Test
    void aLogThatEndsInsideABatchIsSeen() {
        requireViolation("truncates behind 1", () -> checker.onTruncate(node, 2));
        requireViolation("recovers a log that ends at 2", () -> checker.onStart(node, recovered(2)));
    }

    @Test
    void aSkippedBeginningIsSeen() {
        requireViolation("begins at 2", () -> apply(checker, batch, 2));
    }

    @Test
    void aSkippedMiddleIsSeen() {
        requireViolation("unfinished before 2", () -> apply(checker, batch, 1, 3));
    }

    @Test
    void aSkippedEndIsSeen() {
        apply(checker, batch, 1, 2);
        requireViolation("unfinished before 3", () -> turn(3, 3));
    }

    @Test
    void aBatchThatIsAppliedBeforeAllOfItIsCommittedIsSeen() {
        apply(checker, batch, 1);
        requireViolation("committed up to 2 only", () -> turn(2, 1));
    }

    @Test
    void theSameCommandsOutsideTheirBatchAreSeen() {
        NodeView other = cluster.add(2, null, THREE);
        requireViolation(
                "in another batch", () -> new SingleEntries().forEach(batch, entry -> checker.onAppend(other, entry)));
    }

    @Test
    void aBatchThatIsAppliedAgainAtOtherIndexesIsSeen() {
        ExactlyOnce once = new ExactlyOnce(cluster, cluster.followed());
        EntryFrame again = batch(4, "a", "", "ccc");
        append(again);
        apply(once, batch, 1, 2, 3);
        requireViolation("applies at 4 the command that was applied at 1", () -> apply(once, again, 4));
    }

    private void append(EntryFrame entry) {
        cluster.beginBatch(entry);
        new SingleEntries().forEach(entry, single -> cluster.appended(node, single, 10));
    }

    private void apply(Checker told, EntryFrame entry, long... indexes) {
        CommandBatch command = new CommandBatch().wrap(entry);
        for (long index : indexes) {
            while (command.index() < index) {
                command.next();
            }
            told.onApply(node, command);
            if (told instanceof HistoryChecker ofHistory) {
                ofHistory.onCommand(node, HistoryChecker.AppliedCommand.of(command));
            }
        }
    }

    private void turn(long commit, long applied) {
        cluster.turned(
                node,
                new NodeView.Seen(RoleName.FOLLOWER, 1, 0, 1, 3, commit, applied, List.of(), false, false),
                THREE);
        checker.onTurn(node);
    }

    private static EntryFrame batch(long index, String... commands) {
        UnsafeBuffer payload = new UnsafeBuffer(new byte[64]);
        int length = CommandBatch.HEADER_LENGTH;
        for (String command : commands) {
            length += payload.putStringAscii(length, command, ByteOrder.LITTLE_ENDIAN);
        }
        CommandBatch.seal(payload, 0, length, commands.length, new Checksum());
        UnsafeBuffer frame = new UnsafeBuffer(new byte[128]);
        new EntryFrame.Writer()
                .origin(SESSION, CommandNumber.pack(7, 5), 0)
                .write(frame, 0, EntryType.ONCE_BATCH, index, 1, new UnsafeBuffer(payload, 0, length));
        return new EntryFrame().wrap(frame, 0);
    }

    private static Recovered recovered(long last) {
        return new Recovered(1, 0, 0, 1, last, 0, 0, List.of(new Recovered.TermRun(1, 1)), List.of(), null);
    }

    private static void requireViolation(String text, ThrowingCallable call) {
        assertThatExceptionOfType(Violation.class).isThrownBy(call).withMessageContaining(text);
    }
}
