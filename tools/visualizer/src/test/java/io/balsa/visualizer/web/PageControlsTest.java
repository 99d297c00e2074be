package io.balsa.visualizer.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** Buttons, keys and the layout of the page. */
@Tag("thorough")
class PageControlsTest extends PageFixture {
    private static final String LED = "cluster nodes=3 delay-ms=30 check-ms=2000\ncampaign 1\nrun 1s\n";

    private static String focus() {
        return String.valueOf(browser.run("return document.activeElement.textContent"));
    }

    /** Whether an element is in the window, and nothing covers its top or bottom. */
    private static boolean isSeen(String selector) {
        return isTrue("(part => { const {left, right, top, bottom} = part.getBoundingClientRect(); return [top + 4,"
                + " bottom - 4].every(y => part.contains(document.elementFromPoint((left + right) / 2, y))); })"
                + "(document.querySelector('" + selector + "'))");
    }

    @Test
    void aCrashedNodeIsReplaced() {
        openEndOf(LED);
        act(3, "Crash");
        assertThat(browser.text("#actions")).contains("Remove member");
        act("Replace");
        seek(5);
        assertThat(browser.text("#outcomes")).contains("add node 4 and remove node 3 through node 1: done");
        assertThat(browser.text(node(3))).contains("removed");
    }

    @Test
    void aWipedNodeIsReadmitted() {
        openEndOf(LED);
        act(3, "Wipe");
        act("Start");
        seek(3);
        assertThat(browser.text(node(3))).contains("rejected");
        awaitText(browser, "#why", "Readmit it");
        act("Readmit");
        seek(6);
        assertThat(browser.text("#outcomes")).contains("readmit node 3 through node 1: done");
        assertThat(browser.text(node(3))).contains("follower", "term 1").doesNotContain("rejected");
    }

    @Test
    void freePlayStartsOver() {
        freePlayAt(2);
        act(1, "Crash");
        browser.click("#start-over");
        awaitRun();
        assertThat(textOfRun() + browser.address() + browser.text("#outcomes")).doesNotContain("crash");
    }

    @Test
    void theNextEventIsTheNextLineOfTheStory() {
        freePlayAt(0);
        for (int clicks = 0; clicks < 5; clicks++) {
            String before = browser.text("#story");
            browser.click("#skip");
            assertThat(browser.text("#story")).startsWith(before).isNotEqualTo(before);
        }
    }

    @Test
    void theKeysWorkAfterTheSliderAListOrANodeWasUsed() {
        freePlayAt(2);
        for (String used : new String[] {"#clock", node(2)}) {
            browser.click(used);
            browser.press(Keys.SPACE);
            assertThat(browser.text("#play")).as(used).isEqualTo("Pause");
            browser.press(Keys.SPACE);
        }
        browser.click("#close");
        browser.press(Keys.SPACE);
        assertThat(browser.text("#play")).as("after Close").isEqualTo("Pause");
        browser.press("#lesson", Keys.ARROW_DOWN);
        awaitRun();
        seek(0);
        String before = browser.address();
        browser.press(Keys.ARROW_RIGHT);
        assertThat(browser.address()).contains("#lesson=election&").isNotEqualTo(before);
    }

    @Test
    void theFocusGoesFromANodeToItsActionsAndBack() {
        openEndOf(LED);
        browser.run("document.querySelector('" + node(2) + "').focus()");
        browser.press(Keys.ENTER, Keys.TAB);
        assertThat(focus()).isEqualTo("Crash");
        browser.run("document.querySelector('[aria-label=Operator] button').focus()");
        assertThat(focus()).isEqualTo("Stop");
        browser.press(Keys.ENTER);
        awaitText(browser, node(2), "down");
        assertThat(focus()).isEqualTo("Start");
        browser.press(Keys.ESCAPE);
        assertThat(focus()).contains("Node 2", "down");
    }

    @Test
    void aPhoneShowsALessonWithItsLogsAndANodeWithItsDetails() {
        browser.resize(Map.of("width", 400, "height", 700, "deviceScaleFactor", 1, "mobile", true));
        browser.goTo(home() + "#lesson=partition&event=999999");
        awaitRun();
        assertThat(isSeen("#caption-text")).isTrue();
        assertThat(isSeen("#logs")).isTrue();
        browser.click(node(3));
        assertThat(isSeen("#details")).isTrue();
        assertThat(isSeen(node(3) + " .body")).isTrue();
    }

    @Test
    void aFaultThatIsRepeatedDoesNotEndTheRun() {
        String diverge = "[aria-label=Faults] button:last-child";
        openEndOf(LED);
        browser.click(node(2));
        browser.doubleClick(diverge);
        awaitText(browser, "#outcomes", "diverge 2: done");
        awaitRun();
        assertThat(browser.text("#error")).isEmpty();

        browser.click("#start-over");
        awaitRun();
        seek(2);
        browser.click(node(2));
        browser.run("const button = document.querySelector('" + diverge + "'); button.click(); button.click()");
        awaitText(browser, "#error", "'diverge 2' was not done");
        assertThat(textOfRun()).containsOnlyOnce("diverge 2");
        seek(10);
        assertThat(browser.text("#now")).isEqualTo("10.000 s");
    }

    @Test
    void noNodesOverlapInALargeRing() {
        openEndOf("cluster nodes=12\n");
        assertThat(isTrue("""
            [...document.querySelectorAll('.patience')].map(node => node.getBoundingClientRect()).every((a, at, all) => {
              const b = all.at(at - 1);
              const ring = document.querySelector('#ring').getBoundingClientRect();
              return all.length === 12 && Math.hypot(a.x - b.x, a.y - b.y) > a.width && a.top >= ring.top && a.right <= ring.right;
            })\
            """)).isTrue();
    }
}
