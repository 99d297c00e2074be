package io.balsa.redis.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.internal.runtime.TestConfigs;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Keys that expire, while nodes lose power, are cut off, restart from snapshots, and have clocks that jump. */
class StoreUnderFaultsTest {
    private static final int SEEDS = 12 * Integer.getInteger("test.effort", 1);
    private static final int NODES = 3;
    private static final int COMMANDS = 300;
    private static final int KEYS = 4;
    private static final int LONGEST_MS = 2_000;
    private static final int CLOCKS_DIFFER_MS = 3_000;
    private static final NodeOptions NODE = NodeOptions.DEFAULT
            .stateMachine(() -> new KeyValueStore(1 << 16, 100))
            .snapshots(TestConfigs.snapshots(4 << 10));

    private final Random chance = new Random();
    /** What was applied, by index. */
    private final Map<Long, Applied> log = new TreeMap<>();

    private final Map<ByteBuffer, Step> steps = new HashMap<>();

    private enum Kind {
        TAKE,
        PROLONG,
        DELETE
    }

    /** A command, as the test means it. */
    private record Step(Kind kind, String key, long ms) {
        byte[] request() {
            RequestEncoder request = new RequestEncoder();
            byte[] name = StoreDriver.bytes(key);
            switch (kind) {
                case TAKE ->
                    request.begin(io.balsa.redis.store.Operation.SET_IF)
                            .putByte(io.balsa.redis.store.Operation.IF_ABSENT)
                            .putByte(io.balsa.redis.store.Operation.AFTER)
                            .putLong(ms)
                            .putByte(io.balsa.redis.store.Operation.ALWAYS)
                            .putVarint(0)
                            .putVarint(0)
                            .putBlob(name)
                            .putBlob(name);
                case PROLONG ->
                    request.begin(io.balsa.redis.store.Operation.EXPIRE)
                            .putByte(0)
                            .putByte(io.balsa.redis.store.Operation.AFTER)
                            .putLong(ms)
                            .putBlob(name);
                case DELETE ->
                    request.begin(io.balsa.redis.store.Operation.DELETE)
                            .putVarint(1)
                            .putBlob(name);
            }
            return request.toByteArray();
        }
    }

    private record Applied(long clusterTimeMs, ByteBuffer request) {}

    static LongStream seeds() {
        return LongStream.rangeClosed(1, SEEDS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void keysExpireByTheTimeOfTheLog(long seed) {
        chance.setSeed(seed);
        List<Operation> calls = new ArrayList<>();
        try (Simulation simulation =
                new Simulation(seed, SimulationOptions.of(NODES).node(NODE))) {
            simulation.observe(new NodeObserver() {
                @Override
                public void onApply(Node node, Command command) {
                    byte[] request = new byte[command.length()];
                    command.buffer().getBytes(command.offset(), request);
                    log.put(command.index(), new Applied(command.clusterTimeMs(), ByteBuffer.wrap(request)));
                }
            });
            introduceNodes(simulation);
            for (int i = 0; i < COMMANDS; i++) {
                disturb(simulation);
                calls.add(simulation.client(1 + chance.nextInt(NODES)).propose(draw()));
                simulation.advance(Duration.ofMillis(chance.nextInt(150)));
            }
            simulation.network().heal();
            simulation.nodes().stream().filter(node -> !node.isUp()).forEach(Node::start);
            simulation.leader();
            assertThat(simulation.nodes()).anyMatch(node -> !node.snapshots().isEmpty());
        }
        assertThat(compare(calls)).isGreaterThan(COMMANDS / 4);
    }

    /** Until each member has said that it knows them, a store refuses commands that came after the first release. */
    private static void introduceNodes(Simulation simulation) {
        for (int id = 1; id <= NODES; id++) {
            RequestEncoder request = new RequestEncoder()
                    .begin(io.balsa.redis.store.Operation.INTRODUCE)
                    .putVarint(id)
                    .putVarint(io.balsa.redis.store.Operation.VERSION)
                    .putVarint(7000 + id)
                    .putBlob(StoreDriver.bytes("host"))
                    .putVarint(NODES);
            for (int member = 1; member <= NODES; member++) {
                request.putVarint(member);
            }
            int leader = simulation.leader().id();
            simulation.await(simulation.client(leader).propose(request.toByteArray()));
        }
    }

    private byte[] draw() {
        Kind kind = chance.nextInt(3) > 0 ? Kind.TAKE : Kind.values()[chance.nextInt(Kind.values().length)];
        Step step = new Step(kind, "lock" + chance.nextInt(KEYS), 1 + chance.nextInt(LONGEST_MS));
        byte[] request = step.request();
        steps.put(ByteBuffer.wrap(request), step);
        return request;
    }

    private void disturb(Simulation simulation) {
        Node node = simulation.node(1 + chance.nextInt(NODES));
        if (!node.isUp()) {
            node.start();
        }
        switch (chance.nextInt(20)) {
            case 0 -> node.powerCut();
            case 1 -> node.crash();
            case 2 -> simulation.network().isolate(node.id());
            case 3, 4 -> simulation.network().heal();
            case 5 -> node.jumpClock(Duration.ofMillis(chance.nextInt(-CLOCKS_DIFFER_MS, CLOCKS_DIFFER_MS)));
            default -> {}
        }
    }

    /** Holds each answer against a map from keys to when they end. @return how many answers there were */
    private int compare(List<Operation> calls) {
        Map<String, Long> endsMs = new HashMap<>();
        Map<Long, Boolean> expected = new HashMap<>();
        log.forEach((index, applied) -> {
            Step step = steps.get(applied.request());
            if (step != null) {
                expected.put(index, changes(step, applied.clusterTimeMs(), endsMs));
            }
        });
        int answered = 0;
        for (Operation call : calls) {
            if (call.outcome() instanceof Outcome.Applied outcome) {
                byte[] result = call.result();
                boolean hasChanged = result[0] == Result.OK || result[0] == Result.INTEGER && result[1] == 1;
                assertThat(hasChanged).as("%s", call).isEqualTo(expected.get(outcome.index()));
                answered++;
            }
        }
        return answered;
    }

    private static boolean changes(Step step, long nowMs, Map<String, Long> endsMs) {
        boolean isThere = endsMs.getOrDefault(step.key(), 0L) > nowMs;
        boolean changes = isThere != (step.kind() == Kind.TAKE);
        if (changes) {
            endsMs.put(step.key(), step.kind() == Kind.DELETE ? 0 : nowMs + step.ms());
        }
        return changes;
    }
}
