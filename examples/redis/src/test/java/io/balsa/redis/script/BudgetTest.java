package io.balsa.redis.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.redis.resp.ReplyWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What counts against the time and memory of one script, and of all together. */
class BudgetTest {
    private static final int MEMORY = 4 << 20;
    private static final byte[] OK = "+OK\r\n".getBytes(ISO_8859_1);

    private final ScriptCapacity capacity = new ScriptCapacity(MEMORY + MEMORY / 4, 1);

    private String run(String script) {
        return run(script, () -> {}, () -> false);
    }

    /** The reply or the error of a script, whose every command runs {@code onCommand}. */
    private String run(String script, Runnable onCommand, BooleanSupplier isKilled) {
        ReplyWriter out = new ReplyWriter();
        try (Budget budget = new Budget(Long.MAX_VALUE, MEMORY, capacity, isKilled)) {
            // A command that waits gives up the processor, or a script that runs meanwhile would wait forever.
            Commands commands = (words, version) -> budget.await(() -> {
                onCommand.run();
                return OK;
            });
            new Run(budget, commands).execute(Script.compile(script.getBytes(ISO_8859_1)), List.of(), List.of(), out);
            return new String(out.toByteArray(), ISO_8859_1).strip();
        } catch (ScriptException e) {
            return e.getMessage();
        }
    }

    /** The kill flag is polled together with the clock. One long call must poll it again and again, not only before and after. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        local t = {} for i = 1, 5000 do t[i] = -i end | table.sort(t)
        local t = {} for i = 1, 5000 do t[i] = -i end | table.sort(t, rawequal)
        local t = {} for i = 1, 50000 do t[i] = '' end | table.concat(t)
        local t = {} for i = 1, 50000 do t[i] = i end | table.remove(t, 1)
        local t = {} for i = 1, 50000 do t[i] = i end | table.maxn(t)
        local t = {} for i = 1, 50000 do t[i] = i end | cjson.encode(t)
        local t = {} for i = 1, 50000 do t[i] = i end | table.foreach(t, math.randomseed)
        local t = {} for i = 1, 50000 do t[i] = i end | collectgarbage('count')
        local t = {} for i = 1, 50000 do t[i] = i end | return t
        local t = {} for i = 1, 50000 do t[i] = i end for i = 1, 50000 do t[i] = nil end | next(t)
        local t = {} | table.insert(t, -2e9, 1)
        local s = ('a'):rep(40) | s:find(('a*'):rep(40) .. 'b')
        local s = ('a'):rep(50000) | s:find('b', 1, true)
        local s = ('a'):rep(50000) | s:gsub('', '')
        local s = ('a'):rep(50000) | s:gmatch('b')()
        local s = ('('):rep(50000) | s:find('%b()')
        local s, p = ('a'):rep(50), '[' .. ('b'):rep(50000) .. ']' | s:find(p)
        local s = ('%%'):rep(50000) | s:format()
        local s = ('x'):rep(50000) | struct.size(s)
        local s = '[' .. ('1,'):rep(50000) .. '1]' | cjson.decode(s)
        local s = ('f() '):rep(10000) | loadstring(s)
        local a, b = ('a'):rep(50000), ('a'):rep(50000) | for i = 1, 50 do local _ = a == b end
        local s = ('1'):rep(50000) | for i = 1, 50 do local _ = s + 1 end
        local s = ('a'):rep(50000) | for i = 1, 50 do redis.sha1hex(s) end
        local s = 'a' | for i = 1, 50 do s:rep(50000) end
        local s = 'a' | for i = 1, 50 do redis.call(s) end
        """)
    void endsWithinLibraryCalls(String setUp, String call) {
        AtomicBoolean hasBegun = new AtomicBoolean();
        AtomicInteger polls = new AtomicInteger();
        String reply = run(
                setUp + " redis.call('begin') " + call,
                () -> hasBegun.set(true),
                () -> hasBegun.get() && polls.incrementAndGet() > 20);
        assertThat(reply).contains("SCRIPT KILL");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local s = '' for i = 1, 4000 do s = s .. 'item:' .. i end",
                "for i = 1, 100000 do local t = {i, {x = i}} end",
                "for i = 1, 100000 do local f = function() return i end end",
                "local t = {} for i = 1, 50 do t.x = ('x'):rep(1e6) end",
                "local t = {} for i = 1, 50 do local k = ('x'):rep(5e5) .. i t[k] = 1 t[k] = nil end",
                "for i = 1, 50 do pcall(function() local s = ('x'):rep(1e6) error('x') end) end",
                "local s = ('x'):rep(1e5) for i = 1, 100 do redis.call('set', 'k', s) end",
                "local s = ('x'):rep(1e5) for i = 1, 50 do cjson.decode(cjson.encode({s})) end",
                "local s = ('x'):rep(2e5) s:gsub('.', function(c) return c end)",
                "local s, t = ('x'):rep(1e6), {} for i = 1, 1000 do t[i] = s end for i = 1, 9 do s:upper() end",
                "local s = ('x'):rep(3e6) s = nil s = ('y'):rep(3e6)",
            })
    void garbageDoesNotCount(String script) {
        assertThat(run(script + " return 1")).isEqualTo(":1");
        assertThat(capacity.reservedBytes()).isZero();
    }

    /** Each keeps memory in another place. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "local t for i = 1, 1e6 do t = {t} end",
                "local t = {} for i = 1, 1e6 do t = setmetatable({}, t) end",
                "local t = {} for i = 1, 99 do t[('x'):rep(1e5) .. i] = 1 end",
                "local f for i = 1, 1e6 do local g = f f = function() return g end end",
                "local t = {} for i = 1, 99 do t[i] = ('x'):rep(1e5):gmatch('x') end",
                "local t = {} for i = 1, 999 do t[i] = loadstring(('f() '):rep(1000)) end",
                "local t = {} for i = 1, 999 do t[i] = loadstring('return [[' .. ('x'):rep(1e4) .. ']]')() end",
                "error(('x'):rep(3e6), 0)",
                "local function f(n, ...) if n > 0 then return f(n - 1, ('x'):rep(1e5), ...) end end f(99)",
                "local function f(n) local s = ('x'):rep(1e5) if n > 0 then f(n - 1) end end f(99)",
                "local function f(...) f(...) end f(unpack({}, 1, 1000))",
                "local function f(n) ('ab'):gsub('.', function(c) return c == 'a' and ('x'):rep(1e5) or f() end) end"
                        + " f()",
                "cjson.decode('[' .. ('{},'):rep(1e5) .. '1]')",
                "local s = ('x'):rep(1e6) s:match(('('):rep(9) .. '.*' .. (')'):rep(9))",
                "local s = ('x'):rep(1e6) s:gsub('.+', ('%0'):rep(9))",
                "local s = ('x'):rep(1e6) struct.pack('sssss', s, s, s, s, s)",
                "local s = ('x'):rep(1e6) redis.call('mset', s, s, s, s)",
                "load(function() return ('x'):rep(1000) end)",
                "local t = {} for i = 1, 40 do t = {t, t} end return t",
                "local e = {err = ('x'):rep(1e6)} return {e, e, e, e, e}",
            })
    void whatIsReachableCounts(String script) {
        assertThat(run(script)).contains("balsa.server.script-memory allows");
        assertThat(capacity.reservedBytes()).isZero();
    }

    @Test
    void scriptsShareTheMemoryOfTheNode() {
        String large = "local s = ('x'):rep(3e6) redis.call('wait') return 1";
        List<String> meanwhile = new ArrayList<>();
        Runnable others = () -> meanwhile.addAll(List.of(run(large), run("return #('x'):rep(1e5)")));
        assertThat(run(large, others, () -> false)).isEqualTo(":1");
        assertThat(meanwhile.get(0)).contains("balsa.server.script-memory-total");
        assertThat(meanwhile.get(1)).isEqualTo(":100000");
        assertThat(run(large)).isEqualTo(":1");
    }

    @Test
    void aLargeScriptLeavesRoomForSmallOnes() {
        List<String> meanwhile = new ArrayList<>();
        String growing = "local t = {} for i = 1, 1e6 do t[i] = ('x'):rep(1e4) redis.call('wait') end";
        Runnable small = () -> meanwhile.add(run("return #('x'):rep(5e4)"));
        try (Budget other = new Budget(Long.MAX_VALUE, MEMORY, capacity, () -> false)) {
            other.holdCopies(MEMORY);
            assertThat(run(growing, small, () -> false)).contains("balsa.server.script-memory-total");
        }
        assertThat(meanwhile).containsOnly(":50000");
    }

    @Test
    void longScriptsWaitForAProcessorAndShortOnesDoNot() throws Exception {
        AtomicBoolean isKilled = new AtomicBoolean();
        capacity.processors().acquire();
        CompletableFuture<String> reply = CompletableFuture.supplyAsync(
                () -> run("while true do end", () -> {}, isKilled::get), Thread::startVirtualThread);
        await().atMost(Duration.ofSeconds(60)).until(capacity.processors()::hasQueuedThreads);
        assertThat(run("return 1")).isEqualTo(":1");
        isKilled.set(true);
        assertThat(reply.get()).contains("SCRIPT KILL");
        assertThat(capacity.processors().availablePermits()).isZero();
    }

    @Test
    void compilingCanBeEnded() {
        try (Budget budget = new Budget(Long.MAX_VALUE, MEMORY, capacity, () -> true)) {
            assertThatThrownBy(() -> Script.compile("f() ".repeat(1000).getBytes(ISO_8859_1), budget))
                    .hasMessageContaining("SCRIPT KILL");
        }
    }
}
