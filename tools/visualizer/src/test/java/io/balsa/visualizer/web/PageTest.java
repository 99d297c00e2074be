package io.balsa.visualizer.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** The page of {@code balsa visualize}, as people use it. */
@Tag("thorough")
class PageTest extends PageFixture {
    /** What the logs show, a line for each node. */
    private static final String LOGS = "return [...document.querySelectorAll('#logs tbody tr')].map(row =>"
            + " [...row.querySelectorAll('td button:not([hidden])')].map(b => b.textContent).join(' ')).join('\\n')";

    private static final String ROLES =
            "return [...document.querySelectorAll('.node')].map(n => n.classList[1]).join()";

    private static final Map<String, Object> PHONE =
            Map.of("width", 360, "height", 700, "deviceScaleFactor", 2, "mobile", true);

    /** A new user's first minute: clicks on the leader, cuts it off, sees another one elected, and mends the links. */
    @Test
    void aPartitionAnElectionAndAHealedLogAreSeenWithinFiveClicks() {
        browser.goTo(home());
        awaitText(browser, "#story", "is LEADER in term 1");
        browser.choose("#speed", "3");
        browser.click(".node.LEADER");
        assertThat(browser.run("return [...document.querySelectorAll('#actions [role=group]')].map(g => g.ariaLabel)"))
                .isEqualTo(List.of("Faults", "Disk", "Operator", "Client"));
        browser.click("#actions button:nth-child(2)");
        awaitText(browser, "#story", "is LEADER in term 2");
        assertThat(browser.run("return document.querySelectorAll('.link.cut').length"))
                .isEqualTo(8L);
        browser.click("#cluster-actions button:last-child");
        await("equal logs").atMost(PATIENCE).until(() -> {
            List<String> logs = List.of(String.valueOf(browser.run(LOGS)).split("\n"));
            return logs.size() == 5
                    && logs.getFirst().contains("term 2")
                    && logs.stream().distinct().count() == 1;
        });
    }

    /** All three clicks come before the server has answered the first. */
    @Test
    void quickActionsAllHappenInOrder() {
        browser.goTo(home());
        awaitText(browser, "#story", "is LEADER in term 1");
        browser.run("const [, split, add] = document.querySelectorAll('#cluster-actions button');"
                + " add.click(); add.click(); split.click()");
        awaitText(browser, "#story", "--- partition 1,2");
        assertThat(String.valueOf(browser.run("return document.querySelector('#text').value")))
                .containsSubsequence("join 6", "join 7", "partition 1,2");
    }

    @Test
    void aNodeIsSeenToRepairEachFault() {
        browser.goTo(home());
        awaitText(browser, "#story", "is LEADER in term 1");
        browser.choose("#speed", "3");
        browser.click(".node.LEADER");
        press("Snapshot");
        press("Corrupt snapshots");
        awaitText(browser, "#facts", "bad snapshot");
        press("Scrub");
        awaitText(browser, "#facts", "Damage repaired");
        await("the repair").atMost(PATIENCE).until(() -> !browser.text("#facts").contains("bad snapshot"));

        // A flipped bit can fall between two records, where it does no damage.
        for (int scrubs = 2; !browser.text("#facts").contains("journal: "); scrubs++) {
            assertThat(scrubs).as("scrubs without damage to a record").isLessThan(20);
            press("Corrupt journal");
            press("Scrub");
            awaitScrub(scrubs);
        }

        press("Fill");
        awaitText(browser, "#facts", "disk full");
        press("Free space");

        press("Diverge");
        awaitText(browser, "#facts", "state: 1 of 1");
    }

    /** Waits in simulated time, which stands still while the page waits for the result of an action. */
    private static void awaitScrub(int number) {
        await("scrub " + number).atMost(PATIENCE).until(() -> browser.address().split("scrub", -1).length > number);
        double start = simulatedSeconds();
        await("the end of the scrub").atMost(PATIENCE).until(() -> simulatedSeconds() > start + 2);
    }

    private static double simulatedSeconds() {
        return Double.parseDouble(browser.text("#now").replaceFirst("[^0-9.].*", ""));
    }

    /** Nodes 3 and 4 are below the line. The address has what was done, also while time passes. */
    @Test
    void aLineThroughTheRingSplitsTheCluster() {
        browser.goTo(home());
        awaitText(browser, "#story", "is LEADER in term 1");
        browser.draw("#ring", 0.05, 0.6, 0.95, 0.6);
        awaitText(browser, "#story", "--- partition 3,4");
        assertThat(browser.text("#play")).isEqualTo("Pause");
        assertThat(browser.address()).contains("partition+3%2C4");
        assertThat(browser.run("return document.querySelectorAll('.link.cut').length"))
                .isEqualTo(12L);
    }

    /** Time passes, and each answer takes longer than until the next question. */
    @Test
    void saysWhyAlsoWhenAnswersAreSlow() {
        browser.goTo(home());
        awaitText(browser, "#story", "is LEADER in term 1");
        browser.run("const ask = window.fetch; window.fetch = (path, ...more) => path.startsWith('why')"
                + " ? new Promise(go => setTimeout(go, 2500)).then(() => ask(path, ...more)) : ask(path, ...more)");
        browser.click(".node.LEADER");
        awaitText(browser, "#why", "leads term 1");
        assertThat(browser.text("#play")).isEqualTo("Pause");
    }

    @Test
    void aLearnerIsShownAsOne() {
        browser.goTo(home() + "#lesson=joint-change");
        awaitText(browser, "#caption-place", "1 of 5");
        awaitText(browser, "#play", "Play");
        browser.click("#caption-next");
        awaitText(browser, "#caption-place", "2 of 5");
        await("a learner")
                .atMost(PATIENCE)
                .until(() -> browser.text(".node:nth-child(4)").contains("learner"));
        browser.click("#caption-next");
        await("a member")
                .atMost(PATIENCE)
                .until(() -> browser.text(".node:nth-child(4)").contains("follower"));
    }

    /** Played by clicks, and opened by its link in another process, Figure 8 ends as the paper says. */
    @Test
    void figure8EndsAsThePaperSaysAndItsLinkReproducesTheEnd() throws IOException {
        browser.goTo(home());
        awaitText(browser, "#play", "Pause");
        browser.choose("#speed", "10");
        browser.choose("#lesson", "figure-8");
        awaitText(browser, "#caption-place", "1 of 8");
        for (int step = 2; step <= 8; step++) {
            awaitText(browser, "#play", "Play");
            browser.click("#caption-next");
            awaitText(browser, "#caption-place", step + " of 8");
        }
        awaitText(browser, "#calls", "it is 1");
        awaitText(browser, "#play", "Play");
        String end = String.valueOf(browser.run(LOGS));
        assertThat(end.lines()).hasSize(5).allMatch(log -> log.contains("r1=1 term 1 no-op term 2 no-op term 4"));
        String link = browser.address();
        assertThat(link).contains("#lesson=figure-8&event=");
        browser.goTo("about:blank");
        try (Fresh other = Fresh.start()) {
            browser.goTo(other.address() + link.substring(link.indexOf('#')));
            await("the same end").atMost(PATIENCE).until(() -> end.equals(browser.run(LOGS)));
        }
    }

    /** What an accessibility checker calls serious, in each of the two looks; and nothing lies beyond the edge of a phone. */
    @Test
    void anAccessibilityCheckFindsNothingSeriousAndAPhoneIsWideEnough() throws IOException {
        try (InputStream axe = Objects.requireNonNull(PageTest.class.getResourceAsStream("/axe.min.js"))) {
            String checker = new String(axe.readAllBytes(), StandardCharsets.UTF_8);
            browser.goTo(home() + "#lesson=partition");
            awaitText(browser, "#caption-place", "1 of");
            awaitText(browser, "#play", "Play");
            browser.click(".node");
            for (String theme : List.of("light", "dark")) {
                browser.run("document.documentElement.dataset.theme = '" + theme + "'");
                browser.run(checker);
                Object found = browser.runAsync("const done = arguments[0]; axe.run({rules:"
                        + " {'label-content-name-mismatch': {enabled: true}}}).then(r => done(r.violations.filter(v =>"
                        + " ['serious', 'critical'].includes(v.impact)).map(v => v.id + ': ' + v.nodes.map(n =>"
                        + " n.html).slice(0, 3).join(' ')).join('\\n"
                        + "')))");
                assertThat(found).as(theme).isEqualTo("");
            }
            browser.resize(PHONE);
            assertThat(browser.run("return [innerWidth, document.documentElement.scrollWidth].join()"))
                    .isEqualTo("360,360");
            browser.resize(Browser.SCREEN);
        }
    }

    /** The keyboard steps through time, and acting in the past begins another history. */
    @Test
    void timeGoesBackAndAnotherHistoryBegins() {
        browser.goTo(home() + "#run="
                + "cluster%20nodes%3D3%0Acampaign%201%0Arun%20200ms%0Acrash%201%0Arun%203s&event=99999");
        await("the end")
                .atMost(PATIENCE)
                .until(() -> "DOWN,FOLLOWER,LEADER|DOWN,LEADER,FOLLOWER".contains(String.valueOf(browser.run(ROLES))));
        while (!"LEADER,FOLLOWER,FOLLOWER".equals(browser.run(ROLES))) {
            browser.run("document.body.dispatchEvent(new KeyboardEvent('keydown',"
                    + " {key: 'ArrowLeft', shiftKey: true, bubbles: true}))");
        }
        browser.click(".node:nth-child(2)");
        browser.click("#actions button:first-child");
        await("another history").atMost(PATIENCE).until(() -> "LEADER,DOWN,FOLLOWER".equals(browser.run(ROLES)));
        assertThat(browser.run("return document.querySelector('#text').value").toString())
                .contains("crash 2")
                .doesNotContain("crash 1");
    }

    private void awaitRoles(String roles) {
        await(roles).atMost(PATIENCE).until(() -> roles.equals(browser.run(ROLES)));
    }

    /** The lesson's own crash of node 1 has the very time at which its fifth step ends. */
    @Test
    void whatIsStillToComeOrWasUndoneIsNotDone() {
        browser.goTo(home());
        awaitText(browser, "#play", "Pause");
        browser.choose("#speed", "10");
        browser.run("document.querySelector('#mistake').selectedIndex = 1");
        browser.choose("#lesson", "election");
        for (int step = 1; step < 5; step++) {
            awaitText(browser, "#caption-place", step + " of 7");
            awaitText(browser, "#play", "Play");
            browser.click("#caption-next");
        }
        awaitText(browser, "#caption-place", "5 of 7");
        awaitText(browser, "#play", "Play");
        crash(2);
        awaitRoles("LEADER,DOWN,FOLLOWER");
        crash(3);
        awaitRoles("LEADER,DOWN,DOWN");
        browser.click("#back");
        awaitRoles("LEADER,DOWN,FOLLOWER");
        crash(1);
        awaitRoles("DOWN,DOWN,FOLLOWER");
        assertThat(browser.run("return document.querySelector('#mistake').value"))
                .isEqualTo("");
    }

    private static void crash(int node) {
        browser.click(".node:nth-child(" + node + ")");
        browser.click("#actions button:first-child");
    }

    /**
     * A thousand events of a busy cluster, one after the other. What a moment changes is little, and the page does not grow: that is what
     * lets it play them without a stutter.
     */
    @Test
    void aThousandEventsAreLittleWork() {
        browser.goTo(home() + "#run=cluster%20nodes%3D5%20snapshot-bytes%3D100%20snapshot-every%3D1000%0A"
                + "load%2020ms%0Arun%2020s&event=2000");
        awaitText(browser, "#story", "is LEADER in term 1");
        Object work = browser.run(
                "const changes = new MutationObserver(() => {}); changes.observe(document.body, {childList: true,"
                    + " subtree: true}); let most = 0; let all = 0; const clock = document.querySelector('#clock');"
                    + " const from = +clock.value; for (let step = 0; step < 1000; step++) {  "
                    + " document.querySelector('#forward').click();   const made ="
                    + " changes.takeRecords().flatMap(change => [...change.addedNodes]);   const built ="
                    + " made.filter(node => node.nodeType === Node.ELEMENT_NODE).length;   all += built;   most ="
                    + " Math.max(most, built); } changes.disconnect(); const elements ="
                    + " document.querySelectorAll('*').length; return [+clock.value > from + 0.3, most <= 20, all <="
                    + " 1500, elements <= 1500, most, all, elements].join()");
        assertThat(String.valueOf(work)).startsWith("true,true,true,true,");
    }

    /** Also one that takes a millisecond, and that the candidate sends while the command runs that made it campaign. */
    @Test
    void aMessageOfACampaignCanBeLost() {
        browser.goTo(home() + "#run=cluster%20nodes%3D3%0Acampaign%201%0Arun%201s&event=0");
        awaitText(browser, "#play", "Play");
        String requests = "return document.querySelectorAll('.message.vote').length";
        while (!browser.run(requests).equals(2L)) {
            browser.click("#forward");
        }
        String moment = "return document.querySelector('#now').textContent + [...document.querySelectorAll('.message')]"
                + ".map(message => message.getAttribute('aria-label')).sort()";
        Object before = browser.run(moment);
        browser.click("#message");
        assertThat(browser.run(moment)).isNotEqualTo(before);
        browser.click("#message-back");
        assertThat(browser.run(moment)).isEqualTo(before);
        pressMessage();
        browser.click("#actions button:nth-child(3)");
        awaitText(browser, "#story", "--- drop");
        assertThat(browser.run(requests)).isEqualTo(1L);
        assertThat(browser.text("#details-title")).isEqualTo("A message that is no longer in flight");
    }

    /** Whether there was one. The mouse would have to be faster than the message. */
    private static boolean pressMessage() {
        return browser.run("const dot = document.querySelector('.message .dot'); dot?.dispatchEvent(new"
                        + " PointerEvent('pointerdown', {bubbles: true})); return Boolean(dot)")
                .equals(true);
    }

    /** The dot has left the mouse before the button is up, and the list of messages on a link changes all the time. */
    @Test
    void clicksCountWhileTimePasses() {
        browser.goTo(home());
        awaitText(browser, "#story", "is LEADER in term 1");
        Object leader =
                browser.run("return document.querySelector('.node.LEADER').getAttribute('aria-label').slice(0, 6)");
        browser.click(".reach[aria-label*='" + leader + "' i]");
        browser.run("(window.button = document.querySelector('#actions button')).focus()");
        for (String seen : List.of("AppendEntries", "entry", "AppendEntries")) {
            awaitText(browser, "#actions", seen);
        }
        assertThat(browser.run("return document.activeElement === window.button"))
                .isEqualTo(true);
        await("a message").atMost(PATIENCE).until(PageTest::pressMessage);
        awaitText(browser, "#play", "Play");
        assertThat(browser.text("#actions")).contains("Deliver now");
    }

    /** Node 2 stopped long ago; its end is compared with what the others have there, and the newest entries are followed again. */
    @Test
    void longLogsAreSeenAsAWhole() throws IOException {
        site.close();
        site = Site.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), longLogs());
        browser.goTo(home() + "#run=" + site.journalsRun() + "&event=99999");
        awaitText(browser, "#logs thead", "150000");
        assertThat(browser.text("#logs tbody tr:nth-child(2)")).doesNotContain("e1");
        browser.click("#logs tbody tr:nth-child(2) th button");
        awaitText(browser, "#logs tbody tr:nth-child(2)", "e149800");
        assertThat(browser.text("#logs tbody tr:first-child")).contains("e149800", "e149801");
        browser.press("#logs-end", Keys.ARROW_LEFT);
        browser.press("#logs-end", Keys.END);
        awaitText(browser, "#logs thead", "150000");
    }

    private static String longLogs() {
        StringBuilder events = new StringBuilder("{\"t\":0,\"begins\":true,\"nodes\":{");
        for (int id = 1; id <= 2; id++) {
            events.append(id == 1 ? "" : ",")
                    .append('"')
                    .append(id)
                    .append("\":{\"up\":true,\"role\":\"FOLLOWER\",")
                    .append("\"term\":1,\"vote\":0,\"leader\":0,\"first\":1,\"last\":0,\"durable\":0,\"commit\":0,")
                    .append("\"applied\":0,\"campaigns\":null,\"peers\":{},\"snapshots\":[],\"failure\":\"\",")
                    .append("\"members\":{\"voters\":[1,2],\"outgoing\":[],\"learners\":[]}}");
        }
        events.append("}}");
        for (int index = 1; index <= 150_000; index += 100) {
            StringBuilder entries = new StringBuilder();
            for (int at = index; at < index + 100; at++) {
                entries.append(at == index ? "" : ",").append("[%d,1,\"e%<d\"]".formatted(at));
            }
            events.append(",{\"t\":")
                    .append(index / 1000.0)
                    .append(",\"logs\":{\"1\":[")
                    .append(entries);
            events.append(index > 149_800 ? "]}}" : "],\"2\":[" + entries + "]}}");
        }
        return "{\"lines\":[],\"events\":[" + events + "],\"end\":150,\"clock\":0,\"error\":\"\"}";
    }

    /** Whatever somebody wrote is text. */
    @Test
    void textOfUsersIsNeverMarkup() {
        browser.goTo(home());
        awaitText(browser, "#story", "is LEADER in term 1");
        browser.type("#text", "<img src=x onerror=window.broken=true>");
        browser.click("#play-text");
        awaitText(browser, "#error", "<img");
        assertThat(browser.run("return document.querySelectorAll('img').length + String(window.broken)"))
                .isEqualTo("0undefined");
    }

    /** A click on the button takes the focus first, and a frame may be drawn before the click ends. */
    @Test
    void anEditedRunStaysWhileTimePasses() {
        browser.goTo(home());
        awaitText(browser, "#story", "is LEADER in term 1");
        browser.type("#text", "cluster 3");
        browser.run("document.activeElement.blur()");
        String before = browser.text("#now");
        await("time to pass").atMost(PATIENCE).until(() -> !browser.text("#now").equals(before));
        assertThat(browser.run("return document.querySelector('#text').value")).isEqualTo("cluster 3");
    }

    /** Windows of 1366 by 768 and 1280 by 720, less the bars of the browser and the desktop; the last event has the longest logs. */
    @Test
    void theLogsAndThePlayButtonOfEveryLessonFitALaptop() {
        String outOfSight = """
            const caption = document.querySelector('#caption-text');
            return arguments[0].steps.flatMap(({words}) => {
              caption.textContent = words;
              return ['#caption', '#play', '#ring', '#message-legend', '#log-panel', '#logs table'].filter(part => {
                const {top, right, bottom} = document.querySelector(part).getBoundingClientRect();
                return top < 0 || right > innerWidth || bottom > innerHeight;
              });
            }).join()\
            """;
        browser.goTo(home());
        awaitText(browser, "#play", "Pause");
        List<?> lessons = (List<?>) browser.runAsync("Promise.all([import('./server.js'),"
                + " import('./lesson.js')]).then(async ([server, {Lesson}]) => window.lessons = (await"
                + " server.lessons()).map(text => new Lesson(text))).then(all => arguments[0](all.map(lesson =>"
                + " lesson.name)))");
        assertThat(lessons).hasSizeGreaterThan(8);
        try {
            for (Object name : lessons) {
                browser.run("location.hash = 'lesson=" + name + "&event=999999'");
                await("the end of " + name)
                        .atMost(PATIENCE)
                        .until(() -> !browser.address().endsWith("999999"));
                for (int[] window : new int[][] {{1366, 628}, {1280, 580}}) {
                    browser.resize(
                            Map.of("width", window[0], "height", window[1], "deviceScaleFactor", 1, "mobile", false));
                    String lesson = "lessons.find(({name}) => name === '" + name + "')";
                    assertThat(browser.run(outOfSight.replace("arguments[0]", lesson)))
                            .as("%s at %d", name, window[0])
                            .isEqualTo("");
                }
            }
        } finally {
            browser.resize(Browser.SCREEN);
        }
    }

    /** Goes through an election message by message. */
    @Test
    void aPreVoteIsLabelledAndEveryMessageLooksAsInTheLegend() {
        browser.goTo(home() + "#run=cluster%20nodes%3D3%0Acampaign%201%0Arun%20400ms&event=0");
        awaitText(browser, "#now", "0.000");
        awaitText(browser, ".node", "follower");
        Object seen = browser.run("""
            const seen = new Set();
            const keys = [...document.querySelectorAll('#message-legend li')];
            for (let step = 0; step < 90; step++) {
              document.querySelector('#forward').click();
              seen.add('node: ' + document.querySelector('.node .small').textContent);
              for (const message of document.querySelectorAll('.message')) {
                const fill = getComputedStyle(message.firstChild).fill;
                const key = keys.find(key => getComputedStyle(key.firstChild).backgroundColor === fill);
                seen.add(message.getAttribute('aria-label').split(',')[0] + ': ' + key?.textContent);
              }
            }
            return [...seen].join('\\n')\
            """);
        assertThat(String.valueOf(seen).lines())
                .containsSubsequence("node: pre-vote", "node: candidate", "node: leader")
                .contains("asks for a pre-vote: pre-vote", "pre-vote granted: pre-vote", "asks for a vote: vote")
                .contains("entry 1: entries", "heartbeat: heartbeat, ping, read")
                .noneMatch(line -> line.endsWith("undefined"));
    }
}
