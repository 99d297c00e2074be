package io.balsa.server.ethernet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.admin.ServiceProcess;
import io.balsa.cli.process.JavaCommand;
import io.balsa.harness.Program;
import io.balsa.server.cluster.TestNodes;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A port that the process may never open is an error of the configuration, in whatever language the system says so. */
@Tag("thorough")
@Timeout(120)
class PrivilegedPortTest {
    @TempDir
    private Path directory;

    /** In a new network namespace, the ports below 1024 are privileged. */
    @ParameterizedTest
    @CsvSource({"1023, 6379, -, 2", "1024, 80, -, 2", "1024, 0, -, 1", "1023, 80, +, 1"})
    void onlyAPortThatItMayNotOpenIsNotRestarted(int memberPort, int serverPort, String capability, int exitCode)
            throws IOException {
        assumeTrue(Ethernet.isPossible(), "needs root, ip, nft, ethtool and tcpdump");
        Path file = Files.writeString(directory.resolve("node.conf"), """
            balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:%d" }] }
            balsa { node.id = 1, server.port = %d }
            """.formatted(memberPort, serverPort));
        String change = capability + "net_bind_service";
        List<String> command = new ArrayList<>(
                List.of("unshare", "--net", "setpriv", "--bounding-set=" + change, "--inh-caps=" + change));
        command.addAll(JavaCommand.of(German.class.getName(), TestNodes.flags("-Xmx128m"), List.of(file.toString())));
        assertThat(Program.of(command.toArray()).run(exitCode)).contains("balsa: Keine Berechtigung");
    }

    static final class German {
        private German() {}

        public static void main(String[] args) {
            ServiceProcess.run(
                    args,
                    process -> process.open(() -> {
                        throw new BindException("Keine Berechtigung");
                    }));
        }
    }
}
