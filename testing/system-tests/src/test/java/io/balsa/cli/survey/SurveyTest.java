package io.balsa.cli.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.client.RedisClient;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.server.node.RunningNode;
import io.balsa.transport.aeron.AeronClientTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What real nodes tell who asks them. */
@Tag("thorough")
class SurveyTest {
    @TempDir
    private Path folder;

    private final List<Integer> ports;

    SurveyTest() throws IOException {
        ports = FreePorts.udp(2);
    }

    /** A node of a cluster of two. */
    private BalsaConfig config(int id) {
        return BalsaConfig.parse(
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
                "test");
    }

    @Test
    void aMemberThatNeverRanIsNotAnsweringWhereItsFileSays() throws IOException {
        try (RunningNode first = RunningNode.start(config(1));
                RaftPorts links = links("test")) {
            ClusterReport report = new Survey(List.of(config(1)), id -> "3 MiB are left", links).take();
            assertThat(report).isNotNull();
            assertThat(report.summary()).isEqualTo("there is no leader: 1 of 2 members answer, 2 are needed");
            assertThat(report.members().getFirst().note())
                    .isEqualTo("waits for a leader; it has no data, and waits for member 2 before it begins a new"
                            + " cluster");
            assertThat(report.members().getLast().note())
                    .as("little room may not be the reason")
                    .startsWith("does not answer: check that it is running")
                    .endsWith("; 3 MiB are left");
        }
    }

    @Test
    void aMemberReportsItsRedisPortAndThatItIsFull() throws IOException {
        try (RunningNode first = RunningNode.start(config(1));
                RunningNode full = RunningNode.start(config(2).with("balsa.server.max-connections = 1"));
                RedisClient only = new RedisClient(full.address(), Duration.ofSeconds(30));
                RaftPorts links = links("test")) {
            assertThat(only.call("PING")).isEqualTo("PONG");
            Survey survey = new Survey(List.of(config(1)), id -> "", links);
            Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
                ClusterReport report = survey.take();
                assertThat(report).isNotNull();
                assertThat(report.members())
                        .extracting(MemberReport::clients)
                        .containsExactly(
                                "127.0.0.1:" + first.address().getPort(),
                                "127.0.0.1:" + full.address().getPort());
                assertThat(report.members())
                        .extracting(MemberReport::note)
                        .containsExactly("", "has as many clients as balsa.server.max-connections allows");
            });
        }
    }

    @Test
    void whenNobodyAnswersEachNodeHasItsReason() throws IOException {
        try (RunningNode stranger = RunningNode.start(config(1));
                RaftPorts links = links("other")) {
            BalsaConfig other = config(1).with("balsa.cluster.name = other");
            Survey survey = new Survey(List.of(other), id -> id == 2 ? "3 MiB are left" : "", links);
            assertThat(survey.take()).isNull();
            assertThat(survey.whySilent().getFirst()).contains("node 1 of the cluster test answers at ");
            assertThat(survey.whySilent().getLast()).endsWith(": no answer; 3 MiB are left");
        }
    }

    private static RaftPorts links(String cluster) {
        return new RaftPorts(AeronClientTransport::open, cluster, 0);
    }
}
