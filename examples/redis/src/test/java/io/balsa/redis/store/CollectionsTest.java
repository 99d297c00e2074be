package io.balsa.redis.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What collections mean to the store: types, hashes, memory, order and versions. */
class CollectionsTest {
    private static final byte NONE = 0;
    private static final byte FRONT = Operation.AT_FRONT;

    private final StoreDriver store = new StoreDriver(1 << 16);

    @BeforeEach
    void allKnowTypes() {
        store.introduce(1, Operation.VERSION, 1);
    }

    private long usedBytes() {
        return store.store.occupancy().usedBytes();
    }

    private List<String> scanned(String key) {
        List<String> members = new ArrayList<>();
        long cursor = 0;
        do {
            cursor =
                    store.scan(members, Operation.SCAN_MEMBERS, (byte) ValueType.SET.code(), NONE, cursor, 7, key, "*");
        } while (cursor != 0);
        return members;
    }

    @Test
    void collectionsAreRefusedUntilAllMembersKnowThem() {
        StoreDriver old = new StoreDriver(1024);
        old.introduce(1, 2, 1);
        assertThat(old.apply(Operation.SET_ADD, "s", 1, "a")).isEqualTo("malformed");
        assertThat(old.store.keyspace().keys()).isZero();
    }

    @Test
    void aKeyHasOneTypeAndSetGivesItAnother() {
        store.apply(Operation.SET_ADD, "k", 1, "a");
        long changed = store.store.stateHash();
        assertThat(store.apply(Operation.LIST_PUSH, FRONT, "k", 1, "a")).isEqualTo("wrong type");
        assertThat(store.get("k")).isEqualTo("wrong type");
        assertThat(store.add("k", 1)).isEqualTo("wrong type");
        assertThat(store.append("k", "x", 9)).isEqualTo("wrong type");
        assertThat(store.getAndDelete("k", 9)).isEqualTo("wrong type");
        assertThat(store.set("k", "x", Operation.RETURN_OLD)).isEqualTo("wrong type");
        store.keys(Operation.GET_MANY, "k");
        assertThat(store.query()).isEqualTo("[nil]");
        assertThat(store.store.stateHash()).isEqualTo(changed);
        assertThat(store.query(Operation.TYPE, "k")).isEqualTo("(" + ValueType.SET.code() + ")");
        assertThat(store.set("k", "x")).isEqualTo("OK");
        assertThat(store.query(Operation.TYPE, "k")).isEqualTo("(0)");
        assertThat(store.get("k")).isEqualTo("x");
    }

    @Test
    void whoLosesItsLastMemberIsGoneAndTakesNothing() {
        store.apply(Operation.SET_ADD, "s", 1, "a");
        store.apply(Operation.HASH_SET, NONE, "h", 1, "f", "v");
        store.apply(Operation.LIST_PUSH, NONE, "l", 2, "a", "b");
        store.apply(Operation.SORTED_ADD, NONE, "z", 1, 1.5, "a");
        assertThat(store.store.keyspace().keys()).isEqualTo(4);
        assertThat(usedBytes()).isGreaterThan(4 * HeapCost.ENTRY);
        store.apply(Operation.SET_REMOVE, "s", 1, "a");
        store.apply(Operation.HASH_DELETE, "h", 1, "f");
        store.apply(Operation.LIST_TRIM, 5L, 9L, "l");
        store.apply(Operation.SORTED_REMOVE, "z", 1, "a");
        assertThat(store.store.keyspace().keys()).isZero();
        assertThat(usedBytes()).isZero();
    }

    /** The hash of a list is kept from both ends and from the middle. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void theHashOfAListDependsOnItsElementsAlone(int seed) {
        Random random = new Random(seed);
        List<String> model = new ArrayList<>();
        ListValue list = new ListValue();
        for (int i = 0; i < 20_000; i++) {
            int at = random.nextInt(3) == 0 ? random.nextInt(model.size() + 1) : random.nextInt(2) * model.size();
            if (random.nextInt(100) < 55) {
                model.add(at, "e" + i);
                list.add(at, StoreDriver.bytes("e" + i));
            } else if (at < model.size()) {
                model.remove(at);
                list.remove(at);
            } else if (!model.isEmpty()) {
                model.set(at - 1, "r" + i);
                list.set(at - 1, StoreDriver.bytes("r" + i));
            }
        }
        list.retain(3, list.size() - 2);
        list.retain(0, list.size() / 3);
        List<String> kept = model.subList(3, model.size() - 2);
        ListValue direct = new ListValue();
        for (String element : kept.subList(0, kept.size() / 3)) {
            direct.add(direct.size(), StoreDriver.bytes(element));
        }
        assertThat(list.contentHash).isEqualTo(direct.contentHash);
        assertThat(list.heapBytes).isEqualTo(direct.heapBytes);
        direct.set(0, StoreDriver.bytes("other"));
        assertThat(list.contentHash).isNotEqualTo(direct.contentHash);
    }

    @Test
    void fewMembersKeepTheirOrderAndManyAreScannedInParts() {
        for (int i = 0; i < 100; i++) {
            store.apply(Operation.SET_ADD, "s", 1, "m" + i);
        }
        assertThat(store.query(Operation.SET_GET_ALL, "s")).startsWith("[m0, m1, m2, ");
        assertThat(scanned("s")).hasSize(100);
        for (int i = 100; i < 5_000; i++) {
            store.apply(Operation.SET_ADD, "s", 1, "m" + i);
        }
        assertThat(scanned("s")).hasSize(5_000).doesNotHaveDuplicates();
    }

    @Test
    void anIterationReturnsWhoIsThereThroughoutWhileOthersComeAndGo() {
        Random random = new Random(11);
        for (int i = 0; i < 1_000; i++) {
            store.apply(Operation.SET_ADD, "s", 1, "stay" + i);
        }
        List<String> seen = new ArrayList<>();
        long cursor = 0;
        do {
            cursor = store.scan(seen, Operation.SCAN_MEMBERS, (byte) ValueType.SET.code(), NONE, cursor, 9, "s", "*");
            for (int i = 0; i < 20; i++) {
                store.apply(Operation.SET_ADD, "s", 1, "come" + random.nextInt(3_000));
                store.apply(Operation.SET_REMOVE, "s", 1, "come" + random.nextInt(3_000));
            }
        } while (cursor != 0);
        assertThat(seen).doesNotHaveDuplicates();
        assertThat(seen.stream().filter(member -> member.startsWith("stay"))).hasSize(1_000);
    }

    /** Few members are told at once, and these do not fit. */
    @Test
    void fewLongMembersAreScannedInPartsWhileTheyBecomeMany() {
        List<String> fields = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            store.apply(Operation.HASH_SET, NONE, "h", 1, "f" + i, "v".repeat(2_000));
            fields.add("f" + i);
        }
        byte hash = (byte) ValueType.HASH.code();
        byte values = (byte) Operation.VALUES;
        List<String> seen = new ArrayList<>();
        long cursor = store.scan(seen, Operation.SCAN_MEMBERS, hash, values, 0L, 1, "h", "*");
        assertThat(seen).hasSize(2);
        assertThat(cursor).isNotZero();
        for (int i = 0; i < 100; i++) {
            cursor = store.scan(seen, Operation.SCAN_MEMBERS, hash, values, cursor, i < 5 ? 1 : 1_000, "h", "f*");
            store.apply(Operation.HASH_SET, NONE, "h", 1, "other" + i, "v");
            if (cursor == 0) {
                break;
            }
        }
        for (int i = 0; i < 100 && cursor != 0; i++) {
            cursor = store.scan(seen, Operation.SCAN_MEMBERS, hash, values, cursor, 1_000, "h", "f*");
        }
        assertThat(cursor).isZero();
        assertThat(seen.stream().filter(found -> found.startsWith("f"))).containsExactlyInAnyOrderElementsOf(fields);
        seen.clear();
        assertThat(store.scan(seen, Operation.SCAN_MEMBERS, hash, NONE, 0L, 1_000, "h", "f*"))
                .as("names alone are short")
                .isZero();
    }

    @Test
    void replicasDrawTheSameMembers() {
        StoreDriver other = new StoreDriver(1 << 16);
        other.introduce(1, Operation.VERSION, 1);
        for (StoreDriver replica : List.of(store, other)) {
            for (int i = 0; i < 300; i++) {
                replica.apply(Operation.SET_ADD, "s", 1, "m" + i);
            }
        }
        for (int i = 0; i < 40; i++) {
            String drawn = store.apply(Operation.SET_POP, NONE, 5, 1_000, "s");
            assertThat(other.apply(Operation.SET_POP, NONE, 5, 1_000, "s")).isEqualTo(drawn);
        }
        assertThat(store.query(Operation.COUNT_MEMBERS, (byte) ValueType.SET.code(), "s"))
                .isEqualTo("(100)");
        assertThat(other.store.stateHash()).isEqualTo(store.store.stateHash());
    }

    @Test
    void whatCannotBeToldIsNotRemoved() {
        store.apply(Operation.LIST_PUSH, NONE, "l", 3, "12345", "12345", "12345");
        store.apply(Operation.SET_ADD, "s", 1, "12345");
        store.apply(Operation.SORTED_ADD, NONE, "z", 1, 1.0, "12345");
        long hash = store.store.stateHash();
        assertThat(store.apply(Operation.LIST_POP, NONE, 3, 20, "l")).isEqualTo("too many");
        assertThat(store.apply(Operation.LIST_MOVE, NONE, 4, "l", "m")).isEqualTo("too many");
        assertThat(store.apply(Operation.SET_POP, NONE, 1, 4, "s")).isEqualTo("too many");
        assertThat(store.apply(Operation.SORTED_POP, NONE, 1, 9, "z")).isEqualTo("too many");
        assertThat(store.store.stateHash()).isEqualTo(hash);
        assertThat(store.apply(Operation.LIST_POP, NONE, 3, 30, "l")).isEqualTo("[12345, 12345, 12345]");
    }

    @Test
    void anAnswerThatIsTooLongIsRefused() {
        for (int i = 0; i < 9; i++) {
            store.apply(Operation.HASH_SET, NONE, "h", 1, "f" + i, "v".repeat(9_000));
        }
        assertThat(store.query(Operation.HASH_GET_ALL, (byte) Operation.VALUES, "h"))
                .isEqualTo("answer too large");
        assertThat(store.query(Operation.HASH_GET_ALL, (byte) Operation.NAMES, "h"))
                .startsWith("[f0, f1");
    }
}
