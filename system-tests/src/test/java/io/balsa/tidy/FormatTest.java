package io.balsa.tidy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.palantir.javaformat.java.FormatterException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All sources take half a minute, so a usual run looks at what changed lately. */
class FormatTest {
    /** More commits than are usually pushed at once. */
    private static final String LATELY = "HEAD~30";

    @Test
    void everySourceThatChangedLatelyIsFormatted() throws Exception {
        Set<String> changed = new TreeSet<>();
        boolean isKnown =
                git(changed, "diff", "--relative", "--name-only", LATELY) && git(changed, "ls-files", "--others");
        // Without git, or with less history, nobody knows what changed.
        assertFormatted(Repository.javaSources().stream()
                .filter(file -> !isKnown || changed.contains(Repository.relative(file)))
                .toList());
    }

    @Tag("thorough")
    @Test
    void everySourceIsFormatted() {
        assertFormatted(Repository.javaSources());
    }

    private static void assertFormatted(List<Path> sources) {
        List<String> unformatted = new ArrayList<>();
        for (Path file : sources) {
            String source = Repository.read(file);
            try {
                if (!Format.formatted(source).equals(source)) {
                    unformatted.add(Repository.relative(file));
                }
            } catch (FormatterException e) {
                unformatted.add(Repository.relative(file) + ":" + e.getMessage());
            }
        }
        assertThat(unformatted).as("not formatted; run ./balsa format").isEmpty();
    }

    /** Adds the lines that git prints. @return whether it could tell */
    private static boolean git(Set<String> lines, String... words) throws InterruptedException, IOException {
        List<String> command = new ArrayList<>(List.of("git", "-C", Repository.ROOT.toString()));
        command.addAll(List.of(words));
        Path output = Files.createTempFile("changed", ".txt");
        try {
            Process git = new ProcessBuilder(command)
                    .redirectOutput(output.toFile())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            boolean isGood = git.waitFor() == 0;
            lines.addAll(Files.readAllLines(output, UTF_8));
            return isGood;
        } catch (IOException e) {
            return false;
        } finally {
            Files.delete(output);
        }
    }
}
