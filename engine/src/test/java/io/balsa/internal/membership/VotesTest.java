package io.balsa.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What a candidate remembers of its campaign (§5.2). */
class VotesTest {
    private final Votes votes = new Votes();

    private void ask(int... voters) {
        for (int voter : voters) {
            votes.onAsked(voter);
        }
    }

    @Test
    void onlyThoseWhoRefusedAreAskedAgain() {
        ask(2, 3, 4);
        votes.onGranted(2);
        votes.onRefused(3);
        votes.forgetRefusals();
        assertThat(votes.wasAsked(3)).isFalse();
        assertThat(votes.hasRefused(3)).isFalse();
        assertThat(votes.wasAsked(2)).isTrue();
        assertThat(votes.hasGranted(2)).isTrue();
        assertThat(votes.wasAsked(4)).isTrue();
    }

    @Test
    void aVoterThatRefusedMayGrantWhenAskedAgain() {
        ask(3);
        votes.onRefused(3);
        votes.forgetRefusals();
        ask(3);
        votes.onGranted(3);
        assertThat(votes.hasGranted(3)).isTrue();
        assertThat(votes.hasRefused(3)).isFalse();
    }

    @Test
    void aCampaignBeginsWithoutVotes() {
        ask(2, 3);
        votes.onGranted(2);
        votes.onRefused(3);
        votes.clear();
        assertThat(votes.wasAsked(2) || votes.wasAsked(3)).isFalse();
        assertThat(votes.hasGranted(2)).isFalse();
        assertThat(votes.hasRefused(3)).isFalse();
    }
}
