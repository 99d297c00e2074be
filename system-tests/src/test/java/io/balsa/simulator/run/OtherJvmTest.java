package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import io.balsa.simulator.generate.Generators;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The same seed is the same run in another JVM: one that compiles, collects, hashes and formats otherwise. */
@Tag("thorough")
class OtherJvmTest {
    private static final long SEEDS = 3;

    /** Writes the hashes of seeds to a file. Runs in the other JVM. */
    static final class Hashes {
        private Hashes() {}

        public static void main(String[] file) throws IOException {
            Files.write(Path.of(file[0]), hashes());
        }
    }

    private static List<String> hashes() {
        return LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> Run.of(Generators.draw(seed)))
                .map(result -> Long.toHexString(result.traceHash()) + " " + result.isOk())
                .toList();
    }

    @Test
    void theSameSeedHasTheSameTraceHash(@TempDir Path scratch) throws IOException {
        String flags =
                "-XX:TieredStopAtLevel=1 -XX:+UseParallelGC -XX:+UnlockExperimentalVMOptions -XX:hashCode=2 -Xmx512m"
                        + " -Duser.language=ar -Duser.country=EG -Duser.timezone=America/St_Johns";
        assertThat(hashesOfAnother(flags, scratch.resolve("hashes"))).isEqualTo(hashes());
    }

    @Test
    void theInterpreterHasTheSameTraceHash(@TempDir Path scratch) throws IOException {
        String flags = "-Xint -XX:+UseSerialGC -Xmx160m -Duser.language=tr -Duser.timezone=Asia/Kathmandu"
                + " -Dfile.encoding=UTF-16";
        assertThat(hashesOfAnother(flags, scratch.resolve("hashes"))).isEqualTo(hashes());
    }

    private static List<String> hashesOfAnother(String flags, Path file) throws IOException {
        Program.plainJava(Program.JVM_ARGS, flags.split(" "), Hashes.class.getName(), file)
                .run(0);
        return Files.readAllLines(file);
    }
}
