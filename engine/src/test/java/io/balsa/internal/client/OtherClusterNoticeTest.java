package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A client whose cluster name, or whose addresses, are wrong. */
class OtherClusterNoticeTest {
    private final FakeTransport transport = new FakeTransport("n1:1");
    private final TurnedClient client = new TurnedClient(transport, "n1:1");

    @Test
    void callsAreToldThatTheNodeBelongsToAnotherCluster() {
        client.submit(1, "a");
        client.turn();
        client.turn();
        byte[] answer = new NodeFrames(1, "somebody-else", 0).elsewhere();
        assertThat(answer).hasSizeLessThanOrEqualTo(transport.sent.getFirst().length);
        transport.deliver(answer);
        client.pass(1200);
        assertThat(client.outcomes.told).containsExactly("1 not OTHER_CLUSTER");
    }

    @Test
    void aNodeOfTheRightClusterEndsThat() {
        client.turn();
        client.turn();
        transport.deliver(new NodeFrames(1, "somebody-else", 0).elsewhere());
        client.pass(50);
        client.welcome(1, 0, 1);
        client.submit(1, "a");
        client.passAmongFollowers(1200);
        assertThat(client.outcomes.told).containsExactly("1 not NO_LEADER");
    }
}
