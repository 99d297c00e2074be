package io.balsa.redis.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Keys that expire by the time of the log, and commands that compare. */
class ExpiryTest {
    private final StoreDriver store = new StoreDriver(1 << 16);

    @BeforeEach
    void allKnow() {
        store.introduce(1, Operation.VERSION, 1);
    }

    @Test
    void aKeyIsGoneWhenItsTimeHasComeThoughNobodyTouchesIt() {
        store.setFor("k", "v", 100);
        store.set("stays", "v");
        store.pass(98);
        assertThat(store.get("k")).isEqualTo("v");
        store.pass(1);
        assertThat(store.get("k")).isEqualTo("nil");
        assertThat(store.store.keyspace().keys()).isEqualTo(1);
        assertThat(store.store.occupancy().usedBytes()).isEqualTo(HeapCost.ENTRY + 5 + 1);
        assertThat(store.timerAtMs).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void onlyAWriteOfTheWholeValueTakesTheExpiryAway() {
        store.setFor("k", "1", 1000);
        store.add("k", 1);
        store.append("k", "0", 9);
        assertThat(store.timeLeft("k")).isEqualTo("(997)");
        store.rename("k", "other", 0);
        assertThat(store.timeLeft("other")).isEqualTo("(995)");
        store.setTimed("other", "v", Operation.KEEP_EXPIRY, 0);
        assertThat(store.timeLeft("other")).isEqualTo("(993)");
        store.set("other", "v");
        assertThat(store.timeLeft("other")).isEqualTo("(-1)");
        assertThat(store.timeLeft("none")).isEqualTo("(-2)");
    }

    @Test
    void anExpiryIsChangedOnTheConditionsOfRedis() {
        store.set("k", "v");
        assertThat(store.expire("k", Operation.IF_EXPIRES, Operation.AT, 5000)).isEqualTo("(0)");
        assertThat(store.expire("k", Operation.IF_LATER, Operation.AT, 5000)).isEqualTo("(0)");
        assertThat(store.expire("k", Operation.IF_EARLIER, Operation.AT, 5000)).isEqualTo("(1)");
        assertThat(store.expire("k", Operation.IF_STAYS, Operation.AT, 6000)).isEqualTo("(0)");
        assertThat(store.expire("k", Operation.IF_LATER, Operation.AT, 5000)).isEqualTo("(0)");
        assertThat(store.expire("k", Operation.IF_LATER, Operation.AT, 6000)).isEqualTo("(1)");
        assertThat(store.expire("k", 0, Operation.NEVER, 0)).isEqualTo("(1)");
        assertThat(store.expire("k", 0, Operation.NEVER, 0)).isEqualTo("(0)");
        assertThat(store.expire("k", 0, Operation.AFTER, -1)).isEqualTo("(1)");
        assertThat(store.get("k")).isEqualTo("nil");
        assertThat(store.expire("k", 0, Operation.AFTER, 1)).isEqualTo("(0)");
    }

    @Test
    void aValueIsReplacedAndDeletedOnlyWhenItIsAsExpected() {
        assertThat(setIf("a", Operation.IF_EQUAL, "x")).isEqualTo("nil");
        assertThat(setIf("a", Operation.IF_NOT_EQUAL, "x")).isEqualTo("OK");
        assertThat(setIf("b", Operation.IF_EQUAL, "x")).isEqualTo("nil");
        assertThat(setIf("b", Operation.IF_EQUAL, "a")).isEqualTo("OK");
        assertThat(deleteIf(Operation.IF_EQUAL, "a")).isEqualTo("(0)");
        assertThat(deleteIf(Operation.IF_NOT_EQUAL, "b")).isEqualTo("(0)");
        assertThat(deleteIf(Operation.IF_EQUAL, "b")).isEqualTo("(1)");
        assertThat(deleteIf(Operation.IF_NOT_EQUAL, "b")).isEqualTo("(0)");
    }

    private String setIf(String value, int comparison, String compared) {
        return store.setIf("k", value, comparison, compared);
    }

    private String deleteIf(int comparison, String compared) {
        store.begin(Operation.DELETE_IF)
                .putByte(comparison)
                .putBlob(StoreDriver.bytes(compared))
                .putBlob(StoreDriver.bytes("k"));
        return store.apply();
    }

    @Test
    void whenManyExpireAtOnceEachFiringRemovesSomeAndNobodyFindsTheRest() {
        for (int i = 0; i < 5000; i++) {
            store.setTimed("k" + i, "v", Operation.AT, 100_000);
        }
        store.pass(100_000);
        assertThat(store.store.keyspace().keys()).isBetween(3000L, 4999L);
        for (int i = 0; i < 5000; i += 7) {
            assertThat(store.get("k" + i)).isEqualTo("nil");
        }
        assertThat(store.scan(0, 100, "*", new ArrayList<>())).isNotZero();
        assertThat(store.set("k4999", "new")).isEqualTo("OK");
        for (int i = 0; i < 5; i++) {
            store.pass(1);
        }
        assertThat(store.store.keyspace().keys()).isEqualTo(1);
        assertThat(store.get("k4999")).isEqualTo("new");
    }

    @Test
    void whatIsFoundIsWhatAModelHolds() {
        Random random = new Random(5);
        TreeMap<String, Long> model = new TreeMap<>();
        for (int i = 0; i < 30_000; i++) {
            String key = "k" + random.nextInt(300);
            long ms = 1 + random.nextInt(400);
            switch (random.nextInt(5)) {
                case 0 -> {
                    store.set(key, "v");
                    model.put(key, Long.MAX_VALUE);
                }
                case 1 -> {
                    store.delete(key);
                    model.remove(key);
                }
                case 2 -> {
                    store.expire(key, 0, Operation.AFTER, ms);
                    dropExpired(model);
                    model.computeIfPresent(key, (k, before) -> store.nowMs() + ms);
                }
                case 3 -> store.pass(random.nextInt(9) + 1);
                default -> {
                    store.setFor(key, "v", ms);
                    model.put(key, store.nowMs() + ms);
                }
            }
            dropExpired(model);
            assertThat(store.store.keyspace().keys()).isEqualTo(model.size());
            assertThat(store.timerAtMs)
                    .isEqualTo(model.values().stream().min(Long::compare).orElse(Long.MAX_VALUE));
        }
        List<String> seen = new ArrayList<>();
        for (long cursor = store.scan(0, 50, "*", seen); cursor != 0; ) {
            cursor = store.scan(cursor, 50, "*", seen);
        }
        assertThat(seen).containsExactlyInAnyOrderElementsOf(model.keySet());
    }

    private void dropExpired(TreeMap<String, Long> model) {
        model.values().removeIf(at -> at <= store.nowMs());
    }

    @Test
    void nothingExpiresUntilAllMembersKnowIt() {
        StoreDriver mixed = new StoreDriver(1024);
        mixed.introduce(1, Operation.VERSION, 1, 2);
        assertThat(mixed.setFor("k", "v", 5)).isEqualTo("malformed");
        assertThat(mixed.get("k")).isEqualTo("nil");
        mixed.introduce(2, Operation.VERSION, 1, 2);
        assertThat(mixed.setFor("k", "v", 5)).isEqualTo("OK");
    }
}
