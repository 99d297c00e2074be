package io.balsa.visualizer.web;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The address names what the page shows, so a reload or a copied link loses no run. */
@Tag("thorough")
class PageAddressTest extends PageFixture {
    private static final String MISTAKE = "quorum-off-by-one";

    private static void reload() {
        browser.reload();
        awaitRun();
    }

    private static void choose(String list, String value) {
        browser.choose(list, value);
        awaitRun();
    }

    private static Object chosen(String list) {
        return browser.run("return document.querySelector('" + list + "').value");
    }

    @Test
    void aTypedScenarioSurvivesAReloadWhileItPlays() {
        freePlayAt(1);
        browser.type("#text", "cluster nodes=2\nrun 60s");
        browser.click("#play-text");
        awaitRun();
        assertThat(browser.text("#play")).isEqualTo("Pause");
        reload();
        assertThat(textOfRun()).startsWith("cluster nodes=2\n");
    }

    @Test
    void anEarlierChoiceLeavesTheAddress() {
        freePlayAt(1);
        choose("#mistake", MISTAKE);
        seek(1);
        choose("#mistake", "");
        reload();
        assertThat(chosen("#mistake")).isEqualTo("");
        assertThat(textOfRun()).startsWith("cluster nodes=5");

        choose("#lesson", "partition");
        assertThat(browser.address()).contains("#lesson=partition");
        choose("#lesson", "");
        reload();
        assertThat(chosen("#lesson")).isEqualTo("");
        assertThat(textOfRun()).contains("load 300ms");
    }

    @Test
    void theSliderChangesTheAddressOnlyWhenItIsReleased() {
        freePlayAt(1);
        String before = browser.address();
        browser.run("const clock = document.querySelector('#clock'); clock.value = 4;"
                + " clock.dispatchEvent(new Event('input'));"
                + " navigator.clipboard.writeText = async (link) => (window.copied = link)");
        assertThat(browser.address()).isEqualTo(before);
        browser.run("window.write = history.replaceState; history.replaceState = () => {}");
        browser.click("#share");
        assertThat(String.valueOf(browser.run("return window.copied")))
                .contains("&event=")
                .isNotEqualTo(before);
        browser.run("history.replaceState = window.write");
        browser.draw("#clock", 0.3, 0.5, 0.6, 0.5);
        assertThat(browser.address()).isNotEqualTo(before);
    }

    /** The film never comes, as if the mistake took long to compile. */
    @Test
    void aLinkThatIsCopiedWhileAMistakeLoadsNamesThatMistakeAndItsRun() {
        freePlayAt(1);
        browser.run("window.fetch = () => new Promise(() => {})");
        browser.choose("#mistake", MISTAKE);
        press("Heal");
        assertThat(browser.text("#error")).contains("another run was loading");
        browser.click("#share");
        assertThat(browser.address())
                .contains("#run=seed", "&mistake=" + MISTAKE)
                .doesNotContain("event=");
    }

    @Test
    void aMistakePlaysFromItsBeginningAndAgainFromItsText() {
        freePlayAt(1);
        assertThat(browser.run("return document.querySelector('[value=" + MISTAKE + "]').parentElement.label"))
                .isEqualTo("Elections");
        choose("#mistake", MISTAKE);
        assertThat(browser.text("#play")).isEqualTo("Pause");
        seek(0);
        assertThat(browser.text("#error")).isEmpty();
        browser.click("#to-end");
        String violation = browser.text("#error");
        assertThat(violation).isNotEmpty();
        browser.click(".node.LEADER");
        awaitText(browser, "#why", "That is no majority");

        browser.click("#play-text");
        awaitRun();
        browser.click("#to-end");
        assertThat(browser.text("#error")).isEqualTo(violation);
        assertThat(browser.address()).contains("&mistake=" + MISTAKE);

        assertThat(browser.run("document.querySelector('#play').click(); return document.querySelector('#now').value"))
                .isEqualTo("0.000 s");
    }

    @Test
    void aViolationDuringAnActionIsNoRefusalAndKeepsTheRun() {
        browser.goTo(home() + "#run=cluster+nodes%3D3%0Aisolate+1%0Arun+10ms&event=999999&mistake=" + MISTAKE);
        awaitRun();
        act(1, "Campaign");
        assertThat(browser.address()).contains("campaign+1");
        browser.click("#to-end");
        assertThat(browser.text("#error")).contains("MajorityElects").doesNotContain("was not done");
    }

    @Test
    void whatCannotBeShownIsReportedAndLeavesTheAddress() {
        browser.goTo(home() + "#lesson=paxos");
        awaitRun();
        assertThat(browser.text("#error")).isEqualTo("There is no lesson 'paxos'. This is free play.");
        assertThat(browser.address()).contains("#run=cluster").doesNotContain("paxos");

        browser.goTo("about:blank");
        browser.goTo(home() + "#run=clustre");
        awaitText(browser, "#error", "clustre");
        awaitRun();
        assertThat(browser.address()).contains("#run=cluster+nodes");
        assertThat(textOfRun()).isEqualTo("clustre");
    }
}
