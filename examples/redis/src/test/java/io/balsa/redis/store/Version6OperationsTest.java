package io.balsa.redis.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.StateSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the conversations with a real Redis cannot show of the operations of version 6: limits, versions and replicas. */
class Version6OperationsTest {
    private static final byte NONE = 0;
    private static final int ENOUGH = 1 << 12;

    private final StoreDriver store = new StoreDriver(1 << 16);

    @BeforeEach
    void allKnow() {
        store.introduce(1, Operation.VERSION, 1);
    }

    private String overwrite(String key, long offset, int longest, String bytes) {
        return store.apply(Operation.OVERWRITE, offset, longest, key, bytes);
    }

    private String unite(int longest, String destination, String one, String other) {
        return store.apply(Operation.SET_STORE, Operation.SET_UNION, longest, destination, 2, one, other);
    }

    @Test
    void theyAreRefusedUntilAllMembersKnowThem() {
        StoreDriver mixed = new StoreDriver(1024);
        mixed.introduce(1, Operation.VERSION, 1, 2);
        mixed.introduce(2, 5, 1, 2);
        for (byte code = Operation.ADD_FRACTION; code <= Operation.SORTED_STORE_RANGE; code++) {
            assertThat(mixed.apply(code, "1", "k")).isEqualTo("malformed");
        }
        assertThat(mixed.store.keyspace().keys()).isZero();
        mixed.introduce(2, Operation.VERSION, 1, 2);
        assertThat(mixed.apply(Operation.ADD_FRACTION, "1", "k")).isEqualTo("1");
    }

    @ParameterizedTest
    @CsvSource({
        "0.1, 0.2, 0.3",
        "1, 1e-400000000, 1",
        "1, 0e400000000, 1",
        "1.5, -1.5, 0",
        "0, 1e17, 100000000000000000",
        "1, 0.000000000000000006, 1.00000000000000001",
    })
    void fractionsAreAddedInDecimal(String value, String delta, String sum) {
        store.set("k", value);
        assertThat(store.apply(Operation.ADD_FRACTION, delta, "k")).isEqualTo(sum);
        assertThat(store.get("k")).isEqualTo(sum);
    }

    @Test
    void aSumThatIsTooGreatChangesNothing() {
        String most = "9".repeat(309);
        store.set("k", most);
        assertThat(store.apply(Operation.ADD_FRACTION, "1", "k")).isEqualTo("not finite");
        assertThat(store.apply(Operation.ADD_FRACTION, "1e400000000", "k")).isEqualTo("not a fraction");
        assertThat(store.get("k")).isEqualTo(most);
    }

    @Test
    void whatLiesBetweenAShortValueAndItsNewPartIsZero() {
        store.set("k", "abcdefgh");
        store.set("k", "a");
        assertThat(overwrite("k", 5, ENOUGH, "x")).isEqualTo("(6)");
        assertThat(store.get("k")).isEqualTo("a\0\0\0\0x");
        store.set("k", "a");
        assertThat(store.apply(Operation.SET_BIT, 39L, (byte) 1, ENOUGH, "k")).isEqualTo("(0)");
        assertThat(store.get("k")).isEqualTo("a\0\0\0\1");
    }

    @Test
    void aValueGrowsToTheLimitThatTheCommandCarries() {
        assertThat(overwrite("k", 8, 10, "xy")).isEqualTo("(10)");
        assertThat(overwrite("k", 9, 10, "xy")).isEqualTo("too long");
        assertThat(overwrite("k", Long.MAX_VALUE, 10, "xy")).isEqualTo("too long");
        assertThat(store.apply(Operation.SET_BIT, 80L, (byte) 1, 10, "k")).isEqualTo("too long");
        assertThat(store.query(Operation.LENGTH, "k")).isEqualTo("(10)");
    }

    @Test
    void whatIsStoredMayTakeAsMuchAsTheCommandSays() {
        store.apply(Operation.SET_ADD, "s", 2, "a", "b");
        store.apply(Operation.SET_ADD, "t", 1, "c");
        store.set("k", "old");
        long before = store.store.stateHash();
        assertThat(unite(17, "k", "s", "t")).isEqualTo("too many");
        assertThat(store.store.stateHash()).isEqualTo(before);
        assertThat(unite(18, "k", "s", "t")).isEqualTo("(3)");
        assertThat(store.query(Operation.SET_GET_ALL, "k")).isEqualTo("[a, b, c]");
    }

    @Test
    void whatIsStoredCountsAsIfItWereAdded() {
        store.apply(Operation.SET_ADD, "s", 1, "a");
        store.apply(Operation.SET_ADD, "t", 1, "b");
        store.set("k", "x".repeat(1000));
        unite(ENOUGH, "k", "s", "t");
        long used = store.store.occupancy().usedBytes();
        store.delete("k");
        store.apply(Operation.SET_ADD, "k", 2, "a", "b");
        assertThat(store.store.occupancy().usedBytes()).isEqualTo(used);
    }

    @Test
    void aSnapshotKeepsWhatWasThereBeforeAPartWasOverwritten() throws Exception {
        store.set("k", "abc");
        StateSnapshot snapshot = store.store.snapshot();
        overwrite("k", 1, ENOUGH, "x");
        store.apply(Operation.SET_BIT, 0L, (byte) 1, ENOUGH, "k");
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        snapshot.writeTo(state);
        StoreDriver other = new StoreDriver(1 << 16);
        other.store.restore(new ByteArrayInputStream(state.toByteArray())).run();
        assertThat(other.get("k")).isEqualTo("abc");
    }

    @Test
    void oneSeedDrawsTheSameEverywhere() {
        for (int i = 0; i < 300; i++) {
            store.apply(Operation.SORTED_ADD, NONE, "z", 1, (double) i, "m" + i);
        }
        byte type = (byte) ValueType.SORTED_SET.code();
        String drawn = store.query(Operation.DRAW_MEMBERS, type, NONE, 7L, 5L, "z");
        assertThat(drawn.split(", ")).hasSize(5).doesNotHaveDuplicates();
        assertThat(store.query(Operation.DRAW_MEMBERS, type, NONE, 7L, 5L, "z")).isEqualTo(drawn);
        assertThat(store.query(Operation.DRAW_MEMBERS, type, NONE, 8L, 5L, "z")).isNotEqualTo(drawn);
        assertThat(store.query(Operation.DRAW_MEMBERS, type, NONE, 7L, -400L, "z")
                        .split(", "))
                .hasSize(400);
    }

    @Test
    void anyKeyIsDrawnThatIsThere() {
        assertThat(store.query(Operation.DRAW_KEY, 1L)).isEqualTo("nil");
        store.set("a", "");
        store.set("b", "");
        store.set("c", "");
        store.delete("b");
        assertThat(LongStream.range(0, 50)
                        .mapToObj(seed -> store.query(Operation.DRAW_KEY, seed))
                        .distinct())
                .containsExactlyInAnyOrder("a", "c");
    }
}
