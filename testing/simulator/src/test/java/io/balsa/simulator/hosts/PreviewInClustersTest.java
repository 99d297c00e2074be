package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.node.Counter;
import io.balsa.simulator.Node;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.plan.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On nodes and on hosts, a replica previews the commands that it is about to apply, wherever it reads them. */
class PreviewInClustersTest {
    private static final int COMMANDS = 40;

    private final List<Recorder> machines = new ArrayList<>();

    private static final class Recorder implements StateMachine {
        final List<String> previewed = new ArrayList<>();
        final List<String> applied = new ArrayList<>();

        @Override
        public void preview(Iterator<Command> commands) {
            commands.forEachRemaining(command -> previewed.add(describe(command)));
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            applied.add(describe(command));
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}

        private static String describe(Command command) {
            return command.index() + "/" + command.term() + " " + command.session() + " "
                    + command.buffer().getByte(command.offset());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyMemberPreviewsABatch(boolean onHosts) {
        try (Simulation group = start(onHosts)) {
            SimClient client = connect(group);

            IntStream.range(0, COMMANDS)
                    .mapToObj(i -> client.propose(new byte[] {(byte) i}))
                    .toList()
                    .forEach(group::await);

            assertPreviewedBy(3, group);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void singleCommandsArePreviewedByAFollowerThatCatchesUpAndInAReplay(boolean onHosts) {
        try (Simulation group = start(onHosts)) {
            List<SimClient> clients =
                    Stream.generate(() -> connect(group)).limit(3).toList();
            Node follower = group.node(group.leader().id() % 3 + 1);
            follower.crash();
            for (int i = 0; i < COMMANDS; i++) {
                group.await(clients.get(i % clients.size()).propose(new byte[] {(byte) i}));
            }

            machines.clear();
            follower.start();
            assertPreviewedBy(1, group);
            assertThat(follower.count(Counter.APPLIED_COLD)).isLessThan(COMMANDS);

            machines.clear();
            follower.crash();
            follower.start();
            assertPreviewedBy(1, group);
            assertThat(follower.count(Counter.APPLIED_COLD)).isGreaterThan(COMMANDS);
        }
    }

    private void assertPreviewedBy(int replicas, Simulation group) {
        group.advance(Duration.ofSeconds(2));
        assertThat(machines)
                .filteredOn(each -> !each.previewed.isEmpty())
                .hasSize(replicas)
                .allSatisfy(each -> {
                    assertThat(each.applied).containsSubsequence(each.previewed);
                    // A command may be alone at the end of a turn or of a read.
                    assertThat(each.previewed).hasSizeGreaterThan(COMMANDS * 3 / 4);
                });
    }

    private static SimClient connect(Simulation group) {
        SimClient client = group.remoteClient();
        group.await(client.propose(new byte[1]));
        return client;
    }

    private Simulation start(boolean onHosts) {
        SimulationOptions options = Plan.parse("seed=1 snapshot-log-bytes=32768")
                .parameters()
                .options()
                .stateMachine(() -> {
                    machines.add(new Recorder());
                    return machines.getLast();
                });
        Simulation group = onHosts ? hosted(options) : new Simulation(1, options);
        group.useSessions();
        group.advance(Duration.ofSeconds(3));
        return group;
    }

    private static Simulation hosted(SimulationOptions options) {
        HostCluster cluster = new HostCluster(1, options, "", null);
        Simulation group = cluster.group(new GroupSpec(1, "g", "registers", List.of(1, 2, 3))).simulation;
        cluster.hosts.forEach(SimHost::start);
        cluster.catalogue.simulation.leader();
        var _ = HostOperator.catalogue(cluster.hosts.getFirst()).create("g", "registers", 1, 0, List.of(1, 2, 3));
        return group;
    }
}
