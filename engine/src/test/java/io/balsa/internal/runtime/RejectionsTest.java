package io.balsa.internal.runtime;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandStream;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing in a typed stream is applied after a rejected command. */
@ParameterizedClass(name = "remote client: {0}")
@ValueSource(booleans = {false, true})
class RejectionsTest extends OrderFixture {
    private static final Outcome BROKEN = new Outcome.NotAppended(Reason.STREAM_BROKEN);

    private final CommandStream stream = caller.newStream();

    RejectionsTest(boolean isRemote) {
        super(isRemote);
        stream.breakOnRejection();
    }

    private List<CompletableFuture<Outcome>> batch(long... numbers) {
        var outcomes = LongStream.of(numbers)
                .mapToObj(number -> stream.submit(Adder.add(number), LONG))
                .toList();
        cluster.pass(1);
        return outcomes;
    }

    private void assertOnlyThePrefixIsApplied(Runnable fault) {
        var first = batch(1, 2, Adder.REJECTED, -1, -2);
        var other = send(caller, 0, LONG);
        var second = batch(-3, -4);
        fault.run();

        awaitApplied(first.subList(0, 3));
        assertThat(stream.isBroken()).isTrue();
        assertThat(first.subList(3, 5)).map(cluster::await).containsOnly(BROKEN);
        assertThat(second).map(cluster::await).containsOnly(BROKEN);
        awaitApplied(List.of(other));
        stream.resume();
        awaitApplied(batch(3, 4));
        assertThat(applied()).isEqualTo(upTo(4));
    }

    @Test
    void theRestOfTheBatchAndLaterBatchesAreSkippedAlsoAfterARestart() {
        assertOnlyThePrefixIsApplied(() -> {});

        cluster.restartAll();
        cluster.nodes.leader();
        assertThat(applied()).isEqualTo(upTo(4));
    }

    @Test
    void aRetryGetsTheSameOutcomes() {
        losses.repliesToDrop = 2;
        assertOnlyThePrefixIsApplied(() -> {});
    }

    @Test
    void aFailoverChangesNoOutcome() {
        assertOnlyThePrefixIsApplied(() -> cluster.nodes.kill(leader));
    }

    @Test
    void aRejectedCommandWithAReservedIdBreaksTheStream() {
        var rejected = stream.submit(reserveId(), Adder.add(Adder.REJECTED), LONG);

        assertThat(batch(1, 2)).map(cluster::await).containsOnly(BROKEN);
        assertThat(cluster.await(rejected).asBytes()).containsExactly(CommandStream.REJECTED);
    }

    @Test
    void theFeedLeavesOutTheSkippedCommands() {
        assertOnlyThePrefixIsApplied(() -> {});
        List<Long> read = new ArrayList<>();
        List<Long> rejected = new ArrayList<>();
        CommandFeed.Handler handler = new CommandFeed.Handler() {
            @Override
            public void onCommand(Command command) {
                read.add(command.buffer().getLong(command.offset(), LITTLE_ENDIAN));
            }

            @Override
            public void onRejected(Command command) {
                rejected.add(command.buffer().getLong(command.offset(), LITTLE_ENDIAN));
            }
        };
        try (CommandFeed feed = leader.calls.feeds().tail(1)) {
            cluster.until("the last command", () -> {
                feed.poll(handler, Duration.ZERO);
                return read.contains(4L);
            });
        }

        assertThat(read).filteredOn(number -> number != 0).containsExactly(1L, 2L, 3L, 4L);
        assertThat(rejected).containsExactly(Adder.REJECTED);
    }

    /** Earlier releases wrote such entries for typed streams too. */
    @Test
    void aStreamOfBytesGoesOnAfterTheSameResult() {
        CommandStream bytes = caller.newStream();
        awaitApplied(List.of(bytes.submit(Adder.add(Adder.REJECTED)), bytes.submit(Adder.add(1))));

        assertThat(applied()).containsExactly(1L);
    }

    @Test
    void commandsArePipelined() {
        assertThat(commandsInFlight()).isEqualTo(3);
        assertOnlyThePrefixIsApplied(() -> {});
    }

    private long commandsInFlight() {
        long before = leader.loop.raft().lastIndex();
        holdDisks(true);
        var outcomes = batch(0, 0, 0);
        cluster.pass(10);
        long appended = leader.loop.raft().lastIndex() - before;
        holdDisks(false);
        awaitApplied(outcomes);
        return appended;
    }
}
