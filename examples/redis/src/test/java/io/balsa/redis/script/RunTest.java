package io.balsa.redis.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.redis.resp.ReplyWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The language, its libraries and its limits, without a store. */
class RunTest {
    private static final int MEMORY = 8 << 20;
    private static final long LONG_TIMEOUT_NS = 60_000_000_000L;
    private static final long SHORT_TIMEOUT_NS = 300_000_000;

    /** What a script returns as text, or its error. */
    private static String run(String text, String... arguments) {
        return run(LONG_TIMEOUT_NS, text, arguments);
    }

    private static String run(long timeoutNs, String text, String... arguments) {
        Commands echo = (words, version) -> {
            ReplyWriter reply = new ReplyWriter().version(version).array(words.size());
            words.forEach(word -> reply.bulk(word, 0, word.length));
            return reply.toByteArray();
        };
        ReplyWriter out = new ReplyWriter();
        List<byte[]> words = List.of(arguments).stream()
                .map(word -> word.getBytes(ISO_8859_1))
                .toList();
        try {
            new Run(new Budget(timeoutNs, MEMORY, new ScriptCapacity(Long.MAX_VALUE, 1), () -> false), echo)
                    .execute(Script.compile(text.getBytes(ISO_8859_1)), List.of(), words, out);
        } catch (ScriptException e) {
            return "-" + e.getMessage();
        }
        return new String(out.toByteArray(), ISO_8859_1).replace("\r\n", " ").strip();
    }

    /** Each result is what Redis 8 answers. */
    @ParameterizedTest
    @CsvFileSource(
            resources = "expressions.txt",
            delimiterString = " => ",
            quoteCharacter = '`',
            maxCharsPerColumn = 1000)
    void answersAsRedisDoes(String script, String reply) {
        assertThat(run(script)).isEqualTo(reply == null ? "" : reply);
    }

    @Test
    void givesArgumentsAsBytes() {
        assertThat(run("return {ARGV[1], #ARGV, ARGV[1]:byte(1)}", "\377a"))
                .isEqualTo("*3 $2 \377a :2".replace(":2", ":1 :255"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"é€😀\"", "{\"😀\":\"😀\"}"})
    void keepsEveryCharacterOfJson(String json) {
        String bytes = new String(json.getBytes(UTF_8), ISO_8859_1);
        assertThat(run("return cjson.encode(cjson.decode(ARGV[1]))", bytes))
                .isEqualTo("$" + bytes.length() + " " + bytes);
    }

    @Test
    void readsCharactersOfJsonThatAreTwoNumbers() {
        String bytes = new String("😀".getBytes(UTF_8), ISO_8859_1);
        assertThat(run("return cjson.decode(ARGV[1])", "\"\\ud83d\\ude00\"")).isEqualTo("$4 " + bytes);
        assertThat(run("return cjson.decode(ARGV[1])", "\"\\ud83d\""))
                .startsWith("-ERR ")
                .contains("invalid unicode");
        assertThat(run("return cjson.decode(ARGV[1])", "{\"\\ude00\":1}")).startsWith("-ERR ");
    }

    /** As texts, in names, in errors and where a part of a script is compiled. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "return 'é😀' => $6 é😀",
                "local t = {['😀'] = 1} return next(t) => $4 😀",
                "return redis.error_reply('ERR é😀') => -ERR é😀",
                "return redis.status_reply('é😀') => +é😀",
                "return select(2, pcall(error, 'é😀', 0)) => $6 é😀",
                "return select(2, pcall(error, {err = 'é😀'})) => $6 é😀",
                "return loadstring('return \"é😀\"')() => $6 é😀",
                "return string.format('%s', 'é😀') => $6 é😀",
                "return tostring('é😀') => $6 é😀",
            })
    void keepsEveryByte(String scriptAndReply) {
        String[] parts = new String(scriptAndReply.getBytes(UTF_8), ISO_8859_1).split(" => ");
        assertThat(run(parts[0])).isEqualTo(parts[1]);
    }

    @Test
    void givesNumbersToCommandsWithAllDigits() {
        assertThat(run("return redis.call('x', 0.1, 2^53, 1/3, -5)"))
                .isEqualTo("*5 $1 x $3 0.1 $16 9007199254740992 $18 0.3333333333333333 $2 -5");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "while true do end",
                "while true do pcall(function() while true do end end) end",
                "local function f() return f() end return f()",
                "return string.find(('a'):rep(40), ('a*'):rep(40) .. 'b')",
                "local t = {} for i = 1, 20000 do t[i] = i end while true do table.insert(t, 1, 0) table.remove(t, 1)"
                        + " end",
            })
    void endsWhatTakesTooLong(String script) {
        assertThat(run(SHORT_TIMEOUT_NS, script))
                .contains("balsa.server.script-timeout")
                .contains("nothing was written");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "return ('x'):rep(1e9)",
                "return ('x'):rep(1e300)",
                "local s = 'x' while true do s = s .. s end",
                "local s = 'x' while true do pcall(function() s = s .. s end) end",
                "local t = {} for i = 1, 1e9 do t[i] = i end",
                "local t = {} for i = 1, 1e9 do t[#t + 1] = {} end",
                "local t = {} for i = 1, 1e9 do table.insert(t, 'x') end",
                "local s = ('x'):rep(1000) while true do s = s:gsub('x', ('x'):rep(1000)) end",
                "local s = ('x'):rep(1000000) local t = {} for i = 1, 1000 do t[i] = s end return table.concat(t)",
                "local s = ('x'):rep(1000000) local t = {} for i = 1, 1000 do t[i] = s end return t",
                "local s = ('x'):rep(1000000) local t = {} for i = 1, 1000 do t[i] = s end return cjson.encode(t)",
                "local s = ('x'):rep(1000000) return string.format(('%s'):rep(100), unpack({s, s, s, s, s, s, s, s, s,"
                        + " s}))",
            })
    void endsWhatTakesTooMuchMemory(String script) {
        assertThat(run(script)).contains("balsa.server.script-memory").contains("nothing was written");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "local function f() return 1 + f() end return f()",
                "local t = {} t[1] = t return t",
                "local t = {} t[1] = t return cjson.encode(t)",
                "return cjson.decode(('['):rep(100000))",
                "return {unpack({}, 1, 1e8)}",
                "local t = setmetatable({}, {}) getmetatable(t).__index = function(t, k) return t[k] end return t.x",
            })
    void refusesWhatIsTooDeep(String script) {
        assertThat(run(script)).startsWith("-ERR ");
    }

    @Test
    void canBeKilled() {
        Budget killed = new Budget(Long.MAX_VALUE / 2, 1 << 20, new ScriptCapacity(Long.MAX_VALUE, 1), () -> true);
        Run run = new Run(killed, (words, version) -> new byte[0]);
        assertThatThrownBy(() -> run.execute(
                        Script.compile("while true do end".getBytes(ISO_8859_1)),
                        List.of(),
                        List.of(),
                        new ReplyWriter()))
                .isInstanceOf(ScriptException.class)
                .hasMessageContaining("SCRIPT KILL");
    }

    @Test
    void refusesBytecode() {
        assertThat(run("\33Lua")).contains("it is binary");
    }
}
