package io.balsa.server.members;

import static io.balsa.cli.command.Operator.call;
import static io.balsa.cli.command.Operator.file;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.api.Reason;
import io.balsa.config.BalsaConfig;
import io.balsa.config.ClusterConfig;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import io.balsa.transport.aeron.AeronClientTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * SIGKILL of the leader, of a member or of both, at each step of a change that adds or removes that member, or puts it in the place of another.
 * Once they run again, the change has ended
 * or was undone by itself, and another one works. Prints what became of each.
 */
@Tag("thorough")
class InterruptedChangeTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int VICTIMS = 3;

    private final SplittableRandom random = new SplittableRandom(24);

    private enum Kind {
        ADD,
        REMOVE,
        REPLACE;

        /** 27 rounds have each kind at each step with each victim. */
        private static Kind of(int round) {
            return values()[(round + round / (VICTIMS * Step.values().length)) % values().length];
        }
    }

    /** Of a change, and about how long it lasts. */
    private enum Step {
        JOINT(40),
        ASKED(20),
        LEARNING(300);

        private final long longestMs;

        Step(long longestMs) {
            this.longestMs = longestMs;
        }

        /** Each victim meets each step. */
        private static Step of(int round) {
            return values()[(round + round / VICTIMS) % values().length];
        }

        private boolean isReached(ClusterOutcome now) {
            return this == ASKED
                    || now instanceof ClusterOutcome.Done done
                            && (done.membership().isJoint()
                                    || this == LEARNING
                                            && !done.membership().learners().isEmpty());
        }
    }

    @Test
    void aChangeEndsOrIsUndoneWhoeverIsKilled() throws Exception {
        int rounds = Kind.values().length * Step.values().length * VICTIMS;
        try (LocalCluster cluster = LocalCluster.create("balsa-interrupted", 3, "", TestNodes.FLAGS)) {
            cluster.startAll();
            cluster.awaitLeader(PATIENCE);
            try (RaftClient client = client(cluster)) {
                for (int round = 0; round < rounds; round++) {
                    round(cluster, client, round);
                }
            }
        }
    }

    private void round(LocalCluster cluster, RaftClient client, int round) throws Exception {
        Kind kind = Kind.of(round);
        List<NodeProcess> coming = kind == Kind.REMOVE ? List.of() : List.of(join(cluster));
        List<NodeProcess> going = kind == Kind.ADD ? List.of() : List.of(add(cluster, client));
        NodeProcess leader = leader(cluster);
        assertThat(call(leader, "SET", "round", Integer.toString(round))).isEqualTo("OK");
        CompletableFuture<ClusterOutcome> outcome =
                client.changeMembers(exchange(cluster, client, coming, going), PATIENCE);
        awaitStep(client, Step.of(round), outcome);
        NodeProcess subject = (coming.isEmpty() ? going : coming).getFirst();
        killAndStart(List.of(List.of(leader), List.of(subject), List.of(leader, subject))
                .get(round % VICTIMS));

        ClusterOutcome told = outcome.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        Membership now = settled(client).membership();
        boolean isDone = (now.find(subject.id()) != null) == coming.contains(subject);
        assertThat(told)
                .as("with %s", now)
                .isNotInstanceOf(isDone ? ClusterOutcome.Refused.class : ClusterOutcome.Done.class);
        System.out.printf(
                Locale.ROOT,
                "%s, SIGKILL of %s after %s: told %s, %s%n",
                kind,
                List.of("the leader", "the member", "both").get(round % VICTIMS),
                Step.of(round),
                told.getClass().getSimpleName(),
                isDone ? "done" : "undone");
        for (NodeProcess outside : isDone ? going : coming) {
            assertThat(now.find(outside.id())).isNull();
            outside.kill();
        }
        for (NodeProcess inside : isDone ? coming : going) {
            assertThat(now.find(inside.id())).isNotNull();
            remove(client, inside);
        }
        assertThat(call(leader(cluster), "GET", "round")).isEqualTo(Integer.toString(round));
    }

    private static MembershipChange exchange(
            LocalCluster cluster, RaftClient client, List<NodeProcess> coming, List<NodeProcess> going)
            throws Exception {
        return new MembershipChange(
                settled(client).index(),
                coming.stream().map(node -> member(cluster, node)).toList(),
                going.stream().map(NodeProcess::id).toList(),
                List.of(),
                List.of(),
                List.of());
    }

    private void awaitStep(RaftClient client, Step step, CompletableFuture<ClusterOutcome> outcome)
            throws InterruptedException {
        while (!outcome.isDone()
                && !step.isReached(client.members(Duration.ofSeconds(2)).join())) {
            Thread.onSpinWait();
        }
        TimeUnit.MILLISECONDS.sleep(random.nextLong(step.longestMs));
    }

    private static NodeProcess add(LocalCluster cluster, RaftClient client) throws Exception {
        NodeProcess node = join(cluster);
        change(client, node, true, from -> from.put(member(cluster, node)));
        return node;
    }

    private static void killAndStart(List<NodeProcess> victims) throws Exception {
        for (NodeProcess victim : victims) {
            victim.kill();
        }
        for (NodeProcess victim : Set.copyOf(victims)) {
            victim.start();
        }
    }

    private static NodeProcess leader(LocalCluster cluster) throws Exception {
        NodeProcess[] leader = new NodeProcess[1];
        cluster.await("a leader", PATIENCE, () -> (leader[0] = cluster.leader()) != null);
        return leader[0];
    }

    private static RaftClient client(LocalCluster cluster) {
        ClusterConfig config = BalsaConfig.load(Path.of(file(cluster, 1))).cluster();
        return RaftClient.builder(config.initialMembers().all().stream()
                        .map(Member::address)
                        .toList())
                .cluster(config.name())
                .transport(AeronClientTransport::open)
                .start();
    }

    /** A new node that runs and waits. */
    private static NodeProcess join(LocalCluster cluster) throws Exception {
        cluster.addNode();
        NodeProcess joiner = cluster.nodes().getLast();
        joiner.start();
        cluster.await("a new node", PATIENCE, () -> joiner.info() != null);
        return joiner;
    }

    private static Member member(LocalCluster cluster, NodeProcess node) {
        Member known = BalsaConfig.load(Path.of(file(cluster, node.id())))
                .cluster()
                .initialMembers()
                .find(node.id());
        assertThat(known).isNotNull();
        return new Member(node.id(), known.address(), Member.DEFAULT_PRIORITY);
    }

    private static void remove(RaftClient client, NodeProcess node) throws Exception {
        change(client, node, false, from -> from.remove(node.id()));
        node.awaitExit(PATIENCE);
        node.kill();
    }

    /** Again where a busy machine lost its leader, because then nobody can say whether it was done. */
    private static void change(
            RaftClient client, NodeProcess node, boolean isToBeMember, UnaryOperator<MembershipChange> change)
            throws Exception {
        for (ClusterOutcome.Done now = settled(client);
                (now.membership().find(node.id()) != null) != isToBeMember;
                now = settled(client)) {
            ClusterOutcome outcome = client.changeMembers(change.apply(MembershipChange.from(now.index())), PATIENCE)
                    .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            if (!outcome.equals(new ClusterOutcome.Unknown(Reason.LEADER_LOST))) {
                assertThat(outcome).isInstanceOf(ClusterOutcome.Done.class);
                return;
            }
        }
    }

    /** The members, once no change is under way. */
    private static ClusterOutcome.Done settled(RaftClient client) {
        ClusterOutcome.Done[] settled = new ClusterOutcome.Done[1];
        // Not by the cluster, which takes the end of a removed node for a failure.
        Awaitility.await("the end of the change").atMost(PATIENCE).until(() -> {
            ClusterOutcome now = client.members(Duration.ofSeconds(2)).join();
            if (now instanceof ClusterOutcome.Done done
                    && !done.membership().isJoint()
                    && done.membership().learners().isEmpty()) {
                settled[0] = done;
            }
            return settled[0] != null;
        });
        return settled[0];
    }
}
