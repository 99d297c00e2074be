package io.balsa.redis.store;

import static io.balsa.redis.store.StoreDriver.bytes;
import static io.balsa.redis.store.StoreSnapshotTest.written;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.StateSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Several requests as one command, of which all or none take effect. */
class WholeTransactionTest {
    private static final int LONGEST = 2048;
    private static final int ROUNDS = 30;

    private final StoreDriver store = new StoreDriver(1 << 16);

    @BeforeEach
    void allKnow() {
        store.introduce(1, Operation.VERSION, 1);
    }

    private static RequestEncoder encoder(byte operation) {
        return new RequestEncoder().begin(operation);
    }

    private static byte[] set(String key, String value) {
        return encoder(Operation.SET)
                .putByte(0)
                .putBlob(bytes(key))
                .putBlob(bytes(value))
                .toByteArray();
    }

    private static byte[] getAndDelete(String key) {
        return encoder(Operation.GET_AND_DELETE)
                .putVarint(LONGEST)
                .putBlob(bytes(key))
                .toByteArray();
    }

    private static byte[] scan() {
        return encoder(Operation.SCAN)
                .putLong(0)
                .putVarint(LONGEST)
                .putBlob(bytes("*"))
                .toByteArray();
    }

    private static String execute(StoreDriver on, long beforeMs, int longest, List<byte[]> requests) {
        RequestEncoder request =
                on.begin(Operation.EXECUTE_WHOLE).putLong(beforeMs).putVarint(longest);
        request.putVarint(0).putVarint(requests.size());
        requests.forEach(request::putBlob);
        return on.apply();
    }

    private String execute(int longest, byte[]... requests) {
        return execute(store, Long.MAX_VALUE, longest, List.of(requests));
    }

    /** Requests of all kinds, and answers at the end that do not fit. */
    private static List<byte[]> tooMuch(Random random) {
        StoreDriver writer = new StoreDriver(LONGEST);
        writer.gathered = new ArrayList<>();
        StoreSnapshotTest.change(writer, random, random.nextInt(60));
        if (random.nextInt(4) == 0) {
            writer.apply(Operation.CLEAR);
            StoreSnapshotTest.change(writer, random, random.nextInt(60));
        }
        writer.gathered.add(set("long", "x".repeat(LONGEST)));
        writer.gathered.add(getAndDelete("long"));
        return writer.gathered;
    }

    /** A snapshot has all that a store remembers, also the order of its keys and the number of the next one. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void whatIsTakenBackLeavesNothingBehind(int seed) throws Exception {
        StoreDriver spared = new StoreDriver(1 << 16);
        spared.introduce(1, Operation.VERSION, 1);
        Random random = new Random(seed);
        for (int round = 0; round < ROUNDS; round++) {
            long changes = random.nextLong();
            int times = random.nextInt(200);
            StoreSnapshotTest.change(store, new Random(changes), times);
            StoreSnapshotTest.change(spared, new Random(changes), times);
            StateSnapshot before = store.store.snapshot();
            byte[] expected = written(spared.store.snapshot());
            assertThat(execute(store, Long.MAX_VALUE, LONGEST, tooMuch(random))).isEqualTo("too many");
            spared.apply(Operation.TIME);
            assertThat(written(before)).isEqualTo(expected);
            assertThat(written(store.store.snapshot())).isEqualTo(written(spared.store.snapshot()));
            assertThat(store.store.stateHash()).isEqualTo(spared.store.stateHash());
            assertThat(store.timerAtMs).isEqualTo(spared.timerAtMs);
        }
    }

    @Test
    void aValueThatIsCopiedTimeAndAgainTakesNoMoreThanItNeeds() {
        byte[] append = encoder(Operation.APPEND)
                .putVarint(1 << 16)
                .putBlob(bytes("k"))
                .putBlob(bytes("x"))
                .toByteArray();
        byte[] get = encoder(Operation.GET).putBlob(bytes("k")).toByteArray();
        for (int i = 0; i < 40; i++) {
            assertThat(execute(LONGEST, append, get)).contains("xx".substring(i == 0 ? 1 : 0));
        }
        assertThat(store.store.occupancy().usedBytes()).isLessThan(1000);
    }

    @Test
    void answersMayTakeAsMuchAsTheCommandSays() {
        store.set("a", "x".repeat(100));
        store.set("b", "y".repeat(100));
        int needed = 1 + 2 * (Integer.BYTES + 1 + 100);
        assertThat(execute(needed - 1, getAndDelete("a"), getAndDelete("b"))).isEqualTo("too many");
        assertThat(store.get("a")).hasSize(100);
        assertThat(execute(needed, getAndDelete("a"), getAndDelete("b")))
                .isEqualTo("{" + "x".repeat(100) + ", " + "y".repeat(100) + "}");
        assertThat(store.store.keyspace().keys()).isZero();
    }

    @Test
    void nobodyHearsOfWhatIsTakenBack() {
        List<String> heard = new ArrayList<>();
        store.store.tell(new Subscribers() {
            @Override
            public boolean areThere() {
                return true;
            }

            @Override
            public void onMessage(byte[] channel, byte[] message) {
                heard.add(new String(message, ISO_8859_1));
            }

            @Override
            public void onGap() {}
        });
        store.set("a", "x".repeat(100));
        byte[] publish = encoder(Operation.PUBLISH)
                .putVarint(1)
                .putBlob(bytes("c"))
                .putBlob(bytes("hello"))
                .toByteArray();
        assertThat(execute(100, publish, getAndDelete("a"))).isEqualTo("too many");
        assertThat(heard).isEmpty();
        assertThat(execute(LONGEST, publish, getAndDelete("a"))).startsWith("{(1), x");
        assertThat(heard).containsExactly("hello");
    }

    /** How far a SCAN comes is up to each replica, so it must not decide. */
    @Test
    void aScanMakesRoomForTheOthers() {
        store.set("k".repeat(100), "");
        store.set("a", "x".repeat(100));
        assertThat(execute(150, scan(), getAndDelete("a"))).isEqualTo("{answer too large, " + "x".repeat(100) + "}");
    }

    @Test
    void aNodeThatAnswersWithLessHoldsTheSame() {
        StoreDriver small = new StoreDriver(64);
        small.introduce(1, Operation.VERSION, 1);
        for (StoreDriver each : List.of(store, small)) {
            each.set("a", "x".repeat(100));
            execute(each, Long.MAX_VALUE, LONGEST, List.of(getAndDelete("a"), set("b", "")));
        }
        assertThat(small.store.stateHash()).isEqualTo(store.store.stateHash());
        assertThat(small.store.keyspace().keys()).isEqualTo(1);
    }

    @Test
    void nothingIsDoneTooLateOrWhenOneRequestIsUnknown() {
        assertThat(execute(store, store.nowMs() + 1, LONGEST, List.of(set("a", ""))))
                .isEqualTo("nil");
        assertThat(execute(store, store.nowMs() + 2, LONGEST, List.of(set("a", ""))))
                .isEqualTo("{OK}");
        assertThat(execute(LONGEST, set("b", ""), new byte[] {0x1f})).isEqualTo("malformed");
        assertThat(execute(LONGEST, set("b", ""), new byte[] {0x7f})).isEqualTo("malformed");
        assertThat(execute(0, set("c", ""), getAndDelete("a"))).isEqualTo("OK");
        assertThat(store.store.keyspace().keys()).isEqualTo(1);
    }

    @Test
    void itIsRefusedUntilAllMembersKnowIt() {
        StoreDriver mixed = new StoreDriver(LONGEST);
        mixed.introduce(1, Operation.VERSION, 1, 2);
        mixed.introduce(2, Operation.WHOLE_VERSION - 1, 1, 2);
        assertThat(execute(mixed, Long.MAX_VALUE, LONGEST, List.of(set("a", ""))))
                .isEqualTo("malformed");
        assertThat(mixed.store.keyspace().keys()).isZero();
    }
}
