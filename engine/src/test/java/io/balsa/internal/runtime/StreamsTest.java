package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.CommandClaim;
import io.balsa.api.CommandId;
import io.balsa.api.CommandStream;
import io.balsa.api.Freshness;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.internal.client.CallMethods;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 61: the applied commands of a stream are a prefix of those submitted. */
@ParameterizedClass(name = "remote client: {0}")
@ValueSource(booleans = {false, true})
class StreamsTest extends OrderFixture {
    private static final Outcome BROKEN = new Outcome.NotAppended(Reason.STREAM_BROKEN);

    private final CommandStream stream = caller.newStream();
    private final List<String> heard = new ArrayList<>();
    private final OutcomeHandler handler = new OutcomeHandler() {
        @Override
        public void onApplied(long id, long index, DirectBuffer result, int offset, int length) {
            heard.add(id + "=" + result.getLong(offset, ByteOrder.LITTLE_ENDIAN));
        }

        @Override
        public void onNotAppended(long id, Reason reason) {
            heard.add(id + " " + reason);
        }

        @Override
        public void onUnknown(long id, Reason reason) {
            heard.add(id + " unknown");
        }
    };

    StreamsTest(boolean isRemote) {
        super(isRemote);
    }

    private boolean submit(long number) {
        return stream.submit(new UnsafeBuffer(Adder.add(number)), 0, Long.BYTES, LONG, number, handler);
    }

    private void assertHeard(String... outcomes) {
        cluster.until("all outcomes", () -> heard.size() >= outcomes.length);
        assertThat(heard).containsExactly(outcomes);
    }

    @Test
    void lossesBackPressureAndAFailoverLeaveNoGap() {
        losses.requestsToDrop = 1;
        holdDisks(true);
        var outcomes = pipeline(stream, 1, 450);
        holdDisks(false);
        outcomes.addAll(pipeline(stream, 451, 500));
        cluster.nodes.kill(leader);
        awaitApplied(outcomes);

        assertThat(applied()).isEqualTo(upTo(500));
    }

    @Test
    void aLostCommandBreaksOnlyItsStreamUntilThatIsResumed() {
        losses.requestsToDrop = Integer.MAX_VALUE;
        var lost = send(stream, -1, SHORT);
        var plain = send(caller, 1, LONG);
        var inFlight = send(stream, -2, LONG);
        var other = send(caller.newStream(), 2, LONG);
        assertThat(cluster.await(lost)).isEqualTo(new Outcome.Unknown(Reason.DEADLINE));
        assertThat(stream.isBroken()).isTrue();
        losses.requestsToDrop = 0;

        assertThat(cluster.await(inFlight)).isEqualTo(BROKEN);
        assertThat(cluster.await(send(stream, -3, LONG))).isEqualTo(BROKEN);
        assertThat(cluster.await(stream.query(new byte[0]))).isEqualTo(BROKEN);
        awaitApplied(List.of(plain, other));
        stream.resume();
        awaitApplied(pipeline(stream, 3, 10));
        losses.deliversDropped = true;
        assertThat(applied()).isEqualTo(upTo(10));
    }

    @Test
    void aCommandAfterAnUnknownOneGetsItsTrueOutcome() {
        holdDisks(true);
        var unknown = send(stream, 1, SHORT);
        var later = send(stream, 2, LONG);
        assertThat(cluster.await(unknown)).isInstanceOf(Outcome.Unknown.class);
        holdDisks(false);

        Outcome outcome = cluster.await(later);
        assertThat(outcome).isNotInstanceOf(Outcome.Unknown.class);
        assertThat(applied()).isEqualTo(upTo(outcome.equals(BROKEN) ? 1 : 2));
    }

    @Test
    void aBatchThatIsTooLongForTheLeaderIsSplitWithoutAGap() {
        CommandStream unconnected = new CallMethods(cluster.client().calls).newStream();
        var outcomes = upTo(300).stream()
                .map(number -> unconnected.submit(Adder.add(number), LONG))
                .toList();
        cluster.await(outcomes.getFirst());
        losses.requestsToDrop = 1;
        awaitApplied(outcomes);

        assertThat(applied()).isEqualTo(upTo(300));
    }

    @Test
    void aFullDiskBreaksTheStream() {
        cluster.nodes.nodes.values().forEach(node -> node.journal.spareBytes(100_000));
        cluster.pass(100);
        submit(1);
        cluster.pass(1);
        submit(2);

        assertHeard("1 DISK_FULL", "2 STREAM_BROKEN");
    }

    @Test
    void aLocalRefusalBreaksTheStreamInItsPlace() {
        List<Outcome> inOrder = new ArrayList<>();
        for (byte[] command : List.of(Adder.add(1), new byte[TestConfigs.MAX_COMMAND_LENGTH + 1], Adder.add(2))) {
            var unused = stream.submit(command).thenAccept(inOrder::add);
        }
        cluster.until("all outcomes", () -> inOrder.size() == 3);

        assertThat(inOrder).endsWith(new Outcome.NotAppended(Reason.TOO_LARGE), BROKEN);
        assertThat(applied()).containsExactly(1L);
    }

    @Test
    void aFullQueueBreaksTheStreamOnlyIfTheCallHasAnOutcome() {
        long accepted = 0;
        while (submit(accepted + 1)) {
            accepted++;
        }
        assertThat(stream.isBroken()).isFalse();
        assertThat(cluster.await(stream.submit(Adder.add(-1)))).isEqualTo(new Outcome.NotAppended(Reason.BUSY));
        cluster.until("room", () -> submit(-2));
        cluster.until("the last outcome", () -> heard.contains("-2 STREAM_BROKEN"));

        assertThat(applied()).isEqualTo(upTo(accepted));
    }

    @Test
    void anInterruptedCallBreaksTheStream() {
        Thread.currentThread().interrupt();
        Outcome outcome = stream.submitAndWait(Adder.add(1), LONG);
        assertThat(Thread.interrupted()).isTrue();

        assertThat(outcome.isApplied()).isFalse();
        assertThat(cluster.await(stream.submit(Adder.add(2)))).isEqualTo(BROKEN);
    }

    @Test
    void failAndResumeTakeEffectInTheirPlace() {
        submit(1);
        stream.fail();
        submit(2);
        stream.resume();
        submit(3);

        assertHeard("1=1", "2 STREAM_BROKEN", "3=4");
    }

    @Test
    void handlersAreCalledInOrderAlthoughAReplyIsLost() {
        losses.repliesToDrop = 1;
        for (long number = 1; number <= 3; number++) {
            submit(number);
            cluster.pass(10);
        }

        assertHeard("1=1", "2=3", "3=6");
    }

    @Test
    void aQuerySeesTheEarlierCommandsAndNoLaterOne() {
        losses.requestsToDrop = 1;
        UnsafeBuffer query = new UnsafeBuffer(new byte[] {'x'});
        submit(1);
        stream.query(query, 0, 0, Freshness.since(1), LONG, 100, handler);
        stream.query(query, 0, 1, 101, handler);
        submit(2);
        stream.query(query, 0, 0, 102, handler);
        submit(3);

        assertHeard("1=1", "100=1", "101 FAILED", "2=3", "102=3", "3=6");
    }

    @Test
    void anAbortedClaimLeavesNoGapAndAnExpiredOneDoes() {
        CommandClaim claim = new CommandClaim();
        stream.tryClaim(Long.BYTES, LONG, -1, handler, claim);
        submit(1);
        claim.abort();
        stream.tryClaim(Long.BYTES, SHORT, 2, handler, claim);
        UnsafeBuffer commands = new UnsafeBuffer(new byte[2 * Integer.BYTES]);
        stream.submitAll(commands, 0, commands.capacity(), 3, handler);

        assertHeard("1=1", "2 DEADLINE", "3 STREAM_BROKEN", "4 STREAM_BROKEN");
    }

    @Test
    void aCommandWithAReservedIdBelongsToTheStream() {
        CommandId id = reserveId();
        losses.requestsToDrop = 1;
        submit(1);
        stream.submit(id, Adder.add(2), LONG, 2, handler);
        submit(3);
        stream.submit(id, Adder.add(4), LONG, 4, handler);
        submit(5);

        assertHeard("1=1", "2=3", "3=6", "4 unknown", "5 STREAM_BROKEN");
    }

    @Test
    void aStageThatWaitsForALaterFutureFailsInsteadOfHanging() {
        var stage = stream.submit(Adder.add(1))
                .thenApply(first -> stream.submit(Adder.add(2)).join());

        assertThatThrownBy(() -> cluster.await(stage)).hasMessageContaining("thenCompose");
    }
}
