package io.balsa.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.command.Operator;
import io.balsa.cli.process.JavaCommand;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.harness.Program;
import io.balsa.server.cli.BalsaCommand;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The promotion script with real nodes, and its refusals against a model of the machines. A machine's name is the id of its node. */
@Tag("thorough")
class PromotionScriptTest {
    private static final Duration PATIENCE = Duration.ofSeconds(180);
    private static final String SETTINGS = """
        balsa.raft { election-timeout = 3s, heartbeat-interval = 300ms, learner-silence-limit = 1m }
        balsa.loop { park-max = 10ms, park-idle = 50ms }
        """;

    /** The test stops and starts a node when it finds such a file, and then deletes that. */
    private static final String LOCAL = """
        here() { id=$1; eval "$2"; }
        service() { : > "$1$id"; while [ -e "$1$id" ]; do sleep 1; done; }
        . "$0"
        """;

    /** Machines with the learners 4 and 5. The file "calls" lists what has changed them. */
    private static final String MODEL = """
        ssh() {
            case "$1 $2" in
                ${FAILS:-none}) echo "balsa: the model refuses" >&2; return 2 ;;
                *"systemctl stop balsa") echo "stop $1" >> calls ;;
                *"systemctl start balsa") echo "start $1" >> calls ;;
                *status*json)
                    if grep -q start calls; then leads=${ELECTED:-4}; else leads=${LEADER:-0}; fi
                    [ "$1" = "${KNOWS_MORE:-}" ] && more=',{"id":16,"lastIndex":7}' || more=''
                    echo '{"leader":'$leads',"members":[{"id":1}],"learners":[{"id":4,"lastIndex":7},{"id":5}'$more'],"histories":[]}'
                    return 1 ;;
                *"config show"*) echo "balsa.node.id  node.conf:3  $1" ;;
                *status*) echo "at most the last 2.000 s"; return 1 ;;
                *"--yes --survivors  '[::1]/4'"*)
                    echo "promote $1" >> calls
                    [ "$1" = "${STRAY:-}" ] && echo '{"recovery":"bad"}' || echo '{"recovery":"ab"}' ;;
                *recover*) echo "{\\"id\\":$1,\\"token\\":\\"[::1]/$1\\",\\"otherLearners\\":[$((9 - $1))]}" ;;
                *) return 1 ;;
            esac
        }
        sleep() { :; }
        . "$0"
        """;

    @TempDir
    private Path folder;

    @Test
    @Timeout(900)
    void twoLearnersWithTlsArePromotedWithTheLongerLog() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("promoted", 1, SETTINGS, TestNodes.FLAGS, true)) {
            addLearners(cluster);
            increment(cluster, "1", List.of(2, 3));
            cluster.node(2).terminate(PATIENCE);
            increment(cluster, "2", List.of(3));

            assertThat(promote(cluster, 1, 2, 3)).contains("node 1 leads, so the cluster is not lost");
            assertThat(cluster.node(3).isRunning()).isTrue();
            cluster.node(1).kill();

            assertThat(promote(cluster, 1, "--force", 3)).contains("node 2 is a learner too");
            assertThat(cluster.node(3).isRunning()).isTrue();
            assertThat(promote(cluster, 0, 2, 3))
                    .contains("at most the last")
                    .containsPattern("the history \\w+/\\w+ continues the log of node 3 after index \\d")
                    .containsPattern("promoted: node [23] leads");
            cluster.await("node 2 to follow", PATIENCE, () -> Operator.follows(cluster.node(2)));
            assertThat(Operator.call(cluster.node(2), "INCR", "k")).isEqualTo("3");
        }
    }

    private static void addLearners(LocalCluster cluster) throws IOException {
        String second = "2=" + cluster.addNode();
        String third = "3=" + cluster.addNode();
        cluster.startAll();
        cluster.await(
                "all nodes",
                PATIENCE,
                () -> cluster.leader() != null && cluster.nodes().stream().allMatch(node -> node.info() != null));
        StringWriter out = new StringWriter();
        String file = Operator.file(cluster, 1);
        assertThat(Operator.execute(out, "member", "add", "--learner", "--config", file, second, third))
                .as(out::toString)
                .isZero();
    }

    private static void increment(LocalCluster cluster, String expected, List<Integer> learners) throws IOException {
        assertThat(Operator.call(cluster.node(1), "INCR", "k")).isEqualTo(expected);
        long index = Objects.requireNonNull(cluster.node(1).info()).lastIndex();
        for (int id : learners) {
            cluster.await(
                    "the entry on node " + id,
                    PATIENCE,
                    () -> cluster.node(id).info() instanceof NodeInfo info && info.appliedIndex() >= index);
        }
    }

    private String promote(LocalCluster cluster, int exitCode, Object... arguments) {
        String balsa = JavaCommand.of(BalsaCommand.class.getName(), TestNodes.FLAGS, List.of()).stream()
                .map(word -> "'" + word + "'")
                .collect(Collectors.joining(" "));
        try (Program script = script(LOCAL, "--yes", arguments)
                .env("BALSA_REMOTE", "here")
                .env("BALSA_COMMAND", balsa)
                .env("BALSA_CONFIG", "'" + cluster.folder() + "'/node$id.conf")
                .env("BALSA_STOP", "service stop")
                .env("BALSA_START", "service start")
                .started()) {
            script.await("its end", () -> {
                for (NodeProcess node : cluster.nodes()) {
                    serve(node);
                }
                return !script.isRunning();
            });
            return script.assertExit(exitCode);
        }
    }

    private void serve(NodeProcess node) throws Exception {
        Path stop = folder.resolve("stop" + node.id());
        Path start = folder.resolve("start" + node.id());
        if (Files.exists(stop)) {
            node.terminate(PATIENCE);
            Files.delete(stop);
        } else if (Files.exists(start)) {
            node.start();
            Files.delete(start);
        }
    }

    @Test
    void noNodeStartsBeforeAllArePromoted() throws IOException {
        assertThat(model("--yes", 4, 5).run(0)).contains("promoted: node 4 leads");
        assertThat(calls()).isEqualTo("stop 4,stop 5,promote 4,promote 5,start 4,start 5");
    }

    @Test
    void withoutYesOrWithALeaderNothingIsStopped() throws IOException {
        assertThat(model(4, 5).run(0)).contains("at most the last 2.000 s", "nothing was changed");
        assertThat(calls()).isEmpty();
        assertThat(model("--yes", 4, 5).env("LEADER", 1).run(1)).contains("node 1 leads", "Nothing was changed");
        assertThat(calls()).isEmpty();
        assertThat(model("--yes", "--force", 4, 5).env("LEADER", 1).run(0)).contains("promoted: node 4 leads");
    }

    @Test
    void aLearnerIsLeftOutOnlyOnPurpose() throws IOException {
        assertThat(model("--yes", 4).run(1)).contains("node 5 is a learner too", "Nothing was changed");
        assertThat(calls()).isEmpty();
        assertThat(model(4).run(1)).contains("node 5 is a learner too");
        assertThat(model("--yes", 4, 5).env("KNOWS_MORE", 5).run(1)).contains("node 16 is a learner too");
        assertThat(calls()).isEmpty();
        // Learners that do not run are known only from their logs.
        assertThat(model("--yes", 4).env("FAILS", "*status*").run(1)).contains("node 5 is a learner too");
        assertThat(calls()).isEqualTo("stop 4");
        assertThat(model("--yes", 4, 4).run(1)).contains("node 4 is named twice");
        assertThat(calls()).isEmpty();
        model("--yes", "--partial", 4).run(0);
        assertThat(calls()).isEqualTo("stop 4,promote 4,start 4");
    }

    @Test
    void aPromotionThatFailsOrDiffersOnOneMachineStartsNoNode() throws IOException {
        assertThat(model("--yes", 4, 5).env("FAILS", "5*--yes*").run(1))
                .contains("the model refuses", "has failed on 5", "start none of them");
        assertThat(calls()).isEqualTo("stop 4,stop 5,promote 4");
        assertThat(model("--yes", 4, 5).env("STRAY", 5).run(1)).contains("5 reports the recovery 'bad'");
        assertThat(calls()).doesNotContain("start");
    }

    @Test
    void aSiteThatDoesNotComeUpIsNoSuccess() throws IOException {
        assertThat(model("--yes", 4, 5).env("FAILS", "4*start*").run(1)).contains("could not be started on 4");
        assertThat(calls()).endsWith("start 5");
        assertThat(model("--yes", 4, 5).env("ELECTED", 1).env("BALSA_WAIT", 2).run(1))
                .contains("none of the nodes 4 5 leads", "do not run this again");
    }

    @Test
    void wrongArgumentsPrintTheUsage() throws IOException {
        assertThat(model("--yes").run(2)).contains("usage:");
        assertThat(model("--yse", 4).run(2)).contains("usage:");
    }

    private Program model(Object... arguments) throws IOException {
        Files.writeString(folder.resolve("calls"), "");
        return script(MODEL, arguments);
    }

    private String calls() throws IOException {
        return String.join(",", Files.readAllLines(folder.resolve("calls")));
    }

    private Program script(String machines, Object... arguments) {
        Path script = KubernetesManifestTest.TARBALL
                .resolve("share/standby/promote.sh")
                .toAbsolutePath();
        return Program.of("sh", "-c", machines, script, arguments).in(folder);
    }
}
