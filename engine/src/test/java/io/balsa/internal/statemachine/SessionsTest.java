package io.balsa.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.wire.ResultBlock;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class SessionsTest {
    private static final int MANY = 20_000;

    @Test
    void retainedBytesAreCountedUntilReleasedAlsoAfterARestore() {
        Sessions sessions = new Sessions();
        sessions.raiseTo(RuleVersions.STRICT_ORDER, 0);
        Session session = sessions.open(1, 1000, 0);
        sessions.hold(session, 3);
        sessions.hold(session, 4);
        for (int number = 1; number <= 4; number++) {
            session.resultsOf(number).refuse(number, number, 1);
        }
        long each = sessions.retainedBytes() / 4;
        session.results.release(2);
        session.endHold(3, 5, 1);
        assertThat(sessions.retainedBytes()).isPositive().isEqualTo(3 * each);

        session.kept = new KeptOutcomes();
        session.kept.add(1, new byte[100], 1000);
        Sessions expiring = Objects.requireNonNull(Sections.sessionsIn(Sections.bytesOf(sessions::write)));
        Sessions evicted = Objects.requireNonNull(Sections.sessionsIn(Sections.bytesOf(sessions::write)));
        assertThat(expiring.retainedBytes()).isEqualTo(3 * each + session.keptBytes());

        expiring.reach(1000);
        evicted.evictAll();
        assertThat(expiring.retainedBytes()).isZero();
        assertThat(evicted.retainedBytes()).isZero();
    }

    @Test
    void shortResultsTakeNoMoreHeapAfterARestore() {
        Sessions sessions = new Sessions();
        Session session = sessions.open(1, 1000, 0);
        UnsafeBuffer empty = new UnsafeBuffer(new byte[1024 * ResultBlock.PREFIX_LENGTH]);
        for (int first = 1; first < 100_000; first += 1024) {
            session.results.keep(
                    first,
                    new ResultBlock().prefixed(empty, 0, empty.capacity(), 1024).at(first, 1, false));
        }
        byte[] snapshot = Sections.bytesOf(sessions::write);

        Sessions restored = Objects.requireNonNull(Sections.sessionsIn(snapshot));

        assertThat(restored.retainedBytes()).isLessThanOrEqualTo(sessions.retainedBytes());
        assertThat(Sections.bytesOf(restored::write)).isEqualTo(snapshot);
    }

    @Test
    void aSnapshotKeepsResultsThatAreReleasedBeforeItIsWritten() {
        Sessions sessions = new Sessions();
        RetainedResults results = sessions.open(1, 1000, 0).results;
        results.keep(
                1,
                new ResultBlock().single(new UnsafeBuffer(new byte[] {1}), 0, 1).at(5, 1, false));
        SectionOutput snapshot = new SectionOutput();
        sessions.write(snapshot);
        byte[] before = Sections.bytesOf(snapshot);

        results.release(2);
        results.keep(
                2,
                new ResultBlock().single(new UnsafeBuffer(new byte[] {2}), 0, 1).at(6, 1, false));

        assertThat(Sections.bytesOf(snapshot)).isEqualTo(before);
    }

    @Test
    void sessionsThatEndOneByOneCostLinearWork() {
        Sessions sessions = new Sessions();
        for (int id = 1; id <= MANY; id++) {
            sessions.open(id, MANY, id);
        }
        for (int id = 1; id <= MANY; id++) {
            assertThat(sessions.reach(MANY + id)).isTrue();
            assertThat(sessions.size()).isEqualTo(MANY - id);
        }
        assertThat(sessions.visits()).isEqualTo(MANY);
    }

    @Test
    void aBusySessionIsVisitedOnceForEachTimeout() {
        Sessions sessions = new Sessions();
        sessions.open(1, 1000, 0);
        for (long nowMs = 1; nowMs <= 10_000; nowMs++) {
            assertThat(sessions.reach(nowMs)).isFalse();
            Objects.requireNonNull(sessions.find(1)).touch(nowMs);
        }
        assertThat(sessions.visits()).isEqualTo(10);
    }

    @Test
    void eachSessionEndsExactlyAtItsTimeAlsoAfterARestore() {
        SplittableRandom random = new SplittableRandom(1);
        Sessions sessions = new Sessions();
        Map<Long, Long> ends = new HashMap<>();
        long nowMs = 0;
        for (long id = 1; id <= 3000; id++) {
            long reachedMs = nowMs += random.nextInt(100);
            assertThat(sessions.reach(nowMs)).isEqualTo(ends.values().removeIf(end -> end <= reachedMs));
            assertThat(sessions.size()).isEqualTo(ends.size());
            sessions.open(id, timeoutOf(id), nowMs);
            ends.put(id, nowMs + timeoutOf(id));
            long other = Math.max(1, id - random.nextInt(60));
            Session session = sessions.find(other);
            assertThat(session != null).isEqualTo(ends.containsKey(other));
            if (session != null) {
                session.touch(nowMs);
                ends.put(other, nowMs + timeoutOf(other));
            }
            if (id % 500 == 0) {
                sessions = Objects.requireNonNull(Sections.sessionsIn(Sections.bytesOf(sessions::write)));
            }
        }
    }

    private static long timeoutOf(long id) {
        return 1 + id * 7919 % 3000;
    }
}
