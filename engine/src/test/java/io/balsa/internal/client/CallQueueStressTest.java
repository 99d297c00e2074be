package io.balsa.internal.client;

import static io.balsa.internal.client.CallForms.SUBMIT;
import static io.balsa.internal.client.CallsFixture.TIMEOUT_NS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandClaim;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Threads submit, claim and abort while a loop takes and recycles requests: no command is lost, doubled, damaged or reordered. */
@Timeout(120)
class CallQueueStressTest {
    private static final int THREADS = 4;
    private static final int COMMANDS = 10_000 * Integer.getInteger("test.effort", 1);
    private static final int MAX_PENDING = 64;

    private final CallsFixture queue = new CallsFixture(CallsFixture.limits().maxPendingCalls(MAX_PENDING));
    private volatile boolean isStopped;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachThreadGetsTheResultsOfItsCommandsInOrder(boolean releasesBuffers) {
        List<Caller> callers = IntStream.range(0, THREADS).mapToObj(Caller::new).toList();
        CompletableFuture<Void> all = CompletableFuture.allOf(callers.stream()
                .map(caller -> CompletableFuture.runAsync(caller, Thread.ofPlatform()::start))
                .toArray(CompletableFuture[]::new));
        try {
            while (!(all.isDone() && queue.calls.isQuiet()) && !Thread.interrupted()) {
                if (releasesBuffers) {
                    queue.calls.releaseBuffers();
                }
                if (queue.echo().isEmpty()) {
                    Thread.yield();
                }
            }
        } finally {
            isStopped = true;
        }
        all.join();

        for (Caller caller : callers) {
            assertThat(caller.wrong).isEmpty();
            assertThat(caller.answered).isEqualTo(COMMANDS);
        }
        assertThat(queue.calls.waitingBytes()).isZero();
        assertThat(queue.fill("")).isEqualTo(MAX_PENDING);
    }

    private final class Caller implements Runnable, OutcomeHandler {
        private final CommandClaim claim = new CommandClaim();
        private final CallForms forms = queue.calls.forms();
        private final int id;
        private final Random random;

        // Loop thread.
        private final List<String> wrong = new ArrayList<>();
        private int answered;

        Caller(int id) {
            this.id = id;
            this.random = new Random(id);
        }

        private String command(long number) {
            return id + ":" + number + "x".repeat((int) (number % 50));
        }

        @Override
        public void run() {
            for (int sent = 0; sent < COMMANDS && !isStopped; ) {
                int count = switch (random.nextInt(4)) {
                    case 0 -> submit(sent);
                    case 1 -> submitAll(sent, Math.min(1 + random.nextInt(8), COMMANDS - sent));
                    default -> claim(sent);
                };
                if (count == 0) {
                    Thread.yield();
                }
                sent += count;
            }
        }

        private int submit(int number) {
            UnsafeBuffer bytes = new UnsafeBuffer(command(number).getBytes(UTF_8));
            return forms.call(SUBMIT, bytes, 0, bytes.capacity(), TIMEOUT_NS, number, this) ? 1 : 0;
        }

        private int submitAll(int first, int count) {
            UnsafeBuffer bytes = LengthPrefixed.of(IntStream.range(first, first + count)
                    .mapToObj(this::command)
                    .toList());
            return forms.commands(SUBMIT).submitAll(bytes, 0, bytes.capacity(), TIMEOUT_NS, first, this) ? count : 0;
        }

        private int claim(int number) {
            byte[] bytes = command(number).getBytes(UTF_8);
            if (!forms.commands(SUBMIT).tryClaim(bytes.length, TIMEOUT_NS, number, this, claim)) {
                return 0;
            }
            if (random.nextInt(16) == 0) {
                Thread.yield();
            }
            if (random.nextInt(4) == 0) {
                claim.abort();
                return 0;
            }
            claim.buffer().putBytes(0, bytes);
            claim.commit();
            return 1;
        }

        @Override
        public void onApplied(long number, long index, DirectBuffer result, int offset, int length) {
            String text = result.getStringWithoutLengthUtf8(offset, length);
            if (number != answered++ || !text.equals(command(number))) {
                wrong.add(number + " " + text);
            }
        }

        @Override
        public void onNotAppended(long number, Reason reason) {
            wrong.add(number + " " + reason);
        }

        @Override
        public void onUnknown(long number, Reason reason) {
            wrong.add(number + " " + reason);
        }
    }
}
