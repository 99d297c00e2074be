package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.MessageListener;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.MessagesDecoder;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.CallStream;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.SessionTerms;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.ClientTransport;
import io.balsa.testing.MemoryNetwork;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Results and messages arrive in log order, whatever happens to their frames. */
class OrderedDeliveryTest {
    private static final long TIMEOUT_NS = 60_000_000_000L;
    private static final int MESSAGE = 0;
    private static final int COMMAND = 1;
    private static final int QUERY = 2;

    private final TurnedCluster cluster = new TurnedCluster(3);
    private final Recorder recorder = new Recorder();
    private final List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
    private final PendingCalls pending =
            new PendingCalls(TestConfigs.limits(), cluster.clock::nowNs, 7, CallEvents.logged());
    private @Nullable ClientLoop client;
    private IntPredicate losesTemplate = _ -> false;

    private static final class Recorder implements MessageListener {
        /** Ten times the index, plus the kind of event. */
        final List<Long> places = new ArrayList<>();

        /** Commands whose result came before both their message and the report of a gap. */
        final List<Long> early = new ArrayList<>();

        int gaps;
        int evictions;
        boolean isInGap;

        @Override
        public void onMessage(long index, DirectBuffer message, int offset, int length) {
            places.add(10 * index + MESSAGE);
            isInGap = false;
        }

        @Override
        public void onMissed() {
            gaps++;
            isInGap = true;
        }

        @Override
        public void onEvicted() {
            evictions++;
        }

        Outcome onOutcome(Outcome outcome, int kind) {
            if (outcome instanceof Outcome.Applied applied) {
                if (kind == CallForms.SUBMIT && !isInGap && !places.contains(10 * applied.index())) {
                    early.add(applied.index());
                }
                places.add(10 * applied.index() + (kind == CallForms.QUERY ? QUERY : COMMAND));
            }
            return outcome;
        }
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("balsa.ordered.seeds", 6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aClientKeepsTheOrderThroughLostFramesAndAFailover(int seed) {
        Random random = new Random(seed);
        startClient(seed % 2 == 0 ? null : new SessionTerms(60_000, null, 0), 1 << 20);
        losesTemplate = _ -> random.nextInt(20) == 0;
        runWithFailover(pending.forms(), random);
        assertThat(recorder.gaps).isZero();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aNodeKeepsTheOrderThroughLostFramesAndAFailover(int seed) {
        Random random = new Random(seed);
        Node node = cluster.follower();
        node.loop.deliverInOrder(recorder);
        cluster.network.link(cluster.leader().id, node.id).dropWhere(_ -> random.nextInt(20) == 0);
        runWithFailover(node.calls, random);
        assertThat(recorder.gaps).isZero();
    }

    @Test
    void aSessionWithATimeoutMissesNothingInAFailover() {
        startClient(new SessionTerms(60_000, null, 0), 1 << 20);
        runWithFailover(pending.forms(), new Random(1));
        assertThat(recorder.gaps).isZero();
        assertThat(turnsOfOneCommand(pending.forms())).isLessThan(10);
    }

    @Test
    void aFollowerDoesNotWaitForAHeartbeat() {
        Node node = cluster.follower();
        node.loop.deliverInOrder(recorder);
        turnsOfOneCommand(node.calls);
        for (int i = 0; i < 5; i++) {
            assertThat(turnsOfOneCommand(node.calls)).isLessThan(10);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCommandThatEndsItsOwnSessionGetsItsMessageAndItsResult(boolean isKeptAlive) {
        cluster.hearsSessions = true;
        List<Node> all = List.copyOf(cluster.nodes.values());
        all.forEach(cluster::kill);
        all.forEach(node -> cluster.start(node.id));
        startClient(isKeptAlive ? new SessionTerms(60_000, null, 0) : null, 1024);
        turnsOfOneCommand(pending.forms());
        long startNs = cluster.clock.nowNs();

        call(pending.forms(), CallForms.SUBMIT, SessionRecorder.broadcastAndEnd(1, cluster.leader().adder.session));
        awaitOutcomes();

        long index = ((Outcome.Applied) outcomes.getLast().join()).index();
        assertThat(recorder.places).isSorted().contains(10 * index + MESSAGE, 10 * index + COMMAND);
        assertThat(cluster.clock.nowNs() - startNs).as("simulated time").isLessThan(100_000_000);
        turnsOfOneCommand(pending.forms());
        assertThat(recorder.evictions).isOne();
        assertThat(recorder.gaps).isPositive();
    }

    @Test
    void messagesBeyondTheQueueArriveBeforeTheirResult() {
        startClient(null, 1024);
        call(pending.forms(), CallForms.SUBMIT, Adder.addAndTell(1, 0, 100));
        awaitOutcomes();
        assertThat(recorder.places).isSorted().hasSize(101);
        assertThat(recorder.gaps).isZero();
    }

    @Test
    void aResultWaitsForMessagesOnlyUntilItsTimeout() {
        startClient(new SessionTerms(60_000, null, 0), 1024);
        losesTemplate = template -> template == MessagesDecoder.TEMPLATE_ID;
        UnsafeBuffer command = new UnsafeBuffer(Adder.addAndTell(1, 0, 1));
        outcomes.add(pending.forms().call(CallForms.SUBMIT, command, 0, command.capacity(), 2_000_000_000));
        awaitOutcomes();
        assertThat(outcomes.getFirst().join().asLong()).isOne();

        // The next leader repeats the message, which is too late now.
        cluster.kill(cluster.leader());
        losesTemplate = _ -> false;
        turnsOfOneCommand(pending.forms());
        assertThat(recorder.gaps).isOne();
        assertThat(recorder.places).hasSize(2);
    }

    @Test
    void closingDeliversWhatIsHeldInTheOrderOfItsStream() {
        ClientLoop loop = startClient(null, 1024);
        losesTemplate = template -> template == MessagesDecoder.TEMPLATE_ID;
        CallForms stream = pending.forms().in(new CallStream());
        call(stream, CallForms.SUBMIT, Adder.add(5));
        IntStream.range(0, 500).forEach(_ -> turn());
        call(stream, CallForms.SUBMIT, Adder.add(1));
        assertThat(outcomes).noneMatch(CompletableFuture::isDone);
        loop.finish(true);
        assertThat(outcomes.getFirst().resultNow().asLong()).isEqualTo(5);
        assertThat(outcomes.getLast().resultNow()).isEqualTo(new Outcome.NotAppended(Reason.CLOSED));
    }

    private void runWithFailover(CallForms calls, Random random) {
        Node leader = cluster.leader();
        turnsOfOneCommand(calls);
        cluster.turns(100);
        long session = leader.adder.session;
        CallForms stream = calls.in(new CallStream());
        for (int i = 0; i < 600; i++) {
            byte[] command = Adder.addAndTell(1, session, 1 + random.nextInt(2));
            switch (random.nextInt(8)) {
                case 0 -> call(calls, CallForms.QUERY, new byte[0]);
                case 1 -> call(calls, CallForms.PLAIN, command);
                case 2 -> call(stream, CallForms.SUBMIT, command);
                case 3 -> {
                    var unused = leader.submit(command);
                }
                default -> call(calls, CallForms.SUBMIT, command);
            }
            if (i == 400) {
                cluster.kill(leader);
            }
            IntStream.range(0, random.nextInt(4)).forEach(_ -> turn());
        }
        awaitOutcomes();
        assertThat(recorder.places).isSorted().hasSizeGreaterThan(500);
        assertThat(recorder.early).isEmpty();
    }

    private long turnsOfOneCommand(CallForms calls) {
        long startNs = cluster.clock.nowNs();
        call(calls, CallForms.SUBMIT, Adder.addAndTell(1, 0, 1));
        awaitOutcomes();
        return (cluster.clock.nowNs() - startNs) / 1_000_000;
    }

    private void call(CallForms calls, int kind, byte[] bytes) {
        outcomes.add(calls.call(kind, new UnsafeBuffer(bytes), 0, bytes.length, TIMEOUT_NS)
                .thenApply(outcome -> recorder.onOutcome(outcome, kind)));
    }

    private void awaitOutcomes() {
        for (int i = 0; i < 20_000 && !outcomes.stream().allMatch(CompletableFuture::isDone); i++) {
            turn();
        }
        assertThat(outcomes).filteredOn(outcome -> !outcome.isDone()).isEmpty();
    }

    private void turn() {
        if (client != null) {
            client.turn();
        }
        cluster.turn();
    }

    private ClientLoop startClient(@Nullable SessionTerms kept, int queueBytes) {
        cluster.leader();
        ClientSettings settings = new ClientSettings(
                "test",
                0,
                IntStream.rangeClosed(1, 3).mapToObj(MemoryNetwork::address).toList(),
                TestConfigs.limits(),
                LoopConfig.builder().build(),
                new ClientSettings.Times(100_000_000, 50_000_000, 200_000_000),
                new ClientSettings.Messages(recorder, queueBytes),
                kept,
                false,
                true,
                null,
                true);
        ClientTransport link = cluster.network.client();
        ClientTransport lossy = (ClientTransport) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClientTransport.class},
                (_, method, arguments) -> method.getName().equals("poll")
                        ? link.poll(filtered((ClientTransport.FrameHandler) arguments[0]), (int) arguments[1])
                        : method.invoke(link, arguments));
        client = new ClientLoop(settings, lossy, pending, cluster.clock::nowNs, 4711);
        return client;
    }

    private ClientTransport.FrameHandler filtered(ClientTransport.FrameHandler handler) {
        return (frame, offset, length) -> {
            if (!losesTemplate.test(
                    new MessageHeaderDecoder().wrap(frame, offset).templateId())) {
                handler.onFrame(frame, offset, length);
            }
        };
    }
}
