package io.balsa.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits of scripts, as far as they concern the store and other clients. */
class ScriptLimitsTest {
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);
    private static final int MIB = 1 << 20;
    private static final ScriptConfig SMALL = new ScriptConfig(HOUR_NS, MIB, MIB, 4 * MIB, 1);

    private static Served serve(ScriptConfig scripts) throws IOException {
        return new Served(c -> new ServerConfig(
                c.address(),
                c.port(),
                c.maxConnections(),
                c.maxPipeline(),
                c.maxArguments(),
                c.maxValueLength(),
                c.maxRequestLength(),
                c.maxScan(),
                c.outputBufferBytes(),
                c.writeTimeoutNs(),
                c.idleTimeoutNs(),
                c.busyTimeoutNs(),
                c.closeTimeoutNs(),
                c.keepAliveNs(),
                c.farewellNs(),
                c.memory(),
                scripts,
                c.access()));
    }

    private static String eval(String script) {
        return "eval \"" + script + "\" 0";
    }

    @Test
    void writesCountAsMemory() throws Exception {
        try (Served served = serve(SMALL)) {
            String script = "while true do redis.pcall('set', KEYS[1], ARGV[1]) end";
            assertThat(served.say("eval \"" + script + "\" 1 k " + "x".repeat(1000), "exists k"))
                    .contains("balsa.server.script-memory allows")
                    .endsWith("nothing was written\r\n:0\r\n");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "for i = 1, 99 do redis.call('setrange', 'new' .. i, 400000, 'x') end",
                "for i = 1, 20 do redis.call('strlen', 'large' .. i) end",
                "local keys = {} for i = 1, 20 do keys[i] = 'large' .. i end redis.call('exists', unpack(keys))",
                "for i = 1, 99 do local keys = {} for j = 1, 900 do keys[j] = i .. ':' .. j end"
                        + " redis.call('exists', unpack(keys)) end",
            })
    void copiesOfKeysCountAgainstTheNode(String script) throws Exception {
        try (Served served = serve(SMALL)) {
            for (int i = 1; i <= 20; i++) {
                served.say("setrange large" + i + " 400000 x");
            }
            assertThat(served.say(eval(script))).contains("balsa.server.script-memory-total");
            // They may take more than one script's own limit, and the failed script has given its memory back.
            assertThat(served.say(eval("return redis.call('exists', 'large1', 'large2', 'large3', 'large4', 'new1')")))
                    .isEqualTo(":4\r\n");
        }
    }

    @Test
    void scriptsOfATransactionShareOneLimit() throws Exception {
        try (Served served = serve(SMALL)) {
            String large = eval("return ('x'):rep(400000)");
            assertThat(served.say("multi", "set k v", large, large, large, "exec", "exists k"))
                    .contains("-EXECABORT", "balsa.server.script-memory allows")
                    .endsWith(":0\r\n");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "while true do redis.call('get', 'k') end",
                "for i = 1, 1e9 do redis.call('get', i) end",
                "local t = {} for i = 1, 100000 do t[i] = -i end while true do table.sort(t) end",
            })
    void commandsAndLibraryCallsCountAsTime(String script) throws Exception {
        try (Served served = serve(new ScriptConfig(TimeUnit.MILLISECONDS.toNanos(100), 64 * MIB, MIB, 0, 0))) {
            assertThat(served.say(eval(script))).contains("balsa.server.script-timeout");
        }
    }

    @Test
    void othersAreServedWhileMoreScriptsRunThanThereAreProcessors() throws Exception {
        String script = eval("local t = {} for i = 1, 9999 do t[i] = -i end while true do table.sort(t) end");
        List<Socket> sockets = new ArrayList<>();
        try (Served served = serve(new ScriptConfig(HOUR_NS, MIB, MIB, 1024 * MIB, 0))) {
            for (int i = 0; i < Math.min(64, 4 * Runtime.getRuntime().availableProcessors()); i++) {
                sockets.add(served.connect());
                sockets.getLast().getOutputStream().write((script + "\r\n").getBytes(ISO_8859_1));
            }
            for (int i = 1; i <= 20; i++) {
                assertThat(served.say("ping", "incr n", eval("return 7"))).isEqualTo("+PONG\r\n:" + i + "\r\n:7\r\n");
            }
            for (Socket socket : sockets) {
                await().atMost(Duration.ofSeconds(60)).pollDelay(Duration.ZERO).until(() -> {
                    served.say("script kill");
                    return socket.getInputStream().available() > 0;
                });
                socket.shutdownOutput();
                assertThat(socket.getInputStream()).asString(ISO_8859_1).contains("SCRIPT KILL");
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    /** The check that its keys are unchanged fails, which is not the same as a change. */
    @Test
    void reportsThatItReadTooManyKeysToCheck() throws Exception {
        try (Served served = serve(new ScriptConfig(HOUR_NS, MIB, MIB, 1024 * MIB, 1))) {
            int batches = served.node.store.occupancy().longestAnswer() / (1 + Long.BYTES) / 900 + 1;
            assertThat(served.say(eval("for i = 0, " + batches + " do local keys = {} for j = 1, 900 do"
                            + " keys[j] = i * 900 + j end redis.call('exists', unpack(keys)) end")))
                    .contains("balsa.limits.max-result-length");
        }
    }
}
