package io.balsa.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Messages by the bytes that go over the wire. */
class PublishTest {
    private Served served;
    private Socket listener;

    @BeforeEach
    void open() throws IOException {
        served = new Served(config -> config.with(Served.memory(0, 1 << 20)));
        listener = served.connect();
    }

    @AfterEach
    void close() throws Exception {
        listener.close();
        served.close();
    }

    private void hears(String expected, String... lines) throws IOException {
        for (String line : lines) {
            listener.getOutputStream().write((line + "\r\n").getBytes(ISO_8859_1));
        }
        String reply = expected.replace(" ", "\r\n") + "\r\n";
        assertThat(Served.read(listener.getInputStream(), reply.length())).isEqualTo(reply);
    }

    @Test
    void aListenerHearsItsChannelsAndPatterns() throws IOException {
        hears("*3 $9 subscribe $1 a :1 *3 $9 subscribe $1 b :2", "subscribe a b");
        hears("*3 $10 psubscribe $2 a* :3", "psubscribe a*");
        assertThat(served.say("publish a hi", "publish b ho", "publish c no")).isEqualTo(":2\r\n:1\r\n:0\r\n");
        hears("*3 $7 message $1 a $2 hi *4 $8 pmessage $2 a* $1 a $2 hi *3 $7 message $1 b $2 ho");
        assertThat(served.say("pubsub numsub a x", "pubsub numpat", "pubsub channels b*"))
                .isEqualTo("*4\r\n$1\r\na\r\n:1\r\n$1\r\nx\r\n:0\r\n:1\r\n*1\r\n$1\r\nb\r\n");
        assertThat(served.say("client list")).contains(" sub=2 psub=1 ");
    }

    @Test
    void aMemberThatIsThereAlreadyIsMovedWithoutAnEventOfItsNewSet() throws IOException {
        served.say("config set notify-keyspace-events KA", "sadd s a", "sadd t a");
        hears("*3 $10 psubscribe $1 * :1", "psubscribe *");
        assertThat(served.say("smove s t a", "sadd t b")).isEqualTo(":1\r\n:1\r\n");
        hears("*4 $8 pmessage $1 * $16 __keyspace@0__:s $4 srem"
                + " *4 $8 pmessage $1 * $16 __keyspace@0__:s $3 del"
                + " *4 $8 pmessage $1 * $16 __keyspace@0__:t $4 sadd");
    }

    @Test
    void aListenerOfTheSecondVersionSpeaksOfNothingElseUntilItListensNoMore() throws IOException {
        hears("*3 $9 subscribe $1 a :1 *2 $4 pong $0 ", "subscribe a", "ping");
        listener.getOutputStream().write("get k\r\n".getBytes(ISO_8859_1));
        assertThat(Served.read(listener.getInputStream(), 28)).isEqualTo("-ERR Can't execute 'get': on");
        listener.getInputStream()
                .skipNBytes("ly (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context\r\n"
                        .length());
        hears("*3 $11 unsubscribe $1 a :0 $-1", "unsubscribe", "get k");
    }

    @Test
    void theEndOfASubscriptionIsConfirmedOnceHoweverMuchIsUnderWay() throws IOException {
        hears("*3 $9 subscribe $1 a :1 *3 $10 psubscribe $1 b :2", "subscribe a", "psubscribe b");
        served.node.congested.set(3);
        hears("*3 $11 unsubscribe $1 a :1", "unsubscribe a");
        served.node.congested.set(3);
        hears("*3 $12 punsubscribe $1 b :0 $-1", "punsubscribe b", "get k");
    }

    @Test
    void aListenerOfTheThirdVersionGoesOnWithItsCommands() throws IOException {
        listener.getOutputStream().write("hello 3\r\n".getBytes(ISO_8859_1));
        String hello = served.say("hello 3");
        listener.getInputStream().skipNBytes(hello.length());
        hears(">3 $9 subscribe $1 a :1 _ :1 >3 $7 message $1 a $1 m", "subscribe a", "get k", "publish a m");
        hears("+PONG", "ping");
    }

    @Test
    void aScriptIsAnsweredBeforeItsCallerHearsWhatItPublished() throws IOException {
        listener.getOutputStream().write("hello 3\r\n".getBytes(ISO_8859_1));
        listener.getInputStream().skipNBytes(served.say("hello 3").length());
        String script = "eval \"redis.call('publish', 'a', 'm') return 7\" 0";
        hears(">3 $9 subscribe $1 a :1 :7 >3 $7 message $1 a $1 m", "subscribe a", script);
        hears("+OK +QUEUED *1 :7 >3 $7 message $1 a $1 m", "multi", script, "exec");
        hears("+PONG", "ping");
    }

    @Test
    void whatHappensToKeysIsToldAsFarAsItIsAskedFor() throws IOException {
        hears("*3 $10 psubscribe $3 __* :1", "psubscribe __*");
        served.say("set k v", "config set notify-keyspace-events Kx$", "set k v px 5", "del k", "set k v px 5");
        served.node.timeMs += 5;
        hears("*4 $8 pmessage $3 __* $16 __keyspace@0__:k $3 set *4 $8 pmessage $3 __* $16 __keyspace@0__:k $3 set"
                + " *4 $8 pmessage $3 __* $16 __keyspace@0__:k $7 expired");
        assertThat(served.say("config get notify*")).endsWith("$3\r\n$xK\r\n");
    }

    @Test
    void whatAClientListensToIsLimited() throws Exception {
        try (Served limited = new Served(config -> config.with(new MemoryConfig(0, 1 << 20, 64 << 10)))) {
            String name = "x".repeat(30_000);
            try (Socket client = limited.connect()) {
                client.getOutputStream().write(("hello 3\r\n").getBytes(ISO_8859_1));
                String hello = limited.say("hello 3");
                client.getInputStream().skipNBytes(hello.length());
                String all = "subscribe a" + name + "\r\npsubscribe b" + name + "\r\nsubscribe a" + name
                        + "\r\nsubscribe c" + name + "\r\n";
                client.getOutputStream().write(all.getBytes(ISO_8859_1));
                String refusal = "-ERR the channels and patterns of this client would take more than"
                        + " balsa.server.subscription-memory allows";
                int confirmed = ">3\r\n$9\r\nsubscribe\r\n$30001\r\n".length() + 30_001 + "\r\n:1\r\n".length();
                client.getInputStream().skipNBytes(3L * confirmed + 2);
                assertThat(Served.read(client.getInputStream(), refusal.length()))
                        .isEqualTo(refusal);
                assertThat(limited.say("pubsub numpat", "pubsub numsub c" + name))
                        .startsWith(":1\r\n")
                        .endsWith(":0\r\n");
                assertThat(limited.server.clientBytes()).isGreaterThan(60_000);
            }
            Awaitility.await().until(() -> limited.server.clientBytes() == 0);
        }
    }

    @Test
    void whoDoesNotReadIsClosedAndTheOthersGoOn() throws IOException {
        hears("*3 $9 subscribe $1 a :1", "subscribe a");
        String publish = "publish a " + "x".repeat(60_000);
        Awaitility.await()
                .until(() -> served.say(publish, publish, publish, publish).endsWith(":0\r\n"));
        assertThat(served.say("pubsub channels", "ping")).isEqualTo("*0\r\n+PONG\r\n");
    }
}
