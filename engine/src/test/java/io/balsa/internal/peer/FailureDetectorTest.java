package io.balsa.internal.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.RaftListener;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who answers, and whether the state machine keeps up: told once when it changes. Election timeout 100, seen by node 1. */
class FailureDetectorTest {
    private static final long SECOND = 1_000_000_000;

    private final List<String> told = new ArrayList<>();
    private final RaftListener listener = new RaftListener() {
        @Override
        public void onMember(int nodeId, boolean answers) {
            told.add(nodeId + (answers ? " answers" : " is silent"));
        }
    };
    private final FailureDetector presence = new FailureDetector(listener, new Introductions(), 100);

    @BeforeEach
    void threeMembers() {
        presence.onMembership(
                Membership.of(List.of(new Member(1, "a:1", 1), new Member(2, "b:1", 1), new Member(3, "c:1", 1))));
        presence.look(1, 1000);
    }

    @Test
    void aMemberThatWasNeverHeardIsToldOnce() {
        for (long now = 1000; now < 3000; now += 10) {
            presence.onHeard(2);
            presence.look(1, now);
        }
        assertThat(told).containsExactly("2 answers", "3 is silent");
        assertThat(presence.status(3, -1, -1).answers()).isFalse();
        assertThat(presence.status(3, -1, -1).silentMs()).isEqualTo(-1);
        assertThat(presence.status(2, 7, -1).answers()).isTrue();
        assertThat(presence.status(2, 7, -1).lag()).isEqualTo(7);
    }

    @Test
    void aFrameInALateTurnCountsAsHeardInThatTurn() {
        presence.onResumed(SECOND);
        presence.onHeard(2);
        presence.look(1, SECOND);
        for (long now = SECOND; now < SECOND + 400; now += 100) {
            presence.look(1, now);
        }
        assertThat(told).containsExactly("2 answers", "3 is silent");
    }

    @Test
    void aMemberThatGoesAndComesBackIsToldEachTime() {
        presence.onHeard(2);
        presence.onHeard(3);
        for (long now = 1000; now < 2000; now += 10) {
            presence.onHeard(2);
            presence.look(1, now);
        }
        presence.onHeard(3);
        assertThat(told).containsExactly("2 answers", "3 answers", "3 is silent", "3 answers");
    }

    @Test
    void aSuccessorThatSharesTheBitOfADeadMemberIsReportedOnceThatHasLeft() {
        Member one = new Member(1, "a:1", 1);
        Member two = new Member(2, "b:1", 1);
        Member successor = new Member(3 + Long.SIZE, "d:1", 1);
        presence.onMembership(Membership.of(List.of(one, two, new Member(3, "c:1", 1), successor)));
        presence.onHeard(2);
        presence.onHeard(successor.id());
        assertThat(presence.hasChanged()).isTrue();
        assertThat(presence.answering(1)).isEqualTo(0b100);

        presence.onMembership(Membership.of(List.of(one, two, successor)));
        assertThat(presence.hasChanged()).isTrue();
        assertThat(presence.answering(1)).isEqualTo(0b1100);
    }

    @Test
    void aNodeThatStoodStillBlamesNobody() {
        presence.onHeard(2);
        presence.onHeard(3);
        presence.look(1, 1100);
        presence.look(1, 90_000);
        assertThat(told).containsExactly("2 answers", "3 answers");
    }
}
