package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.node.StateMachineException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A command that throws has stopped a cluster, which comes back by a restore to the index before it. */
@Timeout(180)
class RestoreBeforeFailureTest {
    private final List<AutoCloseable> running = new ArrayList<>();

    @TempDir
    private Path old;

    @TempDir
    private Path restored;

    @AfterEach
    void stopAll() {
        CloseHelper.closeAll(running);
        running.clear();
    }

    @Test
    void oneNode() throws Exception {
        restoreNodes(List.of(1));
    }

    @Tag("thorough")
    @Test
    void threeNodes() throws Exception {
        restoreNodes(List.of(1, 2, 3));
    }

    @Tag("thorough")
    @Test
    void oneHost() throws Exception {
        restoreHosts(List.of(1));
    }

    @Tag("thorough")
    @Test
    void threeHosts() throws Exception {
        restoreHosts(List.of(1, 2, 3));
    }

    private void restoreNodes(List<Integer> ids) throws Exception {
        List<Path> oldFiles = Counters.configure(old, "node", ids);
        List<RaftNode> nodes =
                oldFiles.stream().map(file -> keep(Counters.startNode(file))).toList();
        int failed = poison(nodes);
        long index = failedIndex(nodes.get(failed));
        stopAll();

        List<Path> files = Counters.configure(restored, "node", ids);
        for (Path file : files) {
            restore(file, List.of(oldFiles.get(failed)), "--to-index=" + (index - 1));
        }

        assertStateBeforePoison(
                files.stream().map(file -> keep(Counters.startNode(file))).toList());
    }

    private void restoreHosts(List<Integer> ids) throws Exception {
        List<Path> oldFiles = Counters.configure(old, "host", ids);
        List<RaftHost> hosts = startHosts(oldFiles);
        hosts.getFirst().createGroup("a", "counter", ids).join();
        hosts.getFirst().createGroup("b", "counter", ids).join();
        List<RaftNode> replicas = replicas(hosts, "a");
        long index = failedIndex(replicas.get(poison(replicas)));
        add(replicas(hosts, "b").getFirst(), 9);
        stopAll();

        List<Path> files = Counters.configure(restored, "host", ids);
        for (Path file : files) {
            restore(file, oldFiles, "--group=a", "--to-index=" + (index - 1));
        }

        List<RaftHost> again = startHosts(files);
        assertStateBeforePoison(replicas(again, "a"));
        assertThat(add(replicas(again, "b").getLast(), 0)).isEqualTo(9);
    }

    /**
     * Each amount is a bit of the sum. The last ones are submitted together, so that the poison may be inside a batch.
     *
     * @return the position of a member that has stopped
     */
    private static int poison(List<RaftNode> members) {
        RaftNode first = members.getFirst();
        add(first, 1);
        first.takeSnapshot(Duration.ofSeconds(60)).join();
        add(first, 2);
        for (byte amount : new byte[] {4, 8, Counters.POISON, 16}) {
            var unused = first.submit(new byte[] {amount});
        }
        return Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(
                        () -> IntStream.range(0, members.size())
                                .filter(i -> members.get(i).isStopped())
                                .findFirst()
                                .orElse(-1),
                        position -> position >= 0);
    }

    private static long failedIndex(RaftNode stopped) throws InterruptedException {
        if (stopped.awaitStop() instanceof StateMachineException failure) {
            return failure.index();
        }
        throw new AssertionError("the member has stopped for another reason", stopped.awaitStop());
    }

    private static void assertStateBeforePoison(List<RaftNode> members) {
        for (RaftNode member : members) {
            assertThat(add(member, 0)).isEqualTo(1 + 2 + 4 + 8);
        }
        assertThat(members).noneMatch(RaftNode::isStopped);
    }

    private static void restore(Path file, List<Path> oldFiles, String... options) {
        List<String> line = new ArrayList<>(List.of("restore", "--config=" + file, "--committed=all"));
        oldFiles.forEach(oldFile -> line.add(StoppedNode.of(oldFile).directory().toString()));
        line.addAll(List.of(options));
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(out, line.toArray(String[]::new)))
                .as(out::toString)
                .isZero();
    }

    private static long add(RaftNode member, int amount) {
        return member.submit(new byte[] {(byte) amount}).join().asLong();
    }

    private List<RaftHost> startHosts(List<Path> files) {
        return files.stream().map(file -> keep(Counters.startHost(file))).toList();
    }

    private static List<RaftNode> replicas(List<RaftHost> hosts, String group) {
        return hosts.stream().map(host -> host.node(group).join()).toList();
    }

    private <T extends AutoCloseable> T keep(T started) {
        running.add(started);
        return started;
    }
}
