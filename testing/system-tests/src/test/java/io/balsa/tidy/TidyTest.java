package io.balsa.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Sizes, names, banned calls and cycles of packages and classes in the sources of all modules. */
class TidyTest {
    /** Only ever lowered: a rule that needs more exceptions is discussed, not excused. */
    private static final int EXCEPTIONS_AT_MOST = 2;

    private static final Path EXCEPTIONS =
            Repository.ROOT.resolve("testing/system-tests/src/test/resources/tidy-exceptions.txt");

    private static final Path CYCLE_LIMITS = EXCEPTIONS.resolveSibling("class-cycles.txt");

    private static final List<Violation> VIOLATIONS = new ArrayList<>();
    private static final Map<String, Set<String>> CYCLES = new TreeMap<>();

    @BeforeAll
    static void readEverySource() {
        List<SourceFile> sources = SourceFile.parse(Repository.javaSources());
        for (SourceFile source : sources) {
            SizeRules.check(source, VIOLATIONS);
            BannedNames.check(source, VIOLATIONS);
        }
        PackageCircles.check(sources, VIOLATIONS);
        TextRules.check(VIOLATIONS);
        CYCLES.putAll(ClassCycles.largest(sources));
    }

    @Test
    void everyRuleHolds() {
        Set<String> excused = lines(EXCEPTIONS);
        List<String> found = VIOLATIONS.stream()
                .filter(violation -> !excused.contains(violation.key()))
                .map(Violation::toString)
                .toList();
        assertThat(found).as("rules broken").isEmpty();
    }

    @Test
    void everyExceptionIsStillNeeded() {
        Set<String> broken = VIOLATIONS.stream().map(Violation::key).collect(Collectors.toSet());
        assertThat(lines(EXCEPTIONS))
                .as("exceptions that no longer apply, to be deleted from %s", Repository.relative(EXCEPTIONS))
                .allMatch(broken::contains);
    }

    @Test
    void exceptionsOnlyShrink() {
        assertThat(lines(EXCEPTIONS)).hasSizeLessThanOrEqualTo(EXCEPTIONS_AT_MOST);
    }

    @Test
    void cyclesOfClassesOnlyShrink() {
        Set<String> limits = lines(CYCLE_LIMITS);
        List<String> changed = new ArrayList<>();
        CYCLES.forEach((name, cycle) -> {
            if (!limits.remove(name + " " + cycle.size())) {
                changed.add(name + " " + cycle.size() + " " + cycle);
            }
        });
        assertThat(changed)
                .as(
                        "cycles that differ from %s, which has %s: break one that grew, and lower the limit of one"
                                + " that shrank",
                        Repository.relative(CYCLE_LIMITS), limits)
                .isEmpty();
        assertThat(limits)
                .as("limits of packages without a cycle, to be deleted")
                .isEmpty();
    }

    /** Without comments, which begin with a #. */
    private static Set<String> lines(Path file) {
        return Repository.read(file)
                .lines()
                .map(line -> line.replaceFirst("\\s*#.*", ""))
                .filter(line -> !line.isBlank())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
