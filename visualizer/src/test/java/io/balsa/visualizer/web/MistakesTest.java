package io.balsa.visualizer.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.nemesis.Plan;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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

    /** Where the first seed of a mutant's file shows it no more, {@code ./balsa mutants NAME} finds another. */
    @Tag("thorough")
    @ParameterizedTest
    @MethodSource("listed")
    void showsInTheRunThatThePagePlays(String name, String run) {
        assertThat(FILMS.film(run, name, 0)).doesNotContain("\"error\":\"\"").contains("\"error\":\"");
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
