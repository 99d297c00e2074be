package io.balsa.internal.host.server;

import static io.balsa.internal.host.server.TurnedHosts.ADD;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.GroupSleepDecoder;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.internal.host.catalogue.Catalogue;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 68: only the group itself proves that a replica has left it. */
class ErasureTest {
    private static final int GROUP = 1;

    private TurnedHosts hosts = new TurnedHosts(5, "", true);

    @BeforeEach
    void createGroup() {
        hosts.await(hosts.host(2).catalogue().create("g", "count", 100, 0, List.of(1, 2, 3)));
        hosts.pass(3_000);
        assertThat(add(1)).isEqualTo(1);
        hosts.untilAsleep();
        assertThat(replica(1).leads()).isTrue();
    }

    @Test
    void aDeposedLeaderDoesNotEndAMoveFromItsOldMembership() {
        TurnedHosts.Host paused = requireNonNull(hosts.up.remove(1));
        dropFramesTo(1, header -> true);
        hosts.pass(3_000);
        move(3, 4);
        awaitErasure(3);
        assertThat(add(4)).isEqualTo(2);
        dropFramesTo(3, header -> header.groupId() == GROUP);
        move(4, 3);

        dropFramesTo(1, header -> header.groupId() == GROUP);
        hosts.up.put(1, paused);
        hosts.pass(5_000);

        assertThat(isErased(4)).isFalse();
        assertThat(catalogue().moves().inProgress()).containsExactly(GROUP);
        assertThat(add(4)).isEqualTo(3);
        dropFramesTo(3, header -> false);
        awaitErasure(4);
        assertThat(add(3)).isEqualTo(4);
    }

    @Test
    void aDeposedLeaderThatMissedTheAppendsOfItsSuccessorDoesNotSleepOn() {
        TurnedHosts.Host paused = requireNonNull(hosts.up.remove(1));
        dropFramesTo(1, header -> true);
        hosts.pass(3_000);
        assertThat(add(2)).isEqualTo(2);
        dropFramesTo(1, header -> header.groupId() == GROUP);
        hosts.up.put(1, paused);
        hosts.pass(5_000);

        dropFramesTo(1, header -> false);

        hosts.until("it has caught up", () -> requireNonNull(paused.counts.get("g")).value == 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewVoterThatMissedItsPromotionCatchesUpWithoutACommand(boolean missesSleep) {
        dropFramesTo(
                4,
                header -> (header.groupId() == GROUP
                                && header.templateId() == AppendEntriesDecoder.TEMPLATE_ID
                                && knowsAsVoter(1, 4))
                        || (missesSleep && header.templateId() == GroupSleepDecoder.TEMPLATE_ID));
        move(3, 4);
        hosts.pass(15_000);
        assertThat(knowsAsVoter(1, 4)).isTrue();
        assertThat(knowsAsVoter(4, 4)).isFalse();
        hosts.until("both sleep", () -> replica(1).isAsleep() && replica(4).isAsleep());

        dropFramesTo(4, header -> false);

        hosts.until("it has caught up", () -> knowsAsVoter(4, 4));
        hosts.untilAsleep();
    }

    /** A deposed leader of release 0.3.0 records such an end. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aVoterKeepsRunningWhenTheCatalogueWronglySaysThatItHasLeft(int source) {
        Replica voter = replica(source);

        endMoveWrongly(source);

        assertThat(voter.hasEnded()).isFalse();
        assertThat(add(source)).isEqualTo(2);
        hosts.start(4);
        awaitErasure(source);
    }

    @Test
    void aVoterThatHasStoppedKeepsItsLogUntilItIsRemoved() {
        replica(3).stop();

        endMoveWrongly(3);

        assertThat(isErased(3)).isFalse();
        hosts.start(4);
        awaitErasure(3);
    }

    private void endMoveWrongly(int source) {
        hosts.kill(4);
        hosts.pass(2_000);
        move(source, 4);
        hosts.await(hosts.host(2).catalogue().endMove(requireNonNull(catalogue().find(GROUP)), 1));
        hosts.pass(3_000);
        assertThat(catalogue().moves().hasLeft(GROUP, source)).isTrue();
    }

    private void dropFramesTo(int host, Predicate<MessageHeaderDecoder> which) {
        for (int from = 1; from <= 5; from++) {
            hosts.network.link(from, host).dropWhere(frame -> which.test(new MessageHeaderDecoder().wrap(frame, 0)));
        }
    }

    private void move(int source, int target) {
        hosts.await(hosts.host(2).catalogue().move(GROUP, source, target));
        hosts.pass(5);
    }

    private long add(int host) {
        return hosts.await(hosts.host(host).submit(GROUP, ADD)).asLong();
    }

    private void awaitErasure(int host) {
        hosts.until("the replica is erased", () -> isErased(host));
    }

    private boolean knowsAsVoter(int host, int member) {
        return requireNonNull(replica(host).loop()).raft().members().quorum().isVoter(member);
    }

    private boolean isErased(int host) {
        return hosts.host(host).shard.setup.journal().isVacant(GROUP);
    }

    private Replica replica(int host) {
        return requireNonNull(hosts.host(host).shard.find(GROUP));
    }

    private Catalogue catalogue() {
        return hosts.host(2).shard.catalogue;
    }
}
