package io.balsa.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SyncTimeTest {
    private static final long STEP = 10;
    private static final long TIMEOUT = 100;

    private final SyncTime syncs = new SyncTime(STEP, TIMEOUT);
    private long now;
    private long position;

    @Test
    void remembersASlowSyncThroughoutTheNext() {
        sync(1_000);
        pass(900, true);
        assertThat(syncs.stalledNs()).isEqualTo(900);
        assertThat(syncs.expectedNs()).isEqualTo(1_000);
    }

    /** Until then its group stays awake, and its host gets no leadership. */
    @Test
    void anIdleJournalSoonForgetsEvenALongStall() {
        sync(60_000);
        pass(2 * TIMEOUT, false);
        assertThat(syncs.expectedNs()).isEqualTo(60_000);
        pass(2 * TIMEOUT, false);
        assertThat(syncs.expectedNs()).isZero();
        assertThat(syncs.observedNs()).isEqualTo(60_000);
    }

    @Test
    void fastSyncsWearASlowOneDown() {
        sync(1_000);
        for (int i = 0; i < 20; i++) {
            sync(STEP);
        }
        assertThat(syncs.observedNs()).isEqualTo(STEP);
    }

    /** A replica on a host has no turns while it is idle. */
    @Test
    void theIdleTimeBeforeAWriteIsNoPartOfItsSync() {
        pass(STEP, false);
        syncs.poll(now + TIMEOUT, position, true);
        syncs.poll(now + TIMEOUT + 1, position, true);
        syncs.poll(now + TIMEOUT + 1, position + 1, false);
        assertThat(syncs.observedNs()).isOne();
    }

    @Test
    void aPauseOfTheProcessIsNoSlowSync() {
        pass(STEP, false);
        syncs.afterWrites(true);
        now += 5_000;
        syncs.poll(now, position, true);
        assertThat(syncs.expectedNs()).isEqualTo(STEP);
    }

    private void sync(long length) {
        syncs.poll(now, position, false);
        pass(length, true);
        syncs.poll(now, ++position, false);
    }

    private void pass(long length, boolean isSyncing) {
        syncs.afterWrites(isSyncing);
        for (long end = now + length; now < end; ) {
            now += STEP;
            syncs.poll(now, position, isSyncing);
        }
    }
}
