package io.balsa.internal.core;

import static io.balsa.internal.core.Scripted.HEARTBEAT_MS;
import static io.balsa.internal.core.Scripted.STALL_MS;
import static io.balsa.internal.core.Scripted.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.core.Message.VoteReply;
import io.balsa.internal.core.Message.VoteRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rule 76: a voter on a slow disk leaves the winner time to get the other votes. */
class SlowVoteTest {
    private final Scripted node = Scripted.of(5);

    @ParameterizedTest
    @CsvSource({"0, 0", "1000, 1000", 10 * STALL_MS + ", " + 4 * STALL_MS})
    void aVoterCampaignsAfterAsLongAsItsSyncTookUpToALimit(long syncMs, long waitMs) {
        vote(syncMs);

        pass(waitMs - HEARTBEAT_MS);
        assertThat(node.sent(VoteRequest.class)).isEmpty();
        assertCampaignsInTheUsualTime();
    }

    @Test
    void theWaitEndsOnceTheWinnerIsHeard() {
        vote(3 * STALL_MS);
        node.hears(2, Message.Append.of(1));

        assertCampaignsInTheUsualTime();
    }

    @Test
    void aFastVoteDoesNotWaitForAnEarlierSlowOne() {
        vote(3 * STALL_MS);
        node.hears(3, VoteRequest.vote(2, 0, 0));
        assertThat(node.sentTo(3, VoteReply.class)).singleElement().matches(VoteReply::granted);

        assertCampaignsInTheUsualTime();
    }

    private void vote(long syncMs) {
        node.diskIsFast = false;
        node.hears(2, VoteRequest.vote(1, 0, 0));
        pass(syncMs);
        node.diskIsFast = true;
        node.turns(2);
        assertThat(node.sentTo(2, VoteReply.class)).singleElement().matches(VoteReply::granted);
    }

    private void assertCampaignsInTheUsualTime() {
        pass(2 * TIMEOUT_MS + 2 * HEARTBEAT_MS);
        assertThat(node.sent(VoteRequest.class)).isNotEmpty();
    }

    private void pass(long ms) {
        for (long passed = 0; passed < ms; passed += HEARTBEAT_MS) {
            node.pass(HEARTBEAT_MS);
        }
    }
}
