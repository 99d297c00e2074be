package io.balsa.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.AbstractTransaction;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.Response;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisNoScriptException;
import redis.clients.jedis.params.SetParams;

/** Scripts as clients send them, on a store. */
class ScriptsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String RELEASE =
            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";

    private Served served;
    private Jedis jedis;

    @BeforeEach
    void open() throws Exception {
        served = new Served();
        jedis = connect();
    }

    @AfterEach
    void close() throws Exception {
        jedis.close();
        served.close();
    }

    private Jedis connect() {
        DefaultJedisClientConfig plain = DefaultJedisClientConfig.builder()
                .socketTimeoutMillis(Served.PATIENCE_MS)
                .autoNegotiateProtocol(false)
                .build();
        return new Jedis(new HostAndPort("127.0.0.1", served.port()), plain);
    }

    /** As Redis' own page on locks has it, and redis-py. */
    @Test
    void releaseALock() {
        jedis.set("lock", "me");
        assertThat(jedis.eval(RELEASE, List.of("lock"), List.of("you"))).isEqualTo(0L);
        assertThat(jedis.eval(RELEASE, List.of("lock"), List.of("me"))).isEqualTo(1L);
        assertThat(jedis.exists("lock")).isFalse();
    }

    @Test
    void areKnownByTheirHash() {
        assertThatThrownBy(() -> jedis.evalsha("0".repeat(40))).isInstanceOf(JedisNoScriptException.class);
        String sha = jedis.scriptLoad("return KEYS[1]");
        assertThat(jedis.scriptExists(sha)).isTrue();
        assertThat(jedis.evalsha(sha, 1, "k")).isEqualTo("k");
        assertThat(jedis.evalsha(sha.toUpperCase(java.util.Locale.ROOT), 1, "k"))
                .isEqualTo("k");
        assertThat(jedis.scriptFlush()).isEqualTo("OK");
        assertThat(jedis.scriptExists(sha)).isFalse();
        jedis.eval("return KEYS[1]", 1, "k");
        assertThat(jedis.evalsha(sha, 1, "k")).isEqualTo("k");
    }

    @Test
    void seeWhatTheyWrote() {
        Object all = jedis.eval(
                "redis.call('set', KEYS[1], 5) redis.call('incrby', KEYS[1], 2) redis.call('rpush', KEYS[2], 'a', 'b')"
                        + " redis.call('rename', KEYS[2], KEYS[3]) return {redis.call('get', KEYS[1]),"
                        + " redis.call('lrange', KEYS[3], 0, -1), redis.call('exists', KEYS[2])}",
                3,
                "n",
                "l",
                "m");
        assertThat(all).isEqualTo(List.of("7", List.of("a", "b"), 0L));
        assertThat(jedis.get("n")).isEqualTo("7");
        assertThat(jedis.lrange("m", 0, -1)).containsExactly("a", "b");
    }

    @Test
    void changeNothingWhenTheyFail() {
        assertThatThrownBy(
                        () -> jedis.eval("redis.call('set', KEYS[1], 'x') return redis.call('incr', KEYS[1])", 1, "k"))
                .isInstanceOf(JedisDataException.class)
                .hasMessageStartingWith("ERR value is not an integer or out of range script: ");
        assertThat(jedis.exists("k")).isFalse();
    }

    @Test
    void mayUseKeysThatTheyDidNotName() {
        jedis.sadd("ids", "1", "2");
        jedis.mset("x:1", "a", "x:2", "b");
        Object values = jedis.eval("local all = {} for _, id in ipairs(redis.call('smembers', 'ids')) do"
                + " all[#all + 1] = redis.call('get', 'x:' .. id) redis.call('set', 'y:' .. id, id) end return all");
        assertThat(values).isEqualTo(List.of("a", "b"));
        assertThat(jedis.mget("y:1", "y:2")).containsExactly("1", "2");
    }

    @Test
    void combineCollections() throws Exception {
        served.say("zadd a 1 x 2 y", "zadd b 3 y 4 z", "sadd s x y", "sadd t y z");
        String two = "redis.call('%s', 2, KEYS[1], KEYS[2])";
        String all = String.join(
                ", ",
                List.of("zunion", "zinter", "zdiff", "zintercard").stream()
                        .map(two::formatted)
                        .toList());
        assertThat(jedis.eval("return {" + all + "}", 2, "a", "b"))
                .isEqualTo(List.of(List.of("x", "z", "y"), List.of("y"), List.of("x"), 1L));
        assertThat(jedis.eval("return redis.call('sintercard', 2, 's', 't')")).isEqualTo(1L);
        assertThat(jedis.eval("redis.call('zunionstore', 'u', 2, 'a', 'b') return redis.call('zcard', 'u')"))
                .isEqualTo(3L);
        assertThat(served.say("eval \"return redis.call('zunion', 3, KEYS[1], KEYS[2])\" 2 a b"))
                .startsWith("-ERR syntax error");
    }

    /** What was drawn on the copy is what goes. */
    @Test
    void drawMembers() {
        jedis.sadd("s", "a", "b", "c", "d", "e");
        String one = (String) jedis.eval("return redis.call('spop', KEYS[1])", 1, "s");
        List<?> more = (List<?>) jedis.eval("return redis.call('spop', KEYS[1], 2)", 1, "s");
        List<String> rest = new ArrayList<>(jedis.smembers("s"));
        assertThat(rest)
                .hasSize(2)
                .doesNotContain(one)
                .doesNotContainAnyElementsOf(more.stream().map(String::valueOf).toList());
    }

    @Test
    void knowTheTime() {
        served.node.timeMs += 100_000;
        assertThat(jedis.eval("return redis.call('time')[1]")).isEqualTo(Long.toString(served.node.timeMs / 1000));
        jedis.set("k", "v", SetParams.setParams().px(50_000));
        served.node.timeMs += 20_000;
        assertThat(jedis.eval("return redis.call('pttl', KEYS[1])", 1, "k")).isEqualTo(30_000L);
        assertThat(jedis.eval("redis.call('pexpire', KEYS[1], 7000, 'LT') return redis.call('pttl', KEYS[1])", 1, "k"))
                .isEqualTo(7_000L);
        assertThat(jedis.pttl("k")).isEqualTo(7_000);
        served.node.timeMs += 8_000;
        assertThat(jedis.eval("return redis.call('exists', KEYS[1])", 1, "k")).isEqualTo(0L);
    }

    /** The log tells the time, and that of the copies is the one of the last entry. */
    @Test
    void answerWhatIsThereWhenATimeHasPassedThatTheyName() {
        jedis.set("other", "");
        String past = Long.toString(served.node.timeMs + 50_000);
        served.node.timeMs += 100_000;
        String script = "redis.call('set', KEYS[1], 5, 'PXAT', ARGV[1]) return redis.call('incr', KEYS[1])";
        assertThat(jedis.eval(script, 1, "k", past)).isEqualTo(1L);
        assertThat(jedis.get("k")).isEqualTo("1");
        past = Long.toString(served.node.timeMs + 50_000);
        served.node.timeMs += 100_000;
        assertThat(jedis.eval(
                        "redis.call('pexpireat', KEYS[1], ARGV[1]) return redis.call('exists', KEYS[1])", 1, "k", past))
                .isEqualTo(0L);
        assertThat(jedis.exists("k")).isFalse();
    }

    @Test
    void publish() throws Exception {
        List<String> heard = new java.util.concurrent.CopyOnWriteArrayList<>();
        JedisPubSub listener = new JedisPubSub() {
            @Override
            public void onMessage(String channel, String message) {
                heard.add(message);
            }
        };
        Thread thread = Thread.ofVirtual().start(() -> {
            try (Jedis other = connect()) {
                other.subscribe(listener, "c");
            }
        });
        await().atMost(PATIENCE)
                .until(() -> Objects.equals(jedis.pubsubNumSub("c").get("c"), 1L));
        assertThat(jedis.eval("return redis.call('publish', 'c', 'hello')")).isEqualTo(1L);
        await().atMost(PATIENCE).until(() -> heard.contains("hello"));
        listener.unsubscribe();
        thread.join(PATIENCE);
    }

    @Test
    void countWithoutLossWhenOthersAreFaster() throws Exception {
        int clients = 4;
        int each = 100;
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            threads.add(Thread.ofVirtual().start(() -> {
                try (Jedis own = connect()) {
                    for (int done = 0; done < each; done++) {
                        own.eval("redis.call('set', KEYS[1], (redis.call('get', KEYS[1]) or 0) + 1)", 1, "n");
                        own.incr("plain");
                    }
                }
            }));
        }
        for (Thread thread : threads) {
            thread.join(PATIENCE);
        }
        assertThat(jedis.mget("n", "plain")).containsExactly("" + clients * each, "" + clients * each);
    }

    @Test
    void takePartInTransactions() {
        jedis.set("k", "1");
        jedis.watch("k");
        AbstractTransaction transaction = jedis.multi();
        Response<Long> before = transaction.incr("k");
        Response<Object> script = transaction.eval("return redis.call('incrby', KEYS[1], 10)", 1, "k");
        Response<String> after = transaction.get("k");
        transaction.exec();
        assertThat(List.of(before.get(), script.get(), after.get())).isEqualTo(List.of(2L, 12L, "12"));
        jedis.watch("k");
        transaction = jedis.multi();
        transaction.eval("return redis.call('incrby', KEYS[1], 10)", 1, "k");
        try (Jedis other = connect()) {
            other.set("k", "0");
        }
        assertThat(transaction.exec()).isNull();
        assertThat(jedis.get("k")).isEqualTo("0");
    }

    /** As a transaction without scripts does. */
    @Test
    void goWithCommandsThatNeedNoStore() throws Exception {
        String answers = served.say(
                "multi",
                "select 0",
                "client setname me",
                "cluster keyslot foo",
                "config get databases",
                "zdiff 1 none",
                "eval \"return redis.call('set', KEYS[1], 1)\" 1 k",
                "exec",
                "client getname");
        assertThat(answers.replace("\r\n", " "))
                .endsWith("QUEUED *6 +OK +OK :12182 *2 $9 databases $1 1 *0 +OK $2 me ");
    }

    /** A script sees copies of keys, which cannot tell what the whole store would answer. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "flushdb",
                "flushall",
                "dbsize",
                "keys *",
                "scan 0",
                "randomkey",
                "config set notify-keyspace-events KA"
            })
    void failWithWhatConcernsTheWholeStore(String command) throws Exception {
        jedis.set("k", "old");
        String script = "eval \"return redis.call('set', KEYS[1], 1)\" 1 k";
        assertThat(served.say("multi", "set k new", command, script, "exec"))
                .contains(
                        "QUEUED\r\n-ERR " + command.split(" ")[0] + " is not supported in a transaction with a script");
        assertThat(jedis.get("k")).isEqualTo("old");
    }

    @Test
    void endOnRequest() throws Exception {
        assertThatThrownBy(() -> jedis.scriptKill()).hasMessageStartingWith("NOTBUSY");
        Thread thread = Thread.ofVirtual().start(() -> {
            try (Jedis other = connect()) {
                assertThatThrownBy(() -> other.eval("redis.call('set', KEYS[1], 1) while true do end", 1, "k"))
                        .hasMessageContaining("SCRIPT KILL");
            }
        });
        await().atMost(PATIENCE).ignoreExceptions().until(() -> "OK".equals(jedis.scriptKill()));
        thread.join(PATIENCE);
        assertThat(jedis.exists("k")).isFalse();
    }

    /** Mistakes as people make them. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "eval 'return 1' | ERR wrong number of arguments for 'eval' command",
                "eval 'return 1' x | ERR value is not an integer or out of range",
                "eval 'return 1' -1 | ERR Number of keys can't be negative",
                "eval 'return 1' 2 k | ERR Number of keys can't be greater than number of args",
                "eval 'return 1 +' 0 | ERR Error compiling script (new function): user_script:1: unexpected symbol",
                "eval_ro \"return redis.call('set', KEYS[1], 1)\" 1 k | ERR Write commands are not allowed from"
                        + " read-only",
                "eval \"return redis.call('keys', '*')\" 0 | ERR keys is not supported in scripts",
                "eval \"return redis.call('blpop', KEYS[1], 0)\" 1 k | ERR Unknown Redis command called from script",
                "eval \"return redis.call('subscribe', 'c')\" 0 | ERR This Redis command is not allowed from script",
                "eval 'x = 1' 0 | ERR user_script:1: Attempt to modify a readonly table",
                "evalsha abc 0 | NOSCRIPT No matching script. Please use EVAL.",
                "script flush now | ERR SCRIPT FLUSH only support SYNC",
                "script load | ERR unknown subcommand 'load'. Try SCRIPT HELP.",
            })
    void mistakesAreExplained(String command, String error) throws Exception {
        assertThat(served.say(command)).startsWith("-" + error);
    }
}
