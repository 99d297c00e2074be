package io.balsa.server.parity;

import static io.balsa.server.parity.EmbeddedCluster.TIMEOUT;
import static io.balsa.server.parity.EmbeddedCluster.eventually;
import static io.balsa.server.parity.Tally.ADD;
import static io.balsa.server.parity.Tally.COUNT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftNode;
import io.balsa.api.CommandStream;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.StateMachine;
import io.balsa.server.parity.EmbeddedCluster.Inbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a {@link RaftClient} does besides calls. */
abstract class ClientSuite {
    private final EmbeddedCluster cluster;

    ClientSuite(EmbeddedCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void aStreamAndAnIdleListenerFollowTheLeaderWhenItCloses() {
        Inbox inbox = new Inbox();
        cluster.client(builder -> builder.messages(inbox))
                .submitAndWait(Tally.NOTIFY, TIMEOUT)
                .asLong();
        CommandStream stream = cluster.client(_ -> {}).newStream();
        long count = stream.submitAndWait(ADD, TIMEOUT).asLong();
        List<CompletableFuture<Outcome>> calls = new ArrayList<>();

        CompletableFuture<Void> closed =
                CompletableFuture.runAsync(cluster.leader()::close, Thread::startVirtualThread);
        eventually(() -> {
            IntStream.range(0, 10).forEach(_ -> calls.add(stream.submit(ADD)));
            assertThat(closed).isCompleted();
        });

        for (CompletableFuture<Outcome> call : calls) {
            assertThat(call.join().asLong()).isEqualTo(++count);
        }
        long before = count;
        eventually(() -> {
            stream.submitAndWait(Tally.NOTIFY, TIMEOUT).asLong();
            assertThat(inbox.counts).anyMatch(received -> received > before);
        });
    }

    @Test
    void closingEndsTheSessionAndRefusesLaterCalls() {
        // A client that closes during an election leaves its session to expire, so each attempt has a new one.
        eventually(() -> {
            RaftClient client = cluster.client(_ -> {});
            long session = client.session(TIMEOUT).join().id();

            client.close();

            assertThat(client.submit(ADD).join()).isEqualTo(new Outcome.NotAppended(Reason.CLOSED));
            assertThat(cluster.leader().tally.endedSessions).containsEntry(session, StateMachine.SessionEnd.CLOSED);
        });
    }

    @Test
    void aSessionWithATimeoutIsKeptAliveWithoutCallsAndThenExpires() {
        RaftClient client = cluster.client(builder -> builder.sessionTimeout(Duration.ofMillis(200)));
        client.session(TIMEOUT).join();
        RaftNode node = cluster.leader().node();
        long index = node.status().commitIndex();

        // Each keep-alive is an entry. An expiry takes fewer.
        eventually(() -> assertThat(node.status().commitIndex()).isGreaterThan(index + 4));
        long session = client.session(TIMEOUT).join().id();
        client.closeKeepingSession();

        awaitEnd(session, StateMachine.SessionEnd.EXPIRED);
    }

    @Test
    void aResumedSessionContinuesItsMessagesAndFencesTheEarlierClient() {
        RaftClient earlier = cluster.client(builder -> builder.sessionTimeout(TIMEOUT));
        RaftClient.Session session = earlier.session(TIMEOUT).join();
        earlier.submitAndWait(Tally.NOTIFY, TIMEOUT).asLong();
        long count = earlier.submitAndWait(Tally.NOTIFY, TIMEOUT).asLong();
        Inbox inbox = new Inbox();

        RaftClient later = cluster.client(
                builder -> builder.sessionTimeout(TIMEOUT).resume(session, 1).messages(inbox));

        eventually(() -> assertThat(inbox.counts).containsExactly(count));
        assertThat(later.session(TIMEOUT).join()).isEqualTo(session);
        eventually(() ->
                assertThat(earlier.submitAndWait(ADD, TIMEOUT)).isEqualTo(new Outcome.NotAppended(Reason.FENCED)));
        assertThat(later.submitAndWait(ADD, TIMEOUT).asLong()).isEqualTo(count + 1);
    }

    @Test
    void readsStayWithTheFollowerAtTheFirstAddress() {
        long count = cluster.leader().node().submitAndWait(ADD, TIMEOUT).asLong();

        // A client moves on if its follower pauses, so each attempt has a new one.
        eventually(() -> {
            int follower = cluster.follower().id;
            RaftClient client = cluster.client(follower, RaftClient.Builder::readFromFollowers);
            assertThat(client.queryAndWait(Tally.MEMBER, TIMEOUT).asLong()).isEqualTo(follower);
            assertThat(client.queryAndWait(COUNT, TIMEOUT).asLong()).isEqualTo(count);
            assertThat(client.submitAndWait(ADD, TIMEOUT).asLong()).isEqualTo(count + 1);
        });
    }

    @Test
    void aClientThatHasBeenIdleForLongStillEndsItsSession() {
        RaftClient idle = cluster.client(_ -> {});
        long session = idle.session(TIMEOUT).join().id();
        RaftClient other = cluster.client(builder -> builder.sessionTimeout(Duration.ofSeconds(2)));
        long expiring = other.session(TIMEOUT).join().id();
        other.closeKeepingSession();
        awaitEnd(expiring, StateMachine.SessionEnd.EXPIRED);

        idle.close();

        awaitEnd(session, StateMachine.SessionEnd.CLOSED);
    }

    private void awaitEnd(long session, StateMachine.SessionEnd reason) {
        eventually(() -> assertThat(cluster.replica(1).tally.endedSessions).containsEntry(session, reason));
    }
}
