package io.balsa.visualizer.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;

/** Compares what the page shows with a fresh load of its link. */
abstract class LinkFixture extends PageFixture {
    /** These tests read the document, and painting it would take most of their time. */
    @BeforeEach
    void paintLittle() {
        browser.resize(Map.of("width", 1300, "height", 60, "deviceScaleFactor", 1, "mobile", false));
    }

    static void click(String button) {
        browser.run("document.querySelector('" + button + "').click()");
    }

    /** Everything that the page shows of a moment, a line for each part. */
    static List<String> view() {
        return String.valueOf(browser.run("""
            const all = (selector, read) => [...document.querySelectorAll(selector)].map(read);
            return [
              ...all('#now, #error, #caption:not([hidden]) :is(p, span), ol li, #logs th', part => part.textContent),
              ...all('#logs td', cell => cell.className + (cell.firstChild.hidden ? '' : cell.firstChild.ariaLabel)),
              ...all('.node, .link, #marks line', part => part.outerHTML),
              ...all('.message', part => part.outerHTML).sort(),
              document.querySelector('#text').value,
            ].join('\\n')\
            """)).lines().toList();
    }

    static void assertThatTheLinkShowsTheSame() {
        List<String> seen = view();
        browser.reload();
        awaitRun();
        assertThat(view()).containsExactlyElementsOf(seen);
    }

    void openMistake(String name, String run) {
        browser.goTo(home() + "#event=0&mistake=" + name + "&run=" + URLEncoder.encode(run, StandardCharsets.UTF_8));
        awaitRun();
    }
}
