package io.balsa.simulator.plan;

import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.machine.PageCache;
import java.time.Duration;

/** What becomes of a node's process. */
public sealed interface LifeAction extends Action {
    /** The process is killed; the operating system keeps what was written. */
    record Crash(int node) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifUp(node, Node::crash);
        }
    }

    /** Whoever leads is killed, and begins again after so long. */
    record CrashLeader(long ms) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            Node leader = stage.leading();
            return leader != null && stage.crash(leader, Duration.ofMillis(ms));
        }
    }

    /** The follower with the highest id is killed, and begins again after so long. */
    record CrashFollower(long ms) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.nodes().reversed().stream()
                    .filter(node -> node.isUp() && !node.isLeader())
                    .findFirst()
                    .map(follower -> stage.crash(follower, Duration.ofMillis(ms)))
                    .orElse(false);
        }
    }

    /** The power fails; what was written and not synced meets that fate. */
    record PowerCut(int node, PageCache fate) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, victim -> victim.powerCut(fate));
        }
    }

    /** The process ends in good order. */
    record Stop(int node) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifUp(node, Node::stop);
        }
    }

    /** A process that ended, for whatever reason, begins again. */
    record Start(int node) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.start(node);
        }

        @Override
        public boolean repairs() {
            return true;
        }
    }

    /** As {@link Start}, with the shortest records of the journal, and a limit of commands that fits them. The next start has the usual ones. */
    record StartWithShortRecords(int node) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.sites().shortRecords.start(node, () -> stage.start(node));
        }
    }

    /** The process is killed and its directory emptied. The node stays away, unless {@link ReturnEmpty} follows. */
    record Wipe(int node) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.wipe(node);
        }
    }

    /** A node that was wiped begins as itself, which it must not: it forgot votes that it gave, and entries that it acknowledged. */
    record ReturnEmpty(int node) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.returnEmpty(node);
        }
    }

    /** From its next start on the node has another setting than the plan's. */
    record Configure(int node, Parameter setting, int value) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.configure(node, setting, value);
        }
    }

    /** The process ends in good order. From its next start on, it runs the present release, whose journal stores batches. */
    record Upgrade(int node) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, old -> {
                old.stop();
                old.storage().storesBatches(true);
                stage.releases().install(node, false);
            });
        }
    }

    /** The process ends in good order. From its next start on, it runs the release of {@code first-version}. */
    record RollBack(int node) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, Node::stop) && stage.releases().install(node, true);
        }
    }

    /** The leader shuts down as a real node does, so that it hands over first, and begins again after so long. */
    record CloseLeader(long ms) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            Node leader = stage.leading();
            return leader != null && stage.close(leader, Duration.ofMillis(ms));
        }
    }

    /** Each command costs the node so much time as a follower, and as the leader. Node 0 is the leader. */
    record SlowApply(int node, long followingUs, long leadingUs) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(
                    node,
                    slow -> stage.sites()
                            .slowApplying
                            .slowDown(
                                    slow.id(),
                                    Duration.ofNanos(followingUs * Stage.US),
                                    Duration.ofNanos(leadingUs * Stage.US)));
        }
    }

    /** Each query costs the node that answers it so much time. */
    record SlowQueries(long us) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            stage.sites().slowApplying.slowDownQueries(Duration.ofNanos(us * Stage.US));
            return true;
        }
    }

    /** The next command costs every node so much more time. */
    record SlowCommand(long ms) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            stage.sites().slowApplying.slowDownNext(stage.nodes(), Duration.ofMillis(ms));
            return true;
        }
    }

    /** Each command that the node's log has now costs it so much time when it is applied again. */
    record SlowReplay(int node, long us) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(
                    node, slow -> stage.sites().slowApplying.slowDownReplay(slow, Duration.ofNanos(us * Stage.US)));
        }
    }

    /** The operator names that node. Once it confirms, the node {@code crash} is down for {@code ms}, unless that is 0. */
    record ResolveDispute(int node, int crash, long ms) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            Runnable then = ms == 0 ? () -> {} : () -> stage.crashUnlessHealed(crash, Duration.ofMillis(ms));
            return stage.ifThere(
                    node, named -> stage.simulation().divergences.operator.resolve(named, then));
        }
    }

    /** Its state machine begins to differ from the others'. Needs {@code check-ms}, and snapshots for the repair. */
    record Diverge(int node, Divergences.Symptom in) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            Simulation simulation = stage.simulation();
            return simulation.has(node) && simulation.divergences.cause(simulation.node(node), in);
        }
    }

    /** Its next start has a rule that changes the result of the last command that it has applied. Needs {@code check-ms}. */
    record ChangeRule(int node) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.find(node) instanceof Node changed && Divergences.changeRule(changed);
        }
    }

    /** The process stands still, as in a long collection of garbage. Node 0 is the leader. */
    record Pause(int node, long ms) implements LifeAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifUp(node, victim -> victim.pause(Duration.ofMillis(ms)));
        }
    }
}
