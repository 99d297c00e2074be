package io.balsa.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import com.palantir.javaformat.java.FormatterException;
import io.balsa.harness.Program;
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
    private static boolean git(Set<String> lines, String... words) {
        if (Program.find("git").isEmpty()) {
            return false;
        }
        Program git = Program.of("git", words).in(Repository.ROOT).started();
        boolean isGood = git.awaitExit() == 0;
        git.output().lines().forEach(lines::add);
        return isGood;
    }
}
