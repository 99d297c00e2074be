package io.balsa.internal.runtime;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.LogChangedException;
import io.balsa.api.Identity;
import io.balsa.api.Outcome;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.api.TimeReset;
import io.balsa.config.DivergenceConfig;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.client.feed.FeedCalls;
import io.balsa.internal.restore.RestorePoint;
import io.balsa.internal.restore.RestorePoint.Target;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.testing.CertifiedClient;
import io.balsa.testing.MemoryNetwork;
import io.balsa.testing.MemorySource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule 43: a reader that asks for events gets the inputs of the state machine in their order, or is told of a gap. */
class FeedEventsTest {
    private static final long HOUR_MS = 3_600_000;
    /** More than 0.9.0 kept before a reader had asked. */
    private static final int MANY = 1_000;

    private final SecuredCluster secured = new SecuredCluster(Mode.OFF);
    private final TurnedCluster cluster = secured.nodes;

    private final class Reader implements CommandFeed.EventHandler {
        final CommandFeed feed;
        final List<String> inputs = new ArrayList<>();
        final List<Checkpoint> checkpoints = new ArrayList<>();
        String failsAt = "";

        Reader(CommandFeed feed) {
            this.feed = feed;
        }

        private void add(String input) {
            if (input.equals(failsAt)) {
                failsAt = "";
                throw new ArithmeticException();
            }
            inputs.add(input);
            checkpoints.add(feed.checkpoint());
        }

        @Override
        public void onCommand(Command command) {
            add("command " + command.buffer().getLong(command.offset(), LITTLE_ENDIAN));
        }

        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {
            add("timer " + timer);
        }

        @Override
        public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
            add("opened" + (owner == null ? "" : " by " + owner.name()));
        }

        @Override
        public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
            add(reason + " " + session);
        }

        @Override
        public void onTimeReset(TimeReset reset) {
            add("reset by " + Math.round((reset.fromMs() - reset.toMs()) / (double) HOUR_MS) + " h");
        }

        /** Reads at least the log that is applied now. */
        Reader toEnd() {
            long last = cluster.leader().loop.appliedIndex();
            secured.until("the end of the log", () -> {
                feed.pollWithEvents(this, Duration.ZERO);
                return feed.position() > last;
            });
            return this;
        }

        Checkpoint after(String input) {
            return checkpoints.get(inputs.indexOf(input));
        }
    }

    @BeforeEach
    void keepSnapshotsAndHearSessions() {
        cluster.keepSnapshots(
                TestConfigs.snapshotsBuilder(1 << 30).maxCursorLagBytes(1 << 20).build());
        cluster.hearsSessions = true;
        cluster.keepNotes();
    }

    private FeedCalls local() {
        return cluster.leader().calls.feeds();
    }

    private FeedCalls remote() {
        return secured.client(null).calls.feeds();
    }

    private Reader read(CommandFeed feed) {
        return new Reader(feed).toEnd();
    }

    private long add(long number) {
        return ((Outcome.Applied) cluster.outcome(cluster.leader().add(number))).index();
    }

    /** Sets the timers from 1 on, which then fire at one index. */
    private void fire(int timers) {
        Node leader = cluster.leader();
        long sum = leader.adder.sum() + LongStream.rangeClosed(1, timers).sum();
        long atMs = leader.loop.parts.clock.nowMs() + HOUR_MS;
        for (int timer = 1; timer <= timers; timer++) {
            cluster.outcome(leader.submit(Adder.addAt(timer, atMs)));
        }
        cluster.clock.jump(2 * HOUR_MS);
        cluster.until("the timers", () -> cluster.leader().adder.sum() == sum);
        cluster.turns(10);
    }

    private static List<String> timers(int count) {
        return LongStream.rangeClosed(1, count)
                .mapToObj(timer -> "timer " + timer)
                .toList();
    }

    private void snapshotAll() {
        cluster.turns(30);
        cluster.nodes.values().forEach(node -> node.loop.wantSnapshot());
        cluster.turns(10);
    }

    private void restartAll() {
        List<Node> all = List.copyOf(cluster.nodes.values());
        all.forEach(cluster::kill);
        all.forEach(node -> cluster.start(node.id));
        cluster.leader();
        cluster.turns(30);
    }

    @Test
    void checkpointsCountTheTimersOfAnIndexAcrossItsPages() {
        cluster.limits = cluster.limits.toBuilder().maxFeedEventBytes(16 * 1024).build();
        cluster.keepNotes();
        fire(200);
        FeedCalls client = remote();

        Reader reader = read(client.tail(1));

        assertThat(reader.inputs).containsSequence(timers(200));
        assertThat(reader.checkpoints).as("more than two blocks").anyMatch(at -> at.events() > 60);
        for (int seen : new int[] {1, 28, 29, 60, 150, 190}) {
            assertThat(read(client.tail(reader.after("timer " + seen))).inputs)
                    .isEqualTo(timers(200).subList(seen, 200));
        }
    }

    @Test
    void eventsComeInOrderWithCommandsAndOnlyToReadersThatAsk() {
        add(10);
        long session = cluster.leader().adder.session;
        fire(2);
        cluster.ageSessions(Duration.ofHours(2));
        cluster.turn();
        add(20);
        cluster.clock.jump(-2 * HOUR_MS);
        cluster.turns(100);
        assertThat(cluster.outcome(cluster.leader().cluster.resetTime(false, SecuredCluster.TIMEOUT))
                        .isDone())
                .isTrue();
        add(30);

        List<String> inputs = read(remote().tail(1)).inputs;

        assertThat(inputs)
                .startsWith(
                        "opened", "command 10", "command 1", "command 2", "timer 1", "timer 2", "EXPIRED " + session)
                .endsWith("command 20", "reset by 2 h", "command 30");
        assertThat(read(cluster.follower().calls.feeds().tail(1)).inputs).isEqualTo(inputs);
        Reader plain = new Reader(local().tail(1));
        secured.until("commands", () -> plain.feed.poll(plain, Duration.ZERO) > 0);
        assertThat(plain.inputs).containsExactly("command 10", "command 1", "command 2", "command 20", "command 30");
    }

    @Test
    void aFeedFromTheEndHasWhatWasCommittedBeforeItsFirstPoll() {
        add(1);
        CommandFeed feed = local().tail(CommandFeed.END);
        cluster.turns(10);
        add(2);

        assertThat(read(feed).inputs).containsExactly("command 2");
    }

    @Test
    void everyCheckpointResumesExactlyAlsoAfterARestart() {
        read(local().tail("holds", 1));
        fire(3);
        add(10);
        Reader whole = read(local().tail(1));
        assertThat(whole.after("timer 2").index())
                .isEqualTo(whole.after("timer 3").index());
        snapshotAll();
        restartAll();

        FeedCalls remote = remote();
        for (int i = 0; i < whole.inputs.size(); i++) {
            Checkpoint stored = Checkpoint.parse(whole.checkpoints.get(i).toString());
            List<String> rest = whole.inputs.subList(i + 1, whole.inputs.size());
            assertThat(read(remote.tail(stored)).inputs).isEqualTo(rest);
            assertThat(read(local().tail("c", stored)).inputs).isEqualTo(rest);
        }
    }

    @Test
    void aCheckpointAmongEventsIsComparedWithTheLog() {
        fire(2);
        Checkpoint at = read(local().tail(1)).after("timer 1");

        for (Checkpoint other : List.of(
                new Checkpoint(at.index(), at.term(), at.timeMs() + 1, at.history(), at.events()),
                new Checkpoint(at.index(), at.term() + 1, at.timeMs(), at.history(), at.events()))) {
            assertThatThrownBy(() -> read(remote().tail(other))).isInstanceOf(LogChangedException.class);
            assertThatThrownBy(() -> read(remote().tail("c", other))).isInstanceOf(LogChangedException.class);
        }
    }

    @Test
    void anEventWhoseHandlerThrowsIsDeliveredAgainAndACommitDoesNotPassIt() {
        fire(3);
        Reader reader = new Reader(local().tail("c", 1));
        reader.failsAt = "timer 2";
        assertThatThrownBy(reader::toEnd).isInstanceOf(ArithmeticException.class);
        assertThat(reader.feed.checkpoint()).isEqualTo(reader.after("timer 1"));
        cluster.outcome(reader.feed.commit());

        assertThat(reader.toEnd().inputs)
                .filteredOn(input -> input.startsWith("timer"))
                .isEqualTo(timers(3));
        assertThat(read(local().tail("c")).inputs).startsWith("timer 1", "timer 2", "timer 3");
    }

    @Test
    void eventsFromBeforeTheFirstReaderSurviveARestart() {
        CommandFeed commands = local().tail("holds", 1);
        secured.until("the cursor", () -> commands.poll(_ -> {}, Duration.ZERO) >= 0 && commands.position() > 1);
        fire(MANY);
        snapshotAll();
        restartAll();

        assertThat(read(remote().tail(1)).inputs).containsSequence(timers(MANY));
    }

    @Test
    void withTlsEventsNeedTheRoleOperateAndNameOwners() {
        cluster.network.security(Mode.REQUIRE);
        CertifiedClient alice = secured.client(CertifiedClient.client("alice", Identity.Role.WRITE));
        CertifiedClient bob = secured.client(CertifiedClient.client("bob", Identity.Role.OPERATE));
        read(bob.calls.feeds().tail("audit"));
        secured.add(alice, 1);
        snapshotAll();
        restartAll();

        assertThat(read(bob.calls.feeds().tail(1)).inputs).containsSubsequence("opened by alice", "command 1");
        assertThatThrownBy(() -> read(alice.calls.feeds().tail(1))).hasMessageContaining("role operate");
    }

    @Test
    void aRestoreToAPointEvictsSessionsInTheFeed() throws IOException {
        cluster.nodes.values().forEach(node -> node.journal.ignorePurges(true));
        read(local().tail(1));
        add(1);
        snapshotAll();
        long target = add(2);
        Node leader = cluster.leader();
        long session = leader.adder.session;
        MemorySource source = new MemorySource(leader.journal.disk().entries(), cluster.store(leader.id));
        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
        for (int id = 1; id <= 3; id++) {
            RestorePoint point = RestorePoint.of(source, new Target(target, Long.MAX_VALUE), warning -> {});
            cluster.restore(id, point, MemoryNetwork.membership(3));
            cluster.start(id);
        }
        add(3);

        assertThat(read(local().tail(target)).inputs)
                .containsExactly("command 2", "EVICTED " + session, "opened", "command 3");
    }

    @Test
    void aFencedNodePassesOnTheEventsOfTheOthers() {
        DivergenceConfig checks = new DivergenceConfig(1_000_000_000, true, 2, 3_600_000_000_000L);
        cluster.nodes.values().forEach(node -> node.loop.divergence().start(checks));
        read(local().tail("holds", 1));
        Node fenced = cluster.follower();
        // The second divergence waits for the backoff.
        for (int i = 0; i < 2; i++) {
            fenced.adder.corrupt(100);
            add(1);
            cluster.turns(2_000);
        }
        cluster.outcome(cluster.leader().submit(Adder.addLater(7, 10)));
        cluster.turns(100);
        assertThat(fenced.loop.appliedIndex()).isLessThan(cluster.leader().loop.appliedIndex());

        assertThat(read(fenced.calls.feeds().tail(1)).inputs)
                .containsExactly("opened", "command 1", "command 1", "command 7", "timer 7");
    }
}
