package io.balsa.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.redis.store.Operation;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** A transaction takes effect and is answered, or nothing is done. */
class WholeTransactionsTest {
    private static final int LONG = 400_000;
    private static final String VALUE = "x".repeat(LONG);
    private static final String QUEUED = "+QUEUED\r\n";

    /** Longer than a line may be that a person types. */
    private static String write(String command, String key) {
        return "eval \"redis.call(ARGV[1], KEYS[1], string.rep('x', ARGV[2]))\" 1 " + key + " " + command + " " + LONG;
    }

    @Test
    void whatCannotBeAnsweredIsNotDeleted() throws Exception {
        try (Served served = new Served()) {
            served.say(write("set", "a"), write("set", "b"), write("rpush", "l"), "set n 1");
            String[] removing = {"multi", "incr n", "getdel a", "getset b new", "lpop l", "exec"};
            assertThat(served.say(removing)).contains("nothing was changed").doesNotContain(VALUE);
            assertThat(served.say("strlen a", "strlen b", "llen l", "get n"))
                    .isEqualTo(":" + LONG + "\r\n:" + LONG + "\r\n:1\r\n$1\r\n1\r\n");
            assertThat(served.say("multi", "getdel a", "getset b new", "exec"))
                    .contains("*2\r\n$" + LONG + "\r\n" + VALUE + "\r\n$" + LONG + "\r\n" + VALUE + "\r\n");
            assertThat(served.say("exists a", "get b")).isEqualTo(":0\r\n$3\r\nnew\r\n");
        }
    }

    @Test
    void aScriptAnswersWhateverItRemoved() throws Exception {
        try (Served served = new Served()) {
            served.say(write("rpush", "a"), write("rpush", "b"), write("rpush", "c"));
            String script =
                    "eval \"local n = 0 for _, k in ipairs(KEYS) do n = n + #redis.call('lpop', k) end return n\"";
            assertThat(served.say(script + " 3 a b c", "exists a b c")).isEqualTo(":" + 3 * LONG + "\r\n:0\r\n");
        }
    }

    /** Its length counts, not what it takes on the heap while it is gathered. */
    @Test
    void aTransactionHoldsManyShortCommands() throws Exception {
        try (Served served = new Served()) {
            String[] lines = new String[6_002];
            lines[0] = "multi";
            for (int i = 1; i <= 6_000; i++) {
                lines[i] = "set key:" + i + " v:" + i;
            }
            lines[6_001] = "exec";
            assertThat(served.say(lines)).endsWith("*6000\r\n" + "+OK\r\n".repeat(6_000));
            assertThat(served.say("dbsize")).isEqualTo(":6000\r\n");
        }
    }

    @Test
    void aTransactionIsNoLongerThanACommandMayBe() throws Exception {
        try (Served served = new Served()) {
            String value = "x".repeat(60_000);
            String[] lines = new String[22];
            Arrays.fill(lines, "set k " + value);
            lines[0] = "multi";
            lines[21] = "exec";
            assertThat(served.say(lines))
                    .contains("-ERR the transaction is longer than balsa.server.max-request-length allows")
                    .contains("-EXECABORT");
        }
    }

    /** Before version 6 nobody knew SETRANGE, and before version 5 nobody knew transactions. */
    @Test
    void whatNotEveryMemberKnowsRefusesTheWholeTransaction() throws Exception {
        String refused =
                "-TRYAGAIN not every node has confirmed yet that it supports this command; nothing was written.";
        try (Served served = Served.knowing(5)) {
            assertThat(served.say("multi", "set k v", "setrange k 1 x", "exec"))
                    .startsWith("+OK\r\n" + QUEUED + QUEUED + refused);
            assertThat(served.say("multi", "set k v", "eval \"redis.call('set', 'l', 1)\" 0", "setbit k 1 1", "exec"))
                    .startsWith("+OK\r\n" + QUEUED + QUEUED + QUEUED + refused);
            assertThat(served.say("dbsize", "multi", "set k v", "exec"))
                    .isEqualTo(":0\r\n+OK\r\n" + QUEUED + "*1\r\n+OK\r\n");
        }
        try (Served served = Served.knowing(Operation.VERSION)) {
            assertThat(served.say("multi", "set k v", "setrange k 1 x", "exec")).endsWith("*2\r\n+OK\r\n:2\r\n");
        }
    }
}
