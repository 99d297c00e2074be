package io.balsa.visualizer.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.mutant.Mutant;
import io.balsa.simulator.plan.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whoever chooses a mistake on the page sees a checker notice it. */
class MistakesTest {
    private static final Pattern LISTED = Pattern.compile("\"name\":\"([^\"]+)\".*?\"text\":\"([^\"]+)\"");
    private static final Mistakes MISTAKES = new Mistakes();
    private static final Films FILMS = new Films(MISTAKES, "");

    /** Name, and the run that the page plays. */
    static List<String[]> listed() {
        return LISTED.matcher(MISTAKES.toJson())
                .results()
                .map(found -> new String[] {found.group(1), found.group(2)})
                .toList();
    }

    /** A change of the engine can make a plan stale. That skips the test if another seed shows the mistake, and else fails it. */
    @Tag("thorough")
    @ParameterizedTest(name = "{0}")
    @MethodSource("listed")
    void showsInTheRunThatThePagePlays(String name, String run) {
        if (shows(name, run)) {
            return;
        }
        Mutant mutant = mutant(name);
        long first = mutant.planOfSeed().orElseThrow().seed();
        boolean isFound = LongStream.range(first, first + Mutant.MOST_SEEDS)
                .anyMatch(seed -> shows(name, Mutant.planOf(seed, mutant.plan()).toString()));
        assertThat(isFound)
                .as("%s shows in one of %d seeds from %d on", name, Mutant.MOST_SEEDS, first)
                .isTrue();
        Assumptions.abort("The plan of " + name + " is stale. To renew it: ./balsa mutants " + name);
    }

    private static boolean shows(String name, String run) {
        String film = FILMS.film(run, name, 0);
        assertThat(film).contains("\"error\":\"");
        return !film.contains("\"error\":\"\"");
    }

    private static Mutant mutant(String name) {
        return Mutant.all().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aMutantOnDrawnPlansIsPlayedFromItsRecording() throws IOException {
        String name = "quorum-off-by-one";
        String recorded = Files.readString(mutant(name).path().resolveSibling(name + ".plan"));
        assertThat(listed()).contains(new String[] {name, recorded.strip()});
    }

    /** A text that is no plan also ends with an error, but shows no mistake. */
    @Test
    void everyRunIsAPlan() {
        assertThat(listed()).isNotEmpty().allSatisfy(each -> Plan.parse(each[1]).check());
    }

    /** Only two runs that are compared show this one. */
    @Test
    void whatOneRunCannotShowIsNotListed() {
        Stream<String> names = listed().stream().map(each -> each[0]);
        assertThat(names).contains("quorum-off-by-one").doesNotContain("elections-at-a-whim-of-the-machine");
    }
}
