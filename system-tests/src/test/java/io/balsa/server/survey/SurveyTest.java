package io.balsa.server.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.BalsaConfig;
import io.balsa.server.client.RedisClient;
import io.balsa.server.cluster.FreePorts;
import io.balsa.server.node.RunningNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What real nodes tell who asks them. */
@Tag("thorough")
class SurveyTest {
    @TempDir
    private Path folder;

    /** A node of a cluster of two, where nobody listens at the address that it has for the other. */
    private RunningNode alone(int id) throws IOException {
        return alone(id, "");
    }

    private RunningNode alone(int id, String more) throws IOException {
        List<Integer> ports = FreePorts.udp(2);
        return RunningNode.start(BalsaConfig.parse(
                        """
                        balsa.cluster { name = test, members = [
                          { id = 1, address = "127.0.0.1:%d" }, { id = 2, address = "127.0.0.1:%d" }] }
                        balsa.node.id = %d
                        balsa.journal.directory = "%s"
                        balsa.transport.driver.directory = "%s"
                        balsa.server.port = 0
                        balsa.admin.enabled = false
                        balsa.limits.close-timeout = 100ms
                        balsa.server.close-timeout = 100ms
                        """.formatted(
                                        ports.getFirst(),
                                        ports.getLast(),
                                        id,
                                        folder.resolve("data" + id),
                                        folder.resolve("driver" + id)),
                        "test")
                .with(more));
    }

    @Test
    void nodesThatNeverReachedEachOtherAreFoundWhereTheirFilesSay() throws IOException {
        try (RunningNode first = alone(1);
                RunningNode second = alone(2)) {
            ClusterReport report = take("test", first.address(), second.address());
            assertThat(report).isNotNull();
            assertThat(report.summary()).startsWith("there is no leader, although 2 of 2 members answer");
            assertThat(report.members()).extracting(MemberReport::note).containsOnly("waits for a leader");
            assertThat(take("other", first.address(), second.address()))
                    .as("a cluster whose port another one got")
                    .isNull();
        }
    }

    @Test
    void aMemberThatNeverRanIsNotAnsweringWhereItsFileSays() throws IOException {
        InetSocketAddress nobody =
                new InetSocketAddress("127.0.0.1", FreePorts.tcp(1).getFirst());
        try (RunningNode first = alone(1)) {
            Map<Integer, InetSocketAddress> members = Map.of(1, first.address(), 2, nobody);
            ClusterReport report = new Survey("test", members, List.of(), id -> "3 MiB are left").take();
            assertThat(report).isNotNull();
            assertThat(report.summary()).isEqualTo("there is no leader: 1 of 2 members answer, 2 are needed");
            assertThat(report.members().getLast().note())
                    .as("little room may not be the reason")
                    .startsWith("does not answer: check that it is running")
                    .endsWith("; 3 MiB are left");
        }
    }

    /** As one that was stopped does: the system takes its connections. */
    @Test
    void aMemberWhoseProcessStandsStillIsNotOneThatEnded() throws IOException {
        try (RunningNode first = alone(1);
                ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            ClusterReport report =
                    take("test", first.address(), new InetSocketAddress("127.0.0.1", silent.getLocalPort()));
            assertThat(report).isNotNull();
            assertThat(report.members().getLast().note()).contains("but is stalled: check that it is not suspended");
        }
    }

    @Test
    void aMemberThatHasAllItsClientsDoesNotStandStill() throws IOException {
        try (RunningNode first = alone(1);
                RunningNode full = alone(2, "balsa.server.max-connections = 1");
                RedisClient only = new RedisClient(full.address(), Duration.ofSeconds(30))) {
            assertThat(only.call("PING")).isEqualTo("PONG");
            ClusterReport report = take("test", first.address(), full.address());
            assertThat(report).isNotNull();
            assertThat(report.members().getLast().note())
                    .isEqualTo("does not answer: it has as many clients as balsa.server.max-connections allows");
        }
    }

    @Test
    void whenNobodyAnswersEachNodeHasItsReason() throws IOException {
        try (RunningNode stranger = alone(1)) {
            Map<Integer, InetSocketAddress> members = Map.of(
                    1, stranger.address(),
                    2, new InetSocketAddress("127.0.0.1", FreePorts.tcp(1).getFirst()),
                    3, InetSocketAddress.createUnresolved("mistyped", 7003));
            Survey survey = new Survey("other", members, List.of(), id -> id == 2 ? "3 MiB are left" : "");
            assertThat(survey.take()).isNull();
            assertThat(survey.whySilent(1)).startsWith("node 1 of the cluster test answers at ");
            assertThat(survey.whySilent(2))
                    .startsWith("nothing listens at 127.0.0.1:")
                    .endsWith("; 3 MiB are left");
            assertThat(survey.whySilent(3)).startsWith("mistyped:7003 cannot be reached from here");
            assertThat(survey.whySilent(4)).contains("balsa.server.port = 0");
        }
    }

    private static @Nullable ClusterReport take(String cluster, InetSocketAddress first, InetSocketAddress second) {
        return new Survey(cluster, Map.of(1, first, 2, second), List.of()).take();
    }
}
