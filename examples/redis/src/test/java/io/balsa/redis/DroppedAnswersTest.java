package io.balsa.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A write was applied, but its first reply was lost, and the leader has dropped the result. */
class DroppedAnswersTest {
    private static final String LONG = "x".repeat(100);
    private static final String TOOK_EFFECT = "-" + ErrorText.WRITTEN_BUT_TOO_LARGE + "\r\n";

    private final Served served = new Served();

    DroppedAnswersTest() throws IOException {}

    @BeforeEach
    void dropLongResults() throws IOException {
        served.say("set k " + LONG);
        served.node.longestResult = 64;
    }

    @AfterEach
    void close() throws InterruptedException {
        served.close();
    }

    @Test
    void aCommandIsToldThatItTookEffect() throws IOException {
        assertThat(served.say("getset k v", "get k")).isEqualTo(TOOK_EFFECT + "$1\r\nv\r\n");
    }

    @Test
    void aTransactionIsToldThatItTookEffect() throws IOException {
        assertThat(served.say("multi", "getset k v", "exec", "get k"))
                .isEqualTo("+OK\r\n+QUEUED\r\n" + TOOK_EFFECT + "$1\r\nv\r\n");
    }

    @Test
    void aScriptNeedsNoLongResultForItsReply() throws IOException {
        String script = "for i = 1, 50 do redis.call('incr', KEYS[2]) end return redis.call('getset', KEYS[1], 'v')";

        assertThat(served.say("eval \"" + script + "\" 2 k n", "mget k n"))
                .isEqualTo("$100\r\n" + LONG + "\r\n*2\r\n$1\r\nv\r\n$2\r\n50\r\n");
    }
}
