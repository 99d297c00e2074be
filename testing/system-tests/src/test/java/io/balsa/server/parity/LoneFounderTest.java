package io.balsa.server.parity;

import static io.balsa.server.parity.EmbeddedCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.MembershipChange;
import io.balsa.api.RemovedException;
import io.balsa.server.parity.EmbeddedCluster.Kind;
import io.balsa.server.parity.EmbeddedCluster.Replica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A member whose file lists only itself starts without its data, after the members have changed. */
@Tag("thorough")
@Timeout(90)
class LoneFounderTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    void itStopsWhenItsMembersReturn(Kind kind) throws IOException, InterruptedException {
        try (EmbeddedCluster cluster = new EmbeddedCluster(kind, folder, 3, "")) {
            loseFirst(cluster);
            cluster.replica(2).close();
            cluster.replica(3).close();
            Replica lone = cluster.start(1);
            if (kind == Kind.HOSTS) {
                lone.host()
                        .createGroup(EmbeddedCluster.GROUP, "tally", List.of(1))
                        .join();
            }
            assertThat(lone.node().queryAndWait(Tally.COUNT, TIMEOUT).asLong()).isZero();

            cluster.start(2);
            cluster.start(3);

            assertThat(
                            kind == Kind.HOSTS
                                    ? lone.host().awaitStop()
                                    : lone.node().awaitStop())
                    .isInstanceOf(RemovedException.class)
                    .hasMessageContaining("lists it as a member");
            assertThat(cluster.replica(2)
                            .node()
                            .queryAndWait(Tally.COUNT, TIMEOUT)
                            .asLong())
                    .isOne();
        }
    }

    private void loseFirst(EmbeddedCluster cluster) throws IOException {
        cluster.startAll();
        assertThat(cluster.replica(1).node().submitAndWait(Tally.ADD, TIMEOUT).isApplied())
                .isTrue();
        if (cluster.kind == Kind.HOSTS) {
            cluster.replica(1)
                    .host()
                    .changeHosts(MembershipChange.from(1).demote(1), TIMEOUT)
                    .join();
        } else {
            cluster.replica(1)
                    .node()
                    .changeMembers(MembershipChange.from(1).demote(1), TIMEOUT)
                    .join();
        }
        cluster.reset();
        cluster.replica(1).close();
        Files.move(cluster.directory(1), folder.resolve("lost"));
        append(cluster.file(1), "balsa.cluster.members = [{ id = 1, address = \"%s\" }]".formatted(cluster.address(1)));
    }

    private static void append(Path file, String line) throws IOException {
        Files.writeString(file, Files.readString(file) + "\n" + line + "\n");
    }
}
