package io.balsa.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.config.SlowCommitConfig;
import io.balsa.internal.platform.GcPauses;
import io.balsa.spi.DiskWork;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** In virtual time, with a turn every millisecond. */
class SlowCommitsTest {
    private static final long MS = 1_000_000;
    private static final String NOTHING =
            "overlapped no slow sync, background work on the disk, garbage collection or long turn";

    private final long[] diskWorkNs = new long[DiskWork.values().length];
    private final List<String> logged = new ArrayList<>();
    private long nowNs = -5_000 * MS;
    private long gcNs;
    private SlowCommits slow = observe(false, () -> gcNs);

    private SlowCommits observe(boolean isHost, LongSupplier collections) {
        return new SlowCommits(
                new SlowCommitConfig(100 * MS, 60_000 * MS),
                2 * MS,
                new SlowCommits.Source(isHost, 3, () -> nowNs, collections, work -> diskWorkNs[work.ordinal()]),
                report -> {
                    if (report.isLogged) {
                        logged.add(report.message());
                    }
                });
    }

    private void turns(int count) {
        for (int i = 0; i < count; i++) {
            nowNs += MS;
            slow.beforeTurn(nowNs, true);
            slow.afterTurn(nowNs, nowNs + 1000);
        }
    }

    private void answer(long calledNs) {
        slow.onWait(SlowCommit.Kind.COMMIT, 7, calledNs, nowNs, nowNs);
    }

    private void commit(int tookMs) {
        long calledNs = nowNs;
        turns(tookMs);
        answer(calledNs);
    }

    @Test
    void aCommitBelowTheThresholdIsNotReported() {
        commit(99);
        assertThat(logged).isEmpty();
    }

    @Test
    void namesTheSyncAndTheKindOfBackgroundWork() {
        long calledNs = nowNs;
        turns(230);
        diskWorkNs[DiskWork.DELETE.ordinal()] += 190 * MS;
        slow.onSync(228 * MS);
        turns(20);
        answer(calledNs);
        assertThat(logged)
                .singleElement()
                .asString()
                .startsWith(
                        "node 3: a commit took 250 ms. It overlapped a sync for 228 ms, deleting files for 190 ms (");
    }

    @Test
    void whatEndedBeforeTheCommitIsNotNamed() {
        turns(300);
        gcNs += 50 * MS;
        diskWorkNs[DiskWork.SCRUB.ordinal()] += 50 * MS;
        turns(15);
        slow.onSync(250 * MS);
        commit(120);
        assertThat(logged).singleElement().asString().contains(NOTHING);
    }

    @Test
    void aPauseBetweenTurnsIsAStallOnlyOfABusyLoop() {
        nowNs += 500 * MS;
        slow.beforeTurn(nowNs, false);
        nowNs += 239 * MS;
        gcNs += 235 * MS;
        turns(1);
        assertThat(logged)
                .singleElement()
                .asString()
                .startsWith("node 3: the event loop stalled for 240 ms. It overlapped garbage collection for 235 ms (");
    }

    @Test
    void theTurnThatAnswersCountsAndAHostNamesTheGroup() {
        slow = observe(true, () -> 0);
        long calledNs = nowNs;
        turns(5);
        nowNs += 150 * MS;
        answer(calledNs);
        assertThat(logged)
                .singleElement()
                .asString()
                .startsWith("host 3, group 7: a commit took 155 ms. It overlapped a long turn for 150 ms (");
    }

    @Test
    void theLogIsLimitedButAFarLongerWaitIsNotHidden() {
        long calledNs = nowNs;
        commit(110);
        answer(calledNs + MS);
        commit(120);
        commit(130);
        assertThat(logged).hasSize(1);

        commit(240);
        assertThat(logged).hasSize(2).last().asString().contains("took 240 ms", "since the last such line: 2");

        turns(60_000);
        commit(100);
        assertThat(logged).hasSize(3).last().asString().doesNotContain("Not logged");
    }

    @Test
    void aWaitThatOutlastsTheRingSaysHowMuchOfItWasObserved() {
        long calledNs = nowNs;
        turns(10_000);
        slow.onSync(10_000 * MS);
        answer(calledNs);
        assertThat(logged)
                .singleElement()
                .asString()
                .containsPattern("took 10000 ms. In its last 3\\d{3} ms it overlapped a sync for 10000 ms");
    }

    @Test
    void fastCommitsAllocateNothing() {
        slow = observe(false, GcPauses.totalNs());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        commit(50);
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < 10_000; i++) {
            slow.onSync(MS);
            commit(50);
        }
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(10_000);
    }
}
