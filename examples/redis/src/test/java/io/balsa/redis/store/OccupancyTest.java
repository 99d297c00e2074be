package io.balsa.redis.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What the store counts and who may hold how much. */
class OccupancyTest {
    private final StoreDriver driver = new StoreDriver(1 << 20);
    private final KeyValueStore store = driver.store;

    @Test
    void whatIsInUseFollowsEveryChange() {
        assertThat(used()).isZero();
        apply(set("a", 1000));
        long one = used();
        assertThat(one).isEqualTo(HeapCost.ENTRY + 1 + 1000);
        apply(set("b", 2000));
        apply(set("b", 10));
        assertThat(used()).isEqualTo(one + HeapCost.ENTRY + 1 + 10);
        apply(new RequestEncoder().begin(Operation.DELETE).putVarint(1).putBlob(new byte[] {'b'}));
        assertThat(used()).isEqualTo(one);
        assertThat(store.occupancy().longestValue()).isEqualTo(2000);
        apply(new RequestEncoder().begin(Operation.CLEAR));
        assertThat(used()).isZero();
        assertThat(store.occupancy().longestValue()).isZero();
    }

    @Test
    void theNodeWithTheLeastRoomCounts() {
        assertThat(store.occupancy().rooms().smallest()).isEqualTo(Occupancy.UNTOLD);
        apply(set("a", 10));
        long hash = store.stateHash();
        assertThat(apply(room(1, 5000))[0]).isEqualTo(Result.INTEGER);
        apply(room(2, 3000));
        apply(room(3, 4000));
        assertThat(store.occupancy().rooms().smallest()).isEqualTo(3000);
        assertThat(store.occupancy().rooms().count()).isEqualTo(3);
        apply(room(2, 9000));
        assertThat(store.occupancy().rooms().smallest()).isEqualTo(4000);
        assertThat(store.stateHash())
                .as("nodes that do not know of rooms have the same state")
                .isEqualTo(hash);
    }

    @Test
    void largeArraysCountWithTheRegionsThatTheyLeaveHalfEmpty() {
        assertThat(HeapCost.ofArray(100)).isEqualTo(100);
        assertThat(HeapCost.ofArray(350_000)).isEqualTo(1 << 19);
        assertThat(HeapCost.ofArray(1 << 19)).isEqualTo(1 << 20);
        assertThat(HeapCost.ofArray((1 << 20) + 1)).isEqualTo(1 << 21);
        assertThat(HeapCost.ofArray(64 << 20)).isEqualTo(128 << 20);
    }

    private byte[] apply(RequestEncoder request) {
        return driver.applied(request.toByteArray());
    }

    private long used() {
        return store.occupancy().usedBytes();
    }

    private static RequestEncoder set(String key, int length) {
        return new RequestEncoder()
                .begin(Operation.SET)
                .putByte(0)
                .putBlob(StoreDriver.bytes(key))
                .putBlob(new byte[length]);
    }

    private static RequestEncoder room(int node, long bytes) {
        return new RequestEncoder().begin(Operation.ROOM).putVarint(node).putLong(bytes);
    }
}
