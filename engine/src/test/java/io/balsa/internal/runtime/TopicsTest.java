package io.balsa.internal.runtime;

import static io.balsa.internal.runtime.Publisher.EVEN;
import static io.balsa.internal.runtime.Publisher.ODD;
import static io.balsa.internal.runtime.Publisher.OTHER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.CommandFeed.LogChangedException;
import io.balsa.api.Identity;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.client.feed.FeedCalls;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.internal.runtime.PublishingCluster.Reader;
import io.balsa.testing.CertifiedClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Rule 43: a reader gets each published event of its topics once and in order. */
class TopicsTest {
    private final PublishingCluster cluster = new PublishingCluster();
    private final TurnedCluster nodes = cluster.nodes;

    @Test
    void aReaderGetsOnlyItsTopicsFromAClientAndFromEveryMember() {
        cluster.publish(3, 0, 2);
        cluster.publish(200);

        assertThat(cluster.both(cluster.remote().tail(1)).topics()).isEqualTo(cluster.published);
        for (var node : nodes.nodes.values()) {
            assertThat(cluster.new Reader(node.calls.feeds().tail(1).topics(EVEN, "unused", EVEN)).topics())
                    .hasSize(102)
                    .isEqualTo(cluster.published.stream()
                            .filter(event -> event.startsWith(EVEN))
                            .toList());
        }
    }

    @Test
    void timersAndSessionEventsPublishTooAndQueriesCannot() {
        nodes.outcome(nodes.leader().submit(Adder.addLater(7, 10)));
        nodes.turns(100);

        assertThat(cluster.new Reader(cluster.local().tail(1).topics(OTHER)).everything())
                .extracting(got -> got.substring(0, got.indexOf(" at ")))
                .containsExactly("other 0", "command", "timer 7", "other 7");
        assertThatThrownBy(() -> PublishingCluster.publisher(nodes.leader()).publish(ODD, 1))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void inABatchEachCommandFollowsItsOwnEventsAlsoAcrossFiles() {
        List<Long> indexes = cluster.publish(30, 0, 30, 1, 30, 30);
        List<String> expected = new ArrayList<>();
        for (long index : indexes) {
            cluster.published.stream()
                    .filter(event -> event.endsWith(" at " + index))
                    .forEach(expected::add);
            expected.add("command at " + index);
        }
        nodes.turns(5);

        assertThat(nodes.store(nodes.leader().id).events().list()).hasSizeGreaterThan(2);
        assertThat(cluster.both(cluster.remote().tail(1)).everything()).isEqualTo(expected);
        List<String> commands =
                indexes.stream().map(index -> "command at " + index).toList();
        assertThat(cluster.new Reader(cluster.remote().tail(1)).commands()).isEqualTo(commands);
        assertThat(cluster.new Reader(cluster.remote().tail(1)).everything()).isEqualTo(commands);
    }

    @Test
    void everyCheckpointResumesExactlyAlsoAfterAPowerCut() {
        cluster.hold();
        cluster.publish(3, 25, 0, 2);
        cluster.snapshotAll();
        cluster.publish(2, 3);
        Reader events = cluster.both(cluster.local().tail(1));
        Reader all = cluster.both(cluster.local().tail(1));
        events.topics();
        all.everything();
        cluster.cutPowerOfAll();

        FeedCalls remote = cluster.remote();
        for (int i = 0; i < events.got.size(); i++) {
            Checkpoint stored = Checkpoint.parse(events.checkpoints.get(i).toString());
            assertThat(cluster.both(remote.tail("c", stored)).topics())
                    .isEqualTo(cluster.published.subList(i + 1, cluster.published.size()));
        }
        for (int i = 0; i < all.got.size(); i++) {
            assertThat(cluster.both(remote.tail(all.checkpoints.get(i))).everything())
                    .isEqualTo(all.got.subList(i + 1, all.got.size()));
        }
        Checkpoint at = events.checkpoints.get(5);
        Checkpoint other = new Checkpoint(at.index(), at.term(), at.timeMs() + 1, at.history(), at.events());
        assertThatThrownBy(cluster.both(remote.tail(other))::topics).isInstanceOf(LogChangedException.class);
    }

    @Test
    void aReaderGoesOnThroughAFailoverAndAFailureOfItsHandler() {
        Reader reader = cluster.both(cluster.remote().tail("c"));
        cluster.publish(5);
        assertThatThrownBy(() -> reader.toEnd(() -> reader.feed.pollTopics(
                        event -> {
                            if (reader.got.size() == 2) {
                                throw new ArithmeticException();
                            }
                            reader.onEvent(event);
                        },
                        Duration.ZERO)))
                .isInstanceOf(ArithmeticException.class);
        reader.topics();
        nodes.kill(nodes.leader());
        cluster.publish(100, 100);

        assertThat(reader.topics()).isEqualTo(cluster.published);
        cluster.secured.await(reader.feed.commit());
        assertThat(cluster.both(cluster.local().tail("c")).topics()).isEmpty();
    }

    @Test
    void oneCommandMayPublishFarMoreThanAPageOrTheMemoryHolds() {
        cluster.publish(1, 50_000, 1);

        assertThat(cluster.both(cluster.remote().tail(1)).topics()).isEqualTo(cluster.published);
    }

    @Test
    void topicsAreChosenBeforeTheFirstPoll() {
        CommandFeed feed = cluster.local().tail(1);

        assertThatThrownBy(() -> feed.pollTopics(_ -> {}, Duration.ZERO)).hasMessageContaining("topics()");
        assertThatThrownBy(feed::topics).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> feed.topics("x".repeat(70_000))).hasMessageContaining("several feeds");
        feed.poll(_ -> {}, Duration.ZERO);
        assertThatThrownBy(() -> feed.topics(ODD)).hasMessageContaining("before its first poll");
    }

    @Test
    void aClientWithTheRoleReadGetsTheTopicsThatTheStateMachineAllowsIt() {
        nodes.network.security(Mode.REQUIRE);
        FeedCalls alice = client("alice", Identity.Role.READ);
        FeedCalls bob = client("bob", Identity.Role.WRITE);
        cluster.publish(2);
        cluster.snapshotAll();
        assertThatThrownBy(cluster.both(alice.tail(1))::topics).hasMessageContaining("allowsTopic");
        assertThat(cluster.both(client("root", Identity.Role.OPERATE).tail(1)).topics())
                .hasSize(2);

        allow((reader, topic) -> reader.name().equals("alice") && topic.equals(ODD));

        Reader fromEnd = cluster.new Reader(alice.tail(CommandFeed.END).topics(ODD));
        cluster.secured.pass(10);
        cluster.publish(2);
        assertThat(fromEnd.topics()).containsExactly(cluster.published.get(2));
        assertThat(cluster.new Reader(alice.tail(1).topics(ODD)).topics()).hasSize(2);
        assertThatThrownBy(cluster.both(alice.tail(1))::topics).hasMessageContaining("allowsTopic");
        assertThatThrownBy(cluster.new Reader(bob.tail(1).topics(ODD))::topics).hasMessageContaining("allowsTopic");
        assertThatThrownBy(cluster.new Reader(alice.tail(1).topics(ODD))::everything)
                .hasMessageContaining("role operate");
        assertThat(cluster.new Reader(alice.tail("c").topics(ODD)).topics()).hasSize(2);
        assertThatThrownBy(cluster.both(alice.tail("c"))::topics).hasMessageContaining("allowsTopic");
        assertThatThrownBy(cluster.new Reader(alice.tail("c"))::commands).hasMessageContaining("feed-readers");

        allow((_, _) -> {
            throw new ArithmeticException();
        });
        cluster.publish(2);
        assertThatThrownBy(fromEnd::topics).isInstanceOf(FeedException.class);
        assertThat(fromEnd.got).hasSize(1);
    }

    @Test
    void aClientWithTheRoleReadHasOnlyItsOwnCursorsAndOnlySoMany() {
        cluster.both(cluster.remote().tail("unowned")).topics();
        nodes.network.security(Mode.PREFER);
        allow((_, _) -> true);
        FeedCalls alice = client("alice", Identity.Role.READ);
        FeedCalls bob = client("bob", Identity.Role.READ);
        cluster.both(bob.tail("bobs")).topics();

        // All of them reach the leader before it has applied the first.
        List<Reader> many = IntStream.range(0, 20)
                .mapToObj(i -> cluster.both(alice.tail("alice-" + i)))
                .toList();

        many.subList(0, 16).forEach(Reader::topics);
        many.subList(16, 20)
                .forEach(reader -> assertThatThrownBy(reader::topics).hasMessageContaining("16 for a name"));
        assertThat(cluster.secured.await(bob.cursors(SecuredCluster.TIMEOUT))).containsOnlyKeys("bobs");
        for (String other : List.of("bobs", "unowned")) {
            assertThatThrownBy(cluster.both(alice.tail(other))::topics).hasMessageContaining("another name");
            assertThatThrownBy(() -> cluster.secured.await(alice.delete(other, SecuredCluster.TIMEOUT)))
                    .hasMessageContaining("another name");
        }
        assertThatThrownBy(cluster.both(bob.tail("backup-1"))::topics).hasMessageContaining("feed-readers");
        cluster.secured.await(alice.delete("alice-0", SecuredCluster.TIMEOUT));
        many.getLast().topics();
        assertThatThrownBy(() ->
                        cluster.secured.await(LogFeed.of(many.getLast().feed).replayRecord()))
                .hasMessageContaining("feed-readers");
    }

    private FeedCalls client(String name, Identity.Role role) {
        return cluster.secured.client(CertifiedClient.client(name, role)).calls.feeds();
    }

    private void allow(BiPredicate<Identity, String> rule) {
        nodes.nodes.values().forEach(node -> PublishingCluster.publisher(node).allows = rule);
    }
}
