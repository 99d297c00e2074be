package io.balsa.visualizer.web;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A headless Firefox with an empty profile. Debian has no geckodriver, so this speaks WebDriver BiDi to the browser itself. */
final class Firefox implements AutoCloseable {
    private static final Pattern LISTENING = Pattern.compile("WebDriver BiDi listening on (ws://127\\S+)\\s");

    /** No telemetry, updates or other requests of its own. It resolves no name either. */
    private static final String PREFERENCES = """
        user_pref("network.dns.disabled", true);
        user_pref("network.trr.mode", 5);
        user_pref("network.proxy.type", 0);
        user_pref("network.captive-portal-service.enabled", false);
        user_pref("network.connectivity-service.enabled", false);
        user_pref("app.normandy.enabled", false);
        user_pref("app.update.disabledForTesting", true);
        user_pref("browser.newtabpage.enabled", false);
        user_pref("browser.region.network.url", "");
        user_pref("browser.safebrowsing.update.enabled", false);
        user_pref("browser.search.update", false);
        user_pref("browser.startup.homepage_override.mstone", "ignore");
        user_pref("browser.topsites.contile.enabled", false);
        user_pref("datareporting.healthreport.uploadEnabled", false);
        user_pref("datareporting.policy.dataSubmissionEnabled", false);
        user_pref("datareporting.usage.uploadEnabled", false);
        user_pref("dom.push.connection.enabled", false);
        user_pref("extensions.getAddons.cache.enabled", false);
        user_pref("extensions.systemAddon.update.enabled", false);
        user_pref("extensions.update.enabled", false);
        user_pref("media.gmp-manager.updateEnabled", false);
        user_pref("services.settings.server", "data:,#remote-settings-dummy/v1");
        user_pref("toolkit.telemetry.unified", false);
        """;

    private final Process process;
    private final HttpClient client = HttpClient.newHttpClient();
    private final WebSocket socket;
    private final String tab;
    /** Of the one command in flight. */
    private volatile CompletableFuture<String> reply = new CompletableFuture<>();

    /** @throws TestAbortedException when there is no Firefox on the PATH */
    Firefox(Path folder) throws IOException {
        Path log = folder.resolve("firefox.log");
        process = start(folder, log);
        try {
            await("Firefox")
                    .atMost(PageFixture.PATIENCE)
                    .until(() -> !process.isAlive() || !addressIn(log).isEmpty());
            assertThat(addressIn(log)).as(Files.readString(log)).isNotEmpty();
            socket = join(
                    client.newWebSocketBuilder().buildAsync(URI.create(addressIn(log) + "/session"), new Replies()));
            ask("session.new", Map.of("capabilities", Map.of()));
            tab = ask("browsingContext.create", Map.of("type", "tab"))
                    .path("context")
                    .stringValue();
        } catch (IOException | RuntimeException | AssertionError failure) {
            close();
            throw failure;
        }
    }

    private static Process start(Path folder, Path log) throws IOException {
        File program = Browser.find("firefox-esr")
                .or(() -> Browser.find("firefox"))
                .orElseThrow(() -> new TestAbortedException("no firefox-esr or firefox on the PATH"));
        Path profile = Files.createDirectory(folder.resolve("profile"));
        Files.writeString(profile.resolve("user.js"), PREFERENCES);
        ProcessBuilder builder = new ProcessBuilder(
                program.getPath(),
                "--headless",
                "--profile",
                profile.toString(),
                "--remote-debugging-port=0",
                "about:blank");
        builder.environment().put("HOME", folder.toString());
        builder.environment().put("MOZ_CRASHREPORTER_DISABLE", "1");
        // Firefox then ends instead of connecting to another machine, and accepts the preference for its settings
        // server.
        builder.environment().put("MOZ_DISABLE_NONLOCAL_CONNECTIONS", "1");
        return builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    /** Empty until the browser listens. */
    private static String addressIn(Path log) throws IOException {
        Matcher listening = LISTENING.matcher(Files.readString(log));
        return listening.find() ? listening.group(1) : "";
    }

    private final class Replies implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
            text.append(part);
            if (isLast) {
                reply.complete(text.toString());
                text.setLength(0);
            }
            from.request(1);
            return null;
        }
    }

    private static <T> T join(CompletableFuture<T> future) {
        return future.orTimeout(PageFixture.PATIENCE.toSeconds(), SECONDS).join();
    }

    private JsonNode ask(String method, Map<String, ?> parameters) {
        reply = new CompletableFuture<>();
        String command =
                JsonMapper.shared().writeValueAsString(Map.of("id", 1, "method", method, "params", parameters));
        join(socket.sendText(command, true));
        JsonNode answer = JsonMapper.shared().readTree(join(reply));
        assertThat(answer.path("type").stringValue()).as(answer.toString()).isEqualTo("success");
        return answer.path("result");
    }

    void goTo(String address) {
        ask("browsingContext.navigate", Map.of("context", tab, "url", address, "wait", "complete"));
    }

    private JsonNode valueOf(String expression) {
        JsonNode value = ask(
                "script.evaluate",
                Map.of("expression", expression, "target", Map.of("context", tab), "awaitPromise", false));
        assertThat(value.path("type").stringValue()).as(value.toString()).isEqualTo("success");
        return value.path("result");
    }

    String evaluate(String expression) {
        return valueOf("String(" + expression + ")").path("value").stringValue();
    }

    String text(String selector) {
        return evaluate("document.querySelector('" + selector + "')?.textContent");
    }

    /** With the mouse. */
    void click(String selector) {
        String id = valueOf("document.querySelector('" + selector + "')")
                .path("sharedId")
                .stringValue();
        Map<String, ?> element = Map.of("type", "element", "element", Map.of("sharedId", id));
        List<Map<String, ?>> moves = List.of(
                Map.of("type", "pointerMove", "x", 0, "y", 0, "origin", element),
                Map.of("type", "pointerDown", "button", 0),
                Map.of("type", "pointerUp", "button", 0));
        Map<String, ?> mouse = Map.of("type", "pointer", "id", "mouse", "actions", moves);
        ask("input.performActions", Map.of("context", tab, "actions", List.of(mouse)));
    }

    /** Its child processes write to the profile, which is deleted next. */
    @Override
    public void close() {
        client.shutdownNow();
        List<ProcessHandle> children = process.descendants().toList();
        join(process.destroyForcibly().onExit());
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
