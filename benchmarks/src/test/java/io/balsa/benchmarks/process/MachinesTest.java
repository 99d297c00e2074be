package io.balsa.benchmarks.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.benchmarks.load.LoadCommand;
import io.balsa.benchmarks.machine.BenchProgram;
import io.balsa.benchmarks.peer.Spec;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Each "machine" is a network namespace with a temporary directory of its own, so its ports are always free. */
@Tag("thorough")
class MachinesTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--peer balsa --mode balanced",
                "--peer typed --tls",
                "--peer aeron --mode shared-backoff",
                "--peer floor"
            })
    void nodesOnOtherMachinesAnswerEveryCommandAndLeaveNothingBehind(String peer) throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "network namespaces need root");
        List<String> arguments =
                new ArrayList<>(List.of((peer + " --warmup 0 --seconds 1 --window 16").split(" ", -1)));
        List<Path> disks = new ArrayList<>();
        StringWriter out = new StringWriter();
        try (Ground network = Ground.withNetwork(directory)) {
            for (int node = 0; node < Spec.NODES; node++) {
                disks.add(Files.createDirectory(directory.resolve("disk-" + node)));
                List<String> command = new ArrayList<>(network.prefix(node));
                command.addAll(BenchProgram.command(List.of("-Djava.io.tmpdir=" + disks.getLast()), List.of()));
                arguments.add("--node=" + network.members().hosts().get(node) + "=" + String.join(" ", command));
            }
            int exit = new CommandLine(new LoadCommand())
                    .setOut(new PrintWriter(out))
                    .setErr(new PrintWriter(out))
                    .execute(arguments.toArray(String[]::new));
            assertThat(exit).as("%s", out).isZero();
        }
        assertThat(out.toString()).contains("nodes on other machines", "window-16");
        assertThat(disks).allSatisfy(disk -> assertThat(disk).isEmptyDirectory());
    }
}
