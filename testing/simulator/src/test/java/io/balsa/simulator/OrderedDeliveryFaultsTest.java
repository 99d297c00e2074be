package io.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.MessageListener;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.SessionTerms;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.simulator.hosts.SingleGroup;
import io.balsa.simulator.machine.HeardHistories;
import io.balsa.simulator.machine.SimClientTransport;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Ordered delivery to a member and a client, while frames are lost, duplicated and reordered, and other members crash. */
@Tag("thorough")
@ParameterizedClass(name = "on hosts: {0}")
@ValueSource(booleans = {false, true})
class OrderedDeliveryFaultsTest {
    private static final Duration TICK = Duration.ofMillis(1);
    private static final long TIMEOUT_NS = 60_000_000_000L;

    private final boolean isOnHosts;

    /** Each command sends a message to its own session, and to that of the command before it. */
    private static final class Gossip implements StateMachine {
        private long previous;

        @SuppressWarnings("NullAway.Init") // set by attach
        private Effects effects;

        @Override
        public void attach(Effects given) {
            effects = given;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            effects.send(previous, command.buffer(), 0, 1);
            previous = command.session();
            effects.send(previous, command.buffer(), 0, 1);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}

        @Override
        public StateSnapshot snapshot() {
            long then = previous;
            return out -> new DataOutputStream(out).writeLong(then);
        }

        @Override
        public Runnable restore(InputStream in) throws IOException {
            long read = new DataInputStream(in).readLong();
            return () -> previous = read;
        }
    }

    private static final class Gateway implements MessageListener, OutcomeHandler {
        /** Ten times the index, plus the kind of call for a result. */
        final List<Long> places = new ArrayList<>();

        final List<String> mistakes = new ArrayList<>();
        long lastMessageIndex;
        boolean isInGap;
        int open;

        void call(PendingCalls calls, int kind) {
            open += calls.forms().call(kind, new UnsafeBuffer(new byte[1]), 0, 1, TIMEOUT_NS, kind, this) ? 1 : 0;
        }

        @Override
        public void onMessage(long index, DirectBuffer message, int offset, int length) {
            places.add(10 * index);
            lastMessageIndex = index;
            isInGap = false;
        }

        @Override
        public void onMissed() {
            isInGap = true;
        }

        @Override
        public void onApplied(long kind, long index, DirectBuffer result, int offset, int length) {
            open--;
            places.add(10 * index + kind);
            if (kind == CallForms.SUBMIT && lastMessageIndex != index && !isInGap) {
                mistakes.add("the result at " + index + " overtook its message");
            }
        }

        @Override
        public void onNotAppended(long kind, Reason reason) {
            onUnknown(kind, reason);
        }

        @Override
        public void onUnknown(long kind, Reason reason) {
            open--;
            if (kind == CallForms.SUBMIT) {
                mistakes.add("a command ended with " + reason);
            }
        }
    }

    OrderedDeliveryFaultsTest(boolean isOnHosts) {
        this.isOnHosts = isOnHosts;
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("balsa.ordered.seeds", 6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theOrderHolds(int seed) {
        try (Simulation simulation = start(seed)) {
            Gateway local = new Gateway();
            Gateway remote = new Gateway();
            PendingCalls localCalls = onMember(simulation.node(3), local);
            PendingCalls remoteCalls =
                    onClient(simulation, remote, seed % 2 == 0 ? null : new SessionTerms(60_000, null, 0));
            Random random = new Random(seed);
            for (int i = 1; i <= 600; i++) {
                local.call(localCalls, random.nextInt(5) == 0 ? CallForms.QUERY : CallForms.SUBMIT);
                remote.call(remoteCalls, random.nextInt(5) == 0 ? CallForms.QUERY : CallForms.SUBMIT);
                simulation.advance(TICK.multipliedBy(random.nextInt(20)));
                if (i % 100 == 0) {
                    disturb(simulation, simulation.node(1 + random.nextInt(3)));
                }
            }
            simulation.network().heal();
            simulation.until("every outcome", Duration.ofSeconds(20), () -> local.open + remote.open == 0);
            for (Gateway gateway : List.of(local, remote)) {
                assertThat(gateway.mistakes).isEmpty();
                assertThat(gateway.places).isSorted().hasSizeGreaterThan(400);
            }
        }
    }

    @Test
    void anIdleFollowerAnswersWithoutAHeartbeat() {
        try (Simulation simulation = start(1)) {
            Gateway gateway = new Gateway();
            PendingCalls calls = onMember(simulation.node(simulation.leader().id() % 3 + 1), gateway);
            for (int i = 0; i < 10; i++) {
                gateway.call(calls, CallForms.SUBMIT);
                simulation.advance(Duration.ofMillis(i == 0 ? 500 : 30));
                assertThat(gateway.open).isZero();
                simulation.advance(Duration.ofMillis(97 * i));
            }
        }
    }

    private Simulation start(int seed) {
        SimulationOptions options = SimulationOptions.of(3).stateMachine(Gossip::new);
        Simulation simulation = isOnHosts ? SingleGroup.start(seed, options) : new Simulation(seed, options);
        simulation.leader();
        return simulation;
    }

    private static void disturb(Simulation simulation, Node node) {
        simulation.network().heal();
        simulation.wires().links().forEach(link -> {
            link.loss(0.02);
            link.duplication(0.02);
            link.reordering(0.05);
        });
        if (node.id() == 3) {
            simulation.network().isolate(3);
        } else {
            node.powerCut();
            node.start();
        }
    }

    private static PendingCalls onMember(Node node, Gateway gateway) {
        var loop = Objects.requireNonNull(node.host().process()).loop();
        loop.deliverInOrder(gateway);
        return loop.pendingCalls();
    }

    private static PendingCalls onClient(Simulation simulation, Gateway gateway, @Nullable SessionTerms kept) {
        List<String> addresses = simulation.node(1).membership().all().stream()
                .map(member -> member.address())
                .toList();
        ClientSettings settings = new ClientSettings(
                simulation.options().cluster(),
                simulation.groupId(),
                addresses,
                simulation.options().node().limits(),
                LoopConfig.builder().build(),
                ClientSettings.Times.DEFAULT,
                new ClientSettings.Messages(gateway, 1 << 20),
                kept,
                false,
                true,
                null,
                true);
        PendingCalls calls = new PendingCalls(settings.limits(), simulation::nowNs, 7, CallEvents.logged());
        turn(
                simulation,
                new ClientLoop(
                        settings,
                        new SimClientTransport(simulation.wires(), -1, () -> {}, new HeardHistories()),
                        calls,
                        simulation::nowNs,
                        7));
        return calls;
    }

    private static void turn(Simulation simulation, ClientLoop client) {
        client.turn();
        simulation.in(TICK, () -> turn(simulation, client));
    }
}
