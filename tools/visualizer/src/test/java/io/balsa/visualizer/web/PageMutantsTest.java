package io.balsa.visualizer.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays every mistake twice. Like the other tests of all mutants, it is part of {@code .ci/check full} only. */
@Tag("thorough")
class PageMutantsTest extends LinkFixture {
    private static final Pattern BROKEN = Pattern.compile("node (\\d+) broke at");

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.balsa.visualizer.web.MistakesTest#listed")
    void theLinkAtTheFailureOfAMistakeShowsTheFailure(String name, String run) {
        openMistake(name, run);
        assertThat(browser.address()).as(browser.text("#error")).contains("mistake=" + name);
        // MistakesTest judges such a plan.
        assumeFalse(
                isTrue("document.querySelector('#to-end').hidden"),
                "The plan of " + name + " is stale. To renew it: ./balsa mutants " + name);
        click("#to-end");
        assertThatTheLinkShowsTheSame();
        assertThat(browser.text("#error")).isNotEmpty();
        assertThat(browser.text("#story li:last-child")).isEqualTo(browser.text("#now") + "the run fails in this step");
        Matcher broken = BROKEN.matcher(browser.text("#error"));
        if (broken.find() && !run.contains("provisioning=1")) {
            assertThat(browser.text(".node[aria-label^=\"Node " + broken.group(1) + ",\"]"))
                    .contains("down");
        }
    }
}
