package io.balsa.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.core.Scripted;
import io.balsa.spi.Recovered;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** §6: the latest configuration in the log is in force, committed or not. */
class ConfigurationsTest {
    private static final Membership THREE = Scripted.members(3);
    private static final Membership FOUR = Scripted.members(4);
    private static final Membership FIVE = Scripted.members(5);

    private final Configurations configurations = new Configurations(THREE, Recovered.empty(1));

    @Test
    void beginsWithTheInitialMembersWhileTheLogNamesNone() {
        assertThat(configurations.membership()).isEqualTo(THREE);
        assertThat(configurations.isFromLog()).isFalse();
        assertThat(configurations.index()).isZero();
    }

    @Test
    void takesTheLatestOfTheRecoveredLog() {
        Recovered recovered = new Recovered(1, 1, 0, 1, 9, 9, 0, List.of(), List.of(at(2, FOUR), at(7, FIVE)), null);
        Configurations found = new Configurations(THREE, recovered);
        assertThat(found.membership()).isEqualTo(FIVE);
        assertThat(found.index()).isEqualTo(7);
        assertThat(found.truncateFrom(7)).isTrue();
        assertThat(found.membership()).isEqualTo(FOUR);
    }

    @Test
    void theFileSaysWhereMembersAreUntilTheyAreChanged() {
        Membership moved = Membership.of(List.of(new Member(1, "new:1", 5), new Member(9, "stranger:1", 1)));
        Recovered recovered = new Recovered(1, 1, 0, 1, 9, 9, 0, List.of(), List.of(at(1, THREE)), null);
        Configurations found = new Configurations(moved, recovered);
        assertThat(found.membership().all()).containsExactly(new Member(1, "new:1", 5), THREE.find(2), THREE.find(3));
        found.append(11, FOUR);
        assertThat(found.membership()).isEqualTo(FOUR);
    }

    private static Recovered.ConfigurationEntry at(long index, Membership membership) {
        return new Recovered.ConfigurationEntry(index, MembershipCodec.encode(membership));
    }

    @Test
    void restoresExactlyTheOneBeforeOnTruncation() {
        configurations.append(3, FOUR);
        configurations.append(8, FIVE);
        assertThat(configurations.truncateFrom(9)).isFalse();
        assertThat(configurations.membership()).isEqualTo(FIVE);
        assertThat(configurations.truncateFrom(4)).isTrue();
        assertThat(configurations.membership()).isEqualTo(FOUR);
        assertThat(configurations.quorum().isVoter(5)).isFalse();
        assertThat(configurations.truncateFrom(1)).isTrue();
        assertThat(configurations.membership()).isEqualTo(THREE);
        assertThat(configurations.isFromLog()).isFalse();
    }

    @Test
    void restoresOverSeveralAtOnce() {
        configurations.append(3, FOUR);
        configurations.append(8, FIVE);
        assertThat(configurations.truncateFrom(2)).isTrue();
        assertThat(configurations.membership()).isEqualTo(THREE);
    }

    /** Also when the latest entry comes from a release that names no removed members. */
    @Test
    void aSnapshotTellsWhoseIdsAreTaken() {
        configurations.append(3, FIVE, Set.of(8));
        configurations.append(8, FOUR);
        Configurations next = new Configurations(THREE, Recovered.empty(1));
        assertThat(next.taken()).isEmpty();
        next.beginAfter(configurations.headAt(9, 1, 0, 1));
        assertThat(next.taken()).containsExactly(1, 2, 3, 4, 5, 8);
    }

    @Test
    void refusesAConfigurationOutOfOrder() {
        configurations.append(3, FOUR);
        assertThatThrownBy(() -> configurations.append(3, FIVE)).isInstanceOf(IllegalStateException.class);
    }
}
