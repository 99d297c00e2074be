package io.balsa.redis.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.StateSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreSnapshotTest {
    private static final int KEYS = 300;

    private final StoreDriver store = new StoreDriver(1024);

    /** Every kind of change, of few keys, so that each is changed again and again. */
    static void change(StoreDriver target, Random random, int times) {
        for (int i = 0; i < times; i++) {
            String key = "key-" + random.nextInt(KEYS);
            String other = "key-" + random.nextInt(KEYS);
            String member = "m" + random.nextInt(400);
            String few = "c" + random.nextInt(4);
            switch (random.nextInt(25)) {
                case 0, 1 -> target.delete(key);
                case 2 -> target.append(key, "+" + i, 1000);
                case 3 -> target.rename(key, other, 0);
                case 4 -> target.add("n-" + random.nextInt(9), i);
                case 5 -> target.setManyIfAbsent(key, "a" + i, other, "b" + i);
                case 6 -> target.setFor(key, "t" + i, 1 + random.nextInt(500));
                case 7 -> target.expire(key, 0, Operation.AFTER, random.nextInt(900));
                case 8 -> target.pass(1 + random.nextInt(20));
                case 9 -> target.apply(Operation.HASH_SET, (byte) 0, few + "h", 1, member, "v" + i);
                case 10 -> target.apply(Operation.HASH_DELETE, few + "h", 1, member);
                case 11 -> target.apply(Operation.LIST_PUSH, (byte) (i % 2 * Operation.AT_FRONT), few + "l", 1, member);
                case 12 -> target.apply(Operation.LIST_REMOVE, i % 3 - 1L, few + "l", member);
                case 13 -> target.apply(Operation.SET_ADD, few + "s", 2, member, "x" + member);
                case 14 -> target.apply(Operation.SET_POP, (byte) 0, i % 3, 1000, few + "s");
                case 15 -> target.apply(Operation.SORTED_ADD, (byte) 0, few + "z", 1, i % 100 / 4.0, member);
                case 16 -> target.apply(Operation.SORTED_REMOVE, few + "z", 1, member);
                case 17 -> target.rename(few + "h", "c" + i % 4 + "h", 0);
                default -> target.set(key, "v".repeat(random.nextInt(40)) + i);
            }
        }
    }

    private static StoreDriver introduced(int version) {
        StoreDriver driver = new StoreDriver(1024);
        driver.introduce(1, version, 1);
        return driver;
    }

    /** The keys in their order. How many a step of a scan finds is up to each replica. */
    private static List<String> scanned(StoreDriver driver) {
        List<String> keys = new ArrayList<>();
        long cursor = 0;
        do {
            cursor = driver.scan(cursor, 7, "*", keys);
        } while (cursor != 0);
        return keys;
    }

    static byte[] written(StateSnapshot snapshot) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (snapshot) {
            snapshot.writeTo(out);
        }
        return out.toByteArray();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void aSnapshotIsTheStateOfItsMomentWhateverFollows(int seed) throws Exception {
        int version = 2 + seed % 4;
        StoreDriver taken = introduced(version);
        StoreDriver control = introduced(version);
        change(taken, new Random(seed), 2_000);
        change(control, new Random(seed), 2_000);

        StateSnapshot snapshot = taken.store.snapshot();
        long index = taken.index;
        long aheadMs = taken.aheadMs;
        long timerAtMs = taken.timerAtMs;
        CompletableFuture<byte[]> writing = CompletableFuture.supplyAsync(() -> {
            try {
                return written(snapshot);
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });
        change(taken, new Random(seed + 100), 5_000);

        StoreDriver restored = introduced(version);
        change(restored, new Random(seed + 200), 100);
        restored.store.restore(new ByteArrayInputStream(writing.get())).run();
        assertThat(restored.store.stateHash()).isEqualTo(control.store.stateHash());
        assertThat(scanned(restored)).isEqualTo(scanned(control));
        assertThat(restored.store.keyspace()).isEqualTo(control.store.keyspace());
        assertThat(restored.store.roster()).isEqualTo(control.store.roster());

        restored.index = index;
        restored.aheadMs = aheadMs;
        restored.timerAtMs = timerAtMs;
        change(restored, new Random(seed + 100), 5_000);
        assertThat(restored.store.stateHash()).isEqualTo(taken.store.stateHash());
        assertThat(scanned(restored)).isEqualTo(scanned(taken));
        assertThat(restored.timerAtMs).isEqualTo(taken.timerAtMs);
    }

    @Test
    void whatNodesCanHoldIsInTheSnapshot() throws Exception {
        store.begin(Operation.ROOM).putVarint(3).putLong(1_000_000);
        store.apply();
        StoreDriver restored = new StoreDriver(1024);

        restored.store
                .restore(new ByteArrayInputStream(written(store.store.snapshot())))
                .run();

        assertThat(restored.store.occupancy().rooms()).isEqualTo(new Rooms(Map.of(3, 1_000_000L)));
    }

    @Test
    void theFirstFormatOpens() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(1);
        out.writeLong(77);
        out.writeInt(2);
        out.writeInt(0);
        out.writeInt(0);
        out.writeLong(9);
        out.writeInt(500);
        out.writeInt(2);
        for (String key : new String[] {"3", "9"}) {
            out.writeLong(Long.parseLong(key));
            out.writeInt(1);
            out.writeBytes(key);
            out.writeInt(2);
            out.writeBytes("v" + key);
        }

        store.store.restore(new ByteArrayInputStream(bytes.toByteArray())).run();

        assertThat(store.store.keyspace().index()).isEqualTo(77);
        assertThat(store.get("3")).isEqualTo("v3");
        assertThat(store.get("9")).isEqualTo("v9");
        assertThat(store.store.occupancy().longestValue()).isEqualTo(500);
        assertThat(written(store.store.snapshot())).isEqualTo(bytes.toByteArray());
    }

    @Test
    void whenAValueChangedIsRememberedFromTheMomentWhenAllMembersDoSo() throws Exception {
        StoreDriver other = new StoreDriver(1024);
        other.index = 5;
        for (StoreDriver driver : List.of(store, other)) {
            driver.set("a", "1");
        }
        assertThat(other.store.stateHash()).isEqualTo(store.store.stateHash());
        assertThat(written(store.store.snapshot())[3]).as("format").isEqualTo((byte) 1);
        for (StoreDriver driver : List.of(store, other)) {
            driver.introduce(1, Operation.TYPES_VERSION, 1);
        }
        assertThat(other.store.stateHash()).isEqualTo(store.store.stateHash());
        assertThat(written(store.store.snapshot())[3]).as("format").isEqualTo((byte) 2);
        for (StoreDriver driver : List.of(store, other)) {
            driver.set("a", "1");
        }
        assertThat(other.store.stateHash()).isNotEqualTo(store.store.stateHash());
    }

    @Test
    void aStateThatIsNotWholeChangesNothing() throws Exception {
        store.set("k", "v");
        byte[] state = written(store.store.snapshot());
        state[3] = 9;

        assertThatThrownBy(() -> store.store.restore(new ByteArrayInputStream(state)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("format 9");
        assertThatThrownBy(() -> store.store.restore(new ByteArrayInputStream(state, 0, 3)))
                .isInstanceOf(IOException.class);
        assertThat(store.get("k")).isEqualTo("v");
    }
}
