package io.balsa.benchmarks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Member;
import io.balsa.config.BalsaConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.config.WarmUpConfig;
import io.balsa.journal.JournalConfig;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CommitCommandTest {
    private static final String ONE_NODE = """
        balsa.cluster { name = app, members = [ { id = 7, address = "127.0.0.1:1" } ] }
        balsa.node.id = 7
        balsa.journal { directory = data, durability = page-cache }
        """;

    @TempDir
    private Path directory;

    private final StringWriter output = new StringWriter();

    @Test
    void printsATableAndLeavesTheConfiguredDirectoryAlone() throws IOException {
        Path file = write(ONE_NODE + "balsa.limits.max-pending-calls = 128\nbalsa.book.depth = 3");

        assertThat(run("--config", file.toString(), "--rough")).as("%s", output).isZero();

        assertThat(output.toString())
                .contains("1 node in one JVM, page-cache, balanced, no TLS, commands of 256 bytes")
                .containsPattern("(?m)^ +1( +[\\d,]+){4}$")
                .containsPattern("(?m)^ +16 +[\\d,]+( +-){3}$")
                .contains("256  skipped", "4096  skipped");
        assertThat(directory.resolve("data")).doesNotExist();
    }

    @Test
    void replacesEverythingThatPointsToTheRealCluster() throws IOException {
        ConfiguredCluster cluster = ConfiguredCluster.load(write("""
            balsa {
              cluster { name = app, members = [ { id = 4, address = "127.0.0.4:1" }, { id = 5, address = "127.0.0.5:1" } ] }
              node.id = 5
              raft.election-timeout = 3s
              warm-up { duration = 20s, directory = real }
              loop { profile = low-latency, cpu = 1 }
              transport { udp.bind-address = "127.0.0.5", driver { mode = external, directory = aeron } }
              security { mode = require, key-store = real.p12, password = secret, authorities = real.pem }
            }
            """));
        Path temporary = Files.createDirectory(directory.resolve("temporary"));

        List<BalsaConfig> nodes = cluster.at(List.of(2, 3), temporary);

        assertThat(nodes).hasSize(cluster.nodes()).allSatisfy(node -> {
            assertThat(node.cluster().initialMembers().all())
                    .extracting(Member::address)
                    .containsExactly("127.0.0.1:2", "127.0.0.1:3");
            assertThat(node.section(JournalConfig.class).directory()).startsWithRaw(temporary);
            assertThat(node.section(AeronConfig.class).udp().bindAddress()).isEmpty();
            assertThat(node.section(AeronConfig.class).driver().mode()).isEqualTo(AeronConfig.DriverMode.DEDICATED);
            assertThat(node.section(SecurityConfig.class).certificate()).startsWith(temporary);
            assertThat(node.section(SecurityConfig.class).keyStore()).isNull();
            assertThat(node.section(WarmUpConfig.class).isEnabled()).isFalse();
            assertThat(node.loop().cpu()).isEqualTo(-1);
            assertThat(node.raft().electionTimeoutNs()).isEqualTo(3_000_000_000L);
        });
    }

    @Test
    void badInputIsReportedBeforeAnythingRuns() throws IOException {
        assertThat(run("--config", directory.resolve("missing.conf").toString()))
                .isEqualTo(2);
        assertThat(run(
                        "--config",
                        write(ONE_NODE + "balsa.journal.durability = maybe").toString()))
                .isEqualTo(2);
        assertThat(run("--config", write(ONE_NODE).toString(), "--payload", "0"))
                .isEqualTo(2);

        assertThat(output.toString())
                .contains("missing.conf", "maybe", "--payload is 1 to 1048576")
                .doesNotContain("in flight");
    }

    private Path write(String text) throws IOException {
        return Files.writeString(directory.resolve("node.conf"), text);
    }

    private int run(String... arguments) {
        PrintWriter writer = new PrintWriter(output, true);
        return new CommandLine(new CommitCommand())
                .setOut(writer)
                .setErr(writer)
                .execute(arguments);
    }
}
