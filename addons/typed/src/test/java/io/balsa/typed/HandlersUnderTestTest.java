package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.CommandId;
import io.balsa.api.Freshness;
import io.balsa.api.Identity;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.StateMachineCalls;
import io.balsa.simulator.TestDriver;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An application's handlers take a {@link TypedClient}, which a test gets from the driver or from a fake. */
class HandlersUnderTestTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Protocol<Add, Get, Long> PROTOCOL = Protocol.binary(Add.class, Get.class, Long.class);

    private final TestDriver<Add, Get, Long> driver = TestDriver.of(PROTOCOL, Sum::new);
    private final TypedClient<Add, Get, Long> client = PROTOCOL.client(driver.calls());

    record Add(long amount) implements Command.Returns<Long> {}

    record Get() implements Command.Returns<Long> {}

    static class Sum extends TypedStateMachine<Add, Get, Long, Long> {
        Sum() {
            super(PROTOCOL, Long.class, 0L);
        }

        @Override
        protected boolean accepts(Add add) {
            return add.amount() != 0;
        }

        @Override
        protected Long apply(Add add, Command entry) {
            if (add.amount() < 0) {
                throw new AssertionError("negative");
            }
            return state += add.amount();
        }

        @Override
        protected Long query(Get get) {
            return state;
        }
    }

    @Test
    void everyFormReachesTheStateMachineBeforeItReturns() {
        List<Long> handled = new ArrayList<>();

        assertThat(client.executeAndWait(new Add(1), TIMEOUT).result()).isEqualTo(1);
        assertThat(client.execute(new Add(2)).resultNow().result()).isEqualTo(3);
        client.submit(new Add(3), 7, (id, outcome) -> handled.addAll(List.of(id, outcome.result())));
        driver.restart();

        assertThat(handled).containsExactly(7L, 6L);
        assertThat(client.askAndWait(new Get(), TIMEOUT).result()).isEqualTo(6);
        assertThat(client.query(new Get(), Freshness.within(TIMEOUT), TIMEOUT)
                        .resultNow()
                        .result())
                .isEqualTo(6);
        assertThat(driver.query(new Get())).isEqualTo(6);
    }

    @Test
    void refusalsAreOutcomesAsOnANode() {
        assertThat(client.submitAndWait(new Add(0), TIMEOUT)).isInstanceOf(TypedOutcome.Rejected.class);
        assertThat(client.queryAndWait(new Get(), Freshness.since(1_000), TIMEOUT))
                .isEqualTo(new TypedOutcome.NotAppended<>(Reason.FAILED));
        assertThat(driver.calls().submitAndWait(new byte[64 << 20], TIMEOUT))
                .isEqualTo(new Outcome.NotAppended(Reason.TOO_LARGE));
    }

    @Test
    void aRejectionBreaksAStream() {
        TypedStream<Add, Get, Long> stream = client.newStream();

        assertThat(stream.submit(new Add(0)).resultNow()).isInstanceOf(TypedOutcome.Rejected.class);
        assertThat(stream.submit(new Add(1)).resultNow())
                .isEqualTo(new TypedOutcome.NotAppended<>(Reason.STREAM_BROKEN));
        stream.resume();

        assertThat(stream.submitAndWait(new Add(2), TIMEOUT).result()).isEqualTo(2);
    }

    @Test
    void aReservedIdIsUsedOnceAndFoundFromAnotherSession() {
        CommandId used = driver.calls().reserveId(TIMEOUT).join();
        CommandId unused = driver.calls().reserveId(TIMEOUT).join();
        var other = PROTOCOL.client(
                driver.openSession(new Identity("shop", Identity.Role.WRITE)).calls());

        assertThat(client.submit(used, new Add(5), TIMEOUT).join().result()).isEqualTo(5);
        assertThat(client.submit(used, new Add(5), TIMEOUT).join()).isInstanceOf(TypedOutcome.Unknown.class);

        assertThat(other.whatBecameOf(used, TIMEOUT).join().result()).isEqualTo(5);
        assertThat(other.whatBecameOf(unused, TIMEOUT).join()).isInstanceOf(TypedOutcome.NotAppended.class);
        assertThat(client.submit(unused, new Add(5), TIMEOUT).join()).isInstanceOf(TypedOutcome.Unknown.class);
        assertThat(driver.query(new Get())).isEqualTo(5);
    }

    @Test
    void aCallbackMayCallAgainButNotWait() {
        client.submit(new Add(1), 0, (_, _) -> {
            client.submit(new Add(2), 0, (_, _) -> {});
            client.submit(new Add(3), 0, (_, _) -> {});
        });
        assertThat(driver.query(new Get())).isEqualTo(6);

        assertThatThrownBy(() -> client.submit(new Add(1), 0, (_, _) -> client.queryAndWait(new Get(), TIMEOUT)))
                .hasMessageContaining("must not wait");
    }

    @Test
    void aCommandNeedsNoSession() {
        var plain = PROTOCOL.client(driver.calls().withoutSession());

        assertThat(plain.submitAndWait(new Add(4), TIMEOUT).result()).isEqualTo(4);
    }

    @Test
    void whatStopsAReplicaFailsTheTest() {
        assertThatThrownBy(() -> client.submitAndWait(new Add(-1), TIMEOUT)).hasMessage("negative");
        assertThatThrownBy(() -> client.query(new Get())).hasMessageContaining("stops a replica");
    }

    @Test
    void handlersMayRunOnSeveralThreads() throws InterruptedException {
        Callable<Long> handler = () -> client.submitAndWait(new Add(1), TIMEOUT).result();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Long>> sums =
                    threads.invokeAll(Stream.generate(() -> handler).limit(500).toList());

            assertThat(sums.stream().map(Future::resultNow).sorted())
                    .containsExactlyElementsOf(
                            LongStream.rangeClosed(1, 500).boxed().toList());
        }
    }

    @Test
    void aHandlerSeesAVersionComeIntoForce() {
        driver.holdUpgrade();
        driver.upgrade(() -> new Sum() {
            @Override
            public int highestVersion() {
                return 1;
            }
        });
        assertThat(client.isInForce(1)).isFalse();

        driver.releaseUpgrade();

        assertThat(client.isInForce(1)).isTrue();
        assertThat(client.isInForce(2)).isFalse();
    }

    @Test
    void aFakeNeedsOnlyTheCalls() {
        StateMachineCalls busy = (StateMachineCalls) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {StateMachineCalls.class},
                (_, _, _) -> CompletableFuture.completedFuture(new Outcome.NotAppended(Reason.BUSY)));

        assertThat(PROTOCOL.client(busy).submit(new Add(1)).join())
                .isEqualTo(new TypedOutcome.NotAppended<>(Reason.BUSY));
    }
}
