package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterOutcome.Done;
import io.balsa.api.ClusterOutcome.Refused;
import io.balsa.api.ClusterOutcome.Unknown;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.cli.command.VoterChange.Failure;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What {@code member switch} and {@code member demote} do with each answer of a cluster. */
class VoterChangeTest {
    private static final List<Member> FIRST = List.of(new Member(1, "a:1", 1), new Member(2, "b:1", 1));
    private static final List<Member> SECOND = List.of(new Member(3, "c:1", 1), new Member(4, "d:1", 1));
    private static final List<Integer> TARGET = List.of(4, 3);
    private static final Done BEFORE = new Done(5, new Membership(FIRST, List.of(), SECOND), 1);
    private static final Done JOINT = new Done(8, new Membership(SECOND, FIRST, FIRST), 1);
    private static final Done HANDING_OVER = new Done(9, new Membership(SECOND, List.of(), FIRST), 1);
    private static final Done AFTER = new Done(9, HANDING_OVER.membership(), 3);
    private static final Unknown LOST = new Unknown(Reason.LEADER_LOST);
    private static final MembershipChange SWITCH =
            MembershipChange.from(5).promote(4, 3).demote(1, 2);

    private final List<MembershipChange> asked = new ArrayList<>();

    /** The cluster gives these answers in turn, to changes and to questions for the members. */
    private VoterChange answering(ClusterOutcome... answers) {
        Queue<ClusterOutcome> left = new ArrayDeque<>(List.of(answers));
        var cluster = (ReplicatedStateMachine) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ReplicatedStateMachine.class}, (_, _, arguments) -> {
                    if (arguments[0] instanceof MembershipChange change) {
                        asked.add(change);
                    }
                    return CompletableFuture.completedFuture(left.remove());
                });
        return new VoterChange(cluster, Duration.ofHours(1), -1);
    }

    @Test
    void aSwitchIsOneChangeAndEndsWhenANewVoterLeads() throws Failure {
        assertThat(answering(HANDING_OVER, AFTER).switchTo(BEFORE, TARGET, false))
                .isEqualTo(AFTER);
        assertThat(asked).containsExactly(SWITCH);
    }

    @Test
    void aRepeatedCommandChangesNothingMore() throws Failure {
        assertThat(answering().switchTo(AFTER, TARGET, false)).isEqualTo(AFTER);
        assertThat(answering().demote(AFTER, List.of(1))).isEqualTo(AFTER);
        assertThat(answering(AFTER).switchTo(JOINT, TARGET, false)).isEqualTo(AFTER);
        assertThat(asked).isEmpty();
    }

    @Test
    void itGoesOnAfterTheLeaderIsLost() throws Failure {
        Refused busy = new Refused(ClusterRefusal.CHANGE_UNDER_WAY);
        assertThat(answering(LOST, JOINT, busy, AFTER).switchTo(BEFORE, TARGET, false))
                .isEqualTo(AFTER);
        assertThat(answering(LOST, BEFORE, AFTER).switchTo(BEFORE, TARGET, false))
                .isEqualTo(AFTER);
        assertThat(asked).containsOnly(SWITCH);
    }

    @Test
    void aRefusalSaysThatNothingWasChangedOnlyIfThatIsCertain() throws Failure {
        Refused silent = new Refused(ClusterRefusal.SILENT_MEMBER);
        assertThatThrownBy(() -> answering(silent, BEFORE).switchTo(BEFORE, TARGET, false))
                .hasMessageStartingWith("nothing was changed: one of the learners [4, 3] does not answer");
        assertThat(answering(LOST, BEFORE, silent, BEFORE).switchTo(BEFORE, TARGET, false))
                .isEqualTo(LOST);
    }

    @Test
    void aForgottenOrMistypedIdChangesNothing() throws Failure {
        assertThatThrownBy(() -> answering().switchTo(BEFORE, List.of(3), false))
                .hasMessageContaining("--fewer-voters");
        assertThat(answering().demote(BEFORE, List.of(9))).isEqualTo(new Refused(ClusterRefusal.UNKNOWN_MEMBER));
        assertThat(asked).isEmpty();
    }

    @Test
    void aVoterThatIsBeingDemotedIsListedOnce() {
        assertThat(MemberText.table(JOINT).lines().filter(line -> line.startsWith("2 ")))
                .singleElement()
                .asString()
                .contains("demoting");
    }
}
