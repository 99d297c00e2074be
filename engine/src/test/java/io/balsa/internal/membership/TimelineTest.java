package io.balsa.internal.membership;

import static io.balsa.internal.membership.Timeline.Order.NEWER;
import static io.balsa.internal.membership.Timeline.Order.OLDER;
import static io.balsa.internal.membership.Timeline.Order.SAME;
import static io.balsa.internal.membership.Timeline.Order.UNRELATED;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Member;
import io.balsa.internal.membership.Timeline.Fork;
import io.balsa.internal.membership.Timeline.Order;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rule 83: the comparison of histories. */
class TimelineTest {
    private static final long ORIGIN = HistoryId.committed(4711);
    private static final long CLOCK = 22_000_000_000L;
    private static final long JUMP = 1_000_000;
    private static final Fork FIRST = new Fork(0xa, 100, 3, 3 + JUMP, true);
    private static final Fork SECOND = new Fork(0xb, 200, CLOCK, CLOCK + JUMP, true);
    private static final Timeline ROOT = of(5);
    private static final Timeline CHILD = of(CLOCK, FIRST);
    private static final Timeline GRANDCHILD = of(2 * CLOCK, FIRST, SECOND);

    private static Timeline of(long term, Fork... forks) {
        return new Timeline(ORIGIN, List.of(forks), term);
    }

    private static void assertOrder(Timeline one, Order order, Timeline other, boolean isReplaced) {
        assertThat(one.compare(other)).isEqualTo(order);
        assertThat(other.compare(one)).isEqualTo(order == OLDER ? NEWER : order);
        assertThat(one.isReplacedBy(other)).isEqualTo(isReplaced);
        assertThat(other.isReplacedBy(one)).isFalse();
    }

    @Test
    void anAncestorIsOlderAndIsReplaced() {
        assertOrder(ROOT, OLDER, CHILD, true);
        assertOrder(CHILD, OLDER, GRANDCHILD, true);
        assertOrder(ROOT, OLDER, GRANDCHILD, true);
    }

    @Test
    void theTermsOfSurvivorsDoNotMatter() {
        assertOrder(CHILD, SAME, of(CLOCK + 100 * JUMP, FIRST), false);
    }

    @Test
    void aRecoveredHistoryIsReplacedWhateverTermTheClocksOfItsSurvivorsGaveIt() {
        Fork ofAbsent = new Fork(0xb, 100, 3, CLOCK + JUMP, true);
        for (long term : new long[] {CLOCK / 2, CLOCK + JUMP, 2 * CLOCK}) {
            assertOrder(of(term, FIRST), OLDER, of(CLOCK + JUMP, FIRST, SECOND), true);
            assertOrder(of(term, FIRST), OLDER, of(CLOCK + JUMP, FIRST, ofAbsent), true);
        }
    }

    @Test
    void siblingsAndOtherOriginsAreUnrelated() {
        assertOrder(CHILD, UNRELATED, of(CLOCK + 1, new Fork(0xc, 100, 3, 3 + JUMP, true)), false);
        assertOrder(ROOT, UNRELATED, new Timeline(HistoryId.ofDrill(1), List.of(FIRST), CLOCK), false);
    }

    @Test
    void anUnconfirmedRecoveryAndItsDescendantsReplaceNothingBeforeIt() {
        Fork copy = new Fork(0xa, 100, 3, 3 + JUMP, false);
        assertOrder(ROOT, OLDER, of(CLOCK, copy), false);
        assertOrder(ROOT, OLDER, of(2 * CLOCK, copy, SECOND), false);
        assertOrder(of(CLOCK, copy), OLDER, of(2 * CLOCK, copy, SECOND), true);
    }

    @Test
    void aMemberThatLacksTheNameIsNotOlder() {
        assertOrder(of(CLOCK + 1), SAME, CHILD, false);
    }

    @Test
    void aRecoveryOfAnEarlierReleaseIsKnownByItsTerms() {
        Timeline earlier = of(CLOCK);
        assertOrder(ROOT, OLDER, earlier, false);
        assertOrder(earlier, OLDER, of(2 * CLOCK, SECOND), true);
        // The unnamed recovery between them may have been a rehearsal.
        assertOrder(ROOT, OLDER, of(2 * CLOCK, SECOND), false);
        // A copy from before it, which is recovered later.
        assertOrder(earlier, UNRELATED, of(2 * CLOCK, new Fork(0xd, 100, 3, 2 * CLOCK, true)), false);
    }

    @Test
    void aLogWithoutAnOriginIsNeverReplaced() {
        assertOrder(Timeline.of(HistoryId.UNNAMED, 5), OLDER, CHILD, false);
    }

    @Test
    void aNoticeIsReadAsItWasWrittenOrNotAtAll() {
        Member lost = new Member(1, "[::1]:9001", Member.DEFAULT_PRIORITY);
        var notice =
                new Announcement(lost, ORIGIN, CLOCK, new Ancestry(List.of(FIRST, SECOND), List.of(lost), 7), true);
        byte[] bytes = notice.encode();
        assertThat(Announcement.decode(bytes)).isEqualTo(notice);
        assertThat(Timeline.decode(GRANDCHILD.encode())).isEqualTo(GRANDCHILD);
        assertThat(Timeline.decode(ROOT.encode())).isEqualTo(ROOT);
        for (int at = 0; at < bytes.length; at++) {
            byte[] damaged = bytes.clone();
            damaged[at] ^= 1;
            assertThat(Announcement.decode(damaged)).isNull();
        }
    }
}
