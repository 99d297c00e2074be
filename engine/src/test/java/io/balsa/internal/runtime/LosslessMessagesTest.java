package io.balsa.internal.runtime;

import static io.balsa.internal.client.Heard.MISSED;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.MessageListener;
import io.balsa.api.Outcome;
import io.balsa.config.LimitsConfig;
import io.balsa.config.LoopConfig;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.Heard;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.request.MessageBudget;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.metrics.Metric;
import io.balsa.testing.MemoryClientTransport;
import io.balsa.testing.MemoryNetwork;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A listener that keeps reading misses no message. Beyond the node's budget, only the one that is furthest behind does. */
class LosslessMessagesTest {
    private static final int BURST = 50_000;
    private static final int SMALL_BUDGET = 1 << 20;
    private static final LimitsConfig LIMITS = TestConfigs.limitsBuilder()
            .maxPendingCalls(16_384)
            .submitRingBytes(4 << 20)
            .backlogs(LimitsConfig.Backlogs.behind(4 << 20))
            .build();
    private static final long TIMEOUT_NS = 60_000_000_000L;

    private final TurnedCluster cluster = new TurnedCluster(3, TestConfigs.raft(), LIMITS).withoutSlowStart();
    private final List<Runnable> clients = new ArrayList<>();

    enum Kind {
        CLIENT,
        ORDERED_CLIENT,
        NODE,
        ORDERED_NODE
    }

    /** A process with a session, and what its listener was told. */
    private final class Receiver implements MessageListener {
        final Heard heard = new Heard();
        final MemoryClientTransport link = cluster.network.client();
        final CallForms calls;
        final long session;

        Receiver(Kind kind) {
            calls = kind == Kind.NODE || kind == Kind.ORDERED_NODE
                    ? listenOn(cluster.follower(), kind == Kind.ORDERED_NODE)
                    : connect(kind == Kind.ORDERED_CLIENT);
            session = applied(submit(Adder.add(0))).index() - 1;
        }

        private CallForms listenOn(Node node, boolean isOrdered) {
            if (isOrdered) {
                node.loop.deliverInOrder(this);
            } else {
                node.loop.deliverTo(heard);
            }
            return node.calls;
        }

        private CallForms connect(boolean isOrdered) {
            ClientSettings settings = new ClientSettings(
                    "test",
                    0,
                    IntStream.rangeClosed(1, 3).mapToObj(MemoryNetwork::address).toList(),
                    LIMITS,
                    LoopConfig.builder().build(),
                    new ClientSettings.Times(100_000_000, 50_000_000, 200_000_000),
                    isOrdered ? new ClientSettings.Messages(this, 1 << 20) : null,
                    null,
                    false,
                    isOrdered,
                    null,
                    true);
            var pending = new PendingCalls(settings.limits(), cluster.clock::nowNs, 7, CallEvents.logged());
            var loop = new ClientLoop(settings, link, pending, cluster.clock::nowNs, 4711 + clients.size());
            if (!isOrdered) {
                loop.deliverTo(heard);
            }
            link.limitTo(4);
            clients.add(() -> {
                loop.turn();
                pending.completions().drain();
            });
            return pending.forms();
        }

        CompletableFuture<Outcome> submit(byte[] command) {
            return calls.call(CallForms.SUBMIT, new UnsafeBuffer(command), 0, command.length, TIMEOUT_NS);
        }

        /** Another process has so many messages sent to this one. */
        void flood(int messages) {
            applied(cluster.leader().submit(Adder.addAndTell(1, session, messages)));
        }

        void awaitMessage(long number) {
            until("message " + number + " or a gap", () -> heard.lastMessage == number || gaps() > 0);
        }

        void assertHearsAll(int messages) {
            awaitMessage(messages);
            assertThat(gaps()).as("gaps").isZero();
            assertThat(heard.numbers.size()).as("messages").isEqualTo(messages);
        }

        long gaps() {
            return heard.numbers.stream().filter(number -> number == MISSED).count();
        }

        @Override
        public void onMessage(long number, long index, DirectBuffer message, int offset, int length) {
            heard.lastMessage = number;
            onMessage(index, message, offset, length);
        }

        @Override
        public void onMessage(long index, DirectBuffer message, int offset, int length) {
            heard.numbers.add(message.getLong(offset));
        }

        @Override
        public void onMissed() {
            heard.missed();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aBurstArrives(Kind kind) {
        Receiver receiver = new Receiver(kind);
        // The queue of a node's listener is full long before the command ends.
        receiver.heard.hasRoom = kind != Kind.NODE;
        applied(receiver.submit(Adder.addAndTell(1, 0, BURST)));
        receiver.heard.hasRoom = true;
        receiver.assertHearsAll(BURST);
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT", "ORDERED_CLIENT", "ORDERED_NODE"})
    void theMessagesOfAFullWindowArrive(Kind kind) {
        Receiver receiver = new Receiver(kind);
        keepWindowFull(receiver, 4096, 12_000);
        receiver.assertHearsAll(120_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theNextLeaderSendsWhatTheLastOneHadNot(boolean isKilled) {
        Receiver receiver = new Receiver(Kind.CLIENT);
        Node leader = cluster.leader();
        Node next = cluster.follower();
        receiver.heard.hasRoom = false;
        receiver.flood(100);
        if (isKilled) {
            cluster.kill(leader);
        } else {
            var unused = leader.cluster.transfer(next.id, Duration.ofSeconds(5));
            cluster.until("the next leader", next::isLeader);
        }
        // The client has no turn meanwhile.
        cluster.outcome(cluster.leader().submit(Adder.addAndTell(1, receiver.session, 100)));
        receiver.heard.hasRoom = true;
        receiver.assertHearsAll(200);
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT", "NODE"})
    void aSlowListenerMissesNothingWithinTheBudget(Kind kind) {
        Receiver receiver = new Receiver(kind);
        for (int i = 0; i < 20; i++) {
            receiver.heard.hasRoom = i % 4 == 0;
            receiver.flood(500);
        }
        receiver.heard.hasRoom = true;
        receiver.assertHearsAll(10_000);
    }

    /** The link takes fewer messages than the window could cause, and all of them are several times the budget. */
    @Test
    void aCallerDoesNotOutrunItsOwnMessages() {
        useSmallBudget();
        Receiver receiver = new Receiver(Kind.CLIENT);
        receiver.link.limitTo(1);
        keepWindowFull(receiver, 1024, 20_000);
        receiver.assertHearsAll(200_000);
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT", "NODE"})
    void aListenerThatWaitsForItsOwnCallIsAnswered(Kind kind) {
        useSmallBudget();
        Receiver receiver = new Receiver(kind);
        receiver.heard.hasRoom = false;
        applied(receiver.submit(Adder.addAndTell(1, 0, 10_000)));
        applied(receiver.submit(Adder.add(1)));
        receiver.heard.hasRoom = true;
        receiver.assertHearsAll(10_000);
    }

    @Test
    void beyondTheBudgetOnlyTheListenerThatIsFurthestBehindHasAGap() {
        useSmallBudget();
        Receiver behind = new Receiver(Kind.CLIENT);
        Receiver furthest = new Receiver(Kind.CLIENT);
        Receiver fast = new Receiver(Kind.CLIENT);
        behind.heard.hasRoom = false;
        furthest.heard.hasRoom = false;
        behind.flood(2_000);
        MessageBudget budget = cluster.leader().loop.messageBudget();
        for (int i = 1; i <= 20; i++) {
            furthest.flood(3_000);
            fast.flood(200);
            fast.assertHearsAll(200 * i);
            assertThat(budget.bytes()).isLessThanOrEqualTo(SMALL_BUDGET);
        }

        behind.heard.hasRoom = true;
        furthest.heard.hasRoom = true;
        behind.assertHearsAll(2_000);
        furthest.flood(1);
        until("the last message", () -> furthest.heard.lastMessage == 60_001);
        assertThat(furthest.gaps()).isOne();
        assertThat(budget.gaps()).isOne();
        StateGauges gauges = new StateGauges();
        gauges.add(cluster.leader().loop);
        assertThat(gauges.metrics())
                .filteredOn(metric -> metric.name().equals("balsa.messages.gaps"))
                .extracting(Metric::value)
                .containsExactly(1.0);
    }

    private void useSmallBudget() {
        SessionConfig usual = SessionConfig.DEFAULT;
        cluster.sessionConfig = new SessionConfig(
                usual.timeoutNs(),
                usual.maxOpen(),
                usual.maxCommands(),
                usual.maxResultBytes(),
                new SessionConfig.Messages(
                        usual.messages().maxLength(), usual.messages().queueBytes(), SMALL_BUDGET),
                0);
        cluster.withoutSlowStart();
    }

    private void keepWindowFull(Receiver receiver, int window, int commands) {
        var inFlight = new ArrayDeque<CompletableFuture<Outcome>>();
        for (int i = 0; i < commands; i++) {
            if (inFlight.size() == window) {
                applied(inFlight.remove());
            }
            inFlight.add(receiver.submit(Adder.addAndTell(1, 0, 10)));
        }
        inFlight.forEach(this::applied);
    }

    private Outcome.Applied applied(CompletableFuture<Outcome> call) {
        until("an outcome", call::isDone);
        assertThat(call.join()).isInstanceOf(Outcome.Applied.class);
        return (Outcome.Applied) call.join();
    }

    private void until(String what, BooleanSupplier condition) {
        cluster.until(what, () -> {
            if (condition.getAsBoolean()) {
                return true;
            }
            clients.forEach(Runnable::run);
            return false;
        });
    }
}
