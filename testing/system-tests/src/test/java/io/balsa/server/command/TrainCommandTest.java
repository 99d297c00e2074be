package io.balsa.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.process.JavaCommand;
import io.balsa.harness.Program;
import io.balsa.server.cli.BalsaCommand;
import io.balsa.server.cluster.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class TrainCommandTest {
    @TempDir
    private Path folder;

    @Test
    void itFailsIfItMayNotReplaceTheCache() throws IOException {
        Path cache = Files.writeString(folder.resolve("balsa.aot"), "of other jars");
        Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("r--r--r--"));
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("r-x------"));
        List<String> unprivileged =
                Files.isWritable(folder) ? List.of("setpriv", "--bounding-set=-all", "--inh-caps=-all") : List.of();
        List<String> train =
                JavaCommand.of(BalsaCommand.class.getName(), TestNodes.FLAGS, List.of("train", cache.toString()));

        assertThat(Program.of(unprivileged, train).run(1)).contains("cannot replace " + cache);
    }

    @Test
    void aChildProcessGetsNoCacheBecauseItsFlagsAndJarsMayDiffer() {
        String cache = "-XX:AOTCache=" + folder.resolve("balsa.aot");
        String flags = Program.plainJava(Program.JVM_ARGS, cache, "-Xlog:disable", Parent.class.getName())
                .run(0);

        assertThat(flags).contains("-XX:+UseCompactObjectHeaders").doesNotContain("AOTCache");
    }

    static final class Parent {
        private Parent() {}

        public static void main(String[] args) {
            System.out.println(JavaCommand.of("Child", List.of("-Xshare:off"), List.of()));
        }
    }
}
