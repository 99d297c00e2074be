package io.balsa.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.redis.store.KeyValueStore;
import io.balsa.redis.store.Occupancy;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Writes that the store has no room for, and connections that the process has none for. */
class OutOfRoomTest {
    private static final long ROOM = 80_000;
    private static final long LARGE_ROOM = 10_000_000;

    private static Served served() throws IOException {
        return new Served(config -> config.with(Served.memory(ROOM, 0)));
    }

    @Test
    void writesAreRefusedAndRoomCanBeMade() throws Exception {
        try (Served served = served()) {
            String value = "x".repeat(30_000);
            assertThat(served.say("set a " + value, "set b " + value)).isEqualTo("+OK\r\n+OK\r\n");
            String full = served.say(
                    "set c " + value,
                    "append c " + value,
                    "mset c 1 d " + value,
                    "setrange c 29999 x",
                    "setbit c 239999 1",
                    "get c",
                    "exists a b",
                    "getdel a");
            assertThat(full)
                    .startsWith("-OOM command not allowed")
                    .contains("balsa.server.max-memory", "\r\n$-1\r\n:2\r\n$30000\r\n");
            assertThat(full.split("-OOM", -1)).hasSize(6);
            assertThat(served.say("set c " + value)).isEqualTo("+OK\r\n");
            assertThat(served.say("del b c")).isEqualTo(":2\r\n");
            assertThat(served.say("info memory")).contains("used_memory:0\r\n", "maxmemory:" + ROOM);
        }
    }

    /** The reason is the value's limit, and there is none else. */
    @Test
    void whatIsTooLongForAValueNeedsNoRoom() throws Exception {
        try (Served served = served()) {
            assertThat(served.say("setrange k 10000000 x", "setbit k 4294967295 1"))
                    .startsWith("-ERR string exceeds maximum allowed size")
                    .endsWith("-ERR bit offset is not an integer or out of range\r\n");
        }
    }

    @Test
    void theNodeWithTheLeastRoomCountsAndWhatIsUnderWayToo() throws Exception {
        try (Served served = served()) {
            await().atMost(Duration.ofSeconds(20))
                    .until(() -> served.node.store.occupancy().rooms().count() == 1);
            KeyValueStore store = served.node.store;
            StateRoom other = new StateRoom(store.occupancy(), 10 * ROOM, 0);
            assertThat(other.room()).isEqualTo(ROOM);
            assertThat(other.letsIn(60_000, () -> false)).isTrue();
            assertThat(other.letsIn(60_000, () -> false)).as("one is under way").isFalse();
            assertThat(other.refusal(60_000)).startsWith("BUSY ");
            assertThat(other.refusal(90_000)).startsWith("OOM ");
            long ahead = store.occupancy().index() + 1;
            other.applied(60_000, ahead);
            assertThat(other.letsIn(60_000, () -> false))
                    .as("not applied here yet")
                    .isFalse();
            served.say("get a", "set a b");
            assertThat(store.occupancy().index()).isGreaterThanOrEqualTo(ahead);
            assertThat(other.letsIn(60_000, () -> false)).isTrue();
            other.release(60_000);
            assertThat(other.letsIn(60_000, () -> false)).isTrue();
        }
    }

    @Test
    void aWriteWaitsForOthersThatAreUnderWay() throws Exception {
        StateRoom room = new StateRoom(new Occupancy(0), ROOM, TimeUnit.SECONDS.toNanos(20));
        assertThat(room.letsIn(60_000, () -> false)).isTrue();
        assertThat(room.letsIn((int) ROOM + 1, () -> false))
                .as("waiting would not help")
                .isFalse();
        assertThat(room.letsIn(60_000, () -> true)).as("nobody waits").isFalse();
        AtomicBoolean isIn = new AtomicBoolean();
        Thread second = Thread.ofPlatform().start(() -> isIn.set(room.letsIn(60_000, () -> false)));
        await().until(() -> second.getState() == Thread.State.TIMED_WAITING || !second.isAlive());
        room.release(60_000);
        second.join();
        assertThat(isIn).isTrue();
    }

    @Test
    void whoIsNoMemberAnyMoreHasNoSay() throws Exception {
        try (Served served = served()) {
            RequestEncoder told =
                    new RequestEncoder().begin(Operation.ROOM).putVarint(7).putLong(10);
            assertThat(Question.submit(served.node, told).reason()).isNull();
            StateRoom room = new StateRoom(served.node.store.occupancy(), ROOM, 0);
            room.tell(served.node);
            assertThat(room.room()).isEqualTo(ROOM);
            assertThat(room.letsIn((int) ROOM, () -> false))
                    .as("counted for one node")
                    .isTrue();
        }
    }

    /** A list was large once, and what is stored has to fit into an answer. */
    @Test
    void smallSetsAreCombinedWhateverWasLargeBefore() throws Exception {
        try (Served served = new Served(config -> config.with(Served.memory(LARGE_ROOM, 0)))) {
            String push = "eval \"for i = 1, 4 do redis.call('rpush', KEYS[1], string.rep('x', 400000)) end\" 1 large";
            served.say("set other value", push, "del large", "sadd day 1 2 3");
            String days = " day".repeat(30);
            assertThat(served.say("zunionstore month 30" + days)).isEqualTo(":3\r\n");
            assertThat(served.say("sunionstore all" + days)).isEqualTo(":3\r\n");
            assertThat(served.say("zrangestore some month 0 1")).isEqualTo(":2\r\n");
        }
    }

    /** Each may make the value as long as it comes to be, and together they make it no longer. */
    @Test
    void theBitsOfOneValueAreSetInOneTransaction() throws Exception {
        try (Served served = new Served(config -> config.with(Served.memory(LARGE_ROOM, 0)))) {
            String[] lines = new String[202];
            lines[0] = "multi";
            for (int i = 1; i <= 200; i++) {
                lines[i] = "setbit users " + (4_000_000 - i) + " 1";
            }
            lines[201] = "exec";
            assertThat(served.say(lines)).endsWith("*200\r\n" + ":0\r\n".repeat(200));
            assertThat(served.say("bitcount users")).isEqualTo(":200\r\n");
            for (int i = 2; i <= 200; i += 2) {
                lines[i] = "rename users users:" + i;
            }
            assertThat(served.say(lines)).as("a hundred values").contains("-OOM");
        }
    }

    @Test
    void aScriptCountsWithWhatItAdded() throws Exception {
        try (Served served = new Served(config -> config.with(Served.memory(LARGE_ROOM, 0)))) {
            String bits = "eval \"for i = 1, 200 do redis.call('setbit', KEYS[1], 4000000 - i, 1) end\" 1 users";
            assertThat(served.say(bits, "bitcount users")).isEqualTo("$-1\r\n:200\r\n");
            String values =
                    "eval \"for i = 1, 30 do redis.call('set', KEYS[1] .. i, string.rep('x', 400000)) end\" 1 k";
            assertThat(served.say(values, "dbsize")).startsWith("-OOM").endsWith(":1\r\n");
        }
    }

    @Test
    void clientsLeaveDescriptorsToTheJournalAndFitTheHeap() throws Exception {
        ServerConfig config = Served.config();
        long roomy = Long.MAX_VALUE;
        assertThat(Places.of(config, roomy, 50, 10_000)).isEqualTo(config.maxConnections());
        assertThat(Places.of(config, roomy, 50, 100)).isEqualTo(50 - Places.KEPT_DESCRIPTORS);
        assertThat(Places.of(config, 10L * ClientMemory.OF_A_CONNECTION, 50, 10_000))
                .isEqualTo(10);
        assertThatThrownBy(() -> Places.of(config, roomy, 50, 60))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("60", "ulimit -n");
    }

    @Test
    void halfARequestCountsAndIsForgottenWithItsConnection() throws Exception {
        try (Served served = served()) {
            try (Socket socket = served.connect()) {
                socket.getOutputStream()
                        .write(("*3\r\n$3\r\nset\r\n$1\r\nk\r\n$500000\r\n" + "x".repeat(300_000))
                                .getBytes(ISO_8859_1));
                await().atMost(Duration.ofSeconds(20)).until(() -> served.server.clientBytes() > 300_000);
            }
            await().atMost(Duration.ofSeconds(20)).until(() -> served.server.clientBytes() == 0);
        }
    }
}
