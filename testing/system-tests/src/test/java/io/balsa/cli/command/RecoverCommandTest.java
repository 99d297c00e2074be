package io.balsa.cli.command;

import static io.balsa.cli.command.Operator.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Membership;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.spi.Journal;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A node goes on from its newest snapshot, so the only member that a recovery names has to follow that. */
class RecoverCommandTest {
    private static final long SNAPSHOT_INDEX = 10;

    @TempDir
    private Path folder;

    private StoppedNode node;

    /** The node was killed after it had fetched a snapshot, and before its log went on behind that. */
    @BeforeEach
    void fetchASnapshot() throws IOException {
        node = StoppedNode.of(Files.writeString(file(), """
            balsa.cluster {
              name = test
              members = [{ id = 1, address = "127.0.0.1:1" }, { id = 2, address = "127.0.0.1:2" }]
            }
            balsa.node.id = 1
            balsa.journal.directory = "%s"
            """.formatted(folder.resolve("data"))));
        Membership both = node.config().cluster().initialMembers();
        try (Journal journal = node.open()) {
            journal.storeVote(3, 2);
            SnapshotHead head =
                    new SnapshotHead(SNAPSHOT_INDEX, 3, 1_000, SNAPSHOT_INDEX, MembershipCodec.encode(both), 42);
            try (SnapshotStore.Writing writing =
                    Objects.requireNonNull(journal.snapshots()).write(head)) {
                writing.state().write(1);
                writing.finish();
            }
        }
    }

    private Path file() {
        return folder.resolve("node.conf");
    }

    @Test
    void theLogGoesOnBehindASnapshotThatItDoesNotReach() {
        assertThat(run("recover", "--config", file().toString(), "--force", "--yes"))
                .contains("up to index 10 of term 3", "a cluster of its own from index 11 ");
        try (Journal journal = node.open()) {
            Recovered held = journal.recovered();
            assertThat(held.firstIndex()).isEqualTo(SNAPSHOT_INDEX + 1);
            assertThat(held.lastIndex()).isEqualTo(SNAPSHOT_INDEX + 1);
            assertThat(held.term()).isGreaterThan(1_000_000);
            assertThat(held.configurations().getLast().index()).isEqualTo(SNAPSHOT_INDEX + 1);
        }
    }

    @Test
    void theJsonOfOneStepHasWhatTheNextNeeds() {
        JsonNode read = Operator.json(0, "recover", "--config", file().toString(), "--json");
        assertThat(read.path("outcome").asString()).isEqualTo("unchanged");
        assertThat(read.path("lastIndex").asLong()).isEqualTo(SNAPSHOT_INDEX);
        assertThat(read.has("copy")).isFalse();
        String token = read.path("token").asString();

        JsonNode done = Operator.json(
                0, "recover", "--config", file().toString(), "--json", "--force", "--yes", "--survivors", token);

        assertThat(done.path("outcome").asString()).isEqualTo("recovered");
        assertThat(done.path("survivors")).hasToString("[1]");
        assertThat(done.path("chosenIndex").asLong()).isEqualTo(SNAPSHOT_INDEX);
        assertThat(done.path("history").asString())
                .endsWith("/" + done.path("recovery").asString());
        assertThat(Path.of(done.path("copy").asString())).isDirectory();
        assertThat(done.path("warnings")).isEmpty();
    }

    @Test
    void aDryRunShowsHowFarTheLogReachesAndNoInternalsOfTheJournal() {
        assertThat(run("recover", "--config", file().toString()))
                .contains("node 1 of group 0 of cluster test", "up to index 10 of term 3", "nothing was changed")
                .doesNotContain("offset", "position", "incarnation", "segment", ".cq4", "intact");
    }

    @Test
    void aVoterIsNoStandby() {
        assertThat(run("recover", "--config", file().toString(), "--standby", "--force", "--yes"))
                .contains("node 1 is a voter");
        assertThat(run("recover", "--config", file().toString(), "--resume", "--standby"))
                .contains("--resume is a step of its own");
    }

    @Test
    void aDamagedSnapshotIsLeftOut() throws IOException {
        try (var files = Files.list(folder.resolve("data/snapshots"))) {
            Path snapshot = files.findFirst().orElseThrow();
            byte[] bytes = Files.readAllBytes(snapshot);
            // Somewhere in the state: neither the head nor the end tells.
            bytes[bytes.length - 33]++;
            Files.write(snapshot, bytes);
        }
        assertThat(run("recover", "--config", file().toString(), "--force", "--yes"))
                .contains("WARNING: ", "a cluster of its own from index 1");
        try (Journal journal = node.open()) {
            assertThat(journal.recovered().lastIndex()).isOne();
        }
    }
}
