package io.balsa.internal.client;

import static io.balsa.internal.client.CallForms.SUBMIT;
import static io.balsa.internal.client.CallsFixture.MS;
import static io.balsa.internal.client.CallsFixture.TIMEOUT_NS;
import static io.balsa.internal.client.CallsFixture.limits;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatIndexOutOfBoundsException;

import io.balsa.api.CommandClaim;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Commands that the caller writes into the open batch. */
class CommandClaimTest {
    private final CallsFixture queue = new CallsFixture(limits().maxPendingCalls(20));
    private final CommandClaim claim = new CommandClaim();

    private void assertAllRoomIsFree() {
        assertThat(queue.calls.isQuiet()).isTrue();
        for (int round = 0; round < 2; round++) {
            assertThat(queue.fill("x".repeat(252))).as("by bytes").isEqualTo(round == 0 ? 16 : 4);
            queue.take();
        }
    }

    @Test
    void aCommittedClaimKeepsItsPlaceAmongOtherCommands() {
        queue.submit(1, "a");
        queue.claim(2, "b", claim);
        queue.submit(3, "c");
        assertThat(queue.take()).as("while the claim is open").isEmpty();
        claim.commit();
        queue.claim(4, "d", claim);
        claim.commit();
        queue.echo();

        assertThat(queue.outcomes.told).containsExactly("1 applied a", "2 applied b", "3 applied c", "4 applied d");
    }

    @Test
    void requestsBeforeAnOpenClaimDoNotWaitForIt() {
        queue.call(CallForms.PLAIN, 1, "a", TIMEOUT_NS);
        queue.claim(2, "b", claim);

        assertThat(queue.echo()).containsExactly(List.of("a"));
        claim.commit();
        assertThat(queue.echo()).containsExactly(List.of("b"));
    }

    @Test
    void theEndOfAClaimWakesTheLoop() {
        AtomicInteger wakeups = new AtomicInteger();
        queue.calls.connect(wakeups::incrementAndGet, new Completions.Consumer() {});
        for (Runnable end : List.<Runnable>of(claim::commit, claim::abort)) {
            queue.claim(1, "a", claim);
            wakeups.set(0);
            end.run();
            assertThat(wakeups).hasValue(1);
        }
    }

    @Test
    void theBufferIsExactlyTheClaimAndEmptyAfterwards() {
        queue.submit(1, "a");
        queue.claim(2, "bcd", claim);
        assertThat(claim.buffer().capacity()).isEqualTo(3);
        assertThatIndexOutOfBoundsException().isThrownBy(() -> claim.buffer().putByte(3, (byte) 0));
        claim.commit();

        assertThatIndexOutOfBoundsException().isThrownBy(() -> claim.buffer().putByte(0, (byte) 0));
    }

    /** One of these lengths puts the empty command at the very end of the batch's buffer. */
    @Test
    void anEmptyCommandCanBeClaimedAnywhere() {
        for (int length = 0; length < 130; length++) {
            queue.submit(1, "x".repeat(length));
            queue.claim(2, "", claim);
            claim.commit();
            assertThat(queue.echo()).containsExactly(List.of("x".repeat(length), ""));
        }
    }

    @Test
    void aBatchDoesNotMoveUnderAnOpenClaim() {
        queue.claim(1, "?", claim);
        queue.submit(2, "x".repeat(200));
        claim.buffer().putByte(0, (byte) 'a');
        claim.commit();

        assertThat(queue.echo().stream().flatMap(List::stream)).containsExactly("a", "x".repeat(200));
    }

    @Test
    void newClaimsDoNotKeepABatchInTheQueueForEver() {
        CommandClaim second = new CommandClaim();
        queue.claim(1, "a", claim);
        assertThat(queue.take()).isEmpty();
        queue.claim(2, "b", second);
        claim.commit();

        assertThat(queue.echo()).containsExactly(List.of("a"));
    }

    @Test
    void abortedClaimsLeaveNoTrace() {
        for (int id = 0; id < 5; id++) {
            queue.claim(id, id == 2 ? "" : "c" + id, claim);
            if (id % 2 == 0) {
                claim.abort();
            } else {
                claim.commit();
            }
        }

        assertThat(queue.echo()).containsExactly(List.of("c1", "c3"));
        assertThat(queue.outcomes.told).containsExactly("1 applied c1", "3 applied c3");
        assertAllRoomIsFree();
    }

    @Test
    void closeAbortsAnOpenClaimAndLeavesACommittedOneAlone() {
        try (claim) {
            queue.claim(1, "a", claim);
        }
        assertThat(queue.take()).isEmpty();
        try (claim) {
            queue.claim(2, "b", claim);
            claim.commit();
        }
        queue.echo();

        assertThat(queue.outcomes.told).containsExactly("2 applied b");
        assertAllRoomIsFree();
    }

    @Test
    void aClaimThatIsNeverCommittedHoldsOthersUpUntilItsTimeout() {
        queue.claim(1, "a", claim);
        queue.call(SUBMIT, 2, "b", 2 * TIMEOUT_NS);
        queue.nowNs += TIMEOUT_NS - MS;
        assertThat(queue.take()).isEmpty();
        queue.nowNs += MS;

        assertThat(queue.echo()).containsExactly(List.of("b"));
        assertThat(queue.outcomes.told).containsExactly("1 not DEADLINE", "2 applied b");
        assertAllRoomIsFree();
    }

    @Test
    void aClaimThatExpiredCannotDamageLaterCommands() {
        queue.claim(1, "aaaa", claim);
        queue.nowNs += TIMEOUT_NS;
        queue.take();
        queue.submit(2, "bbbb");
        queue.call(CallForms.PLAIN, 3, "cccc", TIMEOUT_NS);
        claim.buffer().putInt(0, 0);
        claim.commit();
        queue.echo();

        assertThat(queue.outcomes.told).containsExactly("1 not DEADLINE", "2 applied bbbb", "3 applied cccc");
    }

    @Test
    void aClaimThatIsOpenAtTheEndIsRefusedOnce() {
        queue.submit(1, "a");
        queue.claim(2, "b", claim);
        CallsFixture.end(queue.calls, queue.nowNs);
        claim.commit();

        assertThat(queue.outcomes.told).containsExactly("1 not CLOSED", "2 not CLOSED");
    }

    @Test
    void afterCloseAClaimOpensAndItsCommitIsRefused() {
        queue.calls.close();
        assertThat(queue.claim(1, "a", claim)).isTrue();
        claim.abort();
        assertThat(queue.claim(2, "b", claim)).isTrue();
        assertThat(queue.outcomes.told).isEmpty();
        claim.commit();

        assertThat(queue.outcomes.told).containsExactly("2 not CLOSED");
        assertThat(queue.calls.hasWaiting()).isFalse();
    }

    @Test
    void aFullQueueLeavesTheClaimClosed() {
        queue.fill("a");

        assertThat(queue.claim(1, "b", claim)).isFalse();
        assertThatIllegalStateException().isThrownBy(claim::commit).withMessageContaining("not open");
        assertThat(queue.outcomes.told).isEmpty();
    }

    @Test
    void aClaimIsUsedOnceAtATime() {
        queue.claim(1, "a", claim);
        assertThatIllegalStateException()
                .isThrownBy(() -> queue.claim(2, "b", claim))
                .withMessageContaining("commit or abort");
        claim.commit();
        assertThatIllegalStateException().isThrownBy(claim::commit);
        assertThatIllegalStateException().isThrownBy(claim::abort);

        assertThat(queue.echo()).containsExactly(List.of("a"));
        assertAllRoomIsFree();
    }

    @Test
    void aLengthThatCannotBeIsAnError() {
        for (int length : new int[] {-1, 257, Integer.MAX_VALUE}) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() ->
                            queue.calls.forms().commands(SUBMIT).tryClaim(length, TIMEOUT_NS, 1, queue.outcomes, claim))
                    .withMessageContaining(length + " bytes");
        }
        assertThat(queue.claim(1, "x".repeat(256), claim)).isTrue();
    }
}
