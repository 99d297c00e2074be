package io.balsa.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.core.Scripted;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MembershipCodecTest {
    private static List<Member> members(Random random) {
        List<Member> members = new ArrayList<>();
        for (int count = random.nextInt(6); count > 0; count--) {
            String address = "h".repeat(random.nextInt(60)) + ":" + random.nextInt(65536);
            members.add(new Member(1 + random.nextInt(Integer.MAX_VALUE - 1), address, random.nextInt(100)));
        }
        return members;
    }

    @Test
    void bringsEveryMembershipBack() {
        Random random = new Random(1);
        for (int round = 0; round < 500; round++) {
            Membership membership = new Membership(members(random), members(random), members(random));
            byte[] payload = MembershipCodec.encode(membership);
            UnsafeBuffer buffer = new UnsafeBuffer(new byte[payload.length + 24]);
            buffer.putBytes(8, payload);
            assertThat(MembershipCodec.decode(buffer, 8)).isEqualTo(membership);
        }
    }

    /** A member that stays is in both halves of a joint configuration. */
    @Test
    void keepsAMemberThatIsInBothHalves() {
        Membership joint =
                new Membership(Scripted.members(3).voters(), Scripted.members(5).voters(), List.of());
        Membership back = MembershipCodec.decode(new UnsafeBuffer(MembershipCodec.encode(joint)), 0);
        assertThat(back).isEqualTo(joint);
        assertThat(back.all()).hasSize(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6, 7, 20})
    void whoKnowsNothingOfRemovedMembersReadsTheSameMembership(int highest) {
        Membership present = Scripted.members(3);
        Set<Integer> taken = IntStream.rangeClosed(1, highest).boxed().collect(Collectors.toSet());
        byte[] payload = MembershipCodec.encode(present, taken);
        UnsafeBuffer buffer = new UnsafeBuffer(payload);
        assertThat(MembershipCodec.isSound(buffer, 0, payload.length)).isTrue();
        assertThat(MembershipCodec.decode(buffer, 0)).isEqualTo(present);
        taken.removeAll(Set.of(1, 2, 3));
        assertThat(MembershipCodec.removed(buffer, 0)).isEqualTo(taken);
    }

    /** The same membership is the same bytes on every node: the entry is compared byte for byte. */
    @Test
    void writesTheSameBytesForTheSameMembership() {
        assertThat(MembershipCodec.encode(Scripted.members(5))).isEqualTo(MembershipCodec.encode(Scripted.members(5)));
    }

    @Test
    void generationsStandWhereNobodyTakesThemForIds() {
        Membership two = Membership.of(List.of(new Member(1, "a:1", 1), new Member(2, "b:1", 1)));
        for (Set<Integer> removed : List.of(Set.<Integer>of(), Set.of(7), Set.of(7, 8, 9))) {
            UnsafeBuffer payload = new UnsafeBuffer(MembershipCodec.encode(two, removed, Map.of(2, 127)));
            assertThat(MembershipCodec.isSound(payload, 0, payload.capacity())).isTrue();
            assertThat(MembershipCodec.decode(payload, 0)).isEqualTo(two);
            assertThat(MembershipCodec.removed(payload, 0)).isEqualTo(removed);
            assertThat(MembershipCodec.generations(payload, 0)).isEqualTo(Map.of(2, 127));
            assertThat(MembershipCodec.generations(new UnsafeBuffer(MembershipCodec.encode(two, removed)), 0))
                    .isEmpty();
        }
    }

    @Test
    void theGenerationOfARemovedMemberLeavesNoTrace() {
        assertThat(MembershipCodec.encode(Scripted.members(3), Set.of(7), Map.of(7, 2)))
                .isEqualTo(MembershipCodec.encode(Scripted.members(3), Set.of(7)));
    }
}
