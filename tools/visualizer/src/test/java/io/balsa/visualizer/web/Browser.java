package io.balsa.visualizer.web;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.opentest4j.TestAbortedException;

/** A headless Chromium with an empty profile, and what people do with it. */
final class Browser implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger("io.balsa.simulator");
    private static final Logger DEVTOOLS = Logger.getLogger("org.openqa.selenium.devtools");
    static final Map<String, Object> SCREEN =
            Map.of("width", 1300, "height", 1100, "deviceScaleFactor", 1, "mobile", false);

    private static final List<String> NAMES = List.of("chromium", "chromium-browser", "google-chrome");

    private final ChromeDriver driver;

    private Browser(ChromeDriver driver) {
        this.driver = driver;
    }

    /** As wide as a screen. @throws TestAbortedException when there is no browser on the PATH */
    static Browser open(Path profile) {
        File browser = NAMES.stream()
                .map(Browser::find)
                .flatMap(Optional::stream)
                .findFirst()
                .orElse(null);
        File remote = find("chromedriver").orElse(null);
        if (browser == null || remote == null) {
            // Surefire keeps the reason to itself.
            LOG.log(System.Logger.Level.WARNING, "SKIPPED: no chromium and chromedriver on the PATH");
            throw new TestAbortedException("no chromium and chromedriver on the PATH");
        }
        ChromeOptions options = new ChromeOptions()
                .setBinary(browser)
                .addArguments("--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync")
                .addArguments("--disable-background-networking", "--disable-component-update")
                .addArguments("--disable-breakpad", "--disable-domain-reliability", "--no-pings")
                .addArguments("--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1")
                .addArguments("--user-data-dir=" + profile.resolve("profile"));
        if (System.getProperty("user.name").equals("root")) {
            // Chromium starts for nobody else without its sandbox.
            options.addArguments("--no-sandbox");
        }
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(remote)
                .usingAnyFreePort()
                .build();
        // It looks for tools of this very version of the browser, which nobody needs here.
        DEVTOOLS.setLevel(Level.SEVERE);
        Browser opened = new Browser(new ChromeDriver(service, options));
        opened.resize(SCREEN);
        return opened;
    }

    /** As the command {@code Emulation.setDeviceMetricsOverride} of the browser takes it. */
    void resize(Map<String, Object> screen) {
        driver.executeCdpCommand("Emulation.setDeviceMetricsOverride", screen);
    }

    static Optional<File> find(String name) {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(folder -> new File(folder, name))
                .filter(File::canExecute)
                .findFirst();
    }

    void goTo(String address) {
        driver.get(address);
    }

    void reload() {
        driver.navigate().refresh();
    }

    String address() {
        return Objects.requireNonNull(driver.getCurrentUrl());
    }

    /** As a person: the first that is seen. */
    void click(String selector) {
        WebElement element = driver.findElement(By.cssSelector(selector));
        driver.executeScript("arguments[0].scrollIntoView({block: 'center'})", element);
        element.click();
    }

    void doubleClick(String selector) {
        new Actions(driver)
                .doubleClick(driver.findElement(By.cssSelector(selector)))
                .perform();
    }

    /** Draws a line with the mouse, between two places given in parts of an element's width and height, 0 to 1. */
    void draw(String selector, double fromX, double fromY, double toX, double toY) {
        WebElement element = driver.findElement(By.cssSelector(selector));
        driver.executeScript("arguments[0].scrollIntoView({block: 'center'})", element);
        Dimension size = element.getSize();
        new Actions(driver)
                .moveToElement(element, (int) ((fromX - 0.5) * size.width), (int) ((fromY - 0.5) * size.height))
                .clickAndHold()
                .moveToElement(element, (int) ((toX - 0.5) * size.width), (int) ((toY - 0.5) * size.height))
                .release()
                .perform();
    }

    void choose(String selector, String value) {
        run("const s = document.querySelector('" + selector + "'); s.value = '" + value
                + "'; s.dispatchEvent(new Event('change'))");
    }

    void type(String selector, String text) {
        WebElement element = driver.findElement(By.cssSelector(selector));
        element.clear();
        element.sendKeys(text);
    }

    void press(String selector, Keys key) {
        driver.findElement(By.cssSelector(selector)).sendKeys(key);
    }

    /** Wherever the focus is. */
    void press(Keys... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    String text(String selector) {
        return String.valueOf(run("return document.querySelector('" + selector + "')?.textContent"));
    }

    Object run(String script) {
        return Objects.requireNonNullElse(driver.executeScript(script), "");
    }

    /** For a script that ends by calling its last argument. */
    Object runAsync(String script) {
        driver.manage().timeouts().scriptTimeout(Duration.ofMinutes(1));
        return Objects.requireNonNullElse(driver.executeAsyncScript(script), "");
    }

    @Override
    public void close() {
        driver.quit();
    }
}
