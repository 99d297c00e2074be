package io.balsa.cli.command;

import static io.balsa.cli.command.Operator.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.cli.process.FreePorts;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.internal.membership.OfflineLog;
import io.balsa.internal.membership.Survivor;
import io.balsa.server.node.RunningNode;
import io.balsa.spi.Journal;
import io.balsa.spi.RestoredTerms;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The only voter is lost before the learner 2 has caught up. */
class NewLearnerTest {
    private final List<Integer> ports = FreePorts.udp(3);

    @TempDir
    private Path folder;

    NewLearnerTest() throws IOException {}

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void isNotPromotedAlone(boolean hasSnapshot) throws IOException {
        StoppedNode node = learner(2, hasSnapshot);
        String token = token(node);

        assertThat(promote(2, "--yes")).contains("node 2 has never caught up");
        assertThat(promote(2, "--yes", "--survivors", token)).contains("node 2 has never caught up");
        assertThat(promote(2)).contains(token, "those of the other learners").doesNotContain("add --yes");
        assertThat(token(node)).isEqualTo(token);
    }

    @Test
    void noneOfSeveralEmptyLearnersIsPromoted() throws IOException {
        String first = token(learner(2, false));
        String second = token(learner(3, false));

        assertThat(promote(2, "--yes", "--survivors", first, second)).contains("has never caught up");
        assertThat(promote(3, "--yes", "--survivors", first, second)).contains("has never caught up");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void isPromotedWithALearnerThatHasCaughtUp(boolean hasSnapshot) throws IOException {
        StoppedNode behind = learner(2, hasSnapshot);
        StoppedNode current = learner(3, false);
        Membership initial = current.config().cluster().initialMembers();
        Member second = behind.config().cluster().initialMembers().find(2);
        fetchSnapshot(current, 20, new Membership(initial.voters(), List.of(), List.of(second, initial.find(3))));
        String[] options = {"--yes", "--survivors", token(behind), token(current)};

        assertThat(promote(2, options)).contains("with the log of node 3", "node 2 is ready");
        assertThat(promote(3, options)).contains("with the log of node 3", "node 3 is ready");
    }

    @Test
    void aRecoveryWithoutStandbyWarnsAndCanBeCorrectedBeforeTheStart() throws IOException {
        StoppedNode behind = learner(2, false);
        StoppedNode current = learner(3, false);
        Membership members =
                new Membership(voters(behind).voters(), List.of(), List.of(member(behind), member(current)));
        fetchSnapshot(behind, 10, members);
        fetchSnapshot(current, 20, members);

        assertThat(run("recover", "--config", file(2).toString())).contains("node 2 is not a voter", "--standby");
        assertThat(run("recover", "--config", file(2).toString(), "--yes"))
                .contains("node 2 is not a voter", "--standby", "is a cluster of its own");

        String[] options = {"--yes", "--survivors", token(behind), token(current)};
        assertThat(promote(2, options))
                .contains("with the log of node 3", "node 2 is ready")
                .doesNotContain("warning");
        assertThat(promote(3, options)).contains("node 3 is ready").doesNotContain("warning");
    }

    @Test
    void aLogThatWinsByAnEarlierRecoveryIsPointedOut() throws IOException {
        StoppedNode behind = learner(2, false);
        StoppedNode current = learner(3, false);
        fetchSnapshot(
                current,
                20,
                new Membership(voters(behind).voters(), List.of(), List.of(member(behind), member(current))));
        var last = new Survivor.Entry(RestoredTerms.termAfter(1, 0) + 1, 12);
        String ranAlone =
                new Survivor(2, member(behind).address(), last, last, last.term(), 0, HistoryId.UNKNOWN).word("test");

        assertThat(promote(3, "--survivors", ranAlone, token(current)))
                .contains("node 2 has run since an earlier recovery", "before-recovery");
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void statusShowsItsLoss(boolean hasEntry) throws IOException {
        StoppedNode stopped = learner(2, false);
        if (hasEntry) {
            try (Journal journal = stopped.open()) {
                new OfflineLog(journal).appendMembers(voters(stopped));
            }
        }
        try (RunningNode node = RunningNode.start(stopped.config())) {
            Awaitility.await()
                    .untilAsserted(() -> assertThat(run("status", "--config", file(2).toString()))
                            .contains("0 of 1 voters answer", hasEntry ? "about the last" : "everything")
                            .containsPattern("2 +learner"));
        }
    }

    private StoppedNode learner(int id, boolean hasSnapshot) throws IOException {
        StoppedNode node = StoppedNode.of(Files.writeString(file(id), """
            balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:%d" }] }
            balsa.node { id = %d, address = "127.0.0.1:%d" }
            balsa.journal.directory = "%s"
            balsa.transport.driver.directory = "%s"
            balsa.server.port = 0
            balsa.admin.enabled = false
            balsa.limits.close-timeout = 100ms
            """.formatted(
                ports.getFirst(), id, ports.get(id - 1), folder.resolve("data" + id), folder.resolve("driver" + id))));
        try (Journal journal = node.open()) {
            journal.storeVote(1, 0);
        }
        if (hasSnapshot) {
            fetchSnapshot(node, 10, voters(node));
        }
        return node;
    }

    private static Member member(StoppedNode node) {
        var cluster = node.config().cluster();
        return Objects.requireNonNull(cluster.initialMembers().find(cluster.nodeId()));
    }

    private static Membership voters(StoppedNode node) {
        return Membership.of(node.config().cluster().initialMembers().voters());
    }

    private static void fetchSnapshot(StoppedNode node, long index, Membership members) throws IOException {
        SnapshotHead head = new SnapshotHead(index, 1, 1_000, index, MembershipCodec.encode(members), index);
        try (Journal journal = node.open();
                SnapshotStore.Writing writing =
                        Objects.requireNonNull(journal.snapshots()).write(head)) {
            writing.state().write(1);
            writing.finish();
        }
    }

    private String promote(int id, String... options) {
        return run(Stream.concat(
                        Stream.of("recover", "--standby", "--force", "--config", file(id).toString()),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    private static String token(StoppedNode node) throws IOException {
        return node.log().survivor().word("test");
    }

    private Path file(int id) {
        return folder.resolve("node" + id + ".conf");
    }
}
