package io.balsa.visualizer.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page also works in the other browser engine. */
@Tag("thorough")
class FirefoxTest {
    /** The roles after each step, in alphabetical order. Which node wins the last election is left to chance. */
    private static final List<String> STEPS = List.of(
            "FOLLOWER,FOLLOWER,FOLLOWER",
            "FOLLOWER,FOLLOWER,PRE_VOTE",
            "FOLLOWER,FOLLOWER,LEADER",
            "FOLLOWER,FOLLOWER,LEADER",
            "FOLLOWER,FOLLOWER,LEADER",
            "DOWN,FOLLOWER,FOLLOWER",
            "DOWN,FOLLOWER,LEADER");

    private static final String ROLES = "[...document.querySelectorAll('.node')].map(node => node.classList[1]).sort()";

    private static void awaitText(Firefox firefox, String selector, String text) {
        await(text)
                .atMost(PageFixture.PATIENCE)
                .untilAsserted(() -> assertThat(firefox.text(selector)).contains(text));
    }

    @Test
    void theFirstLessonPlaysToItsEndAndItsLinkShowsThatEnd(@TempDir Path folder) throws IOException {
        try (Site site = Site.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                Firefox firefox = new Firefox(folder)) {
            firefox.goTo("http://127.0.0.1:" + site.port() + "/#lesson=election");
            for (int step = 1; step <= STEPS.size(); step++) {
                if (step > 1) {
                    firefox.click("#caption-next");
                }
                awaitText(firefox, "#caption-place", step + " of " + STEPS.size());
                awaitText(firefox, "#play", "Play");
                assertThat(firefox.evaluate(ROLES)).as("step %d", step).isEqualTo(STEPS.get(step - 1));
            }
            assertThat(firefox.text("#logs")).contains("term 1", "term 2");
            assertThat(firefox.text("#error")).isEmpty();
            String story = firefox.text("#story");
            String link = firefox.evaluate("location.href");

            firefox.goTo("about:blank");
            firefox.goTo(link);
            awaitText(firefox, "#caption-place", "7 of 7");
            assertThat(firefox.text("#story")).isEqualTo(story);
            firefox.click(".node.LEADER");
            awaitText(firefox, "#why", "leads term 2");
        }
    }
}
