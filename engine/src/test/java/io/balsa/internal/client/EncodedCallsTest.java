package io.balsa.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.CommandClaim;
import io.balsa.api.CommandStream;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class EncodedCallsTest implements EncodedCalls.Encoder<String> {
    private final CallsFixture fixture = new CallsFixture(CallsFixture.limits());
    private final ReplicatedStateMachine cluster = new CallMethods(fixture.calls.forms());
    private final List<String> copied = new ArrayList<>();
    private EncodedCalls<String> calls = open(cluster);

    @Override
    public int tryEncode(String command, byte[] target, int offset, int limit) {
        byte[] bytes = command.getBytes(UTF_8);
        System.arraycopy(bytes, 0, target, offset, Math.min(bytes.length, limit - offset));
        return bytes.length <= limit - offset ? bytes.length : -1;
    }

    @Override
    public DirectBuffer encode(String command) {
        copied.add(command);
        return new UnsafeBuffer(command.getBytes(UTF_8));
    }

    @Test
    void commandsShareABatchWithBytesAndAreNotCopied() {
        var future = submit("a");
        fixture.submit(1, "b");
        calls.submit("c", Duration.ofNanos(CallsFixture.TIMEOUT_NS), 2, fixture.outcomes);

        assertThat(echo()).containsExactly(List.of("a", "b", "c"));
        assertThat(future.join().isApplied()).isTrue();
        assertThat(fixture.outcomes.told).containsExactly("1 applied b", "2 applied c");
        assertThat(copied).isEmpty();
    }

    @Test
    void commandsOfAnyLengthKeepTheirOrderTheBatchLimitAndAnOpenClaim() {
        Random random = new Random(1);
        CommandClaim claim = new CommandClaim();
        for (int round = 0; round < 200; round++) {
            List<String> commands = new ArrayList<>(List.of("X"));
            fixture.claim(0, "?", claim);
            for (int i = 0; i < 10; i++) {
                commands.add(Integer.toString(i).repeat(random.nextInt(1 + (1 << random.nextInt(9)))));
                assertThat(submit(commands.getLast())).isNotDone();
            }
            claim.buffer().putByte(0, (byte) 'X');
            claim.commit();

            List<String> sent = new ArrayList<>();
            for (Request request : fixture.take()) {
                assertThat(request.length()).isLessThanOrEqualTo(256);
                sent.addAll(CallsFixture.echo(fixture.calls, request));
            }
            fixture.calls.completions().drain();
            assertThat(sent).isEqualTo(commands);
        }
        assertThat(copied).hasSizeBetween(1, 400);
    }

    @Test
    void refusalsAreThoseOfBytes() {
        String tooLong = "x".repeat(257);
        for (int i = 0; i < 2; i++) {
            assertThat(submit(tooLong)).isCompletedWithValue(new Outcome.NotAppended(Reason.TOO_LARGE));
        }
        assertThatIllegalArgumentException().isThrownBy(() -> calls.submit(tooLong, null, 1, fixture.outcomes));
        fixture.calls.congested(CallForms.SUBMIT, true);
        assertThat(submit("a")).isCompletedWithValue(new Outcome.NotAppended(Reason.BUSY));
        assertThat(calls.submit("a", null, 1, fixture.outcomes)).isFalse();
        fixture.calls.close();
        assertThat(calls.submit("a", null, 2, fixture.outcomes)).isTrue();

        assertThat(fixture.outcomes.told).containsExactly("2 not CLOSED");
        assertThat(fixture.take()).isEmpty();
    }

    @Test
    void aViewWithoutASessionKeepsItsKind() {
        calls = open(cluster.withoutSession());
        assertThat(submit("a")).isNotDone();
        assertThat(fixture.take()).extracting(Request::kind).containsExactly(CallForms.PLAIN);
    }

    @Test
    void aRefusalBreaksAStreamAndCompletesInOrder() {
        CommandStream stream = cluster.newStream();
        calls = open(stream);
        var first = submit("a");
        var refused = submit("x".repeat(257));
        assertThat(stream.isBroken()).isTrue();
        assertThat(refused).isNotDone();

        echo();

        assertThat(first.join().isApplied()).isTrue();
        assertThat(refused).isCompletedWithValue(new Outcome.NotAppended(Reason.TOO_LARGE));
    }

    @Test
    void aDecoderThatThrowsFailsOnlyItsFuture() {
        var failing = calls.submit("a", null, _ -> Integer.parseInt("a"));
        var next = submit("b");
        echo();
        assertThatThrownBy(failing::join)
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(NumberFormatException.class);
        assertThat(next).isCompleted();
    }

    @Test
    void aBlockingCommandThatTheLoopGivesUpIsNotQueuedAgain() {
        var outcome = CompletableFuture.supplyAsync(
                () -> calls.submitAndWait("a", Duration.ofHours(1)), Thread::startVirtualThread);
        Request first = awaitRequest();
        assertThat(copied).isEmpty();
        fixture.calls.notAppended(first, Reason.BUSY);
        fixture.calls.completions().drain();

        assertThat(outcome.join()).isEqualTo(new Outcome.NotAppended(Reason.BUSY));
    }

    private Request awaitRequest() {
        List<Request> taken;
        while ((taken = fixture.take()).isEmpty() && !Thread.currentThread().isInterrupted()) {
            Thread.yield();
        }
        return taken.getFirst();
    }

    /** Passes the first command, which is always copied. */
    private EncodedCalls<String> open(ReplicatedStateMachine target) {
        EncodedCalls<String> opened = Objects.requireNonNull(EncodedCalls.of(target, this));
        opened.submit("", null, 0, new Outcomes());
        echo();
        copied.clear();
        return opened;
    }

    private CompletableFuture<Outcome> submit(String command) {
        return calls.submit(command, Duration.ofNanos(CallsFixture.TIMEOUT_NS), Function.identity());
    }

    private List<List<String>> echo() {
        List<List<String>> batches = fixture.echo();
        fixture.calls.completions().drain();
        return batches;
    }
}
