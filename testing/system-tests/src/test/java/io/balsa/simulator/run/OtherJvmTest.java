package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.plan.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The same seed is the same run in another JVM: one that compiles, collects, hashes and formats otherwise. */
@Tag("thorough")
class OtherJvmTest {
    private static final List<String> SEEDS = List.of("1", "2", "3");

    /** A drawn plan can take the interpreter minutes. */
    private static final List<String> SHORT_PLAN = List.of(
            "seed=1 safety-ms=4000 think-ms=200 snapshot-log-bytes=1024 sessions=1 clock-skew-ms=1000; 0.500s loss"
                    + " from=0 to=0 percent=10; 1s crash-leader ms=500; 2s power-cut node=2 fate=torn; 2.500s start"
                    + " node=2; 3s add node=4");

    @TempDir
    private Path scratch;

    /** Writes the hashes of seeds or plans to a file. Runs in the other JVM. */
    static final class Hashes {
        private Hashes() {}

        public static void main(String[] fileAndRuns) throws IOException {
            Files.write(Path.of(fileAndRuns[0]), hashes(List.of(fileAndRuns).subList(1, fileAndRuns.length)));
        }
    }

    private static List<String> hashes(List<String> runs) {
        return runs.stream()
                .map(run -> Run.of(run.startsWith("seed=") ? Plan.parse(run) : Generators.draw(Long.parseLong(run))))
                .map(result -> Long.toHexString(result.traceHash()) + " " + result.isOk())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-XX:+UseParallelGC -XX:+UnlockExperimentalVMOptions -XX:hashCode=2 -Xmx512m -Duser.language=ar"
                        + " -Duser.country=EG -Duser.timezone=America/St_Johns",
                "-XX:+UseSerialGC -Xmx160m -Duser.language=tr -Duser.timezone=Asia/Kathmandu -Dfile.encoding=UTF-16"
            })
    void theSameSeedHasTheSameTraceHash(String flags) throws IOException {
        assertThat(hashesOfAnother("-XX:TieredStopAtLevel=1 " + flags, SEEDS)).isEqualTo(hashes(SEEDS));
    }

    @Test
    void theInterpreterHasTheSameTraceHash() throws IOException {
        assertThat(hashesOfAnother("-Xint -XX:+UseSerialGC -Xmx160m", SHORT_PLAN))
                .isEqualTo(hashes(SHORT_PLAN))
                .allMatch(line -> line.endsWith("true"));
    }

    private List<String> hashesOfAnother(String flags, List<String> runs) throws IOException {
        Path file = scratch.resolve("hashes");
        Program.plainJava(Program.JVM_ARGS, flags.split(" "), Hashes.class.getName(), file, runs)
                .run(0);
        return Files.readAllLines(file);
    }
}
