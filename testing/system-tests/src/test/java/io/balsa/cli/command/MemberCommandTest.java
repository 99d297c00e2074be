package io.balsa.cli.command;

import static io.balsa.cli.command.Operator.call;
import static io.balsa.cli.command.Operator.file;
import static io.balsa.cli.command.Operator.follows;
import static io.balsa.cli.command.Operator.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes of members and leaders as an operator makes them, with real node processes. */
@Tag("thorough")
class MemberCommandTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> FLAGS = TestNodes.FLAGS;

    @Test
    void threeMachinesAreReplacedByThreeOthers() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-members", 3, "", FLAGS)) {
            cluster.startAll();
            NodeProcess first = cluster.awaitLeader(PATIENCE);
            assertThat(call(first, "SET", "k", "v")).isEqualTo("OK");
            String file = file(cluster, 1);
            for (int old = 1; old <= 3; old++) {
                int id = old + 3;
                String address = cluster.addNode();
                cluster.node(id).start();
                assertThat(run("member", "replace", "--config", file, Integer.toString(old), id + "=" + address))
                        .contains(address)
                        .doesNotContain("balsa: ");
                assertThat(cluster.node(old).awaitExit(PATIENCE)).isEqualTo(1);
                cluster.node(old).kill();
                file = file(cluster, id);
            }
            cluster.await("node 4 to follow", PATIENCE, () -> follows(cluster.node(4)));
            assertThat(call(cluster.node(4), "GET", "k")).isEqualTo("v");
            assertThat(run("member", "list", "--config", file, "--output", "json"))
                    .matches(
                            "(?s)\\{\"configuration\":\\d+,\"leader\":[456],\"members\":\\[\\{\"id\":4,.*\"id\":6,.*]}\n");
        }
    }

    @Test
    void aNodeWithoutItsDataIsReadmittedAndItsOldDirectoryIsNot() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-readmit", 3, "", FLAGS)) {
            cluster.startAll();
            assertThat(call(cluster.awaitLeader(PATIENCE), "SET", "k", "v")).isEqualTo("OK");
            cluster.awaitEqualState(PATIENCE);
            NodeProcess lost = cluster.node(3);
            Path directory = cluster.folder().resolve("node3");
            lost.kill();
            Path old = Files.move(directory, cluster.folder().resolve("old"));
            lost.start();
            cluster.await("node 3 to be refused", PATIENCE, () -> lost.logTail().contains("balsa member readmit"));
            String file = file(cluster, 1);
            assertThat(run("member", "readmit", "--config", file, "9")).contains("no member has that id");

            assertThat(run("member", "readmit", "--config", file, "3")).contains("3     voter");

            cluster.awaitEqualState(PATIENCE);
            cluster.node(1).kill();
            cluster.await("the other two to have a leader", PATIENCE, () -> cluster.leader() != null);
            assertThat(call(Objects.requireNonNull(cluster.leader()), "GET", "k"))
                    .isEqualTo("v");
            lost.kill();
            Files.move(directory, cluster.folder().resolve("new"));
            Files.move(old, directory);
            lost.start();
            cluster.await(
                    "the old directory to be refused",
                    PATIENCE,
                    () -> hasText(directory.resolve("directory"), "refused=O"));
        }
    }

    @Test
    void aLearnerServesAndVotesOnceItIsPromoted() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-learner", 1, "", FLAGS)) {
            cluster.startAll();
            assertThat(call(cluster.awaitLeader(PATIENCE), "SET", "k", "v")).isEqualTo("OK");
            String file = file(cluster, 1);
            String address = cluster.addNode();
            cluster.node(2).start();

            assertThat(run("member", "add", "--config", file, "--learner", "2=" + address))
                    .contains("2     learner");

            cluster.awaitEqualState(PATIENCE);
            cluster.node(2).kill();
            assertThat(call(cluster.node(1), "SET", "k", "alone")).isEqualTo("OK");
            cluster.node(2).start();
            cluster.awaitEqualState(PATIENCE);
            assertThat(call(cluster.node(2), "GET", "k")).isEqualTo("alone");
            assertThat(run("member", "promote", "--config", file, "1")).contains("that member is already a voter");

            assertThat(run("member", "promote", "--config", file, "2")).contains("2     voter");
        }
    }

    private static boolean hasText(Path file, String text) {
        try {
            return Files.readString(file).contains(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void leadershipIsHandedOverAndWhatCannotBeIsRefused() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-leaders", 3, "", FLAGS)) {
            cluster.startAll();
            NodeProcess first = cluster.awaitLeader(PATIENCE);
            String file = file(cluster, 1);
            int next = first.id() % 3 + 1;
            assertThat(run("leader", "transfer", "--config", file, Integer.toString(next)))
                    .contains(next + "     leader");
            assertThat(run("leader", "transfer", "--config", file, "9"))
                    .isEqualTo("balsa: nothing was changed: no member has that id\n");
            assertThat(run("member", "remove", "--config", file, "9"))
                    .isEqualTo("balsa: nothing was changed: no member has that id\n");
            assertThat(run("member", "remove", "--config", file, "--from", "0", "1"))
                    .contains("the membership has changed meanwhile");
            assertThat(run("member", "add", "--config", file, "4:10.0.0.4:9001"))
                    .contains("4:10.0.0.4:9001 is not a valid member: write ID=HOST:PORT");
        }
    }
}
