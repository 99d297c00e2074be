package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.RequestsDecoder;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests or their answers are lost for a while, and the leader stays. No caller waits for its timeout. */
@ParameterizedClass(name = "remote client: {0}, answers lost: {1}")
@CsvSource({"false, false", "false, true", "true, false", "true, true"})
class LostRequestsTest {
    private static final Duration TIMEOUT = Duration.ofHours(1);
    /** In turns, as the following. Several probes are lost too. */
    private static final int LOSS = 500;
    /** Two election timeouts. */
    private static final int RECOVERY = 400;

    private final TurnedCluster cluster = new TurnedCluster(3);
    private final PendingCalls pendingCalls =
            new PendingCalls(TestConfigs.limits(), cluster.clock::nowNs, -5, CallEvents.logged());
    private final ClientLoop client = cluster.client(pendingCalls);
    private final boolean areAnswersLost;
    private final Node leader;
    private final Node follower;
    private final CallForms calls;
    private final ClusterCalls admin;

    private boolean isLosing;

    LostRequestsTest(boolean isRemote, boolean areAnswersLost) {
        this.areAnswersLost = areAnswersLost;
        cluster.aroundTransports = this::lossy;
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
        leader = cluster.leader();
        follower = cluster.follower();
        calls = isRemote ? pendingCalls.forms() : follower.calls;
        admin = new ClusterCalls(calls);
    }

    @BeforeEach
    void findTheLeader() {
        assertThat(soon(admin.members(TIMEOUT)).isDone()).isTrue();
    }

    private Transport lossy(Transport transport) {
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("poll")) {
                        arguments[0] = losingRequests((TransportHandler) arguments[0]);
                    } else if (List.of("send", "reply").contains(method.getName())
                            && areAnswersLost
                            && isLost(
                                    (DirectBuffer) arguments[1], (Integer) arguments[2], RepliesDecoder.TEMPLATE_ID)) {
                        return true;
                    }
                    return method.invoke(transport, arguments);
                });
    }

    private TransportHandler losingRequests(TransportHandler handler) {
        return new TransportHandler() {
            @Override
            public void onPeerFrame(DirectBuffer frame, int offset, int length) {
                if (areAnswersLost || !isLost(frame, offset, RequestsDecoder.TEMPLATE_ID)) {
                    handler.onPeerFrame(frame, offset, length);
                }
            }

            @Override
            public void onClientFrame(long link, DirectBuffer frame, int offset, int length) {
                if (areAnswersLost || !isLost(frame, offset, RequestsDecoder.TEMPLATE_ID)) {
                    handler.onClientFrame(link, frame, offset, length);
                }
            }

            @Override
            public void onClientGone(long link) {
                handler.onClientGone(link);
            }
        };
    }

    private boolean isLost(DirectBuffer frame, int offset, int template) {
        return isLosing && new MessageHeaderDecoder().wrap(frame, offset).templateId() == template;
    }

    private void turns(int count) {
        for (int i = 0; i < count; i++) {
            client.turn();
            pendingCalls.completions().drain();
            cluster.turn();
        }
    }

    private <T> T soon(CompletableFuture<T> call) {
        for (int i = 0; i < RECOVERY && !call.isDone(); i++) {
            turns(1);
        }
        assertThat(call).isDone();
        return call.join();
    }

    /** The call was placed, and no turn has passed since. */
    private <T> T afterLoss(CompletableFuture<T> call) {
        isLosing = true;
        turns(LOSS);
        isLosing = false;
        assertThat(call).isNotDone();
        return soon(call);
    }

    private CompletableFuture<Outcome> add(int kind, long number) {
        return calls.call(kind, new UnsafeBuffer(Adder.add(number)), 0, Long.BYTES, TIMEOUT.toNanos());
    }

    private MembershipChange change() {
        return MembershipChange.from(leader.loop.raft().members().configurationIndex());
    }

    @Test
    void aCommandOfASessionIsAppliedOnce() {
        soon(add(CallForms.SUBMIT, 0));

        assertThat(afterLoss(add(CallForms.SUBMIT, 7)).asLong()).isEqualTo(7);
        assertThat(leader.adder.sum()).isEqualTo(7);
    }

    @Test
    void aSessionIsOpened() {
        assertThat(afterLoss(add(CallForms.SUBMIT, 7)).asLong()).isEqualTo(7);
    }

    @Test
    void aCommandWithoutSessionEndsAsUnknownAndIsNotSentAgain() {
        assertThat(afterLoss(add(CallForms.PLAIN, 7))).isEqualTo(new Outcome.Unknown(Reason.LEADER_LOST));
        turns(RECOVERY);
        assertThat(leader.adder.sum()).isEqualTo(areAnswersLost ? 7 : 0);
    }

    @Test
    void aQueryIsAnswered() {
        CompletableFuture<Outcome> query =
                pendingCalls.forms().call(CallForms.QUERY, new UnsafeBuffer(new byte[0]), 0, 0, TIMEOUT.toNanos());

        assertThat(afterLoss(query).asLong()).isZero();
    }

    @Test
    void theMembersAreListed() {
        assertThat(afterLoss(admin.members(TIMEOUT)).isDone()).isTrue();
    }

    @Test
    void aChangeIsMadeOnceAndReportedAsDone() {
        cluster.join(4);
        long before = leader.loop.raft().lastIndex();

        assertThat(afterLoss(admin.change(change().put(TurnedCluster.member(4)), TIMEOUT))
                        .isDone())
                .isTrue();
        assertThat(leader.loop.raft().lastIndex()).isEqualTo(before + 2);
    }

    @Test
    void aRefusalIsReported() {
        assertThat(afterLoss(admin.change(change().remove(9), TIMEOUT)))
                .isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.UNKNOWN_MEMBER));
    }

    @Test
    void aChangeThatTakesLongIsNotRefusedByItsOwnRepetition() {
        CompletableFuture<ClusterOutcome> adding = admin.change(change().put(TurnedCluster.member(4)), TIMEOUT);
        turns(2 * LOSS);
        cluster.join(4);

        assertThat(soon(adding).isDone()).isTrue();
    }

    @Test
    void aReadmissionIsMadeOnce() {
        int member = 6 - leader.id - follower.id;

        assertThat(afterLoss(admin.readmit(member, TIMEOUT)).isDone()).isTrue();
        assertThat(leader.loop.raft().members().generationOf(member)).isOne();
    }

    @Test
    void aTransferIsReported() {
        assertThat(afterLoss(admin.transfer(leader.id, TIMEOUT)).isDone()).isTrue();
    }

    @Test
    void aChangeIsNotRepeatedToAnotherLeader() {
        int member = 6 - leader.id - follower.id;
        isLosing = true;
        CompletableFuture<ClusterOutcome> removal = admin.change(change().remove(member), TIMEOUT);
        turns(LOSS);
        leader.loop.raft().members().transfer(follower.id);
        turns(20);
        isLosing = false;

        assertThat(soon(removal)).isEqualTo(new ClusterOutcome.Unknown(Reason.LEADER_LOST));
    }

    @Test
    void aLeaderThatIsOnlySlowIsSentNothingTwice() {
        soon(add(CallForms.SUBMIT, 0));
        long before = leader.count(Counter.COMMANDS);
        cluster.nodes.values().forEach(node -> node.journal.holdDurability(node != leader));
        List<CompletableFuture<Outcome>> commands = List.of(add(CallForms.SUBMIT, 1), add(CallForms.PLAIN, 2));
        turns(2 * LOSS);
        assertThat(commands).noneMatch(CompletableFuture::isDone);
        cluster.nodes.values().forEach(node -> node.journal.holdDurability(false));

        assertThat(commands).allMatch(command -> soon(command).isApplied());
        assertThat(leader.count(Counter.COMMANDS)).isEqualTo(before + 2);
    }
}
