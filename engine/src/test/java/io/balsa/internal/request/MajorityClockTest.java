package io.balsa.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Membership;
import io.balsa.internal.membership.Quorum;
import io.balsa.testing.MemoryNetwork;
import org.junit.jupiter.api.Test;

/** Rule 33: which clock node 1 writes to the log. */
class MajorityClockTest {
    private static final long MS = 1_000_000;
    private static final long LIMIT = 5_000;
    private static final long HOUR = 3_600_000;
    private static final long YEAR = 365 * 24 * HOUR;
    private static final long NOW = 56 * YEAR;

    private static MajorityClock ofVoters(int voters) {
        MajorityClock clock = new MajorityClock(1, LIMIT, 500 * MS);
        clock.onTime(0);
        Membership members = MemoryNetwork.membership(voters);
        clock.onMembership(members, new Quorum(members));
        return clock;
    }

    @Test
    void aClockWithinTheLimitIsWrittenAsItIs() {
        MajorityClock clock = ofVoters(3);
        clock.onReport(2, NOW);
        clock.onReport(3, NOW + YEAR);
        assertThat(clock.timeMs(NOW + LIMIT, NOW)).isEqualTo(NOW + LIMIT);
        assertThat(clock.hasMajority()).isTrue();
    }

    @Test
    void aClockBeyondTheLimitGivesWayToTheMajority() {
        for (long skew : new long[] {LIMIT + 100, YEAR, -LIMIT - 100, -NOW}) {
            MajorityClock clock = ofVoters(3);
            clock.onReport(2, NOW);
            clock.onReport(3, NOW);
            assertThat(clock.timeMs(NOW + skew, 0)).isEqualTo(NOW);
            clock.onTime(300 * MS);
            assertThat(clock.timeMs(NOW + skew + 300, NOW)).as("it runs on").isEqualTo(NOW + 300);
        }
    }

    @Test
    void twoWrongClocksOfFiveAreNoMajority() {
        MajorityClock clock = ofVoters(5);
        clock.onReport(2, NOW + YEAR);
        clock.onReport(3, NOW);
        assertThat(clock.timeMs(NOW + YEAR, NOW - HOUR)).isEqualTo(NOW);
        assertThat(clock.hasMajority()).isFalse();
    }

    @Test
    void withoutAMajorityTheClockNearestToTheLogCounts() {
        MajorityClock clock = ofVoters(3);
        clock.onReport(2, 60_000);
        assertThat(clock.timeMs(NOW, NOW - HOUR)).isEqualTo(NOW);
    }

    @Test
    void theLastMajorityOutweighsAnIdleLog() {
        MajorityClock clock = ofVoters(3);
        clock.onLeaderTime(NOW);
        clock.onReport(2, NOW - HOUR);
        assertThat(clock.timeMs(NOW, NOW - 2 * HOUR)).isEqualTo(NOW);
    }

    @Test
    void aLeapOfBothClocksDoesNotCarryTheReportsAlong() {
        MajorityClock clock = ofVoters(3);
        clock.onReport(2, NOW);
        clock.onReport(3, NOW);
        assertThat(clock.timeMs(NOW, NOW)).isEqualTo(NOW);
        clock.onTime(YEAR * MS);
        assertThat(clock.timeMs(NOW + YEAR, NOW)).isEqualTo(NOW + 500);
    }

    @Test
    void aMemberThatFellSilentHasNoSay() {
        MajorityClock clock = ofVoters(3);
        clock.onReport(2, NOW + YEAR);
        for (long ms = 500; ms <= 2_500; ms += 500) {
            clock.onTime(ms * MS);
        }
        clock.onReport(3, NOW);
        assertThat(clock.timeMs(NOW + YEAR + 2_500, NOW)).isEqualTo(NOW);
    }

    @Test
    void aLeaderThatOutlastsTheReportsKeepsItsTime() {
        MajorityClock clock = ofVoters(5);
        clock.onRole(true);
        clock.onReport(2, NOW);
        clock.onReport(3, NOW);
        assertThat(clock.timeMs(NOW, NOW)).isEqualTo(NOW);
        for (long ms = 500; ms <= 2_500; ms += 500) {
            clock.onTime(ms * MS);
        }
        assertThat(clock.timeMs(NOW + YEAR, NOW)).isEqualTo(NOW + 2_500);
        clock.onReport(4, NOW + YEAR);
        assertThat(clock.timeMs(NOW + YEAR, NOW)).as("two of five").isEqualTo(NOW + 2_500);
        clock.onReport(5, NOW + YEAR);
        assertThat(clock.timeMs(NOW + YEAR, NOW)).as("three of five").isEqualTo(NOW + YEAR);
    }

    @Test
    void aNodeThatIsNoVoterHasNoSay() {
        MajorityClock clock = ofVoters(3);
        clock.onReport(2, NOW);
        clock.onReport(4, NOW + YEAR);
        assertThat(clock.timeMs(NOW + YEAR, NOW)).isEqualTo(NOW);
    }

    @Test
    void withoutReportsTheOwnClockIsAllThereIs() {
        assertThat(ofVoters(1).timeMs(NOW + YEAR, NOW)).isEqualTo(NOW + YEAR);
        assertThat(ofVoters(3).timeMs(NOW + YEAR, NOW)).isEqualTo(NOW + YEAR);
    }
}
