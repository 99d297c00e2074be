package io.balsa.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the conversations of {@link TranscriptTest} leave out: the third version of the protocol, orders and draws. */
class CollectionCommandsTest {
    private Served served;

    @BeforeEach
    void open() throws IOException {
        served = new Served();
    }

    @AfterEach
    void close() throws InterruptedException {
        served.close();
    }

    @Test
    void theThirdVersionHasMapsSetsAndNumbers() throws IOException {
        served.say("hset h a 3", "sadd s b", "zadd z 1.5 a 2 b");
        answersInThree("%1\r\n$1\r\na\r\n$1\r\n3\r\n", "hgetall h");
        answersInThree("~1\r\n$1\r\nb\r\n~1\r\n$1\r\nb\r\n", "smembers s", "sunion s none");
        answersInThree(",1.5\r\n_\r\n*2\r\n,2\r\n_\r\n", "zscore z a", "zscore z x", "zmscore z b x");
        answersInThree("*2\r\n*2\r\n$1\r\na\r\n,1.5\r\n*2\r\n$1\r\nb\r\n,2\r\n", "zrange z 0 -1 withscores");
        answersInThree("*2\r\n$1\r\nb\r\n,2\r\n*1\r\n*2\r\n$1\r\na\r\n,1.5\r\n", "zpopmax z", "zpopmin z 1");
        answersInThree("*1\r\n*2\r\n$1\r\na\r\n$1\r\n3\r\n", "hrandfield h 1 withvalues");
        served.say("zadd z 1.5 a 2 b");
        answersInThree("*2\r\n:1\r\n,2\r\n_\r\n", "zrank z b withscore", "zrank z x withscore");
        answersInThree("*1\r\n*2\r\n$1\r\nb\r\n,3\r\n", "zinter 2 z s withscores");
        answersInThree("_\r\n_\r\n~1\r\n$1\r\nb\r\n", "lpop none", "lpop none 1", "spop s 2");
    }

    @Test
    void unionsAndDrawsHaveWhatTheSetsHave() throws IOException {
        served.say("sadd s a b", "sadd t b c");
        answers("*3\r\n$1\r\na\r\n$1\r\nb\r\n$1\r\nc\r\n", "sunion s t");
        assertThat(served.say("srandmember t -5")).startsWith("*5\r\n$1\r\n");
        assertThat(served.say("srandmember t 1")).startsWith("*1\r\n$1\r\n");
        assertThat(served.say("spop t", "scard t")).startsWith("$1\r\n").endsWith(":1\r\n");
    }

    @Test
    void equalElementsAreRemovedFromTheEnd() throws IOException {
        served.say("rpush l x a x b x");
        answers(":1\r\n:2\r\n:2\r\n", "lrem l -1 x", "lrem l -9223372036854775808 x", "llen l");
    }

    @Test
    void keysAreScannedByType() throws IOException {
        served.say("set s x", "lpush l a", "rename l m");
        answers("*2\r\n$1\r\n0\r\n*1\r\n$1\r\nm\r\n", "scan 0 type list");
        answers("*2\r\n$1\r\n0\r\n*1\r\n$1\r\ns\r\n", "scan 0 match * type STRING");
        answers("*2\r\n$1\r\n0\r\n*0\r\n+list\r\n", "scan 0 type nonsense", "type m");
    }

    @Test
    void collectionsAreChangedInTransactions() throws IOException {
        served.say("sadd s x");
        answers(
                "+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n"
                        + "*4\r\n:1\r\n*2\r\n$1\r\na\r\n$1\r\n1\r\n$3\r\n1.5\r\n*1\r\n$1\r\nx\r\n",
                "multi",
                "hset h a 1",
                "hgetall h",
                "zincrby z 1.5 m",
                "sinter s",
                "exec");
    }

    private void answers(String expected, String... lines) throws IOException {
        assertThat(served.say(lines)).isEqualTo(expected);
    }

    private void answersInThree(String expected, String... lines) throws IOException {
        String[] all = new String[lines.length + 1];
        all[0] = "hello 3";
        System.arraycopy(lines, 0, all, 1, lines.length);
        String hello = served.say("hello 3").replaceFirst("(?s)\\$2\r\nid\r\n.*", "");
        assertThat(served.say(all)).startsWith(hello).endsWith("$7\r\nmodules\r\n*0\r\n" + expected);
    }
}
