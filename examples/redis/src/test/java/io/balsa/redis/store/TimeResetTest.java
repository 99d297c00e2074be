package io.balsa.redis.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.StateSnapshot;
import io.balsa.api.TimeReset;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** What becomes of keys when a cluster time that is a year ahead is set back. */
class TimeResetTest {
    private static final long YEAR_MS = 365 * 86_400_000L;

    private final StoreDriver store = aYearAhead();

    private static StoreDriver aYearAhead() {
        StoreDriver made = new StoreDriver(1 << 16);
        made.aheadMs = YEAR_MS;
        made.introduce(1, Operation.VERSION, 1);
        return made;
    }

    private void reset(boolean keepDeadlines) {
        long fromMs = store.nowMs();
        store.aheadMs -= YEAR_MS + 1;
        store.index++;
        store.store.onTimeReset(new TimeReset(store.index, fromMs, store.nowMs(), keepDeadlines));
    }

    private static StoreDriver restored(StateSnapshot snapshot) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (snapshot) {
            snapshot.writeTo(bytes);
        }
        StoreDriver other = aYearAhead();
        other.store.restore(new ByteArrayInputStream(bytes.toByteArray())).run();
        return other;
    }

    @Test
    void aKeyKeepsItsTimeToLive() {
        store.set("stays", "v");
        store.setFor("lock", "me", 1000);
        reset(false);
        assertThat(store.timeLeft("lock")).isEqualTo("(999)");
        store.pass(998);
        assertThat(store.get("lock")).isEqualTo("me");
        store.pass(1);
        assertThat(store.get("lock")).isEqualTo("nil");
        assertThat(store.timeLeft("stays")).isEqualTo("(-1)");
    }

    @Test
    void orItsDateWhileANewOneExpiresInTime() {
        store.setFor("old", "v", 1000);
        reset(true);
        assertThat(store.timeLeft("old")).isEqualTo("(" + (YEAR_MS + 999) + ")");
        store.setFor("lock", "me", 1000);
        store.pass(1000);
        assertThat(store.get("lock")).isEqualTo("nil");
        assertThat(store.get("old")).isEqualTo("v");
    }

    @Test
    void keysThatExpiredAndWaitForTheirRemovalDoNotComeBack() {
        for (int i = 0; i < 3000; i++) {
            store.setFor("k" + i, "v", 10_000);
        }
        store.pass(20_000);
        assertThat(store.store.keyspace().keys()).isPositive();
        reset(true);
        assertThat(store.get("k2999")).isEqualTo("nil");
        assertThat(store.store.keyspace().keys()).isZero();
    }

    @Test
    void aSnapshotThatIsBeingWrittenKeepsTheOldTimes() throws IOException {
        store.setFor("lock", "me", 1000);
        long hash = store.store.stateHash();
        StateSnapshot before = store.store.snapshot();
        reset(false);
        assertThat(restored(before).store.stateHash()).isEqualTo(hash);
    }

    @Test
    void aReplicaThatMissedTheResetTakesTheEarlierTimeFromASnapshot() throws IOException {
        store.setFor("lock", "me", 1000);
        reset(false);
        StoreDriver other = restored(store.store.snapshot());
        assertThat(other.get("lock")).isEqualTo("me");
        assertThat(other.store.stateHash()).isEqualTo(store.store.stateHash());
    }
}
