package io.balsa.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The build checks every source with Error Prone and NullAway, but for old tests that the poms of their modules name. */
class CheckedSourcesTest {
    /** Only ever lowered: a new test is made clean, not excused. */
    private static final int UNCHECKED_AT_MOST = 29;

    private static final Pattern UNCHECKED = Pattern.compile("<balsa.unchecked>(.*)</balsa.unchecked>");

    @Test
    void uncheckedTestsOnlyShrink() {
        List<String> unchecked = new ArrayList<>();
        for (Path module : Repository.modules()) {
            List<String> names = unchecked(module);
            List<String> tests = Repository.filesUnder(module.resolve("src/test/java"), ".java").stream()
                    .map(file -> file.getFileName().toString())
                    .toList();
            assertThat(tests)
                    .as("%s names tests that are gone", Repository.relative(module.resolve("pom.xml")))
                    .containsAll(names);
            unchecked.addAll(names);
        }
        assertThat(unchecked).hasSizeLessThanOrEqualTo(UNCHECKED_AT_MOST);
    }

    private static List<String> unchecked(Path module) {
        Matcher matcher = UNCHECKED.matcher(Repository.read(module.resolve("pom.xml")));
        List<String> names = new ArrayList<>();
        while (matcher.find()) {
            for (String name : matcher.group(1).split("\\|")) {
                names.add(name + ".java");
            }
        }
        return names;
    }
}
