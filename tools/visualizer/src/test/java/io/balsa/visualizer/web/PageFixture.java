package io.balsa.visualizer.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A server for each test, a browser for each class, and the steps that people take on the page. */
abstract class PageFixture {
    /** Only detects a hang. Each action replays the whole run, which takes half a minute on a saturated machine, and actions queue. */
    static final Duration PATIENCE = Duration.ofMinutes(4);

    /** Node 1 leads three nodes. */
    static final String LED = "cluster nodes=3 delay-ms=30 check-ms=2000\ncampaign 1\nrun 1s\n";

    /** A browser of its own for each test would take most of the time. */
    static Browser browser;

    Site site;

    @BeforeAll
    static void openBrowser(@TempDir Path folder) {
        browser = Browser.open(folder.resolve("screen"));
    }

    @AfterAll
    static void closeBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void open() throws IOException {
        site = Site.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @AfterEach
    void close() {
        browser.goTo("about:blank");
        browser.resize(Browser.SCREEN);
        site.close();
    }

    String home() {
        return "http://127.0.0.1:" + site.port() + "/";
    }

    static void awaitText(Browser browser, String selector, String text) {
        await(text)
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(browser.text(selector)).contains(text));
    }

    static void awaitTrue(String expression) {
        await(expression).atMost(PATIENCE).until(() -> isTrue(expression));
    }

    static boolean isTrue(String expression) {
        return browser.run("return Boolean(" + expression + ")").equals(true);
    }

    /** Until the page shows the run that was asked for last. */
    static void awaitRun() {
        awaitTrue("document.body.ariaBusy === 'false'");
    }

    /** Opens free play, and pauses it at a time of its first 5 seconds. */
    void freePlayAt(double seconds) {
        browser.goTo(home());
        awaitRun();
        seek(seconds);
    }

    /** Opens a scenario, paused at its end. */
    void openEndOf(String scenario) {
        browser.goTo(home() + "#run=" + URLEncoder.encode(scenario, StandardCharsets.UTF_8) + "&event=999999");
        awaitRun();
    }

    /** Moves the slider, which pauses. */
    static void seek(double seconds) {
        browser.run("const clock = document.querySelector('#clock'); clock.value = " + seconds
                + "; clock.dispatchEvent(new Event('input')); clock.dispatchEvent(new Event('change'))");
    }

    /** The slider's {@code value} or {@code max}. */
    static double seconds(String property) {
        return Double.parseDouble(String.valueOf(browser.run("return document.querySelector('#clock')." + property)));
    }

    /** Plays from the end of the film into its extension, and pauses. @return where the film ended before */
    static double playPastTheEnd() {
        double end = seconds("max");
        seek(end);
        browser.run("""
            const [clock, play] = ['#clock', '#play'].map(part => document.querySelector(part));
            const pauseLater = () => (clock.value > %s ? play.click() : requestAnimationFrame(pauseLater));
            play.click();
            pauseLater()\
            """.formatted(end + 0.01));
        awaitText(browser, "#play", "Play");
        return end;
    }

    /** The selector of a node in the ring. */
    static String node(int id) {
        return ".node:nth-child(" + id + ")";
    }

    static int idOf(String selector) {
        return Integer.parseInt(browser.text(selector + " text").replace("Node ", ""));
    }

    /** Clicks the button with that text, in the details or else below the ring. */
    static void press(String text) {
        String button = "[...document.querySelectorAll('#actions button'), ...document.querySelectorAll("
                + "'#cluster-actions button')].find(b => b.textContent === '" + text + "')";
        awaitTrue(button);
        browser.run(button + ".click()");
    }

    /** As {@link #press}, and waits for the run that it makes. */
    static void act(String text) {
        press(text);
        awaitRun();
    }

    static void act(int node, String text) {
        browser.click(node(node));
        act(text);
    }

    static String textOfRun() {
        return String.valueOf(browser.run("return document.querySelector('#text').value"));
    }
}
