package io.balsa.journal.disk;

import static io.balsa.journal.disk.DiskScheduler.MAX_WRITE_BYTES;
import static io.balsa.journal.disk.DiskScheduler.MIN_WRITE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.spi.DiskWork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** On a clock that only the test moves. */
class DiskSchedulerTest {
    private static final long MS = 1_000_000;

    private final List<Long> sleeps = new ArrayList<>();
    private long nowNs = -7 * MS;
    private boolean isShort;
    private final DiskScheduler scheduler = new DiskScheduler(() -> isShort, () -> nowNs, ns -> {
        sleeps.add(ns);
        nowNs += ns;
    });

    private void sync(long ns) {
        long beganNs = scheduler.onSyncBegins();
        nowNs += ns;
        scheduler.onSyncEnded(beganNs);
    }

    private void run(DiskWork kind, long ns) throws IOException {
        scheduler.run(kind, () -> nowNs += ns);
    }

    private void assertFullSpeed() throws IOException {
        run(DiskWork.SNAPSHOT_WRITE, MS);
        run(DiskWork.DELETE, MS);
        assertThat(sleeps).isEmpty();
        assertThat(scheduler.isWritePiece(MAX_WRITE_BYTES - 1)).isFalse();
        assertThat(scheduler.isWritePiece(MAX_WRITE_BYTES)).isTrue();
    }

    @Test
    void anIdleJournalDelaysNothing() throws IOException {
        assertFullSpeed();
        sync(MS);
        nowNs += DiskScheduler.IDLE_AFTER_NS;
        assertFullSpeed();
    }

    @Test
    void aJournalThatWaitsForASlowSyncIsNotIdle() throws IOException {
        sync(MS);
        long beganNs = scheduler.onSyncBegins();
        nowNs += 2 * DiskScheduler.IDLE_AFTER_NS;
        assertThat(scheduler.isWritePiece(MIN_WRITE_BYTES)).isTrue();
        run(DiskWork.SNAPSHOT_WRITE, MS);
        run(DiskWork.SNAPSHOT_WRITE, MS);
        assertThat(sleeps).containsExactly(MS);

        scheduler.onSyncEnded(beganNs);
        nowNs += DiskScheduler.IDLE_AFTER_NS;
        sleeps.clear();
        assertFullSpeed();
    }

    @Test
    void pacingEndsWhenSpaceIsShort() throws IOException {
        sync(MS);
        isShort = true;
        assertFullSpeed();
    }

    @Test
    void pacingEndsWhenTheJournalCloses() throws IOException {
        sync(MS);
        scheduler.stop();
        assertFullSpeed();
    }

    @Test
    void eachPieceLeavesAGapThatEveryKindOfWorkRespects() throws IOException {
        sync(MS);
        run(DiskWork.SNAPSHOT_WRITE, 2 * MS);
        run(DiskWork.DELETE, 3 * MS);
        run(DiskWork.DELETE, 1);
        run(DiskWork.COMPACT, 5 * MS);
        run(DiskWork.SCRUB, 100 * MS);
        run(DiskWork.SNAPSHOT_RECEIVE, MS);
        assertThat(sleeps)
                .containsExactly(2 * MS, 9 * MS, DiskScheduler.MIN_DELETE_GAP_NS, 6 * MS, DiskScheduler.MAX_GAP_NS);
    }

    @Test
    void timeBetweenPiecesCountsTowardsTheGap() throws IOException {
        sync(MS);
        run(DiskWork.SNAPSHOT_WRITE, 5 * MS);
        nowNs += 4 * MS;
        run(DiskWork.SNAPSHOT_WRITE, 5 * MS);
        nowNs += 5 * MS;
        run(DiskWork.SNAPSHOT_WRITE, 5 * MS);
        scheduler.runNow(DiskWork.SNAPSHOT_WRITE, () -> nowNs += MS);
        assertThat(sleeps).containsExactly(MS);
    }

    @Test
    void readsWaitOnlyWhileTheyReachTheDisk() throws IOException {
        sync(MS);
        run(DiskWork.SNAPSHOT_WRITE, 10 * MS);
        scheduler.read(DiskWork.SNAPSHOT_SEND, () -> {});
        scheduler.read(DiskWork.SNAPSHOT_SEND, () -> nowNs += 2 * MS);
        assertThat(sleeps).isEmpty();
        scheduler.read(DiskWork.SNAPSHOT_SEND, () -> nowNs += 2 * MS);
        scheduler.read(DiskWork.SNAPSHOT_SEND, () -> nowNs += 1000);
        scheduler.read(DiskWork.SNAPSHOT_SEND, () -> {});
        assertThat(sleeps).containsExactly(8 * MS, 2 * MS);
    }

    @Test
    void writesAreSmallUnlessEverySyncIsSlow() {
        sync(MS);
        for (int i = 0; i < 100; i++) {
            sync(8 * MS);
        }
        assertThat(scheduler.isWritePiece(MIN_WRITE_BYTES - 1)).isFalse();
        assertThat(scheduler.isWritePiece(MIN_WRITE_BYTES)).isTrue();
        for (int i = 0; i < 1000; i++) {
            sync(8 * MS);
        }
        assertThat(scheduler.isWritePiece(4 * MIN_WRITE_BYTES - 1)).isFalse();
        assertThat(scheduler.isWritePiece(4 * MIN_WRITE_BYTES)).isTrue();
    }

    @Test
    void aPieceThatHangsDoesNotStopOtherWork() throws IOException {
        sync(MS);
        scheduler.run(DiskWork.SCRUB, () -> run(DiskWork.SNAPSHOT_WRITE, MS));
        assertThat(scheduler.workNs(DiskWork.SNAPSHOT_WRITE)).isEqualTo(MS);
    }

    @Test
    void timesIncludeWorkInProgressButNoGapsAndCountOverlapsOnce() throws IOException {
        sync(MS);
        run(DiskWork.DELETE, MS);
        scheduler.run(DiskWork.DELETE, () -> {
            scheduler.runNow(DiskWork.DELETE, () -> nowNs += 2 * MS);
            nowNs += MS;
            assertThat(scheduler.workNs(DiskWork.DELETE)).isEqualTo(4 * MS);
        });
        assertThatIOException()
                .isThrownBy(() -> scheduler.run(DiskWork.DELETE, () -> {
                    throw new IOException("failed");
                }));
        nowNs += MS;
        assertThat(scheduler.workNs(DiskWork.DELETE)).isEqualTo(4 * MS);
        assertThat(scheduler.workNs(DiskWork.SCRUB)).isZero();
    }
}
