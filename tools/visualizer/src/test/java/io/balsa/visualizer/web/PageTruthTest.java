package io.balsa.visualizer.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.visualizer.recording.JournalFilm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page says who is a member, gives each action an outcome, and says nothing false. */
@Tag("thorough")
class PageTruthTest extends PageFixture {
    private static String row(int node) {
        return browser.text("#logs tbody tr:nth-child(" + node + ") th");
    }

    private static String fact(String name) {
        return String.valueOf(browser.run("return [...document.querySelectorAll('#facts dt')].find(dt =>"
                + " dt.textContent === '" + name + "')?.nextSibling.textContent"));
    }

    @Test
    void aRemovalDuringAnAdditionIsRefusedAndThePageSaysWhy() {
        freePlayAt(2);
        act("Add node");
        act(1, "Remove member");
        assertThat(browser.text("#outcomes")).containsPattern("remove node 1 through node .: waits for time to pass");
        seek(2.01);
        assertThat(browser.text("#outcomes")).containsPattern("add node 6 through node .: no outcome yet");
        seek(5);
        assertThat(browser.text("#outcomes"))
                .containsPattern("remove node 1 through node .: refused: another change is in progress")
                .containsPattern("add node 6 through node .: done");
        assertThat(browser.text("#story"))
                .contains("is asked to add node 6", "the request to remove node 1 is refused")
                .doesNotContain("MembershipChange");
    }

    @Test
    void aNodeWhoseAdditionWasRefusedIsJoiningAndCanBeAddedAgain() {
        freePlayAt(2);
        act("Add node");
        act("Add node");
        seek(5);
        assertThat(browser.text("#outcomes")).containsPattern("add node 7 through node .: refused: another change");
        assertThat(browser.text(node(7))).contains("joining").doesNotContain("follower", "term 0");
        assertThat(List.of(row(6), row(7))).containsExactly("Node 6 voter", "Node 7 joining");
        act(7, "Add member");
        seek(8);
        assertThat(row(7)).isEqualTo("Node 7 voter");
    }

    /** Node 1 leads, so that a request through the lowest id would be lost. */
    @Test
    void withoutALeaderRequestsGoThroughARunningNode() {
        openEndOf("cluster nodes=3 delay-ms=30\ncampaign 1\nrun 1s\n");
        act(1, "Crash");
        browser.click("#close");
        act("Add node");
        act("Write");
        seek(8);
        // Node 2 has passed both on to the leader that it still believed in.
        assertThat(browser.text("#outcomes"))
                .contains("add node 4 through node 2: of unknown outcome: leader lost")
                .containsPattern("write r1=\\d+ through node 2: unknown");
        assertThat(browser.text(node(4))).contains("joining");
        act(4, "Add member");
        seek(10);
        assertThat(browser.text("#outcomes")).containsPattern("add node 4 through node .: done");
    }

    @Test
    void aRemovedNodeDoesNotLookCrashed() {
        freePlayAt(2);
        int follower = idOf(".node.FOLLOWER");
        act(follower, "Remove member");
        seek(8);
        assertThat(browser.text(node(follower))).contains("removed").doesNotContain("down");
        assertThat(row(follower)).endsWith(" removed");
        awaitText(browser, "#why", "was removed from the cluster");
        assertThat(browser.run("return [...document.querySelectorAll('.reach')].filter(link =>"
                        + " link.getBoundingClientRect().width + link.getBoundingClientRect().height).length"))
                .as("links of four nodes")
                .isEqualTo(6L);
        assertThat(isTrue("document.querySelector('#marks .bad')")).isFalse();
    }

    @Test
    void onlyTheReplacedNodeLeaves() {
        browser.goTo(home() + "#lesson=joint-change");
        for (int step = 1; step <= 3; step++) {
            awaitText(browser, "#caption-place", step + " of 5");
            awaitText(browser, "#play", "Play");
            assertThat(row(4))
                    .isEqualTo(
                            "Node 4 " + List.of("joining", "learner", "voter").get(step - 1));
            if (step < 3) {
                browser.click("#caption-next");
            }
        }
        browser.click(node(1));
        assertThat(fact("Voters that leave (joint)")).isEqualTo("3");
        assertThat(browser.text(node(3))).contains("leaving");
    }

    @Test
    void aLeaderIsExplainedByTheMembersThatElectedIt() {
        freePlayAt(2);
        act(4, "Crash");
        act(5, "Crash");
        seek(5);
        act(4, "Start");
        act(5, "Start");
        seek(7);
        act("Add node");
        seek(26);
        browser.click(".node.LEADER");
        awaitText(browser, "#why", "with the votes of nodes 1, 2 and 3");
        assertThat(browser.text("#why"))
                .contains("The members have changed since")
                .doesNotContain("is no majority", "must never");
    }

    @Test
    void aLineSaysThatTheEntryOfAnIsolatedLeaderIsReplaced() {
        freePlayAt(2);
        int leader = idOf(".node.LEADER");
        act(leader, "Partition");
        act("Write");
        seek(8);
        act("Heal");
        seek(12);
        assertThat(browser.text("#story"))
                .containsPattern("node " + leader + " drops entry \\d+ \\(r.=\\d+\\) of term 1.*?log replaces");
    }

    @Test
    void aServerThatIsGoneIsReportedAndAskedAgainAfterAPause() throws IOException {
        freePlayAt(4.9);
        int port = site.port();
        site.close();
        browser.run("const ask = window.fetch; window.asked = []; window.fetch = (...all) => { window.asked.push("
                + "document.querySelector('#error').hidden ? 'first' : 'again'); return ask(...all); };"
                + " const later = window.setTimeout; window.pauses = 0; window.setTimeout = (go, ms) => {"
                + " window.pauses += ms >= 1000; return later(go, ms); }");
        browser.click("#play");
        browser.choose("#lesson", "partition");
        awaitText(browser, "#error", "The server is gone");
        awaitTrue("window.pauses >= 3");
        assertThat(isTrue("document.querySelector('#caption').hidden")).isTrue();
        assertThat(isTrue("window.asked.length <= 4 + window.pauses"))
                .as("two requests, a check for each, and one for each pause")
                .isTrue();
        site = Site.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        awaitText(browser, "#caption-text", "Five nodes, and node 1 leads.");
        assertThat(browser.text("#error")).isEmpty();
    }

    /** The text ends with what its last command prints, as a lesson does. */
    @Test
    void aRunGoesOnAfterAFailedRequestAndAnErrorOfItsFilmIsNotHidden() {
        openEndOf("cluster nodes=2\nrun-out-of-space 2\nrun 1s\n----\nok\n");
        assertThat(isTrue("document.querySelector('#marks .done')")).isTrue();
        browser.run("window.ask = window.fetch; window.fetch = async () => new Response('busy', {status: 503})");
        browser.click("#play");
        awaitText(browser, "#error", "busy");
        browser.run("window.fetch = window.ask");
        awaitTrue("document.querySelector('#clock').max > 20");
        assertThat(browser.text("#error")).isEmpty();

        browser.goTo("about:blank");
        openEndOf("cluster nodes=2\nrun 1s\ncrash 9\n");
        browser.type("#text", "clustre");
        browser.click("#play-text");
        awaitText(browser, "#error", "clustre");
        assertThat(browser.text("#error")).contains("there is no node 9");
    }

    @Test
    void theJournalsOfRealNodesShowAChangeOfMembers(@TempDir Path folder) throws IOException {
        String film = JournalFilm.of(RealNodes.replaceNode3(folder));
        site.close();
        site = Site.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), film);
        browser.goTo(home() + "#run=" + site.journalsRun() + "&event=0");
        awaitRun();
        await("the first configuration").atMost(PATIENCE).until(() -> {
            browser.click("#forward");
            return row(1).contains("voter");
        });
        assertThat(row(4)).startsWith("Node 4 joining");
        seek(1e9);
        assertThat(List.of(row(1), row(2), row(4))).allMatch(row -> row.contains("voter"));
        assertThat(browser.text(node(3))).contains("removed");
        assertThat(browser.text("#story")).containsSubsequence("is LEADER", "node 3 is now leaving", "is now removed");
        assertThat(browser.text("#logs tbody tr:nth-child(4)")).contains("after");
        browser.click(node(1));
        assertThat(fact("Voters that it knows")).isEqualTo("1, 2, 4");
        assertThat(browser.text("#actions")).isEmpty();
    }

    @Test
    void aRequestWithoutAMajorityWaitsForALeaderAndIsThenRefused() {
        openEndOf(LED + "crash 1\ncrash 2\nrun 3s\n");
        act("Add node");
        seek(10);
        assertThat(browser.text("#outcomes")).contains("add node 4 through node 3: waits for a leader");
        while (seconds("value") < 66) {
            playPastTheEnd();
        }
        assertThat(browser.text("#outcomes")).contains("add node 4 through node 3: refused: it reached no leader");
    }

    /** A message takes 30 ms, so the first event after the end of this text is the arrival of the entry. */
    @Test
    void aMessageThatHasArrivedLeavesTheRing() {
        openEndOf(LED + "write 1 r1=1\nrun 30ms\n");
        String isInFlight = "document.querySelector('.message[aria-label^=entry]')";
        assertThat(isTrue(isInFlight)).isTrue();
        playPastTheEnd();
        assertThat(isTrue(isInFlight)).isFalse();
    }

    @Test
    void aNodeHasOneStanding() {
        openEndOf(LED + "join 4\nrun 100ms\n");
        browser.click(node(4));
        awaitText(browser, "#why", "It is no member yet");
        assertThat(fact("Standing")).isEqualTo("joining");
        assertThat(browser.text("#facts")).doesNotContainIgnoringCase("learner");
        act("Add member");
        seek(4);
        act("Wipe");
        act("Start");
        seek(4.01);
        assertThat(fact("Standing")).isEqualTo("voter");
        assertThat(browser.text("#facts")).doesNotContainIgnoringCase("learner");
    }

    /** No further answer comes, so only the page itself can take the explanation away. */
    @Test
    void anExplanationGoesWithItsMoment() {
        openEndOf(LED + "join 4\nrun 1s\nchange 1 add=4\nrun 20s\n");
        browser.click(node(4));
        awaitText(browser, "#why", "follows node 1");
        String silence = "window.ask = fetch; window.fetch = () => new Promise(() => {})";
        browser.run(silence);
        seek(1.5);
        assertThat(browser.text("#why")).as("after a jump").isEmpty();

        browser.run("window.fetch = window.ask");
        seek(1.2);
        browser.choose("#speed", "0.01");
        browser.click("#play");
        awaitText(browser, "#why", "It is no member yet");
        browser.run(silence);
        browser.choose("#speed", "1");
        awaitText(browser, node(4), "follower");
        assertThat(browser.text("#why")).as("while time passes").isEmpty();
    }

    @Test
    void theWordsOfALessonFollowWhenItPlaysOn() {
        browser.goTo(home() + "#lesson=pre-vote");
        awaitText(browser, "#caption-place", "1 of 4");
        browser.choose("#speed", "10");
        awaitText(browser, "#play", "Play");
        browser.click("#play");
        awaitText(browser, "#story", "--- heal");
        assertThat(browser.text("#caption-place")).isEqualTo("4 of 4");
    }

    @Test
    void theLeaderIsNotOfferedToBecomeLeader() {
        openEndOf(LED);
        browser.click(node(2));
        assertThat(browser.text("#actions")).contains("Campaign", "Transfer leadership");
        browser.click(node(1));
        assertThat(browser.text("#actions")).contains("Stop").doesNotContain("Campaign", "Transfer leadership");
    }

    private static Object cutLinks() {
        return browser.run("return document.querySelectorAll('.link.cut').length");
    }

    @Test
    void aNodeThatIsAddedDuringAPartitionStandsOnTheLargerSide() {
        openEndOf(LED + "isolate 1\n");
        act("Add node");
        seek(1.6);
        assertThat(cutLinks()).isEqualTo(6L);
        assertThat(browser.text("#logs tbody tr:nth-child(4)")).doesNotContain("term");
        browser.click(node(4));
        awaitText(browser, "#why", "cuts node 4 off from node 1.");
        seek(6);
        act(3, "Replace");
        seek(10);
        assertThat(row(5)).isEqualTo("Node 5 voter");
        assertThat(cutLinks()).isEqualTo(8L);
    }

    @Test
    void aNodeThatIsAddedToAPlanStandsOnOneSideToo() {
        openEndOf("seed=1 nodes=3 safety-ms=1500; 0.500s isolate node=1");
        seek(1);
        act("Add node");
        browser.click(node(4));
        awaitText(browser, "#why", "cuts node 4 off from node 1.");
        assertThat(cutLinks()).isEqualTo(6L);
    }
}
