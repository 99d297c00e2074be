package io.balsa.visualizer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.script.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A lesson is a scenario with its expected output. {@code -Dbalsa.rewrite=true} updates the files. */
class LessonsTest {
    static List<Path> lessons() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/main/resources/io/balsa/visualizer/lessons"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("lessons")
    void printsWhatItsFileSays(Path file) throws IOException {
        String text = Files.readString(file);
        String played = Scenario.play(file.getFileName().toString(), text);
        if (Boolean.getBoolean("balsa.rewrite")) {
            Files.writeString(file, played);
        } else {
            assertThat(played).isEqualTo(text);
        }
    }

    /** The joint phase lasts one round trip, so a rewrite after a change of timing can miss it. */
    @Test
    void theStepAboutTheJointPhaseEndsInIt() throws IOException {
        Path file = Path.of("src/main/resources/io/balsa/visualizer/lessons/joint-change.txt");
        assertThat(Files.readString(file))
                .containsSubsequence("During this joint phase", "voters 1 2 4, before 1 2 3", "A second change");
    }
}
