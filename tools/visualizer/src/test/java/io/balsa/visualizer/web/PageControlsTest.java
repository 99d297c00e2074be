package io.balsa.visualizer.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** Buttons, keys and the layout of the page. */
@Tag("thorough")
class PageControlsTest extends PageFixture {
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

    @Test
    void aReplacementOfUnknownOutcomeIsAskedForAgain() {
        openEndOf(LED);
        act(1, "Wipe");
        act("Replace");
        seek(8);
        assertThat(browser.text("#outcomes")).contains("add node 4 and remove node 1 through node 2: of unknown");
        act(4, "Add member");
        seek(12);
        assertThat(browser.text(node(4))).contains("follower");
        assertThat(browser.text(node(1))).contains("removed");
    }

    @Test
    void aDoubleClickAddsOneNode() {
        openEndOf(LED);
        browser.doubleClick("#cluster-actions button:nth-child(3)");
        awaitText(browser, "#outcomes", "add node 4");
        // Actions are done in order.
        press("Heal");
        awaitText(browser, "#outcomes", "heal: done");
        assertThat(textOfRun()).containsOnlyOnce("join");
    }

    @Test
    void aNodeThatNeverJoinedIsTakenAway() {
        openEndOf(LED + "join 4\njoin 5\ncrash 5\nrun 100ms\n");
        browser.click(node(3));
        assertThat(browser.text("#actions")).doesNotContain("Take away");
        act(5, "Take away");
        act(4, "Take away");
        assertThat(browser.text("#ring") + browser.text("#logs"))
                .contains("Node 3")
                .doesNotContain("Node 4", "Node 5");
        assertThat(browser.text("#actions")).isEmpty();
        act("Add node");
        seek(4);
        assertThat(browser.text(node(4))).contains("Node 6", "follower");
    }

    @Test
    void aLessonStartsOverAlsoAfterAnActionAndAReload() {
        browser.goTo(home() + "#lesson=pre-vote&event=60");
        awaitRun();
        act(2, "Crash");
        browser.reload();
        awaitRun();
        browser.click("#start-over");
        awaitRun();
        assertThat(browser.address()).contains("#lesson=pre-vote");
        assertThat(browser.text("#caption-place")).isEqualTo("1 of 4");
    }

    @Test
    void theLogsAndTheStoryFollowANewRun() {
        openEndOf(LED + "crash 3\nload 100ms\nrun 6s\n");
        browser.click("#logs tbody tr:nth-child(3) th button");
        browser.runAsync("const calls = document.querySelector('#calls');"
                + " calls.addEventListener('scroll', () => calls.scrollTop || arguments[0]()); calls.scrollTop = 0");
        browser.click("#start-over");
        awaitRun();
        playPastTheEnd();
        seek(24);
        assertThat(isTrue("document.querySelector('#slide').hidden")).isFalse();
        assertThat(String.valueOf(browser.run("return document.querySelector('#logs-end').ariaValueText")))
                .endsWith("the newest");
        assertThat(isTrue("document.querySelector('#calls').scrollTop")).isTrue();
    }

    @Test
    void theBackgroundWritesGoOnAfterAnActionAtTheBeginning() {
        freePlayAt(0);
        act(1, "Crash");
        seek(10);
        assertThat(browser.text(node(1))).contains("down");
        assertThat(browser.text("#calls")).contains("applied at index");
    }

    @Test
    void aStepAtTheEndOfAnOpenRunMakesItGoOn() {
        freePlayAt(0);
        for (String button : new String[] {"#skip", "#message", "#forward"}) {
            double end = seconds("max");
            seek(end);
            browser.click(button);
            awaitTrue("document.querySelector('#clock').value > " + end);
        }
    }

    @Test
    void atTheEndOfALessonNoStepForwardIsOffered() {
        browser.goTo(home() + "#lesson=pre-vote&event=0");
        awaitRun();
        String isOffered = "document.querySelector('#skip').ariaDisabled !== 'true'";
        assertThat(isTrue(isOffered)).isTrue();
        seek(1e9);
        assertThat(isTrue(isOffered)).isFalse();
    }

    @Test
    void onlyAFullDiskIsOfferedFreeSpace() {
        openEndOf(LED + "crash 1\nrun-out-of-space 2\ncrash 2\nfill 3\ncrash 3\n");
        for (int node = 1; node <= 3; node++) {
            browser.click(node(node));
            if (node > 1) {
                act("Free space");
            }
            assertThat(browser.text("#actions")).contains("Start").doesNotContain("Free space");
        }
        assertThat(textOfRun()).contains("free-space 2", "empty 3");
    }

    @Test
    void theThemeSurvivesAReload() {
        String colour = "return getComputedStyle(document.body).backgroundColor";
        openEndOf(LED);
        for (int clicks = 0; clicks < 2; clicks++) {
            Object before = browser.run(colour);
            browser.click("#theme");
            browser.reload();
            awaitRun();
            assertThat(browser.run(colour)).isNotEqualTo(before);
        }
    }

    @Test
    void spaceOpensAList() {
        openEndOf(LED);
        for (String list : new String[] {"#lesson", "#mistake", "#speed"}) {
            browser.run("document.querySelector('" + list + "').focus()");
            browser.press(Keys.SPACE);
            assertThat(browser.text("#play")).as(list).isEqualTo("Play");
            awaitTrue("document.querySelector('" + list + ":open')");
            browser.reload();
            awaitRun();
        }
    }

    @Test
    void theFocusStaysAtTheLastAndTheFirstStepOfALesson() {
        browser.goTo(home() + "#lesson=pre-vote");
        awaitRun();
        browser.choose("#speed", "10");
        for (String[] way : new String[][] {{"#caption-next", "Next", "4 of 4"}, {"#caption-back", "Back", "1 of 4"}}) {
            browser.run("document.querySelector('" + way[0] + "').focus()");
            browser.press(Keys.ENTER, Keys.ENTER, Keys.ENTER, Keys.ENTER);
            awaitText(browser, "#play", "Play");
            assertThat(browser.text("#caption-place")).isEqualTo(way[2]);
            assertThat(isTrue("document.querySelector('" + way[0] + ":focus:enabled')"))
                    .as(way[1])
                    .isTrue();
        }
    }
}
