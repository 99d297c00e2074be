package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.Transport;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The addresses of a cluster change while it is down, after its members were changed through the log. */
class RelocationTest {
    private static final int PRIORITY = 7;

    private final TurnedCluster cluster = new TurnedCluster(3);
    /** Where the nodes listen that were started with a file of this test. */
    private final Map<Integer, String> listening = new HashMap<>();

    @BeforeEach
    void changeTheMembersAndStop() {
        change(new Member(1, TurnedCluster.member(1).address(), PRIORITY));
        cluster.outcome(cluster.leader().add(5));
        cluster.turns(50);
        stopAll();
        cluster.aroundTransports = this::byAddress;
    }

    private void change(Member member) {
        Node leader = cluster.leader();
        MembershipChange change =
                MembershipChange.from(leader.loop.raft().members().configurationIndex());
        assertThat(cluster.outcome(leader.cluster.change(change.put(member), Duration.ofMinutes(1)))
                        .isDone())
                .isTrue();
    }

    private void stopAll() {
        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
    }

    /** Has links only to members that it calls where they listen. */
    private Transport byAddress(Transport transport) {
        Map<Integer, String> called = new HashMap<>();
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("connect")) {
                        ((Membership) arguments[0]).all().forEach(member -> called.put(member.id(), member.address()));
                    } else if (method.getName().equals("send")) {
                        Integer to = (Integer) arguments[0];
                        if (!Objects.equals(called.get(to), listening.get(to))) {
                            return false;
                        }
                    }
                    return method.invoke(transport, arguments);
                });
    }

    private static Member moved(int id) {
        return new Member(id, "elsewhere:" + id, Member.DEFAULT_PRIORITY);
    }

    /** A file that has new addresses for these members. */
    private static Membership file(int... ids) {
        return Membership.of(List.of(TurnedCluster.member(1), TurnedCluster.member(2), TurnedCluster.member(3)))
                .withDetailsOf(Membership.of(
                        Arrays.stream(ids).mapToObj(RelocationTest::moved).toList()));
    }

    private Node start(int id, Membership file) {
        listening.put(id, Objects.requireNonNull(file.find(id)).address());
        return cluster.start(id, file);
    }

    private static List<String> addresses(Membership membership) {
        return membership.all().stream().map(Member::address).toList();
    }

    private void assertServesAt(Membership file) {
        assertThat(cluster.outcome(cluster.follower().add(0)).asLong()).isEqualTo(5);
        cluster.until(
                "equal logs",
                () -> cluster.nodes.values().stream()
                                .map(node -> node.loop.appliedIndex())
                                .distinct()
                                .count()
                        == 1);
        for (Node node : cluster.nodes.values()) {
            assertThat(addresses(node.loop.raft().membership())).isEqualTo(addresses(file));
            assertThat(node.loop.raft().members().isRelocated())
                    .as("the log has the addresses")
                    .isFalse();
            assertThat(node.loop.raft().membership().voters().getFirst().priority())
                    .isEqualTo(PRIORITY);
        }
    }

    @Test
    void allMembersMove() {
        for (int id = 1; id <= 3; id++) {
            start(id, file(1, 2, 3));
        }
        assertServesAt(file(1, 2, 3));
    }

    @Test
    void aMajorityMovesAndTheOtherMemberLearnsWhere() {
        start(1, file());
        start(2, file(2, 3));
        start(3, file(2, 3));
        assertServesAt(file(2, 3));
    }

    @Test
    void aMemberThatStartsLaterFollows() {
        start(1, file(1, 2, 3));
        start(2, file(1, 2, 3));
        assertServesAt(file(1, 2, 3));
        start(3, file(1, 2, 3));
        assertServesAt(file(1, 2, 3));
    }

    @Test
    void aMemberMovesThroughTheClusterAfterwards() {
        allMembersMove();
        change(TurnedCluster.member(3));
        cluster.kill(Objects.requireNonNull(cluster.nodes.get(3)));
        start(3, file(1, 2));
        assertServesAt(file(1, 2));
    }

    @Test
    void aFileThatIsWrongAboutTheOthersChangesNothing() {
        start(1, file(2, 3));
        start(2, file());
        assertServesAt(file());
    }

    @Test
    void oneMemberDoesNotMoveByItsFile() {
        start(1, file());
        start(2, file());
        Node alone = start(3, file(3));
        assertThat(addresses(alone.loop.raft().membership())).isEqualTo(addresses(file()));
    }
}
